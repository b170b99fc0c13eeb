/** The history of one group across snapshots. It has entries only for the partitions in which the group is behind. */
import type { Snapshot } from '../../../admin/cluster/snapshot.ts';
import { numberOf } from '../../../admin/completeness/gap.ts';
import { exactValue, gapsOf, lowerBound } from '../../../admin/completeness/measured.ts';
import { type GroupDelay, type PartitionDelay, partitionsInUse } from '../../../admin/groups/group-delays.ts';
import { isRebalancing } from '../../../admin/groups/partition-lag.ts';
import { partitionText } from '../../../admin/topics/partition-list.ts';
import { getOrCreate } from '../../../base/maps.ts';
import type { TopicPartition } from '../../../client/offsets.ts';
import { mayHaveMembers } from '../../../protocol/group-state.ts';
import { type Leap, leapTrends, type Move } from './leaps.ts';
import { type Pace, paceTrends, type Reading } from './pace-trends.ts';
import { NEVER, type PositionTrend, positionTrend, type Sighting, type Step } from './position-trends.ts';
import { type RebalanceTrend, rebalanceTrend } from './rebalance-trends.ts';
import { type Run, runTrend } from './run-trends.ts';

/** A group's longest pause is remembered for this many grace periods. */
const PAUSE_PERIODS = 60;

export interface GroupTrend {
  readonly group: GroupDelay;
  readonly topics: Snapshot['topics'];
  readonly positions: ReadonlyMap<string, PositionTrend>;
  /** The longest recent stall that outlasted the grace period, and that a member then ended with a commit. */
  readonly pause: { readonly ms: number; readonly atMs: number } | undefined;
  readonly rebalances: RebalanceTrend;
  readonly paces: ReadonlyMap<string, Pace>;
  readonly leaps: readonly Leap[];
  readonly run: Run;
  /** The number of topics in which the group has committed offsets. */
  readonly topicCount: number;
  /** The last commit of another offset within the grace period: by member, or by partition if that has no member. */
  readonly commits: ReadonlyMap<number | string | undefined, { readonly atMs: number; readonly intervalMs: number }>;
  /** Since when the group has had the same members with the same number of partitions. */
  readonly settledSinceMs: number;
}

export function groupTrend(
  group: GroupDelay,
  topics: Snapshot['topics'],
  before: GroupTrend | undefined,
  step: Step,
): GroupTrend {
  const { atMs, graceMs } = step;
  const hasMembers = mayHaveMembers(group);
  const hadMembers = before !== undefined && mayHaveMembers(before.group);
  const moves = before === undefined ? [] : movesOf(group, topics, before);
  const isBehind = (lowerBound(group.behindMs) ?? 0) >= graceMs;
  const run = runTrend(before?.run, { hasMembers, hadMembers, hasAdvanced: moves.length > 0, isBehind }, step);
  // A job that does its work and ends is not rebalancing, however often it runs.
  const hasFinished = !hasMembers && hadMembers && !isBehind && run.advances > 0;
  const rebalances = rebalanceTrend(group, hasFinished ? undefined : before?.rebalances, step);
  const sightings = sightingsOf(group, before, step);
  const short = new Set(moves.filter(fallsShort).map(({ delay }) => delay));
  const open = sightings.filter((sighting) => isOpen(sighting, startOf(topics, sighting.delay)));
  const busy = open.filter(({ delay }) => short.has(delay) && (exactValue(delay.behindMs) ?? graceMs) >= graceMs / 2);
  const members = {
    ids: rebalances.joinedAtMs,
    busy: new Set(busy.map(({ owner }) => owner)),
    hasStarted: hasMembers && !hadMembers,
  };
  const positions = new Map<string, PositionTrend>();
  for (const sighting of open) {
    const key = partitionText(sighting.delay);
    positions.set(key, positionTrend(sighting, before?.positions.get(key), members, step));
  }
  const readings = open.length === 0 ? [] : readingsOf(group, sightings, short);
  // Tools can reset only a group without members, and then move its offsets once.
  const isRunning = (hasMembers && hadMembers) || (group.protocolType === '' && run.advances > 2);
  const isSettled =
    !isRebalancing(group) &&
    !rebalances.haveMembersChanged &&
    group.members?.assigned.length === before?.group.members?.assigned.length;
  return {
    group,
    topics,
    positions,
    pause: before && longestPause(moves, before, rebalances, step),
    rebalances,
    paces: paceTrends(readings, step.outageMs > 0 ? undefined : before?.paces, step),
    leaps:
      before === undefined
        ? []
        : leapTrends(isRunning && group.type !== 'Share' ? moves : [], before.leaps, before.paces, step),
    run,
    topicCount: new Set(group.partitions.filter(({ committed }) => committed !== undefined).map(({ topic }) => topic))
      .size,
    commits: recentCommits(sightings, moves, before, step),
    settledSinceMs: isSettled ? (before?.settledSinceMs ?? atMs) : atMs,
  };
}

function startOf(topics: Snapshot['topics'], { topic, partition }: TopicPartition): number {
  return numberOf(topics.get(topic)?.partitions[partition]?.startOffset) ?? 0;
}

/** Building a string key for each partition would take most of a sample's time. */
function byPartition<Item extends TopicPartition>(items: readonly Item[]): Map<string, Item[]> {
  const byTopic = new Map<string, Item[]>();
  for (const item of items) getOrCreate(byTopic, item.topic, () => [])[item.partition] = item;
  return byTopic;
}

function movesOf({ partitions }: GroupDelay, topics: Snapshot['topics'], previous: GroupTrend): Move[] {
  const known = byPartition(previous.group.partitions);
  const moves: Move[] = [];
  for (const delay of partitions) {
    const before = known.get(delay.topic)?.[delay.partition];
    if (before === undefined || delay.committed === undefined || delay.committed === before.committed) continue;
    moves.push({ delay, before, start: startOf(topics, delay), earlierStart: startOf(previous.topics, delay) });
  }
  return moves;
}

function recentCommits(
  sightings: readonly Sighting[],
  moves: readonly Move[],
  before: GroupTrend | undefined,
  { atMs, graceMs }: Step,
) {
  const commits = new Map(before?.commits.entries().filter(([, last]) => atMs - last.atMs <= graceMs));
  const moved = new Set(moves.map(({ delay }) => delay));
  for (const { delay, owner } of sightings.filter(({ delay }) => moved.has(delay))) {
    const key = owner ?? partitionText(delay);
    commits.set(key, { atMs, intervalMs: atMs - (before?.commits.get(key)?.atMs ?? NEVER) });
  }
  return commits;
}

function fallsShort({ delay: { committed = 0 }, before }: Move): boolean {
  return committed > (before.committed ?? 0) && committed < (before.end ?? 0);
}

function longestPause(
  moves: readonly Move[],
  before: GroupTrend,
  { haveMembersChanged }: RebalanceTrend,
  { atMs, graceMs, outageMs }: Step,
): GroupTrend['pause'] {
  let pause = before.pause && atMs - before.pause.atMs <= PAUSE_PERIODS * graceMs ? before.pause : undefined;
  // Other members, or a reset, say nothing about the pace of these members.
  if (outageMs > 0 || haveMembersChanged) return pause;
  if (!before.positions.values().some(({ stalledMs }) => stalledMs >= graceMs)) return pause;
  for (const { delay } of moves) {
    const trend = before.positions.get(partitionText(delay));
    const hasResumed = trend?.owner !== undefined && (delay.committed ?? 0) > trend.offset;
    if (hasResumed && trend.stalledMs >= (pause?.ms ?? graceMs)) pause = { ms: trend.stalledMs, atMs };
  }
  return pause;
}

function offsetOf({ committed, end, lag }: PartitionDelay): number | undefined {
  if (lag.state === 'exact') return committed ?? end;
  if (lag.gaps.some(({ reason }) => reason === 'past-end')) return committed;
  return gapsOf(lag).find(({ reason }) => reason === 'no-committed-offset')?.fromOffset;
}

function sightingsOf(group: GroupDelay, before: GroupTrend | undefined, { atMs, graceMs }: Step): Sighting[] {
  const { assigned = [], idHashes = [] } = (isRebalancing(group) ? undefined : group.members) ?? {};
  const assignments = byPartition(assigned);
  const sightings: Sighting[] = [];
  for (const delay of partitionsInUse(group)) {
    const { topic, partition, end } = delay;
    const offset = offsetOf(delay);
    const assignment = assignments.get(topic)?.[partition];
    const owner = assignment && idHashes[assignment.member];
    if (offset !== undefined && end !== undefined) sightings.push({ delay, offset, end, owner });
  }
  if (assigned.length > 0 || before === undefined) return sightings;
  // A partition without an offset is listed only while it is assigned, which a crash loop interrupts.
  const listed = byPartition(sightings.map(({ delay }) => delay));
  for (const { delay, offset, end, assignedAtMs } of before.positions.values()) {
    if (delay.committed === undefined && atMs - assignedAtMs <= graceMs && !listed.get(delay.topic)?.[delay.partition])
      sightings.push({ delay, offset, end, owner: undefined });
  }
  return sightings;
}

export function lagOf({ delay, offset, end }: Sighting): number {
  return exactValue(delay.lag) ?? Math.max(0, end - offset);
}

/**
 * An offset that only markers and aborted records follow has no lag, and is not waiting for anything. An offset in a log
 * that retention has emptied has no lag either, but more than a marker before the start, it has lost records.
 */
function isOpen(sighting: Sighting, start: number): boolean {
  return lagOf(sighting) > 0 || sighting.offset > sighting.end || sighting.offset + 1 < start;
}

function readingsOf(group: GroupDelay, sightings: readonly Sighting[], short: ReadonlySet<PartitionDelay>): Reading[] {
  // The offsets of a topic that the members no longer read fall behind for ever.
  const held = sightings.filter(({ owner }) => owner !== undefined);
  return (held.length > 0 ? held : sightings).map((sighting) => {
    const { delay, owner, end } = sighting;
    const ageMs = exactValue(delay.behindMs);
    return {
      topic: delay.topic,
      owner: group.type === 'Share' ? undefined : owner,
      end,
      // The next record is a retry that is not due.
      lag: ageMs === 0 ? 0 : lagOf(sighting),
      ageMs: ageMs ?? 0,
      hasFallenShort: short.has(delay),
    };
  });
}
