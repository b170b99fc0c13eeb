/**
 * DeleteRecords: advances log start offsets (KIP-107). As in Kafka, it is rejected for compact-only topics. The
 * response is sent once the deletion is durable on every replica that is live or can be elected, or on timeout.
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
import { unlessLate } from '../../runtime/scheduling/deadline.ts';
import { allowedTopics } from '../../security/authorizer/allowed-topics.ts';
import type { Partition } from '../partition/partition.ts';
import type { BrokerServices } from '../services.ts';

type Response = Encodable<typeof deleteRecordsResponse>;

interface PartitionResponse {
  readonly partitionIndex: number;
  lowWatermark: number;
  errorCode: number;
}

/** A partition whose records are deleted on this leader but perhaps not yet durably or on its followers. */
interface PendingDeletion {
  readonly result: PartitionResponse;
  readonly partition: Partition;
  readonly requested: number;
}

const INVALID_LOW_WATERMARK = -1;
/** In Kafka the timeout covers only the followers, so even a timeout of 0 leaves time for the leader's own checkpoint. */
const CHECKPOINT_GRACE_MS = 5_000;

export function deleteRecordsRow(services: BrokerServices): ApiRow {
  return apiRow({
    request: deleteRecordsRequest,
    response: deleteRecordsResponse,
    handle: (request, context) => deleteAll(services, request, context),
    errorResponse: (request, code) => ({
      throttleTimeMs: 0,
      topics: request.topics.map((topic) => ({
        name: topic.name,
        partitions: topic.partitions.map(({ partitionIndex }) => rejection(partitionIndex, code)),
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
  const pending: PendingDeletion[] = [];
  const topics = request.topics.map(({ name, partitions }) => ({
    name,
    partitions: partitions.map(({ partitionIndex, offset }) =>
      deletable.has(name)
        ? deleteBefore(services, { topic: name, index: partitionIndex, offset }, pending)
        : rejection(partitionIndex, ErrorCode.TOPIC_AUTHORIZATION_FAILED),
    ),
  }));
  const response = { throttleTimeMs: 0, topics };
  return pending.length === 0 ? response : awaitReplicas(services, pending, request.timeoutMs).then(() => response);
}

function deleteBefore(
  services: BrokerServices,
  wanted: { readonly topic: string; readonly index: number; readonly offset: number },
  pending: PendingDeletion[],
): PartitionResponse {
  const { topic, index, offset } = wanted;
  const partition = services.replicas.get(topic, index);
  if (!partition) return rejection(index, services.absentPartitionError(topic, index));
  if (isInternalTopic(topic)) return rejection(index, ErrorCode.INVALID_TOPIC_EXCEPTION);
  const errorCode = partition.checkLeader(-1);
  if (errorCode !== ErrorCode.NONE) return rejection(index, errorCode);
  if (!partition.log.config.cleanupPolicy.delete) return rejection(index, ErrorCode.POLICY_VIOLATION);
  try {
    const requested = partition.deleteRecordsBefore(offset);
    const result = { partitionIndex: index, lowWatermark: partition.lowWatermark, errorCode: ErrorCode.NONE };
    pending.push({ result, partition, requested });
    return result;
  } catch (error) {
    if (error instanceof KafkaError) return rejection(index, error.code);
    services.logger.error(`Error while deleting records of ${topic}-${index}`, error);
    return rejection(index, ErrorCode.UNKNOWN_SERVER_ERROR);
  }
}

/**
 * Resolves when every follower has advanced its log start offset, or on timeout, which fails the unfinished partitions.
 */
function awaitReplicas(
  services: BrokerServices,
  pending: readonly PendingDeletion[],
  timeoutMs: number,
): Promise<void> {
  return new Promise((resolve) => {
    const open = new Set(pending);
    const cancels: (() => void)[] = [];
    const timer = services.runtime.timers.after(timeoutMs, async () => {
      const writes = [...open].flatMap(({ partition }) => partition.log.start.checkpoint() ?? []);
      if (writes.length > 0) await unlessLate(services.runtime, CHECKPOINT_GRACE_MS, Promise.all(writes), null);
      for (const cancel of cancels) cancel();
      for (const { result } of open) result.errorCode = ErrorCode.REQUEST_TIMED_OUT;
      resolve();
    });
    for (const entry of pending) {
      const cancel = entry.partition.onLowWatermark(entry.requested, (code) => {
        entry.result.errorCode = code;
        entry.result.lowWatermark = code === ErrorCode.NONE ? entry.partition.lowWatermark : INVALID_LOW_WATERMARK;
        open.delete(entry);
        if (open.size > 0) return;
        timer.cancel();
        resolve();
      });
      cancels.push(cancel);
    }
  });
}

function rejection(partitionIndex: number, errorCode: number): PartitionResponse {
  return { partitionIndex, lowWatermark: INVALID_LOW_WATERMARK, errorCode };
}
