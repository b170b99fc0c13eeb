/** Rejects heartbeats that are invalid in every group state. */
import { ErrorCode } from '../../../protocol/error-codes.ts';
import { KafkaError } from '../../../protocol/kafka-error.ts';
import type { ConsumerGroupHeartbeatRequest } from '../../../protocol/messages/consumer-group-heartbeat.ts';
import { LEAVE_EPOCH, STATIC_LEAVE_EPOCH } from './consumer-member.ts';

/** From this version on, members generate their own id. */
const MEMBER_ID_FROM = 1;

export function checkHeartbeat(
  request: ConsumerGroupHeartbeatRequest,
  apiVersion: number,
  assignors: readonly string[],
): void {
  const { memberEpoch, serverAssignor } = request;
  const needsId = apiVersion >= MEMBER_ID_FROM || memberEpoch > 0 || memberEpoch === LEAVE_EPOCH;
  if (needsId) refuseIf(request.memberId === '', "MemberId can't be empty.");
  refuseIf(request.groupId === '', "GroupId can't be empty.");
  refuseIf(request.instanceId === '', "InstanceId can't be empty.");
  refuseIf(request.rackId === '', "RackId can't be empty.");
  if (memberEpoch === 0) checkFirst(request);
  refuseIf(memberEpoch === STATIC_LEAVE_EPOCH && request.instanceId === null, "InstanceId can't be null.");
  refuseIf(memberEpoch < STATIC_LEAVE_EPOCH, 'MemberEpoch is invalid.');
  if (serverAssignor === null || assignors.includes(serverAssignor)) return;
  throw new KafkaError(
    ErrorCode.UNSUPPORTED_ASSIGNOR,
    `ServerAssignor ${serverAssignor} is not supported. Supported assignors: ${assignors.join(', ')}.`,
  );
}

function checkFirst(request: ConsumerGroupHeartbeatRequest): void {
  const { rebalanceTimeoutMs, topicPartitions, subscribedTopicNames, subscribedTopicRegex } = request;
  refuseIf(rebalanceTimeoutMs === -1, 'RebalanceTimeoutMs must be provided in first request.');
  refuseIf(topicPartitions?.length !== 0, 'TopicPartitions must be empty when (re-)joining.');
  refuseIf(
    subscribedTopicNames === null && subscribedTopicRegex === null,
    'Either SubscribedTopicNames or SubscribedTopicRegex must be non-null when (re-)joining.',
  );
}

function refuseIf(isWrong: boolean, message: string): void {
  if (isWrong) throw new KafkaError(ErrorCode.INVALID_REQUEST, message);
}
