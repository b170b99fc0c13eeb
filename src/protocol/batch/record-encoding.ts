/**
 * Encodes the records of a v2 batch, for every writer of batches. A record's size is computed first, so
 * that the writer can find room for it in its own way. The functions allocate nothing and check no bounds; those that
 * write a part of a record return the position after it.
 */
import {
  unsignedVarintSize,
  varintSize,
  varlongSize,
  writeUnsignedVarint,
  writeVarint,
  writeVarlong,
} from '../../base/varint.ts';

/** A range of bytes; nothing is copied until the record is encoded. */
export interface Bytes {
  readonly source: Buffer;
  readonly start: number;
  readonly end: number;
}

/** A record's key or value. */
type Field = Bytes | Uint8Array | null;

interface Header {
  readonly key: string | Uint8Array;
  readonly value: Uint8Array | null;
}

/** A record starts with the size of its body, which takes at most this many bytes. */
export const MAX_LENGTH_BYTES = 5;
/** Up to this size, a loop copies faster than a native call. */
const SHORT_COPY_BYTES = 24;
/** The varint -1. */
const NULL_LENGTH = 1;

/** The size of the attributes and the two deltas, with which a record's body starts. */
export function recordHeadSize(timestampDelta: number, offsetDelta: number): number {
  return 1 + (timestampDelta === 0 ? 1 : varlongSize(timestampDelta)) + varintSize(offsetDelta);
}

/** Writes the size of the body, the attributes and the two deltas. */
export function writeRecordHead(
  target: Uint8Array,
  start: number,
  bodySize: number,
  timestampDelta: number,
  offsetDelta: number,
): number {
  let at = writeVarint(target, start, bodySize);
  target[at++] = 0;
  if (timestampDelta === 0) target[at++] = 0;
  else at = writeVarlong(target, at, timestampDelta);
  return writeVarint(target, at, offsetDelta);
}

/** The size of the key, the value and the headers, which follow the head. */
export function recordFieldsSize(key: Field, value: Field, headers: readonly Header[]): number {
  let size = fieldSize(key) + fieldSize(value) + varintSize(headers.length);
  for (const header of headers) {
    size += typeof header.key === 'string' ? withLength(Buffer.byteLength(header.key)) : fieldSize(header.key);
    size += fieldSize(header.value);
  }
  return size;
}

export function writeRecordFields(
  target: Buffer,
  start: number,
  key: Field,
  value: Field,
  headers: readonly Header[],
): number {
  let at = writeField(target, start, key);
  at = writeField(target, at, value);
  at = writeVarint(target, at, headers.length);
  for (const header of headers) {
    if (typeof header.key === 'string') {
      at = writeVarint(target, at, Buffer.byteLength(header.key));
      at += target.write(header.key, at, 'utf8');
    } else at = writeField(target, at, header.key);
    at = writeField(target, at, header.value);
  }
  return at;
}

/** The body size of a record without key or headers. The zigzag encoding of a non-negative number is twice the number. */
export function valueRecordSize(timestampDelta: number, offsetDelta: number, length: number): number {
  const timestampSize = timestampDelta === 0 ? 1 : varlongSize(timestampDelta);
  return 3 + timestampSize + unsignedVarintSize(offsetDelta * 2) + unsignedVarintSize(length * 2) + length;
}

/**
 * Writes a whole record with the value source[from, to) and no key or headers. This bulk path repeats the functions
 * above in one body, because composing them made the encoding of lines 20 to 40% slower.
 */
export function writeValueRecord(
  target: Uint8Array,
  start: number,
  bodySize: number,
  timestampDelta: number,
  offsetDelta: number,
  source: Buffer,
  from: number,
  to: number,
): number {
  const length = to - from;
  let at = writeUnsignedVarint(target, start, bodySize * 2);
  target[at++] = 0;
  if (timestampDelta === 0) target[at++] = 0;
  else at = writeVarlong(target, at, timestampDelta);
  at = writeUnsignedVarint(target, at, offsetDelta * 2);
  target[at++] = NULL_LENGTH;
  at = writeUnsignedVarint(target, at, length * 2);
  if (length > SHORT_COPY_BYTES) source.copy(target, at, from, to);
  else for (let i = 0; i < length; i++) target[at + i] = source[from + i] as number;
  at += length;
  target[at++] = 0;
  return at;
}

function withLength(length: number): number {
  return varintSize(length) + length;
}

function fieldSize(field: Field): number {
  if (field === null) return 1;
  return withLength('source' in field ? field.end - field.start : field.length);
}

function writeField(target: Uint8Array, at: number, field: Field): number {
  if (field === null) {
    target[at] = NULL_LENGTH;
    return at + 1;
  }
  if ('source' in field) return writeRange(target, at, field.source, field.start, field.end);
  const start = writeVarint(target, at, field.length);
  if (field.length > SHORT_COPY_BYTES) target.set(field, start);
  else for (let i = 0; i < field.length; i++) target[start + i] = field[i] as number;
  return start + field.length;
}

/** Writes source[from, to) after its length. `set` would need a view of the range, which costs more than `copy`. */
function writeRange(target: Uint8Array, start: number, source: Buffer, from: number, to: number): number {
  const length = to - from;
  const at = writeVarint(target, start, length);
  if (length > SHORT_COPY_BYTES) source.copy(target, at, from, to);
  else for (let i = 0; i < length; i++) target[at + i] = source[from + i] as number;
  return at + length;
}
