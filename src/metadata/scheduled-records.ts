/**
 * The records that this node's controller has appended and that are not committed yet. The loader replays them instead
 * of decoding their batches again. An epoch has one leader, which writes each offset once, so a committed batch with
 * the same epoch and offsets has the same records.
 */
import type { CommittedBatch } from '../raft/raft-client.ts';
import { decodeRecord, type MetadataRecord } from './records.ts';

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
  #records: MetadataRecord[] = [];

  add({ epoch, baseOffset, records, values }: ScheduledAppend): void {
    if (epoch !== this.#epoch || baseOffset !== this.#baseOffset + this.#records.length) {
      this.#epoch = epoch;
      this.#baseOffset = baseOffset;
      this.#records = [];
    }
    // Records of other types are few. They may hold text and bytes from a request, which encoding normalizes and copies.
    const asDecoded = (record: MetadataRecord, index: number): MetadataRecord =>
      record.type === 'partition' || record.type === 'partitionChange'
        ? record
        : decodeRecord(values[index] as Uint8Array);
    records.forEach((record, index) => {
      this.#records.push(asDecoded(record, index));
    });
  }

  /** Removes and returns the records of a committed batch. Returns undefined if they are not known. */
  take({ epoch, baseOffset, lastOffset }: CommittedBatch): MetadataRecord[] | undefined {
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
