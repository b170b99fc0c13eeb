/**
 * Starts the write-back of a directory's segments while they grow. Left to itself, Linux collects hundreds of megabytes
 * of dirty pages and writes them at once, and appends then wait behind them.
 *
 * This is a hint: nothing waits for it, and it makes nothing durable. It covers only whole steps of a file, which no
 * append changes again, so no page is written twice. Where the system has no such hint, logs are flushed instead.
 */
import type { Logger } from '../../base/logger.ts';
import type { Runtime } from '../../runtime/runtime.ts';
import type { PooledFile } from '../file-pool.ts';

/** The pause between two passes over the files that have grown. */
const PASS_DELAY_MS = 50;
/** The kernel writes this many steps per second without a stall, so a quieter directory needs no thread. */
const KERNEL_STEPS_PER_SECOND = 4;
/** Write-back starts early once the directory is this many steps ahead of that rate. */
const BUSY_STEPS = 32;
/** A flush also rewrites the last page, commits the journal and empties the drive's cache, so it has larger steps. */
const STEPS_PER_FLUSH = 4;
/** Evenly filled partitions would all complete a step at once, so each lags by its own fraction of a step. */
const GOLDEN_RATIO = 0.618;

export interface GrowingLog {
  readonly partition: number;
  /** Reports a failure to the log's directory before it rejects. */
  flush(): Promise<void>;
}

type Services = Pick<Runtime, 'clock' | 'timers'> & { readonly logger: Logger };

export class WriteBack {
  readonly #services: Services;
  readonly #directory: string;
  readonly #stepBytes: number;
  /** The files for the next pass, each with the position up to which it is written back. */
  readonly #due = new Map<PooledFile, { readonly log: GrowingLog; readonly end: number }>();
  #method: 'hint' | 'flush' = 'hint';
  /** Whether a pass is scheduled or running. */
  #hasPass = false;
  /** The steps that were appended in excess of the kernel's rate, as of `#countedAtMs`. */
  #excessSteps = 0;
  #countedAtMs = 0;

  constructor(services: Services, directory: string, stepBytes: number) {
    this.#services = services;
    this.#directory = directory;
    this.#stepBytes = stepBytes;
  }

  /** Called after each append, with the size of the file before and after it. */
  appended(log: GrowingLog, file: PooledFile, oldSize: number, newSize: number): void {
    const stepBytes = this.#method === 'hint' ? this.#stepBytes : STEPS_PER_FLUSH * this.#stepBytes;
    const lag = (log.partition * GOLDEN_RATIO) % 1;
    const start = Math.max(0, Math.floor(oldSize / stepBytes - lag)) * stepBytes;
    const end = Math.floor(newSize / stepBytes - lag) * stepBytes;
    if (end <= start) return;
    this.#count((end - start) / this.#stepBytes);
    if (this.#excessSteps < BUSY_STEPS) return;
    this.#due.set(file, { log, end });
    this.#schedulePass();
  }

  #count(steps: number): void {
    const nowMs = this.#services.clock.monotonicMs();
    const kernelSteps = ((nowMs - this.#countedAtMs) / 1000) * KERNEL_STEPS_PER_SECOND;
    this.#excessSteps = Math.min(Math.max(0, this.#excessSteps - kernelSteps) + steps, 2 * BUSY_STEPS);
    this.#countedAtMs = nowMs;
  }

  #schedulePass(): void {
    if (this.#hasPass || this.#due.size === 0) return;
    this.#hasPass = true;
    this.#services.timers.after(PASS_DELAY_MS, () => void this.#pass(), { unref: true });
  }

  /** Makes one call at a time, so a disk that hangs holds only one thread and one descriptor. */
  async #pass(): Promise<void> {
    const due = [...this.#due];
    this.#due.clear();
    for (const [file, { log, end }] of due) {
      // The log was closed or deleted, or the pool has evicted the file. A later hint includes these bytes.
      if (file.handle === null) continue;
      if (this.#method === 'hint') await this.#hint(file, end);
      if (this.#method === 'flush') await log.flush().catch(() => {});
    }
    this.#hasPass = false;
    this.#schedulePass();
  }

  /** A failed hint does not show whether the call is unsupported or the disk has failed. The flush after it does. */
  async #hint(file: PooledFile, end: number): Promise<void> {
    try {
      await file.get().writeBack?.(end, this);
    } catch (error) {
      this.#method = 'flush';
      const reason = (error as Error).message;
      this.#services.logger.info(`Busy logs in ${this.#directory} are written back by flushing them: ${reason}`);
    }
  }
}
