/**
 * One entry of `log.dirs`: its lock, identity, checkpoints and logs. A directory that goes offline stays offline until
 * the node restarts.
 */

import { join } from 'node:path';
import { KtsError } from '../../base/kts-error.ts';
import type { Logger } from '../../base/logger.ts';
import { BoundedMap } from '../../base/maps.ts';
import { MIGRATING_DIR, type Uuid } from '../../base/uuid.ts';
import { makePrivateDirectory } from '../../runtime/files/private-files.ts';
import type { FileLock, Files, Runtime } from '../../runtime/runtime.ts';
import {
  CLEANER_OFFSET_CHECKPOINT,
  HIGH_WATERMARK_CHECKPOINT,
  LOCK_FILE,
  LOG_START_OFFSET_CHECKPOINT,
  RECOVERY_POINT_CHECKPOINT,
  SEGMENT_CHECKPOINT,
} from '../file-names.ts';
import { GroupCommit } from '../log/group-commit.ts';
import { isOutOfSpace, type LogContext } from '../log/log-context.ts';
import type { UnifiedLog } from '../log/unified-log.ts';
import { hasTransactionIndexes, wasKafkaKilled } from '../recovery/transaction-index-mark.ts';
import { syncDirectory } from '../sync-directory.ts';
import { CorruptCheckpointError, type OffsetCheckpoint, readOffsetCheckpoint } from './checkpoint-file.ts';
import { CheckpointWriter } from './checkpoint-writer.ts';
import { type CleanShutdown, readCleanShutdownFile } from './clean-shutdown-file.ts';
import { DiskMonitor } from './disk-monitor.ts';
import { readMetaProperties } from './meta-properties.ts';
import { SegmentCheckpoint } from './segment-checkpoint.ts';

/** Limits the memory for requests whose replicas never arrive. */
const MAX_REQUESTED_LOGS = 100_000;

/** Kafka preallocates 10 MiB by default, whereas the entries of a full segment take 2 MiB. */
const PREALLOCATED_INDEX_BYTES = 4 << 20;

/** The content of the checkpoint files when the directory was opened. */
export interface LoadedCheckpoints {
  readonly recoveryPoints: OffsetCheckpoint;
  readonly logStartOffsets: OffsetCheckpoint;
  readonly highWatermarks: OffsetCheckpoint;
  readonly cleanerOffsets: OffsetCheckpoint;
}

/** The fields of a log that are checkpointed. */
type CheckpointedLog = Pick<
  UnifiedLog,
  'topic' | 'partition' | 'recoveryPoint' | 'highWatermark' | 'logStartOffset'
> & {
  readonly segments: readonly { readonly baseOffset: number }[];
  readonly hasUnsyncedDeletions?: boolean;
  readonly config?: { readonly isTiered: boolean };
  readonly cleaning: { readonly checkpoint: number | null };
};

/** A partition directory that has not been opened, with its checkpoint entries. */
export interface FoundLog extends CheckpointedLog {
  /** `topic-partition` */
  readonly name: string;
  /** Whether the log was last closed uncleanly. */
  readonly needsRecovery: boolean;
}

/** See KeptFutures. */
export interface KeptFuture extends CheckpointedLog {
  readonly name: string;
  readonly path: string;
  readonly topicId: Uuid;
}

/** A `-stray` directory. StrayLogs fills in the optional fields when they are needed. */
export interface StrayLog {
  readonly path: string;
  readonly topic: string;
  readonly partition: number;
  /** Null if the log has no readable topic id. */
  topicId?: Uuid | null;
  sizeBytes?: number;
}

export class LogDirectory {
  readonly path: string;
  readonly disk: DiskMonitor;
  readonly segmentCheckpoint: SegmentCheckpoint;
  readonly logs = new Set<UnifiedLog>();
  /**
   * Logs that could not be opened, by name. Their checkpoint entries are preserved, because the next start-up may
   * succeed in opening them.
   */
  readonly unopened = new Map<string, FoundLog>();
  /** Logs that will be opened when they are needed, by name. Their checkpoint entries are preserved too. */
  readonly deferred = new Map<string, FoundLog>();
  /** Future logs whose current log is offline, by name. Their checkpoint entries are preserved too. */
  readonly keptFutures = new Map<string, KeptFuture>();
  /** The logs that are kept but not served, by path. */
  readonly strays = new Map<string, StrayLog>();
  /** Set once by the manager, right after construction. */
  context: LogContext | null = null;
  id: Uuid = MIGRATING_DIR;
  /** If set, new replicas are placed elsewhere (`cordoned.log.dirs`). Can change at run time. */
  isCordoned = false;
  /** Names of logs that do not exist yet, and that an administrator wants in this directory. */
  readonly requestedLogs = new BoundedMap<string, true>(MAX_REQUESTED_LOGS);
  /** The reason why the directory is offline; null while it is online. */
  failure: string | null = null;
  /** The number of appends rejected because the disk was full. */
  fullDiskRejections = 0;
  /** `isByKts` means that no log needs a conversion or a scan either. */
  cleanShutdown: (CleanShutdown & { readonly isByKts: boolean }) | null = null;
  /** Whether every aborted transaction in the logs is recorded in a transaction index. */
  hasTransactionIndexes = false;
  /** The removed logs whose start offsets may still be in the checkpoint. Removals are numbered. */
  readonly #staleStarts = new Map<string, { readonly topicId: Uuid | undefined; readonly removal: number }>();
  #removals = 0;
  readonly #startWrites = new GroupCommit(() => this.#writeStartOffsets());
  readonly #nameSyncs = new GroupCommit(() => this.disk.watchSync(syncDirectory(this.#files, this.path)));
  readonly #files: Files;
  readonly #logger: Logger;
  #lock: FileLock | null = null;
  readonly #recoveryPoints: CheckpointWriter<CheckpointedLog>;
  readonly #logStartOffsets: CheckpointWriter<CheckpointedLog>;
  readonly #highWatermarks: CheckpointWriter<CheckpointedLog>;
  readonly #cleanerOffsets: CheckpointWriter<CheckpointedLog>;

  constructor(path: string, runtime: Pick<Runtime, 'files' | 'clock' | 'timers'>, logger: Logger) {
    this.path = path;
    this.#files = runtime.files;
    this.#logger = logger;
    this.disk = new DiskMonitor(runtime.clock, path, logger);
    const replaceFile = (file: string, content: string | Uint8Array) =>
      this.disk.watchSync(runtime.files.replaceFile(file, content));
    const mayWrite = () => this.isWritable;
    this.segmentCheckpoint = new SegmentCheckpoint({
      path: join(path, SEGMENT_CHECKPOINT),
      files: runtime.files,
      logger,
      logs: this.logs,
      isClosed: (name) => this.deferred.has(name) || this.unopened.has(name),
      mayWrite,
      replaceFile,
    });
    const writer = (name: string, offsetOf: (log: CheckpointedLog) => number | null) =>
      new CheckpointWriter<CheckpointedLog>({
        path: join(path, name),
        runtime,
        replaceFile,
        logs: () => [...this.unopened.values(), ...this.keptFutures.values(), ...this.logs, ...this.deferred.values()],
        offsetOf,
        mayWrite,
        isOptional: name === CLEANER_OFFSET_CHECKPOINT,
      });
    this.#recoveryPoints = writer(RECOVERY_POINT_CHECKPOINT, (log) => log.recoveryPoint);
    this.#logStartOffsets = writer(LOG_START_OFFSET_CHECKPOINT, (log) => {
      const isImplied = log.hasUnsyncedDeletions !== true && log.config?.isTiered !== true;
      return isImplied && log.logStartOffset <= (log.segments[0]?.baseOffset ?? 0) ? null : log.logStartOffset;
    });
    this.#highWatermarks = writer(HIGH_WATERMARK_CHECKPOINT, (log) => log.highWatermark);
    this.#cleanerOffsets = writer(CLEANER_OFFSET_CHECKPOINT, (log) => log.cleaning.checkpoint);
  }

  /** False in a directory that is used for the first time. */
  get hasCheckpoints(): boolean {
    const writers = [this.#recoveryPoints, this.#logStartOffsets, this.#highWatermarks, this.#cleanerOffsets];
    return writers.some(({ written }) => written !== null);
  }

  /**
   * The reason why the next start-up, by kts or by Kafka, must recover this directory, or undefined if there is none.
   */
  get recoveryReason(): string | undefined {
    // A log with a failed assertion was closed without writing its final index entries or its producer snapshot.
    const open = [...this.logs].find((log) => log.gapAt !== null || log.health.failure !== null);
    if (open !== undefined) return `${open.path} may lack records`;
    const deferred = this.deferred.values().find((log) => log.needsRecovery);
    if (deferred !== undefined) return `${join(this.path, deferred.name)} has not been recovered`;
    const unopened = [...this.unopened.values()].find((log) => log.needsRecovery);
    return unopened && `${join(this.path, unopened.name)} could not be opened and must be repaired or moved away`;
  }

  get offline(): boolean {
    return this.failure !== null;
  }

  get isWritable(): boolean {
    return !this.offline && this.#lock !== null;
  }

  /** Takes the lock and reads the directory's identity. Throws a KtsError when another process holds the lock. */
  open(): void {
    if (this.#files.statSync(this.path) === null) {
      this.#logger.info(`Log directory ${this.path} not found, creating it.`);
      makePrivateDirectory(this.#files, this.path);
    }
    const lockFile = this.#files.statSync(join(this.path, LOCK_FILE)) !== null;
    this.#lock = this.#files.lockSync(join(this.path, LOCK_FILE));
    if (this.#lock === null) {
      throw new KtsError(
        `Failed to acquire lock on file .lock in ${this.path}. A Kafka instance in another process or thread is using this directory.`,
        {
          hint: 'Run kts jps to list the running nodes. Each node needs its own directories; set log.dirs or --data-dir.',
        },
      );
    }
    this.id = readMetaProperties(this.#files, this.path)?.directoryId ?? MIGRATING_DIR;
    const cleanShutdown = readCleanShutdownFile(this.#files, this.path);
    this.hasTransactionIndexes = hasTransactionIndexes(this.#files, this.path, { cleanShutdown, lockFile });
    // Apache Kafka deletes its lock file on a clean shutdown.
    this.cleanShutdown = cleanShutdown && { ...cleanShutdown, isByKts: lockFile && this.hasTransactionIndexes };
    this.segmentCheckpoint.load(() =>
      cleanShutdown === null ? wasKafkaKilled(this.#files, this.path, PREALLOCATED_INDEX_BYTES) : !lockFile,
    );
    this.#createRecoveryCheckpoint();
  }

  /** A backup without this file, if restored over the directory, would pair old segments with newer recovery points. */
  #createRecoveryCheckpoint(): void {
    const { path } = this.#recoveryPoints;
    try {
      if (this.#files.statSync(path) === null) this.#files.writeFileSync(path, '');
    } catch (error) {
      if (!isOutOfSpace(error)) throw error;
    }
  }

  readCheckpoints(): LoadedCheckpoints {
    return {
      recoveryPoints: this.#read(this.#recoveryPoints, 'resetting the recovery checkpoint to 0'),
      logStartOffsets: this.#read(this.#logStartOffsets, 'log start offsets are taken from the first segments'),
      highWatermarks: this.#read(this.#highWatermarks, 'high watermarks start at the log start offsets'),
      cleanerOffsets: this.#read(this.#cleanerOffsets, 'compacted logs are cleaned from their beginning'),
    };
  }

  /** Called for a log whose directory has been renamed or removed. The caller rewrites the checkpoints. */
  noteRemoval({ name, logStartOffset, topicId }: Pick<FoundLog, 'name' | 'logStartOffset'> & { topicId?: Uuid }): void {
    if (logStartOffset > 0) this.#staleStarts.set(name, { topicId, removal: ++this.#removals });
  }

  noteStray(path: string, { topic, partition }: Pick<StrayLog, 'topic' | 'partition'>): void {
    this.strays.set(path, { path, topic, partition });
  }

  forgetUnopened(name: string): void {
    const found = this.unopened.get(name);
    if (found !== undefined) this.noteRemoval(found);
    this.unopened.delete(name);
  }

  get hasStaleStarts(): boolean {
    return this.#staleStarts.size > 0;
  }

  /** Whether a crash would give a log with this name the start offset of another topic's, and so hide its records. */
  hasStaleStart(name: string): boolean {
    const stale = this.hasStaleStarts ? this.#staleStarts.get(name) : undefined;
    return stale !== undefined && !this.logs.values().some((log) => log.name === name && log.topicId === stale.topicId);
  }

  /** Writes the segment, recovery point, log start offset and cleaner offset checkpoints. */
  async writeOffsetCheckpoints(): Promise<void> {
    await this.segmentCheckpoint.write();
    await this.#recoveryPoints.write();
    await this.writeStartOffsets();
    await this.writeCleanerOffsets();
  }

  /** Concurrent calls share one write. */
  writeStartOffsets(): Promise<void> {
    return this.#startWrites.run();
  }

  async #writeStartOffsets(): Promise<void> {
    const confirmations = [...this.logs].flatMap((log) => log.start.beginCheckpoint() ?? []);
    const removals = this.#removals;
    await this.#logStartOffsets.write();
    if (!this.isWritable) return;
    for (const [name, { removal }] of this.#staleStarts) if (removal <= removals) this.#staleStarts.delete(name);
    for (const confirm of confirmations) confirm();
  }

  /** Makes the names of the partition directories durable. Concurrent calls share one sync. */
  syncNames(): Promise<void> {
    return this.#nameSyncs.run();
  }

  writeCleanerOffsets(): Promise<void> {
    return this.#cleanerOffsets.write();
  }

  writeHighWatermarks(): Promise<void> {
    return this.#highWatermarks.write();
  }

  unlock(): void {
    this.#lock?.release();
    this.#lock = null;
  }

  #read(writer: CheckpointWriter<CheckpointedLog>, consequence: string): OffsetCheckpoint {
    try {
      const offsets = readOffsetCheckpoint(this.#files, writer.path);
      // Remember the content, so that the file is rewritten once a log that it lists is gone.
      if (offsets.size > 0) writer.written = this.#files.readFileSync(writer.path);
      return offsets;
    } catch (error) {
      if (!(error instanceof CorruptCheckpointError)) throw error;
      this.#logger.error(`${error.message}; ${consequence}`);
      return new Map();
    }
  }
}

/** Chooses the directory for a file that describes the whole broker. A stalled disk is the last choice. */
export function responsiveDirectory(directories: readonly LogDirectory[]): LogDirectory | undefined {
  const writable = directories.filter(({ isWritable }) => isWritable);
  return writable.find(({ disk }) => !disk.mayBlock) ?? writable[0];
}
