/** Collects the outcomes of the records of one send into one result per partition. */
import type { Waiter } from '../../../client/producer/accumulator.ts';
import type { SendTrace } from '../tracing.ts';
import type { RecordMetadata } from '../types/producer.ts';

export class SendOutcome implements Waiter {
  /** kafkajs gives each send its own request. */
  readonly isIndependent = true;
  readonly #done = Promise.withResolvers<RecordMetadata[]>();
  /** Indexed by partition. */
  readonly #results = new Map<string, RecordMetadata[]>();
  readonly #traces: ReadonlyMap<string, SendTrace | undefined> | undefined;
  #left: number;
  #failure: Error | undefined;
  #lastPlace: object | undefined;

  constructor(records: number, traces?: ReadonlyMap<string, SendTrace | undefined>) {
    this.#traces = traces;
    this.#left = records;
    if (records === 0) this.#done.resolve([]);
  }

  /** Settles when every record has its outcome. The first error wins. */
  get promise(): Promise<RecordMetadata[]> {
    return this.#done.promise;
  }

  ended(
    error: Error | null,
    place: { readonly topic: string; readonly partition: number },
    offset: number,
    appendTime: number,
    logStartOffset = -1,
  ): void {
    const trace = this.#traces?.get(place.topic);
    if (trace !== undefined && error === null) trace.stored++;
    if (error !== null) this.#failure ??= error;
    // The records of a batch share one `place`, and only the first of them matters. With acks 0 there is no result.
    else if (place !== this.#lastPlace && offset >= 0) {
      this.#lastPlace = place;
      const results = this.#results.get(place.topic) ?? [];
      this.#results.set(place.topic, results);
      results[place.partition] ??= {
        topicName: place.topic,
        partition: place.partition,
        errorCode: 0,
        baseOffset: String(offset),
        logAppendTime: String(appendTime),
        logStartOffset: String(logStartOffset),
      };
    }
    if (--this.#left > 0) return;
    if (this.#failure === undefined) this.#done.resolve([...this.#results.values()].flat());
    else this.#done.reject(this.#failure);
  }
}
