/**
 * Builds images from the snapshots and committed batches that Raft delivers. The records between BeginTransaction and
 * EndTransaction take effect atomically: the image does not change until the transaction ends.
 */

import { assert } from '../base/assert.ts';
import { finishSteps, ITEMS_PER_STEP, type PureSteps } from '../base/steps.ts';
import type { CommittedBatch, SnapshotReader } from '../raft/raft-client.ts';
import { MetadataDelta } from './delta.ts';
import { EMPTY_IMAGE, type MetadataImage } from './image.ts';
import { decodeRecord, type MetadataRecord } from './records.ts';

/** A transition from one image to the next. */
export interface ImageStep {
  readonly delta: MetadataDelta;
  readonly image: MetadataImage;
}

/** A record of a batch, which may already be decoded. */
export type BatchRecord = MetadataRecord | Uint8Array;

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

  /** Returns the steps that the batch completes: exactly one, unless a transaction begins or ends within the batch. */
  applyBatch(batch: CommittedBatch): ImageStep[] {
    return finishSteps(this.applyBatchInSteps(batch, batch.values));
  }

  /** Like `applyBatch`. No other batch or snapshot may be applied before it ends. */
  *applyBatchInSteps(batch: Omit<CommittedBatch, 'values'>, records: readonly BatchRecord[]): PureSteps<ImageStep[]> {
    assert(batch.baseOffset > this.#image.offset, 'committed batches arrive in order, each once');
    const steps: ImageStep[] = [];
    let delta = this.#transaction ?? new MetadataDelta(this.#image);
    const finish = (offset: number): void => {
      this.#image = delta.apply({ offset, epoch: batch.epoch, timestampMs: batch.appendTimestampMs });
      steps.push({ delta, image: this.#image });
      delta = new MetadataDelta(this.#image);
    };
    for (let index = 0; index < records.length; index++) {
      if (index > 0 && index % ITEMS_PER_STEP === 0) yield;
      const offset = batch.baseOffset + index;
      const given = records[index] as BatchRecord;
      const record = ArrayBuffer.isView(given) ? decodeRecord(given) : given;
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

/** Whether the replay of a batch takes several steps. */
export function isLargeBatch({ baseOffset, lastOffset }: CommittedBatch): boolean {
  return lastOffset - baseOffset >= ITEMS_PER_STEP;
}

/** Copies the batch from an offset within it, so that it outlives the listener call. */
export function copyBatch(batch: CommittedBatch, offset = batch.baseOffset): CommittedBatch {
  const baseOffset = Math.max(batch.baseOffset, offset);
  const values = batch.values.slice(baseOffset - batch.baseOffset).map((value) => Buffer.from(value));
  return { ...batch, baseOffset, values };
}
