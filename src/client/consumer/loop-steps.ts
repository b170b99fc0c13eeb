/**
 * The steps of a loop over a consumer's records. Each step is a poll, but only the first one after a while is a whole one:
 * it commits what is due, takes part in rebalances, and observes `seek`, `pause` and `close`.
 */
import type { Clock } from '../../runtime/runtime.ts';
import type { Hand, Handed } from './delivered-records.ts';
import type { ConsumerRecord } from './record.ts';
import type { RecordSource } from './record-loop.ts';
import type { RecordReader } from './record-reader.ts';
import type { TopicPartitionState } from './topic-partition-state.ts';

export interface LoopSurroundings<K, V> {
  readonly clock: Clock;
  readonly handed: Handed;
  readonly reader: RecordReader<K, V>;
  /** Whether a step may do without a whole poll: none is running, and the last one is recent. */
  readonly isQuick: (nowMs: number) => boolean;
  /** Polls until `take` returns something, or for a while. */
  readonly poll: <T>(take: () => T | undefined) => Promise<T | undefined>;
  /** Throws when the consumer was never told what to read. */
  readonly checkAim: () => void;
  readonly isClosed: () => boolean;
  /** A record is on its way to the application. Undefined when an interceptor has dropped it. */
  readonly handOut: (record: ConsumerRecord<K, V>) => ConsumerRecord<K, V> | undefined;
  /** The record was not processed, and is to be returned again. */
  readonly putBack: (state: TopicPartitionState, offset: number) => void;
}

export class LoopSteps<K, V> implements RecordSource<ConsumerRecord<K, V>> {
  readonly #around: LoopSurroundings<K, V>;
  readonly #hand: Hand = { state: undefined, offset: -1, sinceMs: 0 };

  constructor(around: LoopSurroundings<K, V>) {
    this.#around = around;
  }

  take(): ConsumerRecord<K, V> | undefined {
    const around = this.#around;
    const now = around.clock.monotonicMs();
    around.handed.consumeFrom(this.#hand, now);
    return around.isQuick(now) ? this.#takeOne(now) : undefined;
  }

  async wait(isOver: () => boolean): Promise<ConsumerRecord<K, V> | undefined> {
    const { clock, handed, poll, isClosed, checkAim } = this.#around;
    handed.consumeFrom(this.#hand, clock.monotonicMs());
    while (!isClosed() && !isOver()) {
      const record = await poll(() => this.#takeOne(clock.monotonicMs()));
      if (record !== undefined) return record;
      if (!isClosed()) checkAim();
    }
    return undefined;
  }

  #takeOne(nowMs: number): ConsumerRecord<K, V> | undefined {
    const { reader, handed, handOut } = this.#around;
    for (;;) {
      const record = reader.next();
      if (record === undefined) return undefined;
      handed.takeInHand(this.#hand, reader.state as TopicPartitionState, record.offset, nowMs);
      const seen = handOut(record);
      if (seen !== undefined) return seen;
      handed.consumeFrom(this.#hand, nowMs);
    }
  }

  leave(): void {
    const left = this.#around.handed.takeBack(this.#hand);
    if (left !== undefined) this.#around.putBack(left.state, left.offset);
  }
}
