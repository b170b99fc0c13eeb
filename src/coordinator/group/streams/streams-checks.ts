/** Rejects streams heartbeats that are invalid in every group state. */
import { ErrorCode } from '../../../protocol/error-codes.ts';
import { KafkaError } from '../../../protocol/kafka-error.ts';
import type { StreamsGroupHeartbeatRequest } from '../../../protocol/messages/streams-group-heartbeat.ts';
import { LEAVE_EPOCH, STATIC_LEAVE_EPOCH } from '../consumer/consumer-member.ts';
import { rejectIf } from '../reject-if.ts';

export function isLeaving({ memberEpoch }: StreamsGroupHeartbeatRequest): boolean {
  return memberEpoch === LEAVE_EPOCH || memberEpoch === STATIC_LEAVE_EPOCH;
}

export function checkStreamsHeartbeat(request: StreamsGroupHeartbeatRequest): void {
  const { memberEpoch, activeTasks, standbyTasks, warmupTasks, topology } = request;
  const hasRegexes = topology?.subtopologies.some(({ sourceTopicRegex }) => sourceTopicRegex.length > 0) === true;
  rejectIf(hasRegexes, 'Regular expressions for source topics are not supported yet.');
  rejectIf(request.memberId === '', "MemberId can't be empty.");
  rejectIf(request.groupId === '', "GroupId can't be empty.");
  rejectIf(request.instanceId === '', "InstanceId can't be empty.");
  rejectIf(request.rackId === '', "RackId can't be empty.");
  if (memberEpoch === 0) checkFirst(request);
  rejectIf(memberEpoch === STATIC_LEAVE_EPOCH && request.instanceId === null, "InstanceId can't be null.");
  rejectIf(
    memberEpoch < STATIC_LEAVE_EPOCH,
    `MemberEpoch is ${memberEpoch}, but must be greater than or equal to ${STATIC_LEAVE_EPOCH}.`,
  );
  const absent = [activeTasks, standbyTasks, warmupTasks].filter((tasks) => tasks === null).length;
  rejectIf(absent === 1 || absent === 2, 'If one task-type is non-null, all must be non-null.');
  rejectIf(memberEpoch !== 0 && topology !== null, 'Topology can only be provided when (re-)joining.');
}

function checkFirst(request: StreamsGroupHeartbeatRequest): void {
  rejectIf(request.rebalanceTimeoutMs === -1, 'RebalanceTimeoutMs must be provided in first request.');
  const hasTasks = (tasks: readonly unknown[] | null) => tasks !== null && tasks.length > 0;
  rejectIf(hasTasks(request.activeTasks), 'ActiveTasks must be empty when (re-)joining.');
  rejectIf(hasTasks(request.standbyTasks), 'StandbyTasks must be empty when (re-)joining.');
  rejectIf(hasTasks(request.warmupTasks), 'WarmupTasks must be empty when (re-)joining.');
  rejectIf(request.topology === null, 'Topology must be non-null when (re-)joining.');
  const changelogs = request.topology?.subtopologies.flatMap(({ stateChangelogTopics }) => stateChangelogTopics) ?? [];
  const sized = changelogs.find(({ partitions }) => partitions !== 0);
  if (sized === undefined) return;
  const message = `Changelog topic ${sized.name} must have an undefined partition count, but it is set to ${sized.partitions}.`;
  throw new KafkaError(ErrorCode.STREAMS_INVALID_TOPOLOGY, message);
}
