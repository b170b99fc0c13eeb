/**
 * Builds images from the snapshots and committed batches that Raft delivers. The records between BeginTransaction and
 * EndTransaction take effect atomically: the image does not change until the transaction ends.
 */
import { assert } from '../base/assert.ts';
import type { CommittedBatch, SnapshotReader } from '../raft/raft-client.ts';
import { MetadataDelta } from './delta.ts';
import { EMPTY_IMAGE, type MetadataImage } from './image.ts';
import { decodeRecord, type MetadataRecord } from './records.ts';

/** A transition from one image to the next. */
export interface ImageStep {
  readonly delta: MetadataDelta;
  readonly image: MetadataImage;
}

export class ImageBuilder {
  #image: MetadataImage = EMPTY_IMAGE;
  /** The records since BeginTransaction; null outside of a transaction. */
  #transaction: MetadataDelta | null = null;

  get image(): MetadataImage {
    return this.#image;
  }

  get inTransaction(): boolean {
    return this.#transaction !== null;
  }

  /** Continues from an image that was built by another replay of the same log. */
  adopt(image: MetadataImage, inTransaction: boolean): void {
    this.#image = image;
    this.#transaction = inTransaction ? new MetadataDelta(image) : null;
  }

  applySnapshot(snapshot: SnapshotReader): ImageStep {
    const delta = new MetadataDelta(EMPTY_IMAGE);
    const lastOffset = snapshot.id.endOffset - 1;
    for (const values of snapshot.batches()) for (const value of values) delta.replay(decodeRecord(value), lastOffset);
    this.#transaction = null;
    this.#image = delta.apply({
      offset: lastOffset,
      epoch: snapshot.id.epoch,
      timestampMs: snapshot.lastContainedLogTimestampMs,
    });
    return { delta, image: this.#image };
  }

  /**
   * Returns the steps that the batch completes: exactly one, unless a transaction begins or ends within the batch.
   * `records` are the batch's records, if the caller already has them.
   */
  applyBatch(batch: CommittedBatch, records?: readonly MetadataRecord[]): ImageStep[] {
    assert(batch.baseOffset > this.#image.offset, 'committed batches arrive in order, each once');
    const steps: ImageStep[] = [];
    let delta = this.#transaction ?? new MetadataDelta(this.#image);
    const finish = (offset: number): void => {
      this.#image = delta.apply({ offset, epoch: batch.epoch, timestampMs: batch.appendTimestampMs });
      steps.push({ delta, image: this.#image });
      delta = new MetadataDelta(this.#image);
    };
    const values = records === undefined ? batch.values : [];
    const count = (records ?? values).length;
    for (let index = 0; index < count; index++) {
      const offset = batch.baseOffset + index;
      const record = records?.[index] ?? decodeRecord(values[index] as Uint8Array);
      if (record.type === 'beginTransaction') {
        assert(this.#transaction === null, 'a metadata transaction begins within another one');
        if (!delta.isEmpty) finish(offset - 1);
        this.#transaction = delta;
      } else if (record.type === 'endTransaction') {
        this.#transaction = null;
      } else if (record.type === 'abortTransaction') {
        this.#transaction = null;
        delta = new MetadataDelta(this.#image);
      } else {
        delta.replay(record, offset);
      }
    }
    if (this.#transaction !== null) this.#transaction = delta;
    else finish(batch.lastOffset);
    return steps;
  }
}

/** Returns the step produced by the records of one operation, which this node writes at `baseOffset`. */
export function stepAfter(
  before: MetadataImage,
  records: readonly MetadataRecord[],
  at: { readonly baseOffset: number; readonly epoch: number; readonly timestampMs: number },
): ImageStep {
  const delta = new MetadataDelta(before);
  records.forEach((record, index) => {
    delta.replay(record, at.baseOffset + index);
  });
  const image = delta.apply({
    offset: at.baseOffset + records.length - 1,
    epoch: at.epoch,
    timestampMs: at.timestampMs,
  });
  return { delta, image };
}
