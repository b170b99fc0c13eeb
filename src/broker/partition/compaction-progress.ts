/**
 * Tracks the offset that every assigned replica of a compacted partition has reached, below which the cleaner may remove
 * tombstones and transaction markers. The leader takes it from the followers' fetches and returns it in its responses.
 *
 * The offset is not stored: after a restart or a leader change it is 0 until every replica has fetched.
 */
import type { UnifiedLog } from '../../storage/log/unified-log.ts';
import type { RemoteReplica } from './remote-replica.ts';

interface ReplicatedPartition {
  readonly log: UnifiedLog;
  readonly isLeader: boolean;
  readonly leaderEpoch: number;
  readonly isr: readonly number[];
  readonly assigned: readonly number[];
  readonly followers: readonly RemoteReplica[];
}

export class CompactionProgress {
  readonly #partition: ReplicatedPartition;
  #reportedEnd = 0;
  #reportedEpoch = -1;

  constructor(partition: ReplicatedPartition) {
    this.#partition = partition;
  }

  get replicatedEnd(): number {
    const { log, isLeader, leaderEpoch, followers } = this.#partition;
    if (!isLeader) return this.#reportedEpoch === leaderEpoch ? this.#reportedEnd : 0;
    let end = log.highWatermark;
    for (const { logEndOffset } of followers) end = Math.min(end, logEndOffset);
    return Math.max(0, end);
  }

  /** Returns the leader's fields for a follower's fetch response, or null if the log has never been compacted. */
  forFollower(fetchOffset: number): { replicatedEnd: number; removedEnd: number } | null {
    const { tombstones, config } = this.#partition.log;
    const { removedEnd } = tombstones;
    if (removedEnd === 0 && !config.cleanupPolicy.compact) return null;
    return { replicatedEnd: this.replicatedEnd, removedEnd: fetchOffset < removedEnd ? removedEnd : -1 };
  }

  /** Kafka's leaders send no `replicatedEnd`. Their high watermark has the same meaning while all replicas are in sync. */
  follow(leader: { readonly replicatedEnd: number; readonly highWatermark: number }): void {
    const { log, leaderEpoch, isr, assigned } = this.#partition;
    if (leader.replicatedEnd < 0 && (isr.length < assigned.length || !log.config.cleanupPolicy.compact)) return;
    this.#reportedEnd = leader.replicatedEnd < 0 ? leader.highWatermark : leader.replicatedEnd;
    this.#reportedEpoch = leaderEpoch;
  }

  /** Returns the followers outside the ISR that hold back the cleaner, with the committed offsets that each may lack. */
  laggards(): { readonly brokerId: number; readonly offsets: number }[] {
    const { log, isLeader, followers } = this.#partition;
    if (!isLeader || !log.config.cleanupPolicy.compact) return [];
    return followers.flatMap(({ brokerId, logEndOffset, inMaximalIsr }) => {
      const offsets = log.highWatermark - Math.max(logEndOffset, log.logStartOffset);
      return offsets > 0 && !inMaximalIsr ? [{ brokerId, offsets }] : [];
    });
  }
}
