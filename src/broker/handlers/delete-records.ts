/**
 * DeleteRecords: advances log start offsets (KIP-107). As in Kafka, it is rejected for compact-only topics. The
 * response is sent once the deletion is durable on every replica that is live or can be elected, or on timeout.
 */

import { isInternalTopic } from '../../coordinator/internal-topics.ts';
import { runCharged } from '../../network/quotas/charged-work.ts';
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
import { inSlices } from '../../runtime/scheduling/time-slicer.ts';
import { allowedTopics } from '../../security/authorizer/allowed-topics.ts';
import type { Partition } from '../partition/partition.ts';
import type { BrokerServices } from '../services.ts';

type Response = Encodable<typeof deleteRecordsResponse>;

interface PartitionResponse {
  readonly partitionIndex: number;
  lowWatermark: number;
  errorCode: number;
}

interface Deletion {
  /** Reports a timeout until the outcome is known. */
  readonly result: PartitionResponse;
  readonly partition: Partition;
  readonly offset: number;
}

/** A partition whose records are deleted on this leader but perhaps not yet durably or on its followers. */
interface PendingDeletion {
  readonly partition: Partition;
  readonly settled: Promise<void>;
  readonly cancel: () => void;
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

async function deleteAll(
  services: BrokerServices,
  request: DeleteRecordsRequest,
  context: RequestContext,
): Promise<Response> {
  const deletable = allowedTopics(services.authorization, context, 'DELETE', request.topics);
  const pending: PendingDeletion[] = [];
  // The partitions are looked up at once, because a topic that is recreated between two slices must keep its records.
  const deletions: Deletion[] = [];
  const topics = request.topics.map(({ name, partitions }) => ({
    name,
    partitions: partitions.map(({ partitionIndex: index, offset }) => {
      if (!deletable.has(name)) return rejection(index, ErrorCode.TOPIC_AUTHORIZATION_FAILED);
      const partition = services.replicas.get(name, index);
      if (!partition) return rejection(index, services.absentPartitionError(name, index));
      const result = rejection(index, ErrorCode.REQUEST_TIMED_OUT);
      deletions.push({ result, partition, offset });
      return result;
    }),
  }));
  const deleting = inSlices(services.runtime, deletions, (deletion) =>
    runCharged(context, () => deleteBefore(services, deletion, pending)),
  );
  if (deleting !== undefined) await deleting;
  if (pending.length > 0) await awaitReplicas(services, pending, request.timeoutMs);
  return { throttleTimeMs: 0, topics };
}

/** The wait for the replicas starts at once, because the leader may change before the next slice. */
function deleteBefore(
  services: BrokerServices,
  { result, partition, offset }: Deletion,
  pending: PendingDeletion[],
): void {
  const errorCode = checkDeletable(partition);
  if (errorCode !== ErrorCode.NONE) {
    result.errorCode = errorCode;
    return;
  }
  try {
    const requested = partition.deleteRecordsBefore(offset);
    result.lowWatermark = partition.lowWatermark;
    const { promise: settled, resolve } = Promise.withResolvers<void>();
    const cancel = partition.onLowWatermark(requested, (code) => {
      result.errorCode = code;
      result.lowWatermark = code === ErrorCode.NONE ? partition.lowWatermark : INVALID_LOW_WATERMARK;
      resolve();
    });
    pending.push({ partition, settled, cancel });
  } catch (error) {
    const isKnown = error instanceof KafkaError;
    if (!isKnown) services.logger.error(`Error while deleting records of ${partition.name}`, error);
    result.errorCode = isKnown ? error.code : ErrorCode.UNKNOWN_SERVER_ERROR;
  }
}

function checkDeletable(partition: Partition): number {
  if (isInternalTopic(partition.topic)) return ErrorCode.INVALID_TOPIC_EXCEPTION;
  const errorCode = partition.checkLeader(-1);
  if (errorCode !== ErrorCode.NONE) return errorCode;
  return partition.log.config.cleanupPolicy.delete ? ErrorCode.NONE : ErrorCode.POLICY_VIOLATION;
}

/** Resolves when every follower has advanced its log start offset, or on timeout. */
function awaitReplicas(
  services: BrokerServices,
  pending: readonly PendingDeletion[],
  timeoutMs: number,
): Promise<void> {
  return new Promise((resolve) => {
    const timer = services.runtime.timers.after(timeoutMs, async () => {
      const writes = pending.flatMap(({ partition }) =>
        partition.isLeader ? (partition.log.start.checkpoint() ?? []) : [],
      );
      if (writes.length > 0) await unlessLate(services.runtime, CHECKPOINT_GRACE_MS, Promise.all(writes), null);
      for (const { cancel } of pending) cancel();
      resolve();
    });
    void Promise.all(pending.map(({ settled }) => settled)).then(() => {
      timer.cancel();
      resolve();
    });
  });
}

function rejection(partitionIndex: number, errorCode: number): PartitionResponse {
  return { partitionIndex, lowWatermark: INVALID_LOW_WATERMARK, errorCode };
}
