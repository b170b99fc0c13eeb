/** Reports failures as Kafka's group tools do: on stdout, and usually with exit code 0. */
import { UnreachableError } from '../../client/unreachable-error.ts';
import type { StrictFailure } from '../command.ts';
import { type CommandError, uncaughtText, withException } from '../command-error.ts';
import { timeoutText } from '../errors/java-exceptions.ts';

export interface GroupsTool {
  /** The group type, such as `consumer`. */
  readonly kind: string;
  readonly exitCode: number;
  /** The exception prefix to print if no broker could list its groups. */
  readonly listException?: string;
}

export function groupsFailure({ kind, exitCode, listException = '' }: GroupsTool, error: CommandError): StrictFailure {
  if (error.stage === 'usage') {
    const text = uncaughtText(error);
    return { err: `${text}\n`, exitCode: 1 };
  }
  let text = error.stage === 'start' ? withException(error) : error.strictText;
  if (error.cause instanceof UnreachableError) {
    text =
      error.cause.operation === 'findAllBrokers'
        ? `${listException}Failed to find brokers to send ListGroups`
        : timeoutText(error.cause);
  }
  return { out: `\nError: Executing ${kind} group command failed due to ${text}\n`, exitCode };
}
