/**
 * Strict mode's errors for the commands of ZooKeeper's scripts. No program depends on their text, so that people
 * get a hint too.
 */
import type { StrictFailure } from '../../console/command.ts';
import type { CommandError } from '../../console/command-error.ts';

export function answerWithHint({ strictText, hint }: CommandError): StrictFailure {
  return { err: hint === undefined ? `${strictText}\n` : `${strictText}\n${hint}\n`, exitCode: 1 };
}
