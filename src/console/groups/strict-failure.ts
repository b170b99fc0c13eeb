/** What Kafka's tools for groups say when something fails: on stdout, and mostly with 0. */
import { UnreachableError } from '../../client/unreachable-error.ts';
import type { StrictFailure } from '../command.ts';
import { type CommandError, withException } from '../command-error.ts';

export interface GroupsTool {
  /** As `consumer`. */
  readonly kind: string;
  readonly exitCode: number;
  /** What stands before the words when no broker lists its groups. */
  readonly listException?: string;
}

export function groupsAnswer({ kind, exitCode, listException = '' }: GroupsTool, error: CommandError): StrictFailure {
  if (error.stage === 'usage') {
    const text = error.exception ? `Exception in thread "main" ${withException(error)}` : error.strictText;
    return { err: `${text}\n`, exitCode: 1 };
  }
  let text = error.stage === 'start' ? withException(error) : error.strictText;
  if (error.cause instanceof UnreachableError) {
    const { operation } = error.cause;
    text =
      operation === 'findAllBrokers'
        ? `${listException}Failed to find brokers to send ListGroups`
        : `org.apache.kafka.common.errors.TimeoutException: Timed out waiting for a node assignment. Call: ${operation}`;
  }
  return { out: `\nError: Executing ${kind} group command failed due to ${text}\n`, exitCode };
}
