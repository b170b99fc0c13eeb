/**
 * Builds a batch from a subset of another batch's records. The header and records are copied verbatim, which preserves
 * offsets, sequence numbers and timestamps, and the header is corrected at the end. The buffer is reused for the next
 * batch.
 */
import { readVarlong, varlongSize, writeVarint, writeVarlong } from '../../base/varint.ts';
import {
  ATTRIBUTES_AT,
  BASE_TIMESTAMP_AT,
  BATCH_HEADER_BYTES,
  BATCH_LENGTH_AT,
  baseTimestampAt,
  CODEC_MASK,
  codecAt,
  DELETE_HORIZON_BIT,
  isLogAppendTimeAt,
  LOG_OVERHEAD_BYTES,
  MAX_TIMESTAMP_AT,
  maxTimestampAt,
  NO_TIMESTAMP,
  RECORD_COUNT_AT,
  sealCrc,
  setInt32At,
  setInt64At,
} from '../../protocol/batch/batch.ts';
import { CODEC, compress } from '../../protocol/compression/compression.ts';
import { RecordSpans } from './record-spans.ts';

const FIRST_BYTES = 1 << 16;
/** Rebasing a record's timestamp grows the delta by at most nine bytes, and the record length by at most four. */
const MAX_GROWTH_BYTES = 13;

export class RewrittenBatch {
  bytes: Buffer = Buffer.allocUnsafeSlow(FIRST_BYTES);
  size = 0;
  count = 0;
  #maxTimestamp = NO_TIMESTAMP;
  readonly #record = new RecordSpans();

  /** Starts a new batch with the header of the batch at `at`. */
  begin(batch: Buffer, at: number): void {
    this.size = 0;
    this.count = 0;
    this.#maxTimestamp = NO_TIMESTAMP;
    this.keep(batch, at, at + BATCH_HEADER_BYTES);
  }

  /** Appends the bytes of complete records, or of the header. */
  keep(source: Uint8Array, start: number, end: number): void {
    if (start === end) return;
    this.#reserve(end - start);
    this.bytes.set(source.subarray(start, end), this.size);
    this.size += end - start;
  }

  /** Must be called for each retained record. */
  note({ bytes, timestampAt, offsetAt }: RecordSpans): void {
    this.count++;
    const timestamp = baseTimestampAt(this.bytes, 0) + readVarlong(bytes, timestampAt, offsetAt);
    if (timestamp > this.#maxTimestamp) this.#maxTimestamp = timestamp;
  }

  /** Sets the delete horizon and rebases the records' timestamp deltas on it. */
  setDeleteHorizon(horizonMs: number): void {
    const from = this.bytes;
    const end = this.size;
    const base = baseTimestampAt(from, 0);
    this.bytes = Buffer.allocUnsafeSlow(end + this.count * MAX_GROWTH_BYTES);
    from.copy(this.bytes, 0, 0, BATCH_HEADER_BYTES);
    const appendTime = isLogAppendTimeAt(from, 0) ? maxTimestampAt(from, 0) : null;
    const record = this.#record;
    record.open(from, BATCH_HEADER_BYTES, end);
    let at = BATCH_HEADER_BYTES;
    while (record.next()) {
      const timestamp = appendTime ?? base + readVarlong(from, record.timestampAt, record.offsetAt);
      const rest = record.end - record.offsetAt;
      at = writeVarint(this.bytes, at, 1 + varlongSize(timestamp - horizonMs) + rest);
      // The record's attributes byte, which is unused.
      this.bytes[at++] = from[record.timestampAt - 1]!;
      at = writeVarlong(this.bytes, at, timestamp - horizonMs);
      from.copy(this.bytes, at, record.offsetAt, record.end);
      at += rest;
    }
    this.size = at;
    setInt64At(this.bytes, BASE_TIMESTAMP_AT, horizonMs);
    this.bytes[ATTRIBUTES_AT + 1] = this.bytes[ATTRIBUTES_AT + 1]! | DELETE_HORIZON_BIT;
  }

  /** Compresses the records with the batch's original codec and corrects the header. */
  finish(): void {
    const codec = codecAt(this.bytes, 0);
    if (codec !== CODEC.none) {
      const packed = compress(codec, undefined, this.bytes.subarray(BATCH_HEADER_BYTES, this.size));
      this.size = BATCH_HEADER_BYTES;
      this.keep(packed, 0, packed.length);
    }
    if (!isLogAppendTimeAt(this.bytes, 0)) setInt64At(this.bytes, MAX_TIMESTAMP_AT, this.#maxTimestamp);
    this.#seal();
  }

  /** Writes an empty batch as Kafka does: uncompressed, with its max timestamp preserved. */
  finishEmpty(): void {
    this.size = BATCH_HEADER_BYTES;
    this.count = 0;
    setInt64At(this.bytes, BASE_TIMESTAMP_AT, NO_TIMESTAMP);
    this.bytes[ATTRIBUTES_AT + 1] = this.bytes[ATTRIBUTES_AT + 1]! & ~(CODEC_MASK | DELETE_HORIZON_BIT);
    this.#seal();
  }

  #seal(): void {
    setInt32At(this.bytes, BATCH_LENGTH_AT, this.size - LOG_OVERHEAD_BYTES);
    setInt32At(this.bytes, RECORD_COUNT_AT, this.count);
    sealCrc(this.bytes, 0);
  }

  #reserve(more: number): void {
    const needed = this.size + more;
    if (needed <= this.bytes.length) return;
    const grown = Buffer.allocUnsafeSlow(Math.max(needed, this.bytes.length * 2));
    this.bytes.copy(grown, 0, 0, this.size);
    this.bytes = grown;
  }
}
