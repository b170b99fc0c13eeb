/** The read_committed consumers, the offset checker, and the final check of a transactional simulation. */
import { Admin } from '../../../src/client/admin/admin.ts';
import { Consumer } from '../../../src/client/consumer/consumer.ts';
import type { ConsumerRecord } from '../../../src/client/consumer/record.ts';
import { listOffsets, OffsetSpec, partitionKey, type TopicPartition } from '../../../src/client/offsets.ts';
import { Producer } from '../../../src/client/producer/producer.ts';
import { KafkaError } from '../../../src/protocol/kafka-error.ts';
import { clusterClient } from '../client.ts';
import type { PartitionEnd, StoredRecord } from '../ledger.ts';
import { type ClientContext, COPIERS, COPIES, LATEST, partitionsOf, TRANSFERS } from './shared-state.ts';

const TOPIC_EXISTS = 36;
/** Enough time for the cleaner to compact everything. */
const CLEANING_MS = 10_000;

export class Onlookers {
  readonly #options: ClientContext;
  isChecked = false;
  /** The final end offsets of the uncompacted topics. */
  ends: readonly PartitionEnd[] = [];

  constructor(options: ClientContext) {
    this.#options = options;
  }

  /** Resolves when the topics exist. */
  async start(): Promise<void> {
    await this.#makeTopics();
    this.#keep('committed reader', () => this.#read());
    this.#keep('copied offsets', () => this.#askOffsets());
    this.#keep('latest writer', () => this.#writeLatest());
    this.#keep('latest reader', () => this.#readLatest());
  }

  #keep(what: string, run: () => Promise<void>): void {
    run().catch((error: unknown) => {
      this.#options.shared.fail(`${what} ended: ${error instanceof Error ? error.stack : String(error)}`);
    });
  }

  async #makeTopics(): Promise<void> {
    const { random, pause } = this.#options;
    const { partitions, replicationFactor, topicConfigs } = this.#options.shared;
    const admin = new Admin(clusterClient(this.#options, 'topics'));
    const latest = {
      'cleanup.policy': 'compact',
      'segment.ms': '1000',
      'min.cleanable.dirty.ratio': String(random.pick([0.01, 0.5])),
      'delete.retention.ms': String(random.pick([0, 3_000, 86_400_000])),
    };
    const topics = [COPIES, TRANSFERS, LATEST].map((name) => {
      return {
        name,
        partitions,
        replicationFactor,
        configs: name === LATEST ? latest : { 'segment.ms': '10000', ...topicConfigs },
      };
    });
    for (;;) {
      const outcome = await admin.createTopics(topics).catch(() => null);
      if (topics.every(({ name }) => [null, TOPIC_EXISTS].includes(codeOf(outcome?.get(name))))) return;
      await pause(200);
    }
  }

  async #read(): Promise<void> {
    const { shared } = this.#options;
    const consumer = this.#committedReader([COPIES, TRANSFERS]);
    while (!shared.isFinished) {
      for (const { topic, partition, offset, value } of await this.#poll(consumer)) {
        shared.ledger.consumed(partitionKey(topic, partition), offset, String(value));
      }
    }
    await consumer.close({ timeoutMs: 1_000 });
  }

  #committedReader(topics: readonly string[]): Consumer {
    const { random, shared } = this.#options;
    const consumer = new Consumer(clusterClient(this.#options, 'committed'), {
      autoCommit: false,
      offsetReset: 'earliest',
      readCommitted: true,
      fetchMaxWaitMs: random.pick([50, 500]),
      maxPollRecords: random.pick([10, 500]),
    });
    consumer.assign(topics.flatMap((topic) => partitionsOf(topic, shared)));
    return consumer;
  }

  async #poll(consumer: Consumer): Promise<readonly ConsumerRecord[]> {
    try {
      return await consumer.poll(500);
    } catch (error) {
      if (!(error instanceof KafkaError)) throw error;
      await this.#options.pause(50);
      return [];
    }
  }

  async #askOffsets(): Promise<void> {
    const { random, shared, pause } = this.#options;
    const admin = new Admin(clusterClient(this.#options, 'copied'));
    while (!shared.isFinished) {
      await pause(random.between(50, 1_500));
      const known = partitionsOf(shared.input, shared).map(({ partition }) =>
        shared.ledger.acknowledgedOffset(partition),
      );
      const isStable = random.chance(0.5);
      const response = await admin.groupOffsets(COPIERS, { requireStable: isStable }).catch(() => null);
      if (response === null) continue;
      for (const [partition, atLeast] of known.entries()) {
        const told = response.get(partitionKey(shared.input, partition))?.offset ?? -1;
        // A commit is acknowledged before its offsets apply, and a deposed coordinator may return stale offsets.
        shared.ledger.checkCommittedOffset(partition, told, isStable && shared.replicationFactor === 1 ? atLeast : -1);
      }
    }
  }

  /** Sends non-transactional writes alongside the transactional ones. */
  async #writeLatest(): Promise<void> {
    const { random, shared, pause } = this.#options;
    const { latest } = shared;
    const producer = new Producer<string, string>(clusterClient(this.#options, 'latest'), {
      maxBlockMs: 120_000,
      deliveryTimeoutMs: 120_000,
      requestTimeoutMs: 1_500,
    });
    for (let number = 0; !shared.isStopped; number++) {
      const partition = random.int(shared.partitions);
      const key = `k${random.int(6)}`;
      const value = random.chance(0.1) ? null : `plain-${number}`;
      const write = { partition, key, value };
      latest.sending(write);
      const sent = producer.send({ topic: LATEST, ...write });
      // A write with an unknown outcome may still be in the log.
      const done = sent.then(({ offset }) => latest.acknowledged(write, offset)).catch(() => {});
      if (random.chance(0.3)) await done;
      await pause(random.between(10, 300));
    }
    await producer.close({ timeoutMs: 60_000 });
  }

  async #readLatest(): Promise<void> {
    const { random, shared, pause } = this.#options;
    while (!shared.isStopped) {
      await pause(random.between(2_000, 8_000));
      await this.#checkLatest();
    }
  }

  async #checkLatest(): Promise<void> {
    const { shared } = this.#options;
    const expected = shared.latest.expected();
    const { content, ends } = await this.#readAll([LATEST]);
    shared.latest.left = 0;
    for (const { topic, partition } of partitionsOf(LATEST, shared)) {
      const records = content.get(partitionKey(topic, partition)) ?? [];
      shared.latest.left += records.length;
      const keyed = records.map(({ offset, key, value }) => {
        return { offset, key: String(key), value: value === null ? null : String(value) };
      });
      const end = ends.get(partitionKey(topic, partition)) ?? 0;
      shared.latest.check({ partition, records: keyed, end }, expected);
    }
  }

  /** Up to the last stable offset as it is now. */
  async #readAll(topics: readonly string[]) {
    const { shared } = this.#options;
    const all = topics.flatMap((topic) => partitionsOf(topic, shared));
    const ends = await this.#ends(all, true);
    const consumer = this.#committedReader(topics);
    const content = new Map<string, ConsumerRecord[]>(all.map((one) => [keyOf(one), []]));
    const isThere = async () => {
      for (const one of all) {
        if ((await consumer.position(one.topic, one.partition)) < (ends.get(keyOf(one)) ?? 0)) return false;
      }
      return true;
    };
    while (!(await isThere().catch(() => false))) {
      for (const record of await this.#poll(consumer)) content.get(keyOf(record))?.push(record);
    }
    await consumer.close({ timeoutMs: 1_000 });
    return { content, ends };
  }

  async #ends(wanted: readonly TopicPartition[], readCommitted: boolean): Promise<ReadonlyMap<string, number>> {
    const queries = wanted.map((one) => ({ ...one, timestamp: OffsetSpec.latest }));
    const cluster = clusterClient(this.#options, 'ends');
    for (;;) {
      const responses = await listOffsets(cluster, queries, { readCommitted }).catch(() => null);
      if (responses !== null && [...responses.values()].every(({ errorCode }) => errorCode === 0)) {
        cluster.close();
        return new Map([...responses].map(([key, { offset }]) => [key, offset]));
      }
      await this.#options.pause(100);
    }
  }

  /** Starts the final check after the writers have stopped. `input` holds the records to copy, by partition. */
  check(input: ReadonlyMap<number, readonly StoredRecord[]>): void {
    this.#keep('the last look at transactions', async () => {
      const { shared, pause } = this.#options;
      shared.latest.isWritten = false;
      const committed = await this.#allCopied(input);
      shared.isFinished = true;
      const topics = [COPIES, TRANSFERS];
      await this.#allEnded([...topics, LATEST]);
      const { content: found, ends } = await this.#readAll(topics);
      this.ends = topics.flatMap((topic) => {
        return partitionsOf(topic, shared).map((one) => ({ ...one, end: ends.get(keyOf(one)) ?? 0 }));
      });
      const content = new Map([...found].map(([key, records]) => [key, records.map(stored)]));
      shared.ledger.checkContent(content);
      for (const [partition, records] of input) {
        const copies = content.get(partitionKey(COPIES, partition)) ?? [];
        const offsets = records.map(({ offset }) => offset);
        shared.ledger.checkCopies(partition, offsets, copies, committed.get(partition) ?? 0);
      }
      await this.#checkLatest();
      await pause(CLEANING_MS);
      await this.#checkLatest();
      this.isChecked = true;
    });
  }

  /** Waits until the group has reached the end of each input partition, and returns its offsets. */
  async #allCopied(input: ReadonlyMap<number, readonly StoredRecord[]>): Promise<ReadonlyMap<number, number>> {
    const { shared, pause } = this.#options;
    const admin = new Admin(clusterClient(this.#options, 'copied'));
    for (;;) {
      const response = await admin.groupOffsets(COPIERS, { requireStable: true }).catch(() => null);
      const committed = new Map(
        [...input.keys()].map((partition) => [partition, response?.get(`${shared.input}-${partition}`)?.offset ?? 0]),
      );
      const isAll = [...input].every(([partition, records]) => {
        return (committed.get(partition) ?? 0) > (records.at(-1)?.offset ?? -1);
      });
      if (isAll) return committed;
      await pause(100);
    }
  }

  /** No transaction is open any more: everything is stable. */
  async #allEnded(topics: readonly string[]): Promise<void> {
    const all = topics.flatMap((topic) => partitionsOf(topic, this.#options.shared));
    for (;;) {
      const stable = await this.#ends(all, true);
      const ends = await this.#ends(all, false);
      if ([...ends].every(([key, end]) => stable.get(key) === end)) return;
      await this.#options.pause(200);
    }
  }
}

function codeOf(error: KafkaError | null | undefined): number | null {
  return error === undefined ? -1 : (error?.code ?? null);
}

function keyOf({ topic, partition }: TopicPartition): string {
  return partitionKey(topic, partition);
}

function stored({ offset, value }: ConsumerRecord): StoredRecord {
  return { offset, value: String(value) };
}
