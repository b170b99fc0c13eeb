/**
 * Builds v2 record batches. Records are written directly into one growing buffer, after space for the header and for an
 * optional prefix (used when the batch becomes part of a request frame). `seal` fills in the header and the checksum.
 *
 * An uncompressed sealed batch is a view of the builder's buffer and is valid until `reset`. Offset deltas count up
 * from 0 unless a record specifies its own (compaction, the log's internal writes).
 */
import { varintSize } from '../../base/varint.ts';
import { CODEC, compress } from '../compression/compression.ts';
import {
  BATCH_HEADER_BYTES,
  CONTROL_BIT,
  NO_PRODUCER_EPOCH,
  NO_PRODUCER_ID,
  NO_SEQUENCE,
  NO_TIMESTAMP,
  TIMESTAMP_TYPE_BIT,
  TRANSACTIONAL_BIT,
} from './batch.ts';
import { stampProducer, writeHeader } from './batch-header.ts';
import {
  MAX_LENGTH_BYTES,
  recordFieldsSize,
  recordHeadSize,
  writeRecordFields,
  writeRecordHead,
} from './record-encoding.ts';

export interface BatchOptions {
  /** A CODEC value. Defaults to none. */
  readonly compression?: number;
  /** Defaults to the codec's default level. */
  readonly compressionLevel?: number;
  /** Defaults to 0, as a producer sends it. */
  readonly baseOffset?: number;
  /** Defaults to -1. */
  readonly partitionLeaderEpoch?: number;
  readonly producerId?: number;
  readonly producerEpoch?: number;
  readonly baseSequence?: number;
  readonly isTransactional?: boolean;
  readonly isControl?: boolean;
  /** Marks the batch as LogAppendTime with this timestamp. */
  readonly logAppendTimeMs?: number;
  /** The number of bytes to reserve before the batch in the same buffer. */
  readonly prefixBytes?: number;
  /** The initial size of the buffer. */
  readonly initialBytes?: number;
  /** Provides the initial buffer, which the builder overwrites. */
  readonly allocate?: (bytes: number) => Buffer;
}

export interface HeaderInput {
  readonly key: string;
  readonly value: Uint8Array | null;
}

export interface RecordInput {
  readonly key?: Uint8Array | null;
  readonly value: Uint8Array | null;
  /** Defaults to -1. */
  readonly timestamp?: number;
  readonly headers?: readonly HeaderInput[];
  /** For batches with offset gaps. Defaults to the previous record's delta plus one. */
  readonly offsetDelta?: number;
}

const NO_HEADERS: readonly HeaderInput[] = [];
const DEFAULT_INITIAL_BYTES = 4096;

export class BatchBuilder {
  #options: BatchOptions;
  #buffer: Buffer;
  #at: number;
  #count = 0;
  #lastOffsetDelta = -1;
  #baseTimestamp = NO_TIMESTAMP;
  #maxTimestamp = NO_TIMESTAMP;
  readonly #prefix: number;

  constructor(options: BatchOptions = {}) {
    this.#options = options;
    this.#prefix = options.prefixBytes ?? 0;
    const first = this.#prefix + BATCH_HEADER_BYTES;
    const { allocate = Buffer.allocUnsafeSlow, initialBytes = DEFAULT_INITIAL_BYTES } = options;
    this.#buffer = allocate(Math.max(first, initialBytes));
    this.#at = first;
  }

  get recordCount(): number {
    return this.#count;
  }

  /** The current uncompressed size of the batch. */
  get sizeInBytes(): number {
    return this.#at - this.#prefix;
  }

  get maxTimestamp(): number {
    return this.#maxTimestamp;
  }

  /** Returns the uncompressed size that the batch would have after appending this record. */
  sizeWith(record: RecordInput): number {
    const timestamp = record.timestamp ?? NO_TIMESTAMP;
    const base = this.#count === 0 ? timestamp : this.#baseTimestamp;
    const body = bodySize(record, timestamp - base, record.offsetDelta ?? this.#lastOffsetDelta + 1);
    return this.sizeInBytes + varintSize(body) + body;
  }

  /** Appends a record; returns its offset delta. */
  append(record: RecordInput): number {
    const offsetDelta = record.offsetDelta ?? this.#lastOffsetDelta + 1;
    const timestampDelta = this.#noteTimestamp(record.timestamp ?? NO_TIMESTAMP);
    const body = bodySize(record, timestampDelta, offsetDelta);
    this.#reserve(MAX_LENGTH_BYTES + body);
    const at = writeRecordHead(this.#buffer, this.#at, body, timestampDelta, offsetDelta);
    this.#at = writeRecordFields(this.#buffer, at, record.key ?? null, record.value, record.headers ?? NO_HEADERS);
    this.#count++;
    this.#lastOffsetDelta = offsetDelta;
    return offsetDelta;
  }

  /** Finishes the batch and returns a view of it without the prefix. */
  seal(): Buffer {
    return this.sealFrame().subarray(this.#prefix);
  }

  /** Like `seal`, but includes the reserved prefix, whose bytes are uninitialized. */
  sealFrame(): Buffer {
    const codec = this.#options.compression ?? CODEC.none;
    let frame = this.#buffer.subarray(0, this.#at);
    if (codec !== CODEC.none && this.#count > 0) {
      const head = this.#prefix + BATCH_HEADER_BYTES;
      const packed = compress(codec, this.#options.compressionLevel, frame.subarray(head));
      frame = Buffer.allocUnsafeSlow(head + packed.length);
      frame.set(packed, head);
    }
    this.#writeHeader(frame, this.#prefix, codec);
    return frame;
  }

  /** Empties the builder for the next batch and keeps its buffer. */
  reset(options: BatchOptions = this.#options): void {
    this.#options = options;
    this.#at = this.#prefix + BATCH_HEADER_BYTES;
    this.#count = 0;
    this.#lastOffsetDelta = -1;
    this.#baseTimestamp = NO_TIMESTAMP;
    this.#maxTimestamp = NO_TIMESTAMP;
  }

  #noteTimestamp(timestamp: number): number {
    if (this.#count === 0) this.#baseTimestamp = timestamp;
    if (timestamp > this.#maxTimestamp) this.#maxTimestamp = timestamp;
    return timestamp - this.#baseTimestamp;
  }

  #reserve(bytes: number): void {
    const needed = this.#at + bytes;
    if (needed <= this.#buffer.length) return;
    const grown = Buffer.allocUnsafeSlow(Math.max(needed, this.#buffer.length * 2));
    this.#buffer.copy(grown, 0, 0, this.#at);
    this.#buffer = grown;
  }

  #writeHeader(frame: Buffer, at: number, codec: number): void {
    const options = this.#options;
    const appendTime = options.logAppendTimeMs;
    const attributes =
      codec |
      (appendTime === undefined ? 0 : TIMESTAMP_TYPE_BIT) |
      (options.isTransactional === true ? TRANSACTIONAL_BIT : 0) |
      (options.isControl === true ? CONTROL_BIT : 0);
    writeHeader(frame, at, {
      size: frame.length - at,
      count: this.#count,
      attributes,
      baseTimestamp: this.#baseTimestamp,
      maxTimestamp: appendTime ?? this.#maxTimestamp,
      baseOffset: options.baseOffset,
      partitionLeaderEpoch: options.partitionLeaderEpoch,
      lastOffsetDelta: this.#lastOffsetDelta,
    });
    const { producerId = NO_PRODUCER_ID, producerEpoch = NO_PRODUCER_EPOCH, baseSequence = NO_SEQUENCE } = options;
    stampProducer(frame, at, producerId, producerEpoch, baseSequence);
  }
}

/** Builds one batch from the given records. */
export function buildBatch(records: readonly RecordInput[], options: BatchOptions = {}): Buffer {
  const builder = new BatchBuilder(options);
  for (const record of records) builder.append(record);
  return builder.seal();
}

export interface ControlRecordInput {
  readonly key: Uint8Array;
  readonly value: Uint8Array;
}

/**
 * Builds a control batch, such as a leader change, snapshot header or transaction marker. All records get `timestamp`.
 */
export function buildControlBatch(
  records: readonly ControlRecordInput[],
  timestamp: number,
  options: BatchOptions = {},
): Buffer {
  return buildBatch(
    records.map(({ key, value }) => ({ key, value, timestamp })),
    { ...options, isControl: true },
  );
}

function bodySize(record: RecordInput, timestampDelta: number, offsetDelta: number): number {
  return (
    recordHeadSize(timestampDelta, offsetDelta) +
    recordFieldsSize(record.key ?? null, record.value, record.headers ?? NO_HEADERS)
  );
}
