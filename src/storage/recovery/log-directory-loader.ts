/** Finds the partition logs in one log directory and opens or defers them, yielding to the event loop between logs. */
import { join } from 'node:path';
import type { Logger } from '../../base/logger.ts';
import { ZERO_UUID } from '../../base/uuid.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import type { KafkaError } from '../../protocol/kafka-error.ts';
import type { Files, Timers } from '../../runtime/runtime.ts';
import { nextTurn } from '../../runtime/scheduling/deadline.ts';
import type { FoundLog, LoadedCheckpoints, LogDirectory } from '../directories/log-directory.ts';
import {
  childPath,
  LOG_SUFFIX,
  METADATA_TOPIC_DIRECTORY,
  offsetName,
  parsePartitionDirectory,
  partitionDirectory,
  REMOTE_INDEX_CACHE_DIRECTORY,
} from '../file-names.ts';
import type { LogConfig } from '../log/log-config.ts';
import { isDiskError, type LogContext } from '../log/log-context.ts';
import type { OpenLogOptions } from '../log/open-log-options.ts';
import { UnifiedLog } from '../log/unified-log.ts';

export interface DirectoryLoad {
  readonly directory: LogDirectory;
  readonly files: Files;
  readonly timers: Timers;
  readonly logger: Logger;
  readonly configOf: (topic: string) => LogConfig;
  /** Whether logs that are quick to open may stay closed. */
  readonly defersLogs: boolean;
  /** Returns the log of that name in another directory, if there is one. */
  readonly loaded: (name: string) => UnifiedLog | undefined;
  /** Whether the log of that name in another directory could not be opened. */
  readonly isBroken: (name: string) => boolean;
  readonly onLog: (log: UnifiedLog) => void;
  /** Called for a log that has the same name as a log in a different directory. */
  readonly onDuplicate: (log: UnifiedLog) => void;
  /** Called for a log that cannot be opened; loading continues with the other logs. */
  readonly onBroken: (name: string, reason: string) => void;
  readonly onStray: (log: UnifiedLog) => void;
  /** Called for a log without records when another directory holds the partition's records. */
  readonly onReplaced: (log: UnifiedLog) => void;
  /** Called for the directory of a log that never held a record, when another directory has a log of that name. */
  readonly onNeverUsed: (found: FoundDirectory) => void;
  readonly onDeleted: (path: string) => void;
  /** Called for the future log of an unfinished move between directories. */
  readonly onFuture: (future: FoundFuture) => void;
}

export interface FoundDirectory {
  readonly directory: LogDirectory;
  readonly path: string;
  readonly topic: string;
  readonly partition: number;
}

export interface FoundFuture extends FoundDirectory {
  /** Its recovery point is 0, because the checkpoint may still describe the copy of an earlier, cancelled move. */
  readonly found: FoundLog;
  /** The recovery point in the checkpoint, or 0 if it is unknown. */
  readonly syncedEnd: number;
}

const LOGS_PER_TURN = 32;
const NO_SEGMENTS: FoundLog['segments'] = [];
const NEVER_CLEANED: FoundLog['cleaning'] = { checkpoint: null };

export async function loadDirectory(load: DirectoryLoad): Promise<void> {
  const { directory, files, logger } = load;
  const clean = directory.cleanShutdown !== null;
  const checkpoints = directory.readCheckpoints();
  const { recoveryPoints } = checkpoints;
  const names = files.listSync(directory.path).filter((n) => recoveryPoints.has(n) || isPartitionDirectory(load, n));
  if (clean) {
    logger.info(`Skipping recovery of ${names.length} logs from ${directory.path} since clean shutdown file was found`);
  } else {
    logger.info(
      `Attempting recovery for all ${names.length} logs from ${directory.path} since no clean shutdown file was found`,
    );
  }
  let done = 0;
  for (const name of names.sort()) {
    const parsed = parsePartitionDirectory(name);
    if (parsed === null) continue;
    const path = childPath(directory.path, name);
    if (parsed.kind === 'delete') load.onDeleted(path);
    else if (parsed.kind === 'stray') {
      logger.warn(`Found stray log dir ${path}; it is not served`);
      directory.noteStray(path, parsed);
    } else if (parsed.kind === 'future') load.onFuture(foundFuture({ directory, path, ...parsed }, checkpoints));
    else {
      const found = foundLog(name, parsed, !clean, checkpoints);
      if (recoveryPoints.has(name) && mayDefer(load, found, path)) directory.deferred.set(name, found);
      else await openOrConvert(load, found);
    }
    if (++done % LOGS_PER_TURN === 0) await nextTurn(load.timers);
  }
}

/**
 * A deferred log is opened on the event loop while clients are served, so it must not need a conversion or a scan of
 * its records. That holds after a clean shutdown by kts, and for an empty log.
 */
function mayDefer(load: DirectoryLoad, { name, recoveryPoint }: FoundLog, path: string): boolean {
  const { files, directory } = load;
  // The copies of a partition are compared only if they are open.
  if (!load.defersLogs || load.loaded(name) !== undefined || load.isBroken(name)) return false;
  if (directory.cleanShutdown !== null) return directory.cleanShutdown.isByKts;
  if (files.statSync(childPath(path, offsetName(recoveryPoint) + LOG_SUFFIX))?.size !== 0) return false;
  return recoveryPoint === 0 || files.listSync(path).filter((file) => file.endsWith(LOG_SUFFIX)).length === 1;
}

function foundLog(
  name: string,
  { topic, partition }: { readonly topic: string; readonly partition: number },
  needsRecovery: boolean,
  checkpoints: LoadedCheckpoints,
): FoundLog {
  const logStartOffset = checkpoints.logStartOffsets.get(name) ?? 0;
  const cleanEnd = checkpoints.cleanerOffsets.get(name);
  return {
    name,
    topic,
    partition,
    needsRecovery,
    recoveryPoint: checkpoints.recoveryPoints.get(name) ?? 0,
    logStartOffset,
    highWatermark: checkpoints.highWatermarks.get(name) ?? logStartOffset,
    segments: NO_SEGMENTS,
    cleaning: cleanEnd === undefined ? NEVER_CLEANED : { checkpoint: cleanEnd },
  };
}

/** The checkpoints list a future log under its partition's name. */
function foundFuture(at: FoundDirectory, checkpoints: LoadedCheckpoints): FoundFuture {
  const name = partitionDirectory(at.topic, at.partition);
  const found = { ...foundLog(name, at, true, checkpoints), recoveryPoint: 0, cleaning: NEVER_CLEANED };
  return { ...at, found, syncedEnd: checkpoints.recoveryPoints.get(name) ?? 0 };
}

/** Recovers a future log without renaming or registering it. */
export function openFuture(load: DirectoryLoad, { found, path }: FoundFuture): Promise<UnifiedLog> {
  return openUpgraded(load.directory.context as LogContext, { ...futureOptions(load, found), path });
}

/** Gives a future log its partition's name, and opens it. */
export async function openPromoted(load: DirectoryLoad, { found, path }: FoundFuture): Promise<void> {
  const options = futureOptions(load, found);
  load.files.renameSync(path, options.path);
  await openOrConvert(load, found, options);
}

/** A copy begins wherever its source did, so the offsets before its first segment are not a gap. */
function futureOptions(load: DirectoryLoad, found: FoundLog): OpenLogOptions {
  return { ...openOptions(load, found), startsAnywhere: true };
}

/** Opens a deferred log. Returns null if it is broken, and throws if the disk has failed. */
export function openDeferred(load: DirectoryLoad, found: FoundLog): UnifiedLog | null {
  let log: UnifiedLog;
  try {
    log = UnifiedLog.open(load.directory.context as LogContext, openOptions(load, found));
  } catch (error) {
    // Only start-up converts old message formats, and a recovery makes the next one open this log.
    return reportBroken(load, { ...found, needsRecovery: found.needsRecovery || needsConversion(error) }, error);
  }
  register(load, found, log);
  return log;
}

async function openOrConvert(load: DirectoryLoad, found: FoundLog, options = openOptions(load, found)): Promise<void> {
  if (!resolveDuplicate(load, found, options.path)) return;
  let log: UnifiedLog;
  try {
    log = await openUpgraded(load.directory.context as LogContext, options);
  } catch (error) {
    reportBroken(load, found, error);
    return;
  }
  register(load, found, log);
}

async function openUpgraded(context: LogContext, options: OpenLogOptions): Promise<UnifiedLog> {
  for (;;) {
    try {
      return UnifiedLog.open(context, options);
    } catch (error) {
      if (!needsConversion(error)) throw error;
      const { upgradeOldSegments } = await import('./old-segments.ts');
      if ((await upgradeOldSegments(context, options)) === 0) throw error;
    }
  }
}

function needsConversion(error: unknown): boolean {
  return (error as KafkaError).code === ErrorCode.UNSUPPORTED_FOR_MESSAGE_FORMAT;
}

function openOptions({ directory, configOf }: DirectoryLoad, found: FoundLog): OpenLogOptions {
  return {
    path: childPath(directory.path, found.name),
    directoryId: directory.id,
    topic: found.topic,
    partition: found.partition,
    topicId: null,
    config: configOf(found.topic),
    clean: !found.needsRecovery,
    recoveryPoint: found.recoveryPoint,
    logStartOffset: found.logStartOffset,
    highWatermark: found.highWatermark,
    wasCleaned: found.cleaning.checkpoint !== null,
    listed: directory.segmentCheckpoint.storedFor(found.name),
    listedStart: directory.segmentCheckpoint.storedStartOf(found.name),
  };
}

function reportBroken(load: DirectoryLoad, found: FoundLog, error: unknown): null {
  if (isDiskError(error)) throw error;
  const reason = `The log in ${childPath(load.directory.path, found.name)} cannot be opened`;
  load.logger.error(reason, error);
  load.directory.unopened.set(found.name, found);
  load.onBroken(found.name, reason);
  return null;
}

function register(load: DirectoryLoad, { name, cleaning }: FoundLog, log: UnifiedLog): void {
  // A crash may have truncated the log, and the records that the leader sends to refill it may be dirty.
  if (cleaning.checkpoint !== null) log.cleaning.checkpoint = Math.min(cleaning.checkpoint, log.logEndOffset);
  if (load.loaded(name) !== undefined) {
    load.directory.logs.add(log);
    load.onDuplicate(log);
    return;
  }
  load.onLog(log);
  // Kafka treats a log without a topic id as stray.
  if (log.topicId === ZERO_UUID) load.onStray(log);
}

/**
 * Decides whether to open a log if another directory has one with the same name. If a disk failure interrupted the
 * creation of a log, which was then created in another directory, one of the two is empty. If both have records, both
 * are opened, and the metadata decides later.
 */
function resolveDuplicate(load: DirectoryLoad, at: FoundLog, path: string): boolean {
  const duplicate = load.loaded(at.name);
  if (duplicate === undefined) return true;
  const warnEmpty = (empty: string, kept: string): void =>
    load.logger.warn(`${empty} has no records and is removed; ${kept} is the log of ${at.name}`);
  if (wasNeverUsed(load.files, path)) {
    warnEmpty(path, duplicate.path);
    load.onNeverUsed({ directory: load.directory, path, topic: at.topic, partition: at.partition });
    return false;
  }
  if (duplicate.logEndOffset === 0) {
    warnEmpty(duplicate.path, path);
    load.onReplaced(duplicate);
  }
  return true;
}

function wasNeverUsed(files: Files, path: string): boolean {
  const segments = files.listSync(path).filter((name) => name.endsWith(LOG_SUFFIX));
  return segments.every((name) => name === offsetName(0) + LOG_SUFFIX && files.statSync(join(path, name))?.size === 0);
}

function isPartitionDirectory(load: DirectoryLoad, name: string): boolean {
  if (name === METADATA_TOPIC_DIRECTORY || name === REMOTE_INDEX_CACHE_DIRECTORY) return false;
  const path = join(load.directory.path, name);
  const parsed = parsePartitionDirectory(name);
  if (parsed === null && name.includes('.')) return false;
  if (load.files.statSync(path)?.isDirectory !== true) return false;
  if (parsed === null) {
    load.logger.error(
      `Found directory ${path}, '${name}' is not in the form of topic-partition or topic-partition.uniqueId-delete (if marked for deletion). Kafka's log directories (and children) should only contain Kafka topic data. It is left alone.`,
    );
  }
  return parsed !== null;
}
