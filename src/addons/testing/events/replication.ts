/** Stops a follower's fetches while its broker stays alive, and ends the time for which its leader waits for it. */
import type { Partition } from '../../../broker/partition/partition.ts';
import { isInternalTopic } from '../../../coordinator/internal-topics.ts';
import type { TestNode } from '../nodes/test-node.ts';

/**
 * Takes the partitions from the broker's fetchers, and returns the function that gives them back. A response that is in
 * flight is discarded. Kafka's internal topics are still replicated, so that groups and transactions keep working.
 */
export function pauseReplication({ id, broker: { fetchers, services } }: TestNode): () => void {
  const { follow } = fetchers;
  const followed = () =>
    [...services.replicas.all()].filter(({ topic, leader }) => !isInternalTopic(topic) && leader >= 0 && leader !== id);
  // The broker calls `follow` again for each new partition and each new leader.
  fetchers.follow = (partition, ...leader) => {
    if (isInternalTopic(partition.topic)) follow.call(fetchers, partition, ...leader);
  };
  for (const partition of followed()) fetchers.unfollow(partition);
  return () => {
    fetchers.follow = follow;
    for (const partition of followed()) fetchers.follow(partition, partition.leader, partition.leaderEpoch);
  };
}

/**
 * Runs the leader's check as if `replica.lag.time.max.ms` had passed for the selected followers. A follower that has every
 * record stays in the ISR, as in Kafka. Returns true once the others have left it.
 */
export function expireLag(leader: Partition, isSelected: (broker: number) => boolean): boolean {
  const lagging = leader.followers.filter(
    ({ brokerId, logEndOffset }) =>
      isSelected(brokerId) && leader.isr.includes(brokerId) && logEndOffset !== leader.log.logEndOffset,
  );
  for (const follower of lagging) follower.lastCaughtUpMs = Number.NEGATIVE_INFINITY;
  leader.maybeShrinkIsr();
  return lagging.length === 0;
}
