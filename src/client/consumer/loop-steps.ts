/**
 * The iterations of a `for await` loop over a consumer. Each iteration counts as a poll, but a full poll runs only at
 * intervals: it makes due commits, takes part in rebalances, and honours `seek`, `pause` and `close`.
 */

import type { Clock } from '../../runtime/runtime.ts';
import type { ConsumerTracing } from '../tracing/consumer-tracing.ts';
import type { Operation } from '../tracing/operation.ts';
import type { DeliveredRecords, LoopCursor } from './delivered-records.ts';
import type { ConsumerRecord } from './record.ts';
import type { RecordSource } from './record-loop.ts';
import type { RecordReader } from './record-reader.ts';
import type { TopicPartitionState } from './topic-partition-state.ts';

/** Decides when a loop's records count as consumed. */
export type LoopTracking = Pick<DeliveredRecords, 'startProcessing' | 'consumeFrom' | 'takeBack'>;

export interface LoopContext<K, V> {
  readonly clock: Clock;
  readonly delivered: LoopTracking;
  readonly reader: RecordReader<K, V>;
  readonly tracing: ConsumerTracing | undefined;
  /** Whether an iteration can skip the full poll, because none is running and the last one was recent. */
  readonly isQuick: (nowMs: number) => boolean;
  /** Polls until `take` returns a value or a short timeout expires. */
  readonly poll: <T>(take: () => T | undefined) => Promise<T | undefined>;
  /** Throws if neither `subscribe` nor `assign` was ever called. */
  readonly checkHasTopics: () => void;
  readonly isClosed: () => boolean;
  /** Counts a record and runs the interceptors. Returns undefined if an interceptor drops the record. */
  readonly deliver: (record: ConsumerRecord<K, V>) => ConsumerRecord<K, V> | undefined;
  /** Rewinds to a record that was not processed, so that it is delivered again. */
  readonly putBack: (state: TopicPartitionState, offset: number) => void;
}

export class LoopSteps<K, V> implements RecordSource<ConsumerRecord<K, V>> {
  readonly #context: LoopContext<K, V>;
  readonly #cursor: LoopCursor = { state: undefined, offset: -1, sinceMs: 0 };
  /** The current record's span. Only a full poll checks whether tracing has started. */
  #span: Operation | undefined;

  constructor(context: LoopContext<K, V>) {
    this.#context = context;
  }

  take(): ConsumerRecord<K, V> | undefined {
    if (this.#span === undefined) return this.#takeQuickly();
    this.#endSpan();
    const record = this.#takeQuickly();
    return record === undefined ? undefined : this.#traced(record);
  }

  #traced(record: ConsumerRecord<K, V>): ConsumerRecord<K, V> {
    this.#span = this.#context.tracing?.iteration(record);
    return record;
  }

  #endSpan(): void {
    if (this.#span !== undefined) this.#context.tracing?.endIteration(this.#span);
    this.#span = undefined;
  }

  #takeQuickly(): ConsumerRecord<K, V> | undefined {
    const context = this.#context;
    const now = context.clock.monotonicMs();
    context.delivered.consumeFrom(this.#cursor, now);
    return context.isQuick(now) ? this.#takeOne(now) : undefined;
  }

  async wait(isDone: () => boolean): Promise<ConsumerRecord<K, V> | undefined> {
    const { clock, delivered, poll, isClosed, checkHasTopics } = this.#context;
    this.#endSpan();
    delivered.consumeFrom(this.#cursor, clock.monotonicMs());
    while (!isClosed() && !isDone()) {
      const record = await poll(() => this.#takeOne(clock.monotonicMs()));
      if (record !== undefined) return this.#traced(record);
      if (!isClosed()) checkHasTopics();
    }
    return undefined;
  }

  #takeOne(nowMs: number): ConsumerRecord<K, V> | undefined {
    const { reader, delivered, deliver } = this.#context;
    for (;;) {
      const record = reader.next();
      if (record === undefined) return undefined;
      delivered.startProcessing(this.#cursor, reader.state as TopicPartitionState, record.offset, nowMs);
      const seen = deliver(record);
      if (seen !== undefined) return seen;
      delivered.consumeFrom(this.#cursor, nowMs);
    }
  }

  leave(): void {
    this.#endSpan();
    const left = this.#context.delivered.takeBack(this.#cursor);
    if (left !== undefined) this.#context.putBack(left.state, left.offset);
  }
}
