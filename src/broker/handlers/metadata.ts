/**
 * Metadata: returns brokers, topics and leaders from the committed image. Missing topics are auto-created, if allowed,
 * before responding, so that a client's first batch finds a leader.
 */
import { getOrCreate } from '../../base/maps.ts';
import { awaitInSteps, mapInSteps, mapNestedInSteps, type PureSteps, type Steps } from '../../base/steps.ts';
import { ZERO_UUID } from '../../base/uuid.ts';
import { isInternalTopic } from '../../coordinator/internal-topics.ts';
import type { MetadataImage, TopicImage } from '../../metadata/image.ts';
import { type ApiRow, apiRow, type RequestContext, SlicedResponse } from '../../network/server/handler.ts';
import { SharedResponses } from '../../network/server/shared-responses.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { KafkaError } from '../../protocol/kafka-error.ts';
import { type MetadataRequest, metadataRequest, metadataResponse } from '../../protocol/messages/metadata.ts';
import type { Encodable } from '../../protocol/schema.ts';
import { CLUSTER_NAME, Operation, ResourceType } from '../../security/authorizer/acl.ts';
import { type AuthorizedNames, EVERY_NAME } from '../../security/authorizer/authorization.ts';
import { clusterOperations, OPERATIONS_NOT_REQUESTED, topicOperations } from '../authorized-operations.ts';
import { aliveNodes, partitionResponse, sortedTopicNames } from '../cluster-nodes.ts';
import { absentTopicError } from '../partition/missing-partition-errors.ts';
import type { BrokerServices } from '../services.ts';

type Response = Encodable<typeof metadataResponse>;
type TopicResponse = Response['topics'][number];
type RequestedTopics = NonNullable<MetadataRequest['topics']>;

/** A response about all topics is shared between clients from this many partitions on. */
const MIN_SHARED_PARTITIONS = 1000;
const SHARED = new WeakMap<MetadataImage, SharedResponses<Response>>();

export function metadataRow(services: BrokerServices): ApiRow {
  return apiRow({
    request: metadataRequest,
    response: metadataResponse,
    handle: (request, context) => new SlicedResponse(() => handleMetadata(services, request, context)),
    errorResponse: (request, code) => ({
      brokers: [],
      topics: (request.topics ?? []).map((topic) => failedTopic(topic.name ?? '', topic.topicId, code)),
      errorCode: code,
    }),
  });
}

function* handleMetadata(services: BrokerServices, request: MetadataRequest, context: RequestContext): Steps<Response> {
  checkTopics(request, context.apiVersion);
  const described = describedTopics(services, request, context);
  if (requestsAllTopics(request, context.apiVersion)) {
    const response = yield* planAllTopics(services, request, context, described);
    return yield* response;
  }
  const missing = missingNames(services, request).filter((name) => described.has(name));
  const created = missing.length === 0 ? new Map() : yield* autoCreate(services, missing, context);
  return yield* respond(services, request, context, { described, created });
}

function* autoCreate(
  services: BrokerServices,
  missing: readonly string[],
  context: RequestContext,
): Steps<TopicAccess['created']> {
  const creatable = creatableTopics(services, missing, context);
  const wanted = missing.filter((name) => creatable.has(name));
  const rejected = missing.filter((name) => !creatable.has(name));
  const unauthorized = rejected.map((name) => [name, ErrorCode.TOPIC_AUTHORIZATION_FAILED] as const);
  const outcomes = wanted.length === 0 ? [] : yield* awaitInSteps(services.autoCreateTopics(wanted, context));
  return new Map([...outcomes, ...unauthorized]);
}

/** Returns the requested topics that the client is authorized to describe. All topics are authorized one by one. */
function describedTopics(services: BrokerServices, request: MetadataRequest, context: RequestContext): AuthorizedNames {
  const { authorization } = services;
  if (!authorization.isEnforced) return EVERY_NAME;
  const { DESCRIBE } = Operation;
  if (requestsAllTopics(request, context.apiVersion)) {
    return {
      has: (name) => authorization.authorize(context, DESCRIBE, ResourceType.TOPIC, name, { logIfDenied: false }),
    };
  }
  const { topics } = services.image();
  const nameOf = (topic: RequestedTopics[number]) => topics.byId(topic.topicId)?.name ?? topic.name;
  return authorization.filterByAuthorized(context, DESCRIBE, ResourceType.TOPIC, request.topics ?? [], nameOf);
}

function creatableTopics(
  { authorization }: BrokerServices,
  names: readonly string[],
  context: RequestContext,
): AuthorizedNames {
  const { CREATE } = Operation;
  const quietly = { logIfDenied: false };
  if (authorization.authorize(context, CREATE, ResourceType.CLUSTER, CLUSTER_NAME, quietly)) return EVERY_NAME;
  return authorization.filterByAuthorized(context, CREATE, ResourceType.TOPIC, names, (name) => name);
}

/** The topic id fields exist since version 10 but are supported only since version 12 (KIP-516). */
function checkTopics(request: MetadataRequest, version: number): void {
  if (version < 10 || version >= 12) return;
  for (const { name, topicId } of request.topics ?? []) {
    if (name === null) {
      throw new KafkaError(ErrorCode.INVALID_REQUEST, `Topic name can not be null for version ${version}`);
    }
    if (topicId !== ZERO_UUID) {
      throw new KafkaError(ErrorCode.INVALID_REQUEST, `Topic IDs are not supported in requests for version ${version}`);
    }
  }
}

/** Version 0 requests all topics with an empty list, later versions with null. */
function requestsAllTopics(request: MetadataRequest, version: number): boolean {
  return request.topics === null || (version === 0 && request.topics.length === 0);
}

function missingNames(services: BrokerServices, request: MetadataRequest): string[] {
  if (!request.allowAutoTopicCreation || !services.config.autoCreateTopicsEnable) return [];
  const { topics } = services.image();
  const names: string[] = [];
  for (const topic of request.topics ?? []) {
    if (topic.topicId === ZERO_UUID && topic.name !== null && !topics.byName(topic.name)) names.push(topic.name);
  }
  return names;
}

/** A topic requested twice appears once in the response, because clients count the partitions that they receive. */
function* distinctTopics(topics: RequestedTopics): Steps<Iterable<RequestedTopics[number]>> {
  const distinct = new Map<string, RequestedTopics[number]>();
  yield* mapInSteps(topics, (topic) => distinct.set(`${topic.topicId} ${topic.name}`, topic));
  return distinct.values();
}

interface TopicAccess {
  readonly described: AuthorizedNames;
  /** The error code of each topic that was to be auto-created. */
  readonly created: ReadonlyMap<string, number>;
}

function* respond(
  services: BrokerServices,
  request: MetadataRequest,
  context: RequestContext,
  { described, created }: TopicAccess,
): Steps<Response> {
  const image = services.image();
  const operations = (name: string) => operationsOn(services, request, context, name);
  function* describeRequested(wanted: RequestedTopics[number]): Steps<TopicResponse> {
    const byId = wanted.topicId !== ZERO_UUID;
    const found = byId ? image.topics.byId(wanted.topicId) : image.topics.byName(wanted.name ?? '');
    const name = found?.name ?? wanted.name;
    if (name !== null && !described.has(name)) return hiddenTopic(byId ? null : name, wanted.topicId);
    if (found) return yield* topicResponse(image, found, context, operations(found.name));
    if (byId) return failedTopic(context.apiVersion >= 12 ? null : '', wanted.topicId, ErrorCode.UNKNOWN_TOPIC_ID);
    const code = created.get(wanted.name ?? '') ?? ErrorCode.NONE;
    const failed = code === ErrorCode.NONE ? absentTopicError(wanted.name ?? '') : code;
    if (failed === ErrorCode.TOPIC_AUTHORIZATION_FAILED) return failedTopic(wanted.name, ZERO_UUID, failed);
    // A missing topic that was requested by name still gets its authorized operations.
    return { ...failedTopic(wanted.name, ZERO_UUID, failed), topicAuthorizedOperations: operations(wanted.name ?? '') };
  }
  const topics: TopicResponse[] = [];
  for (const wanted of yield* distinctTopics(request.topics ?? [])) {
    topics.push(yield* describeRequested(wanted));
    yield;
  }
  return { ...clusterFields(services, image, request, context), topics };
}

/**
 * Authorizes the client, and returns the steps that produce its response. Clients that may see the same get the same
 * response, and hold nothing while they wait for it.
 */
function* planAllTopics(
  services: BrokerServices,
  request: MetadataRequest,
  context: RequestContext,
  described: AuthorizedNames,
): Steps<Steps<Response>> {
  const image = services.image();
  const names = yield* sortedTopicNames(image);
  const topicOf = (name: string) => image.topics.byName(name) as TopicImage;
  let partitionCount = 0;
  // For each topic, the client's operations, or null if the topic is hidden.
  const access = yield* mapInSteps(names, (name) => {
    if (!described.has(name)) return null;
    partitionCount += topicOf(name).partitions.length;
    return operationsOn(services, request, context, name);
  });
  const cluster = clusterFields(services, image, request, context);
  function* build(): PureSteps<Response> {
    const visible = [...names.keys()].filter((index) => access[index] !== null);
    const topics = yield* mapNestedInSteps(visible, (index) =>
      topicResponse(image, topicOf(names[index] as string), context, access[index] as number),
    );
    return { ...cluster, topics };
  }
  if (partitionCount < MIN_SHARED_PARTITIONS) return build();
  const shared = getOrCreate(SHARED, image, () => new SharedResponses<Response>(services.runtime, metadataResponse));
  const key = [context.listenerName, cluster.controllerId, cluster.clusterAuthorizedOperations, access].join(' ');
  return shared.get(key, context.apiVersion, build);
}

function operationsOn(
  services: BrokerServices,
  request: MetadataRequest,
  context: RequestContext,
  topic: string,
): number {
  if (!request.includeTopicAuthorizedOperations) return OPERATIONS_NOT_REQUESTED;
  return topicOperations(services.authorization, context, topic);
}

function clusterFields(
  services: BrokerServices,
  image: MetadataImage,
  request: MetadataRequest,
  context: RequestContext,
): Omit<Response, 'topics'> {
  const brokers = aliveNodes(image, context.listenerName);
  return {
    brokers,
    clusterId: services.clusterId,
    // In KRaft every broker forwards requests to the controller, so any live broker can be reported as the controller.
    controllerId: brokers.some((broker) => broker.nodeId === services.nodeId)
      ? services.nodeId
      : (brokers[0]?.nodeId ?? -1),
    clusterAuthorizedOperations: request.includeClusterAuthorizedOperations
      ? clusterOperations(services.authorization, context)
      : OPERATIONS_NOT_REQUESTED,
  };
}

function* topicResponse(
  image: MetadataImage,
  topic: TopicImage,
  { listenerName, apiVersion }: RequestContext,
  operations: number,
): PureSteps<TopicResponse> {
  return {
    errorCode: ErrorCode.NONE,
    name: topic.name,
    topicId: topic.id,
    isInternal: isInternalTopic(topic.name),
    partitions: yield* mapInSteps(topic.partitions, (partition) =>
      partitionResponse(image, partition, listenerName, apiVersion),
    ),
    topicAuthorizedOperations: operations,
  };
}

/** Topic ids are not secret but names are, so an unauthorized topic requested by id is returned without its name. */
function hiddenTopic(name: string | null, topicId: string): TopicResponse {
  return { ...failedTopic(name, topicId, ErrorCode.TOPIC_AUTHORIZATION_FAILED), isInternal: false };
}

function failedTopic(name: string | null, topicId: string, errorCode: number): TopicResponse {
  return { errorCode, name, topicId, isInternal: name !== null && isInternalTopic(name), partitions: [] };
}
