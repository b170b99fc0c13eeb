/**
 * The positions of the batches that were last appended to a segment. Followers and consumers that keep up ask for these
 * batches, and then need neither the index nor the headers in the file.
 */
import { found } from './batch-scan.ts';

const MAX_BATCHES = 8;
/** The numbers per batch: its base offset, last offset, position and size. */
const FIELDS = 4;

export class SegmentTail {
  /** A ring. An object per batch would live just long enough to make every garbage collection expensive. */
  readonly #numbers: number[] = [];
  #next = 0;

  add(baseOffset: number, lastOffset: number, position: number, size: number): void {
    const numbers = this.#numbers;
    const at = this.#next;
    numbers[at] = baseOffset;
    numbers[at + 1] = lastOffset;
    numbers[at + 2] = position;
    numbers[at + 3] = size;
    this.#next = (at + FIELDS) % (MAX_BATCHES * FIELDS);
  }

  /** Reports whether one of the batches contains `offset`. If so, the batch is in `found`. */
  locate(offset: number): boolean {
    const numbers = this.#numbers;
    for (let at = 0; at < numbers.length; at += FIELDS) {
      if (offset < (numbers[at] as number) || offset > (numbers[at + 1] as number)) continue;
      found.baseOffset = numbers[at] as number;
      found.lastOffset = numbers[at + 1] as number;
      found.position = numbers[at + 2] as number;
      found.size = numbers[at + 3] as number;
      return true;
    }
    return false;
  }
}
