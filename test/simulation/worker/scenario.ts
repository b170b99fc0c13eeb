/**
 * Runs one seed of a group of workers. Handlers fail, run late and hang, while workers and brokers crash, stop, freeze
 * and lose their network. Afterwards every record must have an output or a dead letter; see ledger.ts.
 */

import type { Seeded } from '../../../src/base/seeded.ts';
import { createTopics } from '../../../src/client/admin/topics.ts';
import type { ClusterClient } from '../../../src/client/cluster/cluster-client.ts';
import { Consumer } from '../../../src/client/consumer/consumer.ts';
import { type WorkerConfig, type WorkerOptions, workerConfigOf } from '../../../src/client/options/worker-options.ts';
import { Producer } from '../../../src/client/producer/producer.ts';
import type { SimProcess } from '../../support/sim/sim-process.ts';
import { type Trace, WORLD_OWNER, World } from '../../support/sim/world.ts';
import { WorkerGroup } from './group.ts';
import { Ledger, type Promises } from './ledger.ts';
import { type Features, HANDLER_TIMEOUT_MS, Service } from './service.ts';

const PARTITIONS = 3;
const FAULTS_MS = 30_000;
const HEAL_MS = 300_000;
const WITNESS_MS = 30_000;
/** How long the topics are watched for duplicates once they are complete. */
const SETTLE_MS = 15_000;

type Choices = Partial<WorkerOptions<string, string>>;

export interface WorkerSeedOptions {
  readonly trace?: Trace;
  /** Replace the seed's choices. */
  readonly promises?: Promises;
  readonly features?: Features;
  /** Applied last, to show that the checks detect a worker that breaks the promises. */
  readonly overrides?: Choices;
}

function choose(random: Seeded, { isOrdered }: Promises): Choices {
  return {
    ...random.pick<Choices>([{}, { assignors: ['range'] }, { groupProtocol: 'consumer' }]),
    ordering: random.pick(isOrdered ? ['key', 'key', 'partition'] : ['key', 'none']),
    retryTopicDelaysMs: isOrdered ? [] : random.pick([[300], [200, 200], [200, 2_000]]),
    concurrency: random.pick([2, 4, 8]),
    maxAttempts: random.pick([1, 2, 4]),
    maxBufferedRecords: random.pick([16, 1_000]),
    maxBufferedBytes: random.fork('bytes').pick([200, 1_000_000]),
    partitionMaxBytes: random.pick([300, 100_000]),
    drainTimeoutMs: random.pick([0, 2_000]),
    commitIntervalMs: random.pick([100, 1_000]),
  };
}

function chooseFeatures(random: Seeded): Features {
  const probes = random.pick([undefined, 'check', 'records'] as const);
  return { batchSize: random.pick([undefined, 3, 8]), hasRejections: random.chance(0.5), probes };
}

class Scenario {
  readonly #world: World;
  readonly #group: WorkerGroup;
  readonly #promises: Promises;
  readonly #choices: Choices;
  readonly #ledger: Ledger;
  readonly #counts = { starts: 0, assignments: 0 };
  readonly #features: Features;
  readonly #service: Service;

  constructor(world: World, { promises, features, overrides }: WorkerSeedOptions) {
    const { random } = world;
    this.#world = world;
    this.#group = new WorkerGroup(world, (process) => this.#configOf(process));
    this.#promises = promises ?? { isOrdered: random.chance(0.6), isExactlyOnce: random.chance(0.5) };
    this.#choices = { ...choose(random, this.#promises), ...overrides };
    this.#ledger = new Ledger(world, this.#promises);
    this.#features = features ?? chooseFeatures(random.fork('features'));
    this.#service = new Service(world, this.#ledger, this.#features);
    world.say(WORLD_OWNER, () =>
      JSON.stringify([this.#features, this.#promises, this.#choices, this.#group.cluster.transactionProtocol]),
    );
  }

  #configOf(process: SimProcess): WorkerConfig {
    this.#counts.starts++;
    return workerConfigOf<string, string>({
      groupId: 'workers',
      topics: ['in'],
      offsetReset: 'earliest',
      sessionTimeoutMs: 6_000,
      heartbeatIntervalMs: 500,
      rebalanceTimeoutMs: 8_000,
      backoffMs: 50,
      maxBackoffMs: 400,
      deadLetterTopic: true,
      handlerTimeoutMs: HANDLER_TIMEOUT_MS,
      abortTimeoutMs: HANDLER_TIMEOUT_MS,
      transactionalId: this.#promises.isExactlyOnce ? process.host.name : undefined,
      producer: { requestTimeoutMs: 2_000, deliveryTimeoutMs: 4_000, maxBlockMs: 4_000, transactionTimeoutMs: 5_000 },
      keyDeserializer: (_topic, bytes) => String(bytes),
      valueDeserializer: (_topic, bytes) => (String(bytes).endsWith('13') ? JSON.parse('unreadable') : String(bytes)),
      ...this.#service.optionsFor(process),
      onAssigned: () => void this.#counts.assignments++,
      ...this.#choices,
    });
  }

  async #read(cluster: ClusterClient): Promise<void> {
    const consumer = new Consumer(cluster, { readCommitted: true, offsetReset: 'earliest' });
    const partitions = Array.from({ length: PARTITIONS }, (_, partition) => partition);
    consumer.assign(['out', 'in-dlt'].flatMap((topic) => partitions.map((partition) => ({ topic, partition }))));
    for (;;) {
      for (const { topic, value } of await consumer.poll(500).catch(() => [])) {
        if (topic === 'out') this.#ledger.readOutput(String(value));
        else this.#ledger.readDeadLetter(String(value));
      }
    }
  }

  #produce(cluster: ClusterClient): void {
    const { random } = this.#world;
    const producer = new Producer(cluster, { deliveryTimeoutMs: HEAL_MS });
    const numbers = new Array<number>(random.pick([4, 30])).fill(0);
    this.#group.every(400, 'produce', () => {
      for (let left = random.int(8); left > 0; left--) {
        const key = random.int(numbers.length);
        const value = `k${key} ${(numbers[key] as number)++}`;
        this.#ledger.produced.push(value);
        producer.send({ topic: 'in', key: `k${key}`, value }).catch((error) => this.#world.fail(`${value}: ${error}`));
      }
    });
  }

  /** Without a check, bad records at the end of an idle topic look like an outage until valid ones arrive. */
  #produceWitnesses(producer: Producer): void {
    this.#world.after(WITNESS_MS, WORLD_OWNER, 'witnesses', () => {
      for (let partition = 0; partition < PARTITIONS; partition++) {
        const key = `w${partition}-${this.#world.nowMs}`;
        void producer.send({ topic: 'in', partition, key, value: `${key} 0` });
      }
      this.#produceWitnesses(producer);
    });
  }

  /** A breaker without a check needs seconds for each bad record of a retry topic, so the timeout applies to each record. */
  #awaitResults(): void {
    const world = this.#world;
    const ledger = this.#ledger;
    for (let name = ledger.missing; name !== undefined && world.failure === null; name = ledger.missing) {
      const endMs = world.nowMs + HEAL_MS;
      while (ledger.missing === name && world.nowMs < endMs && world.failure === null) {
        this.#group.startWorkers();
        world.run(world.nowMs + 1_000);
      }
      if (ledger.missing === name) world.fail(`${name} has neither an output nor a dead letter`);
    }
  }

  run() {
    const world = this.#world;
    const ledger = this.#ledger;
    const group = this.#group;
    const { replicationFactor } = group.cluster;
    const client = group.startBrokers();
    const topics = ['in', 'out'].map((name) => ({ name, partitions: PARTITIONS, replicationFactor }));
    void createTopics(client, topics).then(() => this.#read(client));
    world.run(world.nowMs + 2_000);
    group.startWorkers();
    group.hasFaults = true;
    this.#service.hasFaults = true;
    this.#produce(client);
    world.run(world.nowMs + 2_000);
    group.scheduleFaults();
    if (this.#features.probes) group.every(12_000, 'outage', () => this.#service.startOutage());
    world.run(world.nowMs + FAULTS_MS);
    this.#service.hasFaults = false;
    group.endFaults();
    if (this.#features.probes === 'records') this.#produceWitnesses(new Producer(client, {}));
    this.#awaitResults();
    world.run(world.nowMs + SETTLE_MS);
    const records = { records: ledger.produced.length, deadLetters: ledger.deadLetters.size };
    return { failure: world.failure, ...records, ...this.#counts };
  }
}

/** Call it outside of promises: see World. */
export function runWorkerSeed(seed: string, options: WorkerSeedOptions = {}) {
  const world = new World(seed, options.trace);
  return { ...new Scenario(world, options).run(), hash: world.hash };
}
