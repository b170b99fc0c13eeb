/** The assignors with which a group's leader distributes partitions, under the names that Java's consumers use. */

import { compareNames } from '../../../base/sorted.ts';
import type { TopicPartition } from '../../offsets.ts';
import { readGeneration, readOwned, sticky, withheld, writeGeneration, writeOwned } from './sticky-assignor.ts';

/** A group member, as an assignor sees it. */
export interface AssignmentMember {
  readonly memberId: string;
  readonly instanceId: string | null;
  readonly topics: readonly string[];
  /** The partitions that the member currently owns, as of `generation`. */
  readonly owned?: readonly TopicPartition[];
  readonly generation?: number;
  readonly rack?: string | null;
}

/** The partitions of each member, by member id. */
export type Assignment = Map<string, TopicPartition[]>;

/** Distributes partitions among members. `partitions` holds the partition count of each topic. */
export type Assignor = (members: readonly AssignmentMember[], partitions: ReadonlyMap<string, number>) => Assignment;

/** A custom partition assignor for the `assignors` option. */
export interface GroupAssignor {
  /** The name by which the members of a group agree on an assignor. */
  readonly name: string;
  /** Whether members keep their partitions during a rebalance. Partitions then change owners in two rounds. */
  readonly isCooperative: boolean;
  readonly assign: Assignor;
  /** Data for the group's leader, sent with the subscription. */
  readonly writeUserData?: (owned: readonly TopicPartition[], generation: number) => Buffer;
  /** Parses that data at the leader. */
  readonly readUserData?: (userData: Buffer) => Partial<Pick<AssignmentMember, 'owned' | 'generation'>>;
  /**
   * Replaces the functions above, for an assignor that encodes the subscriptions and assignments itself.
   * @internal
   */
  readonly encoded?: {
    readonly subscription: (topics: readonly string[]) => Buffer;
    /** The metadata of all members' topics is loaded before the call. */
    readonly assign: (
      members: readonly { readonly memberId: string; readonly metadata: Buffer }[],
    ) => Promise<{ memberId: string; assignment: Buffer }[]>;
  };
}

function empty(members: readonly AssignmentMember[]): Assignment {
  return new Map(members.map((member) => [member.memberId, []]));
}

/** Members with an instance id come first, sorted by it; the others are sorted by member id. */
function inOrder(members: readonly AssignmentMember[]): AssignmentMember[] {
  return [...members].sort((a, b) => {
    if ((a.instanceId === null) !== (b.instanceId === null)) return a.instanceId === null ? 1 : -1;
    return compareNames(a.instanceId ?? a.memberId, b.instanceId ?? b.memberId);
  });
}

function subscribedTopics(members: readonly AssignmentMember[]): string[] {
  return [...new Set(members.flatMap((member) => member.topics))].sort();
}

/**
 * Distributes each topic separately: members get contiguous ranges in order, and the first members get one extra
 * partition.
 */
export const range: Assignor = (members, partitions) => {
  const assignment = empty(members);
  for (const topic of subscribedTopics(members)) {
    const readers = inOrder(members.filter((member) => member.topics.includes(topic)));
    const count = partitions.get(topic) ?? 0;
    let next = 0;
    readers.forEach((reader, i) => {
      const share = Math.floor(count / readers.length) + (i < count % readers.length ? 1 : 0);
      for (let n = 0; n < share; n++) assignment.get(reader.memberId)?.push({ topic, partition: next++ });
    });
  }
  return assignment;
};

/** Distributes the partitions of all topics to the members in turn. */
export const roundrobin: Assignor = (members, partitions) => {
  const assignment = empty(members);
  const order = inOrder(members);
  let turn = 0;
  for (const topic of subscribedTopics(members)) {
    for (let partition = 0; partition < (partitions.get(topic) ?? 0); partition++) {
      while (!(order[turn % order.length] as AssignmentMember).topics.includes(topic)) turn++;
      assignment.get((order[turn % order.length] as AssignmentMember).memberId)?.push({ topic, partition });
      turn++;
    }
  }
  return assignment;
};

/**
 * Balances the partitions while moving as few as possible. Partitions that change owners are assigned in the next
 * round.
 */
export const cooperativeSticky: Assignor = (members, partitions) => withheld(members, sticky(members, partitions));

const KNOWN: readonly GroupAssignor[] = [
  { name: 'range', isCooperative: false, assign: range },
  { name: 'roundrobin', isCooperative: false, assign: roundrobin },
  { name: 'sticky', isCooperative: false, assign: sticky, writeUserData: writeOwned, readUserData: readOwned },
  {
    name: 'cooperative-sticky',
    isCooperative: true,
    assign: cooperativeSticky,
    writeUserData: (_, generation) => writeGeneration(generation),
    readUserData: readGeneration,
  },
];

/**
 * The assignors by option name. kafkajs members support only their round-robin assignor, under a different protocol
 * name.
 */
export const ASSIGNORS: ReadonlyMap<string, GroupAssignor> = new Map([
  ...KNOWN.map((assignor) => [assignor.name, assignor] as const),
  ['kafkajs', { name: 'RoundRobinAssigner', isCooperative: false, assign: roundrobin }],
]);
