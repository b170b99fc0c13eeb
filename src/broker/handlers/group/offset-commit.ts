/** OffsetCommit: stores a group's offsets. Topics are identified by name, or by id from version 10 on (KIP-848). */
import { type ApiRow, apiRow, type RequestContext } from '../../../network/server/handler.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import { KafkaError } from '../../../protocol/kafka-error.ts';
import {
  type OffsetCommitRequest,
  offsetCommitRequest,
  offsetCommitResponse,
} from '../../../protocol/messages/offset-commit.ts';
import type { Encodable } from '../../../protocol/schema.ts';
import { admitCommits, committed, failedTopics } from './admit-commits.ts';
import { admitGroup, authorizeGroup, type GroupHandlerDeps } from './group-handler-deps.ts';

type Response = Encodable<typeof offsetCommitResponse>;

const TOPIC_IDS_FROM = 10;

export function offsetCommitRow(deps: GroupHandlerDeps): ApiRow {
  return apiRow({
    request: offsetCommitRequest,
    response: offsetCommitResponse,
    handle: (request, context) => commit(deps, request, context),
    errorResponse: (request, errorCode) => ({
      topics: failedTopics(request.topics, errorCode),
    }),
  });
}

async function commit(
  deps: GroupHandlerDeps,
  request: OffsetCommitRequest,
  context: RequestContext,
): Promise<Response> {
  const { apiVersion } = context;
  authorizeGroup(deps, context, 'READ', request.groupId);
  const { admitted, builder } = admitCommits(deps, context, request.topics, apiVersion >= TOPIC_IDS_FROM);
  if (admitted.length > 0) {
    // Version 0 stores offsets in ZooKeeper. Kafka 3.9 in KRaft mode fails the whole request in the same way.
    if (apiVersion === 0) throw new KafkaError(ErrorCode.UNSUPPORTED_VERSION, 'OffsetCommit version 0 needs ZooKeeper');
    const committing =
      admitGroup(deps, context, request.groupId, admitted) ??
      deps.coordinator.commitOffsets(apiVersion, {
        groupId: request.groupId,
        memberId: request.memberId,
        groupInstanceId: request.groupInstanceId,
        generationId: request.generationIdOrMemberEpoch,
        retentionTimeMs: request.retentionTimeMs,
        topics: admitted,
      });
    const results = await committed(committing, admitted);
    for (const { name, topicId, partitions } of results) builder.add(name, topicId, partitions);
  }
  return { topics: builder.topics };
}
