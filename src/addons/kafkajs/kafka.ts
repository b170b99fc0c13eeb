/** The class from which programs get their producers, consumers and admin clients. */

import { isTracingOption, TRACING_VALUES } from '../../client/options/tracing-option.ts';
import { createAdmin } from './admin/admin.ts';
import { createConsumer } from './consumer/consumer.ts';
import { ensure } from './convert-error.ts';
import { createLogger } from './logger.ts';
import { createProducer } from './producer/producer.ts';
import type { OffsetListener } from './producer/transaction.ts';
import { detectInstrumentation } from './tracer-hooks.ts';
import type { Admin, AdminConfig } from './types/admin.ts';
import type { KafkaConfig, Logger } from './types/config.ts';
import type { Consumer, ConsumerConfig } from './types/consumer.ts';
import type { Producer, ProducerConfig } from './types/producer.ts';

// The state is not in private fields, which would make the type nominal and break programs that mock or proxy it.
interface State {
  readonly config: KafkaConfig;
  readonly logger: Logger;
  /** The running consumers, which learn of the offsets that this client's transactions commit. */
  readonly listeners: Set<OffsetListener>;
}

const STATE = Symbol('state');
const stateOf = (kafka: Kafka) => (kafka as unknown as { [STATE]: State })[STATE];

/** The settings for one cluster. Each producer, consumer and admin client has its own connections. */
export class Kafka {
  constructor(config: KafkaConfig) {
    ensure(isTracingOption(config.tracing ?? true), `Invalid tracing option, expected ${TRACING_VALUES}`);
    const logger = createLogger(config.logLevel ?? undefined, config.logCreator ?? undefined);
    const state: State = { config: { ...config }, logger, listeners: new Set() };
    Object.defineProperty(this, STATE, { value: state });
  }

  /** Creates a producer. Call its `connect` before sending. */
  producer(options: ProducerConfig = {}): Producer {
    const { config, logger, listeners } = stateOf(this);
    const producer = createProducer(config, options, logger, (groupId, offsets) => {
      for (const listener of listeners) listener(groupId, offsets);
    });
    return detectInstrumentation<Producer>(producer, this.producer, 'sendBatch');
  }

  /** Creates a consumer. Call its `connect`, `subscribe` and `run`. */
  consumer(options: ConsumerConfig): Consumer {
    const { config, logger, listeners } = stateOf(this);
    const consumer = createConsumer(config, { ...options }, logger, listeners);
    return detectInstrumentation<Consumer>(consumer, this.consumer, 'run');
  }

  /** Creates an admin client. */
  admin(options: AdminConfig = {}): Admin {
    const { config, logger } = stateOf(this);
    return createAdmin(config, options, logger);
  }

  /** Returns the root logger. */
  logger(): Logger {
    return stateOf(this).logger;
  }
}
