/**
 * The scan that a broker runs over the records of every produced batch. It validates each record's framing and collects
 * what the log needs: the timestamp range and whether any key is missing. To avoid allocation, the result is stored in
 * one shared object, which is valid until the next scan.
 *
 * Each length is checked against the record's end before the bytes after it are read. The caller decides whether
 * non-sequential offset deltas are an error; Kafka rejects them only in compressed batches.
 */
import { readVarint, readVarlong, varintEnd } from '../../base/varint.ts';

/** The outcomes of a scan. */
export const WALK_OK = 0;
export const WALK_BAD_FRAMING = 1;
export const WALK_BYTES_LEFT = 2;
export const WALK_BAD_TIMESTAMP = 3;
export const WALK_TOO_FEW_RECORDS = 4;

interface RecordWalk {
  maxTimestampDelta: number;
  minTimestampDelta: number;
  /** Offset delta of the first record with the largest timestamp. */
  deltaOfMaxTimestamp: number;
  recordsWithoutKey: number;
  /** The first record whose offset delta differs from its index in the batch, or -1. */
  firstNonSequentialIndex: number;
  /** The index of the record at which the scan stopped. */
  stoppedAt: number;
}

/** The result of the most recent scan. */
export const walked: RecordWalk = {
  maxTimestampDelta: 0,
  minTimestampDelta: 0,
  deltaOfMaxTimestamp: 0,
  recordsWithoutKey: 0,
  firstNonSequentialIndex: -1,
  stoppedAt: 0,
};

/** A record has at least six bytes after its length. */
const SHORTEST_BODY = 6;

/**
 * Scans exactly `count` records, which must fill bytes[start, end), and returns a WALK code. One- and two-byte varints
 * are decoded inline, because function calls and non-local state make this loop a third slower.
 */
export function walkRecords(bytes: Uint8Array, start: number, end: number, count: number): number {
  let at = start;
  let maxDelta = -Infinity;
  let minDelta = Infinity;
  let deltaOfMax = 0;
  let withoutKey = 0;
  let firstNonSequentialIndex = -1;
  for (let i = 0; i < count; i++) {
    if (end - at <= SHORTEST_BODY) return stopped(WALK_TOO_FEW_RECORDS, i);
    let length = bytes[at++]!;
    if (length < 0x80) length = (length >>> 1) ^ -(length & 1);
    else if (bytes[at]! < 0x80) {
      length = (length & 0x7f) | (bytes[at++]! << 7);
      length = (length >>> 1) ^ -(length & 1);
    } else {
      length = readVarint(bytes, at - 1, end);
      at = varintEnd;
      if (at < 0) return stopped(WALK_BAD_FRAMING, i);
    }
    const recordEnd = at + length;
    if (length < SHORTEST_BODY || recordEnd > end) return stopped(WALK_BAD_FRAMING, i);

    // A record's attributes byte is unused, so any value is accepted.
    let delta = bytes[at + 1]!;
    at += 2;
    if (delta < 0x80) delta = (delta >>> 1) ^ -(delta & 1);
    else {
      const deltaAt = at - 1;
      delta = readVarlong(bytes, deltaAt, recordEnd);
      at = varintEnd;
      if (at < 0) return stopped(isVarlong(bytes, deltaAt, recordEnd) ? WALK_BAD_TIMESTAMP : WALK_BAD_FRAMING, i);
    }
    if (delta > maxDelta) {
      maxDelta = delta;
      deltaOfMax = i;
    }
    if (delta < minDelta) minDelta = delta;

    if (recordEnd - at < 4) return stopped(WALK_BAD_FRAMING, i);
    let offsetDelta = bytes[at++]!;
    if (offsetDelta > 0x7f) {
      const second = bytes[at++]!;
      offsetDelta = (offsetDelta & 0x7f) | (second << 7);
      if (second > 0x7f) {
        offsetDelta = readVarint(bytes, at - 2, recordEnd) * 2;
        at = varintEnd;
        if (at < 0) return stopped(WALK_BAD_FRAMING, i);
      }
    }
    if (offsetDelta !== 2 * i && firstNonSequentialIndex < 0) firstNonSequentialIndex = i;

    // A null key has a negative length, whose zigzag encoding is odd.
    if (recordEnd - at < 3) return stopped(WALK_BAD_FRAMING, i);
    withoutKey += bytes[at]! & 1;
    at = skipValue(bytes, skipBytes(bytes, at, recordEnd), recordEnd);
    if (at !== recordEnd) return stopped(WALK_BAD_FRAMING, i);
  }
  if (at !== end) return stopped(WALK_BYTES_LEFT, count);
  walked.maxTimestampDelta = maxDelta;
  walked.minTimestampDelta = minDelta;
  walked.deltaOfMaxTimestamp = deltaOfMax;
  walked.recordsWithoutKey = withoutKey;
  walked.firstNonSequentialIndex = firstNonSequentialIndex;
  return WALK_OK;
}

function stopped(code: number, index: number): number {
  walked.stoppedAt = index;
  return code;
}

/**
 * Skips a length-prefixed field (negative length means null). Returns a position beyond `end` if the field is
 * malformed.
 */
function skipBytes(bytes: Uint8Array, start: number, end: number): number {
  let at = start;
  let length = bytes[at++]!;
  if (length < 0x80) length = (length >>> 1) ^ -(length & 1);
  else if (bytes[at]! < 0x80) {
    length = (length & 0x7f) | (bytes[at++]! << 7);
    length = (length >>> 1) ^ -(length & 1);
  } else {
    length = readVarint(bytes, at - 1, end);
    at = varintEnd;
    if (at < 0) return end + 1;
  }
  return length < 0 ? at : at + length;
}

/** Skips the value and headers. Returns something other than `end` if they are malformed. */
function skipValue(bytes: Uint8Array, start: number, end: number): number {
  if (end - start < 2) return -1;
  const at = skipBytes(bytes, start, end);
  if (at >= end) return -1;
  return bytes[at] === 0 ? at + 1 : skipHeaders(bytes, at, end);
}

/** Reports whether a varint ends within ten bytes. Its value may still be outside the safe integer range. */
function isVarlong(bytes: Uint8Array, at: number, end: number): boolean {
  for (let i = at; i < end && i < at + 10; i++) if (bytes[i]! < 0x80) return true;
  return false;
}

/** Skips the header count at `at` and the headers. Returns the position after them, or -1 if they are malformed. */
export function skipHeaders(bytes: Uint8Array, at: number, end: number): number {
  const count = readVarint(bytes, at, end);
  let i = varintEnd;
  if (i < 0 || count < 0 || count > end - i) return -1;
  for (let n = 0; n < count; n++) {
    const keyLength = readVarint(bytes, i, end);
    i = varintEnd;
    if (i < 0 || keyLength < 0 || keyLength > end - i) return -1;
    i += keyLength;
    const valueLength = readVarint(bytes, i, end);
    i = varintEnd;
    if (i < 0 || valueLength > end - i) return -1;
    if (valueLength > 0) i += valueLength;
  }
  return i;
}
