/** The library's `Client`: it owns the connections to one cluster, and closes everything that it has created. */

import { throwFirstError } from '../base/throw-first.ts';
import { KafkaError } from '../protocol/kafka-error.ts';
import { Admin } from './admin/admin.ts';
import { ResourceType } from './admin/configs.ts';
import type { ListedTopic, NewTopic, TopicDescription } from './admin/topics.ts';
import type { ClusterClient } from './cluster/cluster-client.ts';
import { waitForTopics } from './cluster/wait-for-topics.ts';
import { Consumer } from './consumer/consumer.ts';
import { NewPartitions } from './consumer/new-partitions.ts';
import { LIBRARY_DEFAULTS } from './consumer/settings.ts';
import type { ClientMetrics } from './events/metrics.ts';
import { type ClientProperties, newCluster, readProperties } from './from-properties.ts';
import { type ConnectOptions, connectConfigOf } from './options/connect-options.ts';
import { type ConsumerOptions, checkConsumer, consumerSettingsOf } from './options/consumer-options.ts';
import type {
  Decoded,
  InferredWorkerOptions,
  NeedsDeserializers,
  NeedsGroupId,
  NoState,
  Reflected,
  WithValidators,
} from './options/inferred-types.ts';
import {
  type AnyProducerOptions,
  checkProducer,
  type ProducerOptions,
  producerSettingsOf,
} from './options/producer-options.ts';
import {
  checkShareConsumer,
  type ShareConsumerOptions,
  shareConsumerSettingsOf,
} from './options/share-consumer-options.ts';
import { type AnyWorkerOptions, type WorkerOptions, workerConfigOf } from './options/worker-options.ts';
import { Producer } from './producer/producer.ts';
import type { Data } from './producer/record.ts';
import { ShareConsumer } from './share-consumer/share-consumer.ts';
import { Table, type TableOptions } from './state/table.ts';
import type { StateDeclarations, StateSnapshot } from './state/types.ts';
import { Worker } from './worker/worker.ts';

/** Operations of IncrementalAlterConfigs. */
const SET = 0 as const;
const DELETE = 1 as const;

interface Closing {
  readonly timeoutMs?: number;
}

/**
 * A set of connections to one cluster, shared by the producers, consumers and admin client that it creates. Get one
 * from `connect`.
 */
export class Client implements AsyncDisposable {
  readonly #cluster: ClusterClient;
  readonly #open = new Set<{ close(options?: Closing): Promise<void> }>();
  readonly #admin: Admin;

  constructor(options?: ConnectOptions);
  /** @internal For `kts/plugin`: Java's properties, which override the options. */
  constructor(options: ConnectOptions, java: { properties: ClientProperties; warn: (line: string) => void });
  constructor(options: ConnectOptions = {}, java?: { properties: ClientProperties; warn: (line: string) => void }) {
    const { settings, logger, tracing } = connectConfigOf(options);
    const overrides = java && readProperties('admin', java.properties, java.warn).settings;
    this.#cluster = newCluster({ settings: { ...settings, ...overrides }, logger, tracing }, true);
    this.#admin = new Admin(this.#cluster);
  }

  /** The admin client, which shares this client's connections. */
  get admin(): Admin {
    return this.#admin;
  }

  /** The counters of this client and its producers and consumers, and the lag of its consumers. */
  get metrics(): ClientMetrics {
    return this.#cluster.reporter.metrics;
  }

  /** Creates topics and waits until they can be used. Rejects with the first error. */
  async createTopics(topics: readonly NewTopic[]): Promise<void> {
    throwFirstError((await this.#admin.createTopics(topics)).values());
    await waitForTopics(
      this.#cluster,
      topics.map(({ name }) => name),
    );
  }

  /** Deletes topics. Rejects with the first error. */
  async deleteTopics(names: readonly string[]): Promise<void> {
    throwFirstError((await this.#admin.deleteTopics(names)).values());
  }

  /** Lists all topics, including internal ones. */
  listTopics(): Promise<ListedTopic[]> {
    return this.#admin.listTopics();
  }

  /** Describes topics in the given order. Rejects if a topic does not exist. */
  async describeTopics(names: readonly string[]): Promise<TopicDescription[]> {
    const found = await this.#admin.describeTopics(names);
    return [...found.values()].map((topic) => {
      if (topic instanceof KafkaError) throw topic;
      return topic;
    });
  }

  /** Sets topic configs; null resets a config to its default. Other configs are unchanged. */
  async alterTopicConfigs(topic: string, configs: Readonly<Record<string, string | null>>): Promise<void> {
    const resource = { type: ResourceType.topic, name: topic };
    const changes = Object.entries(configs).map(([name, value]) => ({
      resource,
      name,
      operation: value === null ? DELETE : SET,
      value,
    }));
    await this.#admin.alterConfigs(changes);
  }

  /**
   * Creates a producer, which by default is idempotent and waits for all in-sync replicas. Keys and values other than
   * strings and bytes need a serializer.
   */
  producer<K extends Data = Data, V extends Data = Data>(): Producer<K, V>;
  producer<K = Data, V = Data>(options: ProducerOptions<K, V>): Producer<K, V>;
  producer<K, V>(options: AnyProducerOptions<K, V> = {}): Producer<K, V> {
    const settings = checkProducer(producerSettingsOf(options));
    const producer: Producer<K, V> = new Producer<K, V>(this.#cluster, settings, () => {
      this.#open.delete(producer);
    });
    this.#open.add(producer);
    return producer;
  }

  /**
   * Creates a consumer. With a `groupId` it can `subscribe`; otherwise use `assign`. Keys and values are Buffers unless
   * deserializers are set.
   */
  consumer<K extends Uint8Array = Buffer, V extends Uint8Array = Buffer>(): Consumer<K, V>;
  consumer<K = Buffer, V = Buffer, KS = never, VS = never>(
    options: WithValidators<ConsumerOptions, K, V, KS, VS> & NeedsDeserializers<K, V>,
  ): Consumer<Decoded<K, KS>, Decoded<V, VS>>;
  consumer<K = Buffer, V = Buffer>(options: ConsumerOptions<K, V>): Consumer<K, V>;
  consumer<K, V>(options: object = {}): Consumer<K, V> {
    const settings = checkConsumer({ ...LIBRARY_DEFAULTS, ...consumerSettingsOf(options) });
    const consumer: Consumer<K, V> = new Consumer<K, V>(this.#cluster, settings, () => {
      this.#open.delete(consumer);
    });
    const { groupId, exclusive, offsetReset } = settings;
    if (groupId !== undefined && !exclusive && offsetReset === undefined)
      consumer.newPartitions = new NewPartitions(consumer);
    this.#open.add(consumer);
    return consumer;
  }

  /**
   * Starts a worker, which calls a handler for each record of a group: concurrently, in order for each key, and with
   * retries and dead letters. It can keep state, timers and windows for each key.
   */
  worker<
    K = Buffer,
    V = Buffer,
    KS = never,
    VS = never,
    Names extends keyof AnyWorkerOptions = 'groupId',
    S extends StateDeclarations = NoState,
  >(options: InferredWorkerOptions<K, V, KS, VS, S> & NeedsGroupId<Names>): Worker<StateSnapshot<NoInfer<S>>>;
  worker<K, V, Use = never>(...args: Reflected<Use, [options: WorkerOptions<K, V>]>): Worker;
  worker(options: object): Worker {
    const worker: Worker = new Worker(this.#cluster, workerConfigOf(options as AnyWorkerOptions), () => {
      this.#open.delete(worker);
    });
    this.#open.add(worker);
    return worker;
  }

  /** Loads a compacted topic into memory, and keeps it up to date. Resolves when the table has all existing records. */
  async table<K = string, V = Buffer>(options: TableOptions<K, V>): Promise<Table<K, NonNullable<V>>> {
    const table: Table<K, V> = new Table(this.#cluster, options, () => {
      this.#open.delete(table);
    });
    this.#open.add(table);
    await table.load();
    return table as Table<K, NonNullable<V>>;
  }

  /**
   * Creates a share group consumer. The members of a share group share the records of a partition. Requires kts or
   * Apache Kafka 4.1 or later.
   */
  shareConsumer<K = Buffer, V = Buffer, KS = never, VS = never>(
    options: WithValidators<ShareConsumerOptions, K, V, KS, VS> & NeedsDeserializers<K, V>,
  ): ShareConsumer<Decoded<K, KS>, Decoded<V, VS>>;
  shareConsumer<K = Buffer, V = Buffer>(options: ShareConsumerOptions<K, V>): ShareConsumer<K, V>;
  shareConsumer<K, V>(options: object): ShareConsumer<K, V> {
    const settings = checkShareConsumer(shareConsumerSettingsOf(options));
    const consumer: ShareConsumer<K, V> = new ShareConsumer<K, V>(this.#cluster, settings, () => {
      this.#open.delete(consumer);
    });
    this.#open.add(consumer);
    return consumer;
  }

  /**
   * Closes the client's consumers and workers, then its producers, then its connections. Each of them may take
   * `timeoutMs` to finish its current work. Without `timeoutMs`, a consumer's slow record is not waited for, and the group
   * delivers it again.
   */
  async close(options: Closing = {}): Promise<void> {
    const all = [...this.#open];
    try {
      // Close consumers first, because a loop body may still produce for its current record.
      await Promise.allSettled(
        all.filter((resource) => !(resource instanceof Producer)).map((resource) => resource.close(options)),
      );
      // The connections are needed until the last producer has delivered its records, even if a consumer failed to
      // close.
      const outcomes = await Promise.allSettled(all.map((resource) => resource.close(options)));
      for (const outcome of outcomes) if (outcome.status === 'rejected') throw outcome.reason;
    } finally {
      this.#cluster.close();
    }
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }
}

/** Creates a client. Connections are opened on first use. */
export function connect(options: ConnectOptions = {}): Client {
  return new Client(options);
}
