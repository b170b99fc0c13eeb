/** Synchronous calls whose failure is expected, and whose error is of no use to the caller. */

/** Returns the result of `call`, or `fallback` if it throws. */
export function tryOr<T, Fallback = T>(call: () => T, fallback: Fallback): T | Fallback {
  try {
    return call();
  } catch {
    return fallback;
  }
}

/** Whether `call` returns without throwing. */
export function succeeds(call: () => unknown): boolean {
  try {
    call();
    return true;
  } catch {
    return false;
  }
}
