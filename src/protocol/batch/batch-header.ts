/** Writes the header of a v2 batch in two steps, because a producer learns its sequence number after sealing a batch. */
import {
  ATTRIBUTES_AT,
  BASE_SEQUENCE_AT,
  BASE_TIMESTAMP_AT,
  BATCH_LENGTH_AT,
  LAST_OFFSET_DELTA_AT,
  LOG_OVERHEAD_BYTES,
  MAGIC_AT,
  MAGIC_V2,
  MAX_TIMESTAMP_AT,
  PARTITION_LEADER_EPOCH_AT,
  PRODUCER_EPOCH_AT,
  PRODUCER_ID_AT,
  RECORD_COUNT_AT,
  sealCrc,
  setInt16At,
  setInt32At,
  setInt64At,
} from './batch.ts';

export interface BatchHeader {
  readonly size: number;
  readonly count: number;
  /** The codec, and any other attribute bits. */
  readonly attributes: number;
  readonly baseTimestamp: number;
  readonly maxTimestamp: number;
  /** Defaults to 0, as a producer sends it. */
  readonly baseOffset?: number | undefined;
  /** Defaults to -1, as a producer sends it. */
  readonly partitionLeaderEpoch?: number | undefined;
  /** For batches with offset gaps. */
  readonly lastOffsetDelta?: number;
}

/** Writes a batch header without the producer fields and the checksum, which `stampProducer` adds. */
export function writeHeader(buffer: Buffer, start: number, header: BatchHeader): void {
  setInt64At(buffer, start, header.baseOffset ?? 0);
  setInt32At(buffer, start + BATCH_LENGTH_AT, header.size - LOG_OVERHEAD_BYTES);
  setInt32At(buffer, start + PARTITION_LEADER_EPOCH_AT, header.partitionLeaderEpoch ?? -1);
  buffer[start + MAGIC_AT] = MAGIC_V2;
  setInt16At(buffer, start + ATTRIBUTES_AT, header.attributes);
  setInt32At(buffer, start + LAST_OFFSET_DELTA_AT, header.lastOffsetDelta ?? header.count - 1);
  setInt64At(buffer, start + BASE_TIMESTAMP_AT, header.baseTimestamp);
  setInt64At(buffer, start + MAX_TIMESTAMP_AT, header.maxTimestamp);
  setInt32At(buffer, start + RECORD_COUNT_AT, header.count);
}

/** Writes the producer id, epoch and sequence number, and then the checksum. */
export function stampProducer(buffer: Buffer, start: number, id: number, epoch: number, sequence: number): void {
  setInt64At(buffer, start + PRODUCER_ID_AT, id);
  setInt16At(buffer, start + PRODUCER_EPOCH_AT, epoch);
  setInt32At(buffer, start + BASE_SEQUENCE_AT, sequence);
  sealCrc(buffer, start);
}
