/** Holds copies of records in one reusable buffer. Separate objects for each record would take several times the memory. */
import type { RecordView } from './record-view.ts';

const INITIAL_BYTES = 1 << 16;
/** The offset, the timestamp, the timestamp type and the header count. */
const FIXED_BYTES = 8 + 8 + 1 + 4;
const LENGTH_BYTES = 4;

/** Returns the number of bytes that `RecordBuffer.add` uses for a record. */
export function bufferedSize({ key, value, headers }: RecordView): number {
  let size = FIXED_BYTES + 2 * LENGTH_BYTES + (key?.length ?? 0) + (value?.length ?? 0);
  for (const header of headers) size += 2 * LENGTH_BYTES + Buffer.byteLength(header.key) + (header.value?.length ?? 0);
  return size;
}

export class RecordBuffer {
  #buffer = Buffer.alloc(0);
  #end = 0;

  /** Invalidates all positions and the records that `get` has returned. */
  clear(): void {
    this.#end = 0;
  }

  /** Copies a record and returns its position. */
  add(record: RecordView): number {
    const position = this.#end;
    const needed = position + bufferedSize(record);
    if (needed > this.#buffer.length) {
      this.#buffer = Buffer.concat([this.#buffer], Math.max(needed, INITIAL_BYTES, 2 * this.#buffer.length));
    }
    const { headers } = record;
    this.#buffer.writeDoubleLE(record.offset, position);
    this.#buffer.writeDoubleLE(record.timestamp, position + 8);
    this.#buffer.writeUInt8(Number(record.isLogAppendTime), position + 16);
    this.#end = this.#buffer.writeUInt32LE(headers.length, position + 17);
    this.#append(record.key);
    this.#append(record.value);
    for (const { key, value } of headers) {
      this.#append(Buffer.from(key));
      this.#append(value);
    }
    return position;
  }

  #append(bytes: Buffer | null): void {
    this.#end = this.#buffer.writeInt32LE(bytes?.length ?? -1, this.#end);
    if (bytes !== null) this.#end += bytes.copy(this.#buffer, this.#end);
  }

  get(position: number): RecordView {
    const buffer = this.#buffer;
    let at = position + FIXED_BYTES;
    const next = () => {
      const length = buffer.readInt32LE(at);
      at += LENGTH_BYTES + Math.max(0, length);
      return length < 0 ? null : buffer.subarray(at - length, at);
    };
    return {
      offset: buffer.readDoubleLE(position),
      timestamp: buffer.readDoubleLE(position + 8),
      isLogAppendTime: buffer[position + 16] === 1,
      key: next(),
      value: next(),
      headers: Array.from({ length: buffer.readUInt32LE(position + 17) }, () => ({ key: `${next()}`, value: next() })),
    };
  }
}
