/**
 * The state of a connected producer. kafkajs sets `acks` and `timeout` per send, whereas the client sets them per
 * producer, so a session has one of the client's producers for each combination in use, and one for transactions.
 */
import type { ClusterClient } from '../../../client/cluster/cluster-client.ts';
import { Producer } from '../../../client/producer/producer.ts';
import type { ProducerSettings } from '../../../client/producer/settings.ts';
import { waitAtMost } from '../../../client/wait-at-most.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import { KafkaError } from '../../../protocol/kafka-error.ts';
import type { Connection } from '../connection/connection.ts';
import type { PartitionerArgs, ProducerConfig, RecordMetadata, SendOptions, TopicMessages } from '../types/producer.ts';
import { Dispatcher } from './dispatcher.ts';

/** kafkajs leaves the size limit to the broker. This is just below a broker's default limit for a request. */
const MAX_REQUEST_BYTES = 96 * 1024 * 1024;
/** How long `disconnect` waits for pending messages. */
const FLUSH_MS = 10_000;
/** The errors with which a broker denies a producer id. */
const NO_IDEMPOTENCE: ReadonlySet<number> = new Set([
  ErrorCode.CLUSTER_AUTHORIZATION_FAILED,
  ErrorCode.UNSUPPORTED_VERSION,
]);

export class ProducerSession {
  readonly dispatcher: Dispatcher;
  readonly #connection: Connection;
  readonly #cluster: ClusterClient;
  readonly #config: ProducerConfig;
  readonly #producers = new Map<string, Producer>();
  #mayBeIdempotent = true;
  #hasProducerId = false;

  constructor(
    connection: Connection,
    cluster: ClusterClient,
    config: ProducerConfig,
    partitioner: (args: PartitionerArgs) => number,
  ) {
    this.#connection = connection;
    this.#cluster = cluster;
    this.#config = config;
    this.dispatcher = new Dispatcher(connection, cluster, partitioner);
  }

  /**
   * A send may be split into several batches, which only idempotence keeps in order while they are in flight together.
   * It is therefore used even if the program has not asked for it, unless the broker denies it.
   */
  async send(sets: readonly TopicMessages[], options: SendOptions): Promise<RecordMetadata[]> {
    const acks = Number(options.acks ?? -1) as ProducerSettings['acks'];
    const idempotent = acks === -1 && this.#mayBeIdempotent;
    const limitMs = this.#connection.requestTimeoutMs;
    // Rounding to seconds bounds the number of producers.
    const requestTimeoutMs =
      acks === -1 && options.timeout ? Math.min(Math.ceil(options.timeout / 1_000) * 1_000, limitMs) : limitMs;
    const producer = this.#producer(`${acks} ${idempotent} ${requestTimeoutMs}`, {
      acks,
      idempotent,
      requestTimeoutMs,
    });
    const sent = this.dispatcher.send(producer, sets, options.compression ?? 0);
    // Waiting here keeps the messages in memory until they are acknowledged, so only the first sends do it.
    if (!idempotent || this.#hasProducerId || this.#config.idempotent) return sent;
    try {
      const results = await sent;
      if (results.length > 0) this.#hasProducerId = true;
      return results;
    } catch (error) {
      if (!(error instanceof KafkaError && NO_IDEMPOTENCE.has(error.code))) throw error;
      this.#mayBeIdempotent = false;
      return this.send(sets, options);
    }
  }

  /** Returns the transactional producer, ready for `beginTransaction`. */
  async transactional(): Promise<Producer> {
    const known = this.#producers.get('transactions');
    if (known !== undefined) return known;
    const { transactionalId, transactionTimeout: transactionTimeoutMs = 60_000 } = this.#config;
    const producer = this.#producer('transactions', { transactionalId, transactionTimeoutMs, idempotent: true });
    await producer.initTransactions().catch((error: Error) => {
      this.discardTransactional(error);
      throw error;
    });
    return producer;
  }

  /** Makes the next transaction start with a new producer, whose initialization resolves the previous transaction. */
  discardTransactional(error: Error): void {
    this.#producers.get('transactions')?.abort(error);
    this.#producers.delete('transactions');
  }

  async close(): Promise<void> {
    const deadline = this.#cluster.deadline(FLUSH_MS);
    await waitAtMost(this.#cluster.runtime.timers, FLUSH_MS, this.dispatcher.idle());
    await Promise.all([...this.#producers.values()].map((producer) => producer.close({ timeoutMs: deadline.leftMs })));
  }

  #producer(key: string, settings: Partial<ProducerSettings>): Producer {
    let producer = this.#producers.get(key);
    if (producer !== undefined) return producer;
    const { callTimeoutMs, requestTimeoutMs, allowAutoCreate, retry } = this.#connection;
    producer = new Producer(this.#cluster, {
      lingerMs: 0,
      batchBytes: 64 * 1024,
      maxRequestBytes: MAX_REQUEST_BYTES,
      bufferBytes: 2 * MAX_REQUEST_BYTES,
      maxInFlight: settings.idempotent ? 5 : 1,
      deliveryTimeoutMs: callTimeoutMs,
      maxBlockMs: callTimeoutMs,
      ...(retry.retries === 0 ? { retries: 0 } : {}),
      requestTimeoutMs,
      allowAutoCreate,
      ...settings,
    });
    this.#producers.set(key, producer);
    return producer;
  }
}
