/** Keeps a process or thread alive when a plugin throws from a callback, or leaves a rejection unhandled. */

const EVENTS = ['uncaughtException', 'unhandledRejection'] as const;

/** Replaces the current handlers. Returns a function that restores them. */
export function catchStrayErrors(report: (error: unknown) => void): () => void {
  const emitter: NodeJS.EventEmitter = process;
  const previous = EVENTS.map((event) => ({ event, listeners: emitter.listeners(event) as (() => void)[] }));
  for (const event of EVENTS) emitter.removeAllListeners(event).on(event, report);
  return () => {
    for (const { event, listeners } of previous) {
      emitter.off(event, report);
      for (const listener of listeners) emitter.on(event, listener);
    }
  };
}
