/**
 * Reads a log segment or a snapshot batch by batch. Only one window of the file is in memory, which grows when a batch is
 * larger. As in Kafka's tools the log ends before the first batch that is not complete.
 */

import { EXIT } from '../../base/kts-error.ts';
import { BATCH_HEADER_BYTES, batchSizeAt, LOG_OVERHEAD_BYTES, MAGIC_AT } from '../../protocol/batch/batch.ts';
import type { FileHandle } from '../../runtime/runtime.ts';
import { CommandError } from '../command-error.ts';
import { javaError } from './java-error.ts';

const WINDOW_BYTES = 1 << 20;
/** The size of the shortest possible message, which has format 0. */
const SHORTEST_BYTES = 14;

export interface LogBatch {
  /** The buffer is used again for the next batch. */
  readonly bytes: Buffer;
  /** The position of the batch in `bytes`. */
  readonly at: number;
  readonly size: number;
  /** The position of the batch in the file. */
  readonly position: number;
}

/** The file goes on with something that is no batch, such as the zeros that a power cut leaves. */
export class NoBatchError extends CommandError {}

/** Returns the text that Java prints for the records of a file. */
export function recordsText(path: string, size: number): string {
  return `FileRecords(size=${size}, file=${path}, start=0, end=2147483647)`;
}

export class LogFile {
  readonly #file: FileHandle;
  /** The position behind the last byte that is read. */
  readonly end: number;
  #window: Buffer;
  #from = 0;
  #filled = 0;

  constructor(file: FileHandle, maxBytes = Number.POSITIVE_INFINITY) {
    this.#file = file;
    const size = file.sizeSync();
    if (maxBytes < 0) {
      throw javaError(`a log cannot be read up to ${maxBytes} bytes`, {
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
      if (size - LOG_OVERHEAD_BYTES < SHORTEST_BYTES) throw this.#tooShort(size - LOG_OVERHEAD_BYTES);
      if (position + size > end) return;
      // The size of a damaged batch may be smaller than its header, which is printed nevertheless.
      const at = this.#locate(position, Math.max(size, BATCH_HEADER_BYTES));
      yield { bytes: this.#window, at, size, position };
      position += size;
    }
  }

  /** Reads the bytes into the window when they are not there, and returns their position in it. */
  #locate(position: number, length: number): number {
    if (position >= this.#from && position + length <= this.#from + this.#filled) return position - this.#from;
    if (length > this.#window.length) this.#window = Buffer.allocUnsafeSlow(length);
    const some = Math.min(this.#window.length, this.end - position);
    this.#filled = this.#file.readSync(this.#window, 0, some, position);
    this.#from = position;
    // A log may be truncated while it is read. The missing bytes become zeros, which are not taken for a batch.
    if (this.#filled < length) this.#window.fill(0, this.#filled, length);
    return 0;
  }

  #tooShort(size: number): Error {
    const { path } = this.#file;
    return new NoBatchError(`${path} holds no batch where one should begin: it would have ${size} bytes`, {
      stage: 'run',
      exception: 'org.apache.kafka.common.errors.CorruptRecordException',
      strictText: `Found record size ${size} smaller than minimum record overhead (${SHORTEST_BYTES}) in file ${path}.`,
    });
  }
}
