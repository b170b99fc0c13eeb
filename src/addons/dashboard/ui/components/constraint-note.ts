/**
 * Shows a violated constraint, such as `required` or `min`, below its control. The browser's own bubble would be in the
 * browser's language instead of the page's.
 */
import { ApiError } from '../api.ts';
import { errorText } from './loaded.tsx';

/** Uses the server's wording for the same rules, which the catalog translates. */
function problemOf({ validity, validationMessage, type, min, max, minLength }: HTMLInputElement): string {
  if (validity.customError) return validationMessage;
  if (validity.badInput) return type === 'number' ? 'must be a number' : 'must be a complete date and time';
  if (validity.valueMissing) return type === 'radio' ? 'choose one' : 'is required';
  if (validity.rangeUnderflow) return `must be ${min} or greater`;
  if (validity.rangeOverflow) return `must be at most ${max}`;
  if (validity.stepMismatch) return 'must be an integer';
  if (validity.tooShort) return `must have at least ${minLength} characters`;
  if (type === 'url') return 'must be an HTTP or HTTPS URL';
  return type === 'email' ? 'must be an e-mail address' : 'has an invalid format';
}

function showProblem(event: Event): void {
  event.preventDefault();
  const control = event.target as HTMLInputElement;
  const { form } = control;
  if (form?.querySelector(':invalid:not(fieldset)') !== control) return;
  control.focus();
  if (control.ariaInvalid) return;
  const textContent = errorText(new ApiError(400, { error: problemOf(control) }));
  const note = Object.assign(document.createElement('small'), { className: 'text-bad', role: 'alert', textContent });
  (control.closest('.labelled, fieldset') ?? form).append(note);
  control.ariaInvalid = 'true';
  const clear = () => {
    note.remove();
    control.ariaInvalid = null;
  };
  form.addEventListener('input', clear, { once: true });
}

/** Applies to every form of the page. The event does not bubble, so it is captured. */
export function showConstraintNotes(): void {
  addEventListener('invalid', showProblem, { capture: true });
}
