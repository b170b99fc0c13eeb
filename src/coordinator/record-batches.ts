/** Splits an operation's records into batches of the allowed size, and builds them as Kafka's coordinators do. */
import { varintSize } from '../base/varint.ts';
import { BATCH_HEADER_BYTES } from '../protocol/batch/batch.ts';
import { BatchBuilder, type BatchOptions } from '../protocol/batch/batch-builder.ts';
import { ErrorCode } from '../protocol/error-codes.ts';
import { KafkaError } from '../protocol/kafka-error.ts';
import type { RecordBytes } from './coordinator-shard.ts';

/** One byte each for the attributes, the timestamp delta (always zero) and the header count. */
const FIXED_BYTES = 3;
/** One builder serves all batches, because they are built one at a time. */
const BUILDER = new BatchBuilder();

/** Returns the number of records in each batch. Throws if an atomic operation, or a single record, does not fit. */
export function planBatches(records: readonly RecordBytes[], maxBytes: number, isAtomic: boolean): number[] {
  const counts: number[] = [];
  let size = BATCH_HEADER_BYTES;
  let count = 0;
  for (const record of records) {
    let bytes = recordSize(record, count);
    if (count > 0 && size + bytes > maxBytes && !isAtomic) {
      counts.push(count);
      size = BATCH_HEADER_BYTES;
      count = 0;
      bytes = recordSize(record, 0);
    }
    size += bytes;
    count++;
    if (size > maxBytes) {
      throw new KafkaError(ErrorCode.MESSAGE_TOO_LARGE, `a batch of ${size} bytes exceeds the maximum of ${maxBytes}`);
    }
  }
  counts.push(count);
  return counts;
}

/** Returns the exact size. An overestimate would permanently fail an atomic operation that fits in Kafka. */
function recordSize({ key, value }: RecordBytes, offsetDelta: number): number {
  const body =
    FIXED_BYTES + varintSize(offsetDelta) + sizeWithLength(key) + (value === null ? 1 : sizeWithLength(value));
  return varintSize(body) + body;
}

function sizeWithLength({ length }: Uint8Array): number {
  return varintSize(length) + length;
}

/** Every record has the batch's timestamp. */
export function buildRecordBatch(
  records: readonly RecordBytes[],
  timestamp: number,
  options: Pick<
    BatchOptions,
    'baseSequence' | 'compression' | 'partitionLeaderEpoch' | 'producerId' | 'producerEpoch' | 'isTransactional'
  >,
): Buffer {
  BUILDER.reset(options);
  for (const { key, value } of records) BUILDER.append({ key, value, timestamp });
  // Copy the bytes: the builder reuses its buffer, and the log may retain them.
  return Buffer.from(BUILDER.seal());
}
