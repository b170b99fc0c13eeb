/**
 * The client workload of a simulation: the real producer, a consumer group, and requests for end and committed offsets.
 */

import type { Seeded } from '../../src/base/seeded.ts';
import { Admin } from '../../src/client/admin/admin.ts';
import type { ClusterClient } from '../../src/client/cluster/cluster-client.ts';
import { Consumer } from '../../src/client/consumer/consumer.ts';
import { OffsetSpec } from '../../src/client/offsets.ts';
import { Producer } from '../../src/client/producer/producer.ts';
import { KafkaError } from '../../src/protocol/kafka-error.ts';
import { pause } from '../../src/runtime/scheduling/deadline.ts';
import type { SimProcess } from '../support/sim/sim-process.ts';
import { clusterClient } from './client.ts';
import type { Ledger, PartitionEnd, StoredRecord } from './ledger.ts';
import { GROUP, Member } from './member.ts';
import type { MembersLedger } from './members-ledger.ts';
import { Operations } from './operations.ts';
import type { Placement } from './watch.ts';

export interface LoadOptions {
  readonly process: SimProcess;
  readonly ledger: Ledger;
  readonly members: MembersLedger;
  readonly random: Seeded;
  readonly bootstrapServers: string;
  readonly topic: string;
  readonly partitions: number;
  readonly replicationFactor: number;
  readonly topicConfigs: Readonly<Record<string, string>>;
  /** The brokers among which replicas are moved. If empty, no admin operations run. */
  readonly administered: readonly number[];
  /** The log directories of each broker. */
  readonly directories: readonly string[];
  readonly joining: readonly number[];
  /** Returns the last committed replica assignment of a partition. */
  readonly placementOf: (partition: number) => Placement | undefined;
}

export class Load {
  readonly #options: LoadOptions;
  readonly #process: SimProcess;
  /** No more records are sent. */
  #stopped = false;
  /** All activity has ended. */
  #finished = false;
  readonly #unanswered = new Set<Promise<unknown>>();
  /** Whether production has stopped and every record has its outcome. */
  get settled(): boolean {
    return this.topicMade && this.#sending === 0;
  }

  #sending = 0;
  operations: Operations | null = null;
  topicMade = false;
  checked = false;
  /** The final end offsets. */
  ends: readonly PartitionEnd[] = [];
  /** By partition: every record. */
  content: ReadonlyMap<number, readonly StoredRecord[]> = new Map();
  #producers = 0;

  constructor(options: LoadOptions) {
    this.#options = options;
    this.#process = options.process;
  }

  start(producers: number, consumers: number): void {
    this.#keep('topic', () => this.#makeTopic(producers, consumers));
  }

  /** Starts to write to a topic whose records soon expire, so that retention rolls and deletes segments. */
  startExpiring(): void {
    this.#keep('expiring', () => this.#produceExpiring());
  }

  /** Starts only one more consumer in the group. */
  startReader(name: number): void {
    this.#keep('reader', () => this.#consume(name));
  }

  /** Stops producing and waits for the records in flight. */
  stopSending(): void {
    this.#stopped = true;
  }

  finish(): void {
    this.#finished = true;
  }

  /** Runs a loop. An unexpected error in it fails the run. */
  #keep(what: string, run: () => Promise<void>): void {
    run().catch((error: unknown) => {
      const text = error instanceof Error ? (error.stack ?? error.message) : String(error);
      this.#process.world.fail(`${what} ended: ${text}`);
    });
  }

  #cluster(name: string): ClusterClient {
    return clusterClient({ ...this.#options, runtime: this.#process.runtime }, name);
  }

  #pause(ms: number): Promise<void> {
    return pause(this.#process.runtime, ms);
  }

  async #makeTopic(producers: number, consumers: number): Promise<void> {
    const { topic, partitions, replicationFactor, topicConfigs } = this.#options;
    const admin = new Admin(this.#cluster('admin'));
    for (;;) {
      const outcome = await admin
        .createTopics([{ name: topic, partitions, replicationFactor, configs: topicConfigs }])
        .catch(() => null);
      const error = outcome?.get(topic);
      // The response to an earlier attempt may have been lost.
      if (outcome !== null && (error === null || error?.code === 36)) break;
      await this.#pause(200);
    }
    this.topicMade = true;
    this.#sending = producers;
    for (let i = 0; i < producers; i++) this.#keep('producer', () => this.#produce());
    for (let i = 0; i < consumers; i++) this.#keep('consumer', () => this.#consume(i));
    if (this.#options.administered.length > 0) this.#keep('operations', () => this.#operate());
    this.#keep('ends', () => this.#askEnds());
    this.#keep('offsets', () => this.#askOffsets());
  }

  async #produce(): Promise<void> {
    const { random, topic, partitions, ledger } = this.#options;
    const name = `p${this.#producers++}`;
    const numbers = new Map<number, number>();
    const patient = random.chance(0.7);
    const producer = new Producer<string, string>(this.#cluster(name), {
      lingerMs: random.pick([0, 0, 5, 20]),
      batchBytes: random.pick([500, 4_000, 65_536]),
      compression: random.int(5),
      maxInFlight: 1 + random.int(5),
      requestTimeoutMs: random.pick([1_500, 3_000]),
      deliveryTimeoutMs: patient ? 120_000 : random.pick([4_000, 8_000]),
      maxBlockMs: 120_000,
    });
    while (!this.#stopped) {
      for (let burst = 1 + random.int(5); burst > 0; burst--) {
        const partition = random.int(partitions);
        const number = numbers.get(partition) ?? 0;
        numbers.set(partition, number + 1);
        const value = `${name}:${partition}:${number}:${'x'.repeat(random.pick([0, 10, 300, 2_000]))}`;
        ledger.sent++;
        const sent = producer.send({ topic, partition, key: null, value }).then(
          ({ offset }) => ledger.acknowledged(topic, partition, offset, value),
          (error: unknown) => {
            ledger.refused++;
            this.#process.world.say(this.#process, () => `refused ${value.slice(0, 20)}: ${String(error)}`);
          },
        );
        this.#unanswered.add(sent);
        sent.finally(() => this.#unanswered.delete(sent));
      }
      await this.#pause(random.between(5, 150));
    }
    while (this.#unanswered.size > 0) await Promise.all([...this.#unanswered]);
    await producer.close({ timeoutMs: 1_000 });
    this.#sending--;
  }

  /** The records are not checked, but the logs must keep their invariants and their replicas must get back in sync. */
  async #produceExpiring(): Promise<void> {
    const { random, replicationFactor } = this.#options;
    const topic = 'expiring';
    const configs = { 'segment.ms': '300', 'retention.ms': '800', 'file.delete.delay.ms': '200' };
    const admin = new Admin(this.#cluster(topic));
    const create = () => admin.createTopics([{ name: topic, partitions: 1, replicationFactor, configs }]);
    while (!this.#stopped) {
      const error = (await create().catch(() => null))?.get(topic);
      if (error === null || error?.code === 36) break;
      await this.#pause(200);
    }
    const producer = new Producer<string, string>(this.#cluster(topic), {});
    while (!this.#stopped) {
      await producer.send({ topic, key: null, value: 'x' }).catch(() => {});
      await this.#pause(random.pick([50, 50, 200, 200, 2_000]));
    }
  }

  #consume(index: number): Promise<void> {
    return new Member(this.#options, `c${index}`).run(() => this.#finished);
  }

  async #operate(): Promise<void> {
    const { random, topic, partitions, replicationFactor, administered: brokers } = this.#options;
    const cluster = this.#cluster('operator');
    this.operations = new Operations({
      admin: new Admin(cluster),
      cluster,
      joining: this.#options.joining,
      say: (line) => this.#process.world.say(this.#process, () => line),
      random: random.fork('operations'),
      topic,
      partitions,
      brokers,
      directories: this.#options.directories,
      replicationFactor,
      pause: async (ms) => {
        await this.#pause(ms);
        return !this.#stopped;
      },
    });
    await this.operations.run();
  }

  /** The end that clients see never goes back. */
  async #askEnds(): Promise<void> {
    const { random, topic, ledger } = this.#options;
    const admin = new Admin(this.#cluster('ends'));
    while (!this.#finished) {
      await this.#pause(random.between(50, 500));
      const wanted = this.#all().map((one) => ({ ...one, timestamp: OffsetSpec.latest }));
      const known = wanted.map(({ partition }) => ledger.endBefore(topic, partition));
      const responses = await admin.listOffsets(wanted).catch(() => null);
      if (responses === null) continue;
      for (const { partition, errorCode, offset } of responses.values()) {
        if (errorCode === 0) ledger.checkEndOffset(topic, partition, offset, known[partition] ?? 0);
      }
    }
  }

  /** An acknowledged commit is never taken back. */
  async #askOffsets(): Promise<void> {
    const { random, topic, ledger, partitions } = this.#options;
    const admin = new Admin(this.#cluster('offsets'));
    while (!this.#finished) {
      await this.#pause(random.between(50, 800));
      const known = Array.from({ length: partitions }, (_, partition) => ledger.committed(topic, partition));
      const answer = await admin.groupOffsets(GROUP).catch(() => null);
      if (answer === null) continue;
      for (const [partition, atLeast] of known.entries()) {
        const told = [...answer.values()].find((one) => one.topic === topic && one.partition === partition);
        if (told === undefined) ledger.checkCommittedOffset(topic, partition, -1, atLeast);
        else ledger.checkCommittedOffset(topic, partition, told.offset, atLeast);
      }
    }
  }

  /** Reads every partition completely, compares it with the ledger, and then sets `checked`. */
  check(): void {
    this.#keep('the last reading', async () => {
      const { topic, ledger } = this.#options;
      await this.#writeLastRecords();
      const cluster = this.#cluster('check');
      const admin = new Admin(cluster);
      let ends: ReadonlyMap<
        string,
        { readonly partition: number; readonly offset: number; readonly errorCode: number }
      >;
      for (;;) {
        const wanted = this.#all().map((one) => ({ ...one, timestamp: OffsetSpec.latest }));
        const responses = await admin.listOffsets(wanted).catch(() => null);
        // A broker that was isolated until now may still believe that it is the leader.
        const isKnown = (one: { readonly partition: number; readonly errorCode: number; readonly offset: number }) =>
          one.errorCode === 0 && one.offset >= ledger.knownEnd(topic, one.partition);
        if (responses !== null && [...responses.values()].every(isKnown)) {
          ends = responses;
          break;
        }
        await this.#pause(100);
      }
      this.content = await this.#readAll(ends);
      for (const [partition, records] of this.content) ledger.checkContent(topic, partition, records);
      while (!this.#caughtUp(ends)) await this.#pause(50);
      this.#checkGroup();
      while (!(await this.#isHealthy(admin))) await this.#pause(100);
      while (!(await this.#hasCommits(admin))) await this.#pause(100);
      this.ends = [...ends.values()].map(({ partition, offset: end }) => ({ topic, partition, end }));
      this.checked = true;
    });
  }

  /**
   * A record whose producer has given up may still be in the leader's log, above the high watermark. An acknowledged record
   * after it makes the end offset final.
   */
  async #writeLastRecords(): Promise<void> {
    const { ledger } = this.#options;
    const options = { requestTimeoutMs: 1_500, deliveryTimeoutMs: 120_000, maxBlockMs: 120_000 };
    const producer = new Producer<string, string>(this.#cluster('last'), options);
    const writes = this.#all().map(async ({ topic, partition }) => {
      const value = `last:${partition}:0:`;
      ledger.sent++;
      const { offset } = await producer.send({ topic, partition, key: null, value });
      ledger.acknowledged(topic, partition, offset, value);
    });
    await Promise.all(writes);
    await producer.close({ timeoutMs: 1_000 });
  }

  /** The coordinator knows every commit that was acknowledged. */
  async #hasCommits(admin: Admin): Promise<boolean> {
    const { topic, ledger } = this.#options;
    const answer = await admin.groupOffsets(GROUP).catch(() => null);
    if (answer === null) return false;
    const told = new Map(
      [...answer.values()].filter((one) => one.topic === topic).map((one) => [one.partition, one.offset]),
    );
    return this.#all().every(({ partition }) => (told.get(partition) ?? -1) >= ledger.committed(topic, partition));
  }

  /**
   * Whether every partition has a leader and all replicas are in sync. A recently isolated broker can return stale
   * metadata, as in Kafka, so it is asked again until it has caught up.
   */
  async #isHealthy(admin: Admin): Promise<boolean> {
    const { topic, placementOf } = this.#options;
    const found = (await admin.describeTopics([topic]).catch(() => null))?.get(topic);
    if (found === undefined || found instanceof KafkaError) return false;
    return found.partitions.every(({ partition, leader, replicas, isr }) => {
      const committed = placementOf(partition);
      const isCurrent = String(replicas) === String(committed?.replicas) && String(isr) === String(committed?.isr);
      return isCurrent && leader >= 0 && isr.length === replicas.length;
    });
  }

  /** The group has read everything too. */
  #caughtUp(ends: ReadonlyMap<string, { readonly partition: number; readonly offset: number }>): boolean {
    const { topic, ledger } = this.#options;
    return [...ends.values()].every(({ partition, offset }) => ledger.consumedEnd(topic, partition) >= offset);
  }

  /** Checks that the group's members together have skipped no record. */
  #checkGroup(): void {
    const { topic, members } = this.#options;
    for (const [partition, records] of this.content) {
      const offsets = records.map(({ offset }) => offset);
      const skipped = members.skipped(partition, offsets);
      if (skipped !== undefined)
        this.#process.world.fail(`no member of the group was given ${topic}-${partition} at ${skipped}`);
    }
  }

  async #readAll(ends: ReadonlyMap<string, { readonly partition: number; readonly offset: number }>) {
    const { topic } = this.#options;
    const consumer = new Consumer(this.#cluster('check'), { autoCommit: false, offsetReset: 'earliest' });
    consumer.assign(this.#all());
    const content = new Map<number, { offset: number; value: string }[]>(
      this.#all().map(({ partition }) => [partition, []]),
    );
    const atEnd = () =>
      [...ends.values()].every(({ partition, offset }) => {
        const last = content.get(partition)?.at(-1)?.offset ?? -1;
        return last + 1 >= offset;
      });
    while (!atEnd()) {
      const records = await consumer.poll(200).catch((error: unknown) => {
        if (error instanceof KafkaError) return this.#pause(50).then(() => []);
        throw error;
      });
      for (const { partition, offset, value } of records) {
        if (offset < (ends.get(`${topic}-${partition}`)?.offset ?? Number.POSITIVE_INFINITY)) {
          content.get(partition)?.push({ offset, value: (value as Buffer).toString() });
        }
      }
    }
    await consumer.close({ timeoutMs: 1_000 });
    return content;
  }

  #all() {
    const { topic, partitions } = this.#options;
    return Array.from({ length: partitions }, (_, partition) => ({ topic, partition }));
  }
}
