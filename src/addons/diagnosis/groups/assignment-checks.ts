/** Checks that the topics to which a group subscribes exist, and that each of their partitions has a reader. */
import type { PartitionSnapshot } from '../../../admin/cluster/snapshot.ts';
import { numberOf } from '../../../admin/completeness/gap.ts';
import { MAX_PLACES } from '../../../admin/completeness/gap-summary.ts';
import type { Measured } from '../../../admin/completeness/measured.ts';
import type { GroupDelay } from '../../../admin/groups/group-delays.ts';
import { partitionLag } from '../../../admin/groups/partition-lag.ts';
import { isCopyGroup } from '../../../admin/records/copy/progress.ts';
import { partitionText } from '../../../admin/topics/partition-list.ts';
import type { GroupMembers } from '../../../client/admin/groups.ts';
import { partitionKey } from '../../../client/offsets.ts';
import { mayHaveMembers } from '../../../protocol/group-state.ts';
import type { Examination } from '../examination.ts';
import type { PossibleCause } from '../finding.ts';
import type { GroupTrend } from './group-trends.ts';
import { isToolGroup, lagEvidence } from './positions.ts';

export async function checkAssignments(exam: Examination): Promise<void> {
  const { snapshot, trends, graceMs } = exam;
  const { baseline } = trends;
  if (baseline === undefined) return;
  const unlisted = new Map<string, string[]>();
  for (const group of snapshot.groups.values()) {
    const { id, members } = group;
    const trend = trends.group(id);
    if (trend === undefined || isCopyGroup(id) || snapshot.atMs - trend.settledSinceMs < graceMs) continue;
    if (!mayHaveMembers(group)) checkSelfAssigned(exam, trend);
    if (!members?.profiles?.length) continue;
    const topics = new Set([
      ...members.profiles.flatMap((profile) => profile.topics ?? []),
      ...members.assigned.map(({ topic }) => topic),
    ]);
    const absent = [...topics].filter((topic) => !snapshot.topics.has(topic) && !baseline.topics.has(topic));
    if (absent.length > 0) unlisted.set(id, absent.filter(snapshot.mayView));
    if (topics.size === 0) reportMissing(exam, id, []);
    // A streams group assigns nothing while a source topic is missing.
    else if (group.state === 'Stable' || absent.length === 0) checkCoverage(exam, group, members, topics);
  }
  // ACLs hide topics from a listing too.
  const isMissing = await exam.lookUp('isTopicMissing', null, [...unlisted.values()].flat(), String);
  for (const [group, topics] of unlisted) {
    const missing = topics.filter((topic) => isMissing.get(topic));
    if (missing.length > 0) reportMissing(exam, group, missing);
  }
}

function reportMissing(exam: Examination, group: string, topics: readonly string[]): void {
  exam.report(
    { cause: 'subscription-missing', group, topics: topics.slice(0, MAX_PLACES), topicCount: topics.length },
    {
      subject: group,
      severity: isToolGroup(group) ? 'notice' : 'warning',
      link: { to: 'group', group },
      actions: [{ action: 'fix-subscription', group }],
    },
  );
}

/** The partitions that have existed for the grace period. */
function oldPartitions({ snapshot, trends }: Examination, topic: string): readonly PartitionSnapshot[] {
  const count = trends.baseline?.topics.get(topic)?.partitions.length ?? 0;
  return snapshot.topics.get(topic)?.partitions.slice(0, count) ?? [];
}

function checkCoverage(
  exam: Examination,
  group: GroupDelay,
  { profiles = [], assigned }: GroupMembers,
  topics: ReadonlySet<string>,
): void {
  const subscriptions = profiles.map((profile) =>
    group.type === 'Classic' && profile.topics?.length ? new Set(profile.topics) : undefined,
  );
  // Some clients assign the leader's topics to all members, which ignore the topics that they did not subscribe to.
  const read = Map.groupBy(
    assigned.filter(({ topic, member }) => subscriptions[member]?.has(topic) !== false),
    ({ topic }) => topic,
  );
  const lagOf = lagsOf(group);
  for (const topic of topics) {
    const held = new Set(read.get(topic)?.map(({ partition }) => partition));
    const unread = oldPartitions(exam, topic).filter(({ partition, leader }) => leader >= 0 && !held.has(partition));
    if (unread.length === 0) continue;
    const causes: PossibleCause[] = [];
    if (subscriptions.some((subscription) => subscription?.has(topic) === false))
      causes.push('different-subscriptions');
    if (unread[0]?.partition === held.size && (held.size > 0 || causes.length === 0)) causes.push('added-partitions');
    if (causes.length === 0 || (held.size === 0 && causes[0] === 'added-partitions')) causes.push('faulty-assignor');
    reportUnassigned(exam, { group: group.id, topic, unread, lagOf, causes, mayBeIntended: false });
  }
}

/** Consumers that assign partitions themselves show only in their commits. */
function checkSelfAssigned(exam: Examination, { group, commits, positions }: GroupTrend): void {
  const { graceMs } = exam;
  const { atMs } = exam.snapshot;
  if (group.protocolType !== '' || commits.size === 0) return;
  const lagOf = lagsOf(group);
  for (const [topic, delays] of Map.groupBy(group.partitions, ({ topic }) => topic)) {
    const commitsOften = delays.some((delay) => {
      const last = commits.get(partitionText(delay));
      return last !== undefined && Math.max(last.intervalMs, atMs - last.atMs) <= 0.6 * graceMs;
    });
    if (!commitsOften) continue;
    const isBusy = delays.some(
      (delay) => atMs - (positions.get(partitionText(delay))?.busyAtMs ?? -Infinity) <= graceMs,
    );
    const read = delays.filter((delay) => atMs - (positions.get(partitionText(delay))?.sinceMs ?? atMs) < graceMs);
    const held = new Set(read.map(({ partition }) => partition));
    const earlier = exam.trends.baseline?.topics.get(topic)?.partitions;
    const unread = oldPartitions(exam, topic).filter(({ partition, highWatermark }) => {
      const start = numberOf(earlier?.[partition]?.startOffset) ?? 0;
      const earlierEnd = numberOf(earlier?.[partition]?.highWatermark) ?? 0;
      return !held.has(partition) && earlierEnd > start && (numberOf(highWatermark) ?? 0) > earlierEnd;
    });
    if (isBusy || held.size === 0 || unread.length === 0) continue;
    // A consumer may be meant to read one partition. Added partitions follow those that it reads.
    const mayBeIntended =
      read.length === delays.length && (held.size === 1 || read.some(({ partition }) => partition >= held.size));
    reportUnassigned(exam, { group: group.id, topic, unread, lagOf, causes: ['manual-assignment'], mayBeIntended });
  }
}

/** Without a committed offset, the records of a partition are an upper bound of its lag. */
function lagsOf({ id, partitions }: GroupDelay): (topic: string, log: PartitionSnapshot) => Measured {
  let lags: Map<string, Measured> | undefined;
  return (topic, { partition, startOffset, highWatermark }) => {
    lags ??= new Map(partitions.map((delay) => [partitionText(delay), delay.lag]));
    const lag = lags.get(partitionKey(topic, partition));
    if (lag?.state === 'exact') return lag;
    return partitionLag(
      id,
      { topic, partition, offset: undefined },
      numberOf(startOffset) ?? 0,
      numberOf(highWatermark) ?? 0,
    );
  };
}

interface Unassigned {
  readonly group: string;
  readonly topic: string;
  readonly unread: readonly PartitionSnapshot[];
  readonly lagOf: ReturnType<typeof lagsOf>;
  readonly causes: readonly PossibleCause[];
  readonly mayBeIntended: boolean;
}

function reportUnassigned(exam: Examination, { group, topic, unread, lagOf, causes, mayBeIntended }: Unassigned): void {
  const { lag, lagAtLeast } = lagEvidence(unread.map((log) => lagOf(topic, log)));
  exam.report(
    {
      cause: 'partitions-unassigned',
      group,
      topic,
      partition: unread[0]?.partition ?? 0,
      partitionCount: unread.length,
      lag,
      lagAtLeast,
    },
    {
      subject: `${topic}:${group}`,
      severity: lag > 0 && !mayBeIntended ? 'warning' : 'notice',
      link: { to: 'group', group },
      possibleCauses: causes,
      actions: [{ action: 'fix-assignment', group }],
    },
  );
}
