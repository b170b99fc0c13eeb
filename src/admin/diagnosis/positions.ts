/** Joins the committed offsets of groups with their logs and their trends. */
import type { TopicPartition } from '../../client/offsets.ts';
import type { PartitionSnapshot } from '../cluster/snapshot.ts';
import { exactValue } from '../completeness/measured.ts';
import { partitionText } from '../topics/partition-list.ts';
import type { Examination } from './examination.ts';
import { hasMembers, type PositionTrend } from './trends.ts';

/** A committed offset that is not at the end of its log. */
export interface OpenPosition extends TopicPartition {
  readonly group: string;
  readonly kind: 'consumer' | 'share' | 'streams';
  readonly hasMembers: boolean;
  readonly offset: number;
  readonly end: number;
  readonly lag: number;
  /** The age of the next record, or 0 if it is unknown. */
  readonly ageMs: number;
  readonly log: PartitionSnapshot;
  readonly trend: PositionTrend;
}

export function openPositions({ snapshot, trends }: Examination): OpenPosition[] {
  const positions: OpenPosition[] = [];
  for (const group of snapshot.groups.values()) {
    const known = trends.group(group.id)?.positions;
    if (!known?.size) continue;
    const kind = group.type === 'Share' ? 'share' : group.type === 'Streams' ? 'streams' : 'consumer';
    for (const delay of group.partitions) {
      const { topic, partition, committed: offset, end } = delay;
      const trend = known.get(partitionText(delay));
      const log = snapshot.topics.get(topic)?.partitions[partition];
      if (trend === undefined || trend.offset !== offset || end === undefined || log === undefined) continue;
      const [lag, ageMs] = [exactValue(delay.lag) ?? 0, exactValue(delay.behindMs) ?? 0];
      positions.push({
        group: group.id,
        kind,
        hasMembers: hasMembers(group),
        topic,
        partition,
        offset,
        end,
        lag,
        ageMs,
        log,
        trend,
      });
    }
  }
  return positions;
}

/** Makes one entry of the positions of a group in a topic. `worst` is the one with the highest `rankOf`. */
export function byGroupAndTopic(positions: readonly OpenPosition[], rankOf: (position: OpenPosition) => number) {
  return [...Map.groupBy(positions, ({ topic, group }) => `${topic}:${group}`)].map(([subject, all]) => {
    const worst = all.reduce((a, b) => (rankOf(b) > rankOf(a) ? b : a));
    const { group, kind, topic, partition, offset } = worst;
    return {
      subject,
      worst,
      all,
      evidence: { group, topic, partition, offset, partitionCount: all.length },
      target: { group, kind, topic },
    };
  });
}
