/**
 * DeleteRecords: advances log start offsets (KIP-107). As in Kafka, it is rejected for compact-only topics. The
 * response is sent once no live replica holds the records, or when the request times out.
 */

import { isInternalTopic } from '../../coordinator/internal-topics.ts';
import { type ApiRow, apiRow, type RequestContext } from '../../network/server/handler.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { KafkaError } from '../../protocol/kafka-error.ts';
import {
  type DeleteRecordsRequest,
  deleteRecordsRequest,
  deleteRecordsResponse,
} from '../../protocol/messages/delete-records.ts';
import type { Encodable } from '../../protocol/schema.ts';
import { allowedTopics } from '../../security/authorizer/allowed-topics.ts';
import type { Partition } from '../partition/partition.ts';
import type { BrokerServices } from '../services.ts';

type Response = Encodable<typeof deleteRecordsResponse>;

interface PartitionAnswer {
  readonly partitionIndex: number;
  lowWatermark: number;
  errorCode: number;
}

/** A partition whose records are deleted on this leader but perhaps not yet on its followers. */
interface PendingAnswer {
  readonly answer: PartitionAnswer;
  readonly partition: Partition;
  readonly requested: number;
}

const INVALID_LOW_WATERMARK = -1;

export function deleteRecordsRow(services: BrokerServices): ApiRow {
  return apiRow({
    request: deleteRecordsRequest,
    response: deleteRecordsResponse,
    handle: (request, context) => deleteAll(services, request, context),
    errorResponse: (request, code) => ({
      throttleTimeMs: 0,
      topics: request.topics.map((topic) => ({
        name: topic.name,
        partitions: topic.partitions.map(({ partitionIndex }) => refusal(partitionIndex, code)),
      })),
    }),
  });
}

function deleteAll(
  services: BrokerServices,
  request: DeleteRecordsRequest,
  context: RequestContext,
): Response | Promise<Response> {
  const deletable = allowedTopics(services.authorization, context, 'DELETE', request.topics);
  const pending: PendingAnswer[] = [];
  const topics = request.topics.map(({ name, partitions }) => ({
    name,
    partitions: partitions.map(({ partitionIndex, offset }) =>
      deletable.has(name)
        ? deleteBefore(services, { topic: name, index: partitionIndex, offset }, pending)
        : refusal(partitionIndex, ErrorCode.TOPIC_AUTHORIZATION_FAILED),
    ),
  }));
  const response = { throttleTimeMs: 0, topics };
  return pending.length === 0 ? response : awaitReplicas(services, pending, request.timeoutMs).then(() => response);
}

function deleteBefore(
  services: BrokerServices,
  wanted: { readonly topic: string; readonly index: number; readonly offset: number },
  pending: PendingAnswer[],
): PartitionAnswer {
  const { topic, index, offset } = wanted;
  const partition = services.replicas.get(topic, index);
  if (!partition) return refusal(index, services.absentPartitionError(topic, index));
  if (isInternalTopic(topic)) return refusal(index, ErrorCode.INVALID_TOPIC_EXCEPTION);
  const errorCode = partition.checkLeader(-1);
  if (errorCode !== ErrorCode.NONE) return refusal(index, errorCode);
  if (!partition.log.config.cleanupPolicy.delete) return refusal(index, ErrorCode.POLICY_VIOLATION);
  try {
    const requested = partition.deleteRecordsBefore(offset);
    const answer = { partitionIndex: index, lowWatermark: partition.lowWatermark, errorCode: ErrorCode.NONE };
    if (answer.lowWatermark < requested) pending.push({ answer, partition, requested });
    return answer;
  } catch (error) {
    if (error instanceof KafkaError) return refusal(index, error.code);
    services.logger.error(`Error while deleting records of ${topic}-${index}`, error);
    return refusal(index, ErrorCode.UNKNOWN_SERVER_ERROR);
  }
}

/**
 * Resolves when every follower has advanced its log start offset, or on timeout, which fails the unfinished partitions.
 */
function awaitReplicas(services: BrokerServices, pending: readonly PendingAnswer[], timeoutMs: number): Promise<void> {
  return new Promise((resolve) => {
    const open = new Set(pending);
    const cancels: (() => void)[] = [];
    const timer = services.runtime.timers.after(timeoutMs, () => {
      for (const cancel of cancels) cancel();
      for (const { answer } of open) answer.errorCode = ErrorCode.REQUEST_TIMED_OUT;
      resolve();
    });
    for (const entry of pending) {
      const cancel = entry.partition.onLowWatermark(entry.requested, (code) => {
        entry.answer.errorCode = code;
        entry.answer.lowWatermark = code === ErrorCode.NONE ? entry.partition.lowWatermark : INVALID_LOW_WATERMARK;
        open.delete(entry);
        if (open.size > 0) return;
        timer.cancel();
        resolve();
      });
      cancels.push(cancel);
    }
  });
}

function refusal(partitionIndex: number, errorCode: number): PartitionAnswer {
  return { partitionIndex, lowWatermark: INVALID_LOW_WATERMARK, errorCode };
}
