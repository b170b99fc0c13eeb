/** Follows an acknowledged record through the replicas' logs. Its offset and its leader epoch identify it. */
import type { UnifiedLog } from '../../../storage/log/unified-log.ts';
import { replicasOf, viewRecords } from '../../testing/inspection/replicas.ts';
import type { PartitionName } from '../../testing/inspection/view-types.ts';
import type { TestNodes } from '../../testing/nodes/test-nodes.ts';
import type { Fate } from '../action-types.ts';

function epochAt(log: UnifiedLog, offset: number): number | undefined {
  if (offset < log.logStartOffset || offset >= log.logEndOffset) return undefined;
  return log.leaderEpochCache.entries.findLast(({ startOffset }) => startOffset <= offset)?.epoch;
}

function isCompacted(nodes: TestNodes, log: UnifiedLog, offset: number): boolean {
  const isInClosedSegment = offset < (log.segments.at(-1)?.baseOffset ?? 0);
  return isInClosedSegment && viewRecords(nodes, log, offset, offset + 1).length === 0;
}

/** Call this when the acknowledgement arrives. The returned function reads the record's current fate. */
export function followRecord(nodes: TestNodes, name: PartitionName, offset: number): () => Fate {
  const logsOf = () => replicasOf(nodes, name).map(({ replica }) => replica.log);
  const topicId = nodes.image.topics.byName(name.topic)?.id;
  // A former leader may hold another record at this offset, from an earlier epoch.
  const epoch = Math.max(...logsOf().map((log) => epochAt(log, offset) ?? -1));
  let fate: Fate = 'replicated';

  function read(): Fate {
    const assigned = topicId && nodes.image.topics.byId(topicId)?.partitions[name.partition]?.replicas;
    if (!assigned) return 'deleted';
    const logs = logsOf();
    const holders = logs.filter((log) => epochAt(log, offset) === epoch);
    if (logs.some((log) => offset < log.logStartOffset)) return 'deleted';
    // A broker that is still loading its logs may have the record.
    if (holders.length === 0) return logs.length < assigned.length ? fate : 'lost';
    if (holders.every((log) => isCompacted(nodes, log, offset))) return 'compacted';
    return holders.length < assigned.length ? holders.length : 'replicated';
  }

  return () => {
    // A record that is gone keeps the first cause, even after retention has passed its offset.
    if (fate === 'replicated' || typeof fate === 'number') fate = read();
    return fate;
  };
}
