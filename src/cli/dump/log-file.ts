/**
 * Reads a log segment or snapshot batch by batch. Only a window of the file is kept in memory, and the window grows if
 * a batch is larger. As in Kafka's tools, reading stops at the first incomplete batch.
 */

import { EXIT } from '../../base/kts-error.ts';
import { BATCH_HEADER_BYTES, batchSizeAt, LOG_OVERHEAD_BYTES, MAGIC_AT } from '../../protocol/batch/batch.ts';
import type { FileHandle } from '../../runtime/runtime.ts';
import { CommandError } from '../command-error.ts';
import { javaError } from './java-error.ts';

const WINDOW_BYTES = 1 << 20;
/** The size of the smallest possible message, which has format v0. */
const MIN_MESSAGE_BYTES = 14;

export interface LogBatch {
  /** The buffer is reused for the next batch. */
  readonly bytes: Buffer;
  /** The position of the batch in `bytes`. */
  readonly at: number;
  readonly size: number;
  /** The position of the batch in the file. */
  readonly position: number;
}

/** The file continues with data that is not a batch, such as the zeros left by a power failure. */
export class NoBatchError extends CommandError {}

/** Returns the `toString` form of Kafka's FileRecords. */
export function recordsText(path: string, size: number): string {
  return `FileRecords(size=${size}, file=${path}, start=0, end=2147483647)`;
}

export class LogFile {
  readonly #file: FileHandle;
  /** The position after the last byte to read. */
  readonly end: number;
  #window: Buffer;
  #from = 0;
  #filled = 0;

  constructor(file: FileHandle, maxBytes = Number.POSITIVE_INFINITY) {
    this.#file = file;
    const size = file.sizeSync();
    if (maxBytes < 0) {
      throw javaError(`--max-bytes must be 0 or greater, not ${maxBytes}`, {
        exception: 'java.lang.IllegalArgumentException',
        text: `Invalid size: ${maxBytes} in read from ${recordsText(file.path, size)}`,
        exitCode: EXIT.usage,
      });
    }
    this.end = Math.min(size, maxBytes);
    this.#window = Buffer.allocUnsafeSlow(Math.max(1, Math.min(WINDOW_BYTES, this.end)));
  }

  /** Returns the complete batches between the position `from` and the position `limit`. */
  *batches(from = 0, limit = this.end): Generator<LogBatch> {
    const end = Math.min(limit, this.end);
    let position = from;
    while (position + MAGIC_AT < end) {
      const size = batchSizeAt(this.#window, this.#locate(position, MAGIC_AT + 1));
      if (size - LOG_OVERHEAD_BYTES < MIN_MESSAGE_BYTES) throw this.#tooShort(size - LOG_OVERHEAD_BYTES);
      if (position + size > end) return;
      // A corrupt batch may claim a size smaller than its header, but the header is still printed.
      const at = this.#locate(position, Math.max(size, BATCH_HEADER_BYTES));
      yield { bytes: this.#window, at, size, position };
      position += size;
    }
  }

  /** Loads the range into the window if needed, and returns its position in the window. */
  #locate(position: number, length: number): number {
    if (position >= this.#from && position + length <= this.#from + this.#filled) return position - this.#from;
    if (length > this.#window.length) this.#window = Buffer.allocUnsafeSlow(length);
    const some = Math.min(this.#window.length, this.end - position);
    this.#filled = this.#file.readSync(this.#window, 0, some, position);
    this.#from = position;
    // A log may be truncated while it is being read. The missing bytes are zeroed, so they cannot be mistaken for a
    // batch.
    if (this.#filled < length) this.#window.fill(0, this.#filled, length);
    return 0;
  }

  #tooShort(size: number): Error {
    const { path } = this.#file;
    return new NoBatchError(`${path} is corrupt: found a batch with the invalid size ${size}`, {
      stage: 'run',
      exception: 'org.apache.kafka.common.errors.CorruptRecordException',
      strictText: `Found record size ${size} smaller than minimum record overhead (${MIN_MESSAGE_BYTES}) in file ${path}.`,
    });
  }
}
