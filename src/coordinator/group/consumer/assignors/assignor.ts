/** The interface of server-side assignors (Kafka's ConsumerGroupPartitionAssignor). */
import type { PureSteps } from '../../../../base/steps.ts';
import type { Uuid } from '../../../../base/uuid.ts';
import type { Assignment } from '../assignment.ts';

export interface AssignorMember {
  readonly memberId: string;
  readonly instanceId: string | null;
  /** Existing topics only. */
  readonly topicIds: ReadonlySet<Uuid>;
  /** The previous target assignment, which members keep as far as possible. */
  readonly assignment: Assignment;
}

export interface AssignorGroup {
  readonly members: readonly AssignorMember[];
  /** All members are subscribed to the same topics. */
  readonly isHomogeneous: boolean;
  readonly partitionCount: (topicId: Uuid) => number;
}

/** Returns the new target assignment by member id. Members without an entry get nothing. */
export type Assignor = (group: AssignorGroup) => PureSteps<ReadonlyMap<string, Assignment>>;

/**
 * A target assignment under construction. Partition sets from the previous assignment are copied on write. New topics
 * come first, newest first: Kafka keeps topics that share a hash bucket in this order, and removes a member's excess
 * partitions from the end.
 */
export class Draft {
  readonly #previous: Map<Uuid, ReadonlySet<number>>;
  readonly #added = new Map<Uuid, Set<number>>();
  readonly #copies = new Map<Uuid, Set<number>>();

  constructor(previous: Assignment) {
    this.#previous = new Map(previous);
  }

  get assignment(): Assignment {
    return this.#added.size === 0 ? this.#previous : new Map([...[...this.#added].reverse(), ...this.#previous]);
  }

  add(topicId: Uuid, partition: number): void {
    this.#copyOf(topicId).add(partition);
  }

  remove(topicId: Uuid, partition: number): void {
    if (this.take(topicId, partition) === 0) this.removeTopic(topicId);
  }

  /** Removes a partition and returns how many are left. A topic with none left keeps its position. */
  take(topicId: Uuid, partition: number): number {
    const partitions = this.#copyOf(topicId);
    partitions.delete(partition);
    return partitions.size;
  }

  removeTopic(topicId: Uuid): void {
    this.#previous.delete(topicId);
    this.#added.delete(topicId);
    this.#copies.delete(topicId);
  }

  #copyOf(topicId: Uuid): Set<number> {
    let copy = this.#copies.get(topicId);
    if (copy === undefined) {
      const previous = this.#previous.get(topicId);
      copy = new Set(previous);
      this.#copies.set(topicId, copy);
      if (previous === undefined) this.#added.set(topicId, copy);
      else this.#previous.set(topicId, copy);
    }
    return copy;
  }
}
