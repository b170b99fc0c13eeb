/** What the rest of the broker needs from tiered storage, whose code only a broker that has a store loads. */
import type { FetchSlice } from '../../storage/log/fetch-slice.ts';
import type { TimestampedOffset } from '../../storage/log/offset-by-timestamp.ts';
import type { RemoteStart } from '../../storage/log/open-log-options.ts';
import type { LostRead } from '../../storage/remote/lost-reads.ts';
import type { ReadOptions } from '../../storage/segment/segment-read.ts';
import type { Partition } from './partition.ts';

export interface RestoredFollower {
  /** Whether the partition still follows the same leader in the same epoch. */
  isCurrent(): boolean;
  restart(start: RemoteStart): void;
}

/** Failures are logged, and thrown as KafkaErrors. */
export interface RemoteTier {
  /** Returns LOADING_SLICE until the records are in memory, and then wakes the partition's fetches. */
  read(partition: Partition, offset: number, maxBytes: number, options: ReadOptions): FetchSlice;
  /** Waits for committed records. */
  load(partition: Partition, offset: number, maxBytes: number): Promise<Buffer>;
  /** Searches the whole log for the first record with at least this timestamp, or with null for the largest one. */
  findOffset(partition: Partition, timestamp: number | null): Promise<TimestampedOffset | null>;
  /** Resolves to the offset after the last record in remote storage, or to null if the log has none there. */
  copiedEnd(partition: Partition): Promise<number | null>;
  /** Returns the reads that have found an object missing or corrupt, and have not succeeded since. */
  lostReads(partition: Partition): readonly LostRead[];
  /** Restarts a follower after the records that its leader has only in remote storage. Resolves to false on failure. */
  restore(partition: Partition, follower: RestoredFollower): Promise<boolean>;
  /**
   * Called when this broker is elected, except in a clean failover. Returns true if the log may lack records that are in
   * remote storage. The partition must then serve nothing until `lead` is called, in the same leader epoch.
   */
  recoverLeader(partition: Partition, isUnclean: boolean, lead: () => void): boolean;
}

/** Reads records for a consumer, wherever they are. */
export function readRecords(partition: Partition, offset: number, maxBytes: number, options: ReadOptions): FetchSlice {
  const { log } = partition;
  const tier = offset < log.localStartOffset && offset >= log.logStartOffset ? partition.tier : null;
  return tier === null ? log.read(offset, maxBytes, options) : tier.read(partition, offset, maxBytes, options);
}
