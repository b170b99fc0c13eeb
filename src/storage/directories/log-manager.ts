/**
 * Owns a node's log directories from start-up to shutdown, and finds or creates the log of a partition in them. Loading
 * is left to `LogLoading`, and the list of logs to `LogTable`. The metadata log is managed separately.
 *
 * If a disk fails, its directory and logs go offline. The owner is notified, and stops the node if no directory is
 * left.
 */
import { join } from 'node:path';
import { Histogram } from '../../base/histogram.ts';
import { KtsError } from '../../base/kts-error.ts';
import type { Logger } from '../../base/logger.ts';
import { LOST_DIR, MIGRATING_DIR, UNASSIGNED_DIR, type Uuid, ZERO_UUID } from '../../base/uuid.ts';
import { overridesText } from '../../config/topic-config.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { KafkaError } from '../../protocol/kafka-error.ts';
import { DEFAULT_CLEANER_SETTINGS } from '../cleaner/cleaner-settings.ts';
import { LogCleaner, startCleanerThread } from '../cleaner/log-cleaner.ts';
import { partitionDirectory } from '../file-names.ts';
import { FilePool } from '../file-pool.ts';
import type { LogConfig } from '../log/log-config.ts';
import { hasDiskFailed, type LogContext } from '../log/log-context.ts';
import { UnifiedLog } from '../log/unified-log.ts';
import { SetAsideRecords } from '../set-aside/set-aside-records.ts';
import { checkNoCaseCollision } from './case-collisions.ts';
import { UNKNOWN_BROKER_EPOCH } from './clean-shutdown-file.ts';
import { closeDirectory } from './close-logs.ts';
import { ColdReads } from './cold-reads.ts';
import type { DeferredLogs } from './deferred-logs.ts';
import { DirectoryTasks } from './directory-tasks.ts';
import { FutureLogs } from './future-logs.ts';
import { IsrCheckpoint } from './isr-checkpoint.ts';
import { KeptFutures } from './kept-futures.ts';
import { LogDirectory } from './log-directory.ts';
import { LogLoading } from './log-loading.ts';
import { DEFAULT_LOG_MANAGER_INTERVALS, type LogManagerOptions, type ProducerSettings } from './log-manager-options.ts';
import { chooseDirectory } from './log-placement.ts';
import { LogRemoval } from './log-removal.ts';
import { LogScheduler } from './log-scheduler.ts';
import { type AssignedDirectory, LogTable } from './log-table.ts';
import { PageCacheProbe } from './page-cache-probe.ts';
import { ProducerIdCheckpoint } from './producer-id-checkpoint.ts';
import { SpaceGuard } from './space-guard.ts';
import { StrayLogs } from './stray-logs.ts';
import { WriteBack } from './write-back.ts';

export interface LogRequest {
  readonly topic: string;
  readonly partition: number;
  readonly topicId: Uuid;
  readonly config: LogConfig;
  /** The topic's config overrides, which are logged when the log is created. */
  readonly overrides?: ReadonlyMap<string, string>;
  /** The directory assigned by the controller. If it is not the id of an online directory, this node chooses one. */
  readonly directoryId?: Uuid;
}

const DAY_MS = 24 * 60 * 60 * 1000;

export class LogManager {
  readonly directories: readonly LogDirectory[];
  /** The broker epoch at the last clean shutdown, or -1 if the shutdown was unclean or the directories disagree. */
  readonly previousBrokerEpoch: number;
  /** Can change at run time. */
  producerSettings: ProducerSettings;
  /** Measures the flushes of all logs. */
  readonly flushTimes = new Histogram();
  readonly pool: FilePool;
  readonly tasks: DirectoryTasks;
  readonly isrCheckpoint: IsrCheckpoint;
  readonly producerIdCheckpoint: ProducerIdCheckpoint;
  readonly #options: LogManagerOptions;
  readonly #logger: Logger;
  readonly #table: LogTable;
  readonly #loading: LogLoading;
  /** Future logs of partitions that move between log directories. */
  readonly futures: FutureLogs;
  readonly keptFutures: KeptFutures;
  readonly strays: StrayLogs;
  /** Logs that are not open yet. `logs()` and the background tasks leave them out. */
  readonly deferred: DeferredLogs;
  readonly #scheduler: LogScheduler;
  readonly #removal: LogRemoval;
  readonly cleaner: LogCleaner;
  /**
   * Set during shutdown. No log may be created from then on, because the clean shutdown marker is about to be written.
   */
  #closing = false;
  #hasStarted = false;
  #firstFailure: unknown;
  /** The directory ids that need no warning. */
  readonly #reportedIds = new Set([UNASSIGNED_DIR, MIGRATING_DIR, LOST_DIR]);

  /** Locks the directories, loads or defers every log and removes the clean-shutdown markers. */
  static async open(options: LogManagerOptions): Promise<LogManager> {
    const manager = new LogManager(options);
    try {
      await manager.#loading.loadAll();
    } catch (error) {
      manager.abandon();
      throw error;
    }
    return manager;
  }

  private constructor(options: LogManagerOptions) {
    this.#options = options;
    this.producerSettings = options.producerSettings ?? { idExpirationMs: DAY_MS, verifiesTransactions: true };
    this.pool = new FilePool(options.files, options.maxOpenFiles);
    this.#logger = options.logger.named('kafka.log.LogManager');
    this.#scheduler = new LogScheduler(options.timers);
    this.#removal = new LogRemoval(options, this.#scheduler, this.#logger);
    this.futures = new FutureLogs(this, this.#removal, options);
    this.keptFutures = new KeptFutures(this, this.#removal, this.#logger);
    this.strays = new StrayLogs(this, options, this.#removal, this.#logger);
    this.cleaner = this.#makeCleaner();
    this.directories = options.directories.map((path) => new LogDirectory(path, options, this.#logger));
    for (const { disk } of this.directories) disk.maxQueuedBytes = options.pendingWriteBytes ?? disk.maxQueuedBytes;
    this.tasks = new DirectoryTasks({
      runtime: options,
      logger: this.#logger,
      directories: this.directories,
      isInService: (log) => this.#table.isCurrent(log) && !this.#closing && !this.#scheduler.isStopped,
      isCleaning: (log) => this.cleaner.isCleaning(log),
      producerIdExpirationMs: () => this.producerSettings.idExpirationMs,
      failDirectory: (...failure) => this.failDirectory(...failure),
    });
    const parts = { logger: this.#logger, removal: this.#removal };
    this.#table = new LogTable({
      ...parts,
      directories: this.directories,
      isDeleted: (topicId) => this.strays.isDeleted(topicId),
      onRemoved: () => {
        if (this.#loading.isLoaded) void this.tasks.rewriteCheckpoints();
      },
      failDirectory: (...failure) => this.failDirectory(...failure),
    });
    this.#loading = new LogLoading(this, options, { ...parts, table: this.#table });
    this.deferred = this.#loading.deferred;
    try {
      for (const directory of this.directories) this.#openDirectory(directory);
    } catch (error) {
      this.abandon();
      throw error;
    }
    this.isrCheckpoint = new IsrCheckpoint(options, this.directories, this.#logger);
    this.producerIdCheckpoint = new ProducerIdCheckpoint(options.files, this.directories, this.#logger);
    const epochs = new Set(this.directories.map((d) => d.cleanShutdown?.brokerEpoch ?? UNKNOWN_BROKER_EPOCH));
    this.previousBrokerEpoch = epochs.size === 1 ? ([...epochs][0] as number) : UNKNOWN_BROKER_EPOCH;
  }

  get liveDirectories(): readonly LogDirectory[] {
    return this.directories.filter((directory) => !directory.offline);
  }

  get isStopped(): boolean {
    return this.#scheduler.isStopped;
  }

  logs(): IterableIterator<UnifiedLog> {
    return this.#table.logs();
  }

  getLog(topic: string, partition: number): UnifiedLog | null {
    return this.#loading.find(partitionDirectory(topic, partition)) ?? null;
  }

  /**
   * Returns the partition's log, creating it if necessary. An existing log with the same name but a different topic id
   * becomes stray, or is deleted if its topic was.
   */
  getOrCreateLog(request: LogRequest): UnifiedLog {
    const name = partitionDirectory(request.topic, request.partition);
    this.keptFutures.check(request);
    const existing = this.#loading.find(name, request.topicId);
    if (existing !== undefined) {
      if (existing.topicId === request.topicId || existing.topicId === ZERO_UUID) {
        // The log was opened at start-up with the broker's defaults; the topic's configuration arrives with the
        // metadata.
        existing.updateConfig(request.config);
        return existing;
      }
      this.#table.renameToStray(existing);
    }
    if (this.deferred.has(request.topic, request.partition)) {
      throw new KafkaError(ErrorCode.KAFKA_STORAGE_ERROR, `The log for partition ${name} cannot be opened yet`);
    }
    for (const { path } of this.liveDirectories) checkNoCaseCollision(this.#options.files, path, name);
    const unusable = this.#table.unusable.get(name);
    const isOfTopic = unusable !== undefined && (unusable.topicId ?? request.topicId) === request.topicId;
    if (isOfTopic && !this.#removal.setAside(this.liveDirectories, request)) {
      const text = `The log for partition ${name} is offline: ${unusable.reason}`;
      throw new KafkaError(ErrorCode.KAFKA_STORAGE_ERROR, text);
    }
    // Clear the old entry first: creating the log may fail on a full disk now and succeed later.
    if (this.#table.unusable.delete(name)) {
      for (const directory of this.directories) directory.forgetUnopened(name);
      void this.tasks.rewriteCheckpoints();
    }
    if (this.#closing) {
      const text = `The log for partition ${name} cannot be created: the logs are closed`;
      throw new KafkaError(ErrorCode.KAFKA_STORAGE_ERROR, text);
    }
    const directory = chooseDirectory(this.directories, name, request.directoryId, this.#options.files);
    this.#warnOfMissingDirectory(name, request.directoryId);
    try {
      const log = UnifiedLog.open(directory.context as LogContext, {
        ...request,
        path: join(directory.path, name),
        directoryId: directory.id,
        clean: true,
        recoveryPoint: 0,
        logStartOffset: 0,
      });
      this.#table.add(directory, log);
      for (const { requestedLogs } of this.directories) requestedLogs.delete(name);
      this.#logger.info(
        `Created log for partition ${name} in ${log.path} with properties ${overridesText(request.overrides)}`,
      );
      return log;
    } catch (error) {
      const text = `Error while creating log for ${name} in dir ${directory.path}`;
      if (hasDiskFailed(error) && this.liveDirectories.length > 1) {
        this.failDirectory(directory.path, text, error);
        return this.getOrCreateLog(request);
      }
      this.#logger.error(text, error);
      throw new KafkaError(ErrorCode.KAFKA_STORAGE_ERROR, text, { cause: error });
    }
  }

  /** Makes a log that was moved from another directory the partition's current log. */
  takeLog(log: UnifiedLog): void {
    this.#table.put(log);
  }

  /** Renames the log's directory immediately and deletes it after `file.delete.delay.ms`. */
  deleteLog(log: UnifiedLog): void {
    this.#table.deleteLog(log);
  }

  /** Renames the log's directory, and keeps it for an operator, unless its topic was deleted. */
  renameToStray(log: UnifiedLog): void {
    this.#table.renameToStray(log);
  }

  /** Calls `renameToStray` for the logs that the cluster has not assigned, and returns how many are kept. */
  renameStrays(assignedDirectory: AssignedDirectory): number {
    return this.#table.renameStrays(assignedDirectory);
  }

  /**
   * Builds the transaction indexes that an earlier version of kts did not write. Called once the metadata is known,
   * before the logs are used. The scan is skipped unless `hasTransactions` is true.
   */
  completeTransactionIndexes(hasTransactions: boolean): Promise<void> {
    return this.#loading.completeTransactionIndexes(hasTransactions);
  }

  /** Starts the background tasks. */
  start(): void {
    this.#hasStarted = true;
    this.tasks.start(this.#scheduler, { ...DEFAULT_LOG_MANAGER_INTERVALS, ...this.#options.intervals });
    this.cleaner.start();
    this.strays.start();
  }

  /**
   * Takes a log directory offline after a disk failure. Other users of the directory report their failures here too.
   */
  failDirectory(path: string, message: string, cause: unknown): void {
    const directory = this.directories.find((d) => d.path === path);
    if (directory === undefined || directory.offline || this.#scheduler.isStopped) return;
    directory.failure = message;
    this.#firstFailure ??= cause;
    this.#logger.error(message, cause);
    this.#logger.error(`Stopping serving logs in dir ${path}`);
    for (const log of directory.logs) {
      log.markFailed(message);
      if (!this.futures.forget(log)) this.#table.markOffline(log, message);
    }
    const last = this.liveDirectories.length === 0;
    if (last) this.#logger.error(`Shutdown broker because all log dirs in ${this.#paths()} have failed`);
    this.#options.onDirectoryFailure({ path, id: directory.id, reason: message, last });
  }

  /** Fails the start if every directory is offline. */
  checkAnyDirectoryIsLive(): void {
    if (this.liveDirectories.length === 0) {
      throw new KtsError(
        `Shutdown broker because none of the specified log dirs from ${this.#paths()} can be created or validated`,
        { cause: this.#firstFailure },
      );
    }
  }

  /** Shuts down cleanly; appends must already have stopped. A directory whose disk has stalled is left as after a crash. */
  async shutdown(brokerEpoch: number = UNKNOWN_BROKER_EPOCH): Promise<void> {
    if (this.#scheduler.isStopped) return;
    const { timers, stallTimeoutMs = Number.POSITIVE_INFINITY } = this.#options;
    this.#closing = true;
    this.#logger.info('Shutting down.');
    this.#scheduler.clear();
    await new Promise<void>((resolve) => {
      // The cleaner may be waiting for a disk that hangs. It cannot replace segments of a closed log.
      if (Number.isFinite(stallTimeoutMs)) this.#scheduler.after(stallTimeoutMs, resolve);
      const pending = [this.cleaner.stop(), this.isrCheckpoint.write(), this.producerIdCheckpoint.write()];
      void Promise.all(pending).then(() => resolve());
    });
    await this.deferred.recoverAll(this.#options);
    // The new checkpoints hide that a log was found shortened, which an abandoned start has not reported.
    const hidesLoss = !this.#hasStarted && [...this.logs()].some(({ gaps }) => gaps.mayBeShortened);
    const epoch = hidesLoss ? UNKNOWN_BROKER_EPOCH : brokerEpoch;
    await this.tasks.eachDirectory(async (directory) => {
      const closing = closeDirectory({ ...this.#options, logger: this.#logger }, directory, epoch);
      if (await directory.disk.unlessStalled(closing, timers, stallTimeoutMs)) return;
      const text = `The disk of ${directory.path} does not respond. Its logs are not closed, and the next start recovers them`;
      this.failDirectory(directory.path, text, undefined);
    });
    this.abandon();
    this.#logger.info('Shutdown complete.');
  }

  /** Closes all files without flushing, as if the process had been killed. */
  abandon(): void {
    this.#scheduler.stop();
    this.cleaner?.abandon();
    for (const log of this.#table.logs()) log.abandon();
    this.futures.abandon();
    // A write that is still in a thread could corrupt the logs of the directory's next user.
    for (const directory of this.directories ?? [])
      if (!directory.offline || !directory.disk.mayBlock) directory.unlock();
  }

  /** Warns once about each directory that was replaced, or removed from `log.dirs`. */
  #warnOfMissingDirectory(name: string, id: Uuid = UNASSIGNED_DIR): void {
    if (this.#reportedIds.has(id) || this.directories.some((directory) => directory.id === id)) return;
    this.#reportedIds.add(id);
    this.#logger.warn(
      `${name} is assigned to the log directory with id ${id}, which this broker no longer has. All replicas of that directory start empty. If its disk is only not mounted, stop the broker and mount it before more records are written`,
    );
  }

  #openDirectory(directory: LogDirectory): void {
    directory.context = this.#contextOf(directory);
    try {
      directory.open();
    } catch (error) {
      if (error instanceof KtsError) throw error;
      this.failDirectory(directory.path, `Failed to open log directory ${directory.path}`, error);
    }
  }

  #contextOf(directory: LogDirectory): LogContext {
    const { files, clock, timers, random, logger, setAsideLimits: limits } = this.#options;
    const space = new SpaceGuard(files, directory.path, this.#logger);
    const stepBytes = files.writeBackBytes?.() ?? null;
    const services = { clock, timers, logger: this.#logger, disk: directory.disk };
    return {
      directory: directory.path,
      files,
      clock,
      timers,
      random,
      pool: this.pool,
      flushTimes: this.flushTimes,
      space,
      setAside:
        limits &&
        new SetAsideRecords({ files, clock, timers, logger: this.#logger, limits, space, logs: directory.logs }),
      checkpointStarts: () => this.tasks.eachDirectory(() => directory.writeStartOffsets(), directory.path),
      checkpointOffsets: () => this.tasks.eachDirectory(() => directory.writeOffsetCheckpoints(), directory.path),
      disk: directory.disk,
      writeBack: stepBytes === null ? undefined : new WriteBack(services, directory.path, stepBytes),
      hasStaleStart: (name) => directory.hasStaleStart(name),
      coldReads: new ColdReads(clock, files, this.#options.asksPageCache ? new PageCacheProbe(clock) : null),
      logger: logger.named('kafka.log.UnifiedLog'),
      producerIdExpirationMs: () => this.producerSettings.idExpirationMs,
      verifiesTransactions: () => this.producerSettings.verifiesTransactions,
      recoveredDirectory: `${directory.path}.recovered`,
      removeInBackground: (path) => this.#removal.removeFile(path),
      onFullDisk: () => {
        directory.fullDiskRejections++;
      },
      onStorageFailure: (message, cause) => this.failDirectory(directory.path, message, cause),
      onBug: this.#options.onBug,
    };
  }

  #makeCleaner(): LogCleaner {
    const options = this.#options;
    return new LogCleaner({
      ...options,
      settings: options.cleaner ?? DEFAULT_CLEANER_SETTINGS,
      logs: () => this.#table.logs(),
      isCurrent: (log) => this.#table.isCurrent(log),
      startThread: () => startCleanerThread(options),
      checkpoint: async (log) => {
        await this.tasks.eachDirectory(async (directory) => {
          if (directory.logs.has(log)) await directory.writeCleanerOffsets();
        });
      },
      onDirectoryFailure: (path, message, cause) => this.failDirectory(path, message, cause),
    });
  }

  #paths(): string {
    return this.#options.directories.join(', ');
  }
}
