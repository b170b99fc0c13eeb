/**
 * Marks printed records as consumed only after they were written, so that records which still wait for the output's
 * reader are not committed.
 */
import type { Consumer } from '../../client/consumer/consumer.ts';
import type { FetchedPartition } from '../../client/consumer/fetch/fetched-partition.ts';
import type { BulkOutput } from './bulk-output.ts';
import type { RecordFormat } from './record-formats.ts';

type Place = Pick<FetchedPartition, 'topic' | 'partition' | 'nextOffset' | 'leaderEpoch'>;

interface Waiting {
  /** Undefined while the format has not passed the records on. */
  ticket: number | undefined;
  readonly place: Place;
  readonly offset: number;
}

export class PrintedOffsets {
  readonly #output: BulkOutput;
  readonly #consumer: Consumer;
  readonly #format: Pick<RecordFormat, 'flush' | 'holds'> | undefined;
  readonly #waiting: Waiting[] = [];

  /** `format` is set where the format itself collects records before it passes them on. */
  constructor(output: BulkOutput, consumer: Consumer, format?: Pick<RecordFormat, 'flush' | 'holds'>) {
    this.#output = output;
    this.#consumer = consumer;
    this.#format = format;
  }

  /** The records of `piece` before `offset` were printed. */
  add(piece: FetchedPartition, offset: number): void {
    const { topic, partition, nextOffset, leaderEpoch } = piece;
    this.#waiting.push({ ticket: undefined, place: { topic, partition, nextOffset, leaderEpoch }, offset });
    this.#settle();
  }

  /** Hands over everything so far without waiting for the output's reader. */
  submit(): void {
    this.#format?.flush();
    this.#output.submit();
    this.#settle();
  }

  /** Writes everything so far. */
  flush(): void {
    this.#format?.flush();
    this.#output.flush();
    this.#settle();
  }

  #settle(): void {
    if (this.#format?.holds?.() !== true) {
      const { ticket } = this.#output;
      for (let i = this.#waiting.length - 1; i >= 0; i--) {
        const one = this.#waiting[i] as Waiting;
        if (one.ticket !== undefined) break;
        one.ticket = ticket;
      }
    }
    let written = 0;
    for (const { ticket, place, offset } of this.#waiting) {
      if (ticket === undefined || !this.#output.isWritten(ticket)) break;
      this.#consumer.markConsumed(place, offset);
      written++;
    }
    if (written > 0) this.#waiting.splice(0, written);
  }
}
