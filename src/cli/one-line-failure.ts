/** The strict-mode error of a script that is not Kafka's, and whose original prints a Java stack trace. */
import { KtsError } from '../base/kts-error.ts';
import { printable } from '../base/printable.ts';
import type { StrictFailure } from './command.ts';
import { CommandError } from './command-error.ts';

export function oneLineFailure(script: string): (error: CommandError) => StrictFailure {
  return ({ message, hint }) => ({
    err: `${script}: ${printable(hint === undefined ? message : `${message}; ${hint}`)}\n`,
    exitCode: 1,
  });
}

/** The line is derived from a CommandError, so other errors for people become one, and keep their hint. */
export function asCommandError(error: unknown): unknown {
  if (!(error instanceof KtsError) || error instanceof CommandError) return error;
  return new CommandError(error.message, { stage: 'run', hint: error.hint, exitCode: error.exitCode });
}
