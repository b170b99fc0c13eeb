/** Finds or creates the member that sent a heartbeat, and rejects members that have been fenced or removed. */
import { ErrorCode } from '../../../protocol/error-codes.ts';
import { KafkaError } from '../../../protocol/kafka-error.ts';
import type { GroupContext } from '../group-context.ts';
import type { GroupRecord } from '../group-records.ts';
import { type AssignedPartitions, type TopicPartitions, toTopicPartitions } from './assignment.ts';
import type { ConsumerGroup } from './consumer-group.ts';
import {
  assignmentValue,
  type ConsumerMember,
  newConsumerMember,
  STATIC_LEAVE_EPOCH,
  usesClassicProtocol,
} from './consumer-member.ts';

export interface Caller {
  readonly memberId: string;
  readonly instanceId: string | null;
  /** Null for a classic-protocol member, whose epoch is its generation. */
  readonly epoch: number | null;
  readonly owned: readonly TopicPartitions[] | null;
  /** The member is joining or rejoining. */
  readonly isJoining: boolean;
}

export function checkSize(
  { config }: GroupContext,
  group: ConsumerGroup,
  { memberId, instanceId }: Pick<Caller, 'memberId' | 'instanceId'>,
): void {
  const { maxSize } = config.consumer;
  if (group.latest.members.size < maxSize || group.latest.members.has(memberId)) return;
  if (instanceId !== null && group.staticMember(instanceId) !== undefined) return;
  const message = `The consumer group has reached its maximum capacity of ${maxSize} members.`;
  throw new KafkaError(ErrorCode.GROUP_MAX_SIZE_REACHED, message);
}

export class Members {
  readonly #context: GroupContext;

  constructor(context: GroupContext) {
    this.#context = context;
  }

  find(group: ConsumerGroup, caller: Caller, records: GroupRecord[]): ConsumerMember {
    if (caller.instanceId !== null) return this.#findStatic(group, caller, caller.instanceId, records);
    const { memberId, isJoining } = caller;
    const member = group.latest.members.get(memberId);
    if (member === undefined && !isJoining) throw unknownMember(group, memberId);
    const found = member ?? newConsumerMember(memberId);
    checkEpoch(found, caller);
    if (isJoining) this.#log(group, `Member ${memberId} joins the consumer group using the ${protocolOf(caller)}.`);
    return found;
  }

  #findStatic(group: ConsumerGroup, caller: Caller, instanceId: string, records: GroupRecord[]): ConsumerMember {
    const { memberId, isJoining } = caller;
    const existing = group.staticMember(instanceId);
    if (!isJoining) {
      const member = requireStatic(existing, caller);
      checkEpoch(member, caller);
      return member;
    }
    const who = `Static member ${memberId} with instance id ${instanceId}`;
    if (existing === undefined) {
      this.#log(group, `${who} joins the consumer group using the ${protocolOf(caller)}.`);
      return group.latest.members.get(memberId) ?? newConsumerMember(memberId);
    }
    const isReleased = existing.epoch === STATIC_LEAVE_EPOCH;
    if (caller.epoch !== null && !usesClassicProtocol(existing) && !isReleased) {
      // The same member is rejoining: it missed the response to its first heartbeat, or was fenced and is starting
      // over.
      if (existing.memberId === memberId) return existing;
      const message = `${who} cannot join the group because the instance id is owned by member ${existing.memberId}.`;
      this.#log(group, message);
      throw new KafkaError(ErrorCode.UNRELEASED_INSTANCE_ID, message);
    }
    this.#log(group, `${who} replaces member ${existing.memberId}, using the ${protocolOf(caller)}.`);
    const member = { ...existing, memberId, epoch: 0, previousEpoch: 0 };
    records.push(...replacement(group, existing, member));
    return member;
  }

  #log({ groupId }: ConsumerGroup, message: string): void {
    this.#context.logger.info(`[GroupId ${groupId}] ${message}`);
  }
}

function protocolOf({ epoch }: Caller): string {
  return epoch === null ? 'classic protocol' : 'consumer protocol';
}

function replacement(group: ConsumerGroup, previous: ConsumerMember, member: ConsumerMember): GroupRecord[] {
  const { groupId } = group;
  const { memberId } = member;
  const target = group.latest.targets.get(previous.memberId) ?? new Map();
  const topicPartitions = toTopicPartitions(target).map(({ topicId, partitions }) => {
    return { topicId, partitions: [...partitions] };
  });
  return [
    ...removal(groupId, previous.memberId),
    { kind: 'consumer-member', groupId, memberId, value: member.subscription },
    { kind: 'consumer-target', groupId, memberId, value: { topicPartitions } },
    { kind: 'consumer-assignment', groupId, memberId, value: assignmentValue(member) },
  ];
}

/** Returns a member's tombstones, in the order in which they must be replayed. */
export function removal(groupId: string, memberId: string): GroupRecord[] {
  return [
    { kind: 'consumer-assignment', groupId, memberId, value: null },
    { kind: 'consumer-target', groupId, memberId, value: null },
    { kind: 'consumer-member', groupId, memberId, value: null },
  ];
}

export function unknownMember({ groupId }: { readonly groupId: string }, memberId: string): KafkaError {
  return new KafkaError(ErrorCode.UNKNOWN_MEMBER_ID, `Member ${memberId} is not a member of group ${groupId}.`);
}

export function requireStatic<Member extends { readonly memberId: string }>(
  existing: Member | undefined,
  { memberId, instanceId }: Pick<Caller, 'memberId' | 'instanceId'>,
): Member {
  if (existing === undefined) {
    throw new KafkaError(ErrorCode.UNKNOWN_MEMBER_ID, `Instance id ${instanceId} is unknown.`);
  }
  if (existing.memberId === memberId) return existing;
  throw new KafkaError(
    ErrorCode.FENCED_INSTANCE_ID,
    `Static member ${memberId} with instance id ${instanceId} was fenced by member ${existing.memberId}.`,
  );
}

function checkEpoch(member: ConsumerMember, { epoch, owned }: Caller): void {
  if (epoch === null || epoch === 0 || epoch === member.epoch) return;
  // The response with the current epoch may have been lost. In that case the member owns no partitions beyond its
  // assignment.
  if (epoch < member.epoch && epoch === member.previousEpoch && isSubset(owned, member.assigned)) return;
  throw new KafkaError(
    ErrorCode.FENCED_MEMBER_EPOCH,
    `The consumer group member has a ${epoch > member.epoch ? 'greater' : 'smaller'} member epoch (${epoch}) than the ` +
      `one known by the group coordinator (${member.epoch}). The member must abandon all its partitions and rejoin.`,
  );
}

function isSubset(owned: readonly TopicPartitions[] | null, assigned: AssignedPartitions): boolean {
  return (
    owned?.every(({ topicId, partitions }) => {
      const ofTopic = assigned.get(topicId);
      return ofTopic !== undefined && partitions.every((partition) => ofTopic.has(partition));
    }) === true
  );
}

interface GroupOfMembers<Member> {
  readonly groupId: string;
  readonly latest: { readonly members: ReadonlyMap<string, Member> };
  staticMember(instanceId: string): Member | undefined;
}

/**
 * Returns the member that a client claims to be. Throws a KafkaError if it is unknown or another member has its
 * instance id.
 */
export function requireMember<Member extends { readonly memberId: string }>(
  group: GroupOfMembers<Member>,
  { memberId, instanceId }: Pick<Caller, 'memberId' | 'instanceId'>,
): Member {
  if (instanceId !== null) return requireStatic(group.staticMember(instanceId), { memberId, instanceId });
  const member = group.latest.members.get(memberId);
  if (member === undefined) throw unknownMember(group, memberId);
  return member;
}
