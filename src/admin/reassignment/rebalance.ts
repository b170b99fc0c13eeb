/**
 * Plans a balanced placement from the current one. Unlike `proposeReassignment`, which places every partition again,
 * it keeps replicas where they are unless they must move, so it copies little data and gives the same plan each time.
 */
import { KtsError } from '../../base/kts-error.ts';
import type { LiveBroker } from './cluster-state.ts';
import type { PlacedPartition } from './plan.ts';

/** Counts replicas or leaders per broker. */
class Load {
  readonly #counts = new Map<number, number>();

  of(id: number): number {
    return this.#counts.get(id) ?? 0;
  }

  add(id: number, change: number): void {
    this.#counts.set(id, this.of(id) + change);
  }

  lightestFirst(ids: readonly number[]): number[] {
    return ids.toSorted((a, b) => this.of(a) - this.of(b));
  }
}

type RackCount = (replicas: readonly number[]) => number;

/** Returns the first candidate whose replica list spans the most racks. */
function widest(candidates: readonly number[], racksWith: (id: number) => number): number {
  return candidates.reduce((best, id) => (racksWith(id) > racksWith(best) ? id : best));
}

function resize(replicas: number[], size: number, ids: readonly number[], load: Load, racks: RackCount): void {
  while (replicas.length > size) {
    // The preferred leader stays.
    const heaviestFirst = load.lightestFirst(replicas.slice(1)).reverse();
    const removed = widest(heaviestFirst, (id) => racks(replicas.filter((other) => other !== id)));
    replicas.splice(replicas.indexOf(removed), 1);
    load.add(removed, -1);
  }
  while (replicas.length < size) {
    const unused = load.lightestFirst(ids.filter((id) => !replicas.includes(id)));
    const added = widest(unused, (id) => racks([...replicas, id]));
    replicas.push(added);
    load.add(added, 1);
  }
}

/** Moves one replica to a broker that has at least two fewer, unless that loses a rack. Returns whether it did. */
function moveReplica(replicas: number[], ids: readonly number[], load: Load, racks: RackCount): boolean {
  const unused = load.lightestFirst(ids.filter((id) => !replicas.includes(id)));
  for (const from of load.lightestFirst(replicas).reverse()) {
    const index = replicas.indexOf(from);
    const to = unused.find(
      (id) => load.of(from) - load.of(id) > 1 && racks(replicas.with(index, id)) >= racks(replicas),
    );
    if (to === undefined) continue;
    replicas[index] = to;
    load.add(from, -1);
    load.add(to, 1);
    return true;
  }
  return false;
}

/** Prefers another replica as the leader if its broker leads at least two fewer partitions. Copies no data. */
function moveLeader(replicas: number[], leaders: Load): boolean {
  const [from, to] = [replicas[0], leaders.lightestFirst(replicas)[0]] as [number, number];
  if (leaders.of(from) - leaders.of(to) <= 1) return false;
  replicas[replicas.indexOf(to)] = from;
  replicas[0] = to;
  leaders.add(from, -1);
  leaders.add(to, 1);
  return true;
}

/** Ends because every step makes the load more even. */
function repeatUntilStable(lists: readonly number[][], step: (replicas: number[]) => boolean): void {
  let hasChanged = true;
  while (hasChanged) hasChanged = lists.map(step).includes(true);
}

/** Returns the partitions in the same order, placed on `brokers` only. By default each keeps its replica count. */
export function planRebalance(
  current: readonly PlacedPartition[],
  brokers: readonly LiveBroker[],
  replicationFactor?: number,
) {
  const ids = brokers.map(({ id }) => id);
  const rackOf = new Map(brokers.map(({ id, rack }) => [id, rack]));
  const racks: RackCount = (replicas) => new Set(replicas.map((id) => rackOf.get(id))).size;
  const load = new Load();
  const placed = current.map(({ topic, partition, replicas }) => {
    const size = replicationFactor ?? replicas.length;
    if (size > ids.length) {
      throw new KtsError(`topic '${topic}' needs ${size} brokers, but the selection has ${ids.length}`, {
        hint: 'select more brokers or lower the replication factor',
      });
    }
    return { topic, partition, size, replicas: replicas.filter((id) => rackOf.has(id)) };
  });
  const lists = placed.map(({ replicas }) => replicas);
  for (const id of lists.flat()) load.add(id, 1);
  for (const { replicas, size } of placed) resize(replicas, size, ids, load, racks);
  repeatUntilStable(lists, (replicas) => moveReplica(replicas, ids, load, racks));
  const leaders = new Load();
  for (const [leader] of lists) leaders.add(leader as number, 1);
  repeatUntilStable(lists, (replicas) => moveLeader(replicas, leaders));
  return placed.map(({ topic, partition, replicas }) => ({ topic, partition, replicas }));
}
