/** The few Avro types that Flume's events and RPC calls consist of. They need no schema, so `schemas` is not loaded. */
import { varintSize, writeVarint } from '../../../base/varint.ts';
import { WireReader } from '../../../base/wire-reader.ts';

/** Encodes a length, the size of a block, an enum index or a union index. */
export function avroCount(count: number): Buffer {
  const bytes = Buffer.allocUnsafe(varintSize(count));
  writeVarint(bytes, 0, count);
  return bytes;
}

export function avroBytes(bytes: Buffer): Buffer[] {
  return [avroCount(bytes.length), bytes];
}

/** Every method throws a RangeError if the data is truncated or invalid. */
export class AvroReader extends WireReader {
  long(): number {
    const value = this.zigzag();
    if (typeof value !== 'number') throw this.malformed();
    return value;
  }

  /** Reads Avro's `bytes`: a length and that many bytes. */
  sized(): Buffer {
    return this.view(this.long());
  }

  string(): string {
    return this.sized().toString();
  }

  /** Calls `readItem` for each item of an array or map. */
  items(readItem: () => void): void {
    for (let count = this.long(); count !== 0; count = this.long()) {
      // A negative count is followed by the size of the block in bytes.
      if (count < 0) this.long();
      for (let left = Math.abs(count); left > 0; left--) readItem();
    }
  }

  protected override malformed(): Error {
    return new RangeError('invalid Avro data');
  }
}
