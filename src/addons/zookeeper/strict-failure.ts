/**
 * Formats the strict-mode errors of the ZooKeeper scripts. No program depends on their text, so the hint is included.
 */
import type { StrictFailure } from '../../cli/command.ts';
import type { CommandError } from '../../cli/command-error.ts';

export function failureWithHint({ strictText, hint }: CommandError): StrictFailure {
  return { err: hint === undefined ? `${strictText}\n` : `${strictText}\n${hint}\n`, exitCode: 1 };
}
