/**
 * A failure of a command, in both modes. Default mode prints the cause and a hint and has distinct exit codes. The
 * strict mode needs Kafka's exact words; the stage determines on which stream and with which exit code each tool
 * reports it.
 */
import { EXIT, KtsError } from '../base/kts-error.ts';
import { aclHint } from './errors/acl-hint.ts';

/**
 * `usage`: the arguments are invalid; `start`: the client could not be created; `run`: a broker has refused, or the
 * work has failed.
 */
export type Stage = 'usage' | 'start' | 'run';

export interface CommandErrorDetails {
  readonly stage: Stage;
  /** Kafka's message, where it differs from ours. */
  readonly strictText?: string;
  /** The Java class of Kafka's exception, where a tool prints it. */
  readonly exception?: string;
  /** By default the way to the right whose want is the `cause`. */
  readonly hint?: string | undefined;
  readonly exitCode?: number;
  readonly cause?: unknown;
}

export class CommandError extends KtsError {
  readonly stage: Stage;
  readonly strictText: string;
  readonly exception: string | undefined;

  constructor(message: string, details: CommandErrorDetails) {
    const hint = details.hint ?? aclHint(details.cause);
    super(message, {
      exitCode: details.exitCode ?? (details.stage === 'usage' ? EXIT.usage : EXIT.failed),
      ...(hint === undefined ? {} : { hint }),
      ...(details.cause === undefined ? {} : { cause: details.cause }),
    });
    this.stage = details.stage;
    this.strictText = details.strictText ?? message;
    this.exception = details.exception;
  }
}

/** Prints `class: message`, or the message alone. */
export function withException(error: CommandError): string {
  return error.exception === undefined ? error.strictText : `${error.exception}: ${error.strictText}`;
}

/** The error for invalid arguments. */
export function usageError(message: string, hint?: string, strictText?: string): CommandError {
  return new CommandError(message, {
    stage: 'usage',
    ...(hint === undefined ? {} : { hint }),
    ...(strictText === undefined ? {} : { strictText }),
  });
}
