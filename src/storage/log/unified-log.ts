/**
 * The log of one partition (Kafka's UnifiedLog): a LocalLog plus the state derived from its records, namely leader
 * epochs, producer state and the offsets that bound reads.
 *
 * Invariants: logStartOffset <= localStartOffset <= highWatermark <= logEndOffset; epochs advance only after a complete
 * batch is in the file; producer state is rolled back if a write batch fails. All methods except flush and close are
 * synchronous. Those that change the end of the log first wait for a thread that is still writing to it.
 */

import { dirname } from 'node:path';
import { MIGRATING_DIR, type Uuid, ZERO_UUID } from '../../base/uuid.ts';
import { type AppendOrigin, CLIENT_ORIGIN } from '../../protocol/batch/append-origin.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { KafkaError } from '../../protocol/kafka-error.ts';
import type { CleanedSegment } from '../cleaner/cleaner-job.ts';
import { LogCleaning } from '../cleaner/log-cleaning.ts';
import { TombstoneRemovals } from '../cleaner/tombstone-removals.ts';
import { childPath, PRODUCER_HISTORY } from '../file-names.ts';
import type { ProducerState } from '../producers/producer-state.ts';
import { type LoadedLog, loadLog } from '../recovery/log-loader.ts';
import type { LogSegment } from '../segment/log-segment.ts';
import { findAborted, type ReadOptions } from '../segment/segment-read.ts';
import type { AbortedTransaction } from '../segment/transaction-index.ts';
import type { AppendResult } from './append-result.ts';
import { applyRetention } from './apply-retention.ts';
import { EpochFile } from './epoch-file.ts';
import { EMPTY_SLICE, type FetchSlice } from './fetch-slice.ts';
import type { EpochEndOffset, LeaderEpochCache } from './leader-epoch-cache.ts';
import { LocalLog } from './local-log.ts';
import { LogAppender, type WriteListener } from './log-appender.ts';
import { LogClosing, type UnsyncedLog } from './log-closing.ts';
import type { LogConfig } from './log-config.ts';
import type { LogContext } from './log-context.ts';
import { LogFlushes } from './log-flushes.ts';
import { LogGaps } from './log-gaps.ts';
import { LogHealth } from './log-health.ts';
import { LogRolls } from './log-rolls.ts';
import { LogStart } from './log-start.ts';
import type { WriteMode } from './log-writer.ts';
import { findOffsetByTimestamp, findOffsetOfMaxTimestamp, type TimestampedOffset } from './offset-by-timestamp.ts';
import type { OpenLogOptions, RemoteStart } from './open-log-options.ts';

export class UnifiedLog {
  readonly topic: string;
  readonly partition: number;
  /** Id of the log directory. */
  readonly directoryId: Uuid;
  readonly topicId: Uuid;
  readonly cleaning: LogCleaning;
  readonly tombstones: TombstoneRemovals;
  readonly gaps: LogGaps;
  readonly start: LogStart;
  /** Retention may delete the local segments of a tiered log up to this offset, because they have been copied. */
  offloadedEnd = 0;
  readonly #context: LogContext;
  readonly #local: LocalLog;
  /** The end of the records that were found on disk when the log was opened. */
  #loadedEnd: number;
  #highWatermark: number;
  readonly #epochs: LeaderEpochCache;
  readonly #producers: ProducerState;
  readonly #rolls: LogRolls;
  readonly #epochFile: EpochFile;
  readonly #flushes: LogFlushes;
  readonly #health: LogHealth;
  readonly #appender: LogAppender;

  static open(context: LogContext, options: OpenLogOptions): UnifiedLog {
    return new UnifiedLog(context, options, loadLog(context, options));
  }

  private constructor(context: LogContext, options: OpenLogOptions, loaded: LoadedLog) {
    this.topic = options.topic;
    this.partition = options.partition;
    this.directoryId = options.directoryId ?? MIGRATING_DIR;
    this.topicId = loaded.topicId;
    this.#context = context;
    this.#health = new LogHealth(context, this.name, () => this.directory);
    this.gaps = new LogGaps(context, this, loaded, options);
    this.cleaning = new LogCleaning((...swap) => this.#replaceSegments(...swap));
    this.#local = new LocalLog(context, loaded, {
      path: options.path,
      config: options.config,
      recoveryPoint: Math.min(options.recoveryPoint, loaded.gaps[0] ?? loaded.logEndOffset),
      owner: this,
      health: this.#health,
      cleaning: this.cleaning,
      isNew: loaded.isNew && loaded.topicId !== ZERO_UUID,
    });
    this.start = new LogStart(context, this, loaded);
    this.#loadedEnd = loaded.logEndOffset;
    this.#highWatermark = loaded.logStartOffset;
    this.#epochs = loaded.epochs;
    this.#producers = loaded.producers;
    const { epochs, producers } = loaded;
    const parts = { log: this, context, local: this.#local, health: this.#health, epochs, producers };
    this.#epochFile = new EpochFile(parts, loaded.storedEpochs);
    this.#rolls = new LogRolls(parts, loaded.snapshotOffset);
    this.#flushes = new LogFlushes(parts, this.#epochFile);
    this.#appender = new LogAppender({
      ...parts,
      rolls: this.#rolls,
      rebuildProducers: () => this.#rebuildProducers(),
    });
    this.updateHighWatermark(options.highWatermark ?? loaded.logStartOffset);
    this.tombstones = new TombstoneRemovals(context, this, loaded.names);
    context.setAside?.load(this, loaded.names);
  }

  /** The partition's name as Kafka prints it, such as `topic-0`. */
  get name(): string {
    return `${this.topic}-${this.partition}`;
  }

  /** Whether so much is waiting for the disk that a follower must not append. */
  get pausesReplication(): boolean {
    return this.#context.disk?.pausesReplication === true;
  }

  /** The log directory, one of `log.dirs`. */
  get directory(): string {
    return this.#context.directory ?? dirname(this.path);
  }

  get disk(): LogContext['disk'] {
    return this.#context.disk;
  }

  /** The partition directory. */
  get path(): string {
    return this.#local.path;
  }

  get config(): LogConfig {
    return this.#local.config;
  }

  get logStartOffset(): number {
    return this.start.offset;
  }

  /** The first offset in a local segment. The records of a tiered log before it are only in remote storage. */
  get localStartOffset(): number {
    return Math.max(this.logStartOffset, (this.segments[0] as LogSegment).baseOffset);
  }

  get logEndOffset(): number {
    return this.#local.logEndOffset;
  }

  get highWatermark(): number {
    return this.#highWatermark;
  }

  /**
   * The offset at which `read_committed` readers must stop: the first record of a transaction that is open or whose
   * marker is not yet replicated, or else the high watermark.
   */
  get lastStableOffset(): number {
    const { firstUnstable } = this.#producers.transactions;
    return firstUnstable < this.#highWatermark ? Math.max(firstUnstable, this.logStartOffset) : this.#highWatermark;
  }

  /** The value is clamped between the log start and end offsets. */
  set highWatermark(offset: number) {
    this.updateHighWatermark(offset);
  }

  /** The checkpointed high watermark lags, so any record that the log had when it was opened may be committed. */
  get possiblyCommittedEnd(): number {
    return Math.max(this.#highWatermark, this.#loadedEnd);
  }

  get recoveryPoint(): number {
    return this.#local.recoveryPoint;
  }

  /** The start that followers are told. It is below the log start offset if the oldest segments were removed by hand. */
  get replicatedStart(): number {
    return Math.min(this.gaps.removedStart ?? this.logStartOffset, this.logStartOffset);
  }

  /** The first offset at which records may be missing (see LoadedLog). Null if there is no unaccepted gap. */
  get gapAt(): number | null {
    return this.gaps.first;
  }

  get latestEpoch(): number {
    return this.#epochs.latestEpoch;
  }

  get leaderEpochCache(): LeaderEpochCache {
    return this.#epochs;
  }

  get producers(): ProducerState {
    return this.#producers;
  }

  get segments(): readonly LogSegment[] {
    return this.#local.segments;
  }

  /** The time of the last flush. It is monotonic, so that setting the wall clock back cannot delay a flush. */
  get lastFlushedMs(): number {
    return this.#flushes.lastMs;
  }

  /** Whether the log is online and has disk space. */
  get health(): Pick<LogHealth, 'failure' | 'closed' | 'lacksSpace'> {
    return this.#health;
  }

  /** Settles when the appends, rolls and truncations that continue in the background have ended. Null if none does. */
  get unfinishedWrites(): Promise<void> | null {
    return this.#appender.unfinished;
  }

  /** Set while so much is waiting to be written that producers should pause. Settles when they may continue. */
  get backlog(): Promise<void> | null {
    return this.#appender.backlog;
  }

  /** Whether an append without `mayFinishLater` could block the event loop for long. */
  get isSlow(): boolean {
    return this.#appender.usesThread;
  }

  /** Whether the files of deleted segments still have their names. */
  get isDeleting(): boolean {
    return this.#local.isDeleting;
  }

  /** Whether a restart after a kill or a power failure might load deleted segments again. */
  get hasUnsyncedDeletions(): boolean {
    return this.#local.hasUnsyncedDeletions;
  }

  get sizeInBytes(): number {
    return this.segments.reduce((sum, { size }) => sum + size, 0);
  }

  updateConfig(config: LogConfig): void {
    this.#local.config = config;
    if (config.isTiered) return;
    this.offloadedEnd = 0;
    this.start.leaveTier(this.localStartOffset);
  }

  /** Sets the high watermark, clamped between the log start and end offsets, and returns the new value. */
  updateHighWatermark(offset: number): number {
    this.#health.assert(this.logStartOffset <= this.logEndOffset, 'a log starts before it ends');
    this.#highWatermark = Math.min(Math.max(offset, this.localStartOffset), this.logEndOffset);
    const { transactions } = this.#producers;
    if (transactions.hasUnreplicated) transactions.replicated(this.#highWatermark);
    return this.#highWatermark;
  }

  /** Returns true if the high watermark advanced. */
  maybeIncrementHighWatermark(offset: number): boolean {
    const before = this.#highWatermark;
    return offset > before && this.updateHighWatermark(offset) > before;
  }

  /** Called when this replica becomes the leader. Its epoch starts at the log end offset, even with no records. */
  assignEpochStartOffset(leaderEpoch: number, startOffset = this.logEndOffset): void {
    this.#health.assert(this.#appender.isEmpty, 'no write batch is pending when an epoch begins');
    if (leaderEpoch > this.#epochs.latestEpoch) this.#epochs.assign(leaderEpoch, startOffset);
  }

  /**
   * Appends batches as the leader. They must already be validated and, under LogAppendTime, timestamped; offsets and
   * the epoch are written into `bytes`. An idempotent producer's batch must be appended on its own. On error, throws a
   * KafkaError and leaves the log unchanged.
   *
   * The records may be written after the call returns; the result's completion reports the outcome.
   */
  appendAsLeader(
    bytes: Buffer,
    leaderEpoch: number,
    origin: AppendOrigin = CLIENT_ORIGIN,
    mode: WriteMode = 'immediate',
  ): AppendResult {
    return this.#appender.appendAsLeader(bytes, leaderEpoch, origin, mode);
  }

  /**
   * Appends batches whose offsets and epochs are already assigned, by the leader or by the log's owner. A partial batch
   * at the end is ignored. Returns null if there is no complete batch. Only with `mayFinishLater` may the records be
   * written after the call returns.
   */
  appendAsFollower(bytes: Buffer, mayFinishLater = false): AppendResult | null {
    return this.#appender.appendAsFollower(bytes, mayFinishLater);
  }

  /** Writes, or starts to write, the held batches. */
  writePending(): void {
    this.#appender.writePending();
  }

  /** Blocks until every append is written or has failed, so that the log end offset is final. */
  finishWrites(): void {
    this.#appender.finish();
  }

  /** Sets the only listener for the end of `unfinishedWrites`. */
  onWriteEnded(listener: WriteListener): void {
    this.#appender.listener = listener;
  }

  /**
   * Reads from the batch that contains `startOffset`, limited by maxBytes and maxOffset as in Kafka. Throws
   * OFFSET_OUT_OF_RANGE, CORRUPT_MESSAGE or KAFKA_STORAGE_ERROR.
   */
  read(startOffset: number, maxBytes: number, options: ReadOptions): FetchSlice {
    this.#health.check();
    if (startOffset > this.logEndOffset || startOffset < this.localStartOffset) {
      throw new KafkaError(
        ErrorCode.OFFSET_OUT_OF_RANGE,
        `Received request for offset ${startOffset} for partition ${this.name}, but we only have log segments from offset ${this.localStartOffset} up to ${this.logEndOffset}.`,
      );
    }
    if (startOffset >= options.maxOffset || startOffset === this.logEndOffset) return EMPTY_SLICE;
    return this.#health.reading(() => this.#local.read(startOffset, maxBytes, options));
  }

  /**
   * Returns the aborted transactions with records in [fromOffset, upToOffset), and possibly some just after that range.
   * `read_committed` readers skip their records.
   */
  abortedTransactions(fromOffset: number, upToOffset: number): readonly AbortedTransaction[] {
    const found: AbortedTransaction[] = [];
    this.#health.reading(() => findAborted(this.segments, { fromOffset, upToOffset }, found));
    return found;
  }

  /** For ListOffsets: returns the first record from the log start offset with a timestamp of at least `timestamp`. */
  offsetForTimestamp(timestamp: number): TimestampedOffset | null {
    return this.#health.reading(() => findOffsetByTimestamp(this, timestamp));
  }

  /** ListOffsets with MAX_TIMESTAMP: returns the first record with the largest timestamp, or null for an empty log. */
  offsetOfMaxTimestamp(): TimestampedOffset | null {
    return this.#health.reading(() => findOffsetOfMaxTimestamp(this));
  }

  /**
   * Loads what a lookup by timestamp will read, or with null what `offsetOfMaxTimestamp` will. Returns null if the lookup
   * is unlikely to wait for the disk. The promise never rejects, but may never settle.
   */
  prefetchTimestamp(timestamp: number | null, isWanted: () => boolean): Promise<void> | null {
    const { coldReads, disk } = this.#context;
    if (coldReads === undefined || !(coldReads.areLikely || disk?.isSlow)) return null;
    const isOpen = () => isWanted() && this.#health.failure === null;
    const { segments, logStartOffset } = this;
    return coldReads.prefetchTimestamp({ segments: [...segments], timestamp, logStartOffset, isOpen });
  }

  endOffsetForEpoch(epoch: number): EpochEndOffset {
    return this.#epochs.endOffsetFor(epoch, this.logEndOffset);
  }

  /** Advances the log start offset (DeleteRecords, or following the leader). Retention deletes the files later. */
  deleteRecordsBefore(offset: number, reason = 'client delete records request'): number {
    if (offset > this.#highWatermark) {
      throw new KafkaError(
        ErrorCode.OFFSET_OUT_OF_RANGE,
        `Cannot increment the log start offset to ${offset} of partition ${this.name} since it is larger than the high watermark ${this.#highWatermark}`,
      );
    }
    this.#health.check();
    this.gaps.noteDeletion(offset);
    if (offset > this.logStartOffset) {
      this.start.advanceTo(offset);
      this.gaps.keepWithin(offset);
      this.#context.setAside?.prune(this);
      this.#context.logger.info(`Incremented log start offset of ${this.name} to ${offset} due to ${reason}`);
    }
    return this.logStartOffset;
  }

  /**
   * Removes everything from `offset` onwards, and returns true if records were removed. After a truncation below the
   * recovery point, the checkpoint must be written before the next append, because recovery trusts everything below the
   * recovery point. With `mayFinishLater`, the truncation is durable only once `unfinishedWrites` has settled.
   */
  truncateTo(offset: number, mayFinishLater = false): boolean {
    this.#finishChanges();
    this.#health.check();
    if (offset >= this.logEndOffset) {
      // The epochs at the very end of the log may still conflict with the leader's.
      this.#epochs.truncateFromEnd(offset);
      return false;
    }
    this.#context.logger.info(`Truncating ${this.name} to offset ${offset}`);
    if (offset < (this.segments[0] as LogSegment).baseOffset) {
      // A tiered log starts over, so that it gets the epochs and producers of its remote records from the leader.
      this.truncateFullyAndStartAt(Math.min(offset, this.logStartOffset));
      return true;
    }
    const threaded = mayFinishLater ? this.#appender.switchToThread() : null;
    this.#health.changing(`truncating ${this.name} to offset ${offset}`, () => {
      this.#local.truncateTo(offset, threaded === null);
      this.#afterTruncation();
      this.#rebuildProducers();
    });
    threaded?.startSync();
    return true;
  }

  /** Keeps a copy of the committed records that a truncation to `offset` would remove. See `SetAsideRecords.keep`. */
  setAside(offset: number): Promise<void> | null {
    return this.#context.setAside?.keep(this, offset) ?? null;
  }

  /** Empties the log and restarts it at `offset`. */
  truncateFullyAndStartAt(offset: number): void {
    this.#finishChanges();
    this.#health.check();
    this.#context.logger.info(`Truncating ${this.name} and starting at offset ${offset}`);
    this.#health.changing(`truncating ${this.name} fully`, () => {
      this.#local.truncateFullyAndStartAt(offset);
      this.start.resetTo(offset);
      this.#loadedEnd = 0;
      this.gaps.keepWithin(offset);
      this.#epochs.clear();
      this.#afterTruncation();
      this.#rebuildProducers();
    });
  }

  /** Empties the log and continues it after records that are in remote storage. */
  restartAfterRemote(start: RemoteStart): void {
    if (this.#epochFile.isWriting) {
      throw new KafkaError(ErrorCode.KAFKA_STORAGE_ERROR, `The leader epochs of ${this.name} are being written`);
    }
    // After a crash, the new first segment must not exist without its epochs and its snapshot.
    this.truncateFullyAndStartAt(start.logStartOffset);
    this.#health.changing(`restoring ${this.name} from remote storage`, () => {
      this.#rolls.replaceSnapshot(start.localStartOffset, start.snapshot);
      if (start.recentBatches)
        this.#context.files.replaceFileSync(childPath(this.path, PRODUCER_HISTORY), start.recentBatches);
      this.#epochs.replace(start.epochs, start.logStartOffset, start.localStartOffset);
      this.#epochFile.writeSync();
      this.#local.truncateFullyAndStartAt(start.localStartOffset);
      this.#rebuildProducers();
    });
  }

  /** Returns the producer snapshot at the base offset of one of the log's segments. */
  snapshotBefore(segment: LogSegment): Buffer {
    return this.#health.reading(() => this.#rolls.snapshotBefore(segment));
  }

  /** Deletes the segments that are past retention or below the log start offset, and returns their number. */
  deleteOldSegments(): number {
    const parts = { context: this.#context, local: this.#local, health: this.#health, appender: this.#appender };
    return applyRetention(this, parts);
  }

  /** Seals the active segment and starts a new one at the log end offset, or at `atOffset` after a gap. */
  roll(atOffset = this.logEndOffset): void {
    this.#health.assert(this.#appender.isEmpty, 'no write batch is pending when a segment is rolled');
    this.#rolls.roll(Math.max(atOffset, this.logEndOffset));
  }

  /** Resolves when all earlier appends are durable, except unfinished writes. Concurrent callers share a flush. */
  flush(): Promise<void> {
    this.writePending();
    return this.#flushes.flush();
  }

  /** Blocks until the written records are durable. After a disk error, the caller must take the directory offline. */
  syncRecords(): void {
    this.#local.syncRecords();
  }

  /** Called when a renamed copy replaces this log. What is not durable here is durable there only after `whenGone`. */
  handOver(copy: UnifiedLog, whenGone: Promise<unknown>): void {
    copy.#local.limitRecoveryPoint(Math.max(this.recoveryPoint, (copy.segments[0] as LogSegment).baseOffset));
    copy.start.limitDurableOffset(this.start.durableOffset, whenGone);
    this.#flushes.handOver(copy.#flushes, whenGone);
  }

  /** Whether `flush.messages` requires a flush before the last records count as written. */
  get isFlushDue(): boolean {
    return this.config.flushMessages <= this.logEndOffset - this.recoveryPoint;
  }

  /** Flushes if `flush.messages` requires it; otherwise returns null. */
  flushIfDue(): Promise<void> | null {
    return this.isFlushDue ? this.flush() : null;
  }

  /** Closes the log cleanly, making its indexes, producer snapshot and epochs complete and durable. */
  close(): Promise<void> {
    return this.#closing().close();
  }

  /** Closes the log and returns true if its files are already as a clean shutdown must leave them. */
  closeIfUnchanged(): boolean {
    return this.#closing().closeIfUnchanged();
  }

  /** Closes the log and leaves the syncs to the caller. Returns null, and does nothing, if the log needs `close`. */
  closeUnsynced(): UnsyncedLog | null {
    return this.#closing().closeUnsynced();
  }

  /** Closes all files without flushing. */
  abandon(): void {
    this.#health.closed = true;
    this.#appender.abandon(true);
    this.#rolls.finish();
    this.#local.closeFiles();
  }

  /** Called when the log's directory goes offline. Every later call throws. */
  markFailed(reason: string): void {
    this.#health.failure ??= reason;
    this.#appender.abandon(false);
    this.#local.closeFiles();
  }

  /** Renames the partition directory. The log stays usable unless it was abandoned. */
  rename(path: string): void {
    this.#rolls.finish();
    this.#local.rename(path);
  }

  /** Writes `leader-epoch-checkpoint` if it is out of date. */
  writeEpochs(): Promise<void> {
    return this.#epochFile.write();
  }

  #finishChanges(): void {
    this.#appender.finish();
    this.#rolls.finish();
  }

  #closing(): LogClosing {
    const files = { local: this.#local, rolls: this.#rolls, flushes: this.#flushes, epochFile: this.#epochFile };
    return new LogClosing({
      log: this,
      context: this.#context,
      health: this.#health,
      appender: this.#appender,
      ...files,
    });
  }

  #replaceSegments(replaced: readonly LogSegment[], cleaned: CleanedSegment): boolean {
    this.#rolls.finish();
    const index = this.segments.indexOf(replaced[0] as LogSegment);
    if (this.#health.closed || this.#health.failure !== null || index < 0) return false;
    if (replaced.some((segment, i) => this.segments[index + i] !== segment)) return false;
    this.#health.changing(`replacing segments of ${this.name}`, () => this.#local.replaceSegments(index, cleaned));
    return true;
  }

  #afterTruncation(): void {
    const end = this.logEndOffset;
    this.gaps.keepWithin(0, end);
    this.tombstones.limitToLog();
    this.#epochs.truncateFromEnd(end);
    this.start.resetTo(Math.min(this.logStartOffset, end));
    this.#loadedEnd = Math.min(this.#loadedEnd, end);
    this.offloadedEnd = 0;
    this.updateHighWatermark(this.#highWatermark);
  }

  #rebuildProducers(): void {
    this.#rolls.reloadProducers();
    this.updateHighWatermark(this.#highWatermark);
  }
}

/** The offset up to which no records are missing. */
export function contiguousEnd({ gapAt, logEndOffset }: Pick<UnifiedLog, 'gapAt' | 'logEndOffset'>): number {
  return gapAt ?? logEndOffset;
}
