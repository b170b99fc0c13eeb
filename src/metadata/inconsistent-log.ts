/**
 * Returns the error for a record that contradicts earlier records, which means that the metadata log or a snapshot is
 * corrupt.
 */
import { KtsError } from '../base/kts-error.ts';

export function inconsistentLogError(what: string): KtsError {
  return new KtsError(`The metadata log is inconsistent: ${what}.`, {
    hint: 'Restore the __cluster_metadata-0 directory from a backup or from another controller.',
  });
}
