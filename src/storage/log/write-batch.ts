/**
 * The appends of a log that have their offsets but are not in the file yet. Until they are, the log end offset does not
 * advance, readers do not see them, and their producers get no response.
 *
 * On a fast disk, the record batches of one event-loop turn are written with one system call at the end of the turn.
 * For small or unaligned writes, the overhead of the call is as large as the cost of copying the data. On a slow disk,
 * a thread writes one write batch while the next one collects appends.
 *
 * On a slow disk, segments roll between write batches, so a segment may exceed `segment.bytes` or `segment.ms` by what
 * was waiting for the disk. A write batch passes through up to three steps in a thread: opening the active segment's
 * files, rolling, and the write itself.
 *
 * Invariants: at most one write is in progress, and nothing else changes the active segment meanwhile. A log returns to
 * synchronous writes only when nothing is pending. If a write fails, so does the write batch after it.
 */
import type { AssertionFailure } from '../../base/assert.ts';
import {
  baseOffsetAt,
  batchSizeAt,
  isControlAt,
  isTransactionalAt,
  lastOffsetDeltaAt,
  producerIdAt,
} from '../../protocol/batch/batch.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { KafkaError } from '../../protocol/kafka-error.ts';
import type { ThreadedWrite } from '../../runtime/runtime.ts';
import { type DiskMonitor, MAX_QUEUED_BYTES } from '../directories/disk-monitor.ts';
import type { EndedTransaction } from '../producers/open-transactions.ts';
import type { ProducerEntry, ProducerState } from '../producers/producer-state.ts';
import type { RollLimits } from '../segment/log-segment.ts';
import { latestTimestamp } from './append-checks.ts';
import type { LocalLog } from './local-log.ts';
import { DEFAULT_LOG_CONFIG } from './log-config.ts';
import type { LogHealth } from './log-health.ts';
import type { LogRolls, StepEnded } from './log-rolls.ts';

/** On a fast disk, a write batch is written as soon as it reaches this size. */
const MAX_WRITE_BATCH_BYTES = 256 * 1024;
/** Producers are paused while more than this waits for a slow disk in their partition. */
export const BACKLOG_BYTES = 4 * 1024 * 1024;

/** Record batches that are written with one call, and so succeed or fail together. */
export class WriteBatch {
  parts: Buffer[] = [];
  /** The previous state of each producer in the write batch, by producer id, for rollback. */
  readonly before = new Map<number, ProducerEntry | undefined>();
  bytes = 0;
  nextOffset = -1;
  /** Set if the write failed, in which case none of the batches are in the log. */
  error: KafkaError | AssertionFailure | null = null;
  /**
   * Set once the write batch is left to a thread, and from then on it owns its bytes. Resolves when they are in the
   * file and, if `flush.messages` requires it, on disk.
   */
  written: PromiseWithResolvers<void> | null = null;
  /** The transactions that the write batch aborts. Null if it has no transactional batches. */
  aborted: EndedTransaction[] | null = null;
  /** The batches come from the leader. They count in the producer state only once they are written. */
  isReplicated = false;
  /** Set if the write batch may start a new segment: the producer snapshot from before its first batch. */
  rollSnapshot: Buffer | null = null;
  /** The write batch has no records, and only holds back later ones until a truncation is durable. */
  isSync = false;
}

/**
 * Called synchronously when a thread's write has ended, before any other append can reuse the offsets of a failed one.
 * `durable` is set if `flush.messages` requires a flush.
 */
export type WriteListener = (outcome: { readonly hasFailed: boolean; readonly durable: Promise<void> | null }) => void;

interface PendingWritesOptions {
  readonly local: LocalLog;
  readonly producers: ProducerState;
  readonly health: LogHealth;
  readonly rolls: LogRolls;
  readonly disk: DiskMonitor | undefined;
  /** Applies written batches to the leader epochs and the producer state. */
  readonly applyWritten: (bytes: Buffer) => void;
  readonly rebuildProducers: () => void;
  readonly flushIfDue: () => Promise<void> | null;
}

export class PendingWrites {
  listener: WriteListener | null = null;
  readonly #options: PendingWritesOptions;
  /** The write batch that collects appends. */
  #writeBatch: WriteBatch | null = null;
  /** The write batch that a thread is writing. */
  #running: { readonly writeBatch: WriteBatch; readonly write: ThreadedWrite } | null = null;

  constructor(options: PendingWritesOptions) {
    this.#options = options;
  }

  get isEmpty(): boolean {
    return this.#writeBatch === null && this.#running === null;
  }

  /** Whether the next write is left to a thread. After an append to a full disk, writes are synchronous until one fits. */
  get usesThread(): boolean {
    const { disk, health } = this.#options;
    return this.#running !== null || (disk?.isSlow === true && !health.lacksSpace);
  }

  /** The offset after the last batch, whether pending or written. */
  get nextOffset(): number {
    return this.#last?.nextOffset ?? this.#options.local.logEndOffset;
  }

  /** Settles when threads have written everything that is pending now. Null if they have nothing to write. */
  get written(): Promise<void> | null {
    return this.#last?.written?.promise ?? null;
  }

  /** Whether producers should pause until `written` settles. */
  get isBacklogged(): boolean {
    return this.#bytes > BACKLOG_BYTES || (this.#options.disk?.queuedBytes ?? 0) > MAX_QUEUED_BYTES / 4;
  }

  /** Whether the files of deleted segments still have their names, so that a restart would load them again. */
  get isDeleting(): boolean {
    return this.#options.local.isDeleting;
  }

  get #last(): WriteBatch | undefined {
    return this.#writeBatch ?? this.#running?.writeBatch;
  }

  get #bytes(): number {
    return (this.#writeBatch?.bytes ?? 0) + (this.#running?.writeBatch.bytes ?? 0);
  }

  get #batches(): number {
    return (this.#writeBatch?.parts.length ?? 0) + (this.#running?.writeBatch.parts.length ?? 0);
  }

  /** Returns the pending write batch that contains the offset, or null if the offset is already in the file. */
  writeBatchOf(offset: number): WriteBatch | null {
    if (offset < this.#options.local.logEndOffset) return null;
    const running = this.#running?.writeBatch;
    return running !== undefined && offset < running.nextOffset ? running : this.#writeBatch;
  }

  /**
   * Reports whether a leader's append may join a write batch. It must be a single batch that fits into the active
   * segment together with the pending ones. On a fast disk it must also be non-transactional and need no flush, and the
   * caller must allow it with `mayDefer`. On a slow disk only the limits of the file formats apply.
   */
  accepts(bytes: Buffer, mayDefer: boolean): boolean {
    if (!this.usesThread) {
      if (!mayDefer || isTransactionalAt(bytes, 0) || isControlAt(bytes, 0)) return false;
      if (this.#options.local.config.flushMessages !== DEFAULT_LOG_CONFIG.flushMessages) return false;
    }
    if (batchSizeAt(bytes, 0) !== bytes.length) return false;
    return this.#fits(bytes, this.nextOffset, this.nextOffset + lastOffsetDeltaAt(bytes, 0));
  }

  /** Throws if too much is already waiting for a slow disk. */
  admit(bytes: number): void {
    const queuedBytes = this.#options.disk?.queuedBytes ?? 0;
    if (queuedBytes === 0 || queuedBytes + bytes <= MAX_QUEUED_BYTES || !this.usesThread) return;
    const text = `The disk of ${this.#options.local.path} is too slow: ${queuedBytes} bytes are waiting to be written`;
    throw new KafkaError(ErrorCode.KAFKA_STORAGE_ERROR, text);
  }

  /** Adds an accepted batch whose offsets are assigned. Its bytes are borrowed until `write` is called. */
  add(bytes: Buffer, nextOffset: number): WriteBatch {
    const writeBatch = this.#collect(bytes, nextOffset);
    const { producers } = this.#options;
    const producerId = producerIdAt(bytes, 0);
    if (!writeBatch.before.has(producerId)) writeBatch.before.set(producerId, producers.copyOf(producerId));
    if (isTransactionalAt(bytes, 0) || isControlAt(bytes, 0)) writeBatch.aborted ??= [];
    const ended = producers.apply(bytes, 0);
    if (ended?.isAborted === true) writeBatch.aborted?.push(ended);
    if (writeBatch.bytes >= MAX_WRITE_BATCH_BYTES || this.usesThread) this.write();
    // The listener has already been told, so a caller that went on to wait for the offsets would never learn of this.
    if (writeBatch.written !== null && writeBatch.error !== null) throw writeBatch.error;
    return writeBatch;
  }

  /** Leaves a follower's append to a thread if the disk is slow. Otherwise returns null. Nothing may be pending. */
  addReplicated(bytes: Buffer, nextOffset: number): WriteBatch | null {
    if (!this.usesThread || !this.#fits(bytes, baseOffsetAt(bytes, 0), nextOffset - 1)) return null;
    const writeBatch = this.#collect(bytes, nextOffset);
    writeBatch.isReplicated = true;
    this.write();
    return writeBatch;
  }

  /** Rolls in a thread, as a write batch without records. Nothing may be pending. */
  startRoll(): void {
    this.#startEmpty({ rollSnapshot: this.#options.rolls.takeSnapshot() });
  }

  /** Syncs the active segment in a thread after a truncation. Nothing may be pending. */
  startSync(): void {
    this.#startEmpty({ isSync: true });
  }

  #startEmpty(purpose: Partial<Pick<WriteBatch, 'rollSnapshot' | 'isSync'>>): void {
    this.#leaveToThread(Object.assign(new WriteBatch(), purpose, { nextOffset: this.nextOffset }));
  }

  /**
   * Writes the collected write batch, or leaves it to a thread if the disk is slow. On failure, rolls back the producer
   * state and stores the error in the write batch.
   */
  write(): void {
    const writeBatch = this.#writeBatch;
    if (writeBatch === null) return;
    if (writeBatch.written !== null || this.usesThread) {
      this.#leaveToThread(writeBatch);
      return;
    }
    this.#writeBatch = null;
    const { local, health } = this.#options;
    try {
      health.check();
      local.append(writeBatch.parts, writeBatch.nextOffset);
      health.lacksSpace = false;
    } catch (error) {
      this.#rollBack(writeBatch, health.appendError(error));
    }
  }

  /** Blocks until nothing is pending. */
  finish(): void {
    this.write();
    while (this.#running !== null) this.#running.write.wait();
  }

  /**
   * Like `finish`, before an append that cannot join a write batch. Throws if a thread's write has failed: a coordinator
   * has already applied those records, and its next batch must not be written without them.
   */
  finishBeforeAppend(): void {
    const last = this.#last;
    this.finish();
    if (last !== undefined && last.written !== null && last.error !== null) throw last.error;
    this.#options.health.check();
  }

  /**
   * Fails the appends that no thread has started to write. The log must be closed or offline. With `waits`, also blocks
   * until a write in progress has ended, after which the file no longer changes.
   */
  abandon(waits: boolean): void {
    const running = this.#running;
    if (running === null) return;
    if (running.write.cancel()) this.#ended(running.writeBatch, () => {});
    else if (waits) running.write.wait();
  }

  #fits(bytes: Buffer, baseOffset: number, maxOffset: number): boolean {
    const { activeSegment, config } = this.#options.local;
    // A full disk left an empty segment after an offset gap. An ordinary write must remove it first.
    if (baseOffset < activeSegment.baseOffset) return false;
    if (!this.usesThread) return !this.#exceeds(config, bytes, maxOffset);
    // Kafka cannot open an index that is larger than `segment.index.bytes`.
    const { segmentIndexBytes } = config;
    return !this.#exceeds({ segmentBytes: Infinity, segmentMs: Infinity, segmentIndexBytes }, bytes, maxOffset);
  }

  /**
   * Reports whether the active segment would exceed the limits with the pending batches and `bytes`. Until a thread has
   * opened the segment, they only have to fit into an empty one, because `#openInThread` can still roll.
   */
  #exceeds(limits: RollLimits, bytes: Buffer, maxOffset: number): boolean {
    const { local, health } = this.#options;
    const incoming = {
      batches: this.#batches + 1,
      bytes: this.#bytes + bytes.length,
      maxTimestamp: latestTimestamp(bytes),
      maxOffset,
      assumesEmpty: this.#writeBatch?.written !== null && this.usesThread && !local.activeSegment.areIndexesOpen,
    };
    try {
      return local.shouldRoll(incoming, limits);
    } catch (error) {
      throw health.appendError(error);
    }
  }

  #collect(bytes: Buffer, nextOffset: number): WriteBatch {
    this.#writeBatch ??= this.#newWriteBatch(bytes, nextOffset);
    const writeBatch = this.#writeBatch;
    writeBatch.nextOffset = nextOffset;
    writeBatch.parts.push(writeBatch.written === null ? bytes : this.#queuedCopy(bytes));
    writeBatch.bytes += bytes.length;
    return writeBatch;
  }

  #newWriteBatch(bytes: Buffer, nextOffset: number): WriteBatch {
    const { local, rolls } = this.#options;
    const writeBatch = new WriteBatch();
    const isRolling = (this.#running?.writeBatch.rollSnapshot ?? null) !== null;
    if (!this.usesThread || isRolling) return writeBatch;
    if (!local.activeSegment.areIndexesOpen || this.#exceeds(local.config, bytes, nextOffset - 1)) {
      writeBatch.rollSnapshot = rolls.takeSnapshot();
    }
    return writeBatch;
  }

  #queuedCopy(bytes: Buffer): Buffer {
    this.#disk.queuedBytes += bytes.length;
    return Buffer.from(bytes);
  }

  /** Only a log whose directory has a monitor uses threads. */
  get #disk(): DiskMonitor {
    return this.#options.disk as DiskMonitor;
  }

  #leaveToThread(writeBatch: WriteBatch): void {
    if (writeBatch.written === null) {
      writeBatch.parts = writeBatch.parts.map((part) => this.#queuedCopy(part));
      writeBatch.written = Promise.withResolvers();
      // Not every append is awaited.
      writeBatch.written.promise.catch(() => {});
    }
    if (this.#running !== null) return;
    this.#writeBatch = null;
    this.#disk.threadedWriteStarted(writeBatch);
    this.#attempt(writeBatch, () => {
      if (writeBatch.isSync) this.#syncInThread(writeBatch);
      else if (this.#options.local.activeSegment.areIndexesOpen) this.#rollInThread(writeBatch);
      else this.#openInThread(writeBatch);
    });
  }

  #syncInThread(writeBatch: WriteBatch): void {
    const { local, health } = this.#options;
    const { path } = local.activeSegment.log;
    const write = local.startChanges([{ kind: 'sync', path }], (error) => {
      // A failed fsync is never retried, not even on a full disk.
      if (error !== null && !health.closed) health.fail(`Error while syncing ${path} after a truncation`, error);
      this.#ended(writeBatch, () => {});
    });
    this.#running = { writeBatch, write };
  }

  #openInThread(writeBatch: WriteBatch): void {
    const { local, rolls } = this.#options;
    const next = (): void => {
      const [first] = writeBatch.parts;
      if (first !== undefined) {
        const [batches, bytes, maxOffset] = [this.#batches, this.#bytes, this.nextOffset - 1];
        const incoming = { batches, bytes, maxTimestamp: latestTimestamp(first), maxOffset };
        if (!local.shouldRoll(incoming)) writeBatch.rollSnapshot = null;
      }
      this.#rollInThread(writeBatch);
    };
    this.#running = { writeBatch, write: rolls.startOpening(this.#continueWith(writeBatch, next)) };
  }

  #rollInThread(writeBatch: WriteBatch): void {
    const { local, rolls } = this.#options;
    const next = (): void => {
      writeBatch.rollSnapshot = null;
      const { parts, nextOffset } = writeBatch;
      const ended: StepEnded = (complete) => this.#ended(writeBatch, complete);
      if (parts.length === 0) ended(() => {});
      else this.#running = { writeBatch, write: local.startAppend(parts, nextOffset, ended) };
    };
    const snapshot = writeBatch.rollSnapshot;
    if (snapshot === null || local.activeSegment.baseOffset >= local.logEndOffset) next();
    else this.#running = { writeBatch, write: rolls.startRoll(snapshot, this.#continueWith(writeBatch, next)) };
  }

  #continueWith(writeBatch: WriteBatch, next: () => void): StepEnded {
    return (complete) =>
      this.#attempt(writeBatch, () => {
        complete();
        next();
      });
  }

  #attempt(writeBatch: WriteBatch, step: () => void): void {
    try {
      this.#options.health.check();
      step();
    } catch (error) {
      this.#running = null;
      this.#disk.threadedWriteEnded(writeBatch);
      this.#failThreaded(writeBatch, error);
    }
  }

  #ended(writeBatch: WriteBatch, complete: () => void): void {
    const { health, applyWritten, flushIfDue } = this.#options;
    this.#running = null;
    this.#disk.threadedWriteEnded(writeBatch);
    try {
      health.check();
      complete();
      if (writeBatch.isReplicated) applyWritten(writeBatch.parts[0] as Buffer);
      for (const ended of writeBatch.aborted ?? []) this.#indexAborted(ended);
      health.lacksSpace = false;
    } catch (error) {
      this.#failThreaded(writeBatch, error);
      return;
    }
    this.#release(writeBatch);
    if (this.#writeBatch !== null) this.#leaveToThread(this.#writeBatch);
    const durable = flushIfDue();
    writeBatch.written?.resolve(durable ?? undefined);
    this.listener?.({ hasFailed: false, durable });
  }

  #indexAborted(ended: EndedTransaction): void {
    const index = this.#options.local.activeSegment.transactionIndex;
    index.keepsTail = true;
    index.append(ended);
    index.keepsTail = false;
  }

  /** Fails a thread's write batch and the one after it, whose offsets and sequence numbers depend on it. */
  #failThreaded(writeBatch: WriteBatch, cause: unknown): void {
    const { health, rebuildProducers } = this.#options;
    const newestFirst = this.#writeBatch === null ? [writeBatch] : [this.#writeBatch, writeBatch];
    this.#writeBatch = null;
    const error = health.appendError(cause);
    for (const failed of newestFirst) {
      this.#rollBack(failed, error);
      this.#release(failed);
      failed.written?.reject(error);
    }
    try {
      // The producers' entries do not include the list of open transactions.
      if (newestFirst.some(({ aborted }) => aborted !== null)) health.changing('undoing an append', rebuildProducers);
    } catch {
      // The log is closed or offline, so its producer state is no longer used.
    }
    this.listener?.({ hasFailed: true, durable: null });
  }

  #rollBack(writeBatch: WriteBatch, error: unknown): void {
    writeBatch.error = error as KafkaError | AssertionFailure;
    for (const [producerId, entry] of writeBatch.before) this.#options.producers.putBack(producerId, entry);
  }

  /** Requests keep the write batch until its records are committed, so the bytes are freed here. */
  #release(writeBatch: WriteBatch): void {
    this.#disk.queuedBytes -= writeBatch.bytes;
    writeBatch.parts = [];
  }
}
