/**
 * The iterations of a `for await` loop over a consumer. Each iteration counts as a poll, but a full poll runs only at
 * intervals: it makes due commits, takes part in rebalances, and honours `seek`, `pause` and `close`.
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
  /** Whether an iteration can skip the full poll, because none is running and the last one was recent. */
  readonly isQuick: (nowMs: number) => boolean;
  /** Polls until `take` returns a value or a short timeout expires. */
  readonly poll: <T>(take: () => T | undefined) => Promise<T | undefined>;
  /** Throws if neither `subscribe` nor `assign` was ever called. */
  readonly checkAim: () => void;
  readonly isClosed: () => boolean;
  /** Counts a record and runs the interceptors. Returns undefined if an interceptor drops the record. */
  readonly handOut: (record: ConsumerRecord<K, V>) => ConsumerRecord<K, V> | undefined;
  /** Rewinds to a record that was not processed, so that it is delivered again. */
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
