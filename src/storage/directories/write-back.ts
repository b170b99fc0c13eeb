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
import type { DiskMonitor } from './disk-monitor.ts';

/** The pause between two passes over the files that have grown. */
const PASS_DELAY_MS = 50;
/** A faster burst stays in the page cache and is written afterwards, so that write-back does not slow it down. */
const MAX_STEPS_PER_PASS = 64;
/**
 * Write-back that fills the disk's queue can itself block appends: ext4 locks a file while it reads the bitmaps for its new
 * blocks. So after a long write, passes are smaller for a while.
 */
const GENTLE_STEPS_PER_PASS = 16;
const GENTLE_MS = 60_000;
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

interface DirtyRange {
  readonly log: GrowingLog;
  readonly file: PooledFile;
  readonly start: number;
  readonly end: number;
}

type Services = Pick<Runtime, 'clock' | 'timers'> & {
  readonly logger: Logger;
  readonly disk: Pick<DiskMonitor, 'lastLongWriteMs'>;
};

export class WriteBack {
  readonly #services: Services;
  readonly #directory: string;
  readonly #stepBytes: number;
  /** The ranges that wait for a pass, in the order of their turns. */
  readonly #due = new Map<PooledFile, DirtyRange>();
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
    // After a truncation, the new range may start before the one that is waiting.
    this.#due.set(file, { log, file, start: Math.min(start, this.#due.get(file)?.start ?? start), end });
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
    for (const range of this.#takeRanges()) {
      // The log may have been closed since the pass began.
      if (range.file.handle === null) continue;
      if (this.#method === 'hint') await this.#hint(range);
      if (this.#method === 'flush') await this.#flush(range);
    }
    this.#hasPass = false;
    this.#schedulePass();
  }

  /** Returns the ranges for one pass. The rest of a range that does not fit waits after those of the other files. */
  #takeRanges(): DirtyRange[] {
    const taken: DirtyRange[] = [];
    const { clock, disk } = this.#services;
    const isGentle = clock.monotonicMs() - disk.lastLongWriteMs < GENTLE_MS;
    let bytesLeft = (isGentle ? GENTLE_STEPS_PER_PASS : MAX_STEPS_PER_PASS) * this.#stepBytes;
    for (const range of this.#due.values()) {
      if (bytesLeft === 0) break;
      this.#due.delete(range.file);
      // The file was closed, deleted or evicted from the pool, and is not worth opening again.
      if (range.file.handle === null) continue;
      const end = Math.min(range.end, range.start + bytesLeft);
      if (end < range.end) this.#due.set(range.file, { ...range, start: end });
      taken.push({ ...range, end });
      bytesLeft -= end - range.start;
    }
    return taken;
  }

  async #flush({ log, file }: DirtyRange): Promise<void> {
    // A flush covers the whole file, and has already reported its failure.
    this.#due.delete(file);
    await log.flush().catch(() => {});
  }

  /** A failed hint does not show whether the call is unsupported or the disk has failed. The flush after it does. */
  async #hint({ file, start, end }: DirtyRange): Promise<void> {
    try {
      await file.get().writeBack?.(start, end - start, this);
    } catch (error) {
      this.#method = 'flush';
      const reason = (error as Error).message;
      this.#services.logger.info(`Busy logs in ${this.#directory} are written back by flushing them: ${reason}`);
    }
  }
}
