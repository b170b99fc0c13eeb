/** Opens every partition log in one log directory, yielding to the event loop between logs. */
import { join } from 'node:path';
import { KtsError } from '../../base/kts-error.ts';
import type { Logger } from '../../base/logger.ts';
import { ZERO_UUID } from '../../base/uuid.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import type { KafkaError } from '../../protocol/kafka-error.ts';
import type { Files, Timers } from '../../runtime/runtime.ts';
import type { LogDirectory } from '../directories/log-directory.ts';
import {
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
import { topicIdOfDirectory } from '../log/partition-metadata.ts';
import { UnifiedLog } from '../log/unified-log.ts';

export interface DirectoryLoad {
  readonly directory: LogDirectory;
  readonly files: Files;
  readonly timers: Timers;
  readonly logger: Logger;
  readonly configOf: (topic: string) => LogConfig;
  /** Returns the log of that name in another directory, if one is open. */
  readonly loaded: (name: string) => UnifiedLog | undefined;
  readonly onLog: (log: UnifiedLog) => void;
  /** Called for a log that has the same name as another topic's log in a different directory. */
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
  readonly onFuture: (found: FoundDirectory) => void;
}

export interface FoundDirectory {
  readonly directory: LogDirectory;
  readonly path: string;
  readonly topic: string;
  readonly partition: number;
}

const LOGS_PER_TURN = 32;

export async function loadDirectory(load: DirectoryLoad): Promise<void> {
  const { directory, files, logger } = load;
  const clean = directory.cleanShutdown !== null;
  const names = files.listSync(directory.path).filter((name) => isPartitionDirectory(load, name));
  if (clean) {
    logger.info(`Skipping recovery of ${names.length} logs from ${directory.path} since clean shutdown file was found`);
  } else {
    logger.info(
      `Attempting recovery for all ${names.length} logs from ${directory.path} since no clean shutdown file was found`,
    );
  }
  const checkpoints = directory.readCheckpoints();
  let done = 0;
  for (const name of names.sort()) {
    const parsed = parsePartitionDirectory(name);
    if (parsed === null) continue;
    const path = join(directory.path, name);
    if (parsed.kind === 'delete') load.onDeleted(path);
    else if (parsed.kind === 'stray') logger.warn(`Found stray log dir ${path}; it is kept and not served`);
    else if (parsed.kind === 'future') load.onFuture({ directory, path, ...parsed });
    else await openLog(load, { path, name, topic: parsed.topic, partition: parsed.partition, clean }, checkpoints);
    if (++done % LOGS_PER_TURN === 0) await new Promise<void>((resolve) => load.timers.soon(resolve));
  }
}

/**
 * Promotes and opens a future log that was about to be renamed when the node was killed. It is recovered from the
 * beginning.
 */
export async function openPromoted(load: DirectoryLoad, { path, topic, partition }: FoundDirectory): Promise<void> {
  const name = partitionDirectory(topic, partition);
  const live = join(load.directory.path, name);
  load.logger.warn(`${path} is the only directory of ${name}; it is renamed to ${live}`);
  load.files.renameSync(path, live);
  const none = {
    recoveryPoints: new Map(),
    logStartOffsets: new Map(),
    highWatermarks: new Map(),
    cleanerOffsets: new Map(),
  };
  await openLog(load, { path: live, name, topic, partition, clean: false }, none);
}

async function openLog(
  load: DirectoryLoad,
  at: { path: string; name: string; topic: string; partition: number; clean: boolean },
  checkpoints: ReturnType<LogDirectory['readCheckpoints']>,
): Promise<void> {
  const { directory, logger } = load;
  if (!resolveDuplicate(load, at)) return;
  const { topic, partition, clean } = at;
  const recoveryPoint = checkpoints.recoveryPoints.get(at.name) ?? 0;
  const logStartOffset = checkpoints.logStartOffsets.get(at.name) ?? 0;
  const highWatermark = checkpoints.highWatermarks.get(at.name);
  const cleanEnd = checkpoints.cleanerOffsets.get(at.name);
  let log: UnifiedLog;
  try {
    log = await openUpgraded(directory.context as LogContext, {
      path: at.path,
      directoryId: directory.id,
      topic,
      partition,
      topicId: null,
      config: load.configOf(topic),
      clean,
      recoveryPoint,
      logStartOffset,
      highWatermark,
    });
  } catch (error) {
    if (isDiskError(error)) throw error;
    const reason = `The log in ${at.path} cannot be opened`;
    logger.error(reason, error);
    directory.unopened.set(at.name, {
      topic,
      partition,
      path: at.path,
      needsRecovery: !clean,
      recoveryPoint,
      logStartOffset,
      highWatermark: highWatermark ?? logStartOffset,
      segments: [],
      cleaning: { checkpoint: cleanEnd ?? null },
    });
    load.onBroken(at.name, reason);
    return;
  }
  // A crash may have truncated the log, and the records that the leader sends to refill it may be dirty.
  if (cleanEnd !== undefined) log.cleaning.checkpoint = Math.min(cleanEnd, log.logEndOffset);
  if (load.loaded(at.name) !== undefined) {
    directory.logs.add(log);
    load.onDuplicate(log);
    return;
  }
  load.onLog(log);
  // Kafka treats a log without a topic id as stray.
  if (log.topicId === ZERO_UUID) load.onStray(log);
}

async function openUpgraded(context: LogContext, options: OpenLogOptions): Promise<UnifiedLog> {
  for (;;) {
    try {
      return UnifiedLog.open(context, options);
    } catch (error) {
      if ((error as KafkaError).code !== ErrorCode.UNSUPPORTED_FOR_MESSAGE_FORMAT) throw error;
      const { upgradeOldSegments } = await import('./old-segments.ts');
      if ((await upgradeOldSegments(context, options)) === 0) throw error;
    }
  }
}

/**
 * Decides whether to open a log if another directory has one with the same name. If a disk failure interrupted the
 * creation of a log, which was then created in another directory, one of the two is empty. A disk that was offline
 * while a topic was deleted and recreated brings back the old topic's log. Two non-empty logs of the same topic need an
 * operator's decision.
 */
function resolveDuplicate(
  load: DirectoryLoad,
  at: { readonly path: string; readonly name: string; readonly topic: string; readonly partition: number },
): boolean {
  const duplicate = load.loaded(at.name);
  if (duplicate === undefined) return true;
  const warnEmpty = (empty: string, kept: string): void =>
    load.logger.warn(`${empty} has no records and is removed; ${kept} is the log of ${at.name}`);
  if (wasNeverUsed(load.files, at.path)) {
    warnEmpty(at.path, duplicate.path);
    load.onNeverUsed({ directory: load.directory, ...at });
    return false;
  }
  if (duplicate.logEndOffset === 0) {
    warnEmpty(duplicate.path, at.path);
    load.onReplaced(duplicate);
    return true;
  }
  if (isOfOtherTopic(load.files, at.path, duplicate)) return true;
  throw new KtsError(
    `Duplicate log directories for ${at.name} are found in both ${duplicate.path} and ${at.path}. It is likely because log directory failure happened while broker was replacing current replica with future replica. Recover broker from this failure by manually deleting one of the two directories for this partition. It is recommended to delete the partition in the log directory that is known to have failed recently.`,
  );
}

function isOfOtherTopic(files: Files, path: string, { topicId }: UnifiedLog): boolean {
  const stored = topicIdOfDirectory(files, path);
  return stored !== null && topicId !== ZERO_UUID && stored !== topicId;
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
