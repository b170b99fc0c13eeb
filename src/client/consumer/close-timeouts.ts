/** How `close` divides its timeout between the application's current work and leaving the group. */

export const CLOSE_TIMEOUT_MS = 30_000;
/** The shortest wait for the application when `close` is called without a timeout. */
const MIN_DRAIN_MS = 500;
/** The time reserved for the final commit and for leaving the group, but at most half of the timeout. */
const LEAVE_MS = 5_000;

/** The part of a close timeout that may be spent before the consumer must begin to leave its group. */
export function timeBeforeLeaveMs(timeoutMs: number): number {
  return Math.max(timeoutMs / 2, timeoutMs - LEAVE_MS);
}

/**
 * How long `close` waits for the application to finish its records. The wait must be limited, because the code that
 * processes the records may itself be awaiting `close`.
 */
export function drainTimeoutMs(timeoutMs: number | undefined, longestRecordMs: number): number {
  if (timeoutMs !== undefined) return timeBeforeLeaveMs(timeoutMs);
  return Math.min(CLOSE_TIMEOUT_MS / 2, Math.max(MIN_DRAIN_MS, 2 * longestRecordMs));
}
