/** Sends increasing numbers and prints the result of each. */
import { javaClass } from '../../cli/errors/java-exceptions.ts';
import type { StopRequest } from '../../cli/perf/stop-request.ts';
import type { Events } from '../../cli/verifiable/events.ts';
import type { Producer } from '../../client/producer/producer.ts';
import { nextTurn } from '../../runtime/scheduling/deadline.ts';

/** The maximum number of records in flight, which bounds memory use. */
const MAX_PENDING = 10_000;
/** How often the send loop yields to the event loop, so that requests and responses are processed. */
const YIELD_INTERVAL_MS = 2;

export interface NumbersPlan {
  readonly topic: string;
  readonly count: number;
  /** Records per second, or undefined for no limit. */
  readonly rate: number | undefined;
  readonly valuePrefix: number | undefined;
  readonly repeatingKeys: number | undefined;
  /** The timestamp of the first record; the following ones advance with the clock. */
  readonly createTimeMs: number | undefined;
}

export class NumberSender {
  readonly #producer: Producer;
  readonly #plan: NumbersPlan;
  readonly #events: Events;
  #pending = 0;
  #lastYieldMs = Number.NEGATIVE_INFINITY;
  /** Wakes the send loop when the number of records in flight drops below the limit. */
  #onCapacity: (() => void) | undefined;
  sent = 0;
  acked = 0;

  constructor(producer: Producer, plan: NumbersPlan, events: Events) {
    this.#producer = producer;
    this.#plan = plan;
    this.#events = events;
  }

  async run(stop: StopRequest): Promise<void> {
    const { clock } = this.#producer.cluster.runtime;
    const { count, rate } = this.#plan;
    const startMs = clock.monotonicMs();
    for (let index = 0; index < count && !stop.isRequested; index++) {
      const dueMs = rate === undefined || index === 0 ? startMs : startMs + (index * 1000) / rate;
      await this.#until(dueMs, stop);
      if (this.#pending >= MAX_PENDING) await stop.until(this.#waitForCapacity());
      if (!stop.isRequested) this.#send(index, clock.monotonicMs() - startMs);
    }
  }

  /** With a rate of 0 the second number is never due. */
  async #until(dueMs: number, stop: StopRequest): Promise<void> {
    const { clock, timers } = this.#producer.cluster.runtime;
    const nowMs = clock.monotonicMs();
    if (dueMs > nowMs) await stop.pause(dueMs - nowMs);
    else if (nowMs - this.#lastYieldMs < YIELD_INTERVAL_MS) return;
    else await nextTurn(timers);
    this.#lastYieldMs = clock.monotonicMs();
  }

  #waitForCapacity(): Promise<void> {
    return new Promise((resolve) => {
      this.#onCapacity = resolve;
    });
  }

  #send(index: number, elapsedMs: number): void {
    const { topic, valuePrefix, repeatingKeys, createTimeMs } = this.#plan;
    const value = valuePrefix === undefined ? String(index) : `${valuePrefix}.${index}`;
    const key = repeatingKeys === undefined ? null : String(repeatingKeys > 0 ? index % repeatingKeys : index);
    const timestamp = createTimeMs === undefined ? undefined : createTimeMs + Math.round(elapsedMs);
    this.sent++;
    this.#pending++;
    this.#producer.send({ topic, key, value, timestamp }).then(
      ({ offset, partition }) => {
        this.acked++;
        this.#events.print('producer_send_success', { key, value, offset, partition, topic });
        this.#ended();
      },
      (error: Error) => {
        const failure = { exception: `class ${javaClass(error)}`, message: error.message };
        this.#events.print('producer_send_error', { topic, key, value, ...failure });
        this.#ended();
      },
    );
  }

  #ended(): void {
    if (--this.#pending >= MAX_PENDING) return;
    this.#onCapacity?.();
    this.#onCapacity = undefined;
  }
}
