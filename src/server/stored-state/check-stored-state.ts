/**
 * Stops a start on directories that kts would corrupt. It runs before the node writes anything, because without tiered
 * storage, merely opening a tiered log drops the leader epochs of its remote segments, which are then deleted.
 */
import { join } from 'node:path';
import { KtsError } from '../../base/kts-error.ts';
import type { BrokerConfig } from '../../config/broker-config.ts';
import { REMOTE_STORAGE_URL } from '../../config/keys/kts-keys.ts';
import { isTiered } from '../../config/topic-config.ts';
import { unsupportedStateError } from '../../metadata/supported-state.ts';
import { ProtocolError } from '../../protocol/kafka-error.ts';
import type { Files } from '../../runtime/runtime.ts';
import {
  CorruptCheckpointError,
  type OffsetCheckpoint,
  readEpochCheckpoint,
  readOffsetCheckpoint,
} from '../../storage/directories/checkpoint-file.ts';
import {
  LEADER_EPOCH_CHECKPOINT,
  LOG_START_OFFSET_CHECKPOINT,
  LOG_SUFFIX,
  offsetOfName,
  parsePartitionDirectory,
  REMOTE_INDEX_CACHE_DIRECTORY,
  REMOTE_STORE_FILE,
} from '../../storage/file-names.ts';
import { isDiskError } from '../../storage/log/log-context.ts';
import { StoredMetadata } from './stored-metadata.ts';

/** The number of logs per directory whose segments are looked up to check that the store is the right one. */
const SAMPLED_LOGS = 8;

/**
 * Throws a KtsError if the node must not start. On a broker with tiered storage, returns the directories of some logs
 * that start in remote storage.
 */
export function checkStoredState(config: BrokerConfig, files: Files): string[] {
  const metadata = unlessUnreadable(() => readMetadata(files, config.metadataLogDir));
  if (metadata === undefined) return [];
  const error = unsupportedStateError(metadata);
  if (error !== null) throw error;
  if (!config.isBroker) return [];
  // Apache Kafka creates this directory whenever it starts with tiered storage enabled, and kts the file.
  const wasTiered = config.logDirs.some((directory) =>
    [REMOTE_INDEX_CACHE_DIRECTORY, REMOTE_STORE_FILE].some((name) =>
      unlessUnreadable(() => files.statSync(join(directory, name)) !== null),
    ),
  );
  if (!wasTiered && !metadata.topics.values().some(isTiered)) return [];
  const isWanted = ({ isKnown, isOffloaded }: StoredLog): boolean => {
    // If the metadata log does not know a topic, for example because its disk was replaced, the files decide.
    if (!isKnown) return wasTiered && isOffloaded();
    // A topic may have become tiered while this broker had no store. Its replica is then complete and safe to open.
    return (wasTiered && !config.hasRemoteStorage) || isOffloaded();
  };
  const logs = config.logDirs.flatMap(
    (directory) =>
      unlessUnreadable(() => storedLogs(files, directory, metadata).filter(isWanted).take(SAMPLED_LOGS).toArray()) ??
      [],
  );
  if (config.hasRemoteStorage || logs[0] === undefined) return logs.map(({ path }) => path);
  throw new KtsError(
    `${logs[0].path} belongs to a topic with tiered storage, which is not enabled on this node. No file was changed.`,
    { hint: `Set ${REMOTE_STORAGE_URL} to the store that holds the topic's remote segments.` },
  );
}

function readMetadata(files: Files, directory: string): StoredMetadata {
  try {
    return new StoredMetadata(files, directory);
  } catch (error) {
    if (!(error instanceof ProtocolError)) throw error;
    throw new KtsError(`kts cannot read the metadata in ${directory}: ${error.message}. No file was changed.`, {
      hint: 'A later Apache Kafka or another distribution wrote it. Run this node with that program or a later kts.',
      cause: error,
    });
  }
}

interface StoredLog {
  readonly path: string;
  /** Whether the metadata log knows the topic. */
  readonly isKnown: boolean;
  readonly isOffloaded: () => boolean;
}

/** Yields the logs of tiered and of unknown topics. */
function* storedLogs(files: Files, directory: string, { topics }: StoredMetadata): Generator<StoredLog> {
  const logStartOffsets: OffsetCheckpoint =
    unlessUnreadable(() => readOffsetCheckpoint(files, join(directory, LOG_START_OFFSET_CHECKPOINT))) ?? new Map();
  for (const name of files.listSync(directory)) {
    const parsed = parsePartitionDirectory(name);
    const path = join(directory, name);
    if (parsed?.kind !== 'live') continue;
    const overrides = topics.get(parsed.topic);
    if ((overrides !== undefined && !isTiered(overrides)) || files.statSync(path)?.isDirectory !== true) continue;
    const isOffloaded = () => startsBeforeSegments(files, path, logStartOffsets.get(name));
    yield { path, isKnown: overrides !== undefined, isOffloaded };
  }
}

/** Reports whether the log's first offset is below its first local segment. */
function startsBeforeSegments(files: Files, path: string, logStartOffset = 0): boolean {
  const baseOffsets = files.listSync(path).map((name) => offsetOfName(name, LOG_SUFFIX));
  const [localStart = 0] = baseOffsets.filter((offset) => offset >= 0).sort((a, b) => a - b);
  const [firstEpoch] = unlessUnreadable(() => readEpochCheckpoint(files, join(path, LEADER_EPOCH_CHECKPOINT))) ?? [];
  return Math.max(logStartOffset, firstEpoch?.startOffset ?? 0) < localStart;
}

/** The later steps of the start report a file that cannot be read, and take its directory offline. */
function unlessUnreadable<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch (error) {
    if (isDiskError(error) || error instanceof CorruptCheckpointError) return undefined;
    throw error;
  }
}
