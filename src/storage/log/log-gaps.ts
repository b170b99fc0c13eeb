/** The places where a log was found to lack records when it was opened (see LoadedLog), until they are resolved. */
import type { LogConfig } from './log-config.ts';
import type { LogContext } from './log-context.ts';
import type { OpenLogOptions } from './open-log-options.ts';

interface GappedLog {
  readonly config: LogConfig;
  readonly highWatermark: number;
  readonly segments: readonly { readonly baseOffset: number }[];
  truncateTo(offset: number): boolean;
  flush(): Promise<void>;
}

export class LogGaps {
  /** Whether the log may have lost records that were durable. */
  readonly mayBeShortened: boolean;
  /** Up to this offset, gaps between segments prove no loss: Kafka may have left them, or they have been accepted. */
  toleratedEnd: number;
  readonly #context: LogContext;
  readonly #log: GappedLog;
  #offsets: readonly number[];

  constructor(
    context: LogContext,
    log: GappedLog,
    { gaps, mayBeShortened }: { readonly gaps: readonly number[]; readonly mayBeShortened: boolean },
    options: OpenLogOptions,
  ) {
    this.toleratedEnd = options.listed?.toleratedEnd ?? options.recoveryPoint;
    this.#context = context;
    this.#log = log;
    this.#offsets = gaps;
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
    this.#offsets = [];
    this.#checkpoint();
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
    this.#offsets = others;
    if (others.length === 0) this.#checkpoint();
    return true;
  }

  /**
   * A crash before the next checkpoint would bring the gaps back, and a shorter log could win the election. If this
   * fails, the log handles the disk error, and the checkpoint after the next flush has the same effect.
   */
  #checkpoint(): void {
    this.#log
      .flush()
      .then(() => this.#context.checkpointOffsets?.())
      .catch(() => {});
  }

  /** Forgets the gaps outside [startOffset, endOffset). */
  keepWithin(startOffset: number, endOffset = Number.POSITIVE_INFINITY): void {
    this.toleratedEnd = Math.min(this.toleratedEnd, endOffset);
    this.#offsets = this.#offsets.filter((gapAt) => gapAt >= startOffset && gapAt < endOffset);
  }
}
