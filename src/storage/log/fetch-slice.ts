/**
 * A range of a segment file for a response. Nothing is read until the frame is encoded, and then the bytes go directly
 * from the file into the frame.
 */
import { ErrorCode } from '../../protocol/error-codes.ts';
import { KafkaError } from '../../protocol/kafka-error.ts';
import type { RecordsSource } from '../../protocol/schema.ts';
import type { PooledFile } from '../file-pool.ts';
import { walkHeaders } from '../segment/batch-scan.ts';

export class FetchSlice implements RecordsSource {
  readonly sizeInBytes: number;
  readonly #file: PooledFile | null;
  readonly #position: number;

  constructor(file: PooledFile | null, position: number, sizeInBytes: number) {
    this.#file = file;
    this.#position = position;
    this.sizeInBytes = sizeInBytes;
  }

  copyTo(target: Uint8Array, position: number): void {
    if (this.sizeInBytes === 0 || this.#file === null) return;
    const got = this.#file.get().readSync(target, position, this.sizeInBytes, this.#position);
    if (got === this.sizeInBytes) return;
    throw new KafkaError(
      ErrorCode.KAFKA_STORAGE_ERROR,
      `Log file ${this.#file.path} ended at ${this.#position + got}, where ${this.sizeInBytes - got} more bytes were expected`,
    );
  }

  /**
   * Calls `visit(bytes, at, position, size)` for each complete batch, whose header is at `at`, until `visit` returns
   * false.
   */
  walkHeaders(visit: (bytes: Buffer, at: number, position: number, size: number) => boolean): void {
    if (this.#file === null) return;
    const from = this.#position;
    walkHeaders(this.#file.get(), from, from + this.sizeInBytes, (bytes, at, position, size) =>
      visit(bytes, at, position - from, size),
    );
  }

  part(position: number, sizeInBytes: number): FetchSlice {
    return new FetchSlice(this.#file, this.#position + position, sizeInBytes);
  }

  /** Copies the bytes into a new buffer. */
  toBuffer(): Buffer {
    const bytes = Buffer.allocUnsafe(this.sizeInBytes);
    this.copyTo(bytes, 0);
    return bytes;
  }
}

export const EMPTY_SLICE = new FetchSlice(null, 0, 0);
