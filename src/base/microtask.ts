/** Schedules microtasks without the global `queueMicrotask`, which test frameworks may replace. */

const RESOLVED = Promise.resolve();

/** Runs the function as a microtask. This keeps working under jest's fake timers. */
export function microtask(run: () => void): void {
  void RESOLVED.then(run);
}
