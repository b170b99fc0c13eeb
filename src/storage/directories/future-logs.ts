/**
 * Future logs, which replace a partition's current log in a different log directory (KIP-113). A future log has a
 * `-future` name until it has caught up. Then the current log is renamed away first, and the future log takes its name
 * last. Start-up could not determine which of two current logs is complete, whereas it promotes a future log that is
 * left on its own.
 *
 * Invariant: synced records and acknowledged deletions stay durable, although a power failure may undo either rename. They
 * are synced in the future log before the first rename. Later ones count as synced only after the first rename is durable,
 * because the old log would otherwise be served if the new one's disk is offline. A move completes only after the renames
 * of earlier moves are durable, so start-up (interrupted-moves.ts) has to resolve only the last one.
 */

import { join } from 'node:path';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { KafkaError } from '../../protocol/kafka-error.ts';
import { isOutOfDescriptors, type LogContext } from '../log/log-context.ts';
import { UnifiedLog } from '../log/unified-log.ts';
import { inheritProducers, saveInheritedProducers } from '../producers/inherited-producers.ts';
import type { DirectoryTasks } from './directory-tasks.ts';
import type { LogDirectory } from './log-directory.ts';
import type { LogManagerOptions } from './log-manager-options.ts';
import type { LogRemoval } from './log-removal.ts';

/** The LogManager operations on current logs and failed directories that FutureLogs needs. */
export interface CurrentLogs {
  readonly directories: readonly LogDirectory[];
  readonly tasks: Pick<DirectoryTasks, 'rewriteCheckpoints' | 'eachDirectory'>;
  deleteLog(log: UnifiedLog): void;
  takeLog(log: UnifiedLog): void;
  failDirectory(path: string, message: string, cause: unknown): void;
}

export class FutureLogs {
  readonly #current: CurrentLogs;
  readonly #removal: LogRemoval;
  readonly #options: LogManagerOptions;
  /** The future logs by partition name. */
  readonly #logs = new Map<string, UnifiedLog>();
  /** The target directories of moves that were interrupted by a shutdown. */
  readonly #interrupted = new Map<string, string>();

  constructor(current: CurrentLogs, removal: LogRemoval, options: LogManagerOptions) {
    this.#options = options;
    this.#current = current;
    this.#removal = removal;
  }

  get(name: string): UnifiedLog | null {
    return this.#logs.get(name) ?? null;
  }

  /** The first directory that is noted for a partition counts. */
  noteInterrupted(name: string, path: string): void {
    if (!this.#interrupted.has(name)) this.#interrupted.set(name, path);
  }

  /** Returns the directory to which the partition was being moved when the node stopped, and forgets it. */
  takeInterrupted(name: string): string | null {
    const path = this.#interrupted.get(name) ?? null;
    this.#interrupted.delete(name);
    return path;
  }

  /** Creates an empty log in another directory, which will be filled from `log`. */
  create(log: UnifiedLog, directory: LogDirectory): UnifiedLog {
    const { topic, partition, topicId, config } = log;
    const path = this.#removal.markedPath(directory, log, 'future');
    const of = { topic, partition, topicId, config, path, directoryId: directory.id };
    const empty = { clean: true, recoveryPoint: 0, logStartOffset: 0 };
    const future = UnifiedLog.open(directory.context as LogContext, { ...of, ...empty });
    future.cleaning.beginCopy(log.cleaning);
    this.#logs.set(log.name, future);
    directory.logs.add(future);
    return future;
  }

  /**
   * Makes a future log that has caught up durable, with its checkpoints and the renames of earlier moves. If a disk hangs
   * or fails, and returns with an outdated log, start-up finds that by the checkpointed recovery point.
   */
  async sync(log: UnifiedLog, future: UnifiedLog): Promise<void> {
    const context = this.#directoryOf(future)?.context as LogContext;
    await Promise.all([
      future.flush(),
      future.tombstones.record(log.tombstones.removedEnd),
      saveInheritedProducers(context, log.producers, future),
    ]);
    const results = await Promise.all([context.checkpointOffsets?.(), this.#syncNames()]);
    if (results.includes(false))
      throw new KafkaError(ErrorCode.KAFKA_STORAGE_ERROR, 'a disk is full, or there are too many open files');
  }

  /** Cancels the move and deletes the future log. */
  drop(future: UnifiedLog): void {
    const directory = this.#close(future);
    if (directory === undefined) return;
    try {
      this.#removal.discard(directory, future.path, future);
      directory.noteRemoval(future);
      void this.#current.tasks.rewriteCheckpoints();
    } catch (error) {
      this.#current.failDirectory(directory.path, `Error while renaming ${future.path}`, error);
    }
  }

  /** Closes the future log and keeps it (see KeptFutures). `logStartOffset` is that of the current log. */
  leave(future: UnifiedLog, logStartOffset: number): void {
    const { name, path, topic, partition, topicId, recoveryPoint, highWatermark } = future;
    const offsets = { recoveryPoint, highWatermark, logStartOffset, segments: [], cleaning: { checkpoint: null } };
    this.#close(future)?.keptFutures.set(name, { name, path, topic, partition, topicId, ...offsets });
    void this.#current.tasks.rewriteCheckpoints();
  }

  /** Returns the future log's directory if it is online. */
  #close(future: UnifiedLog): LogDirectory | undefined {
    const directory = this.#directoryOf(future);
    if (directory === undefined) return undefined;
    this.#logs.delete(future.name);
    directory.logs.delete(future);
    future.abandon();
    return directory;
  }

  /**
   * Replaces `log` with its future log, which must have caught up and been synced. Returns false if a disk fails, in which
   * case `log` stays the current log. Throws if file descriptors run out.
   */
  promote(log: UnifiedLog, future: UnifiedLog): boolean {
    const directory = this.#directoryOf(future);
    const source = this.#current.directories.find(({ logs }) => logs.has(log));
    if (directory === undefined || source === undefined) return false;
    const { path } = log;
    // A truncation lowers the recovery point below records that were synced.
    const durableEnd = log.isFlushDue ? log.logEndOffset : log.recoveryPoint;
    // This sync blocks, because a log that is flushed after every append would always be ahead of its copy.
    const isLessDurable = future.recoveryPoint < durableEnd;
    if (isLessDurable && !this.#change(directory, `flushing ${future.path}`, () => future.syncRecords())) return false;
    inheritProducers(log.producers, future.producers);
    if (!this.#rename(source, log, this.#removal.markedPath(source, log, 'delete'))) return false;
    this.#logs.delete(future.name);
    if (!this.#rename(directory, future, join(directory.path, future.name))) {
      this.#rename(source, log, path);
      return false;
    }
    log.handOver(future, this.#syncNames(source.path));
    this.#current.deleteLog(log);
    future.cleaning.takeOver(log.cleaning);
    this.#current.takeLog(future);
    return true;
  }

  /** Called when the log's directory goes offline. Returns true if the log was a future log. */
  forget(log: UnifiedLog): boolean {
    return this.#logs.get(log.name) === log && this.#logs.delete(log.name);
  }

  abandon(): void {
    for (const log of this.#logs.values()) log.abandon();
  }

  #rename(directory: LogDirectory, log: UnifiedLog, path: string): boolean {
    return this.#change(directory, `renaming ${log.path}`, () => log.rename(path));
  }

  /** Syncs the names in one log directory, or in all. A disk that hangs is not waited for. */
  #syncNames(path?: string): Promise<boolean> {
    const { timers, stallTimeoutMs = Number.POSITIVE_INFINITY } = this.#options;
    return this.#current.tasks.eachDirectory(async (directory) => {
      await directory.disk.unlessStalled(directory.syncNames(), timers, stallTimeoutMs);
    }, path);
  }

  #change(directory: LogDirectory, action: string, change: () => void): boolean {
    try {
      change();
      return true;
    } catch (error) {
      if (isOutOfDescriptors(error)) throw error;
      this.#current.failDirectory(directory.path, `Error while ${action}`, error);
      return false;
    }
  }

  #directoryOf(future: UnifiedLog): LogDirectory | undefined {
    if (this.#logs.get(future.name) !== future) return undefined;
    return this.#current.directories.find((directory) => directory.logs.has(future));
  }
}
