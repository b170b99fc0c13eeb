/** Cleans on the main thread, for runtimes without worker threads. */
import type { Clock, Files, Timers } from '../../runtime/runtime.ts';
import { cleanLog } from './clean-log.ts';
import { type CleanerJob, type CleanerStats, CleaningAborted } from './cleaner-job.ts';
import type { CleanerThread, ReplaceSegments } from './cleaner-thread.ts';
import { CleanerThrottle } from './cleaner-throttle.ts';

/** Yields to the event loop after each chunk. */
export class MainThreadCleaner implements CleanerThread {
  readonly #services: { readonly files: Files; readonly clock: Clock };
  readonly #throttle: CleanerThrottle;

  constructor(services: { readonly files: Files; readonly clock: Clock; readonly timers: Timers }) {
    this.#services = services;
    this.#throttle = new CleanerThrottle(services.clock, services.timers);
  }

  clean(job: CleanerJob, replace: ReplaceSegments): Promise<CleanerStats> {
    const { files, clock } = this.#services;
    this.#throttle.begin();
    return cleanLog(job, {
      files,
      monotonicMs: () => clock.monotonicMs(),
      pause: (bytes) => this.#throttle.pause(bytes),
      async replace(segment) {
        if (!(await replace(segment))) throw new CleaningAborted();
      },
    });
  }

  setRate(bytesPerSecond: number): void {
    this.#throttle.setRate(bytesPerSecond);
  }

  abort(): void {
    this.#throttle.abort();
  }

  async stop(): Promise<void> {
    this.#throttle.abort();
  }
}
