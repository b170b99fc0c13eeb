/**
 * Shows the error of a request. In a form, the error of one field appears below that field's control, which is found by
 * its `name`: the field's whole path in the request, or a part of that path.
 */
import { createPortal } from 'preact';
import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import { ApiError } from '../api.ts';
import { Note } from './layout.tsx';
import { errorText } from './loaded.tsx';

/** The fields that an error without a path can concern, the most likely first, by Kafka's error code or the message. */
const FIELDS_BY_ERROR: readonly (readonly [RegExp, ...string[]])[] = [
  [/^INVALID_CONFIG/, 'configs', 'value'],
  [/^INVALID_PARTITIONS/, 'partitions'],
  [/^INVALID_REPLICATION_FACTOR|^topic '.*' needs \d+ (?:brokers|hosts)/, 'replicationFactor'],
  [/^INVALID_TOPIC_EXCEPTION|^TOPIC_ALREADY_EXISTS/, 'topic', 'name'],
  [/^topic '.*' does not exist|^cannot replay .* to itself/, 'target', 'topic', 'offsets'],
  [/^partition .* does not exist/, 'partitions', 'offsets'],
  [/^unknown config/, 'set'],
  [/^(?:account|API token|connector) '.*' already exists/, 'name'],
  [/^the current password|^missing 'password'/, 'password'],
  [/^a 'password' needs/, 'username'],
  [/^the new password/, 'newPassword'],
  [/^missing or wrong delete token/, 'token'],
  [/^(?:a|the) silence (?:must start|would end)/, 'start'],
  [/^the reason of a silence/, 'reason'],
  [/^(?:Subject|Version) .* not found/, 'references'],
  [/^kts has no connector/, 'config'],
  [/^connector '.*' has rejected execute-snapshot/, 'tables'],
];

/** A parser can reject these fields for any number of reasons, so they get the other errors of bad input. */
const PARSED_FIELDS = ['schema', 'config'];

function controlOf(form: HTMLFormElement, { status, invalid, code, message }: ApiError): Element | undefined {
  const known = FIELDS_BY_ERROR.find(([pattern]) => pattern.test(code ?? '') || pattern.test(message));
  const fields = known?.slice(1) ?? (status === 400 ? PARSED_FIELDS : []);
  const names = invalid ? [invalid.path.join('.'), ...invalid.path.toReversed()] : fields;
  const controls = [...form.querySelectorAll('.labelled [name], fieldset[name]')];
  return names.flatMap((name) => controls.filter((control) => control.getAttribute('name') === name))[0];
}

function FormError({ error }: { error: ApiError }) {
  const note = useRef<HTMLDivElement>(null);
  const [field, setField] = useState<Element | null>();
  useLayoutEffect(() => {
    const form = note.current?.closest('form');
    const control = form ? controlOf(form, error) : undefined;
    setField(control?.closest('.labelled, fieldset'));
    control?.closest('details')?.setAttribute('open', '');
    control?.setAttribute('aria-invalid', 'true');
    return () => control?.removeAttribute('aria-invalid');
  }, [error]);
  // The label names the field, so the message need not.
  const problem = error.invalid ? new ApiError(error.status, { error: error.invalid.message }) : error;
  const message = (
    <small role="alert" class="text-bad">
      {errorText(problem)}
    </small>
  );
  return (
    <div ref={note} role={field ? undefined : 'alert'} hidden={Boolean(field)}>
      {field ? createPortal(message, field) : <Note tone="bad">{errorText(error)}</Note>}
    </div>
  );
}

export function ErrorNote({ error }: { error: ApiError | undefined }) {
  return error === undefined ? null : <FormError error={error} />;
}
