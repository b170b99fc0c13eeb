/**
 * The last five batches that a producer wrote to a partition, oldest first. They are kept as numbers in one array,
 * because an object per batch would live just long enough to make every garbage collection expensive.
 */
import { addSequence, NO_SEQUENCE } from '../../protocol/batch/batch.ts';

const BATCHES_KEPT = 5;
/** The numbers per batch, which are stored in the order of the fields of `ProducerBatch`. */
const FIELDS = 4;

export interface ProducerBatch {
  readonly lastSequence: number;
  readonly lastOffset: number;
  /** The last offset minus the first offset. */
  readonly offsetDelta: number;
  readonly timestamp: number;
}

export class RecentBatches {
  /** Not a `#` field, so that a deep comparison of two producer states includes it. */
  private numbers: number[];

  constructor(numbers: number[] = []) {
    this.numbers = numbers;
  }

  get length(): number {
    return this.numbers.length / FIELDS;
  }

  get isFull(): boolean {
    return this.length === BATCHES_KEPT;
  }

  /** Whether there is room left, and the sequence numbers show that the producer has written an older batch. */
  get mayHaveOlder(): boolean {
    const { first } = this;
    return first !== undefined && !this.isFull && firstSequence(first) !== 0;
  }

  get lastSequence(): number {
    const { numbers } = this;
    return numbers.length === 0 ? NO_SEQUENCE : (numbers[numbers.length - FIELDS] as number);
  }

  get first(): ProducerBatch | undefined {
    return this.length === 0 ? undefined : this.#batch(0);
  }

  get last(): ProducerBatch | undefined {
    return this.length === 0 ? undefined : this.#batch(this.length - 1);
  }

  add({ lastSequence, lastOffset, offsetDelta, timestamp }: ProducerBatch): void {
    const { numbers } = this;
    if (!this.isFull) {
      // Unlike `push`, this reserves no spare room, which matters with many short-lived producers.
      this.numbers = numbers.concat([lastSequence, lastOffset, offsetDelta, timestamp]);
      return;
    }
    const at = numbers.length - FIELDS;
    for (let index = 0; index < at; index++) numbers[index] = numbers[index + FIELDS] as number;
    numbers[at] = lastSequence;
    numbers[at + 1] = lastOffset;
    numbers[at + 2] = offsetDelta;
    numbers[at + 3] = timestamp;
  }

  /** Adds an older batch, if there is room and it directly precedes the oldest one. */
  prepend({ lastSequence, lastOffset, offsetDelta, timestamp }: ProducerBatch): void {
    const oldest = this.first;
    if (oldest === undefined || this.isFull) return;
    if (addSequence(lastSequence, 1) === firstSequence(oldest) && lastOffset < oldest.lastOffset)
      this.numbers = [lastSequence, lastOffset, offsetDelta, timestamp].concat(this.numbers);
  }

  /** Returns the batches that end before `offset`. */
  before(offset: number): RecentBatches {
    const count = this.toArray().filter(({ lastOffset }) => lastOffset < offset).length;
    return new RecentBatches(this.numbers.slice(0, count * FIELDS));
  }

  /** Whether the producer has already used this sequence number, in a batch that is not among these. */
  hasForgotten(sequence: number): boolean {
    // Sequence numbers wrap, so the nearer direction counts.
    const isUsed = this.length > 0 && ((this.lastSequence - sequence) & 0x7fff_ffff) < 0x4000_0000;
    return isUsed && !this.toArray().some((batch) => firstSequence(batch) === sequence);
  }

  toArray(): ProducerBatch[] {
    return Array.from({ length: this.length }, (_, index) => this.#batch(index));
  }

  /** Returns the batch with exactly these first and last sequence numbers, or null. */
  find(first: number, last: number): ProducerBatch | null {
    for (let index = 0; index < this.length; index++) {
      const batch = this.#batch(index);
      if (batch.lastSequence === last && firstSequence(batch) === first) return batch;
    }
    return null;
  }

  copy(): RecentBatches {
    return new RecentBatches(this.numbers.slice());
  }

  #batch(index: number): ProducerBatch {
    const { numbers } = this;
    const at = index * FIELDS;
    return {
      lastSequence: numbers[at] as number,
      lastOffset: numbers[at + 1] as number,
      offsetDelta: numbers[at + 2] as number,
      timestamp: numbers[at + 3] as number,
    };
  }
}

function firstSequence(batch: ProducerBatch): number {
  const first = batch.lastSequence - batch.offsetDelta;
  return first < 0 ? first + 0x8000_0000 : first;
}
