/** Runs one seed of a group of workers with state, under faults, and compares their committed output with the model's. */
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import type { Seeded } from '../../../src/base/seeded.ts';
import { tryOr } from '../../../src/base/try-or.ts';
import { createTopics } from '../../../src/client/admin/topics.ts';
import type { ClusterClient } from '../../../src/client/cluster/cluster-client.ts';
import { Consumer } from '../../../src/client/consumer/consumer.ts';
import { type WorkerConfig, workerConfigOf } from '../../../src/client/options/worker-options.ts';
import { Producer } from '../../../src/client/producer/producer.ts';
import type { SimProcess } from '../../support/sim/sim-process.ts';
import { type Trace, WORLD_OWNER, World } from '../../support/sim/world.ts';
import { WorkerGroup } from '../worker/group.ts';
import { expectedOutput, type Input, isBad, type Rules } from './model.ts';
import { serviceOptions } from './service.ts';

const PARTITIONS = [0, 1, 2];
const FAULTS_MS = 30_000;
const HEAL_MS = 300_000;
/** How long the topics are watched for duplicates once they are complete. */
const SETTLE_MS = 15_000;
const SESSION_MS = 6_000;
/** The order of records from two topics can vary, so none of them may be late. */
const ENDLESS_GRACE_MS = 1_000_000;

export interface StateSeedOptions {
  readonly trace?: Trace;
  /** Replaces the seed's choice. */
  readonly topics?: readonly string[];
}

function chooseRules(random: Seeded, isOrdered: boolean): Rules {
  return {
    sizeMs: 1_000,
    advanceMs: random.pick([1_000, 400]),
    gapMs: random.pick([100, 1_000]),
    graceMs: isOrdered ? random.pick([0, 500]) : ENDLESS_GRACE_MS,
    quietMs: isOrdered ? 700 : undefined,
  };
}

function chooseOptions(random: Seeded): object {
  return {
    ...random.pick([{}, { assignors: ['range'] }, { groupProtocol: 'consumer' }]),
    ordering: random.pick(['key', 'key', 'partition']),
    concurrency: random.pick([2, 8]),
    maxBufferedRecords: random.pick([16, 1_000]),
    maxBufferedBytes: random.pick([2_000, 1_000_000]),
    partitionMaxBytes: random.pick([300, 100_000]),
    drainTimeoutMs: random.pick([0, 2_000]),
    commitIntervalMs: random.pick([100, 500]),
  };
}

class Scenario {
  readonly #world: World;
  readonly #group: WorkerGroup;
  readonly #topics: readonly string[];
  readonly #rules: Rules;
  readonly #options: object;
  readonly #directory = fs.mkdtempSync(path.join(os.tmpdir(), 'kts-state-'));
  /** The directory of each host's latest process. */
  readonly #directories = new Map<string, string>();
  readonly #inputs: (Input | { timestamp: number })[][] = PARTITIONS.map(() => []);
  readonly #output: string[] = [];
  #freezesAtCommit = false;

  constructor(world: World, { topics }: StateSeedOptions) {
    const { random } = world;
    this.#world = world;
    this.#group = new WorkerGroup(world, (process) => this.#configOf(process));
    world.realDirectory = this.#directory;
    this.#topics = topics ?? random.pick([['in'], ['in', 'other']]);
    this.#rules = chooseRules(random, this.#topics.length === 1);
    this.#options = chooseOptions(random);
    world.say(WORLD_OWNER, () => JSON.stringify([this.#topics, this.#rules, this.#options]));
  }

  #configOf(process: SimProcess): WorkerConfig {
    const { name } = process.host;
    // The transaction then stays open until after the partitions have moved.
    const onAcknowledgement = (): void => {
      if (this.#freezesAtCommit) process.block(process.random.between(SESSION_MS, 3 * SESSION_MS));
      this.#freezesAtCommit = false;
    };
    const timeouts = { requestTimeoutMs: 2_000, deliveryTimeoutMs: 4_000, maxBlockMs: 4_000 };
    return workerConfigOf({
      groupId: 'g',
      topics: this.#topics,
      sessionTimeoutMs: SESSION_MS,
      heartbeatIntervalMs: 500,
      rebalanceTimeoutMs: 8_000,
      maxAttempts: Number.POSITIVE_INFINITY,
      backoffMs: 50,
      deadLetterTopic: 'dead',
      idleMs: Number.POSITIVE_INFINITY,
      transactionalId: process.random.chance(0.5) ? name : process.name,
      stateDirectory: name === 'a' ? undefined : this.#inheritDirectory(process),
      producer: { ...timeouts, transactionTimeoutMs: 15_000, interceptors: [{ onAcknowledgement }] },
      ...(serviceOptions(process, this.#rules) as object),
      ...this.#options,
    });
  }

  /** A dead process still has its real file open, so its successor gets a copy of what had reached the disk. */
  #inheritDirectory({ name, host }: SimProcess): string {
    const directory = path.join(this.#directory, name);
    const previous = this.#directories.get(host.name);
    if (previous === undefined) fs.mkdirSync(directory);
    else fs.cpSync(previous, directory, { recursive: true });
    this.#directories.set(host.name, directory);
    return directory;
  }

  async #read(cluster: ClusterClient): Promise<void> {
    const consumer = new Consumer(cluster, { readCommitted: true, offsetReset: 'earliest', allowAutoCreate: false });
    consumer.assign(
      ['out', 'dead', 'g-late'].flatMap((topic) => PARTITIONS.map((partition) => ({ topic, partition }))),
    );
    for (;;) {
      for (const { topic, value } of await consumer.poll(500).catch(() => [])) {
        const text = String(value);
        this.#output.push(topic === 'out' ? text : `${topic.replace('g-', '')} ${JSON.parse(text).id}`);
      }
    }
  }

  #produce(producer: Producer, startMs: number): void {
    const { random } = this.#world;
    const keys = random.pick([4, 30]);
    const unpaired: Input[] = [];
    let [id, timeMs] = [0, startMs];
    this.#group.every(400, 'produce', () => {
      for (let left = random.int(8); left > 0; left--) {
        const first = random.chance(0.5) ? unpaired.splice(random.int(unpaired.length + 1), 1)[0] : undefined;
        timeMs += 50 * random.int(3);
        const timestamp = timeMs - (random.chance(0.2) ? 50 * random.int(50) : 0);
        const input = { key: first?.key ?? `k${random.int(keys)}`, timestamp, id: ++id, pair: first?.pair ?? id };
        if (first === undefined) unpaired.push(input);
        const topic = this.#topics.at(first === undefined ? 0 : -1) as string;
        this.#send(producer, topic, Number(input.key.slice(1)) % PARTITIONS.length, input);
      }
    });
  }

  #send(producer: Producer, topic: string, partition: number, input: Input | { timestamp: number }): void {
    this.#inputs[partition]?.push(input);
    const record = { topic, partition, ...input, value: JSON.stringify(input) };
    producer.send(record).catch((error) => this.#world.fail(`${record.value}: ${error}`));
  }

  /** Runs without faults until the output has `count` of the matching lines. */
  #await(count: number, pattern = /./): void {
    const world = this.#world;
    const isDone = () => this.#output.filter((line) => pattern.test(line)).length >= count;
    for (const endMs = world.nowMs + HEAL_MS; !isDone() && world.nowMs < endMs && world.failure === null;) {
      this.#group.startWorkers();
      world.run(world.nowMs + 1_000);
    }
  }

  #compare(expected: readonly string[]): void {
    const surplus = new Map<string, number>();
    for (const line of this.#output) surplus.set(line, (surplus.get(line) ?? 0) + 1);
    for (const line of expected) surplus.set(line, (surplus.get(line) ?? 0) - 1);
    const counts = Map.groupBy(
      this.#output.filter((line) => line.startsWith('count')),
      (line) => line.split(' ')[1],
    );
    const misplaced = [...counts.values()].flatMap((lines) =>
      lines.filter((line, index) => !line.endsWith(` ${index + 1}`)),
    );
    const wrong = [...surplus].filter(([, count]) => count !== 0).map(([line, count]) => `${line} (${count})`);
    wrong.push(...misplaced.map((line) => `${line} (out of order)`));
    if (wrong.length > 0) this.#world.fail(`the output differs from the model's: ${wrong.slice(0, 10).join(', ')}`);
  }

  run() {
    const world = this.#world;
    const group = this.#group;
    const { replicationFactor } = group.cluster;
    const client = group.startBrokers();
    const topics = [...this.#topics, 'out', 'dead', 'g-late'].map((name) => ({
      name,
      partitions: PARTITIONS.length,
      replicationFactor,
    }));
    void createTopics(client, topics).then(() => this.#read(client));
    world.run(world.nowMs + 2_000);
    const producer = new Producer(client, { deliveryTimeoutMs: HEAL_MS, maxBlockMs: HEAL_MS });
    group.startWorkers();
    group.hasFaults = true;
    // Brokers forget a producer whose records are older than a day, and would then accept its retries twice.
    const startMs = client.runtime.clock.nowMs() - 2 * ENDLESS_GRACE_MS;
    this.#produce(producer, startMs);
    world.run(world.nowMs + 2_000);
    group.scheduleFaults();
    group.every(20_000, 'freeze at commit', () => {
      this.#freezesAtCommit = true;
    });
    world.run(world.nowMs + FAULTS_MS);
    group.endFaults();
    const records = this.#inputs.flat() as Input[];
    this.#await(records.filter(({ id }) => !isBad(id)).length, /^count/);
    for (const partition of PARTITIONS)
      this.#send(producer, 'in', partition, { timestamp: startMs + 2 * ENDLESS_GRACE_MS });
    const expected = this.#inputs.flatMap((inputs) => expectedOutput(inputs, this.#rules));
    this.#await(expected.length);
    world.run(world.nowMs + SETTLE_MS);
    this.#compare(expected);
    return { failure: world.failure, records: records.length, outputs: expected.length, starts: group.started.length };
  }

  /** The simulated processes can do nothing more, but their files are real. */
  removeFiles(): void {
    for (const { tasks } of this.#group.started) tryOr(() => tasks?.close(), undefined);
    fs.rmSync(this.#directory, { recursive: true, force: true });
  }
}

/** Call it outside of promises: see World. */
export function runStateSeed(seed: string, options: StateSeedOptions = {}) {
  const world = new World(seed, options.trace);
  const scenario = new Scenario(world, options);
  try {
    return { ...scenario.run(), hash: world.hash };
  } finally {
    scenario.removeFiles();
  }
}
