/** The errors of the schema formats. Their messages are single lines without control characters. */
import { KtsError } from '../base/kts-error.ts';
import { nearestWord } from '../base/nearest.ts';
import { printable } from '../base/printable.ts';

/** A schema is malformed, refers to something unknown, or exceeds a limit. */
export class InvalidSchemaError extends KtsError {
  constructor(message: string) {
    super(printable(message));
  }
}

/** The keys and array indexes that lead to a value. */
export type FieldPath = readonly (string | number)[];

/** A value does not fit its schema, or a payload cannot be decoded with it. */
export class SchemaDataError extends KtsError {
  /** The field at fault, such as `items[2].price`. Empty if the problem concerns the whole record. */
  readonly field: string;

  constructor(problem: string, path: FieldPath = []) {
    const steps = path.map((step, i) => (typeof step === 'number' ? `[${step}]` : i === 0 ? step : `.${step}`));
    const field = steps.join('');
    super(printable(field === '' ? problem : `field ${quoted(field, 200)}: ${problem}`));
    this.field = field;
  }

  /**
   * A worker does not retry a record with this error. `kts/client` is another bundle, in which `instanceof` would fail.
   * @internal
   */
  get isUnreadableData(): boolean {
    return true;
  }
}

/** A Protobuf record can be read as several messages, because writers count message indexes differently. */
export class AmbiguousMessageError extends SchemaDataError {}

/** Quotes a name or value for a message, shortened if necessary. */
export function quoted(text: string, maxLength = 100): string {
  return `'${shortened(text, maxLength)}'`;
}

export function shortened(text: string, maxLength = 100): string {
  return text.length > maxLength ? `${text.slice(0, maxLength)}...` : text;
}

/** Lists the first few of `names`. */
export function listed(names: readonly string[]): string {
  const shown = names.slice(0, 10).map((name) => shortened(name));
  return names.length > 10 ? `${shown.join(', ')} and ${names.length - 10} more` : shown.join(', ');
}

/** Returns "; did you mean 'x'?" if a known name is close to `name`, otherwise `fallback`. */
export function suggestion(name: string, known: Iterable<string>, fallback = ''): string {
  const nearest = name.length <= 100 ? nearestWord(name, known) : undefined;
  return nearest === undefined ? fallback : `; did you mean ${quoted(nearest)}?`;
}

/** Runs `work`, and names the reference in the `InvalidSchemaError` that it may throw. */
export function inReference<T>(name: string, work: () => T): T {
  try {
    return work();
  } catch (error) {
    if (!(error instanceof InvalidSchemaError)) throw error;
    throw new InvalidSchemaError(`reference ${quoted(name)}: ${error.message}`);
  }
}
