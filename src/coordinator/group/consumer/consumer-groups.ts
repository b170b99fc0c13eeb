/** The entry point for the broker's consumer group handlers (KIP-848). */

import { ErrorCode } from '../../../protocol/error-codes.ts';
import { KafkaError } from '../../../protocol/kafka-error.ts';
import type { ConsumerGroupHeartbeatRequest } from '../../../protocol/messages/consumer-group-heartbeat.ts';
import type { GroupContext, GroupOutcome, Requester } from '../group-context.ts';
import { rejectIf } from '../reject-if.ts';
import { rejectedGroup } from '../rejected-group.ts';
import { type DescribedConsumerGroup, describeConsumerGroup } from './consumer-description.ts';
import type { ConsumerHeartbeat, ConsumerHeartbeatResponse } from './consumer-heartbeat.ts';
import { LEAVE_EPOCH, STATIC_LEAVE_EPOCH } from './consumer-member.ts';
import type { TopicPatterns } from './topic-patterns.ts';

export interface ConsumerGroupsOptions {
  /** Runs an operation on the group's shard. Rejects with a KafkaError. */
  readonly write: <Response>(
    groupId: string,
    operation: (heartbeats: ConsumerHeartbeat) => GroupOutcome<Response>,
  ) => Promise<Response>;
  readonly describe: (
    groupIds: readonly string[],
    describe: (context: GroupContext, groupId: string) => DescribedConsumerGroup,
    reject: typeof rejectedGroup,
  ) => DescribedConsumerGroup[];
  readonly patterns: TopicPatterns;
  readonly assignors: () => readonly string[];
}

export class ConsumerGroups {
  readonly #options: ConsumerGroupsOptions;

  constructor(options: ConsumerGroupsOptions) {
    this.#options = options;
  }

  /** Throws a KafkaError if the heartbeat is rejected. */
  async heartbeat(requester: Requester, request: ConsumerGroupHeartbeatRequest): Promise<ConsumerHeartbeatResponse> {
    const { write, patterns, assignors } = this.#options;
    checkHeartbeat(request, requester.apiVersion, assignors());
    if (request.subscribedTopicRegex) await patterns.check(request.subscribedTopicRegex);
    return write(request.groupId, (heartbeats) => heartbeats.heartbeat(requester, request));
  }

  describe(groupIds: readonly string[]): DescribedConsumerGroup[] {
    return this.#options.describe(groupIds, describeConsumerGroup, rejectedGroup);
  }
}

// Rejects heartbeats that are invalid in every group state.

/** From this version on, members generate their own id. */
const MEMBER_ID_FROM = 1;

function checkHeartbeat(
  request: ConsumerGroupHeartbeatRequest,
  apiVersion: number,
  assignors: readonly string[],
): void {
  const { memberEpoch, serverAssignor } = request;
  const needsId = apiVersion >= MEMBER_ID_FROM || memberEpoch > 0 || memberEpoch === LEAVE_EPOCH;
  if (needsId) rejectIf(request.memberId === '', "MemberId can't be empty.");
  rejectIf(request.groupId === '', "GroupId can't be empty.");
  rejectIf(request.instanceId === '', "InstanceId can't be empty.");
  rejectIf(request.rackId === '', "RackId can't be empty.");
  if (memberEpoch === 0) checkFirst(request);
  rejectIf(memberEpoch === STATIC_LEAVE_EPOCH && request.instanceId === null, "InstanceId can't be null.");
  rejectIf(memberEpoch < STATIC_LEAVE_EPOCH, 'MemberEpoch is invalid.');
  if (serverAssignor === null || assignors.includes(serverAssignor)) return;
  throw new KafkaError(
    ErrorCode.UNSUPPORTED_ASSIGNOR,
    `ServerAssignor ${serverAssignor} is not supported. Supported assignors: ${assignors.join(', ')}.`,
  );
}

function checkFirst(request: ConsumerGroupHeartbeatRequest): void {
  const { rebalanceTimeoutMs, topicPartitions, subscribedTopicNames, subscribedTopicRegex } = request;
  rejectIf(rebalanceTimeoutMs === -1, 'RebalanceTimeoutMs must be provided in first request.');
  rejectIf(topicPartitions?.length !== 0, 'TopicPartitions must be empty when (re-)joining.');
  rejectIf(
    subscribedTopicNames === null && subscribedTopicRegex === null,
    'Either SubscribedTopicNames or SubscribedTopicRegex must be non-null when (re-)joining.',
  );
}
