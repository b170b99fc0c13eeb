/**
 * Divides `maxBufferedRecords` and `maxBufferedBytes` between a worker's partitions. Any partition can use the first half. The
 * second half is reserved in equal shares, so that partitions that are stuck cannot starve the others.
 */
import type { WorkerSettings } from './settings.ts';

export class RecordBuffer {
  records = 0;
  bytes = 0;
  partitions = 1;
  readonly #halfRecords: number;
  readonly #halfBytes: number;

  constructor({ maxBufferedRecords, maxBufferedBytes }: WorkerSettings) {
    this.#halfRecords = maxBufferedRecords / 2;
    this.#halfBytes = maxBufferedBytes / 2;
  }

  /** Whether a partition that holds this much must wait. */
  isFull(records: number, bytes: number): boolean {
    return (
      (this.records >= this.#halfRecords && records * this.partitions >= this.#halfRecords) ||
      (this.bytes >= this.#halfBytes && bytes * this.partitions >= this.#halfBytes)
    );
  }
}
