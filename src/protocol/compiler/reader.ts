/**
 * Reads Kafka's primitive types. Every length is checked against the remaining bytes, and invalid input throws a
 * ProtocolError. Generated decoders, which track their own position, use the functions; closures and header parsing use
 * `Reader`.
 */
import { type Uuid, uuidFromBytes } from '../../base/uuid.ts';
import { readUnsignedVarint, varintEnd } from '../../base/varint.ts';
import { ProtocolError } from '../kafka-error.ts';
import type { UnknownTag } from '../schema.ts';

/** Kafka rejects longer strings on both read and write, even if the length prefix could represent them. */
export const MAX_STRING_BYTES = 32767;
/** Below this length, a loop is faster than a call to the native decoder. */
const SHORT_STRING = 16;
const RECENT_SLOTS = 64;
/** Comparing a longer string takes as long as decoding it. */
const SLOT_BYTES = 64;

const LONGEST_VARINT = 5;

/**
 * The maximum number of elements in all non-numeric arrays of a request. A 2-byte element becomes a 50-byte object, so
 * one request of the permitted size could otherwise exhaust a broker's memory.
 */
export const MAX_ELEMENTS = 1_000_000;

/** The position reached by a generated decoder, or by a helper that reads a variable number of bytes. */
export interface Cursor {
  position: number;
  /** The number of counted elements decoded so far. */
  elements: number;
}

export function tooManyElements(path: string): ProtocolError {
  return new ProtocolError(`${path}: a request may have ${MAX_ELEMENTS} entries at most`);
}

export function tooShort(path: string): ProtocolError {
  return new ProtocolError(`${path}: the message ends too early`);
}

export function invalidNull(path: string): ProtocolError {
  return new ProtocolError(`${path} must not be null`);
}

export function lengthTooLarge(path: string, length: number): ProtocolError {
  return new ProtocolError(`${path}: length ${length} exceeds the remaining bytes`);
}

export function stringTooLong(path: string, length: number): ProtocolError {
  return new ProtocolError(`${path}: a string of ${length} bytes is longer than ${MAX_STRING_BYTES}`);
}

/** Requests repeat their client id and topic names. A string that is reused is neither built nor hashed again. */
const recentTexts = new Array<string>(RECENT_SLOTS).fill('');
/** For each of those strings, its length in bytes and then its bytes. */
const recentBytes = new Uint8Array(RECENT_SLOTS * SLOT_BYTES);

/** Decodes UTF-8. As in Kafka, invalid sequences become U+FFFD. The caller must have checked the bounds. */
export function readText(bytes: Buffer, position: number, length: number): string {
  if (length === 0 || length >= SLOT_BYTES) return decodeText(bytes, position, length);
  const slot = (7 * length + (bytes[position + length - 1] as number)) % RECENT_SLOTS;
  const start = slot * SLOT_BYTES;
  let difference = (recentBytes[start] as number) ^ length;
  recentBytes[start] = length;
  for (let index = 0; index < length; index++) {
    const byte = bytes[position + index] as number;
    difference |= (recentBytes[start + 1 + index] as number) ^ byte;
    recentBytes[start + 1 + index] = byte;
  }
  if (difference !== 0) recentTexts[slot] = decodeText(bytes, position, length);
  return recentTexts[slot] as string;
}

function decodeText(bytes: Buffer, position: number, length: number): string {
  if (length >= SHORT_STRING) return bytes.toString('utf8', position, position + length);
  let text = '';
  const end = position + length;
  for (let at = position; at < end; at++) {
    const byte = bytes[at] as number;
    if (byte > 127) return bytes.toString('utf8', position, end);
    text += String.fromCharCode(byte);
  }
  return text;
}

/** Reads an unsigned varint of at most 32 bits and stores the position after it in `cursor`. */
export function readVarint(bytes: Buffer, position: number, end: number, cursor: Cursor): number {
  const value = readUnsignedVarint(bytes, position, end);
  if (varintEnd < 0) {
    const why = end - position < LONGEST_VARINT ? 'ends too early' : 'is longer than 32 bits';
    throw new ProtocolError(`an unsigned varint ${why}`);
  }
  cursor.position = varintEnd;
  return value;
}

/** Skips `count` tagged fields at `cursor`. */
export function skipTags(bytes: Buffer, count: number, end: number, cursor: Cursor): void {
  for (let i = 0; i < count; i++) readUnknownTag(bytes, end, cursor);
}

/** Reads the tag, size and content of one tagged field at `cursor`. */
export function readUnknownTag(bytes: Buffer, end: number, cursor: Cursor): UnknownTag {
  const tag = readVarint(bytes, cursor.position, end, cursor);
  return readUnknownTagContent(tag, bytes, end, cursor);
}

export function readUnknownTagContent(tag: number, bytes: Buffer, end: number, cursor: Cursor): UnknownTag {
  const size = readVarint(bytes, cursor.position, end, cursor);
  const start = cursor.position;
  if (size > end - start) throw lengthTooLarge(`tagged field ${tag}`, size);
  cursor.position = start + size;
  return { tag, data: bytes.subarray(start, start + size) };
}

/** Reads from a buffer and advances its position. */
export class Reader implements Cursor {
  readonly bytes: Buffer;
  position: number;
  elements = 0;
  end: number;

  constructor(bytes: Buffer, start: number, end: number) {
    this.bytes = bytes;
    this.position = start;
    this.end = end;
  }

  get remaining(): number {
    return this.end - this.position;
  }

  /** Advances by `size` bytes and returns the previous position. */
  take(size: number, path: string): number {
    const start = this.position;
    if (size > this.end - start) throw tooShort(path);
    this.position = start + size;
    return start;
  }

  varint(): number {
    return readVarint(this.bytes, this.position, this.end, this);
  }

  /** Reads the length prefix of an array, string or bytes field. As in Kafka, any negative length means null. */
  length(flexible: boolean, prefixSize: 2 | 4, path: string): number {
    if (flexible) return this.varint() - 1;
    const start = this.take(prefixSize, path);
    return prefixSize === 2 ? this.bytes.readInt16BE(start) : this.bytes.readInt32BE(start);
  }

  text(length: number, path: string): string {
    if (length > MAX_STRING_BYTES) throw stringTooLong(path, length);
    if (length > this.remaining) throw lengthTooLarge(path, length);
    return readText(this.bytes, this.take(length, path), length);
  }

  /** Returns a view, not a copy. */
  view(length: number, path: string): Buffer {
    if (length > this.remaining) throw lengthTooLarge(path, length);
    const start = this.take(length, path);
    return this.bytes.subarray(start, start + length);
  }

  /** Values outside the safe integer range are clamped. */
  int64(path: string): number {
    const start = this.take(8, path);
    const value = this.bytes.readInt32BE(start) * 4294967296 + this.bytes.readUInt32BE(start + 4);
    return Math.max(-Number.MAX_SAFE_INTEGER, Math.min(value, Number.MAX_SAFE_INTEGER));
  }

  uuid(path: string): Uuid {
    return uuidFromBytes(this.bytes, this.take(16, path));
  }
}
