/** The places where a log was found to lack records when it was opened (see LoadedLog), until they are resolved. */
import { backoffMs } from '../../base/backoff.ts';
import type { LoadedLog } from '../recovery/log-loader.ts';
import type { LogConfig } from './log-config.ts';
import type { LogContext } from './log-context.ts';
import type { OpenLogOptions } from './open-log-options.ts';

const RETRY_BACKOFF = { firstMs: 1000, maxMs: 30_000 };

interface GappedLog {
  readonly name: string;
  readonly localStartOffset: number;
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
  readonly #removedGap: number | null;
  /** The removed start of a log that has had to lead without it. */
  #acceptedStart: number | null = null;
  /** A gap before the first segment does not shorten the log in an election. */
  readonly #firstInnerGap: number | undefined;
  #offsets: readonly number[];

  constructor(
    context: LogContext,
    log: GappedLog,
    { gaps, removedStart, mayBeShortened, segments }: LoadedLog,
    options: OpenLogOptions,
  ) {
    this.toleratedEnd = options.listed?.toleratedEnd ?? options.recoveryPoint;
    this.#context = context;
    this.#log = log;
    this.#offsets = gaps;
    this.#removedGap = removedStart;
    this.#firstInnerGap = gaps.find((offset) => offset >= (segments[0]?.baseOffset ?? 0));
    this.mayBeShortened = mayBeShortened;
  }

  get first(): number | null {
    return this.#offsets[0] ?? null;
  }

  /** Where the log should start, as long as it lacks the segments that were removed by hand. Otherwise null. */
  get removedStart(): number | null {
    return this.#acceptedStart ?? (this.first === this.#removedGap ? this.#removedGap : null);
  }

  /** Returns the first offset from the log's start on that is missing. Deleted records may cover only a part of a gap. */
  firstMissing(): number | null {
    const { segments, localStartOffset } = this.#log;
    const holder =
      segments.findLast(({ baseOffset }) => baseOffset <= localStartOffset)?.baseOffset ?? localStartOffset;
    const gapAt = this.#firstFrom(holder);
    return gapAt === null ? null : Math.max(gapAt, localStartOffset);
  }

  #firstFrom(offset: number): number | null {
    return this.#offsets.find((gapAt) => gapAt >= offset) ?? null;
  }

  /**
   * Accepts the log with its gaps. Called when this replica becomes the leader, so that no other replica can fill them.
   *
   * If every record is synced before it is acknowledged, records after a gap at or above the high watermark were never
   * acknowledged and will be resent, so they are truncated. A gap below the high watermark predates the crash. In a
   * compacted log the cleaner may have created the gap, so nothing is truncated.
   */
  accept(isReplicated = false): void {
    const { flushMessages, cleanupPolicy } = this.#log.config;
    const gapAt = this.#firstFrom(this.#log.highWatermark);
    if (gapAt !== null && flushMessages <= 1 && !cleanupPolicy.compact) this.#log.truncateTo(gapAt);
    if (this.#offsets.length === 0) return;
    if (this.first === this.#removedGap) this.#acceptRemovedStart(isReplicated);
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
    this.noteDeletion(startOffset);
    this.#keep(this.#offsets.filter((gapAt) => gapAt >= startOffset && gapAt < endOffset));
  }

  /** Called when the records before `offset` are deleted on purpose, so that they are no longer missing. */
  noteDeletion(offset: number): void {
    if (this.#acceptedStart === null) return;
    this.#acceptedStart = offset >= this.#log.localStartOffset ? null : Math.max(this.#acceptedStart, offset);
  }

  /** Remembers the start, so that followers keep their records, and the next start of this broker copies them back. */
  #acceptRemovedStart(isReplicated: boolean): void {
    const { name, localStartOffset, config } = this.#log;
    const lack = `${name} continues without offsets ${this.#removedGap} to ${localStartOffset - 1}`;
    let rest = '';
    if (config.isTiered) rest = ', unless they are in remote storage';
    else if (isReplicated) {
      this.#acceptedStart = this.#removedGap;
      rest =
        ' while this broker leads. If another replica has them, it keeps them; restart this broker once that replica is in sync';
    }
    this.#context.logger.warn(lack + rest);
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
