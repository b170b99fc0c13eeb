/** DescribeShareGroupOffsets, AlterShareGroupOffsets and DeleteShareGroupOffsets. */

import { type Uuid, ZERO_UUID } from '../../../base/uuid.ts';
import type { ShareOffset } from '../../../coordinator/group/share/share-offsets.ts';
import { SHARE_VERSION } from '../../../metadata/features.ts';
import { type ApiRow, apiRow, type RequestContext } from '../../../network/server/handler.ts';
import { respondInParts } from '../../../network/server/request-parts.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import { KafkaError } from '../../../protocol/kafka-error.ts';
import {
  alterShareGroupOffsetsRequest,
  alterShareGroupOffsetsResponse,
} from '../../../protocol/messages/alter-share-group-offsets.ts';
import {
  deleteShareGroupOffsetsRequest,
  deleteShareGroupOffsetsResponse,
} from '../../../protocol/messages/delete-share-group-offsets.ts';
import {
  type DescribeShareGroupOffsetsRequest,
  describeShareGroupOffsetsRequest,
  describeShareGroupOffsetsResponse,
} from '../../../protocol/messages/describe-share-group-offsets.ts';
import type { Encodable } from '../../../protocol/schema.ts';
import { Operation, ResourceType } from '../../../security/authorizer/acl.ts';
import { allowedTopics } from '../../../security/authorizer/allowed-topics.ts';
import { authorizeGroup, type GroupHandlerDeps, requireFeature } from './group-handler-deps.ts';

type DescribedGroup = Encodable<typeof describeShareGroupOffsetsResponse>['groups'][number];
type DescribedTopic = DescribedGroup['topics'][number];
type DescribedPartition = DescribedTopic['partitions'][number];
type RequestedGroup = DescribeShareGroupOffsetsRequest['groups'][number];

interface ErrorFields {
  readonly errorCode: number;
  readonly errorMessage: string | null;
}

const GROUPS = 'Share groups';

const NO_ERROR: ErrorFields = { errorCode: ErrorCode.NONE, errorMessage: null };
const NOT_ALLOWED: ErrorFields = {
  errorCode: ErrorCode.TOPIC_AUTHORIZATION_FAILED,
  errorMessage: 'Topic authorization failed.',
};
const UNKNOWN: ErrorFields = {
  errorCode: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
  errorMessage: 'This server does not host this topic-partition.',
};
const NOTHING_TO_DELETE: ErrorFields = {
  errorCode: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
  errorMessage: 'There is no offset information to delete.',
};
const NO_SHARE_OFFSET: ShareOffset = { startOffset: -1, leaderEpoch: 0, lag: -1 };

const errorFieldsOf = ({ code, message }: KafkaError): ErrorFields => ({ errorCode: code, errorMessage: message });

export function describeShareGroupOffsetsRow(deps: GroupHandlerDeps): ApiRow {
  return apiRow({
    request: describeShareGroupOffsetsRequest,
    response: describeShareGroupOffsetsResponse,
    handle: (request, context) => {
      requireFeature(deps, SHARE_VERSION, GROUPS);
      return respondInParts(request.groups, 'groups', async (groups) => {
        const { DESCRIBE } = Operation;
        const allowed = deps.authorization.filterByAuthorized(
          context,
          DESCRIBE,
          ResourceType.GROUP,
          groups,
          ({ groupId }) => groupId,
        );
        const describe = async (group: RequestedGroup): Promise<DescribedGroup> => {
          const { groupId } = group;
          const rejected = { groupId, topics: [], errorCode: ErrorCode.GROUP_AUTHORIZATION_FAILED, errorMessage: null };
          if (!allowed.has(groupId)) return rejected;
          try {
            return { groupId, topics: await describeTopics(deps, context, group), ...NO_ERROR };
          } catch (error) {
            if (!(error instanceof KafkaError)) throw error;
            return { ...rejected, ...errorFieldsOf(error) };
          }
        };
        return { throttleTimeMs: 0, groups: await Promise.all(groups.map(describe)) };
      });
    },
    errorResponse: ({ groups }, errorCode, errorMessage) => ({
      throttleTimeMs: 0,
      groups: groups.map(({ groupId }) => ({ groupId, topics: [], errorCode, errorMessage })),
    }),
  });
}

/** If the request lists no topics, describes all of the group's topics that the client is authorized to describe. */
async function describeTopics(
  { authorization, coordinator, image }: GroupHandlerDeps,
  context: RequestContext,
  { groupId, topics }: RequestedGroup,
): Promise<DescribedTopic[]> {
  const existing = image().topics;
  const requested =
    topics?.map(({ topicName, partitions }) => ({ name: topicName, partitions: new Set(partitions) })) ??
    Array.from(coordinator.shares.partitionsOf(groupId), ([topicId, partitions]) => {
      return { name: existing.byId(topicId)?.name ?? '', partitions };
    }).filter(({ name }) => name !== '');
  const described = allowedTopics(authorization, context, 'DESCRIBE', requested);
  const known = new Map<Uuid, ReadonlySet<number>>();
  for (const { name, partitions } of requested) {
    const topic = existing.byName(name);
    if (topic !== undefined && described.has(name)) known.set(topic.id, partitions);
  }
  const { successes, errors } = await coordinator.shares.offsets.describe(groupId, known);
  return requested
    .filter(({ name }) => topics !== null || described.has(name))
    .map(({ name, partitions }) => {
      const topicId = described.has(name) ? (existing.byName(name)?.id ?? ZERO_UUID) : ZERO_UUID;
      const describePartition = (partitionIndex: number): DescribedPartition => {
        const offset = successes.get(topicId)?.get(partitionIndex) ?? NO_SHARE_OFFSET;
        const error = errors.get(topicId)?.get(partitionIndex);
        if (!described.has(name)) return { partitionIndex, ...offset, ...NOT_ALLOWED };
        return { partitionIndex, ...offset, ...(error === undefined ? NO_ERROR : errorFieldsOf(error)) };
      };
      return { topicName: name, topicId, partitions: Array.from(partitions, describePartition) };
    });
}

/** Builds the response to an offset change that is rejected as a whole. */
function rejectedChange(_request: unknown, errorCode: number, errorMessage: string | null) {
  return { throttleTimeMs: 0, errorCode, errorMessage, responses: [] };
}

export function alterShareGroupOffsetsRow(deps: GroupHandlerDeps): ApiRow {
  return apiRow({
    request: alterShareGroupOffsetsRequest,
    response: alterShareGroupOffsetsResponse,
    handle: async ({ groupId, topics }, context) => {
      requireFeature(deps, SHARE_VERSION, GROUPS);
      authorizeGroup(deps, context, 'READ', groupId);
      const existing = deps.image().topics;
      const named = topics.map((topic) => ({ ...topic, name: topic.topicName }));
      const readable = allowedTopics(deps.authorization, context, 'READ', named);
      const offsets = new Map<Uuid, Map<number, number>>();
      for (const { name, partitions } of named) {
        const topic = existing.byName(name);
        const known = partitions.filter(({ partitionIndex }) => topic?.partitions[partitionIndex] !== undefined);
        if (topic !== undefined && readable.has(name) && known.length > 0)
          offsets.set(topic.id, new Map(known.map(({ partitionIndex, startOffset }) => [partitionIndex, startOffset])));
      }
      const { errors } = await deps.coordinator.shares.offsets.alter(groupId, offsets);
      const resultOf = (name: string, topicId: Uuid, partitionIndex: number): ErrorFields => {
        if (!readable.has(name)) return NOT_ALLOWED;
        if (offsets.get(topicId)?.has(partitionIndex) !== true) return UNKNOWN;
        const error = errors.get(topicId)?.get(partitionIndex);
        return error === undefined ? NO_ERROR : errorFieldsOf(error);
      };
      return {
        throttleTimeMs: 0,
        ...NO_ERROR,
        responses: named.map(({ name, partitions }) => {
          const topicId = existing.byName(name)?.id ?? ZERO_UUID;
          return {
            topicName: name,
            topicId,
            partitions: partitions.map(({ partitionIndex }) => {
              return { partitionIndex, ...resultOf(name, topicId, partitionIndex) };
            }),
          };
        }),
      };
    },
    errorResponse: rejectedChange,
  });
}

export function deleteShareGroupOffsetsRow(deps: GroupHandlerDeps): ApiRow {
  return apiRow({
    request: deleteShareGroupOffsetsRequest,
    response: deleteShareGroupOffsetsResponse,
    handle: async ({ groupId, topics }, context) => {
      requireFeature(deps, SHARE_VERSION, GROUPS);
      authorizeGroup(deps, context, 'DELETE', groupId);
      const existing = deps.image().topics;
      const names = topics.map(({ topicName }) => ({ name: topicName }));
      const readable = allowedTopics(deps.authorization, context, 'READ', names);
      const ids = new Map(
        names.flatMap(({ name }) => {
          const topic = existing.byName(name);
          return topic !== undefined && readable.has(name) ? [[name, topic.id] as const] : [];
        }),
      );
      const codes = await deps.coordinator.shares.offsets.delete(groupId, [...ids.values()]);
      const resultOf = (name: string): ErrorFields => {
        if (!readable.has(name)) return NOT_ALLOWED;
        const topicId = ids.get(name);
        if (topicId === undefined) return UNKNOWN;
        const errorCode = codes.get(topicId);
        return errorCode === undefined ? NOTHING_TO_DELETE : { errorCode, errorMessage: null };
      };
      return {
        throttleTimeMs: 0,
        ...NO_ERROR,
        responses: names.map(({ name }) => {
          const result = resultOf(name);
          const topicId = result.errorCode === ErrorCode.NONE ? (ids.get(name) ?? ZERO_UUID) : ZERO_UUID;
          return { topicName: name, topicId, ...result };
        }),
      };
    },
    errorResponse: rejectedChange,
  });
}
