/**
 * Iterates over records and exposes the positions of their fields, without allocating. The records were validated on
 * append, and the caller verifies the batch's checksum first.
 */
import { readVarint, varintEnd } from '../../base/varint.ts';
import { ProtocolError } from '../../protocol/kafka-error.ts';

export class RecordSpans {
  bytes: Uint8Array = new Uint8Array(0);
  /** The range of the record, including its length prefix. */
  start = 0;
  end = 0;
  timestampAt = 0;
  /** The position of the offset delta, which follows the timestamp. */
  offsetAt = 0;
  offsetDelta = 0;
  keyStart = 0;
  /** -1 when there is no key. */
  keyLength = -1;
  isTombstone = false;
  #limit = 0;

  /** Starts iterating over the records in bytes[start, end). */
  open(bytes: Uint8Array, start: number, end: number): void {
    this.bytes = bytes;
    this.end = start;
    this.#limit = end;
  }

  /** Advances to the next record. Returns false after the last one. */
  next(): boolean {
    const limit = this.#limit;
    if (this.end >= limit) return false;
    const { bytes } = this;
    this.start = this.end;
    const length = readVarint(bytes, this.start, limit);
    let at = varintEnd;
    if (at < 0 || length < 6 || length > limit - at) throw new ProtocolError('malformed record in a batch');
    const end = at + length;
    this.end = end;
    this.timestampAt = ++at;
    while (bytes[at++]! > 0x7f);
    this.offsetAt = at;
    this.offsetDelta = readVarint(bytes, at, end);
    this.keyLength = readVarint(bytes, varintEnd, end);
    this.keyStart = varintEnd;
    at = varintEnd + Math.max(0, this.keyLength);
    if (this.keyStart < 0 || at >= end) throw new ProtocolError('malformed record in a batch');
    // In zigzag encoding, a length of -1 is the byte 1.
    this.isTombstone = bytes[at] === 1;
    return true;
  }
}
