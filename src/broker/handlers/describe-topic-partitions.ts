/** DescribeTopicPartitions (KIP-966): describes topics with their eligible leader replicas, one page at a time. */
import { type Steps, sortInSteps } from '../../base/steps.ts';
import { ZERO_UUID } from '../../base/uuid.ts';
import { isInternalTopic } from '../../coordinator/internal-topics.ts';
import type { MetadataImage, TopicImage } from '../../metadata/image.ts';
import { type ApiRow, apiRow, type RequestContext, SlicedResponse } from '../../network/server/handler.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { KafkaError } from '../../protocol/kafka-error.ts';
import {
  type DescribeTopicPartitionsRequest,
  describeTopicPartitionsRequest,
  describeTopicPartitionsResponse,
} from '../../protocol/messages/describe-topic-partitions.ts';
import type { Encodable } from '../../protocol/schema.ts';
import { Operation, ResourceType } from '../../security/authorizer/acl.ts';
import { OPERATIONS_NOT_REQUESTED, topicOperations } from '../authorized-operations.ts';
import { partitionResponse, sortedTopicNames } from '../cluster-nodes.ts';
import { absentTopicError } from '../partition/missing-partition-errors.ts';
import type { BrokerServices } from '../services.ts';

type Response = Encodable<typeof describeTopicPartitionsResponse>;
type TopicResponse = Response['topics'][number];

export function describeTopicPartitionsRow(services: BrokerServices): ApiRow {
  return apiRow({
    request: describeTopicPartitionsRequest,
    response: describeTopicPartitionsResponse,
    handle: (request, context) => new SlicedResponse(() => describePage(services, request, context)),
    errorResponse: (request, code) => ({
      throttleTimeMs: 0,
      topics: request.topics.map((topic) => failedTopic(topic.name, code)),
      nextCursor: null,
    }),
  });
}

function* describePage(
  services: BrokerServices,
  request: DescribeTopicPartitionsRequest,
  context: RequestContext,
): Steps<Response> {
  const image = services.image();
  const { cursor } = request;
  if (cursor !== null) checkCursor(cursor, request);
  const requested = new Set(request.topics.map((topic) => topic.name));
  const names = yield* requested.size > 0 ? sortInSteps([...requested]) : sortedTopicNames(image);
  let left = Math.max(1, Math.min(request.responsePartitionLimit, services.config['max.request.partition.size.limit']));
  const { authorization } = services;
  const topics: TopicResponse[] = [];
  for (const name of names) {
    if (cursor !== null && name < cursor.topicName) continue;
    yield;
    if (!authorization.authorize(context, Operation.DESCRIBE, ResourceType.TOPIC, name)) {
      if (request.topics.length > 0) topics.push(hiddenTopic(name));
      continue;
    }
    const topicAuthorizedOperations = topicOperations(authorization, context, name);
    const topic = image.topics.byName(name);
    if (!topic) {
      if (request.topics.length === 0) continue;
      topics.push({ ...failedTopic(name, absentTopicError(name)), topicAuthorizedOperations });
      continue;
    }
    // The topic may have been recreated with fewer partitions since the previous page.
    const from = cursor?.topicName === name ? Math.min(cursor.partitionIndex, topic.partitions.length) : 0;
    if (left === 0) return { throttleTimeMs: 0, topics, nextCursor: { topicName: name, partitionIndex: from } };
    const upTo = Math.min(topic.partitions.length, from + left);
    const page = { from, upTo, listenerName: context.listenerName };
    topics.push({ ...topicResponse(image, topic, page), topicAuthorizedOperations });
    left -= upTo - from;
    if (upTo < topic.partitions.length) {
      return { throttleTimeMs: 0, topics, nextCursor: { topicName: name, partitionIndex: upTo } };
    }
  }
  return { throttleTimeMs: 0, topics, nextCursor: null };
}

/** Rejects an invalid cursor, which would otherwise skip partitions silently. */
function checkCursor(
  { topicName, partitionIndex }: NonNullable<DescribeTopicPartitionsRequest['cursor']>,
  { topics }: DescribeTopicPartitionsRequest,
): void {
  const reject = (message: string): never => {
    throw new KafkaError(ErrorCode.INVALID_REQUEST, `DescribeTopicPartitionsRequest ${message}`);
  };
  if (topics.length > 0 && topics.every(({ name }) => name !== topicName))
    reject(`topic list should contain the cursor topic: ${topicName}`);
  if (partitionIndex < 0) reject(`cursor partition must be valid: ${partitionIndex}`);
}

function topicResponse(
  image: MetadataImage,
  topic: TopicImage,
  page: { readonly from: number; readonly upTo: number; readonly listenerName: string },
): TopicResponse {
  return {
    errorCode: ErrorCode.NONE,
    name: topic.name,
    topicId: topic.id,
    isInternal: isInternalTopic(topic.name),
    partitions: topic.partitions.slice(page.from, page.upTo).map((partition) => ({
      ...partitionResponse(image, partition, page.listenerName),
      eligibleLeaderReplicas: partition.elr,
      lastKnownElr: partition.lastKnownElr,
    })),
  };
}

/** An unauthorized client learns neither whether the topic exists nor whether it is internal. */
function hiddenTopic(name: string): TopicResponse {
  return { ...failedTopic(name, ErrorCode.TOPIC_AUTHORIZATION_FAILED), isInternal: false };
}

function failedTopic(name: string, errorCode: number): TopicResponse {
  return {
    errorCode,
    name,
    topicId: ZERO_UUID,
    isInternal: isInternalTopic(name),
    partitions: [],
    topicAuthorizedOperations: OPERATIONS_NOT_REQUESTED,
  };
}
