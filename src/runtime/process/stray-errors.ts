/** Keeps a process or thread alive when a plugin throws from a callback, or leaves a rejection unhandled. */
import { AsyncLocalStorage } from 'node:async_hooks';

type Report = (error: unknown) => void;

const scope = new AsyncLocalStorage<Report>();
const EVENTS = ['uncaughtException', 'unhandledRejection'] as const;

/** Replaces the current handlers. Returns a function that restores them. */
export function catchStrayErrors(fallback: Report): () => void {
  const report: Report = (error) => (scope.getStore() ?? fallback)(error);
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

/** While stray errors are caught, `report` receives those of `work` and of the callbacks that `work` schedules. */
export function withStrayErrorReport<T>(report: Report, work: () => T): T {
  return scope.run(report, work);
}
