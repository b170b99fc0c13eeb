/** Joins the committed offsets of groups with their logs and their trends. */
import type { PartitionSnapshot } from '../../../admin/cluster/snapshot.ts';
import { exactValue, gapsOf, lowerBound, type Measured, sumOf } from '../../../admin/completeness/measured.ts';
import { lagRange } from '../../../admin/groups/partition-lag.ts';
import { isCopyGroup } from '../../../admin/records/copy/progress.ts';
import type { TopicPartition } from '../../../client/offsets.ts';
import { mayHaveMembers } from '../../../protocol/group-state.ts';
import type { Lag, Member, Position } from '../evidence.ts';
import type { Examination } from '../examination.ts';
import { type GroupTrend, lagOf } from './group-trends.ts';
import type { PositionTrend } from './position-trends.ts';

/** The longest that a slow group may pause, in grace periods. */
const SLOW_PERIODS = 10;
/** A sink connector commits once per `offset.flush.interval.ms`, which is a minute by default. */
const CONNECT_PAUSE_MS = 60_000;

/** By default, a share group gives up on a record after five deliveries of 30 seconds each. */
const REDELIVERY_MS = 180_000;

/** An offset that has records after it, or is outside its log. */
export interface OpenPosition extends TopicPartition {
  readonly group: string;
  readonly kind: 'consumer' | 'share' | 'streams';
  readonly hasMembers: boolean;
  readonly member: Member | null;
  /** False if the partition is assigned to a member that has not subscribed to its topic. */
  readonly isSubscribed: boolean;
  /** If not, `offset` is the start of the log, and `lag` an upper bound. */
  readonly isCommitted: boolean;
  readonly offset: number;
  readonly end: number;
  readonly lag: number;
  /** The age of the next record, or 0 if it is unknown. */
  readonly ageMs: number;
  /** The leader returned an error instead of the next record when its age was looked up. */
  readonly isUnreadable: boolean;
  readonly log: PartitionSnapshot;
  readonly trend: PositionTrend;
  readonly groupTrend: GroupTrend;
  /** How long the offset may stay the same before the group counts as stalled. */
  readonly maxStallMs: number;
}

/** No consumer returns to a group that a tool has generated. */
export function isToolGroup(id: string): boolean {
  return /^(?:console|perf)-consumer-\d+$/.test(id) || isCopyGroup(id);
}

function membersOf({ group: { members, type } }: GroupTrend) {
  return new Map(
    members?.profiles?.map(({ topics, ...member }, at) => [
      members.idHashes[at],
      { member, topics: type === 'Classic' && topics?.length ? new Set(topics) : undefined },
    ]),
  );
}

export function openPositions({ snapshot, trends, graceMs }: Examination): OpenPosition[] {
  const positions: OpenPosition[] = [];
  for (const group of snapshot.groups.values()) {
    const groupTrend = trends.group(group.id);
    // A copy stores the offsets of its source under the name of its target.
    if (!groupTrend?.positions.size || isCopyGroup(group.id)) continue;
    const usualMs = Math.max(
      graceMs,
      Math.min(2 * (groupTrend.pause?.ms ?? 0), SLOW_PERIODS * graceMs),
      group.id.startsWith('connect-') ? 2 * CONNECT_PAUSE_MS : 0,
    );
    const kind = group.type === 'Share' ? 'share' : group.type === 'Streams' ? 'streams' : 'consumer';
    const members = membersOf(groupTrend);
    for (const trend of groupTrend.positions.values()) {
      const { delay, offset, end } = trend;
      const { topic, partition } = delay;
      const log = snapshot.topics.get(topic)?.partitions[partition];
      if (log === undefined) continue;
      const { member = null, topics } = members.get(trend.owner) ?? {};
      const lag = lagOf(trend);
      // A member works through a backlog one partition at a time.
      const isWaitingItsTurn = snapshot.atMs - trend.busyAtMs <= usualMs;
      const isRedelivering = kind === 'share' && lag < (end - offset) / 2;
      positions.push({
        group: group.id,
        kind,
        hasMembers: mayHaveMembers(group),
        member,
        isSubscribed: topics?.has(topic) ?? true,
        isCommitted: delay.committed !== undefined,
        topic,
        partition,
        offset,
        end,
        lag,
        ageMs: exactValue(delay.behindMs) ?? 0,
        isUnreadable: [...gapsOf(delay.behindMs)].some(({ reason }) => reason === 'unreadable'),
        log,
        trend,
        groupTrend,
        maxStallMs: Math.max(
          usualMs,
          isWaitingItsTurn ? SLOW_PERIODS * graceMs : 0,
          isRedelivering ? REDELIVERY_MS : 0,
        ),
      });
    }
  }
  return positions;
}

export function lagEvidence(lags: readonly Measured[]): Lag {
  const range = lagRange(lags);
  return range === undefined ? { lag: lowerBound(sumOf(lags)) ?? 0 } : { lag: range.atMost, lagAtLeast: range.atLeast };
}

/** The positions of a group in a topic. */
export interface TopicPositions<One extends OpenPosition = OpenPosition> extends Lag {
  readonly subject: string;
  readonly worst: One;
  readonly all: readonly One[];
  readonly evidence: Position;
  readonly target: Pick<OpenPosition, 'group' | 'kind' | 'topic'>;
}

export function subjectOf({ topic, group }: Pick<OpenPosition, 'topic' | 'group'>): string {
  return `${topic}:${group}`;
}

/** `worst` is the position with the highest `rankOf`. */
export function byGroupAndTopic<One extends OpenPosition>(
  positions: readonly One[],
  rankOf: (position: One) => number,
): TopicPositions<One>[] {
  return [...Map.groupBy(positions, subjectOf)].map(([subject, all]) => {
    const worst = all.reduce((a, b) => (rankOf(b) > rankOf(a) ? b : a));
    const { group, kind, topic, partition, offset } = worst;
    return {
      subject,
      worst,
      all,
      ...lagEvidence(all.map(({ trend }) => trend.delay.lag)),
      evidence: { group, topic, partition, offset, partitionCount: all.length },
      target: { group, kind, topic },
    };
  });
}
