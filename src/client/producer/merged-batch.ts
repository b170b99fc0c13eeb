/**
 * Merges small batches into a larger one, because a request carries only one batch per partition. Only the offset and
 * timestamp deltas of the records are rewritten. The batch is built in its send buffer, so each record is copied once.
 */
import { readVarint, readVarlong, varintEnd } from '../../base/varint.ts';
import {
  BATCH_HEADER_BYTES,
  baseTimestampAt,
  batchSizeAt,
  codecAt,
  recordCountAt,
} from '../../protocol/batch/batch.ts';
import { ProtocolError } from '../../protocol/kafka-error.ts';
import { BatchWriter } from './batch-writer.ts';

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

export class MergedBatch extends BatchWriter {
  /** Adds an uncompressed batch with CreateTime timestamps. Returns false if it does not fit. */
  add(source: Buffer, at: number): boolean {
    if (mergedSizeBound(source, at) > this.room) return false;
    const end = at + batchSizeAt(source, at);
    const baseTimestamp = baseTimestampAt(source, at);
    for (let from = at + BATCH_HEADER_BYTES; from < end; ) from = this.#record(source, from, end, baseTimestamp);
    return true;
  }

  /** Copies one record, and returns the position after it. */
  #record(source: Buffer, from: number, end: number, baseTimestamp: number): number {
    const length = readVarint(source, from, end);
    const body = varintEnd;
    if (body < 0 || length <= 0 || length > end - body) throw malformed();
    const recordEnd = body + length;
    const timestamp = baseTimestamp + readVarlong(source, body + 1, recordEnd);
    readVarint(source, varintEnd, recordEnd);
    const fields = varintEnd;
    // A record fails to fit only if the batch has more records than its header says.
    const at = fields < 0 ? -1 : this.startRecord(timestamp, recordEnd - fields);
    if (at < 0) throw malformed();
    source.copy(this.buffer, at, fields, recordEnd);
    return recordEnd;
  }
}

function malformed(): ProtocolError {
  return new ProtocolError('malformed record in a batch');
}
