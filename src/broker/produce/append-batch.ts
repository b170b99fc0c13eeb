/**
 * Appends one produced batch to a partition: validates it, stamps it in place and writes it. The bytes are copied only
 * once, into the file, unless the topic's compression type forces the broker to rebuild the batch.
 */

import type { AppendOrigin } from '../../protocol/batch/append-origin.ts';
import {
  codecAt,
  isTransactionalAt,
  maxTimestampAt,
  setLogAppendTime,
  setMaxCreateTime,
} from '../../protocol/batch/batch.ts';
import {
  ProducedBatch,
  type ProducedBatchRules,
  type RecordError,
  validateProducedBatch,
} from '../../protocol/batch/batch-validation.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { COMPLETE, type Completion } from '../../storage/log/completion.ts';
import type { WriteMode } from '../../storage/log/log-writer.ts';
import { conversion, isMessageSet } from '../message-sets/load-conversion.ts';
import type { Partition } from '../partition/partition.ts';
import { recompress } from './recompress.ts';
import type { ValidatedBatch } from './validate-batches.ts';

export interface AppendRequest {
  /** acks=-1: the ISR must meet min.insync.replicas. */
  readonly allReplicas: boolean;
  readonly nowMs: number;
  /** Produce before version 7 may not carry zstd. */
  readonly allowZstd: boolean;
  /** Set for requests with a transactional id. Other requests may not append transactional batches. */
  readonly origin?: AppendOrigin | undefined;
  readonly mode?: WriteMode;
  /** Set if the batch has already been validated under the topic's current configuration. */
  readonly validated?: ValidatedBatch | undefined;
}

export interface AppendOutcome {
  readonly errorCode: number;
  /** False if the batch was rejected during request validation, before it reached the log. */
  readonly reachedLog: boolean;
  /** Whether the batch was rebuilt in the topic's codec. */
  readonly isRecompressed: boolean;
  readonly message: string | null;
  readonly recordErrors: readonly { readonly batchIndex: number; readonly batchIndexErrorMessage: string }[];
  readonly baseOffset: number;
  readonly lastOffset: number;
  /** The append time if the topic uses LogAppendTime, otherwise -1. */
  readonly logAppendTimeMs: number;
  readonly completion: Completion;
}

const NO_RECORD_ERRORS: AppendOutcome['recordErrors'] = [];

/** One object is reused for every append, because appends run sequentially on the event loop. */
const reused = new ProducedBatch();

export function batchRules(
  partition: Partition,
  { nowMs, allowZstd }: Pick<AppendRequest, 'nowMs' | 'allowZstd'>,
): ProducedBatchRules {
  const { config } = partition.log;
  return {
    partition: partition.name,
    maxMessageBytes: config.maxMessageBytes,
    maxDecompressedMessageBytes: config.maxDecompressedMessageBytes,
    logAppendTime: config.messageTimestampType === 'LogAppendTime',
    timestampBeforeMaxMs: config.messageTimestampBeforeMaxMs,
    timestampAfterMaxMs: config.messageTimestampAfterMaxMs,
    nowMs,
    compacted: config.cleanupPolicy.compact,
    allowZstd,
  };
}

/** Returns an error code if the batch is invalid. Throws a KafkaError if the log rejects it. */
export function appendBatch(partition: Partition, records: Buffer | null, request: AppendRequest): AppendOutcome {
  const { validated } = request;
  const bytes = records ?? EMPTY;
  const found = validated?.found ?? reused;
  const code =
    validated?.errorCode ?? validateProducedBatch(bytes, 0, bytes.length, batchRules(partition, request), found);
  if (code !== ErrorCode.NONE) return { ...rejected(code), ...validationErrors(found), reachedLog: found.size > 0 };
  if (request.origin === undefined && isTransactionalAt(bytes, 0)) {
    return rejected(ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED);
  }
  const batch = stamped(partition, bytes, found, request);
  const result = partition.append(batch, request.allReplicas, request.origin, request.mode);
  return {
    errorCode: ErrorCode.NONE,
    reachedLog: true,
    isRecompressed: codecAt(batch, 0) !== codecAt(bytes, 0),
    message: null,
    recordErrors: NO_RECORD_ERRORS,
    baseOffset: result.baseOffset,
    lastOffset: result.lastOffset,
    logAppendTimeMs: result.logAppendTimeMs,
    completion: result.completion,
  };
}

const EMPTY = Buffer.alloc(0);

/** Like `appendBatch`, for the Produce versions that may carry a message set. */
export function appendMessageSet(partition: Partition, records: Buffer | null, request: AppendRequest): AppendOutcome {
  if (records === null || !isMessageSet(records)) return appendBatch(partition, records, request);
  const validated = request.validated ?? conversion().validateMessageSet(records, batchRules(partition, request));
  const { upgraded } = validated;
  // Kafka accepts an empty message set. Its range of offsets is empty too.
  if (upgraded?.length === 0) return { ...rejected(partition.checkLeader(-1)), lastOffset: -2 };
  const batch = upgraded ? Buffer.from(upgraded.buffer, upgraded.byteOffset, upgraded.length) : null;
  const outcome = appendBatch(partition, batch, { ...request, validated });
  if (upgraded && !outcome.isRecompressed) partition.metrics.produceConversions += validated.found.recordCount;
  return outcome;
}

/** Applies the topic's compression and timestamp type to the batch. The log assigns the offsets. */
function stamped(partition: Partition, bytes: Buffer, found: ProducedBatch, request: AppendRequest): Buffer {
  const whole = found.size === bytes.length ? bytes : bytes.subarray(0, found.size);
  const stampsTime = partition.log.config.messageTimestampType === 'LogAppendTime';
  if (!stampsTime && maxTimestampAt(whole, 0) !== found.maxTimestamp) setMaxCreateTime(whole, 0, found.maxTimestamp);
  const rebuilt = request.validated?.recompressed ?? recompress(whole, partition.settings());
  if (rebuilt !== null) partition.metrics.produceConversions += found.recordCount;
  const batch = rebuilt === null ? whole : Buffer.from(rebuilt.buffer, rebuilt.byteOffset, rebuilt.length);
  if (stampsTime) setLogAppendTime(batch, 0, request.nowMs);
  return batch;
}

function rejected(errorCode: number): AppendOutcome {
  return {
    errorCode,
    reachedLog: false,
    isRecompressed: false,
    message: null,
    recordErrors: NO_RECORD_ERRORS,
    baseOffset: -1,
    lastOffset: -1,
    logAppendTimeMs: -1,
    completion: COMPLETE,
  };
}

function validationErrors({
  errorMessage,
  recordErrors,
}: ProducedBatch): Pick<AppendOutcome, 'message' | 'recordErrors'> {
  const named = ({ batchIndex, message }: RecordError) => ({ batchIndex, batchIndexErrorMessage: message });
  return { message: errorMessage, recordErrors: recordErrors.map(named) };
}
