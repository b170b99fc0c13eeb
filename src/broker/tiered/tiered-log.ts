/** A hosted partition together with its remote segments. Its log and its segments may be replaced at any `await`. */
import type { UnifiedLog } from '../../storage/log/unified-log.ts';
import type { RemoteSegments, TopicIdPartition } from '../../storage/remote/remote-segments.ts';
import type { Partition } from '../partition/partition.ts';
import type { TieredContext } from './context.ts';

export class TieredLog {
  readonly context: TieredContext;
  readonly partition: Partition;
  readonly owner: TopicIdPartition;

  constructor(context: TieredContext, partition: Partition) {
    this.context = context;
    this.partition = partition;
    this.owner = { topic: partition.topic, topicId: partition.log.topicId, partition: partition.id };
  }

  get log(): UnifiedLog {
    return this.partition.log;
  }

  get segments(): RemoteSegments {
    return this.context.metadata.segmentsOf(this.owner);
  }

  get isActive(): boolean {
    return !this.context.isStopped() && !this.partition.isClosed && this.log.config.isTiered;
  }

  get isLeading(): boolean {
    return this.isActive && this.partition.isLeader;
  }

  /** The first local offset that may have a record. There is none before the first leader epoch. */
  get firstLocalOffset(): number {
    const { localStartOffset, leaderEpochCache } = this.log;
    return Math.max(localStartOffset, leaderEpochCache.earliest?.startOffset ?? 0);
  }

  /** Returns the first local offset that has no copy. The search ends at `limit`. */
  copiedEnd(limit?: number): number {
    return this.segments.copiedEnd(this.firstLocalOffset, this.log.leaderEpochCache, limit);
  }
}
