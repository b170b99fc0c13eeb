/** Consumer group administration: lists, describes and deletes groups, and removes their members. */

import { javaHashCode } from '../../base/java/order.ts';
import { tryOr } from '../../base/try-or.ts';
import { api } from '../../network/api.ts';
import { decodeMessage } from '../../protocol/codec.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { STATES_WITH_MEMBERS } from '../../protocol/group-state.ts';
import { type KafkaError, ProtocolError } from '../../protocol/kafka-error.ts';
import {
  consumerGroupDescribeRequest,
  consumerGroupDescribeResponse,
} from '../../protocol/messages/consumer-group-describe.ts';
import { consumerProtocolAssignment, consumerProtocolSubscription } from '../../protocol/messages/consumer-protocol.ts';
import { deleteGroupsRequest, deleteGroupsResponse } from '../../protocol/messages/delete-groups.ts';
import { describeGroupsRequest, describeGroupsResponse } from '../../protocol/messages/describe-groups.ts';
import { leaveGroupRequest, leaveGroupResponse } from '../../protocol/messages/leave-group.ts';
import { listGroupsRequest, listGroupsResponse } from '../../protocol/messages/list-groups.ts';
import type { Deadline } from '../../runtime/scheduling/deadline.ts';
import type { CallOptions, ClusterClient } from '../cluster/cluster-client.ts';
import type { Coordinators } from '../cluster/coordinator.ts';
import { errorOrNull, throwOnError, toKafkaError } from '../error-text.ts';
import type { TopicPartition } from '../offsets.ts';
import { askAllBrokers, type Silence } from './all-brokers.ts';

const LIST_GROUPS = api(listGroupsRequest, listGroupsResponse);
export const DESCRIBE_GROUPS = api(describeGroupsRequest, describeGroupsResponse);
const CONSUMER_GROUP_DESCRIBE = api(consumerGroupDescribeRequest, consumerGroupDescribeResponse);
export const LEAVE_GROUP = api(leaveGroupRequest, leaveGroupResponse);
const DELETE_GROUPS = api(deleteGroupsRequest, deleteGroupsResponse);

/** An entry in the result of `admin.listGroups`. */
export interface ListedGroup {
  readonly id: string;
  readonly protocolType: string;
  /** Empty on brokers before 2.6 if the client may not describe the group. */
  readonly state: string;
  readonly type: string;
}

export interface GroupFilter {
  /** By default groups of all states. */
  readonly states?: readonly string[];
  readonly types?: readonly string[];
}

export async function listGroups(
  cluster: ClusterClient,
  filter: GroupFilter = {},
  silence: Silence = {},
): Promise<ListedGroup[]> {
  const deadline = cluster.deadline();
  await cluster.refresh([], { deadline, operation: 'findAllBrokers' });
  const about = { ...silence, deadline, operation: 'listGroups' };
  const results = await askAllBrokers(cluster, about, (options) => listGroupsOf(cluster, filter, options, silence));
  return results.flat();
}

/**
 * Lists the groups that one broker coordinates. If they are too many for one response, a caller that accepts a partial
 * list is told so, and gets the groups that have members.
 */
export async function listGroupsOf(
  cluster: ClusterClient,
  filter: GroupFilter,
  options: CallOptions & { readonly node: number },
  { leaveOut }: Silence,
): Promise<ListedGroup[]> {
  const { states = [], types = [] } = filter;
  let result = await cluster.call(LIST_GROUPS, { statesFilter: states, typesFilter: types }, options);
  if (result.errorCode === ErrorCode.POLICY_VIOLATION && leaveOut !== undefined) {
    leaveOut(options.node, toKafkaError(result.errorCode));
    result = await cluster.call(LIST_GROUPS, { statesFilter: STATES_WITH_MEMBERS, typesFilter: types }, options);
  }
  throwOnError(result.errorCode);
  let groups: ListedGroup[] = result.groups.map((g) => ({
    id: g.groupId,
    protocolType: g.protocolType,
    state: g.groupState,
    // Brokers that do not report a type have classic groups only.
    type: typeName(g.groupType || 'classic'),
  }));
  // Brokers before 2.6 list no states.
  if (groups.some(({ state }) => state === '')) {
    const response = await cluster.call(DESCRIBE_GROUPS, { groups: groups.map(({ id }) => id) }, options);
    const known = new Map(response.groups.map(({ groupId, groupState }) => [groupId, groupState]));
    groups = groups.map((group) => ({ ...group, state: known.get(group.id) ?? '' }));
  }
  // Older brokers ignore the filters, so apply them here.
  return groups.filter((group) => isAmong(states, group.state) && isAmong(types, group.type));
}

/** Brokers report the type in lower case, while Kafka's tools capitalize it. */
function typeName(type: string): string {
  return (type[0] as string).toUpperCase() + type.slice(1);
}

function isAmong(words: readonly string[], word: string): boolean {
  return words.length === 0 || words.some((candidate) => candidate.toLowerCase() === word.toLowerCase());
}

/** A member of a classic or consumer group. */
export interface GroupMember {
  readonly memberId: string;
  readonly instanceId: string | null;
  readonly clientId: string;
  readonly host: string;
  /** Empty unless the group is a consumer group. */
  readonly assignment: readonly TopicPartition[];
  /** Set only for groups that use the consumer protocol (KIP-848). */
  readonly epoch: number | undefined;
  readonly targetAssignment: readonly TopicPartition[] | undefined;
}

/** The state and members of a classic or consumer group. */
export interface GroupDescription {
  readonly id: string;
  readonly type: 'Classic' | 'Consumer';
  readonly state: string;
  readonly protocolType: string;
  readonly assignor: string;
  readonly groupEpoch: number | undefined;
  readonly targetEpoch: number | undefined;
  readonly coordinator: number;
  readonly members: readonly GroupMember[];
}

/** A group without members may have no protocol type. Other clients, such as Connect workers, have their own type. */
export function isOfConsumers({ protocolType }: { readonly protocolType: string }): boolean {
  return protocolType === 'consumer' || protocolType === '';
}

interface Topics {
  readonly topicPartitions: readonly { readonly topicName: string; readonly partitions: readonly number[] }[];
}

export function flattenAssignment(assignment: Topics): TopicPartition[] {
  return assignment.topicPartitions.flatMap((t) =>
    t.partitions.map((partition) => ({ topic: t.topicName, partition })),
  );
}

/** Describes a group that uses the consumer protocol. Returns undefined for any other group. */
async function describeConsumerGroup(
  cluster: ClusterClient,
  coordinators: Coordinators,
  id: string,
  deadline: Deadline,
): Promise<GroupDescription | undefined> {
  const operation = 'describeConsumerGroups(api=FIND_COORDINATOR)';
  if (!(await cluster.supports(CONSUMER_GROUP_DESCRIBE, deadline, operation))) return undefined;
  const response = await coordinators.call(
    id,
    CONSUMER_GROUP_DESCRIBE,
    { groupIds: [id], includeAuthorizedOperations: false },
    { codeOf: (r) => r.groups[0]?.errorCode ?? 0, deadline, operation: 'describeConsumerGroups' },
  );
  const group = response.groups[0];
  const code = group?.errorCode ?? ErrorCode.GROUP_ID_NOT_FOUND;
  if (code === ErrorCode.GROUP_ID_NOT_FOUND || code === ErrorCode.UNSUPPORTED_VERSION) return undefined;
  if (group === undefined || code !== 0) throw toKafkaError(code, group?.errorMessage);
  return {
    id,
    type: 'Consumer',
    state: group.groupState,
    protocolType: 'consumer',
    assignor: group.assignorName,
    groupEpoch: group.groupEpoch,
    targetEpoch: group.assignmentEpoch,
    coordinator: await coordinators.nodeOf(id, deadline, 'describeConsumerGroups'),
    members: group.members.map((m) => ({
      memberId: m.memberId,
      instanceId: m.instanceId,
      clientId: m.clientId,
      host: m.clientHost,
      assignment: flattenAssignment(m.assignment),
      epoch: m.memberEpoch,
      targetAssignment: flattenAssignment(m.targetAssignment),
    })),
  };
}

function decodeAssignment(bytes: Buffer): TopicPartition[] {
  if (bytes.length < 2) return [];
  const version = Math.min(bytes.readInt16BE(0), 3);
  const assignment = decodeMessage(consumerProtocolAssignment, version, bytes, 2);
  return assignment.assignedPartitions.flatMap((t) => t.partitions.map((partition) => ({ topic: t.topic, partition })));
}

/** Every version starts with the topics. The bytes are empty during a rebalance. */
function decodeSubscription(bytes: Buffer): readonly string[] | undefined {
  return tryOr(() => decodeMessage(consumerProtocolSubscription, 0, bytes, 2).topics, undefined);
}

export interface MemberProfile extends Pick<GroupMember, 'clientId' | 'host' | 'instanceId'> {
  /** The subscribed topics. Undefined if they are unknown, as with a regex that the broker evaluates. */
  readonly topics: readonly string[] | undefined;
}

interface DescribedMember {
  readonly memberId: string;
  readonly clientId: string;
  readonly clientHost: string;
  readonly instanceId?: string | null;
  readonly groupInstanceId?: string | null;
}

export interface GroupMembers {
  readonly count: number;
  /** The hashes of the member IDs. */
  readonly idHashes: readonly number[];
  readonly profiles?: readonly MemberProfile[];
  /** The partitions that the members hold. `member` is an index into `idHashes` and `profiles`. */
  readonly assigned: readonly (TopicPartition & { readonly member: number })[];
}

/** The members of each group, or the error code. */
export type GroupAssignments = Map<string, GroupMembers | number>;

export function groupMembers<Member extends DescribedMember>(
  members: readonly Member[],
  assignmentOf: (member: Member) => readonly TopicPartition[],
  topicsOf: (member: Member) => MemberProfile['topics'],
): GroupMembers {
  const assigned = members.flatMap((description, member) =>
    assignmentOf(description).map(({ topic, partition }) => ({ topic, partition, member })),
  );
  const profiles = members.map((description) => ({
    clientId: description.clientId,
    host: description.clientHost,
    instanceId: description.instanceId ?? description.groupInstanceId ?? null,
    topics: topicsOf(description),
  }));
  return { count: members.length, idHashes: members.map(({ memberId }) => javaHashCode(memberId)), profiles, assigned };
}

/** Returns the assignments of classic groups that one broker coordinates. */
export async function classicAssignments(
  cluster: ClusterClient,
  ids: readonly string[],
  options: CallOptions,
): Promise<GroupAssignments> {
  const { groups } = await cluster.call(DESCRIBE_GROUPS, { groups: ids }, options);
  const assigned = ({ members }: (typeof groups)[number]) => {
    try {
      return groupMembers(
        members,
        ({ memberAssignment }) => decodeAssignment(memberAssignment),
        ({ memberMetadata }) => decodeSubscription(memberMetadata),
      );
    } catch (error) {
      // Clients write these bytes, and one client's mistake must not hide the other groups.
      if (error instanceof ProtocolError || error instanceof RangeError) return ErrorCode.CORRUPT_MESSAGE;
      throw error;
    }
  };
  return new Map(groups.map((group) => [group.groupId, group.errorCode || assigned(group)]));
}

/** Returns the assignments of groups with the consumer protocol that one broker coordinates. */
export async function consumerAssignments(
  cluster: ClusterClient,
  groupIds: readonly string[],
  options: CallOptions,
): Promise<GroupAssignments> {
  const request = { groupIds, includeAuthorizedOperations: false };
  const { groups } = await cluster.call(CONSUMER_GROUP_DESCRIBE, request, options);
  return new Map(
    groups.map(({ groupId, errorCode, members }) => [
      groupId,
      errorCode ||
        groupMembers(
          members,
          ({ assignment }) => flattenAssignment(assignment),
          (member) => (member.subscribedTopicRegex ? undefined : member.subscribedTopicNames),
        ),
    ]),
  );
}

/** Throws GROUP_ID_NOT_FOUND when there is no such group. */
export async function describeGroup(
  cluster: ClusterClient,
  coordinators: Coordinators,
  id: string,
  deadline = cluster.deadline(),
): Promise<GroupDescription> {
  const consumer = await describeConsumerGroup(cluster, coordinators, id, deadline);
  if (consumer !== undefined) return consumer;
  const response = await coordinators.call(
    id,
    DESCRIBE_GROUPS,
    { groups: [id] },
    { codeOf: (r) => r.groups[0]?.errorCode ?? 0, deadline, operation: 'describeConsumerGroups' },
  );
  const group = response.groups[0];
  const code = group?.errorCode ?? ErrorCode.GROUP_ID_NOT_FOUND;
  // Before DescribeGroups version 6, brokers describe an unknown group as dead.
  if (group === undefined || code !== 0 || group.groupState === 'Dead') {
    const missing = code === 0 || code === ErrorCode.GROUP_ID_NOT_FOUND;
    // A share group is neither of the two group types that were requested.
    const text = group?.errorMessage?.replace('is not a classic group', 'is not a consumer group');
    if (missing) throw toKafkaError(ErrorCode.GROUP_ID_NOT_FOUND, text ?? `Group ${id} not found.`);
    throw toKafkaError(code, group?.errorMessage);
  }
  return {
    id,
    type: 'Classic',
    state: group.groupState,
    protocolType: group.protocolType,
    assignor: group.protocolData,
    groupEpoch: undefined,
    targetEpoch: undefined,
    coordinator: await coordinators.nodeOf(id, deadline, 'describeConsumerGroups'),
    members: group.members.map((m) => ({
      memberId: m.memberId,
      instanceId: m.groupInstanceId,
      clientId: m.clientId,
      host: m.clientHost,
      assignment: isOfConsumers(group) ? decodeAssignment(m.memberAssignment) : [],
      epoch: undefined,
      targetAssignment: undefined,
    })),
  };
}

/** Returns the metadata and the assignments of a classic group's members, for protocols other than the consumers'. */
export async function memberBytes(coordinators: Coordinators, id: string): Promise<Buffer> {
  const { groups } = await coordinators.call(
    id,
    DESCRIBE_GROUPS,
    { groups: [id] },
    { codeOf: (r) => r.groups[0]?.errorCode ?? 0, operation: 'describeConsumerGroups' },
  );
  const { errorCode = 0, members = [] } = groups[0] ?? {};
  if (errorCode !== 0) throw toKafkaError(errorCode);
  return Buffer.concat(members.flatMap((member) => [member.memberMetadata, member.memberAssignment]));
}

/** Returns null when the group was deleted, else the error. */
export async function deleteGroup(
  coordinators: Coordinators,
  group: string,
  deadline?: Deadline,
): Promise<KafkaError | null> {
  const response = await coordinators.call(
    group,
    DELETE_GROUPS,
    { groupsNames: [group] },
    {
      codeOf: (r) => r.results[0]?.errorCode ?? 0,
      operation: 'deleteConsumerGroups',
      ...(deadline === undefined ? {} : { deadline }),
    },
  );
  const code = response.results[0]?.errorCode ?? -1;
  return errorOrNull(code);
}

/** Removes members from a group by instance id or by member id, or by default all members. */
export async function removeMembers(
  cluster: ClusterClient,
  coordinators: Coordinators,
  group: string,
  options: {
    readonly instanceIds?: readonly string[];
    readonly memberIds?: readonly string[];
    readonly reason?: string;
  } = {},
): Promise<void> {
  const members =
    options.instanceIds?.map((groupInstanceId) => ({ memberId: '', groupInstanceId })) ??
    options.memberIds?.map((memberId) => ({ memberId, groupInstanceId: null })) ??
    (await describeGroup(cluster, coordinators, group)).members.map(({ memberId, instanceId }) => {
      return { memberId: instanceId === null ? memberId : '', groupInstanceId: instanceId };
    });
  if (members.length === 0) return;
  const reason = options.reason ?? 'an administrator removed it';
  const response = await coordinators.call(
    group,
    LEAVE_GROUP,
    { groupId: group, members: members.map((member) => ({ ...member, reason })) },
    { codeOf: (r) => r.errorCode, operation: 'removeMembersFromConsumerGroup' },
  );
  const code = response.errorCode || (response.members.find(({ errorCode }) => errorCode !== 0)?.errorCode ?? 0);
  throwOnError(code);
}
