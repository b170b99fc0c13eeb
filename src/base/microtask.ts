const RESOLVED = Promise.resolve();

/** Runs the function as a microtask. Unlike `queueMicrotask`, this keeps working under jest's fake timers. */
export function microtask(run: () => void): void {
  void RESOLVED.then(run);
}
