/** Topics: CreateTopics, DeleteTopics, CreatePartitions. */

import { mutationQuota } from '../../network/quotas/mutation-quota.ts';
import { type ApiRow, apiRow, type RequestContext } from '../../network/server/handler.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { KafkaError } from '../../protocol/kafka-error.ts';
import {
  type CreateTopicsRequest,
  createTopicsRequest,
  createTopicsResponse,
} from '../../protocol/messages/create-topics.ts';
import { deleteTopicsRequest, deleteTopicsResponse } from '../../protocol/messages/delete-topics.ts';
import { CLUSTER_NAME, Operation, ResourceType } from '../../security/authorizer/acl.ts';
import { allowedTopics } from '../../security/authorizer/allowed-topics.ts';
import { type Authorization, type AuthorizedNames, EVERY_NAME } from '../../security/authorizer/authorization.ts';
import { CREATE_PARTITIONS } from '../../shared-handlers/controller-apis.ts';
import { createPartitions } from '../topics/change-topics.ts';
import { type CreatedTopic, createTopics, failedTopic } from '../topics/create-topics.ts';
import { deleteTopicsHandler } from './delete-topics.ts';
import type { ControllerDeps } from './deps.ts';

/** The first versions that support THROTTLING_QUOTA_EXCEEDED. */
const STRICT_SINCE = { createTopics: 6, createPartitions: 3, deleteTopics: 5 } as const;

const METADATA_TOPIC = '__cluster_metadata';

/** Returns the names that occur more than once. */
export function duplicates(names: readonly string[]): Set<string> {
  const seen = new Set<string>();
  const twice = new Set<string>();
  for (const name of names) (seen.has(name) ? twice : seen).add(name);
  return twice;
}

const duplicateName = new KafkaError(ErrorCode.INVALID_REQUEST, 'Duplicate topic name.');

const notAuthorized = new KafkaError(ErrorCode.TOPIC_AUTHORIZATION_FAILED, 'Authorization failed.');

/** Returns the topics that are rejected before reaching the controller, because they are invalid or unauthorized. */
function rejections(request: CreateTopicsRequest, creatable: AuthorizedNames): Map<string, CreatedTopic> {
  const rejected = new Map<string, CreatedTopic>();
  for (const name of duplicates(request.topics.map((topic) => topic.name))) {
    rejected.set(name, failedTopic(name, duplicateName));
  }
  if (request.topics.some((topic) => topic.name === METADATA_TOPIC)) {
    const message = `Creation of internal topic ${METADATA_TOPIC} is prohibited.`;
    rejected.set(METADATA_TOPIC, failedTopic(METADATA_TOPIC, new KafkaError(ErrorCode.INVALID_REQUEST, message)));
  }
  for (const { name } of request.topics) {
    if (!rejected.has(name) && !creatable.has(name)) rejected.set(name, failedTopic(name, notAuthorized));
  }
  return rejected;
}

/** For permissions whose absence does not prevent the client from creating its topics. */
const QUIETLY = { logIfDenied: false };

function creatableTopics(
  authorization: Authorization,
  { topics }: CreateTopicsRequest,
  context: RequestContext,
): AuthorizedNames {
  const { CREATE } = Operation;
  if (authorization.authorize(context, CREATE, ResourceType.CLUSTER, CLUSTER_NAME, QUIETLY)) return EVERY_NAME;
  return allowedTopics(authorization, context, 'CREATE', topics);
}

/** Returns the result for a topic whose configs the client may not describe. */
function withoutConfigs({ name, topicId, errorCode, errorMessage }: CreatedTopic): CreatedTopic {
  const topicConfigErrorCode = ErrorCode.TOPIC_AUTHORIZATION_FAILED;
  return { ...failedTopic(name, new KafkaError(errorCode, '')), errorMessage, topicId, topicConfigErrorCode };
}

function createTopicsRow({ controller, authorization, quotas }: ControllerDeps): ApiRow {
  return apiRow({
    request: createTopicsRequest,
    response: createTopicsResponse,
    handle: async (request, requestContext) => {
      const quota = mutationQuota(quotas, requestContext, STRICT_SINCE.createTopics);
      const rejected = rejections(request, creatableTopics(authorization, request, requestContext));
      const topics = request.topics.filter((topic) => !rejected.has(topic.name));
      const created =
        topics.length === 0
          ? []
          : await controller.submit('createTopics', (context) =>
              createTopics(context, { ...request, topics }, quota?.take.bind(quota)),
            );
      const described = allowedTopics(authorization, requestContext, 'DESCRIBE_CONFIGS', topics, QUIETLY);
      const shown = created.map((topic) =>
        topic.errorCode !== ErrorCode.NONE || described.has(topic.name) ? topic : withoutConfigs(topic),
      );
      return { throttleTimeMs: quota?.throttleTimeMs() ?? 0, topics: [...rejected.values(), ...shown] };
    },
    errorResponse: (request, code, message) => ({
      throttleTimeMs: 0,
      topics: request.topics.map((topic) => failedTopic(topic.name, new KafkaError(code, message ?? ''))),
    }),
  });
}

function createPartitionsRow({ controller, authorization, quotas }: ControllerDeps): ApiRow {
  return apiRow({
    ...CREATE_PARTITIONS,
    handle: async (request, requestContext) => {
      const quota = mutationQuota(quotas, requestContext, STRICT_SINCE.createPartitions);
      const twice = duplicates(request.topics.map((topic) => topic.name));
      const named = request.topics.filter((topic) => !twice.has(topic.name));
      const alterable = allowedTopics(authorization, requestContext, 'ALTER', named);
      const topics = named.filter(({ name }) => alterable.has(name));
      const errorCode = ErrorCode.TOPIC_AUTHORIZATION_FAILED;
      const rejected = [
        ...[...twice].map((name) => ({
          name,
          errorCode: duplicateName.code,
          errorMessage: duplicateName.message,
        })),
        ...named
          .filter(({ name }) => !alterable.has(name))
          .map(({ name }) => ({ name, errorCode, errorMessage: null })),
      ];
      const results =
        topics.length === 0
          ? []
          : await controller.submit('createPartitions', (context) =>
              createPartitions(context, { ...request, topics }, quota?.take.bind(quota)),
            );
      return { throttleTimeMs: quota?.throttleTimeMs() ?? 0, results: [...rejected, ...results] };
    },
  });
}

function deleteTopicsRow(deps: ControllerDeps): ApiRow {
  return apiRow({
    request: deleteTopicsRequest,
    response: deleteTopicsResponse,
    handle: async (request, requestContext) => {
      const quota = mutationQuota(deps.quotas, requestContext, STRICT_SINCE.deleteTopics);
      const responses = await deleteTopicsHandler(deps, request, requestContext, quota?.take.bind(quota));
      return { throttleTimeMs: quota?.throttleTimeMs() ?? 0, responses };
    },
    errorResponse: (request, errorCode, errorMessage, { apiVersion }) => ({
      throttleTimeMs: 0,
      responses:
        apiVersion >= 6
          ? request.topics.map(({ name, topicId }) => ({ name, topicId, errorCode, errorMessage }))
          : request.topicNames.map((name) => ({ name, errorCode, errorMessage })),
    }),
  });
}

export function topicRows(deps: ControllerDeps): ApiRow[] {
  return [createTopicsRow(deps), deleteTopicsRow(deps), createPartitionsRow(deps)];
}
