/**
 * StreamsGroupHeartbeat, StreamsGroupDescribe and StreamsGroupTopologyDescriptionUpdate: Kafka Streams groups, for
 * which the broker assigns tasks and creates internal topics (KIP-1071).
 */

import { Status } from '../../../coordinator/group/streams/configured-topology.ts';
import { rejectedStreamsGroup } from '../../../coordinator/group/streams/streams-description.ts';
import type { StreamsHeartbeatResult } from '../../../coordinator/group/streams/streams-heartbeat.ts';
import { type InternalTopic, namedTopics } from '../../../coordinator/group/streams/topology.ts';
import type { TopologyDescription } from '../../../coordinator/group/streams/topology-descriptions.ts';
import { isInternalTopic } from '../../../coordinator/internal-topics.ts';
import { STREAMS_VERSION } from '../../../metadata/features.ts';
import { type ApiRow, apiRow, type RequestContext } from '../../../network/server/handler.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import { KafkaError } from '../../../protocol/kafka-error.ts';
import {
  streamsGroupDescribeRequest,
  streamsGroupDescribeResponse,
} from '../../../protocol/messages/streams-group-describe.ts';
import {
  streamsGroupHeartbeatRequest,
  streamsGroupHeartbeatResponse,
} from '../../../protocol/messages/streams-group-heartbeat.ts';
import {
  streamsGroupTopologyDescriptionUpdateRequest,
  streamsGroupTopologyDescriptionUpdateResponse,
} from '../../../protocol/messages/streams-group-topology-description-update.ts';
import { topicNameProblem } from '../../../protocol/topic-name.ts';
import { CLUSTER_NAME, Operation, ResourceType } from '../../../security/authorizer/acl.ts';
import type { CreatableTopic } from '../../topics/create-topics.ts';
import { describeAllowedGroups } from './describe-authorization.ts';
import {
  admitGroup,
  authorizeGroup,
  authorizeTopics,
  type GroupHandlerDeps,
  requesterOf,
  requireFeature,
  specificMessage,
} from './group-handler-deps.ts';

const GROUPS = 'Streams groups';

export function streamsGroupRows(deps: GroupHandlerDeps): ApiRow[] {
  return [heartbeatRow(deps), describeRow(deps), topologyDescriptionRow(deps)];
}

function heartbeatRow(deps: GroupHandlerDeps): ApiRow {
  return apiRow({
    request: streamsGroupHeartbeatRequest,
    response: streamsGroupHeartbeatResponse,
    handle: async (request, context) => {
      requireFeature(deps, STREAMS_VERSION, GROUPS);
      authorizeGroup(deps, context, 'READ', request.groupId);
      const topics = namedTopics(request.topology);
      checkNames(topics);
      authorizeTopics(deps, context, topics);
      const rejection = request.memberEpoch === 0 ? admitGroup(deps, context, request.groupId) : null;
      if (rejection !== null) return rejection;
      const result = await deps.coordinator.streams.heartbeat(requesterOf(context), request);
      return { throttleTimeMs: 0, errorCode: ErrorCode.NONE, ...withCreation(deps, context, result) };
    },
    errorResponse: (_request, errorCode, errorMessage) => ({
      throttleTimeMs: 0,
      errorCode,
      errorMessage: specificMessage(errorCode, errorMessage),
      ...{ memberId: '', memberEpoch: 0, heartbeatIntervalMs: 0, acceptableRecoveryLagLegacy: 0 },
      ...{ taskOffsetIntervalMs: 0, status: [], endpointInformationEpoch: 0 },
    }),
  });
}

/** For topology descriptions. Unlike in the other APIs, Kafka omits only the messages of authorization failures. */
function explanation(errorCode: number, errorMessage: string | null): string | null {
  const isDenied =
    errorCode === ErrorCode.GROUP_AUTHORIZATION_FAILED || errorCode === ErrorCode.TOPIC_AUTHORIZATION_FAILED;
  return isDenied ? null : errorMessage;
}

function checkNames(topics: readonly string[]): void {
  const reject = (message: string) => {
    throw new KafkaError(ErrorCode.STREAMS_INVALID_TOPOLOGY, message);
  };
  const internal = topics.filter(isInternalTopic);
  if (internal.length > 0)
    reject(`Use of Kafka internal topics ${internal.join(',')} in a Kafka Streams topology is prohibited.`);
  const invalid = topics.filter((name) => topicNameProblem(name) !== null);
  if (invalid.length > 0) reject(`Topic names ${invalid.join(',')} are not valid topic names.`);
}

/** Starts creating the missing internal topics, and adds any creation problems to the response's status. */
function withCreation(
  deps: GroupHandlerDeps,
  context: RequestContext,
  { response, missingTopics, settledIntervalMs }: StreamsHeartbeatResult,
): StreamsHeartbeatResult['response'] {
  if (missingTopics.length === 0) return response;
  const rejected = unauthorizedTopics(deps, context, missingTopics);
  const detail =
    rejected.length > 0
      ? `Unauthorized to CREATE on topics ${rejected.join(', ')}.`
      : create(deps, context, missingTopics);
  if (detail === null) return response;
  const status = (response.status ?? []).map((entry) =>
    entry.statusCode === Status.MISSING_INTERNAL_TOPICS
      ? { ...entry, statusDetail: `${entry.statusDetail}; ${detail}` }
      : entry,
  );
  return { ...response, status, heartbeatIntervalMs: settledIntervalMs };
}

function unauthorizedTopics(
  { authorization }: GroupHandlerDeps,
  context: RequestContext,
  topics: readonly InternalTopic[],
): string[] {
  const { CREATE } = Operation;
  if (authorization.authorize(context, CREATE, ResourceType.CLUSTER, CLUSTER_NAME, { logIfDenied: false })) return [];
  const names = topics.map(({ name }) => name);
  const allowed = authorization.filterByAuthorized(context, CREATE, ResourceType.TOPIC, names, (name) => name);
  return names.filter((name) => !allowed.has(name));
}

/** Starts the creation. Returns a description of recent failures, or null if there were none. */
function create(deps: GroupHandlerDeps, context: RequestContext, topics: readonly InternalTopic[]): string | null {
  const wanted = topics.map(
    ({ name, partitions, replicationFactor, topicConfigs }): CreatableTopic => ({
      name,
      numPartitions: partitions,
      replicationFactor: replicationFactor || -1,
      assignments: [],
      configs: topicConfigs.map(({ key, value }) => ({ name: key, value })),
    }),
  );
  const failed = [...deps.createStreamsTopics(wanted, context)].map(([name, reason]) => `${name} (${reason})`);
  if (failed.length === 0) return null;
  const more = failed.length > 3 ? ` and ${failed.length - 3} more` : '';
  return `Creation failed: ${failed.slice(0, 3).join(', ')}${more}.`;
}

function describeRow(deps: GroupHandlerDeps): ApiRow {
  return apiRow({
    request: streamsGroupDescribeRequest,
    response: streamsGroupDescribeResponse,
    handle: (request, context) => {
      requireFeature(deps, STREAMS_VERSION, GROUPS);
      return describeAllowedGroups(deps, context, request, {
        describe: (groupIds) => deps.coordinator.streams.describe(groupIds, request.includeTopologyDescription),
        reject: rejectedStreamsGroup,
        topicsOf: ({ topology, topologyDescription }) => [
          ...namedTopics(topology),
          ...describedTopics(topologyDescription),
        ],
      });
    },
    errorResponse: ({ groupIds }, errorCode, errorMessage) => ({
      throttleTimeMs: 0,
      groups: groupIds.map((groupId) =>
        rejectedStreamsGroup(groupId, errorCode, specificMessage(errorCode, errorMessage)),
      ),
    }),
  });
}

/** A topology description also names the application's sink topics, which the group's topology does not contain. */
function describedTopics(description: TopologyDescription | null): string[] {
  const { subtopologies, globalStores } = description ?? { subtopologies: [], globalStores: [] };
  const nodes = [
    ...subtopologies.flatMap((subtopology) => subtopology.nodes),
    ...globalStores.flatMap(({ source, processor }) => [source, processor]),
  ];
  return nodes.flatMap(({ sourceTopics, sinkTopic }) => [...sourceTopics, ...(sinkTopic === null ? [] : [sinkTopic])]);
}

function topologyDescriptionRow(deps: GroupHandlerDeps): ApiRow {
  return apiRow({
    request: streamsGroupTopologyDescriptionUpdateRequest,
    response: streamsGroupTopologyDescriptionUpdateResponse,
    handle: (request, context) => {
      requireFeature(deps, STREAMS_VERSION, GROUPS);
      authorizeGroup(deps, context, 'READ', request.groupId);
      deps.coordinator.streams.updateTopologyDescription(request);
      return { throttleTimeMs: 0, errorCode: ErrorCode.NONE, errorMessage: null };
    },
    errorResponse: (_request, errorCode, errorMessage) => {
      return { throttleTimeMs: 0, errorCode, errorMessage: explanation(errorCode, errorMessage) };
    },
  });
}
