/** The information about a log that is known before its directory is read. */
import type { Uuid } from '../../base/uuid.ts';
import type { EpochEntry } from './leader-epoch-cache.ts';
import type { LogConfig } from './log-config.ts';

export interface OpenLogOptions {
  /** The partition directory, which is created if it is missing. */
  readonly path: string;
  /** The id of the log directory that contains the partition. */
  readonly directoryId?: Uuid;
  readonly topic: string;
  readonly partition: number;
  /** Null for a log found on disk, in which case any topic id in `partition.metadata` is accepted. */
  readonly topicId: Uuid | null;
  readonly config: LogConfig;
  /** Whether the last shutdown was clean, in which case indexes and snapshots are trusted. */
  readonly clean: boolean;
  /** Everything below this offset is known to be durable. */
  readonly recoveryPoint: number;
  /** The checkpointed log start offset, or 0 if there is none. */
  readonly logStartOffset: number;
  readonly highWatermark?: number | undefined;
  /** Whether the log has a cleaner checkpoint. During start-up, `config` holds only the broker's defaults. */
  readonly wasCleaned?: boolean;
  /** The log's line of the segment checkpoint, if it has one. */
  readonly listed?: ListedLog | undefined;
  /** The start in that line, which is also known if a full disk has kept the checkpoint from being updated. */
  readonly listedStart?: number | undefined;
  /** The checkpointed recovery point, if `recoveryPoint` was lowered because files had been restored. */
  readonly checkpointedEnd?: number;
  /** If true, the records before the first segment are tracked elsewhere, so their absence is not a gap. */
  readonly startsAnywhere?: boolean;
}

export interface ListedLog {
  /** The leader epoch of the last durable record. */
  readonly epoch: number;
  /** See `LogGaps.toleratedEnd`. */
  readonly toleratedEnd: number;
  /** The base offset of the first segment. */
  readonly startOffset: number;
  /** The inactive segments, each with the base offset of the next segment. */
  readonly segments: readonly { readonly baseOffset: number; readonly size: number; readonly endOffset: number }[];
  /**
   * The size of the remaining segments, if the list ends at a gap that `endOfUncleanedSegment` has found. A log with a gap
   * takes no records, so any other size means that this line is stale.
   */
  readonly distrustedSize: number | null;
}

/** The state of a tiered log at its first local offset, which its local records cannot provide. */
export interface RemoteStart {
  readonly logStartOffset: number;
  readonly localStartOffset: number;
  readonly epochs: readonly EpochEntry[];
  /** The content of a producer snapshot. */
  readonly snapshot: Uint8Array;
  /** The batches that the snapshot omits, as `encodeDeletedBatches` returns them. */
  readonly recentBatches?: Uint8Array | null;
}
