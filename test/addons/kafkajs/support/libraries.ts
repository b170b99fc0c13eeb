/** Both libraries under one type, and helpers that work with either. */
import original from 'kafkajs';
import { onTestFinished } from 'vitest';
import * as kts from '../../../../src/entry/kafkajs.ts';

export type Library = typeof kts;
export const KAFKAJS = original as unknown as Library;
export const KTS: Library = kts;

/** Broker settings that keep group and transaction tests fast. */
export const QUICK_BROKER = {
  'group.initial.rebalance.delay.ms': 0,
  'group.min.session.timeout.ms': 100,
  'offsets.topic.num.partitions': 1,
  'transaction.state.log.num.partitions': 1,
  'group.consumer.min.heartbeat.interval.ms': 100,
  'group.consumer.heartbeat.interval.ms': 100,
};

/** A client whose producers, consumers and admin client are disconnected when the test ends. */
export class Clients {
  readonly library: Library;
  readonly kafka: kts.Kafka;
  readonly #address: string;

  constructor(library: Library, address: string, config: Partial<kts.KafkaConfig> = {}) {
    this.library = library;
    this.#address = address;
    const retry = { initialRetryTime: 50, maxRetryTime: 500, retries: 30 };
    this.kafka = new library.Kafka({ brokers: [address], logLevel: 0, connectionTimeout: 30_000, retry, ...config });
  }

  producer(config: kts.ProducerConfig = {}): Promise<kts.Producer> {
    return connected(
      this.kafka.producer({ createPartitioner: this.library.Partitioners.DefaultPartitioner, ...config }),
    );
  }

  admin(): Promise<kts.Admin> {
    return connected(this.kafka.admin());
  }

  /** Returns a consumer that has subscribed to the topic from its beginning. */
  async consumer(topic: string, config: Partial<kts.ConsumerConfig> = {}): Promise<kts.Consumer> {
    const consumer = await connected(
      this.kafka.consumer({ groupId: topic, maxWaitTimeInMs: 100, heartbeatInterval: 100, ...config }),
    );
    await consumer.subscribe({ topics: [topic], fromBeginning: true });
    return consumer;
  }

  async createTopic(topic: string, numPartitions = 1): Promise<void> {
    // kafkajs's own `createTopics` sometimes throws although it worked.
    const admin = await new Clients(KTS, this.#address).admin();
    await admin.createTopics({ topics: [{ topic, numPartitions }] });
  }

  /** Reads a topic's first messages with a new group, ordered by partition and offset. */
  async read(topic: string, count: number): Promise<kts.EachMessagePayload[]> {
    const consumer = await this.consumer(topic, { groupId: `${topic}-reader` });
    const seen = new Collected<kts.EachMessagePayload>();
    await consumer.run({ eachMessage: async (payload) => seen.add(payload) });
    return (await seen.atLeast(count)).toSorted((a, b) => a.partition - b.partition);
  }
}

async function connected<T extends Pick<kts.Admin, 'connect' | 'disconnect'>>(client: T): Promise<T> {
  onTestFinished(() => client.disconnect());
  await client.connect();
  return client;
}

/** A list that a test can wait for. */
export class Collected<T> {
  readonly items: T[] = [];
  #changed = Promise.withResolvers<void>();

  add(item: T): void {
    this.items.push(item);
    this.#changed.resolve();
    this.#changed = Promise.withResolvers();
  }

  async until(isComplete: (items: readonly T[]) => unknown): Promise<T[]> {
    while (!isComplete(this.items)) await this.#changed.promise;
    return this.items;
  }

  atLeast(count: number): Promise<T[]> {
    return this.until((items) => items.length >= count);
  }
}

export const numbered = (count: number, partitions = 1): kts.Message[] =>
  Array.from({ length: count }, (_, index) => ({ value: String(index), partition: index % partitions }));
