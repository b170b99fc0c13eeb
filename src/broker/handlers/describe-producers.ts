/** DescribeProducers (KIP-664): lists the idempotent producers that a partition remembers. Any replica can respond. */
import { type ApiRow, apiRow } from '../../network/server/handler.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { describeProducersRequest, describeProducersResponse } from '../../protocol/messages/describe-producers.ts';
import { allowedTopics } from '../../security/authorizer/allowed-topics.ts';
import { denialMessage } from '../../security/authorizer/denial-messages.ts';
import type { ProducerEntry } from '../../storage/producers/producer-state.ts';
import type { BrokerServices } from '../services.ts';

const { TOPIC_AUTHORIZATION_FAILED } = ErrorCode;

export function describeProducersRow(services: BrokerServices): ApiRow {
  return apiRow({
    request: describeProducersRequest,
    response: describeProducersResponse,
    handle: (request, context) => {
      const readable = allowedTopics(services.authorization, context, 'READ', request.topics);
      return {
        throttleTimeMs: 0,
        topics: request.topics.map(({ name, partitionIndexes }) => ({
          name,
          partitions: partitionIndexes.map((index) =>
            readable.has(name)
              ? describe(services, name, index)
              : rejection(index, TOPIC_AUTHORIZATION_FAILED, denialMessage(TOPIC_AUTHORIZATION_FAILED)),
          ),
        })),
      };
    },
    errorResponse: (request, code, message) => ({
      throttleTimeMs: 0,
      topics: request.topics.map(({ name, partitionIndexes }) => ({
        name,
        partitions: partitionIndexes.map((index) => rejection(index, code, message)),
      })),
    }),
  });
}

function describe(services: BrokerServices, topic: string, index: number) {
  const partition = services.replicas.get(topic, index);
  const code = partition ? partition.checkReplica(-1) : services.absentPartitionError(topic, index);
  if (!partition || code !== ErrorCode.NONE) return rejection(index, code, messageOf(code));
  const activeProducers = Array.from(partition.log.producers.entries(), stateOf);
  return { partitionIndex: index, errorCode: ErrorCode.NONE, errorMessage: null, activeProducers };
}

function messageOf(code: number): string | null {
  return code === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION ? 'This server does not host this topic-partition.' : null;
}

function stateOf(entry: ProducerEntry) {
  return {
    producerId: entry.producerId,
    producerEpoch: entry.epoch,
    lastSequence: entry.batches.lastSequence,
    lastTimestamp: entry.lastTimestamp,
    coordinatorEpoch: entry.coordinatorEpoch,
    currentTxnStartOffset: entry.currentTxnFirstOffset,
  };
}

function rejection(partitionIndex: number, errorCode: number, errorMessage: string | null) {
  return { partitionIndex, errorCode, errorMessage, activeProducers: [] };
}
