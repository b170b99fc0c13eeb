/**
 * Moves a member one step towards its target assignment (KIP-848): it revokes partitions assigned to others, enters the
 * target epoch, and receives each new partition once its previous owner has revoked it.
 *
 * Invariant: a partition is assigned only while no other member owns it.
 */
import type { Uuid } from '../../../base/uuid.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import { KafkaError } from '../../../protocol/kafka-error.ts';
import { type AssignedPartitions, type Assignment, NO_PARTITIONS, type TopicPartitions } from './assignment.ts';
import { type ConsumerMember, MemberState } from './consumer-member.ts';

export interface Target {
  readonly epoch: number;
  readonly assignment: Assignment;
  /** The member's subscription has changed since the assignment was computed. */
  readonly hasSubscriptionChanged: boolean;
  /** The existing topics that the member is subscribed to. */
  readonly subscribedTopicIds: ReadonlySet<Uuid>;
  /** Reports whether any member of the group owns the partition. */
  readonly isOwned: (topicId: Uuid, partition: number) => boolean;
  /** The partitions that the member reports owning, or null if its heartbeat omits them. */
  readonly owned: readonly TopicPartitions[] | null;
}

const NO_EPOCHS: ReadonlyMap<number, number> = new Map();
const NO_NUMBERS: ReadonlySet<number> = new Set();

/** Returns the same member object if nothing changes. */
export function reconcile(member: ConsumerMember, target: Target): ConsumerMember {
  switch (member.state) {
    case MemberState.STABLE:
      if (member.epoch !== target.epoch) return nextAssignment(member, target, member.epoch);
      return target.hasSubscriptionChanged ? withoutUnsubscribed(member, target) : member;
    case MemberState.UNREVOKED_PARTITIONS:
      if (!stillOwns(target.owned, member.pendingRevocation)) return nextAssignment(member, target, member.epoch);
      return target.hasSubscriptionChanged ? withoutUnsubscribed(member, target) : member;
    case MemberState.UNRELEASED_PARTITIONS:
      return nextAssignment(member, target, member.epoch);
    default:
      // A newer Kafka wrote a state that kts does not know. The member starts over without partitions.
      if (target.owned === null || target.owned.length > 0) throw unknownState();
      return nextAssignment(member, target, target.epoch);
  }
}

function unknownState(): KafkaError {
  return new KafkaError(
    ErrorCode.FENCED_MEMBER_EPOCH,
    'The consumer group member is in a unknown state. The member must abandon all its partitions and rejoin.',
  );
}

/** A member that does not report its partitions may still own all of them. */
function stillOwns(owned: readonly TopicPartitions[] | null, revoked: AssignedPartitions): boolean {
  if (owned === null) return true;
  return owned.some(({ topicId, partitions }) => {
    const ofTopic = revoked.get(topicId) ?? NO_EPOCHS;
    return partitions.some((partition) => ofTopic.has(partition));
  });
}

function enter(member: ConsumerMember, epoch: number): Pick<ConsumerMember, 'epoch' | 'previousEpoch'> {
  return { epoch, previousEpoch: member.epoch };
}

/** Revokes only the partitions of unsubscribed topics, because the rest of the target is unchanged. */
function withoutUnsubscribed(member: ConsumerMember, { subscribedTopicIds, owned }: Target): ConsumerMember {
  const assigned = new Map(member.assigned);
  const pendingRevocation = new Map(member.pendingRevocation);
  for (const [topicId, partitions] of member.assigned) {
    if (subscribedTopicIds.has(topicId)) continue;
    assigned.delete(topicId);
    pendingRevocation.set(topicId, new Map([...(pendingRevocation.get(topicId) ?? []), ...partitions]));
  }
  if (assigned.size === member.assigned.size) return member;
  const entered = enter(member, member.epoch);
  if (!stillOwns(owned, pendingRevocation)) return { ...member, ...entered, assigned };
  return { ...member, ...entered, state: MemberState.UNREVOKED_PARTITIONS, assigned, pendingRevocation };
}

function nextAssignment(member: ConsumerMember, target: Target, epoch: number): ConsumerMember {
  const { kept, revoked, added, hasUnreleased } = compare(member, target);
  if (revoked.size > 0 && stillOwns(target.owned, revoked)) {
    const entered = enter(member, epoch);
    return {
      ...member,
      ...entered,
      state: MemberState.UNREVOKED_PARTITIONS,
      assigned: kept,
      pendingRevocation: revoked,
    };
  }
  for (const [topicId, partitions] of added) {
    const ofTopic = new Map(kept.get(topicId));
    for (const partition of partitions) ofTopic.set(partition, target.epoch);
    kept.set(topicId, ofTopic);
  }
  return {
    ...member,
    ...enter(member, target.epoch),
    state: hasUnreleased ? MemberState.UNRELEASED_PARTITIONS : MemberState.STABLE,
    assigned: kept,
    pendingRevocation: NO_PARTITIONS,
  };
}

/** Splits partitions into those that the member keeps, must revoke, and can take now. */
function compare(member: ConsumerMember, { assignment, subscribedTopicIds, isOwned }: Target) {
  const kept = new Map<Uuid, ReadonlyMap<number, number>>();
  const revoked = new Map<Uuid, ReadonlyMap<number, number>>();
  const added = new Map<Uuid, readonly number[]>();
  let hasUnreleased = false;
  for (const topicId of new Set([...assignment.keys(), ...member.assigned.keys()])) {
    const wanted = subscribedTopicIds.has(topicId) ? (assignment.get(topicId) ?? NO_NUMBERS) : NO_NUMBERS;
    const current = member.assigned.get(topicId) ?? NO_EPOCHS;
    const [stay = [], go = []] = partitionBy([...current], ([partition]) => wanted.has(partition));
    if (stay.length > 0) kept.set(topicId, new Map(stay));
    if (go.length > 0) revoked.set(topicId, new Map(go));
    // The owner may be this member itself, if the partition is pending its own revocation.
    const own = member.pendingRevocation.get(topicId) ?? NO_EPOCHS;
    const missing = [...wanted].filter((partition) => !current.has(partition));
    const [free = [], taken = []] = partitionBy(
      missing,
      (partition) => own.has(partition) || !isOwned(topicId, partition),
    );
    if (free.length > 0) added.set(topicId, free);
    hasUnreleased ||= taken.length > 0;
  }
  return { kept, revoked, added, hasUnreleased };
}

function partitionBy<T>(items: readonly T[], test: (item: T) => boolean): [T[], T[]] {
  return [items.filter(test), items.filter((item) => !test(item))];
}
