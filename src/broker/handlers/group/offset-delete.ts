/** OffsetDelete: deletes committed offsets of topics that no member of the group subscribes to. */
import type { PartitionsResult } from '../../../coordinator/group/offsets/group-offsets.ts';
import { type ApiRow, apiRow, type RequestContext } from '../../../network/server/handler.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import {
  type OffsetDeleteRequest,
  offsetDeleteRequest,
  offsetDeleteResponse,
} from '../../../protocol/messages/offset-delete.ts';
import type { Encodable } from '../../../protocol/schema.ts';
import { allowedTopics } from '../../../security/authorizer/allowed-topics.ts';
import { authorizeGroup, type GroupHandlerDeps, partitionExists } from './group-handler-deps.ts';

type Response = Encodable<typeof offsetDeleteResponse>;
type PartitionCode = PartitionsResult['partitions'][number];

export function offsetDeleteRow(deps: GroupHandlerDeps): ApiRow {
  return apiRow({
    request: offsetDeleteRequest,
    response: offsetDeleteResponse,
    handle: (request, context) => deleteOffsets(deps, request, context),
    errorResponse: (_request, errorCode) => ({ errorCode, throttleTimeMs: 0, topics: [] }),
  });
}

async function deleteOffsets(
  deps: GroupHandlerDeps,
  request: OffsetDeleteRequest,
  context: RequestContext,
): Promise<Response> {
  authorizeGroup(deps, context, 'DELETE', request.groupId);
  const readable = allowedTopics(deps.authorization, context, 'READ', request.topics);
  const image = deps.image();
  const requested: { name: string; partitions: number[] }[] = [];
  const results = new Map<string, PartitionCode[]>();
  for (const { name, partitions } of request.topics) {
    const indexes = partitions.map(({ partitionIndex }) => partitionIndex);
    if (!readable.has(name)) {
      const errorCode = ErrorCode.TOPIC_AUTHORIZATION_FAILED;
      add(
        results,
        name,
        indexes.map((partitionIndex) => ({ partitionIndex, errorCode })),
      );
      continue;
    }
    const unknown = indexes.filter((index) => !partitionExists(image, name, index));
    add(
      results,
      name,
      unknown.map((partitionIndex) => ({ partitionIndex, errorCode: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION })),
    );
    const known = indexes.filter((index) => partitionExists(image, name, index));
    if (known.length > 0) requested.push({ name, partitions: known });
  }
  // Call the coordinator even if there is nothing to delete, because a group-level error takes precedence.
  for (const { name, partitions } of await deps.coordinator.deleteOffsets(request.groupId, requested)) {
    add(results, name, partitions);
  }
  return {
    errorCode: ErrorCode.NONE,
    throttleTimeMs: 0,
    topics: Array.from(results, ([name, partitions]) => ({ name, partitions })),
  };
}

function add(results: Map<string, PartitionCode[]>, name: string, partitions: readonly PartitionCode[]): void {
  const existing = results.get(name);
  if (existing === undefined) results.set(name, [...partitions]);
  else existing.push(...partitions);
}
