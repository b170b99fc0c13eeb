/**
 * What a diagnosis remembers of earlier snapshots: how long each state has lasted. A state that is missing from a
 * snapshot is forgotten, so the memory does not grow with time.
 */
import { partitionKey } from '../../client/offsets.ts';
import { quorumLeader } from '../cluster/quorum-watch.ts';
import type { Snapshot } from '../cluster/snapshot.ts';
import { exactValue } from '../completeness/measured.ts';
import type { GroupDelay, PartitionDelay } from '../groups/group-delays.ts';
import { isRebalancing } from '../groups/partition-lag.ts';
import { leaderShares, outlier, replicaShares } from './shares.ts';

/** Rebalances are counted over this many grace periods. */
const REBALANCE_PERIODS = 5;

/** The history of a committed offset that is not at the end of its log. */
export interface PositionTrend {
  readonly offset: number;
  readonly isAssigned: boolean;
  /** How long a member has held the partition without committing another offset. */
  readonly stalledMs: number;
  /** When a member last held the partition. */
  readonly assignedAtMs: number;
  /** The age of the next record when the group last gained on the log, and the time of that. */
  readonly best: { readonly ageMs: number; readonly atMs: number };
}

export interface GroupTrend {
  readonly positions: ReadonlyMap<string, PositionTrend>;
  /** The times at which recent rebalances were first seen. */
  readonly rebalancesAtMs: readonly number[];
  readonly rebalancingSinceMs: number | undefined;
  readonly idleSinceMs: number | undefined;
  readonly fingerprint: number | undefined;
}

type State = 'leaders skewed' | 'replicas skewed' | `${'down' | 'behind' | 'quorum leader'} ${number}`;

function statesOf(snapshot: Snapshot): Set<State> {
  const states = new Set<State>();
  const online = new Set<number>();
  for (const { id, isOnline } of snapshot.brokers) {
    if (isOnline) online.add(id);
    else states.add(`down ${id}`);
  }
  for (const { partitions } of snapshot.topics.values()) {
    for (const { replicas, isr } of partitions) {
      if (isr.length >= replicas.length) continue;
      for (const id of replicas) if (!isr.includes(id) && online.has(id)) states.add(`behind ${id}`);
    }
  }
  // The shares say nothing while a broker is down or catching up.
  if (states.size === 0) {
    if (outlier(leaderShares(snapshot)) !== undefined) states.add('leaders skewed');
    if (outlier(replicaShares(snapshot)) !== undefined) states.add('replicas skewed');
  }
  const quorum = quorumLeader(snapshot.quorum);
  if (quorum !== undefined) states.add(`quorum leader ${quorum.leaderId}`);
  return states;
}

export function hasMembers({ state }: GroupDelay): boolean {
  return state !== 'Empty' && state !== 'Dead';
}

export class Trends {
  readonly #graceMs: number;
  #firstMs = 0;
  #latest: Snapshot | undefined;
  #since = new Map<State, number>();
  #groups = new Map<string, GroupTrend>();
  #nextBaseline: Pick<Snapshot, 'atMs' | 'topics'> | undefined;
  /** The topics between one and two grace periods ago. */
  baseline: Pick<Snapshot, 'atMs' | 'topics'> | undefined;
  /** The voters when the quorum last had a leader. */
  voters: readonly number[] = [];
  /** When a broker was last seen down. */
  brokerDownAtMs = Number.NEGATIVE_INFINITY;

  constructor(graceMs: number) {
    this.#graceMs = graceMs;
  }

  get latest(): Snapshot | undefined {
    return this.#latest;
  }

  get observedMs(): number {
    return (this.#latest?.atMs ?? 0) - this.#firstMs;
  }

  /** How long the state has lasted, or 0 if it does not hold. */
  durationOf(state: State): number {
    const nowMs = this.#latest?.atMs ?? 0;
    return nowMs - (this.#since.get(state) ?? nowMs);
  }

  group(id: string): GroupTrend | undefined {
    return this.#groups.get(id);
  }

  add(snapshot: Snapshot): void {
    const { atMs, topics } = snapshot;
    if (this.#latest === undefined) this.#firstMs = atMs;
    const elapsedMs = Math.max(0, atMs - (this.#latest?.atMs ?? atMs));
    this.#since = new Map([...statesOf(snapshot)].map((state) => [state, this.#since.get(state) ?? atMs]));
    this.voters = quorumLeader(snapshot.quorum)?.voterIds ?? this.voters;
    if (snapshot.brokers.some(({ isOnline }) => !isOnline)) this.brokerDownAtMs = atMs;
    if (this.#nextBaseline === undefined || atMs - this.#nextBaseline.atMs >= this.#graceMs) {
      this.baseline = this.#nextBaseline;
      this.#nextBaseline = { atMs, topics };
    }
    const groups = new Map<string, GroupTrend>();
    for (const group of snapshot.groups.values()) groups.set(group.id, this.#groupTrend(group, atMs, elapsedMs));
    this.#groups = groups;
    this.#latest = snapshot;
  }

  #groupTrend(group: GroupDelay, atMs: number, elapsedMs: number): GroupTrend {
    const before = this.#groups.get(group.id);
    const { members } = group;
    const fingerprint = members?.count ? members.fingerprint : undefined;
    // A rebalance is usually over between two samples, and then shows only in the members.
    const hasChanged =
      fingerprint !== undefined && before?.fingerprint !== undefined && fingerprint !== before.fingerprint;
    const isNewRebalance = before?.rebalancingSinceMs === undefined && (isRebalancing(group) || hasChanged);
    const recent = before?.rebalancesAtMs.filter((ms) => atMs - ms <= REBALANCE_PERIODS * this.#graceMs) ?? [];
    const partitionCount = members?.assigned.length ?? 0;
    const hasIdle = group.state === 'Stable' && partitionCount > 0 && (members?.count ?? 0) > partitionCount;
    return {
      positions: positionTrends(group, before, atMs, elapsedMs),
      rebalancesAtMs: isNewRebalance ? [...recent, atMs] : recent,
      rebalancingSinceMs: isRebalancing(group) ? (before?.rebalancingSinceMs ?? atMs) : undefined,
      idleSinceMs: hasIdle ? (before?.idleSinceMs ?? atMs) : undefined,
      fingerprint,
    };
  }
}

function isOpen({ committed, end, lag }: PartitionDelay): boolean {
  return committed !== undefined && end !== undefined && committed !== end && lag.state === 'exact';
}

function positionTrends(group: GroupDelay, previous: GroupTrend | undefined, atMs: number, elapsedMs: number) {
  const trends = new Map<string, PositionTrend>();
  const open = group.partitions.filter(isOpen);
  if (open.length === 0) return trends;
  const held = isRebalancing(group) ? [] : (group.members?.assigned ?? []);
  const assigned = new Set(held.map(({ topic, partition }) => partitionKey(topic, partition)));
  for (const { topic, partition, committed, behindMs } of open) {
    const key = partitionKey(topic, partition);
    const before = previous?.positions.get(key);
    const same = before?.offset === committed ? before : undefined;
    const isAssigned = assigned.has(key);
    const ageMs = exactValue(behindMs) ?? 0;
    trends.set(key, {
      offset: committed as number,
      isAssigned,
      stalledMs: (same?.stalledMs ?? 0) + (isAssigned && same?.isAssigned ? elapsedMs : 0),
      assignedAtMs: isAssigned ? atMs : (same?.assignedAtMs ?? Number.NEGATIVE_INFINITY),
      best: before !== undefined && ageMs >= before.best.ageMs ? before.best : { ageMs, atMs },
    });
  }
  return trends;
}
