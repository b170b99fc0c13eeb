/** Reads a segment file in chunks of complete batches into one buffer, which grows if a batch does not fit. */
import { BATCH_HEADER_BYTES, BATCH_LENGTH_AT, batchSizeAt, MAGIC_AT, MAGIC_V2 } from '../../protocol/batch/batch.ts';
import type { FileHandle } from '../../runtime/runtime.ts';
import { damaged } from '../segment/batch-scan.ts';

export class BatchChunks {
  bytes: Buffer;

  constructor(firstBytes: number) {
    this.bytes = Buffer.allocUnsafeSlow(Math.max(firstBytes, BATCH_HEADER_BYTES));
  }

  /** Reads complete batches from `position` and returns their total size, which is 0 only at `end`. */
  read(file: FileHandle, position: number, end: number): number {
    for (;;) {
      const got = file.readSync(this.bytes, 0, Math.min(this.bytes.length, end - position), position);
      const whole = this.#wholeBytes(file, position, got);
      if (whole > 0 || position >= end) return whole;
      // Either the file is shorter than its segment, or the first batch is larger than the buffer.
      const size = got < BATCH_HEADER_BYTES ? Number.POSITIVE_INFINITY : batchSizeAt(this.bytes, 0);
      if (size > end - position) throw damaged(file.path, position);
      this.bytes = Buffer.allocUnsafeSlow(Math.max(size, Math.min(this.bytes.length * 2, end - position)));
    }
  }

  #wholeBytes(file: FileHandle, position: number, got: number): number {
    let at = 0;
    while (got - at > BATCH_LENGTH_AT + 4) {
      const size = batchSizeAt(this.bytes, at);
      if (size < BATCH_HEADER_BYTES || (got - at > MAGIC_AT && this.bytes[at + MAGIC_AT] !== MAGIC_V2)) {
        throw damaged(file.path, position + at);
      }
      if (at + size > got) break;
      at += size;
    }
    return at;
  }
}
