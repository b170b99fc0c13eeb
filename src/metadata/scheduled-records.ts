/**
 * The records that this node's controller has appended and that are not committed yet. The loader replays them instead
 * of decoding their batches again. An epoch has one leader, which writes each offset once, so a committed batch with
 * the same epoch and offsets has the same records.
 */
import type { CommittedBatch } from '../raft/raft-client.ts';
import type { BatchRecord } from './image-builder.ts';
import type { MetadataRecord } from './records.ts';

/** The records of one controller operation. */
export interface ScheduledAppend {
  readonly epoch: number;
  readonly baseOffset: number;
  readonly records: readonly MetadataRecord[];
  /** The encoded form of each record. */
  readonly values: readonly Uint8Array[];
}

export class ScheduledRecords {
  #epoch = -1;
  /** The offset of the first of `#records`, which are consecutive. */
  #baseOffset = -1;
  #records: BatchRecord[] = [];

  add({ epoch, baseOffset, records, values }: ScheduledAppend): void {
    if (epoch !== this.#epoch || baseOffset !== this.#baseOffset + this.#records.length) {
      this.#epoch = epoch;
      this.#baseOffset = baseOffset;
      this.#records = [];
    }
    records.forEach((record, index) => {
      // Records of other types may hold text and bytes from a request, which encoding normalizes and copies.
      const isNormalized = record.type === 'partition' || record.type === 'partitionChange';
      this.#records.push(isNormalized ? record : (values[index] as Uint8Array));
    });
  }

  /** Removes and returns the records of a committed batch. Returns undefined if they are not known. */
  take({ epoch, baseOffset, lastOffset }: CommittedBatch): BatchRecord[] | undefined {
    const count = lastOffset - baseOffset + 1;
    if (epoch === this.#epoch && baseOffset === this.#baseOffset && count <= this.#records.length) {
      this.#baseOffset += count;
      return this.#records.splice(0, count);
    }
    // Another leader has replaced the records.
    if (epoch > this.#epoch || lastOffset >= this.#baseOffset) this.#records = [];
    return undefined;
  }
}
