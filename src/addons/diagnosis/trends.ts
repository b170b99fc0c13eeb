/**
 * What a diagnosis remembers of earlier snapshots: how long each state has lasted. A state that is missing from a
 * snapshot is forgotten, so the memory does not grow with time.
 */

import { controllerGaps, quorumLeader } from '../../admin/cluster/quorum-watch.ts';
import type { Snapshot } from '../../admin/cluster/snapshot.ts';
import { OFFSETS_TOPIC } from '../../admin/topics/internal-topic.ts';
import { COSTLY_ITEMS_PER_STEP, mapInSteps, type PureSteps } from '../../base/steps.ts';
import { ReplicaTrends } from './cluster/replica-trends.ts';
import { isSettled, leaderShares, outlier, replicaShares } from './cluster/shares.ts';
import { type GroupTrend, groupTrend } from './groups/group-trends.ts';
import { type Arrivals, arrivalsOf } from './traffic/arrivals.ts';

/** A longer time between two samples means that the cluster was unreachable, or that this process was suspended. */
const MAX_INTERVAL_MS = 60_000;
const TIMED_SAMPLES = 5;

type State =
  'leaders skewed' | 'replicas skewed' | 'commits at risk' | `${'down' | 'behind' | 'quorum leader'} ${number}`;

function mayBlockCommits({ topics, quorum }: Snapshot): boolean {
  if (controllerGaps(quorum).length > 0) return true;
  const partitions = topics.get(OFFSETS_TOPIC)?.partitions ?? [];
  return partitions.some(({ leader, isr, replicas }) => leader < 0 || isr.length < Math.min(2, replicas.length));
}

/** The topics that have logs on a broker, but are not in the metadata. */
function unlistedTopics({ brokers, topics, mayView }: Snapshot): Set<string> {
  const names = new Set<string>();
  for (const { replicas } of brokers.flatMap(({ directories }) => directories)) {
    for (const { topic } of replicas) if (!topics.has(topic) && mayView(topic)) names.add(topic);
  }
  return names;
}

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
  if (isSettled(snapshot)) {
    if (outlier(leaderShares(snapshot)) !== undefined) states.add('leaders skewed');
    if (outlier(replicaShares(snapshot)) !== undefined) states.add('replicas skewed');
  }
  if (mayBlockCommits(snapshot)) states.add('commits at risk');
  const quorum = quorumLeader(snapshot.quorum);
  if (quorum !== undefined) states.add(`quorum leader ${quorum.leaderId}`);
  return states;
}

export class Trends {
  readonly #graceMs: number;
  #firstMs = 0;
  #latest: Snapshot | undefined;
  #since = new Map<State, number>();
  #groups = new Map<string, GroupTrend>();
  #unlisted = new Set<string>();
  #nextBaseline: Pick<Snapshot, 'atMs' | 'topics'> | undefined;
  readonly replicas: ReplicaTrends;
  readonly arrivals: Record<'groups' | 'topics', Arrivals> = { groups: new Map(), topics: new Map() };
  /** The topics between one and two grace periods ago. */
  baseline: Pick<Snapshot, 'atMs' | 'topics'> | undefined;
  /** How long each of the latest samples took. */
  sampleTimesMs: readonly number[] = [];
  /** The voters when the quorum last had a leader. */
  voters: readonly number[] = [];
  /** Whether ACLs hide topics from the client. A topic that is being created or deleted is unlisted only once. */
  hasHiddenTopics = false;
  /** When a broker with replicas was last seen down. */
  brokerDownAtMs = Number.NEGATIVE_INFINITY;

  constructor(graceMs: number) {
    this.#graceMs = graceMs;
    this.replicas = new ReplicaTrends(graceMs);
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

  /** A diagnosis can run between the steps, because only the last one changes the trends, apart from hourly baselines. */
  *add(snapshot: Snapshot): PureSteps<void> {
    const { atMs, topics } = snapshot;
    const elapsedMs = Math.max(0, atMs - (this.#latest?.atMs ?? atMs));
    const states = statesOf(snapshot);
    const blockedMs = states.has('commits at risk') ? 0 : atMs - (this.#since.get('commits at risk') ?? atMs);
    const outageMs = Math.max(blockedMs, elapsedMs > Math.max(MAX_INTERVAL_MS, this.#graceMs) ? elapsedMs : 0);
    const step = { atMs, elapsedMs, outageMs, graceMs: this.#graceMs };
    const groups = yield* mapInSteps(
      snapshot.groups.values(),
      (group) => [group.id, groupTrend(group, topics, this.#groups.get(group.id), step)] as const,
      COSTLY_ITEMS_PER_STEP,
    );
    yield* this.replicas.add(snapshot, this.#latest);
    if (this.#latest === undefined) this.#firstMs = atMs;
    this.sampleTimesMs = [...this.sampleTimesMs, snapshot.tookMs ?? 0].slice(-TIMED_SAMPLES);
    this.#since = new Map([...states].map((state) => [state, this.#since.get(state) ?? atMs]));
    for (const kind of ['groups', 'topics'] as const) {
      // The groups of a coordinator that has returned are not new.
      const before = this.#latest?.groupGaps.length === 0 ? this.#latest : snapshot;
      this.arrivals[kind] = arrivalsOf(snapshot[kind], before[kind], this.arrivals[kind], atMs, this.#graceMs);
    }
    const unlisted = unlistedTopics(snapshot);
    this.hasHiddenTopics = !unlisted.isDisjointFrom(this.#unlisted);
    this.#unlisted = unlisted;
    this.voters = quorumLeader(snapshot.quorum)?.voterIds ?? this.voters;
    if (snapshot.brokers.some(({ isOnline }) => !isOnline) && !isSettled(snapshot)) this.brokerDownAtMs = atMs;
    if (this.#nextBaseline === undefined || atMs - this.#nextBaseline.atMs >= this.#graceMs) {
      this.baseline = this.#nextBaseline;
      this.#nextBaseline = { atMs, topics };
    }
    this.#groups = new Map(groups);
    this.#latest = snapshot;
  }
}
