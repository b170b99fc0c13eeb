/**
 * AddPartitionsToTxn. Up to version 3, a client adds partitions to its transaction. From version 4 on, brokers send it
 * for many transactions at once, to add a partition that is being written to or to verify that it was added (KIP-890).
 */
import { isInternalTopic } from '../../../coordinator/internal-topics.ts';
import type { TopicPartitions } from '../../../coordinator/transaction/transaction-metadata.ts';
import type { MetadataImage } from '../../../metadata/image.ts';
import { type ApiRow, apiRow, type RequestContext } from '../../../network/server/handler.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import {
  type AddPartitionsToTxnRequest,
  addPartitionsToTxnRequest,
  addPartitionsToTxnResponse,
} from '../../../protocol/messages/add-partitions-to-txn.ts';
import { Operation } from '../../../security/authorizer/acl.ts';
import { allowedTopics } from '../../../security/authorizer/allowed-topics.ts';
import { type AuthorizedNames, EVERY_NAME } from '../../../security/authorizer/authorization.ts';
import { partitionExists } from '../group/group-handler-deps.ts';
import { authorizeTransactionalId, fencedError, type TransactionHandlerDeps } from './transaction-handler-deps.ts';

const BATCHED_FROM = 4;
/** The first version that supports PRODUCER_FENCED. */
const PRODUCER_FENCED_FROM = 2;

type Transaction = AddPartitionsToTxnRequest['transactions'][number];
type CodeOf = (topic: string, partition: number) => number;

export function addPartitionsToTxnRow(deps: TransactionHandlerDeps): ApiRow {
  return apiRow({
    request: addPartitionsToTxnRequest,
    response: addPartitionsToTxnResponse,
    handle: async (request, context) => {
      const { apiVersion } = context;
      const isFromClient = apiVersion < BATCHED_FROM;
      if (!isFromClient) deps.authorization.authorizeCluster(context, Operation.CLUSTER_ACTION);
      const transactions = isFromClient ? [transactionOfClient(request)] : request.transactions;
      const results = await Promise.all(transactions.map((transaction) => add(deps, transaction, context)));
      return buildResponse(results, apiVersion);
    },
    errorResponse: (request, errorCode, _message, { apiVersion }) => {
      if (apiVersion >= BATCHED_FROM) return { throttleTimeMs: 0, errorCode, resultsByTransaction: [] };
      const transaction = transactionOfClient(request);
      return buildResponse(
        [resultOf(transaction.transactionalId, partitionsOf(transaction), () => errorCode)],
        apiVersion,
      );
    },
  });
}

function transactionOfClient(request: AddPartitionsToTxnRequest): Transaction {
  return {
    transactionalId: request.v3AndBelowTransactionalId,
    producerId: request.v3AndBelowProducerId,
    producerEpoch: request.v3AndBelowProducerEpoch,
    verifyOnly: false,
    topics: request.v3AndBelowTopics,
  };
}

function partitionsOf({ topics }: Transaction): TopicPartitions {
  const byTopic = new Map<string, Set<number>>();
  for (const { name, partitions } of topics) {
    byTopic.set(name, (byTopic.get(name) ?? new Set()).union(new Set(partitions)));
  }
  return byTopic;
}

async function add(deps: TransactionHandlerDeps, transaction: Transaction, context: RequestContext) {
  const { apiVersion } = context;
  const { transactionalId, producerId, producerEpoch, verifyOnly } = transaction;
  const partitions = partitionsOf(transaction);
  const writable = apiVersion < BATCHED_FROM ? topicsOfClient(deps, transaction, context) : EVERY_NAME;
  const rejection = rejectedPartitions(deps.image(), partitions, writable);
  if (rejection !== null) return resultOf(transactionalId, partitions, rejection);
  const request = { transactionalId, producerId, producerEpoch, partitions };
  if (verifyOnly) return resultOf(transactionalId, partitions, deps.coordinator.verifyPartitions(request));
  const code = await (apiVersion < BATCHED_FROM
    ? deps.coordinator.addPartitions({ ...request, connection: context }, 0)
    : deps.coordinator.addPartitions(request, 2));
  return resultOf(transactionalId, partitions, () => fencedError(code, apiVersion, PRODUCER_FENCED_FROM));
}

/** Returns the topics that the client may write to. Brokers, which use later versions, have already checked this. */
function topicsOfClient(deps: TransactionHandlerDeps, transaction: Transaction, context: RequestContext) {
  authorizeTransactionalId(deps, context, transaction.transactionalId);
  const topics = transaction.topics.filter(({ name }) => !isInternalTopic(name));
  const writable = allowedTopics(deps.authorization, context, 'WRITE', topics);
  return { has: (name: string) => !isInternalTopic(name) && writable.has(name) };
}

/** If any partition is rejected, the whole request fails and the other partitions get OPERATION_NOT_ATTEMPTED. */
function rejectedPartitions(
  image: MetadataImage,
  partitions: TopicPartitions,
  writable: AuthorizedNames,
): CodeOf | null {
  const codeOf: CodeOf = (topic, partition) => {
    if (!writable.has(topic)) return ErrorCode.TOPIC_AUTHORIZATION_FAILED;
    return partitionExists(image, topic, partition) ? ErrorCode.NONE : ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
  };
  const isRejected = [...partitions].some(([topic, indexes]) =>
    [...indexes].some((index) => codeOf(topic, index) !== ErrorCode.NONE),
  );
  if (!isRejected) return null;
  return (topic, partition) => codeOf(topic, partition) || ErrorCode.OPERATION_NOT_ATTEMPTED;
}

function resultOf(transactionalId: string, partitions: TopicPartitions, codeOf: CodeOf) {
  const topicResults = Array.from(partitions, ([name, indexes]) => ({
    name,
    resultsByPartition: Array.from(indexes, (partitionIndex) => ({
      partitionIndex,
      partitionErrorCode: codeOf(name, partitionIndex),
    })),
  }));
  return { transactionalId, topicResults };
}

function buildResponse(results: readonly ReturnType<typeof resultOf>[], apiVersion: number) {
  return apiVersion < BATCHED_FROM
    ? { throttleTimeMs: 0, resultsByTopicV3AndBelow: results[0]?.topicResults ?? [] }
    : { throttleTimeMs: 0, errorCode: ErrorCode.NONE, resultsByTransaction: results };
}
