/** The options and results of restoring topics from the store of tiered storage. */
import type { RestoreOptions } from '../types.ts';

type SharedOption = 'topics' | 'excludeTopics' | 'rename' | 'prefix' | 'resume' | 'dryRun';

/** A topic in the result of `listTieredTopics`. */
export interface StoredTieredTopic {
  /** The topic name. */
  readonly name: string;
  /** A topic that was recreated has an entry for each id. */
  readonly topicId: string;
  /** The folder of its cluster within the store. It is empty, or ends with a slash. */
  readonly folder: string;
  /** The highest partition that has a segment, plus one. */
  readonly partitions: number;
  /** The number of segments, including overlapping ones. */
  readonly segments: number;
  /** The size of those segments. */
  readonly bytes: number;
  /** The time at which the last segments were uploaded, or null if no manifest can be read. */
  readonly lastUploadMs: number | null;
}

/** The options of `restoreTieredTopics`. */
export interface TieredRestoreOptions
  extends Pick<RestoreOptions, SharedOption | 'signal' | 'onWarning' | 'onProgress'> {
  /** The `kts.remote.storage.url` of the lost cluster. */
  readonly store: string;
  /** Chooses among topics with the same name. */
  readonly topicIds?: readonly string[] | undefined;
  /** Ignores the segments that were uploaded at or after this time. */
  readonly uploadedBeforeMs?: number | undefined;
  /** The partition count of the new topics. Defaults to the count that the segments imply. */
  readonly partitions?: number | undefined;
  /** Defaults to the cluster's `default.replication.factor`. */
  readonly replicationFactor?: number | undefined;
  /** Configs for the new topics, which otherwise keep their records forever. */
  readonly configs?: Readonly<Record<string, string>> | undefined;
}

/** A partition in the result of `restoreTieredTopics`. */
export interface RestoredTieredPartition {
  /** The name in the cluster. */
  readonly topic: string;
  /** The name in the store. */
  readonly source: string;
  /** The partition number. */
  readonly partition: number;
  /** The number of restored records, whose new offsets start at 0. */
  readonly records: number;
  /** The first original offset that was read, or null if none was. */
  readonly firstOffset: number | null;
  /** The last original offset that was read, or null if none was. */
  readonly lastOffset: number | null;
  /** The largest timestamp that was read, or null if there is none. */
  readonly newestMs: number | null;
}

/** The result of `restoreTieredTopics`. */
export interface TieredRestoreResult {
  /** The partitions of all restored topics. */
  readonly partitions: readonly RestoredTieredPartition[];
  /** The records that an earlier attempt had written. */
  readonly resumedRecords: number;
  /** One line for each part of the store that could not be restored. */
  readonly missing: readonly string[];
  /** Includes what tiered storage never holds. */
  readonly warnings: readonly string[];
}
