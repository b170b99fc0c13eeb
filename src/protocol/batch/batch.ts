/**
 * The v2 record batch: its layout, field accessors, and the in-place changes that a broker makes.
 *
 * The broker never parses batches into objects. Every accessor takes (bytes, at), where `at` is the position of the
 * batch's first byte, and allocates nothing. Accessors assume that the 61 header bytes are present, so check untrusted
 * bytes with `wholeBatchSize` or `batchIntegrity` first. An int64 is read as a number: offsets and timestamps beyond
 * 2^53 are rounded here and rejected on produce (batch-validation.ts).
 *
 * baseOffset, batchLength and partitionLeaderEpoch precede the checksummed region, so a leader can overwrite them
 * without recomputing the CRC.
 */
import { zlibModule } from '../../runtime/modules/builtin-modules.ts';
import { crc32c } from './crc32c.ts';

// Positions within the batch.
export const BATCH_LENGTH_AT = 8;
export const PARTITION_LEADER_EPOCH_AT = 12;
export const MAGIC_AT = 16;
export const CRC_AT = 17;
/** The checksum covers everything from here to the end of the batch. */
export const ATTRIBUTES_AT = 21;
export const LAST_OFFSET_DELTA_AT = 23;
export const BASE_TIMESTAMP_AT = 27;
export const MAX_TIMESTAMP_AT = 35;
export const PRODUCER_ID_AT = 43;
export const PRODUCER_EPOCH_AT = 51;
export const BASE_SEQUENCE_AT = 53;
export const RECORD_COUNT_AT = 57;
/** The size of the header. The records, compressed or not, start here. */
export const BATCH_HEADER_BYTES = 61;
/**
 * The size of baseOffset and batchLength. batchLength excludes these bytes, and they suffice to determine the batch
 * size.
 */
export const LOG_OVERHEAD_BYTES = 12;
/** The minimum length for any magic value (a v0 message). As in Kafka, a smaller length means corruption. */
const MIN_BATCH_LENGTH = 14;

export const MAGIC_V2 = 2;
export const CODEC_MASK = 0x07;
export const TIMESTAMP_TYPE_BIT = 0x08;
export const TRANSACTIONAL_BIT = 0x10;
export const CONTROL_BIT = 0x20;
/** If set, the base timestamp field holds the delete horizon (KIP-534). */
export const DELETE_HORIZON_BIT = 0x40;

export const NO_TIMESTAMP = -1;
export const NO_PRODUCER_ID = -1;
export const NO_PRODUCER_EPOCH = -1;
export const NO_SEQUENCE = -1;

export function int16At(bytes: Uint8Array, at: number): number {
  return (((bytes[at] as number) << 24) >> 16) | (bytes[at + 1] as number);
}

export function int32At(bytes: Uint8Array, at: number): number {
  return (
    ((bytes[at] as number) << 24) |
    ((bytes[at + 1] as number) << 16) |
    ((bytes[at + 2] as number) << 8) |
    (bytes[at + 3] as number)
  );
}

/** Exact within the safe integer range, rounded outside it. */
export function int64At(bytes: Uint8Array, at: number): number {
  return int32At(bytes, at) * 0x1_0000_0000 + (int32At(bytes, at + 4) >>> 0);
}

export function setInt16At(bytes: Uint8Array, at: number, value: number): void {
  bytes[at] = value >> 8;
  bytes[at + 1] = value;
}

export function setInt32At(bytes: Uint8Array, at: number, value: number): void {
  bytes[at] = value >>> 24;
  bytes[at + 1] = value >>> 16;
  bytes[at + 2] = value >>> 8;
  bytes[at + 3] = value;
}

export function setInt64At(bytes: Uint8Array, at: number, value: number): void {
  setInt32At(bytes, at, Math.floor(value / 0x1_0000_0000) | 0);
  // ToInt32 yields the low 32 bits, for negative numbers too.
  setInt32At(bytes, at + 4, value | 0);
}

export function baseOffsetAt(bytes: Uint8Array, at: number): number {
  return int64At(bytes, at);
}

/** Returns the total size of the batch according to its header. */
export function batchSizeAt(bytes: Uint8Array, at: number): number {
  return LOG_OVERHEAD_BYTES + int32At(bytes, at + BATCH_LENGTH_AT);
}

export function partitionLeaderEpochAt(bytes: Uint8Array, at: number): number {
  return int32At(bytes, at + PARTITION_LEADER_EPOCH_AT);
}

export function magicAt(bytes: Uint8Array, at: number): number {
  return ((bytes[at + MAGIC_AT] as number) << 24) >> 24;
}

export function crcAt(bytes: Uint8Array, at: number): number {
  return int32At(bytes, at + CRC_AT) >>> 0;
}

/** Returns the checksum of a message from before Kafka 0.11, which is stored where v2 batches have the leader epoch. */
export function oldCrcAt(bytes: Uint8Array, at: number): number {
  return partitionLeaderEpochAt(bytes, at) >>> 0;
}

export function isOldIntact(bytes: Uint8Array, at: number, size: number): boolean {
  return zlibModule().crc32(bytes.subarray(at + MAGIC_AT, at + size)) === oldCrcAt(bytes, at);
}

export function attributesAt(bytes: Uint8Array, at: number): number {
  return int16At(bytes, at + ATTRIBUTES_AT);
}

/** 0 none, 1 gzip, 2 snappy, 3 lz4, 4 zstd: see compression.ts. */
export function codecAt(bytes: Uint8Array, at: number): number {
  return (bytes[at + ATTRIBUTES_AT + 1] as number) & CODEC_MASK;
}

export function isLogAppendTimeAt(bytes: Uint8Array, at: number): boolean {
  return ((bytes[at + ATTRIBUTES_AT + 1] as number) & TIMESTAMP_TYPE_BIT) !== 0;
}

export function isTransactionalAt(bytes: Uint8Array, at: number): boolean {
  return ((bytes[at + ATTRIBUTES_AT + 1] as number) & TRANSACTIONAL_BIT) !== 0;
}

export function isControlAt(bytes: Uint8Array, at: number): boolean {
  return ((bytes[at + ATTRIBUTES_AT + 1] as number) & CONTROL_BIT) !== 0;
}

export function hasDeleteHorizonAt(bytes: Uint8Array, at: number): boolean {
  return ((bytes[at + ATTRIBUTES_AT + 1] as number) & DELETE_HORIZON_BIT) !== 0;
}

export function lastOffsetDeltaAt(bytes: Uint8Array, at: number): number {
  return int32At(bytes, at + LAST_OFFSET_DELTA_AT);
}

export function lastOffsetAt(bytes: Uint8Array, at: number): number {
  return baseOffsetAt(bytes, at) + lastOffsetDeltaAt(bytes, at);
}

/** Also correct for batches from which compaction has removed some or all records. */
export function nextOffsetAt(bytes: Uint8Array, at: number): number {
  return lastOffsetAt(bytes, at) + 1;
}

/** Returns the delete horizon instead if `hasDeleteHorizonAt` is true. */
export function baseTimestampAt(bytes: Uint8Array, at: number): number {
  return int64At(bytes, at + BASE_TIMESTAMP_AT);
}

export function maxTimestampAt(bytes: Uint8Array, at: number): number {
  return int64At(bytes, at + MAX_TIMESTAMP_AT);
}

export function producerIdAt(bytes: Uint8Array, at: number): number {
  return int64At(bytes, at + PRODUCER_ID_AT);
}

export function producerEpochAt(bytes: Uint8Array, at: number): number {
  return int16At(bytes, at + PRODUCER_EPOCH_AT);
}

export function baseSequenceAt(bytes: Uint8Array, at: number): number {
  return int32At(bytes, at + BASE_SEQUENCE_AT);
}

export function recordCountAt(bytes: Uint8Array, at: number): number {
  return int32At(bytes, at + RECORD_COUNT_AT);
}

/** Sequence numbers wrap from 2^31-1 to 0. */
export function addSequence(sequence: number, increment: number): number {
  const sum = sequence + increment;
  return sum > 0x7fff_ffff ? sum - 0x8000_0000 : sum;
}

/** Returns the sequence number of the batch's last record, or NO_SEQUENCE. */
export function lastSequenceAt(bytes: Uint8Array, at: number): number {
  const base = baseSequenceAt(bytes, at);
  return base === NO_SEQUENCE ? NO_SEQUENCE : addSequence(base, lastOffsetDeltaAt(bytes, at));
}

/** Values that `wholeBatchSize` and `batchIntegrity` return instead of a size. */
export const BATCH_INCOMPLETE = 0;
export const BATCH_CORRUPT = -1;

/**
 * Returns the size of the batch at `at` if it is complete before `end`, BATCH_INCOMPLETE if bytes are missing, or
 * BATCH_CORRUPT if its length or magic is invalid. Checks only the length and the magic.
 */
export function wholeBatchSize(bytes: Uint8Array, at: number, end: number): number {
  const left = end - at;
  if (left < LOG_OVERHEAD_BYTES) return BATCH_INCOMPLETE;
  const length = int32At(bytes, at + BATCH_LENGTH_AT);
  if (length < MIN_BATCH_LENGTH) return BATCH_CORRUPT;
  if (left <= MAGIC_AT) return BATCH_INCOMPLETE;
  const magic = bytes[at + MAGIC_AT] as number;
  if (magic > MAGIC_V2) return BATCH_CORRUPT;
  const size = LOG_OVERHEAD_BYTES + length;
  if (magic === MAGIC_V2 && size < BATCH_HEADER_BYTES) return BATCH_CORRUPT;
  return size > left ? BATCH_INCOMPLETE : size;
}

/** Like `wholeBatchSize`, but also returns BATCH_CORRUPT if the magic is not 2 or the checksum is wrong. */
export function batchIntegrity(bytes: Uint8Array, at: number, end: number): number {
  const size = wholeBatchSize(bytes, at, end);
  if (size <= 0) return size;
  if (bytes[at + MAGIC_AT] !== MAGIC_V2) return BATCH_CORRUPT;
  return crcMatches(bytes, at) ? size : BATCH_CORRUPT;
}

export function crcMatches(bytes: Uint8Array, at: number): boolean {
  return crc32c(bytes, at + ATTRIBUTES_AT, at + batchSizeAt(bytes, at)) === crcAt(bytes, at);
}

/** Checks the magic and the checksum of a whole batch that is split into `parts`. `header` is contiguous. */
export function isIntactInParts(header: Uint8Array, parts: readonly Uint8Array[]): boolean {
  let crc = 0;
  let start = ATTRIBUTES_AT;
  for (const part of parts) {
    if (start < part.length) crc = crc32c(part, start, part.length, crc);
    start = Math.max(0, start - part.length);
  }
  return magicAt(header, 0) === MAGIC_V2 && crc === crcAt(header, 0);
}

/**
 * Calls `visit(bytes, at, size)` for every complete batch in bytes[start, end) until `visit` returns false. Returns the
 * position after the last visited batch, which is before `end` if the remainder is truncated or corrupt. Does not
 * verify checksums.
 */
export function forEachBatch(
  bytes: Uint8Array,
  visit: (bytes: Uint8Array, at: number, size: number) => unknown,
  start = 0,
  end = bytes.length,
): number {
  let at = start;
  while (at < end) {
    const size = wholeBatchSize(bytes, at, end);
    if (size <= 0) break;
    const more = visit(bytes, at, size);
    at += size;
    if (more === false) break;
  }
  return at;
}

/** The checksum does not cover this field. */
export function patchBaseOffset(bytes: Uint8Array, at: number, baseOffset: number): void {
  setInt64At(bytes, at, baseOffset);
}

/** The checksum does not cover this field. */
export function patchPartitionLeaderEpoch(bytes: Uint8Array, at: number, epoch: number): void {
  setInt32At(bytes, at + PARTITION_LEADER_EPOCH_AT, epoch);
}

/** Recomputes and stores the checksum after a change to the checksummed region. */
export function sealCrc(bytes: Uint8Array, at: number): void {
  setInt32At(bytes, at + CRC_AT, crc32c(bytes, at + ATTRIBUTES_AT, at + batchSizeAt(bytes, at)) | 0);
}

/** Marks the batch as LogAppendTime with the broker's time, which then applies to all of its records. */
export function setLogAppendTime(bytes: Uint8Array, at: number, nowMs: number): void {
  setTimestamps(bytes, at, TIMESTAMP_TYPE_BIT, nowMs);
}

/**
 * Sets the max timestamp of a CreateTime batch to that of its records. Writes nothing if the header is already correct.
 */
export function setMaxCreateTime(bytes: Uint8Array, at: number, maxTimestamp: number): void {
  setTimestamps(bytes, at, 0, maxTimestamp);
}

function setTimestamps(bytes: Uint8Array, at: number, typeBit: number, maxTimestamp: number): void {
  const flags = bytes[at + ATTRIBUTES_AT + 1] as number;
  if ((flags & TIMESTAMP_TYPE_BIT) === typeBit && maxTimestampAt(bytes, at) === maxTimestamp) return;
  bytes[at + ATTRIBUTES_AT + 1] = (flags & ~TIMESTAMP_TYPE_BIT) | typeBit;
  setInt64At(bytes, at + MAX_TIMESTAMP_AT, maxTimestamp);
  sealCrc(bytes, at);
}

/** An object view of a batch, for code where clarity matters more than speed. It does not own the bytes. */
export class RecordBatch {
  readonly bytes: Uint8Array;
  /** Position of the first byte. */
  readonly start: number;

  /** `bytes` must contain the complete batch. */
  constructor(bytes: Uint8Array, start = 0) {
    this.bytes = bytes;
    this.start = start;
  }

  /** Returns views of all complete batches in bytes[start, end). */
  static all(bytes: Uint8Array, start = 0, end = bytes.length): RecordBatch[] {
    const found: RecordBatch[] = [];
    forEachBatch(bytes, (b, at) => found.push(new RecordBatch(b, at)), start, end);
    return found;
  }

  get baseOffset(): number {
    return baseOffsetAt(this.bytes, this.start);
  }

  get sizeInBytes(): number {
    return batchSizeAt(this.bytes, this.start);
  }

  /** Position after the last byte. */
  get end(): number {
    return this.start + this.sizeInBytes;
  }

  get partitionLeaderEpoch(): number {
    return partitionLeaderEpochAt(this.bytes, this.start);
  }

  get magic(): number {
    return magicAt(this.bytes, this.start);
  }

  get crc(): number {
    return crcAt(this.bytes, this.start);
  }

  get attributes(): number {
    return attributesAt(this.bytes, this.start);
  }

  get codec(): number {
    return codecAt(this.bytes, this.start);
  }

  get isLogAppendTime(): boolean {
    return isLogAppendTimeAt(this.bytes, this.start);
  }

  get isTransactional(): boolean {
    return isTransactionalAt(this.bytes, this.start);
  }

  get isControl(): boolean {
    return isControlAt(this.bytes, this.start);
  }

  get lastOffsetDelta(): number {
    return lastOffsetDeltaAt(this.bytes, this.start);
  }

  get lastOffset(): number {
    return lastOffsetAt(this.bytes, this.start);
  }

  get nextOffset(): number {
    return nextOffsetAt(this.bytes, this.start);
  }

  get baseTimestamp(): number {
    return baseTimestampAt(this.bytes, this.start);
  }

  get maxTimestamp(): number {
    return maxTimestampAt(this.bytes, this.start);
  }

  get producerId(): number {
    return producerIdAt(this.bytes, this.start);
  }

  get producerEpoch(): number {
    return producerEpochAt(this.bytes, this.start);
  }

  get baseSequence(): number {
    return baseSequenceAt(this.bytes, this.start);
  }

  get lastSequence(): number {
    return lastSequenceAt(this.bytes, this.start);
  }

  get recordCount(): number {
    return recordCountAt(this.bytes, this.start);
  }

  get hasProducerId(): boolean {
    return this.producerId > NO_PRODUCER_ID;
  }

  isIntact(): boolean {
    return crcMatches(this.bytes, this.start);
  }
}
