/**
 * A log's start offset, and how much of it would survive a crash. Only `log-start-offset-checkpoint` stores a start
 * within a segment, so a deletion of records may be acknowledged only after that file has been written.
 */
import type { LoadedLog } from '../recovery/log-loader.ts';
import type { LeaderEpochCache } from './leader-epoch-cache.ts';
import type { LogConfig } from './log-config.ts';
import type { LogContext } from './log-context.ts';

export class LogStart {
  /** Called when the start offset has changed, and after every truncation. */
  onChange: (() => void) | null = null;
  readonly #context: LogContext;
  readonly #log: { readonly config: LogConfig };
  readonly #epochs: LeaderEpochCache;
  #offset: number;
  #durableOffset: number;
  #tieredCheckpoint: number;
  #limit: { readonly offset: number; readonly lifted: Promise<void> } | null = null;

  constructor(context: LogContext, log: { readonly config: LogConfig }, loaded: LoadedLog) {
    this.#context = context;
    this.#log = log;
    this.#epochs = loaded.epochs;
    this.#offset = loaded.logStartOffset;
    this.#durableOffset = loaded.logStartOffset;
    this.#tieredCheckpoint = log.config.isTiered ? loaded.logStartOffset : 0;
  }

  get offset(): number {
    return this.#offset;
  }

  /** No crash brings back the records below this offset. */
  get durableOffset(): number {
    if (this.#context.checkpointStarts === undefined) return this.#offset;
    return Math.min(this.#durableOffset, this.#limit?.offset ?? this.#durableOffset);
  }

  /** The start of a tiered log in the checkpoint. Other logs are not listed if their first segment implies their start. */
  get tieredCheckpoint(): number {
    return this.#tieredCheckpoint;
  }

  /**
   * The first segment of a tiered log does not imply its start. Until the start is checkpointed, the log keeps the epochs
   * and the uncopied segments before it, because a crash would otherwise leave it with an unreadable gap.
   */
  get awaitsTieredCheckpoint(): boolean {
    return this.#log.config.isTiered && this.#tieredCheckpoint < this.#offset;
  }

  /** Returns null if the start is durable. Otherwise `durableOffset` shows afterwards whether the write has succeeded. */
  checkpoint(): Promise<unknown> | null {
    const writing = this.#durableOffset < this.#offset ? (this.#context.checkpointStarts?.() ?? null) : null;
    const limit = this.#limit;
    return limit !== null && limit.offset < this.#offset ? Promise.all([limit.lifted, writing]) : writing;
  }

  /** Until `until` resolves, a crash may bring back another copy of the log, which starts at `offset`. */
  limitDurableOffset(offset: number, until: Promise<unknown>): void {
    const lifted = until.then(() => {
      this.#limit = null;
    });
    this.#limit = { offset, lifted };
  }

  /** Called before the checkpoint is written. Returns the function to call afterwards, or null if nothing has changed. */
  beginCheckpoint(): (() => void) | null {
    const { offset, awaitsTieredCheckpoint } = this;
    if (!awaitsTieredCheckpoint && this.#durableOffset === offset) return null;
    return () => {
      this.#durableOffset = Math.min(offset, this.#offset);
      if (!awaitsTieredCheckpoint) return;
      this.#tieredCheckpoint = this.#durableOffset;
      this.#epochs.truncateFromStart(this.#tieredCheckpoint);
    };
  }

  advanceTo(offset: number): void {
    const hasChanged = offset !== this.#offset;
    this.#offset = offset;
    if (!this.#log.config.isTiered) this.#epochs.truncateFromStart(offset);
    if (hasChanged) this.onChange?.();
  }

  /** Called when the log is truncated, which may lower its start. */
  resetTo(offset: number): void {
    this.#offset = offset;
    this.#durableOffset = Math.min(this.#durableOffset, offset);
    this.#tieredCheckpoint = Math.min(this.#tieredCheckpoint, offset);
    this.onChange?.();
  }

  /** A log that is not tiered starts with its local records. */
  leaveTier(localStartOffset: number): void {
    this.#tieredCheckpoint = 0;
    this.advanceTo(localStartOffset);
  }
}
