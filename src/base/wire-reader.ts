/**
 * Reads the primitives that the binary encodings of Protobuf and Avro share. Every read is checked against `end`, and
 * nothing is allocated according to a length in the input. Kafka's own varints, which are narrower and are read without
 * a cursor object, are in varint.ts.
 */

/** The wire types of Protobuf. */
export const WIRE = { varint: 0, fixed64: 1, delimited: 2, startGroup: 3, endGroup: 4, fixed32: 5 } as const;

/** A value reaches past `end`, or a varint has more than 10 bytes. */
export type WireProblem = 'truncated' | 'long-varint';

export abstract class WireReader {
  readonly bytes: Buffer;
  position = 0;
  end: number;

  constructor(bytes: Buffer) {
    this.bytes = bytes;
    this.end = bytes.length;
  }

  /** Returns the error to throw. `position` is still at the start of the value. */
  protected abstract malformed(problem: WireProblem): Error;

  /** Advances by `size` bytes and returns the previous position. */
  skip(size: number): number {
    const start = this.position;
    if (!(size >= 0 && size <= this.end - start)) throw this.malformed('truncated');
    this.position = start + size;
    return start;
  }

  /** Reads an unsigned varint. It is a bigint if it has more than 49 bits. */
  varint(): number | bigint {
    const { bytes, end } = this;
    let at = this.position;
    let value = 0;
    for (let factor = 1; factor < 2 ** 49; factor *= 128) {
      if (at >= end) throw this.malformed('truncated');
      const byte = bytes[at++] as number;
      value += (byte & 0x7f) * factor;
      if (byte < 0x80) {
        this.position = at;
        return value;
      }
    }
    let high = 0;
    for (let shift = 0; shift < 21; shift += 7) {
      if (at >= end) throw this.malformed('truncated');
      const byte = bytes[at++] as number;
      high |= (byte & 0x7f) << shift;
      if (byte < 0x80) {
        this.position = at;
        return (BigInt(high & 0x7fff) << 49n) | BigInt(value);
      }
    }
    throw this.malformed('long-varint');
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

  /** Returns the next `size` bytes without copying them. */
  view(size: number): Buffer {
    const start = this.skip(size);
    return this.bytes.subarray(start, start + size);
  }
}
