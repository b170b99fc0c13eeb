/** The schemas and error responses that the controller shares with the brokers that forward requests to it. */
import type { RequestContext } from '../network/server/handler.ts';
import { ErrorCode } from '../protocol/error-codes.ts';
import { alterClientQuotasRequest, alterClientQuotasResponse } from '../protocol/messages/alter-client-quotas.ts';
import {
  alterUserScramCredentialsRequest,
  alterUserScramCredentialsResponse,
} from '../protocol/messages/alter-user-scram-credentials.ts';
import { createPartitionsRequest, createPartitionsResponse } from '../protocol/messages/create-partitions.ts';
import { electLeadersRequest, electLeadersResponse } from '../protocol/messages/elect-leaders.ts';
import {
  listPartitionReassignmentsRequest,
  listPartitionReassignmentsResponse,
} from '../protocol/messages/list-partition-reassignments.ts';
import type { Decoded, Encodable, Message } from '../protocol/schema.ts';

export interface ForwardedApi<Req extends Message, Res extends Message> {
  readonly request: Req;
  readonly response: Res;
  readonly errorResponse: (
    request: Decoded<Req>,
    code: number,
    message: string | null,
    context: RequestContext,
  ) => Encodable<Res>;
}

function forwardedApi<Req extends Message, Res extends Message>(api: ForwardedApi<Req, Res>): ForwardedApi<Req, Res> {
  return api;
}

export const CREATE_PARTITIONS = forwardedApi({
  request: createPartitionsRequest,
  response: createPartitionsResponse,
  errorResponse: (request, errorCode, errorMessage) => ({
    throttleTimeMs: 0,
    results: request.topics.map(({ name }) => ({ name, errorCode, errorMessage })),
  }),
});

export const ELECT_LEADERS = forwardedApi({
  request: electLeadersRequest,
  response: electLeadersResponse,
  // Version 0 has no top-level error code.
  errorResponse: (request, errorCode, errorMessage, { apiVersion }) => ({
    throttleTimeMs: 0,
    errorCode: apiVersion >= 1 ? errorCode : ErrorCode.NONE,
    replicaElectionResults: (request.topicPartitions ?? []).map(({ topic, partitions }) => ({
      topic,
      partitionResult: partitions.map((partitionId) => ({ partitionId, errorCode, errorMessage })),
    })),
  }),
});

export const LIST_PARTITION_REASSIGNMENTS = forwardedApi({
  request: listPartitionReassignmentsRequest,
  response: listPartitionReassignmentsResponse,
  errorResponse: (_request, errorCode, errorMessage) => ({
    throttleTimeMs: 0,
    errorCode,
    errorMessage,
    topics: [],
  }),
});

export const ALTER_USER_SCRAM_CREDENTIALS = forwardedApi({
  request: alterUserScramCredentialsRequest,
  response: alterUserScramCredentialsResponse,
  // A request that failed as a whole gets one entry per distinct user.
  errorResponse: ({ deletions, upsertions }, errorCode, errorMessage) => {
    const users = new Set([...deletions, ...upsertions].map(({ name }) => name));
    return { throttleTimeMs: 0, results: [...users].map((user) => ({ user, errorCode, errorMessage })) };
  },
});

export const ALTER_CLIENT_QUOTAS = forwardedApi({
  request: alterClientQuotasRequest,
  response: alterClientQuotasResponse,
  // A request that failed as a whole gets one entry per entity.
  errorResponse: ({ entries }, errorCode, errorMessage) => ({
    throttleTimeMs: 0,
    entries: entries.map(({ entity }) => ({ errorCode, errorMessage, entity })),
  }),
});
