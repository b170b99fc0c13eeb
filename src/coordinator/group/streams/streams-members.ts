/** Finds or creates the streams member that sent a heartbeat, and rejects members that have been fenced or removed. */

import { isDeepStrictEqual } from 'node:util';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import { KafkaError } from '../../../protocol/kafka-error.ts';
import type { StreamsGroupHeartbeatRequest } from '../../../protocol/messages/streams-group-heartbeat.ts';
import type { StreamsGroupMemberMetadataValue } from '../../../protocol/records/streams-group.ts';
import { STATIC_LEAVE_EPOCH } from '../consumer/consumer-member.ts';
import { requireStatic, unknownMember } from '../consumer/members.ts';
import type { GroupContext, Requester } from '../group-context.ts';
import type { GroupRecord } from '../group-records.ts';
import type { StreamsGroup } from './streams-group.ts';
import { currentTasksValue, newStreamsMember, type StreamsMember } from './streams-member.ts';
import { fromTaskIds, hasTask, NO_TARGET, ROLES, type Tasks, tasksIn, toTaskIds } from './tasks.ts';

export interface FoundMember {
  readonly member: StreamsMember;
  /** The static member that this one replaces. */
  readonly replaced?: StreamsMember;
}

export function checkSize(
  { config }: GroupContext,
  group: StreamsGroup,
  { memberId, instanceId }: StreamsGroupHeartbeatRequest,
): void {
  const { maxSize } = config.streams;
  if (group.latest.members.size < maxSize || group.latest.members.has(memberId)) return;
  if (instanceId !== null && group.staticMember(instanceId) !== undefined) return;
  const message = `The streams group has reached its maximum capacity of ${maxSize} members.`;
  throw new KafkaError(ErrorCode.GROUP_MAX_SIZE_REACHED, message);
}

/** Returns null if the heartbeat omits the member's tasks. */
export function ownedTasks({ activeTasks, standbyTasks, warmupTasks }: StreamsGroupHeartbeatRequest): Tasks | null {
  if (activeTasks === null || standbyTasks === null || warmupTasks === null) return null;
  return { active: fromTaskIds(activeTasks), standby: fromTaskIds(standbyTasks), warmup: fromTaskIds(warmupTasks) };
}

export function findMember(
  { logger }: GroupContext,
  group: StreamsGroup,
  request: StreamsGroupHeartbeatRequest,
  records: GroupRecord[],
): FoundMember {
  const { memberId, instanceId, memberEpoch } = request;
  const isJoining = memberEpoch === 0;
  const existing = instanceId === null ? group.latest.members.get(memberId) : group.staticMember(instanceId);
  if (!isJoining) {
    const member = instanceId === null ? existing : requireStatic(existing, { memberId, instanceId });
    if (member === undefined) throw unknownMember(group, memberId);
    checkEpoch(member, request);
    return { member };
  }
  const log = (message: string) => logger.info(`[GroupId ${group.groupId}][MemberId ${memberId}] ${message}`);
  if (instanceId === null || existing === undefined) {
    log(`${instanceId === null ? 'Member' : `Static member with instance id ${instanceId}`} joins the streams group.`);
    return { member: group.latest.members.get(memberId) ?? newStreamsMember(memberId) };
  }
  if (existing.epoch !== STATIC_LEAVE_EPOCH) {
    // The same member is rejoining: it missed the response to its first heartbeat, or was fenced and is starting over.
    if (existing.memberId === memberId) return { member: existing };
    const message = `Static member ${memberId} with instance id ${instanceId} cannot join the group because the instance id is owned by`;
    throw new KafkaError(ErrorCode.UNRELEASED_INSTANCE_ID, `${message} ${existing.memberId} member.`);
  }
  log(`Static member with instance id ${instanceId} replaces member ${existing.memberId}.`);
  const member = { ...existing, memberId, epoch: 0, previousEpoch: 0 };
  records.push(...replacement(group, existing, member));
  return existing.memberId === memberId ? { member } : { member, replaced: existing };
}

function replacement(group: StreamsGroup, previous: StreamsMember, member: StreamsMember): GroupRecord[] {
  const { groupId } = group;
  const { memberId } = member;
  return [
    ...removal(groupId, previous.memberId),
    { kind: 'streams-member', groupId, memberId, value: member.metadata },
    { kind: 'streams-target', groupId, memberId, value: targetValue(group.latest.targets.get(previous.memberId)) },
    { kind: 'streams-assignment', groupId, memberId, value: currentTasksValue(member) },
  ];
}

export function targetValue(target: Tasks = NO_TARGET) {
  return {
    activeTasks: toTaskIds(target.active),
    standbyTasks: toTaskIds(target.standby),
    warmupTasks: toTaskIds(target.warmup),
  };
}

/** Returns a member's tombstones, in the order in which they must be replayed. */
export function removal(groupId: string, memberId: string): GroupRecord[] {
  return [
    { kind: 'streams-assignment', groupId, memberId, value: null },
    { kind: 'streams-target', groupId, memberId, value: null },
    { kind: 'streams-member', groupId, memberId, value: null },
  ];
}

function checkEpoch(member: StreamsMember, request: StreamsGroupHeartbeatRequest): void {
  const { memberEpoch } = request;
  if (memberEpoch === member.epoch) return;
  // The response with the current epoch may have been lost. In that case the member owns no tasks beyond its
  // assignment.
  if (memberEpoch < member.epoch && memberEpoch === member.previousEpoch && hasNoMore(ownedTasks(request), member))
    return;
  throw new KafkaError(
    ErrorCode.FENCED_MEMBER_EPOCH,
    `The streams group member has a ${memberEpoch > member.epoch ? 'greater' : 'smaller'} member epoch (${memberEpoch}) ` +
      `than the one known by the group coordinator (${member.epoch}). The member must abandon all its partitions and rejoin.`,
  );
}

/**
 * Reports whether the member owns fewer tasks than assigned, which means that the response with them may have been
 * lost.
 */
export function lacksTasks({ assigned }: StreamsMember, request: StreamsGroupHeartbeatRequest): boolean {
  const owned = ownedTasks(request);
  return (
    owned !== null && ROLES.some((role) => [...tasksIn(assigned[role])].some((task) => !hasTask(owned[role], task)))
  );
}

function hasNoMore(owned: Tasks | null, { assigned }: StreamsMember): boolean {
  return (
    owned !== null && ROLES.every((role) => [...tasksIn(owned[role])].every((task) => hasTask(assigned[role], task)))
  );
}

/**
 * Returns the member updated from the heartbeat, or the same object if nothing changed. Null, or -1, leaves a field
 * unchanged.
 */
export function withMetadata(
  member: StreamsMember,
  { clientId, clientHost }: Requester,
  request: StreamsGroupHeartbeatRequest,
): StreamsMember {
  const previous = member.metadata;
  const { memberEpoch, rebalanceTimeoutMs, userEndpoint } = request;
  const metadata: StreamsGroupMemberMetadataValue = {
    instanceId: request.instanceId ?? previous.instanceId,
    rackId: request.rackId ?? previous.rackId,
    clientId,
    clientHost,
    rebalanceTimeoutMs: rebalanceTimeoutMs === -1 ? previous.rebalanceTimeoutMs : rebalanceTimeoutMs,
    topologyEpoch: request.topology?.epoch ?? previous.topologyEpoch,
    processId: request.processId ?? previous.processId,
    // A rejoining application may no longer have an endpoint.
    userEndpoint: memberEpoch === 0 ? userEndpoint : (userEndpoint ?? previous.userEndpoint),
    clientTags: request.clientTags?.toSorted((a, b) => (a.key < b.key ? -1 : 1)) ?? previous.clientTags,
  };
  return isDeepStrictEqual(metadata, previous) ? member : { ...member, metadata };
}

/** A static member that returns with only a different endpoint does not require moving tasks. */
export function mustReassign({ metadata: previous }: StreamsMember, { metadata }: StreamsMember): boolean {
  if (metadata.instanceId === null) return true;
  const partOf = ({ topologyEpoch, rackId, clientTags, processId }: StreamsGroupMemberMetadataValue) => {
    return { topologyEpoch, rackId, clientTags, processId };
  };
  return !isDeepStrictEqual(partOf(previous), partOf(metadata));
}
