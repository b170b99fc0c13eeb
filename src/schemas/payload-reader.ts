/**
 * Reads the varints, floats and strings of Avro and Protobuf payloads. Every read is checked against `end`, and the
 * decoders charge their nesting and their output to the reader, which enforces the limits.
 */
import { SchemaDataError } from './errors.ts';
import { expansionLimit, MAX_NESTING } from './limits.ts';

/** Longer strings are left to the native decoder. */
const SHORT_STRING_BYTES = 256;
/** Up to this size, one conversion of the whole payload is cheaper than one for each string. */
const SMALL_PAYLOAD_BYTES = 16 * 1024;

export class PayloadReader {
  readonly bytes: Buffer;
  position = 0;
  end: number;
  /** Whether a decoder has met a field that the schema does not declare. */
  hasSkippedFields = false;
  #latin1: string | undefined;
  #depth = 0;
  #expansionLeft: number;

  constructor(bytes: Buffer) {
    this.bytes = bytes;
    this.end = bytes.length;
    this.#expansionLeft = expansionLimit(bytes.length);
  }

  /** Accounts for output that the payload's own bytes do not bound. */
  charge(size: number): void {
    this.#expansionLeft -= size;
    if (this.#expansionLeft < 0) {
      throw new SchemaDataError(`the record expands to more than ${expansionLimit(this.bytes.length)} bytes`);
    }
  }

  enter(): void {
    if (++this.#depth > MAX_NESTING) {
      throw new SchemaDataError(`the record is nested more than ${MAX_NESTING} levels deep`);
    }
  }

  leave(): void {
    this.#depth--;
  }

  /** Advances by `size` bytes and returns the previous position. */
  skip(size: number): number {
    const start = this.position;
    if (!(size >= 0 && size <= this.end - start)) throw truncated();
    this.position = start + size;
    return start;
  }

  /** Reads an unsigned varint. It is a bigint if it has more than 49 bits. */
  varint(): number | bigint {
    const { bytes, end } = this;
    let at = this.position;
    let value = 0;
    for (let factor = 1; factor < 2 ** 49; factor *= 128) {
      if (at >= end) throw truncated();
      const byte = bytes[at++] as number;
      value += (byte & 0x7f) * factor;
      if (byte < 0x80) {
        this.position = at;
        return value;
      }
    }
    let high = 0;
    for (let shift = 0; shift < 21; shift += 7) {
      if (at >= end) throw truncated();
      const byte = bytes[at++] as number;
      high |= (byte & 0x7f) << shift;
      if (byte < 0x80) {
        this.position = at;
        return (BigInt(high & 0x7fff) << 49n) | BigInt(value);
      }
    }
    throw new SchemaDataError(`the varint at byte ${this.position} is longer than 10 bytes`);
  }

  /** Reads a zigzag varint. It is a bigint only if a number would be inexact. */
  zigzag(): number | bigint {
    const value = this.varint();
    if (typeof value === 'number') {
      const half = Math.floor(value / 2);
      return half * 2 === value ? half : -half - 1;
    }
    const signed = (value >> 1n) ^ -(value & 1n);
    const number = Number(signed);
    return Number.isSafeInteger(number) ? number : signed;
  }

  float(): number {
    return this.bytes.readFloatLE(this.skip(4));
  }

  double(): number {
    return this.bytes.readDoubleLE(this.skip(8));
  }

  /** Reads `size` bytes as text in the given encoding. */
  text(size: number, encoding: BufferEncoding): string {
    const start = this.skip(size);
    return this.bytes.toString(encoding, start, start + size);
  }

  /** Returns a copy of the next `size` bytes, which does not keep the fetched batch alive. */
  copy(size: number): Buffer {
    const start = this.skip(size);
    return Buffer.from(this.bytes.subarray(start, start + size));
  }

  /** Reads `size` bytes of UTF-8 as a JSON string, with its quotes. */
  jsonString(size: number): string {
    const { bytes } = this;
    const start = this.skip(size);
    const end = start + size;
    if (size <= SHORT_STRING_BYTES && bytes.length <= SMALL_PAYLOAD_BYTES) {
      let at = start;
      for (; at < end; at++) {
        const byte = bytes[at] as number;
        if (byte < 0x20 || byte > 0x7e || byte === 0x22 || byte === 0x5c) break;
      }
      if (at === end) {
        this.#latin1 ??= bytes.toString('latin1');
        return `"${this.#latin1.slice(start, end)}"`;
      }
    }
    return JSON.stringify(bytes.toString('utf8', start, end));
  }
}

function truncated(): SchemaDataError {
  return new SchemaDataError('the payload ends in the middle of a value; it is truncated or has another schema');
}
