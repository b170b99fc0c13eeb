/** Records from remote storage, in the form of a slice of a local segment. After `copyTo`, it lasts only until the next `await`. */
import { batchSizeAt } from '../../protocol/batch/batch.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { KafkaError } from '../../protocol/kafka-error.ts';
import { FetchSlice } from '../log/fetch-slice.ts';
import { BufferLease } from './chunk-buffers.ts';

export class MemorySlice extends FetchSlice {
  readonly isInMemory = true;
  /** Each part consists of complete batches. */
  readonly #parts: readonly Buffer[];
  readonly #lease: BufferLease;

  constructor(parts: readonly Buffer[]) {
    super(
      null,
      0,
      parts.reduce((sum, { length }) => sum + length, 0),
    );
    this.#parts = parts;
    this.#lease = new BufferLease(parts);
  }

  get parts(): readonly Buffer[] {
    if (this.#lease.isIntact) return this.#parts;
    throw new KafkaError(ErrorCode.KAFKA_STORAGE_ERROR, 'The remote records are no longer in memory');
  }

  override copyTo(target: Uint8Array, position: number): void {
    let at = position;
    for (const part of this.parts) at += part.copy(target, at);
    this.#lease.end();
  }

  override walkHeaders(visit: (bytes: Buffer, at: number, position: number, size: number) => boolean): void {
    let position = 0;
    for (const part of this.parts) {
      for (let at = 0; at < part.length; at += batchSizeAt(part, at)) {
        if (!visit(part, at, position + at, batchSizeAt(part, at))) return;
      }
      position += part.length;
    }
  }

  override part(position: number, sizeInBytes: number): FetchSlice {
    const parts: Buffer[] = [];
    let start = position;
    for (const part of this.parts) {
      const wanted = part.subarray(Math.max(0, start), Math.max(0, start + sizeInBytes));
      if (wanted.length > 0) parts.push(wanted);
      start -= part.length;
    }
    return new MemorySlice(parts);
  }
}
