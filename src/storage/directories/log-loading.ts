/**
 * Fills the `LogTable` from the log directories: at start-up, and later for each deferred log when it is first needed.
 * A directory that cannot be read goes offline.
 */
import { KtsError } from '../../base/kts-error.ts';
import { causeText, type Logger } from '../../base/logger.ts';
import type { Uuid } from '../../base/uuid.ts';
import { isOutOfDescriptors, type LogContext } from '../log/log-context.ts';
import type { UnifiedLog } from '../log/unified-log.ts';
import { indexWholeLog } from '../producers/aborted-transactions.ts';
import {
  type DirectoryLoad,
  type FoundDirectory,
  type FoundFuture,
  loadDirectory,
  openDeferred,
} from '../recovery/log-directory-loader.ts';
import { writeIndexMark } from '../recovery/transaction-index-mark.ts';
import { removeCleanShutdownFile } from './clean-shutdown-file.ts';
import { DeferredLogs } from './deferred-logs.ts';
import type { DirectoryTasks } from './directory-tasks.ts';
import type { FutureLogs } from './future-logs.ts';
import { type SettlingParts, settleFuture } from './interrupted-moves.ts';
import type { FoundLog, LogDirectory } from './log-directory.ts';
import type { LogManagerOptions } from './log-manager-options.ts';
import type { LogRemoval } from './log-removal.ts';
import type { LogTable } from './log-table.ts';

/** The owner of the log directories. */
interface LoadingOwner {
  readonly directories: readonly LogDirectory[];
  readonly liveDirectories: readonly LogDirectory[];
  readonly tasks: DirectoryTasks;
  readonly futures: FutureLogs;
  readonly isStopped: boolean;
  failDirectory(path: string, message: string, cause: unknown): void;
  checkAnyDirectoryIsLive(): void;
}

export class LogLoading {
  readonly deferred: DeferredLogs;
  readonly #owner: LoadingOwner;
  readonly #options: LogManagerOptions;
  readonly #logger: Logger;
  readonly #table: LogTable;
  readonly #removal: LogRemoval;
  #isLoaded = false;
  #hasLackedDescriptors = false;

  constructor(
    owner: LoadingOwner,
    options: LogManagerOptions,
    parts: { logger: Logger; table: LogTable; removal: LogRemoval },
  ) {
    this.#owner = owner;
    this.#options = options;
    this.#logger = parts.logger;
    this.#table = parts.table;
    this.#removal = parts.removal;
    this.deferred = new DeferredLogs(owner.directories, (...deferred) => this.#openDeferred(...deferred));
  }

  /** Until this is true, the checkpoint files list logs that are not open yet, and must not be rewritten. */
  get isLoaded(): boolean {
    return this.#isLoaded;
  }

  async completeTransactionIndexes(hasTransactions: boolean): Promise<void> {
    await this.#owner.tasks.eachDirectory(async (directory) => {
      if (!directory.hasTransactionIndexes && hasTransactions && directory.logs.size > 0) {
        this.#logger.info(
          `Scanning ${directory.path} once for aborted transactions, because an earlier version wrote no index`,
        );
        for (const log of [...directory.logs]) await indexWholeLog(directory.context as LogContext, log);
      }
      // A log that could not be opened still has to be scanned.
      if (!directory.hasTransactionIndexes && hasTransactions && directory.unopened.size > 0) return;
      directory.hasTransactionIndexes = true;
      writeIndexMark(this.#options.files, directory.path);
    });
  }

  async loadAll(): Promise<void> {
    const started = this.#options.clock.monotonicMs();
    this.#logger.info(`Loading logs from log dirs ArraySeq(${this.#options.directories.join(', ')})`);
    const futures: FoundFuture[] = [];
    for (const directory of this.#owner.liveDirectories) {
      try {
        await loadDirectory(this.#loadOf(directory, futures));
        // Appends may follow, so the marker's removal must be durable first.
        removeCleanShutdownFile(this.#options.files, directory.path);
      } catch (error) {
        if (error instanceof KtsError) throw error;
        this.#owner.failDirectory(directory.path, `Error encountered while loading logs from ${directory.path}`, error);
      }
    }
    // The checkpoints list the future logs only until they are rewritten.
    await this.#settleFutures(futures);
    // After a kill, the renames of a completed move may not be durable yet.
    if (this.#owner.directories.length > 1) await this.#owner.tasks.eachDirectory((directory) => directory.syncNames());
    // An operator may have removed a log while the node was down.
    if (this.#owner.directories.some(({ hasCheckpoints }) => hasCheckpoints))
      await this.#owner.tasks.rewriteCheckpoints();
    this.#owner.checkAnyDirectoryIsLive();
    const took = Math.round(this.#options.clock.monotonicMs() - started);
    this.#logger.info(`Loaded ${this.#table.size + this.deferred.size} logs in ${took}ms`);
    this.#isLoaded = true;
  }

  #loadOf(directory: LogDirectory, futures: FoundFuture[]): DirectoryLoad {
    return {
      directory,
      files: this.#options.files,
      timers: this.#options.timers,
      logger: this.#logger,
      configOf: this.#options.configOf,
      defersLogs: this.#options.defersLogs === true,
      loaded: (name) => this.find(name),
      isBroken: (name) => this.#table.unusable.has(name),
      onNeverUsed: (found) => this.#discard(found),
      onLog: (log) => this.#table.add(directory, log),
      onDuplicate: (log) => this.#table.addDuplicate(log),
      onBroken: (name, reason) => this.#table.unusable.set(name, { reason, topicId: null }),
      onStray: (log) => this.#table.renameToStray(log),
      onReplaced: (log) => this.#table.deleteLog(log),
      onDeleted: (path) => this.#removal.removeLater(path, 60_000),
      onFuture: (future) => futures.push(future),
    };
  }

  async #settleFutures(futures: readonly FoundFuture[]): Promise<void> {
    const parts: SettlingParts = {
      files: this.#options.files,
      logger: this.#logger,
      directories: this.#owner.directories,
      table: this.#table,
      logsOf: (name) => {
        this.deferred.open(name);
        return this.#table.copiesOf(name);
      },
      loadOf: (directory) => this.#loadOf(directory, []),
      discard: (future) => this.#discard(future),
    };
    // A power failure may have left the partial copy of a cancelled move beside the complete one.
    for (const future of futures.toSorted((a, b) => b.syncedEnd - a.syncedEnd)) {
      if (future.directory.offline) continue;
      // The move starts over unless this copy is served.
      this.#owner.futures.noteInterrupted(future.found.name, future.directory.path);
      try {
        await settleFuture(parts, future);
      } catch (error) {
        if (error instanceof KtsError) throw error;
        this.#owner.failDirectory(future.directory.path, `Error while opening ${future.path}`, error);
      }
    }
  }

  /** Returns the current log with this name, after opening it if it was deferred. */
  find(name: string, topicId?: Uuid): UnifiedLog | undefined {
    this.deferred.open(name, topicId);
    return this.#table.get(name);
  }

  #openDeferred(directory: LogDirectory, found: FoundLog, topicId: Uuid | null): void {
    try {
      if (directory.offline || this.#owner.isStopped) directory.unopened.set(found.name, found);
      else {
        const log = openDeferred(this.#loadOf(directory, []), found);
        // Recovery trusts everything below the checkpoint, so it must not stay beyond a log that has lost its end.
        if (this.#isLoaded && log !== null && log.recoveryPoint < found.recoveryPoint)
          void this.#owner.tasks.rewriteCheckpoints();
        return;
      }
    } catch (error) {
      if (isOutOfDescriptors(error)) {
        this.#deferAgain(directory, found, error);
        return;
      }
      this.#owner.failDirectory(directory.path, `Error encountered while loading logs from ${directory.path}`, error);
    }
    this.#table.unusable.set(found.name, { reason: directory.failure ?? 'the logs are closed', topicId });
  }

  #deferAgain(directory: LogDirectory, found: FoundLog, error: unknown): void {
    directory.deferred.set(found.name, found);
    if (this.#hasLackedDescriptors) return;
    this.#hasLackedDescriptors = true;
    this.#logger.warn(`The log of ${found.name} and possibly others will be opened later: ${causeText(error)}`);
  }

  /** Silently deletes a partial future log, or the remains of a failed attempt to create a log. */
  #discard(found: FoundDirectory): void {
    try {
      this.#removal.discard(found.directory, found.path, found);
    } catch (error) {
      this.#owner.failDirectory(found.directory.path, `Error while renaming ${found.path}`, error);
    }
  }
}
