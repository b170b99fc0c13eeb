/** The errors of the test kit. Each message is complete, because a test runner prints no hint. */
import { EXIT, KtsError } from '../../base/kts-error.ts';

/** An argument is invalid in every state of the cluster. */
export function invalidError(message: string): KtsError {
  return new KtsError(message, { exitCode: EXIT.usage });
}

export function notFoundError(message: string): KtsError {
  return new KtsError(message, { exitCode: EXIT.notFound });
}

/** The cluster's state rules out the operation, or an expectation was not met. */
export function stateError(message: string, cause?: unknown): KtsError {
  return new KtsError(message, { cause });
}

/** Joins the first items of a list that may be long. */
export function listText(items: readonly (string | number)[], limit = 10): string {
  const more = items.length > limit ? `, and ${items.length - limit} more` : '';
  return items.length === 0 ? 'none' : `${items.slice(0, limit).join(', ')}${more}`;
}
