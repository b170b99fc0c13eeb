/** The names of the instrumentation events, and their delivery. A listener can neither block nor fail the client. */
import { asError } from '../../base/as-error.ts';
import { nodeClock } from '../../runtime/node/node-time.ts';
import { KafkaJSNonRetriableError } from './errors.ts';
import type { Logger } from './types/config.ts';
import type { EventKey, InstrumentationEvent } from './types/events.ts';

function commonEvents<Owner extends string>(owner: Owner) {
  return {
    CONNECT: `${owner}.connect`,
    DISCONNECT: `${owner}.disconnect`,
    REQUEST: `${owner}.network.request`,
    REQUEST_TIMEOUT: `${owner}.network.request_timeout`,
    REQUEST_QUEUE_SIZE: `${owner}.network.request_queue_size`,
  } as const;
}

export const ADMIN_EVENTS = commonEvents('admin');
export const PRODUCER_EVENTS = commonEvents('producer');
export const CONSUMER_EVENTS = {
  ...commonEvents('consumer'),
  HEARTBEAT: 'consumer.heartbeat',
  COMMIT_OFFSETS: 'consumer.commit_offsets',
  GROUP_JOIN: 'consumer.group_join',
  FETCH: 'consumer.fetch',
  FETCH_START: 'consumer.fetch_start',
  START_BATCH_PROCESS: 'consumer.start_batch_process',
  END_BATCH_PROCESS: 'consumer.end_batch_process',
  STOP: 'consumer.stop',
  CRASH: 'consumer.crash',
  REBALANCING: 'consumer.rebalancing',
  RECEIVED_UNSUBSCRIBED_TOPICS: 'consumer.received_unsubscribed_topics',
} as const;

type Listener = (event: InstrumentationEvent<never>) => unknown;

export class Emitter {
  readonly #owner: string;
  readonly #names: Partial<Record<EventKey, string>>;
  readonly #logger: Logger;
  /** Each list is replaced on change, so that a listener may add and remove listeners. */
  readonly #listeners = new Map<string | undefined, readonly { readonly listener: Listener }[]>();
  #nextId = 0;

  constructor(owner: string, names: Partial<Record<EventKey, string>>, logger: Logger) {
    this.#owner = owner;
    this.#names = names;
    this.#logger = logger;
  }

  readonly on = (name: string, listener: Listener): (() => void) => {
    if (!Object.values(this.#names).includes(name)) {
      const valid = Object.keys(this.#names).map((key) => `${this.#owner}.events.${key}`);
      throw new KafkaJSNonRetriableError(`Event name should be one of ${valid.join(', ')}`);
    }
    const entry = { listener };
    const current = () => this.#listeners.get(name) ?? [];
    this.#listeners.set(name, [...current(), entry]);
    return () => {
      this.#listeners.set(
        name,
        current().filter((other) => other !== entry),
      );
    };
  };

  /** The payload is built only if the event has a listener. */
  emit(key: EventKey, payload?: () => object): void {
    const type = this.#names[key];
    const listeners = this.#listeners.get(type);
    if (listeners === undefined || listeners.length === 0) return;
    const event = { id: this.#nextId++, type, timestamp: nodeClock.nowMs(), payload: payload?.() };
    for (const { listener } of listeners) void this.#deliver(listener, event as unknown as InstrumentationEvent<never>);
  }

  async #deliver(listener: Listener, event: InstrumentationEvent<never>): Promise<void> {
    try {
      await listener(event);
    } catch (thrown) {
      const { message, stack } = asError(thrown);
      this.#logger.error(`Failed to execute listener: ${message}`, { eventName: event.type, stack });
    }
  }
}
