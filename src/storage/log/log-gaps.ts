/** The places where a log was found to lack records when it was opened (see LoadedLog), until they are resolved. */
import { backoffMs } from '../../base/backoff.ts';
import type { LoadedLog } from '../recovery/log-loader.ts';
import type { LogConfig } from './log-config.ts';
import type { LogContext } from './log-context.ts';
import type { OpenLogOptions } from './open-log-options.ts';

const RETRY_BACKOFF = { firstMs: 1000, maxMs: 30_000 };

interface GappedLog {
  readonly health: { readonly closed: boolean; readonly failure: string | null };
  readonly config: LogConfig;
  readonly highWatermark: number;
  readonly segments: readonly { readonly baseOffset: number }[];
  readonly unfinishedWrites: Promise<void> | null;
  truncateTo(offset: number): boolean;
  flush(): Promise<void>;
}

export class LogGaps {
  /** Whether the log may have lost records that were durable. */
  readonly mayBeShortened: boolean;
  /** Up to this offset, gaps between segments prove no loss: Kafka may have left them, or they have been accepted. */
  toleratedEnd: number;
  /**
   * Set from when the last gap is resolved until the checkpoints say so. Meanwhile a crash would bring the gap at `offset`
   * back, and a shorter log could win the election, so this replica must not acknowledge later records. `done` never rejects.
   */
  checkpointing: { readonly offset: number; readonly done: Promise<void> } | null = null;
  readonly #context: LogContext;
  readonly #log: GappedLog;
  /** Elections ignore a gap before the first segment. */
  readonly #firstInnerGap: number | undefined;
  #offsets: readonly number[];

  constructor(
    context: LogContext,
    log: GappedLog,
    { gaps, mayBeShortened, segments }: LoadedLog,
    options: OpenLogOptions,
  ) {
    this.toleratedEnd = options.listed?.toleratedEnd ?? options.recoveryPoint;
    this.#context = context;
    this.#log = log;
    this.#offsets = gaps;
    this.#firstInnerGap = gaps.find((offset) => offset >= (segments[0]?.baseOffset ?? 0));
    this.mayBeShortened = mayBeShortened;
  }

  get first(): number | null {
    return this.#offsets[0] ?? null;
  }

  firstFrom(offset: number): number | null {
    return this.#offsets.find((gapAt) => gapAt >= offset) ?? null;
  }

  /**
   * Accepts the log with its gaps. Called when this replica becomes the leader, so that no other replica can fill them.
   *
   * If every record is synced before it is acknowledged, records after a gap at or above the high watermark were never
   * acknowledged and will be resent, so they are truncated. A gap below the high watermark predates the crash. In a
   * compacted log the cleaner may have created the gap, so nothing is truncated.
   */
  accept(): void {
    const { flushMessages, cleanupPolicy } = this.#log.config;
    const gapAt = this.firstFrom(this.#log.highWatermark);
    if (gapAt !== null && flushMessages <= 1 && !cleanupPolicy.compact) this.#log.truncateTo(gapAt);
    if (this.#offsets.length === 0) return;
    this.toleratedEnd = this.#log.segments.at(-1)?.baseOffset ?? 0;
    this.#keep([]);
  }

  /**
   * Called when the leader also has no records between the first gap and `offset`. If that range reaches the next
   * segment, nothing is missing: forgets the gap and returns true.
   */
  close(offset: number): boolean {
    const [gapAt, ...others] = this.#offsets;
    const nextSegment = this.#log.segments.find(({ baseOffset }) => gapAt !== undefined && baseOffset > gapAt);
    if (nextSegment === undefined || offset < nextSegment.baseOffset) return false;
    this.toleratedEnd = Math.max(this.toleratedEnd, nextSegment.baseOffset);
    this.#keep(others);
    return true;
  }

  /** Forgets the gaps outside [startOffset, endOffset). */
  keepWithin(startOffset: number, endOffset = Number.POSITIVE_INFINITY): void {
    this.toleratedEnd = Math.min(this.toleratedEnd, endOffset);
    this.#keep(this.#offsets.filter((gapAt) => gapAt >= startOffset && gapAt < endOffset));
  }

  #keep(offsets: readonly number[]): void {
    const isResolved = this.#offsets.length > 0 && offsets.length === 0;
    this.#offsets = offsets;
    if (!isResolved || this.#context.checkpointOffsets === undefined) return;
    // The caller may be in the middle of a truncation.
    const done = Promise.resolve().then(() => this.#checkpoint());
    if (this.#firstInnerGap !== undefined) this.checkpointing = { offset: this.#firstInnerGap, done };
  }

  /** Retries while the disk is full. Any other disk error takes the log offline. */
  async #checkpoint(): Promise<void> {
    const { health } = this.#log;
    for (let attempt = 0; !health.closed && health.failure === null; attempt++) {
      await this.#log.unfinishedWrites?.catch(() => {});
      const isWritten = await this.#log.flush().then(
        () => this.#context.checkpointOffsets?.(),
        () => false,
      );
      if (isWritten) break;
      const delayMs = backoffMs(RETRY_BACKOFF, attempt);
      await new Promise<void>((resolve) => this.#context.timers.after(delayMs, resolve, { unref: true }));
    }
    this.checkpointing = null;
  }
}
