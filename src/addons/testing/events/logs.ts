/** Runs retention and compaction now. Both work on whole segments, so by default the active ones are closed first. */

import type { Partition } from '../../../broker/partition/partition.ts';
import { followOffsets } from '../../../broker/partition/partition-follower.ts';
import type { UnifiedLog } from '../../../storage/log/unified-log.ts';
import type { RetainedRange } from '../api/cluster-types.ts';
import { stateError } from '../errors.ts';
import type { TestNode } from '../nodes/test-node.ts';
import { NotYet, type TestNodes } from '../nodes/test-nodes.ts';
import { leaderOf } from './leaders.ts';

interface Replica {
  readonly node: TestNode;
  readonly partition: Partition;
  readonly log: UnifiedLog;
  readonly isLeader: boolean;
}

/** Returns the replicas on the connected brokers. Followers may continue to show old records for a moment. */
function replicasOf(nodes: TestNodes, topic: string, policy?: 'compact' | 'delete'): Replica[] {
  const { partitions } = nodes.topic(topic);
  const replicas = nodes.connected.flatMap((node) =>
    node.broker.services.replicas
      .partitionsOf(topic)
      .map((partition) => ({ node, partition, log: partition.log, isLeader: partition.isLeader })),
  );
  for (const { partitionId: partition } of partitions) {
    if (replicas.some(({ log, isLeader }) => isLeader && log.partition === partition)) continue;
    throw stateError(
      `broker ${leaderOf(nodes, { topic, partition })}, the leader of ${topic}-${partition}, is not available`,
    );
  }
  if (policy !== undefined && replicas.some(({ log }) => !log.config.cleanupPolicy[policy])) {
    throw stateError(`topic '${topic}' needs the config cleanup.policy=${policy} for this operation`);
  }
  return replicas;
}

export function rollSegments(nodes: TestNodes, topic: string): void {
  for (const { log } of replicasOf(nodes, topic)) {
    log.finishWrites();
    if ((log.segments.at(-1)?.size ?? 0) > 0) log.roll();
  }
}

export async function runRetention(nodes: TestNodes, topic: string, { rolls = true } = {}): Promise<RetainedRange[]> {
  await nodes.published();
  const replicas = replicasOf(nodes, topic, 'delete');
  if (rolls) rollSegments(nodes, topic);
  await nodes.until(`the retention of '${topic}'`, () => {
    const isBusy = ({ node, log }: Replica) => log.isDeleting || node.broker.services.logs.cleaner.isCleaning(log);
    return !replicas.some(isBusy) || new NotYet('an earlier deletion or a compaction is still running');
  });
  for (const { log } of replicas) log.deleteOldSegments();
  return replicas
    .filter(({ isLeader }) => isLeader)
    .map(({ log }) => ({ partition: log.partition, startOffset: log.logStartOffset, endOffset: log.highWatermark }))
    .sort((a, b) => a.partition - b.partition);
}

export async function runCompaction(nodes: TestNodes, topic: string, { rolls = true } = {}): Promise<void> {
  await nodes.published();
  const replicas = replicasOf(nodes, topic, 'compact');
  if (rolls) rollSegments(nodes, topic);
  // A follower compacts only up to its high watermark, which would cover the rolled segment only after its next fetch.
  const leaders = new Map(replicas.flatMap(({ log, isLeader }) => (isLeader ? [[log.partition, log]] : [])));
  for (const { node, partition, log } of replicas) {
    const isInSync = nodes.partition(topic, log.partition).isr.includes(node.id);
    const highWatermark = leaders.get(log.partition)?.highWatermark ?? 0;
    if (rolls && isInSync) followOffsets(partition, { highWatermark, logStartOffset: log.logStartOffset });
    node.broker.services.logs.cleaner.request([log]);
  }
  await nodes.until(`the compaction of '${topic}'`, () => {
    const pending = replicas.find(({ node, log }) => node.broker.services.logs.cleaner.isRequested(log));
    if (pending === undefined) return true;
    // The cleaner misses a request that arrives between its scan and its sleep.
    pending.node.broker.services.logs.cleaner.request([]);
    return new NotYet(`broker ${pending.node.id} has not finished ${pending.log.name}; check log.cleaner.enable`);
  });
}
