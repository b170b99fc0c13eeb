/**
 * Moves replicas between the log directories of this broker (KIP-113). A future log in the new directory is filled from
 * the current one. Once the two are level, the controller is told of the new directory; when the metadata confirms it,
 * the future log replaces the current one. Until then the current log serves all requests, and a failure of the future
 * log does no harm.
 *
 * One loop copies for all moves in turn, a chunk at a time, and keeps to
 * `replica.alter.log.dirs.io.max.bytes.per.second`.
 */
import type { Logger } from '../../base/logger.ts';
import { LOST_DIR, type Uuid } from '../../base/uuid.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { KafkaError } from '../../protocol/kafka-error.ts';
import type { Timers } from '../../runtime/runtime.ts';
import type { LogManager } from '../../storage/directories/log-manager.ts';
import type { UnifiedLog } from '../../storage/log/unified-log.ts';
import type { Partition } from '../partition/partition.ts';
import { appendFetched, truncateToDivergence } from '../partition/partition-follower.ts';
import type { FollowerQuota } from './replica-fetcher.ts';

export interface DirectoryMovesOptions {
  readonly logs: LogManager;
  readonly timers: Timers;
  readonly logger: Logger;
  readonly quota: FollowerQuota;
  readonly assignDirectory: (topicId: Uuid, partition: number, directoryId: Uuid) => void;
}

interface Move {
  readonly partition: Partition;
  readonly future: UnifiedLog;
  /** The future log had everything once, so that little is left to copy in the last step. */
  wasLevel: boolean;
  /** The controller was told of the new directory. */
  isAnnounced: boolean;
}

const CHUNK_BYTES = 1024 * 1024;
/** The most that is copied in the step in which the logs change places. */
const LAST_CHUNKS = 16;
/** How often the loop checks for work while all logs are level or the quota is used up. */
const IDLE_MS = 100;
const ANY_EPOCH = 0x7fff_ffff;

export class DirectoryMoves {
  readonly #options: DirectoryMovesOptions;
  readonly #moves = new Map<Partition, Move>();
  #isRunning = false;
  #stopped = false;

  constructor(options: DirectoryMovesOptions) {
    this.#options = options;
  }

  /** Returns a wire error code. A move to the directory in which the log already lies cancels a move. */
  begin(partition: Partition, directoryPath: string): number {
    const { logs, logger } = this.#options;
    const directory = logs.directories.find(({ path }) => path === directoryPath);
    if (directory === undefined) return ErrorCode.LOG_DIR_NOT_FOUND;
    if (directory.offline || partition.isClosed) return ErrorCode.KAFKA_STORAGE_ERROR;
    const move = this.#moves.get(partition);
    if (move?.future.directory === directoryPath) return ErrorCode.NONE;
    this.abandon(partition);
    if (partition.log.directory === directoryPath) return ErrorCode.NONE;
    try {
      const future = logs.futures.create(partition.log, directory);
      this.#moves.set(partition, { partition, future, wasLevel: false, isAnnounced: false });
    } catch (error) {
      logger.error(`The log of ${partition.name} cannot be created in ${directoryPath}`, error);
      return ErrorCode.KAFKA_STORAGE_ERROR;
    }
    logger.info(`Moving the log of ${partition.name} from ${partition.log.directory} to ${directoryPath}`);
    this.#wake();
    return ErrorCode.NONE;
  }

  /** Continues a move that a stop of the broker has interrupted. */
  resume(partition: Partition): void {
    const path = this.#options.logs.futures.takeInterrupted(partition.name);
    if (path !== null) this.begin(partition, path);
  }

  /** Called when the partition is deleted, moves to another directory, or its disk has failed. */
  abandon(partition: Partition): void {
    const move = this.#moves.get(partition);
    if (move === undefined) return;
    this.#moves.delete(partition);
    this.#giveUpCopy(move);
  }

  /** When the disk of the log itself has failed, the copy may be all that is left of the records. The next start finds it. */
  #giveUpCopy({ partition, future }: Move): void {
    const { logs, logger } = this.#options;
    if (partition.log.health.failure === null) {
      logs.futures.drop(future);
      return;
    }
    logger.warn(`The disk of ${partition.log.path} has failed: what was copied to ${future.path} is kept`);
    logs.futures.leave(future);
  }

  /** A log directory has failed: moves into it end. */
  directoryFailed(path: string): void {
    for (const { partition, future } of [...this.#moves.values()]) {
      if (future.directory === path || partition.isClosed) this.abandon(partition);
    }
  }

  /** The metadata now names this directory for the replica. */
  assigned(partition: Partition, directoryId: Uuid): void {
    const move = this.#moves.get(partition);
    if (move === undefined || !move.wasLevel || move.future.directoryId !== directoryId) {
      // The controller hears of one directory of a replica at a time: the new one may have had to give way.
      const hasGivenWay =
        this.#correct(partition, directoryId) || (!move?.wasLevel && directoryId === partition.log.directoryId);
      // While the metadata name the new one, it would be no news: it is announced behind the present one.
      if (move && hasGivenWay) move.isAnnounced = directoryId === move.future.directoryId;
      return;
    }
    this.#moves.delete(partition);
    try {
      if (this.#catchUp(move)) this.#switch(move);
      else this.#postpone(move);
    } catch (error) {
      this.#options.logger.error(`The log of ${partition.name} stays where it is`, error);
      this.#giveUpCopy(move);
      this.#options.assignDirectory(partition.log.topicId, partition.id, partition.log.directoryId);
    }
  }

  /**
   * The controller is told of the true directory again: after a move that was cancelled when the controller had heard of
   * it, and after a replica has left the ISR because its disk is full. False when there is nothing to correct.
   */
  #correct({ log, id }: Partition, directoryId: Uuid): boolean {
    const { logs, assignDirectory } = this.#options;
    const isLive = (wanted: Uuid) => logs.liveDirectories.some((one) => one.id === wanted);
    if (log.directoryId === directoryId || !isLive(directoryId === LOST_DIR ? log.directoryId : directoryId)) {
      return false;
    }
    assignDirectory(log.topicId, id, log.directoryId);
    return true;
  }

  stop(): void {
    this.#stopped = true;
  }

  #wake(): void {
    if (this.#isRunning || this.#stopped) return;
    this.#isRunning = true;
    this.#options.timers.soon(() => this.#turn());
  }

  #turn(): void {
    if (this.#stopped) return;
    if (this.#moves.size === 0) {
      this.#isRunning = false;
      return;
    }
    const again = () => this.#turn();
    if (this.#copyNext()) this.#options.timers.soon(again);
    else this.#options.timers.after(IDLE_MS, again, { unref: true });
  }

  /**
   * Copies one chunk, or begins to tell the controller of one log: a whole disk may be on the move, and requests are answered in
   * between. False when there is nothing to do or the quota is used up.
   */
  #copyNext(): boolean {
    for (const [partition, move] of this.#moves) {
      if (this.#options.quota.isExceeded) return false;
      if (!this.#advance(move)) continue;
      // The others come first now.
      if (this.#moves.delete(partition)) this.#moves.set(partition, move);
      return true;
    }
    return false;
  }

  /** True when there was something to do. */
  #advance(move: Move): boolean {
    const { partition, future } = move;
    // Records that a crash has taken from the log must first come from the leader: the future log would not know of the
    // gap.
    if (partition.log.gapAt !== null) return false;
    try {
      const bytes = copyChunk(partition.log, future, this.#options.logger);
      if (bytes > 0) this.#options.quota.record(bytes);
      else if (!move.isAnnounced) this.#announce(move);
      else return false;
      return true;
    } catch (error) {
      this.#options.logger.error(`The log of ${partition.name} cannot be moved to ${future.directory}`, error);
      this.abandon(partition);
      return false;
    }
  }

  /** The controller is told of a directory only when everything up to this point is durable in it. */
  #announce(move: Move): void {
    move.isAnnounced = true;
    move.wasLevel = true;
    const { partition, future } = move;
    future.flush().then(
      () => {
        if (this.#moves.get(partition) !== move) return;
        this.#options.assignDirectory(future.topicId, partition.id, future.directoryId);
      },
      () => {
        // The move may have been called off, which ends its flush, and another one begun.
        if (this.#moves.get(partition) === move) this.abandon(partition);
      },
    );
  }

  /** False when too much is left for one step, in which the broker does nothing else. */
  #catchUp({ partition, future }: Move): boolean {
    partition.log.writeHeld();
    for (let chunk = 0; chunk < LAST_CHUNKS; chunk++) {
      if (copyChunk(partition.log, future, this.#options.logger) === 0) return true;
    }
    return false;
  }

  /**
   * The quota has held the copy back while the controller was away, so that it has to become level once more. The new directory is
   * announced again once the metadata name the present one: told of both at a time, the controller would have nothing to confirm.
   */
  #postpone(move: Move): void {
    const { partition } = move;
    move.wasLevel = false;
    this.#moves.set(partition, move);
    this.#options.assignDirectory(partition.log.topicId, partition.id, partition.log.directoryId);
    this.#wake();
  }

  /**
   * Takes over the epochs and the offsets and renames the directory, in one step with the copy of the last records, which no append
   * can interrupt.
   */
  #switch({ partition, future }: Move): void {
    const { logs, logger } = this.#options;
    const { log } = partition;
    future.leaderEpochCache.clear();
    for (const { epoch, startOffset } of log.leaderEpochCache.entries)
      future.assignEpochStartOffset(epoch, startOffset);
    future.updateHighWatermark(log.highWatermark);
    future.updateConfig(log.config);
    if (!logs.futures.promote(log, future)) {
      throw new KafkaError(ErrorCode.KAFKA_STORAGE_ERROR, `${future.path} cannot take its place`);
    }
    partition.replaceLog(future);
    logger.info(`The log of ${partition.name} is in ${future.directory} now`);
    // The checkpoints are written with the removal of the former log. What a full disk refuses now is written with the next flush.
    future.writeEpochs().catch(() => {});
  }
}

/**
 * Copies a chunk to the future log, after a truncation to where the two agree. Returns the bytes copied; 0 when they
 * are level.
 */
function copyChunk(from: UnifiedLog, to: UnifiedLog, logger: Logger): number {
  const { epoch, endOffset } = { epoch: to.latestEpoch, endOffset: to.logEndOffset };
  const end = from.endOffsetForEpoch(epoch);
  if (end.endOffset >= 0 && (end.leaderEpoch < epoch || end.endOffset < endOffset)) {
    truncateToDivergence(to, { epoch: end.leaderEpoch, endOffset: end.endOffset }, { logger });
  }
  if (to.logEndOffset < from.logStartOffset || to.logEndOffset > from.logEndOffset) {
    to.truncateFullyAndStartAt(from.logStartOffset);
  }
  const bytes = to.logEndOffset < from.logEndOffset ? appendChunk(from, to) : 0;
  // Records may be deleted also while nothing is left to copy.
  to.updateHighWatermark(from.highWatermark);
  if (from.logStartOffset > to.logStartOffset) to.deleteRecordsBefore(from.logStartOffset, 'leader offset increment');
  return bytes;
}

function appendChunk(from: UnifiedLog, to: UnifiedLog): number {
  const slice = from.read(to.logEndOffset, CHUNK_BYTES, { maxOffset: from.logEndOffset, minOneBatch: true });
  const { bytes } = appendFetched(to, slice.toBuffer(), ANY_EPOCH);
  if (bytes === 0) throw new KafkaError(ErrorCode.CORRUPT_MESSAGE, `nothing can be read at offset ${to.logEndOffset}`);
  return bytes;
}
