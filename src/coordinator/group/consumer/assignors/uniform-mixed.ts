/**
 * The uniform assignor for members with different subscriptions. It keeps existing assignments, gives unassigned
 * partitions to the least loaded subscribers, and then moves partitions from the most to the least loaded, topic by
 * topic, until nothing improves.
 */

import { appendTo } from '../../../../base/maps.ts';
import type { PureSteps } from '../../../../base/steps.ts';
import type { Uuid } from '../../../../base/uuid.ts';
import type { Assignment } from '../assignment.ts';
import { type AssignorGroup, Draft } from './assignor.ts';
import { Balancer } from './balancer.ts';
import { compareTopics } from './topic-order.ts';

/** Overlapping subscriptions can take long to converge. Each round roughly halves the remaining imbalance. */
const MAX_ROUNDS = 16;
const FREE = -1;

interface Topic {
  readonly id: Uuid;
  /** Member indexes. */
  readonly subscribers: readonly number[];
  /** The index of the member that each partition is assigned to. */
  readonly owners: number[];
}

export function* assignHeterogeneous(group: AssignorGroup): PureSteps<ReadonlyMap<string, Assignment>> {
  const assignment = new MixedAssignment(group);
  if (assignment.topics.length === 0) return new Map();
  yield* assignment.assignFree();
  yield* assignment.balance();
  return new Map(group.members.map(({ memberId }, i) => [memberId, (assignment.drafts[i] as Draft).assignment]));
}

class MixedAssignment {
  readonly drafts: readonly Draft[];
  /** Each member's partition count. */
  readonly #sizes: number[];
  /** Sorted by partitions per subscriber, highest first. */
  readonly topics: readonly Topic[];

  constructor({ members, partitionCount }: AssignorGroup) {
    const topics = new Map<Uuid, { id: Uuid; subscribers: number[]; owners: number[] }>();
    members.forEach(({ topicIds }, member) => {
      for (const id of topicIds) {
        const owners = () => new Array<number>(partitionCount(id)).fill(FREE);
        const topic = topics.get(id) ?? { id, subscribers: [], owners: owners() };
        topic.subscribers.push(member);
        topics.set(id, topic);
      }
    });
    this.#sizes = members.map(() => 0);
    this.drafts = members.map(({ assignment, topicIds }, member) => {
      const draft = new Draft(assignment);
      for (const [topicId, partitions] of assignment) {
        if (!topicIds.has(topicId)) draft.removeTopic(topicId);
        else for (const partition of partitions) this.#own(topics.get(topicId) as Topic, partition, member);
      }
      return draft;
    });
    this.topics = [...topics.values()].sort(byShare);
  }

  *assignFree(): PureSteps<void> {
    for (const topic of this.topics) {
      yield;
      if (!topic.owners.includes(FREE)) continue;
      const balancer = new Balancer(topic.subscribers, this.#sizes);
      topic.owners.forEach((owner, partition) => {
        if (owner === FREE) this.#assign(topic, partition, balancer.nextLeastLoaded());
      });
    }
  }

  *balance(): PureSteps<void> {
    const movable = this.topics.filter(({ subscribers }) => subscribers.length > 1);
    let lastChanged: Topic | null = null;
    for (let round = 0; round < MAX_ROUNDS; round++) {
      for (const topic of movable) {
        // Every topic has been checked since this one, and nothing changed.
        if (topic === lastChanged) return;
        const hasMoved = this.#balanceTopic(topic);
        if (hasMoved || lastChanged === null) lastChanged = topic;
        yield;
      }
    }
  }

  #balanceTopic(topic: Topic): boolean {
    const balancer = new Balancer(topic.subscribers, this.#sizes);
    if (balancer.imbalance <= 1) return false;
    const partitionsOf = new Map<number, number[]>();
    topic.owners.forEach((owner, partition) => {
      appendTo(partitionsOf, owner, partition);
    });
    let hasMoved = false;
    for (;;) {
      const partition = balancer.nextFromMostLoaded((member) => partitionsOf.get(member)?.pop());
      if (partition === undefined) return hasMoved;
      const member = balancer.nextLeastLoaded();
      if (balancer.isBalanced) return hasMoved;
      this.#assign(topic, partition, member);
      hasMoved = true;
    }
  }

  #assign(topic: Topic, partition: number, member: number): void {
    const previous = topic.owners[partition] as number;
    if (previous !== FREE) {
      this.drafts[previous]?.remove(topic.id, partition);
      (this.#sizes[previous] as number)--;
    }
    this.drafts[member]?.add(topic.id, partition);
    this.#own(topic, partition, member);
  }

  #own(topic: Topic, partition: number, member: number): void {
    topic.owners[partition] = member;
    (this.#sizes[member] as number)++;
  }
}

function byShare(a: Topic, b: Topic): number {
  const shares = b.owners.length / b.subscribers.length - a.owners.length / a.subscribers.length;
  return shares || a.subscribers.length - b.subscribers.length || compareTopics(a.id, b.id);
}
