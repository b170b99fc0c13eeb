/**
 * Kafka's naming scheme under `log.dirs`: segment files are named by base offset, and partition directories by topic
 * and partition, with suffixes for deleted, stray and future logs.
 */
import { join, sep } from 'node:path';

export const LOG_SUFFIX = '.log';
export const INDEX_SUFFIX = '.index';
export const TIME_INDEX_SUFFIX = '.timeindex';
export const TXN_INDEX_SUFFIX = '.txnindex';
export const SNAPSHOT_SUFFIX = '.snapshot';
export const DELETED_SUFFIX = '.deleted';
export const CLEANED_SUFFIX = '.cleaned';
export const SWAP_SUFFIX = '.swap';

export const LEADER_EPOCH_CHECKPOINT = 'leader-epoch-checkpoint';
export const PARTITION_METADATA = 'partition.metadata';
export const RECOVERY_POINT_CHECKPOINT = 'recovery-point-offset-checkpoint';
export const LOG_START_OFFSET_CHECKPOINT = 'log-start-offset-checkpoint';
export const CLEANER_OFFSET_CHECKPOINT = 'cleaner-offset-checkpoint';
export const HIGH_WATERMARK_CHECKPOINT = 'replication-offset-checkpoint';
export const CLEAN_SHUTDOWN_FILE = '.kafka_cleanshutdown';
/** A kts-specific file, which Apache Kafka ignores. */
export const TRANSACTION_INDEX_MARK = '.kts_transaction_indexes';
/** A kts-specific file in a log directory. */
export const ISR_CHECKPOINT = '.kts_isr_checkpoint';
export const PRODUCER_ID_CHECKPOINT = '.kts_producer_id_checkpoint';
/** A kts-specific file in a log directory. */
export const SEGMENT_CHECKPOINT = '.kts_segment_checkpoint';
/** A kts-specific file in the directory of a compacted partition. */
export const TOMBSTONE_CHECKPOINT = '.kts_tombstone_checkpoint';
/** A kts-specific file in the directory of a partition whose recent batches were deleted. */
export const PRODUCER_HISTORY = '.kts_producer_history';
/** A kts-specific file that lists the added brokers whose directories are inside a log directory. */
export const ADDED_BROKERS_FILE: string = '.kts_added_brokers';
export const META_PROPERTIES = 'meta.properties';
export const LOCK_FILE = '.lock';
export const METADATA_TOPIC_DIRECTORY = '__cluster_metadata-0';
export const REMOTE_INDEX_CACHE_DIRECTORY = 'remote-log-index-cache';
/** Names the store that kts has checked for a log directory. Kafka ignores the file. */
export const REMOTE_STORE_FILE = '.kts_remote_storage';

/** The number of digits with which the name of a segment's file begins. */
export const OFFSET_NAME_LENGTH = 20;
/** Kafka's limit on the length of a directory name. */
const MAX_NAME_LENGTH = 255;

/** Like `join` for a normalized directory and a plain name, without the cost of normalizing them again. */
export function childPath(directory: string, name: string): string {
  return directory + sep + name;
}

export function offsetName(baseOffset: number): string {
  return String(baseOffset).padStart(OFFSET_NAME_LENGTH, '0');
}

/** Parses the offset from a name such as `00000000000000000123.log`. Returns -1 for any other name. */
export function offsetOfName(name: string, suffix: string): number {
  if (name.length !== OFFSET_NAME_LENGTH + suffix.length || !name.endsWith(suffix)) return -1;
  const digits = name.slice(0, OFFSET_NAME_LENGTH);
  if (!/^\d{20}$/.test(digits)) return -1;
  const offset = Number(digits);
  return Number.isSafeInteger(offset) ? offset : -1;
}

export interface PartitionDirectoryName {
  readonly topic: string;
  readonly partition: number;
  readonly kind: 'live' | 'delete' | 'future' | 'stray';
}

const MARKED = /^(.+)\.([0-9a-f]{32})-(delete|future|stray)$/;
const LIVE = /^(.+)-(\d{1,10})$/;

/** Returns null if the name is not a valid partition directory name. */
export function parsePartitionDirectory(name: string): PartitionDirectoryName | null {
  const marked = MARKED.exec(name);
  const live = LIVE.exec(marked?.[1] ?? name);
  if (live === null) return null;
  const partition = Number(live[2]);
  if (partition > 0x7fffffff) return null;
  return {
    topic: live[1] as string,
    partition,
    kind: marked === null ? 'live' : (marked[3] as 'delete' | 'future' | 'stray'),
  };
}

export function partitionDirectory(topic: string, partition: number): string {
  return `${topic}-${partition}`;
}

/** Returns a name such as `topic-0.<32 hex>-delete`, truncating the topic to stay within file system limits. */
export function markedPartitionDirectory(
  topic: string,
  partition: number,
  kind: 'delete' | 'future' | 'stray',
  uniqueHex: string,
): string {
  const suffix = `-${partition}.${uniqueHex}-${kind}`;
  return topic.slice(0, Math.max(1, MAX_NAME_LENGTH - suffix.length)) + suffix;
}

/** Start-up finds a future log's partition by its directory name, so that name must hold the whole topic name. */
export function canNameFutureLog(topic: string, partition: number): boolean {
  const uniqueHex = '0'.repeat(32);
  return `${partitionDirectory(topic, partition)}.${uniqueHex}-future`.length <= MAX_NAME_LENGTH;
}

/** An added broker's directory is inside its node's, because that may be the only directory on its disk or volume. */
export function addedDirectory(directory: string, brokerId: number): string {
  return join(directory, `broker.${brokerId}`);
}

export function isAddedDirectory(name: string): boolean {
  return /^broker\.\d+$/.test(name);
}
