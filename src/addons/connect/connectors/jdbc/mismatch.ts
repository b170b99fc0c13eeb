/** The error for a value that does not fit its column or field, in either direction. */
import { DataError } from '../../data/data-error.ts';

export function mismatch(expected: string): never {
  throw new DataError(`the value is not ${expected}`);
}
