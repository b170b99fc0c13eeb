/**
 * Handles one partition of a Produce request: appends its batch, updates metrics and builds the partition's response. A
 * response whose outcome is not yet known is also added to `Waits`.
 */
import { isInternalTopic } from '../../coordinator/internal-topics.ts';
import { CLIENT_ORIGIN } from '../../protocol/batch/append-origin.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { KafkaError } from '../../protocol/kafka-error.ts';
import type { produceResponse } from '../../protocol/messages/produce.ts';
import type { Encodable } from '../../protocol/schema.ts';
import type { WriteBatch } from '../../storage/log/write-batch.ts';
import type { Partition } from '../partition/partition.ts';
import type { TopicMetrics } from '../partition/topic-metrics.ts';
import type { BrokerServices } from '../services.ts';
import { type AppendOutcome, appendBatch } from './append-batch.ts';
import type { Prevalidated } from './pooled-validation.ts';
import type { ProduceAdmission } from './produce-admission.ts';

type Result = Encodable<typeof produceResponse>['responses'][number]['partitionResponses'][number];
export type MutablePartitionResponse = { -readonly [K in keyof Result]: Result[K] };

/** Records that are written but not yet committed or, with acks=1, not yet flushed as the topic requires. */
export interface Pending {
  readonly result: MutablePartitionResponse;
  /** Calls `settle` with an error code when the wait ends. Returns a function that cancels the wait. */
  readonly wait: (settle: (errorCode: number) => void) => () => void;
}

/** An append that is buffered in a write batch. */
interface DeferredAppend {
  readonly result: MutablePartitionResponse;
  readonly partition: Partition;
  readonly writeBatch: WriteBatch;
  readonly lastOffset: number;
  readonly bytes: number;
}

/** Everything that one request's response waits for. */
export interface Waits {
  readonly pending: Pending[];
  readonly deferred: DeferredAppend[];
  /** Writes to a slow disk that must end before the client may send more. */
  backlog: Promise<void>[] | null;
}

interface PartitionAppend {
  readonly name: string | null;
  readonly index: number;
  readonly records: Buffer | null;
  readonly acks: number;
  readonly allowZstd: boolean;
  readonly mayWriteInternal: boolean;
  readonly mayDefer: boolean;
  /** Undefined for a non-transactional batch. */
  readonly admission: ProduceAdmission | undefined;
  readonly prevalidated: Prevalidated | null;
}

export function appendPartition(
  services: BrokerServices,
  append: PartitionAppend,
  waits: Waits,
): MutablePartitionResponse {
  const { name, index, acks, allowZstd } = append;
  if (name === null) return rejection(index, ErrorCode.UNKNOWN_TOPIC_ID, null);
  const partition = services.replicas.get(name, index);
  if (!partition) return rejection(index, services.absentPartitionError(name, index), null);
  if (isInternalTopic(name) && !append.mayWriteInternal) {
    return rejection(index, ErrorCode.INVALID_TOPIC_EXCEPTION, `Cannot append to internal topic ${name}`);
  }
  const { admission } = append;
  if (admission !== undefined && admission.errorCode !== ErrorCode.NONE) {
    return rejection(index, admission.errorCode, admission.message);
  }
  const { metrics } = partition;
  const bytes = append.records?.length ?? 0;
  metrics.produceRequests++;
  let outcome: AppendOutcome;
  try {
    outcome = appendBatch(partition, append.records, {
      allReplicas: acks === -1,
      nowMs: services.runtime.clock.nowMs(),
      allowZstd,
      mayDefer: append.mayDefer,
      validated: append.prevalidated?.validated(partition, append.records),
      ...(admission && { origin: { ...CLIENT_ORIGIN, guard: admission.guard } }),
    });
  } catch (error) {
    if (error instanceof KafkaError) {
      countRejection(metrics, error.code, bytes);
      return {
        ...rejection(index, error.code, error.message),
        logStartOffset: logStartOffsetForError(partition, error.code),
      };
    }
    countRejection(metrics, ErrorCode.UNKNOWN_SERVER_ERROR, bytes);
    services.logger.error(`Error processing append operation on partition ${name}-${index}`, error);
    const { logStartOffset } = partition.log;
    return { ...rejection(index, ErrorCode.UNKNOWN_SERVER_ERROR, null), logStartOffset };
  }
  if (outcome.errorCode !== ErrorCode.NONE) {
    const { errorCode, message, recordErrors, reachedLog } = outcome;
    countRejection(metrics, errorCode, bytes);
    const logStartOffset = reachedLog ? logStartOffsetForError(partition, errorCode) : -1;
    return { ...rejection(index, errorCode, message), recordErrors, logStartOffset };
  }
  if (outcome.isRecompressed) services.validation?.recordRecompression();
  const result = {
    index,
    errorCode: ErrorCode.NONE,
    baseOffset: outcome.baseOffset,
    logAppendTimeMs: outcome.logAppendTimeMs,
    logStartOffset: partition.log.logStartOffset,
  };
  const { lastOffset, durable, writeBatch } = outcome;
  if (writeBatch !== null) {
    const deferred = { result, partition, writeBatch, lastOffset, bytes };
    if (writeBatch.written === null) waits.deferred.push(deferred);
    else settleDeferred(deferred, acks, waits);
    return result;
  }
  countAppended(metrics, result, lastOffset, bytes);
  if (acks === -1) awaitCommit(result, partition, lastOffset, waits.pending);
  else if (acks === 1 && durable !== null) {
    waits.pending.push({ result, wait: (settle) => whenDurable(durable, settle) });
  }
  return result;
}

/** Client and disk errors, which Kafka's metrics do not count as failed requests. */
const UNCOUNTED_ERRORS: ReadonlySet<number> = new Set([
  ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
  ErrorCode.NOT_LEADER_OR_FOLLOWER,
  ErrorCode.MESSAGE_TOO_LARGE,
  ErrorCode.RECORD_LIST_TOO_LARGE,
  ErrorCode.CORRUPT_MESSAGE,
  ErrorCode.KAFKA_STORAGE_ERROR,
]);

/** Kafka returns the log start offset only with errors that it counts as failed requests. */
function logStartOffsetForError(partition: Partition, errorCode: number): number {
  return UNCOUNTED_ERRORS.has(errorCode) ? -1 : partition.log.logStartOffset;
}

function countAppended(
  metrics: TopicMetrics,
  { baseOffset }: MutablePartitionResponse,
  lastOffset: number,
  bytes: number,
): void {
  metrics.bytesIn += bytes;
  metrics.messagesIn += lastOffset - baseOffset + 1;
}

function countRejection(metrics: TopicMetrics, errorCode: number, bytes: number): void {
  if (errorCode === ErrorCode.MESSAGE_TOO_LARGE || errorCode === ErrorCode.RECORD_LIST_TOO_LARGE) {
    metrics.bytesRejected += bytes;
  }
  if (!UNCOUNTED_ERRORS.has(errorCode)) metrics.failedProduceRequests++;
}

function whenDurable(durable: Promise<void>, settle: (errorCode: number) => void): () => void {
  let isGivenUp = false;
  const end = (code: number) => () => {
    if (!isGivenUp) settle(code);
  };
  durable.then(end(ErrorCode.NONE), end(ErrorCode.KAFKA_STORAGE_ERROR));
  return () => {
    isGivenUp = true;
  };
}

export function rejection(index: number, errorCode: number, message: string | null): MutablePartitionResponse {
  return {
    index,
    errorCode,
    baseOffset: -1,
    logAppendTimeMs: -1,
    logStartOffset: -1,
    errorMessage: message,
  };
}

/**
 * Completes a buffered append after its write batch was written, failed or was left to a thread. It may still have to
 * wait for that thread and for its commit.
 */
export function settleDeferred(append: DeferredAppend, acks: number, waits: Waits): void {
  const { result, partition, writeBatch, lastOffset, bytes } = append;
  const { error } = writeBatch;
  if (error === null) {
    countAppended(partition.metrics, result, lastOffset, bytes);
    if (writeBatch.written !== null) awaitThread(append, writeBatch.written.promise, acks, waits);
    else if (acks === -1) awaitCommit(result, partition, lastOffset, waits.pending);
    return;
  }
  const isKnown = error instanceof KafkaError;
  const code = isKnown ? error.code : ErrorCode.UNKNOWN_SERVER_ERROR;
  countRejection(partition.metrics, code, bytes);
  const logStartOffset = logStartOffsetForError(partition, code);
  Object.assign(result, rejection(result.index, code, isKnown ? error.message : null), { logStartOffset });
}

function awaitThread(append: DeferredAppend, written: Promise<void>, acks: number, waits: Waits): void {
  const { result, partition, writeBatch, lastOffset } = append;
  if (partition.log.pending.isBacklogged) waits.backlog = [...(waits.backlog ?? []), written];
  if (acks === 0) return;
  const wait: Pending['wait'] = (settle) => {
    // A later append of the same request may have found that the write failed, and taken over its offsets.
    if (acks === -1 && writeBatch.error === null) return partition.onCommitted(lastOffset, settle);
    // A broker that is no longer the leader is about to truncate the records.
    return whenDurable(written, (code) => settle(partition.isLeader ? code : partition.checkLeader(-1)));
  };
  waits.pending.push({ result, wait });
}

function awaitCommit(
  result: MutablePartitionResponse,
  partition: Partition,
  lastOffset: number,
  pending: Pending[],
): void {
  if (partition.isCommitted(lastOffset)) return;
  pending.push({ result, wait: (settle) => partition.onCommitted(lastOffset, settle) });
}
