/** The planner's steps that even out the preferred leaders. */
import type { ByteTarget } from './even-replicas.ts';
import {
  type LayoutBroker,
  type LayoutPartition,
  movable,
  moveReplica,
  nearestIndex,
  shiftBetweenPairs,
} from './layout.ts';

class LeaderCounts {
  readonly #counts = new Map<LayoutBroker | undefined, number>();

  constructor(partitions: readonly LayoutPartition[]) {
    for (const { replicas } of partitions) this.#counts.set(replicas[0], this.of(replicas[0]) + 1);
  }

  of(broker: LayoutBroker | undefined): number {
    return this.#counts.get(broker) ?? 0;
  }

  shift(from: LayoutBroker, to: LayoutBroker): void {
    this.#counts.set(from, this.of(from) - 1).set(to, this.of(to) + 1);
  }
}

/** For each leader and follower, the partitions in which they could change places. */
type Handovers = Map<LayoutBroker, Map<LayoutBroker, Set<LayoutPartition>>>;

function record(handovers: Handovers, partition: LayoutPartition, operation: 'add' | 'delete'): void {
  const [leader, ...followers] = partition.replicas as [LayoutBroker, ...LayoutBroker[]];
  const byFollower = handovers.get(leader) ?? new Map<LayoutBroker, Set<LayoutPartition>>();
  handovers.set(leader, byFollower);
  for (const follower of followers) {
    const partitions = byFollower.get(follower) ?? new Set();
    partitions[operation](partition);
    if (partitions.size === 0) byFollower.delete(follower);
    else byFollower.set(follower, partitions);
  }
}

/** Returns the shortest chain of handovers from `start` to a broker that leads at least two fewer partitions. */
function findChain(handovers: Handovers, counts: LeaderCounts, start: LayoutBroker): LayoutBroker[] | undefined {
  const chains = new Map([[start, [start]]]);
  for (const [broker, chain] of chains) {
    const next = [...(handovers.get(broker)?.keys() ?? [])].filter((follower) => !chains.has(follower));
    const [lightest] = next.sort((a, b) => counts.of(a) - counts.of(b) || a.id - b.id);
    if (lightest && counts.of(start) - counts.of(lightest) >= 2) return [...chain, lightest];
    for (const follower of next) chains.set(follower, [...chain, follower]);
  }
  return undefined;
}

/** Reorders the replicas of the `changeable` partitions, which copies no data. */
export function reorderLeaders(all: readonly LayoutPartition[], changeable: readonly LayoutPartition[]): boolean {
  const counts = new LeaderCounts(all);
  const handovers: Handovers = new Map();
  for (const partition of changeable) record(handovers, partition, 'add');
  const exhausted = new Set<LayoutBroker>();
  let hasChanged = false;
  while (exhausted.size < handovers.size) {
    const start = [...handovers.keys()]
      .filter((broker) => !exhausted.has(broker))
      .reduce((a, b) => (counts.of(b) > counts.of(a) ? b : a));
    const chain = findChain(handovers, counts, start) ?? [];
    if (chain.length === 0) exhausted.add(start);
    for (const [index, to] of chain.slice(1).entries()) {
      const from = chain[index] as LayoutBroker;
      const partition = handovers.get(from)?.get(to)?.values().next().value as LayoutPartition;
      record(handovers, partition, 'delete');
      partition.replicas[partition.replicas.indexOf(to)] = from;
      partition.replicas[0] = to;
      record(handovers, partition, 'add');
      counts.shift(from, to);
      hasChanged = true;
    }
  }
  return hasChanged;
}

/**
 * Exchanges the only replicas of partitions for followers of other partitions, unless that makes the bytes less even.
 * Reordering cannot relieve a broker that holds many partitions with a single replica.
 */
export function exchangeLeaders(
  all: readonly LayoutPartition[],
  brokers: readonly LayoutBroker[],
  target: ByteTarget,
): boolean {
  const counts = new LeaderCounts(all);
  const exchange = (from: LayoutBroker, to: LayoutBroker) => {
    const gap = counts.of(from) - counts.of(to);
    if (gap < 2) return false;
    const followed = movable(to, from).filter(({ replicas }) => replicas[0] !== to);
    const wanted = Math.ceil(gap / 16);
    let done = 0;
    for (const sent of movable(from, to).filter(({ replicas }) => replicas.length === 1)) {
      const index = nearestIndex(followed, sent.sizeBytes);
      const returned = followed[index];
      if (returned === undefined || done === wanted) break;
      if (target.error(from, to, sent.sizeBytes - returned.sizeBytes) > target.error(from, to)) continue;
      followed.splice(index, 1);
      moveReplica(sent, from, to);
      moveReplica(returned, to, from);
      counts.shift(from, to);
      done++;
    }
    return done > 0;
  };
  return shiftBetweenPairs(brokers, (broker) => counts.of(broker), exchange);
}
