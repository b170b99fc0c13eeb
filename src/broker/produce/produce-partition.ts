/**
 * Handles one partition of a Produce request: appends its batch, updates metrics and builds the partition's response. If
 * the response is not final yet, a `PendingAppend` follows the records until they are written and committed.
 */

import { isInternalTopic } from '../../coordinator/internal-topics.ts';
import { CLIENT_ORIGIN } from '../../protocol/batch/append-origin.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { KafkaError } from '../../protocol/kafka-error.ts';
import type { produceResponse } from '../../protocol/messages/produce.ts';
import type { Encodable } from '../../protocol/schema.ts';
import type { Completion } from '../../storage/log/completion.ts';
import type { WriteMode } from '../../storage/log/log-writer.ts';
import type { Partition } from '../partition/partition.ts';
import type { TopicMetrics } from '../partition/topic-metrics.ts';
import type { BrokerServices } from '../services.ts';
import { type AppendOutcome, appendBatch, appendMessageSet } from './append-batch.ts';
import type { Prevalidated } from './pooled-validation.ts';
import type { PartitionData, ProduceAdmissions } from './produce-admission.ts';

type Result = Encodable<typeof produceResponse>['responses'][number]['partitionResponses'][number];
export type MutablePartitionResponse = { -readonly [K in keyof Result]: Result[K] };

/** An append whose response may still change, because its records are not yet written, flushed or committed. */
export interface PendingAppend {
  readonly result: MutablePartitionResponse;
  readonly partition: Partition;
  readonly completion: Completion;
  /** Whether the records were already in the log when the append returned. */
  readonly wasWritten: boolean;
  /** Whether the append needs `Partition.writePending`, even if a later one has written its records. */
  readonly wasHeld: boolean;
  readonly lastOffset: number;
  readonly bytes: number;
}

/** What the partitions of one topic in a request have in common. */
export interface TopicAppend {
  readonly name: string;
  readonly acks: number;
  readonly nowMs: number;
  readonly allowZstd: boolean;
  readonly allowMessageSets: boolean;
  readonly mayWriteInternal: boolean;
  /** Null for a non-transactional request. */
  readonly admissions: ProduceAdmissions | null;
  readonly prevalidated: Prevalidated | null;
  /** Receives each append whose response is not final. */
  readonly pending: PendingAppend[];
  /** The size of the batches that were appended, or have joined the backlog. */
  acceptedBytes: number;
}

export function appendPartition(
  services: BrokerServices,
  append: TopicAppend,
  partition: Partition,
  data: PartitionData,
  mode: WriteMode,
): MutablePartitionResponse {
  const { name, acks, allowZstd, pending } = append;
  const { index, records } = data;
  if (isInternalTopic(name) && !append.mayWriteInternal) {
    return rejection(index, ErrorCode.INVALID_TOPIC_EXCEPTION, `Cannot append to internal topic ${name}`);
  }
  const admission = append.admissions?.get(data);
  if (admission !== undefined && admission.errorCode !== ErrorCode.NONE) {
    return rejection(index, admission.errorCode, admission.message);
  }
  const { metrics } = partition;
  const bytes = records?.length ?? 0;
  metrics.produceRequests++;
  let outcome: AppendOutcome;
  try {
    const appendRecords = append.allowMessageSets ? appendMessageSet : appendBatch;
    outcome = appendRecords(partition, records, {
      allReplicas: acks === -1,
      nowMs: append.nowMs,
      allowZstd,
      mode,
      validated: append.prevalidated?.validated(partition, records),
      origin: admission && { ...CLIENT_ORIGIN, guard: admission.guard },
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
  append.acceptedBytes += bytes;
  if (outcome.isRecompressed) services.validation?.recordRecompression();
  const result = {
    index,
    errorCode: ErrorCode.NONE,
    baseOffset: outcome.baseOffset,
    logAppendTimeMs: outcome.logAppendTimeMs,
    logStartOffset: partition.log.logStartOffset,
  };
  const { lastOffset, completion } = outcome;
  if (isAcknowledged(partition, completion, lastOffset, acks)) countAppended(metrics, result, lastOffset, bytes);
  else
    pending.push({
      result,
      partition,
      completion,
      wasWritten: completion.isWritten,
      wasHeld: completion.isHeld,
      lastOffset,
      bytes,
    });
  return result;
}

function isAcknowledged(partition: Partition, completion: Completion, lastOffset: number, acks: number): boolean {
  return acks === -1 ? completion.isWritten && partition.isCommitted(lastOffset) : completion.isComplete;
}

/**
 * Counts a pending append in the metrics, and turns its response into an error if its write has failed. Returns true if
 * the response must still wait, in which case it must join an `AckWait` before anything else is appended.
 */
export function settleWrite(append: PendingAppend, acks: number): boolean {
  const { result, partition, completion, lastOffset, bytes } = append;
  const { error } = completion;
  if (error === null) {
    countAppended(partition.metrics, result, lastOffset, bytes);
    // Held records are written before a leadership ends, but others may have reached the log only afterwards.
    if (acks === 1 && !append.wasWritten && !append.wasHeld && !partition.isLeader) return true;
    return acks !== 0 && !isAcknowledged(partition, completion, lastOffset, acks);
  }
  const isKnown = error instanceof KafkaError;
  const code = isKnown ? error.code : ErrorCode.UNKNOWN_SERVER_ERROR;
  countRejection(partition.metrics, code, bytes);
  const logStartOffset = logStartOffsetForError(partition, code);
  Object.assign(result, rejection(result.index, code, isKnown ? error.message : null), { logStartOffset });
  return false;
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
