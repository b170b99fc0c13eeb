/**
 * FindCoordinator: returns the broker that coordinates a group, a transactional id or a share partition. A missing
 * internal topic is created before responding, because a client that has to retry may back off for seconds.
 */

import { INTERNAL_TOPICS, type InternalTopic } from '../../../coordinator/internal-topics.ts';
import { isSharePartitionName } from '../../../coordinator/share/persister.ts';
import type { MetadataImage } from '../../../metadata/image.ts';
import { type ApiRow, apiRow, type RequestContext } from '../../../network/server/handler.ts';
import { respondInParts } from '../../../network/server/request-parts.ts';
import { ErrorCode, errorName } from '../../../protocol/error-codes.ts';
import {
  type FindCoordinatorRequest,
  findCoordinatorRequest,
  findCoordinatorResponse,
} from '../../../protocol/messages/find-coordinator.ts';
import type { Encodable } from '../../../protocol/schema.ts';
import { Operation, ResourceType } from '../../../security/authorizer/acl.ts';
import { denialMessage } from '../../../security/authorizer/denial-messages.ts';
import { endpointOf, partitionResponse } from '../../cluster-nodes.ts';
import type { GroupHandlerDeps } from './group-handler-deps.ts';

type Response = Encodable<typeof findCoordinatorResponse>;

/** From this version on, a request can contain several keys. */
const BATCHED_FROM = 4;

/** Key types. */
const GROUP = 0;
const TRANSACTION = 1;
const SHARE = 2;
/** Older versions do not support share partition keys. */
const SHARE_FROM = 6;

interface Found {
  readonly errorCode: number;
  readonly errorMessage: string | null;
  readonly nodeId: number;
  readonly host: string;
  readonly port: number;
}

export function findCoordinatorRow(deps: GroupHandlerDeps): ApiRow {
  return apiRow({
    request: findCoordinatorRequest,
    response: findCoordinatorResponse,
    handle: (request, context) =>
      respondInParts(request.coordinatorKeys, 'coordinators', (coordinatorKeys) =>
        handleFindCoordinator(deps, { ...request, coordinatorKeys }, context),
      ),
    errorResponse: (request, code, message, context) =>
      toResponse(request, context.apiVersion, () => notFound(code, message ?? errorName(code))),
  });
}

function handleFindCoordinator(
  deps: GroupHandlerDeps,
  request: FindCoordinatorRequest,
  context: RequestContext,
): Response | Promise<Response> {
  const internal = INTERNAL_TOPICS.find(({ keyType }) => keyType === request.keyType);
  const buildResponse = () =>
    toResponse(request, context.apiVersion, (key) => {
      const rejection = authorizeKey(deps, context, request.keyType, key);
      if (rejection !== ErrorCode.NONE) return notFound(rejection, null);
      if (internal === undefined) return notFound(ErrorCode.INVALID_REQUEST, null);
      return findOn(deps.image(), internal, key, context.listenerName);
    });
  const first = buildResponse();
  if (internal === undefined || deps.image().topics.byName(internal.name) !== undefined) return first;
  const found = 'coordinators' in first ? (first.coordinators ?? []) : [first];
  // A client that is not authorized to describe any of its keys does not trigger topic creation.
  if (!found.some(({ errorCode }) => errorCode === ErrorCode.COORDINATOR_NOT_AVAILABLE)) return first;
  return deps.createInternalTopic(internal.name).then(buildResponse);
}

function toResponse(request: FindCoordinatorRequest, apiVersion: number, find: (key: string) => Found): Response {
  if (apiVersion < BATCHED_FROM) {
    const found = find(request.key);
    const message = found.errorMessage ?? denialMessage(found.errorCode) ?? errorName(found.errorCode);
    return { ...found, errorMessage: message };
  }
  return {
    coordinators: request.coordinatorKeys.map((key) => {
      const found = find(key);
      return { key, ...found, errorMessage: found.errorMessage ?? '' };
    }),
  };
}

/** Returns NONE if the client is authorized to look up the key's coordinator, otherwise an error code. */
function authorizeKey(
  { authorization }: GroupHandlerDeps,
  context: RequestContext,
  keyType: number,
  key: string,
): number {
  const { DESCRIBE } = Operation;
  if (keyType === GROUP && !authorization.authorize(context, DESCRIBE, ResourceType.GROUP, key)) {
    return ErrorCode.GROUP_AUTHORIZATION_FAILED;
  }
  if (keyType === TRANSACTION && !authorization.authorize(context, DESCRIBE, ResourceType.TRANSACTIONAL_ID, key)) {
    return ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED;
  }
  if (keyType !== SHARE) return ErrorCode.NONE;
  if (context.apiVersion < SHARE_FROM) return ErrorCode.INVALID_REQUEST;
  authorization.authorizeCluster(context, Operation.CLUSTER_ACTION);
  return isSharePartitionName(key) ? ErrorCode.NONE : ErrorCode.INVALID_REQUEST;
}

/** The coordinator of a key is the leader of its partition of the internal topic. */
function findOn(image: MetadataImage, internal: InternalTopic, key: string, listenerName: string): Found {
  const topic = image.topics.byName(internal.name);
  if (topic === undefined) return notFound(ErrorCode.COORDINATOR_NOT_AVAILABLE, null);
  const partition = topic.partitions[internal.partitionFor(key, topic.partitions.length)];
  const leaderId = partition === undefined ? -1 : partitionResponse(image, partition, listenerName).leaderId;
  return coordinatorAt(image, leaderId, listenerName);
}

function coordinatorAt(image: MetadataImage, nodeId: number, listenerName: string): Found {
  const broker = image.brokers.get(nodeId);
  const endpoint = broker === undefined ? undefined : endpointOf(broker, listenerName);
  if (endpoint === undefined) return notFound(ErrorCode.COORDINATOR_NOT_AVAILABLE, null);
  return { errorCode: ErrorCode.NONE, errorMessage: null, nodeId, host: endpoint.host, port: endpoint.port };
}

function notFound(errorCode: number, errorMessage: string | null): Found {
  return { errorCode, errorMessage, nodeId: -1, host: '', port: -1 };
}
