/** Classifies and describes the errors of a task. */
import { KtsError } from '../../../base/kts-error.ts';
import { causeText } from '../../../base/logger.ts';
import { isRetriable } from '../../../client/unreachable-error.ts';
import { RetriableError } from '../plugin/plugin.ts';

/** Whether the error comes from a system that is unavailable, and therefore says nothing about a record. */
export function isOutage(error: unknown): boolean {
  return error instanceof RetriableError || isRetriable(error);
}

/** Returns the message and the hint on one line. */
export function errorLine(error: unknown): string {
  const hint = error instanceof KtsError ? error.hint : undefined;
  return hint === undefined ? causeText(error) : `${causeText(error).replace(/\.$/, '')}; ${hint}`;
}

/** Returns the error's line, followed by the stack if the error points to a bug in a plugin. */
export function errorTrace(error: unknown): string {
  for (let cause = error, depth = 0; cause instanceof Error && depth < 3; cause = cause.cause, depth++) {
    if (!(cause instanceof TypeError || cause instanceof ReferenceError)) continue;
    return [errorLine(error), ...(cause.stack?.match(/^ +at .*/gm) ?? [])].join('\n');
  }
  return errorLine(error);
}
