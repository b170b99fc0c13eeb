/** Cleans on the main thread, for runtimes without worker threads. */
import type { Clock, Files, Timers } from '../../runtime/runtime.ts';
import { cleanLog } from './clean-log.ts';
import { type CleanerJob, type CleanerStats, CleaningAborted } from './cleaner-job.ts';
import { CleanerPace } from './cleaner-pace.ts';
import type { CleanerThread, ReplaceSegments } from './cleaner-thread.ts';

/** Yields to the event loop after each chunk. */
export class SharedThread implements CleanerThread {
  readonly #outside: { readonly files: Files; readonly clock: Clock };
  readonly #pace: CleanerPace;

  constructor(outside: { readonly files: Files; readonly clock: Clock; readonly timers: Timers }) {
    this.#outside = outside;
    this.#pace = new CleanerPace(outside.clock, outside.timers);
  }

  clean(job: CleanerJob, replace: ReplaceSegments): Promise<CleanerStats> {
    const { files, clock } = this.#outside;
    this.#pace.begin();
    return cleanLog(job, {
      files,
      monotonicMs: () => clock.monotonicMs(),
      pause: (bytes) => this.#pace.pause(bytes),
      async replace(segment) {
        if (!(await replace(segment))) throw new CleaningAborted();
      },
    });
  }

  setRate(bytesPerSecond: number): void {
    this.#pace.setRate(bytesPerSecond);
  }

  abort(): void {
    this.#pace.abort();
  }

  async stop(): Promise<void> {
    this.#pace.abort();
  }
}
