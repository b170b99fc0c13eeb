/**
 * Stops a start on directories that kts would corrupt. It runs before the node writes anything, because merely opening
 * the log of a tiered partition drops the leader epochs of its remote segments, and Apache Kafka then deletes those.
 */
import { join } from 'node:path';
import { KtsError } from '../../base/kts-error.ts';
import type { BrokerConfig } from '../../config/broker-config.ts';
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
} from '../../storage/file-names.ts';
import { isDiskError } from '../../storage/log/log-context.ts';
import { StoredMetadata } from './stored-metadata.ts';

/** Throws a KtsError if the node must not start. */
export function checkStoredState(config: BrokerConfig, files: Files): void {
  const metadata = unlessUnreadable(() => readMetadata(files, config.metadataLogDir));
  if (metadata === undefined) return;
  const error = unsupportedStateError(metadata);
  if (error !== null) throw error;
  if (!config.isBroker) return;
  // Apache Kafka creates this directory whenever it starts with tiered storage enabled.
  const wasTiered = config.logDirs.some((directory) =>
    unlessUnreadable(() => files.statSync(join(directory, REMOTE_INDEX_CACHE_DIRECTORY)) !== null),
  );
  if (!wasTiered && !metadata.topics.values().some(isTiered)) return;
  for (const directory of config.logDirs) {
    const name = unlessUnreadable(() => findTieredLog(files, directory, metadata, wasTiered));
    if (name === undefined) continue;
    throw new KtsError(
      `${join(directory, name)} belongs to a topic with tiered storage, which kts does not support. No file was changed.`,
      {
        hint: 'Run this node with Apache Kafka. To switch to kts, first move its tiered partitions to other brokers, or copy them to a topic without remote.storage.enable and delete them.',
      },
    );
  }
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

/**
 * A topic may have become tiered while kts hosted its replica, which is then complete and safe to open. If the metadata
 * log does not know a topic, for example because its disk was replaced, the files decide.
 */
function findTieredLog(
  files: Files,
  directory: string,
  { topics }: StoredMetadata,
  wasTiered: boolean,
): string | undefined {
  const logStartOffsets: OffsetCheckpoint =
    unlessUnreadable(() => readOffsetCheckpoint(files, join(directory, LOG_START_OFFSET_CHECKPOINT))) ?? new Map();
  return files.listSync(directory).find((name) => {
    const parsed = parsePartitionDirectory(name);
    if (parsed?.kind !== 'live' || files.statSync(join(directory, name))?.isDirectory !== true) return false;
    const overrides = topics.get(parsed.topic);
    const isOffloaded = () => startsBeforeSegments(files, join(directory, name), logStartOffsets.get(name));
    return overrides === undefined ? wasTiered && isOffloaded() : isTiered(overrides) && (wasTiered || isOffloaded());
  });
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
