/** OffsetForLeaderEpoch (KIP-101, KIP-320): returns the end offset of a leader epoch. */
import { type ApiRow, apiRow, type RequestContext } from '../../network/server/handler.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import {
  type OffsetForLeaderEpochRequest,
  offsetForLeaderEpochRequest,
  offsetForLeaderEpochResponse,
} from '../../protocol/messages/offset-for-leader-epoch.ts';
import { CLUSTER_NAME, Operation, ResourceType } from '../../security/authorizer/acl.ts';
import { type AuthorizedNames, EVERY_NAME } from '../../security/authorizer/authorization.ts';
import type { BrokerServices } from '../services.ts';

type PartitionRequest = OffsetForLeaderEpochRequest['topics'][number]['partitions'][number];

export function offsetForLeaderEpochRow(services: BrokerServices): ApiRow {
  return apiRow({
    request: offsetForLeaderEpochRequest,
    response: offsetForLeaderEpochResponse,
    handle: (request, context) => {
      const described = describedTopics(services, request, context);
      return {
        throttleTimeMs: 0,
        topics: request.topics.map(({ topic, partitions }) => ({
          topic,
          partitions: described.has(topic)
            ? partitions.map((partition) => partitionResult(services, topic, partition))
            : partitions.map(({ partition }) => ({ errorCode: ErrorCode.TOPIC_AUTHORIZATION_FAILED, partition })),
        })),
      };
    },
    errorResponse: (request, code) => ({
      throttleTimeMs: 0,
      topics: request.topics.map((topic) => ({
        topic: topic.topic,
        partitions: topic.partitions.map(({ partition }) => ({ errorCode: code, partition })),
      })),
    }),
  });
}

/** Brokers may query every topic; clients only the topics that they may describe. */
function describedTopics(
  { authorization }: BrokerServices,
  request: OffsetForLeaderEpochRequest,
  context: RequestContext,
): AuthorizedNames {
  const { CLUSTER_ACTION, DESCRIBE } = Operation;
  const quietly = { logIfDenied: false };
  if (authorization.authorize(context, CLUSTER_ACTION, ResourceType.CLUSTER, CLUSTER_NAME, quietly)) return EVERY_NAME;
  return authorization.filterByAuthorized(context, DESCRIBE, ResourceType.TOPIC, request.topics, ({ topic }) => topic);
}

function partitionResult(services: BrokerServices, topic: string, request: PartitionRequest) {
  const index = request.partition;
  const partition = services.replicas.get(topic, index);
  if (!partition) return { errorCode: services.absentPartitionError(topic, index), partition: index };
  const errorCode = partition.checkLeader(request.currentLeaderEpoch);
  if (errorCode !== ErrorCode.NONE) return { errorCode, partition: index };
  const end = partition.log.endOffsetForEpoch(request.leaderEpoch);
  return { errorCode, partition: index, leaderEpoch: end.leaderEpoch, endOffset: end.endOffset };
}
