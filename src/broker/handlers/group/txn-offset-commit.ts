/**
 * TxnOffsetCommit: commits a group's offsets as part of a transaction (KIP-98, KIP-447). Topics are identified by id
 * from version 6 on. Up to version 4 the producer adds the group's partition to the transaction with AddOffsetsToTxn;
 * from version 5 on the broker adds it.
 */
import { type ApiRow, apiRow, type RequestContext } from '../../../network/server/handler.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import {
  type TxnOffsetCommitRequest,
  txnOffsetCommitRequest,
  txnOffsetCommitResponse,
} from '../../../protocol/messages/txn-offset-commit.ts';
import type { Encodable } from '../../../protocol/schema.ts';
import { authorizeTransactionalId } from '../transaction/transaction-handler-deps.ts';
import { admitCommits, committed, failedTopics } from './admit-commits.ts';
import { admitGroup, authorizeGroup, type GroupHandlerDeps } from './group-handler-deps.ts';

type Response = Encodable<typeof txnOffsetCommitResponse>;

const TOPIC_IDS_FROM = 6;
/** Producers before Kafka 2.0 treat COORDINATOR_LOAD_IN_PROGRESS as a fatal error. */
const LOADING_KNOWN_FROM = 2;

export function txnOffsetCommitRow(deps: GroupHandlerDeps): ApiRow {
  return apiRow({
    request: txnOffsetCommitRequest,
    response: txnOffsetCommitResponse,
    handle: (request, context) => commit(deps, request, context),
    errorResponse: (request, code, _message, { apiVersion }) => {
      const errorCode = knownError(code, apiVersion);
      return {
        throttleTimeMs: 0,
        topics: failedTopics(request.topics, errorCode),
      };
    },
  });
}

function knownError(code: number, apiVersion: number): number {
  const isUnknown = code === ErrorCode.COORDINATOR_LOAD_IN_PROGRESS && apiVersion < LOADING_KNOWN_FROM;
  return isUnknown ? ErrorCode.COORDINATOR_NOT_AVAILABLE : code;
}

async function commit(
  deps: GroupHandlerDeps,
  request: TxnOffsetCommitRequest,
  context: RequestContext,
): Promise<Response> {
  const { apiVersion } = context;
  authorizeTransactionalId(deps, context, request.transactionalId);
  authorizeGroup(deps, context, 'READ', request.groupId);
  const { admitted, builder } = admitCommits(deps, context, request.topics, apiVersion >= TOPIC_IDS_FROM);
  if (admitted.length === 0) return { throttleTimeMs: 0, topics: builder.topics };
  const { transactionalId, producerId, producerEpoch } = request;
  const transaction = { transactionalId, producerId, producerEpoch };
  const committing =
    admitGroup(deps, context, request.groupId, admitted) ??
    deps.coordinator.commitTransactionalOffsets(
      apiVersion,
      {
        groupId: request.groupId,
        memberId: request.memberId,
        groupInstanceId: request.groupInstanceId,
        generationId: request.generationIdOrMemberEpoch,
        retentionTimeMs: -1,
        topics: admitted,
      },
      transaction,
      (partition) => deps.joinTransaction(transaction, partition, context),
    );
  const results = await committed(committing, admitted, (code) => knownError(code, apiVersion));
  for (const { name, topicId, partitions } of results) builder.add(name, topicId, partitions);
  return { throttleTimeMs: 0, topics: builder.topics };
}
