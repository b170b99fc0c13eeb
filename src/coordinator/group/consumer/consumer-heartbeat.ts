/**
 * ConsumerGroupHeartbeat: the only request that a member sends between joining and leaving (KIP-848). It carries the
 * member's subscription and owned partitions. The response has the member's epoch and, if it changed, its assignment.
 */

import type { PureSteps } from '../../../base/steps.ts';
import { randomUuid } from '../../../base/uuid.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import { KafkaError } from '../../../protocol/kafka-error.ts';
import type {
  ConsumerGroupHeartbeatRequest,
  ConsumerGroupHeartbeatResponse,
} from '../../../protocol/messages/consumer-group-heartbeat.ts';
import type { ConsumerGroupMemberMetadataValue } from '../../../protocol/records/group.ts';
import { ClassicGroup } from '../classic/classic-group.ts';
import {
  type GroupContext,
  type GroupOutcome,
  type GroupResult,
  groupResult,
  type Requester,
} from '../group-context.ts';
import type { GroupRecord } from '../group-records.ts';
import { timeoutsOf } from '../group-timeouts.ts';
import { NO_PARTITIONS, sameAssigned, toTopicPartitions } from './assignment.ts';
import { ConsumerGroup } from './consumer-group.ts';
import {
  assignmentValue,
  type ConsumerMember,
  LEAVE_EPOCH,
  STATIC_LEAVE_EPOCH,
  sameSubscription,
} from './consumer-member.ts';
import type { Fencing } from './fencing.ts';
import type { GroupReconciler } from './group-reconciler.ts';
import { checkSize, Members, requireMember } from './members.ts';
import { upgraded } from './migration.ts';
import { membersWith } from './subscriptions.ts';

/** Members that are waiting for partitions get a short heartbeat interval. In Kafka they wait for a full interval. */
const UNSETTLED_INTERVAL_MS = 500;

export type ConsumerHeartbeatResponse = Pick<
  ConsumerGroupHeartbeatResponse,
  'memberId' | 'memberEpoch' | 'heartbeatIntervalMs' | 'assignment'
>;

export class ConsumerHeartbeat {
  readonly #context: GroupContext;
  readonly #fencing: Fencing;
  readonly #members: Members;
  readonly #reconciler: GroupReconciler;

  constructor(context: GroupContext, fencing: Fencing, reconciler: GroupReconciler) {
    this.#context = context;
    this.#fencing = fencing;
    this.#members = new Members(context);
    this.#reconciler = reconciler;
  }

  heartbeat(requester: Requester, request: ConsumerGroupHeartbeatRequest): GroupOutcome<ConsumerHeartbeatResponse> {
    const { memberEpoch } = request;
    const isLeaving = memberEpoch === LEAVE_EPOCH || memberEpoch === STATIC_LEAVE_EPOCH;
    return isLeaving ? this.#leave(request) : this.#handleHeartbeat(requester, request);
  }

  *#handleHeartbeat(
    requester: Requester,
    request: ConsumerGroupHeartbeatRequest,
  ): PureSteps<GroupResult<ConsumerHeartbeatResponse>> {
    const { groupId, memberEpoch, instanceId, topicPartitions: owned } = request;
    const isJoining = memberEpoch === 0;
    const records: GroupRecord[] = [];
    const group = this.#group(groupId, isJoining, records);
    checkSize(this.#context, group, request);
    const { random } = this.#context;
    // Members that use version 0 join without an id and learn it from the response.
    const memberId = request.memberId || randomUuid((size) => random.bytes(size));
    const caller = { memberId, instanceId, epoch: memberEpoch, owned, isJoining };
    const previous = this.#members.find(group, caller, records);
    const subscribed = updated(previous, requester, request);
    const { member, isSettled } = yield* this.#reconciler.advance(group, previous, subscribed, { owned, records });
    this.#fencing.keepAlive(groupId, member);
    const members = membersWith(group, subscribed);
    this.#reconciler.regexResolver.refresh(group, members, requester);
    const intervalMs = timeoutsOf(this.#context.image(), group, this.#context.config.consumer).heartbeatIntervalMs;
    const isFull = request.rebalanceTimeoutMs !== -1 && hasSubscription(request) && owned !== null;
    const includesAssignment = isJoining || isFull || !sameAssigned(previous.assigned, member.assigned);
    return groupResult(
      {
        memberId: member.memberId,
        memberEpoch: member.epoch,
        heartbeatIntervalMs:
          isSettled && !this.#reconciler.regexResolver.arePending(group, members)
            ? intervalMs
            : Math.min(intervalMs, UNSETTLED_INTERVAL_MS),
        assignment: includesAssignment ? assignmentOf(member) : null,
      },
      records,
    );
  }

  /** An empty classic group is converted to a consumer group and keeps its offsets. */
  #group(groupId: string, isJoining: boolean, records: GroupRecord[]): ConsumerGroup {
    const group = this.#context.groups.get(groupId);
    if (group instanceof ConsumerGroup) return group;
    if (group === undefined && isJoining) return new ConsumerGroup(groupId);
    if (group instanceof ClassicGroup && isJoining && group.memberCount === 0) {
      this.#context.logger.info(`[GroupId ${groupId}] Converted the empty classic group to a consumer group.`);
      records.push(...group.tombstones());
      return new ConsumerGroup(groupId);
    }
    if (group instanceof ClassicGroup && isJoining) {
      const converted = upgraded(this.#context, group, records);
      for (const member of converted.latest.members.values()) this.#fencing.keepAlive(groupId, member);
      return converted;
    }
    const message = group === undefined ? `Consumer group ${groupId} not found.` : notConsumer(groupId);
    throw new KafkaError(ErrorCode.GROUP_ID_NOT_FOUND, message);
  }

  #leave(request: ConsumerGroupHeartbeatRequest): GroupResult<ConsumerHeartbeatResponse> {
    const { groupId, memberId, memberEpoch, instanceId } = request;
    const group = this.#group(groupId, false, []);
    const response = { memberId, memberEpoch, heartbeatIntervalMs: 0, assignment: null };
    const member = requireMember(group, { memberId, instanceId });
    const isTemporary = instanceId !== null && memberEpoch === STATIC_LEAVE_EPOCH;
    const { logger } = this.#context;
    logger.info(
      `[GroupId ${groupId}] Member ${memberId} ${isTemporary ? 'temporarily left' : 'left'} the consumer group.`,
    );
    if (!isTemporary) return { ...groupResult(response), ...this.#fencing.remove(group, [member]) };
    const value = assignmentValue(asTemporarilyLeft(member));
    return groupResult(response, [{ kind: 'consumer-assignment', groupId, memberId, value }]);
  }
}

function notConsumer(groupId: string): string {
  return `Group ${groupId} is not a consumer group.`;
}

/** A static member that leaves temporarily keeps its partitions. */
function asTemporarilyLeft(member: ConsumerMember): ConsumerMember {
  const assigned = new Map(
    Array.from(member.assigned, ([topicId, partitions]) => [
      topicId,
      new Map([...partitions.keys()].map((p) => [p, 0])),
    ]),
  );
  return { ...member, epoch: STATIC_LEAVE_EPOCH, pendingRevocation: NO_PARTITIONS, assigned };
}

function hasSubscription(request: ConsumerGroupHeartbeatRequest): boolean {
  return request.subscribedTopicNames !== null || request.subscribedTopicRegex !== null;
}

/** Returns the member updated from the heartbeat. Null, or -1, leaves a field unchanged. */
function updated(
  member: ConsumerMember,
  { clientId, clientHost }: Requester,
  request: ConsumerGroupHeartbeatRequest,
): ConsumerMember {
  const previous = member.subscription;
  const names = request.subscribedTopicNames;
  const subscription: ConsumerGroupMemberMetadataValue = {
    instanceId: request.instanceId ?? previous.instanceId,
    rackId: request.rackId ?? previous.rackId,
    clientId,
    clientHost,
    subscribedTopicNames: names === null ? previous.subscribedTopicNames : [...new Set(names)].sort(),
    subscribedTopicRegex: request.subscribedTopicRegex ?? previous.subscribedTopicRegex,
    rebalanceTimeoutMs: request.rebalanceTimeoutMs === -1 ? previous.rebalanceTimeoutMs : request.rebalanceTimeoutMs,
    serverAssignor: request.serverAssignor ?? previous.serverAssignor,
    classicMemberMetadata: null,
  };
  return sameSubscription(previous, subscription) ? member : { ...member, subscription };
}

function assignmentOf({ assigned }: ConsumerMember): ConsumerHeartbeatResponse['assignment'] {
  return {
    topicPartitions: toTopicPartitions(assigned).map(({ topicId, partitions }) => {
      return { topicId, partitions: [...partitions] };
    }),
  };
}
