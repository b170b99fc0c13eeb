/**
 * Merges small batches into a larger one, because a request carries only one batch per partition. Only the offset and
 * timestamp deltas of the records are rewritten. The batch is built in its send buffer, so each record is copied once.
 */
import {
  readVarint,
  readVarlong,
  varintEnd,
  varintSize,
  varlongSize,
  writeVarint,
  writeVarlong,
} from '../../base/varint.ts';
import {
  BATCH_HEADER_BYTES,
  baseTimestampAt,
  batchSizeAt,
  codecAt,
  maxTimestampAt,
  recordCountAt,
} from '../../protocol/batch/batch.ts';
import { ProtocolError } from '../../protocol/kafka-error.ts';
import { writeHeader } from './batch-writer.ts';

/** Larger batches are sent without merging. */
const SMALL_BYTES = 1 << 16;
/** The maximum number of bytes by which a record grows when its deltas are rewritten. */
const GROWTH = 16;

export function isWorthJoining(source: Buffer, at: number): boolean {
  return codecAt(source, at) === 0 && batchSizeAt(source, at) < SMALL_BYTES;
}

/** The maximum size of the batch's records after merging. */
export function mergedSizeBound(source: Buffer, at: number): number {
  return batchSizeAt(source, at) - BATCH_HEADER_BYTES + recordCountAt(source, at) * GROWTH;
}

export class MergedBatch {
  readonly buffer: Buffer;
  /** The position of the batch in the buffer. */
  readonly start: number;
  readonly #limit: number;
  #end: number;
  #count = 0;
  #baseTimestamp = 0;
  #maxTimestamp = 0;

  /** Records fill the buffer up to `limit`. */
  constructor(buffer: Buffer, start: number, limit: number) {
    this.buffer = buffer;
    this.start = start;
    this.#limit = limit;
    this.#end = start + BATCH_HEADER_BYTES;
  }

  /** The position after the last record. */
  get end(): number {
    return this.#end;
  }

  get count(): number {
    return this.#count;
  }

  /** Adds an uncompressed batch with CreateTime timestamps. Returns false if it does not fit. */
  add(source: Buffer, at: number): boolean {
    if (this.#end + mergedSizeBound(source, at) > this.#limit) return false;
    const end = at + batchSizeAt(source, at);
    const baseTimestamp = baseTimestampAt(source, at);
    if (this.#count === 0) {
      this.#baseTimestamp = baseTimestamp;
      this.#maxTimestamp = maxTimestampAt(source, at);
    }
    this.#maxTimestamp = Math.max(this.#maxTimestamp, maxTimestampAt(source, at));
    const shift = baseTimestamp - this.#baseTimestamp;
    for (let from = at + BATCH_HEADER_BYTES; from < end; ) from = this.#record(source, from, { end, shift });
    return true;
  }

  /** Copies one record, and returns the position after it. */
  #record(source: Buffer, from: number, { end, shift }: { readonly end: number; readonly shift: number }): number {
    const length = readVarint(source, from, end);
    const body = varintEnd;
    if (body < 0 || length <= 0 || length > end - body) throw new ProtocolError('malformed record in a batch');
    const recordEnd = body + length;
    const delta = readVarlong(source, body + 1, recordEnd) + shift;
    readVarint(source, varintEnd, recordEnd);
    const rest = varintEnd;
    if (rest < 0) throw new ProtocolError('malformed record in a batch');
    const { buffer } = this;
    const offset = this.#count++;
    let to = writeVarint(buffer, this.#end, 1 + varlongSize(delta) + varintSize(offset) + recordEnd - rest);
    buffer[to++] = source[body] as number;
    to = writeVarlong(buffer, to, delta);
    to = writeVarint(buffer, to, offset);
    this.#end = to + source.copy(buffer, to, rest, recordEnd);
    return recordEnd;
  }

  /** Fills in the header, except for producer, sequence and checksum. */
  seal(): void {
    const times = { baseTimestamp: this.#baseTimestamp, maxTimestamp: this.#maxTimestamp };
    writeHeader(this.buffer, this.start, { size: this.#end - this.start, count: this.#count, codec: 0, ...times });
  }
}
