/**
 * Runs one seed of a source and a sink task, while their workers and the brokers crash, freeze and lose their network. The
 * topic must end up with every number, exactly once and in order if the source uses transactions, and so must the sink, at
 * least once. Without transactions, the source discards the numbers that are reported as committed, like a replication slot,
 * so a report that precedes the acknowledgement loses them.
 */
import {
  type Plugin,
  type Properties,
  RetriableError,
  type SinkConnector,
  type SourceConnector,
} from '../../../src/addons/connect/plugin/plugin.ts';
import { PluginRegistry } from '../../../src/addons/connect/plugin/registry.ts';
import { openOffsetTopic } from '../../../src/addons/connect/tasks/offsets/offset-topic.ts';
import { startTask } from '../../../src/addons/connect/tasks/run-task.ts';
import type { RunningTask } from '../../../src/addons/connect/tasks/task.ts';
import { boundOf, readRange } from '../../../src/addons/mirror/read-range.ts';
import { SILENT_LOGGER } from '../../../src/base/logger.ts';
import { createTopics } from '../../../src/client/admin/topics.ts';
import { ClusterClient } from '../../../src/client/cluster/cluster-client.ts';
import { pause } from '../../../src/runtime/scheduling/deadline.ts';
import type { SimHost } from '../../support/sim/sim-host.ts';
import { SimNetwork } from '../../support/sim/sim-network.ts';
import { type Trace, WORLD_OWNER, World } from '../../support/sim/world.ts';
import { buildCluster, type Cluster } from '../shapes.ts';

const FAULTS_MS = 30_000;
const HEAL_MS = 150_000;
/** Consecutive polls of this size share a transaction. */
const MAX_POLL_RECORDS = 500;
const PARTITIONS = [0, 1];
const SOURCE_PARTITION = { counter: 'main' };

/** The built-in converters load their code on demand, for which a simulation has no event-loop turn. */
const TEXT: Plugin = {
  type: 'converter',
  className: 'Text',
  config: [],
  create: () => ({
    encode: (_topic, { value }) => (value === null ? null : Buffer.from(String(value))),
    decode: (_topic, bytes) => ({ schema: null, value: bytes && Buffer.from(bytes).toString() }),
  }),
};

class Scenario {
  readonly #world: World;
  readonly #network: SimNetwork;
  readonly #cluster: Cluster;
  readonly #isExactlyOnce: boolean;
  readonly #hosts: SimHost[];
  readonly #tasks = new Map<SimHost, RunningTask[]>();
  readonly #flushed = new Set<number>();
  readonly #counts = { starts: 0, records: 0 };
  /** The worker that was started last, and that owns the source. */
  #owner: object | undefined;
  #committed = 0;
  #hasFaults = false;
  #isDone = false;

  constructor(world: World, isExactlyOnce: boolean) {
    this.#world = world;
    this.#isExactlyOnce = isExactlyOnce;
    this.#network = new SimNetwork(world);
    this.#cluster = buildCluster(
      this.#network,
      world.random.chance(0.25) ? 'combined' : 'one',
      world.random.fork('cluster'),
    );
    this.#hosts = ['a', 'b'].map((name) => this.#network.host(name));
  }

  #maybeFail(): void {
    if (this.#hasFaults && this.#world.random.chance(0.01)) throw new RetriableError('the external system is down');
  }

  readonly #source: SourceConnector = {
    type: 'source',
    className: 'Numbers',
    config: [],
    start: async (_config, { offset, runtime }) => {
      let count = Number((await offset(SOURCE_PARTITION))?.count ?? 0);
      // A worker can die between a commit and its report. The stored offset is then the only report.
      this.#committed = Math.max(this.#committed, count);
      if (!this.#isExactlyOnce) count = this.#committed;
      const { random } = this.#world;
      const next = () => ({
        ...{ topic: 'numbers', keySchema: null, key: null, valueSchema: null, timestampMs: null, headers: [] },
        ...{ value: String(++count), partition: count % 2, sourcePartition: SOURCE_PARTITION, sourceOffset: { count } },
      });
      return {
        poll: async () => {
          await pause(runtime, random.between(0, this.#counts.records > count ? 30 : 200));
          this.#maybeFail();
          const added = random.chance(0.01) ? 3 * MAX_POLL_RECORDS : random.int(6);
          if (this.#hasFaults) this.#counts.records = Math.max(this.#counts.records, count + added);
          return { records: Array.from({ length: Math.min(MAX_POLL_RECORDS, this.#counts.records - count) }, next) };
        },
        committed: ([latest]) => {
          this.#committed = Math.max(this.#committed, Number(latest?.offset.count));
        },
        stop: async () => {},
      };
    },
  };

  readonly #sink: SinkConnector = {
    type: 'sink',
    className: 'Buffer',
    config: [],
    start: async () => {
      const buffer: number[] = [];
      return {
        put: async (records) => {
          this.#maybeFail();
          buffer.push(...records.map(({ value }) => Number(value)));
        },
        flush: async () => {
          const numbers = buffer.splice(0);
          this.#maybeFail();
          for (const number of numbers) this.#flushed.add(number);
        },
        stop: async () => {},
      };
    },
  };

  #startWorker(machine: SimHost): void {
    if (machine.process?.alive) return;
    const process = machine.boot();
    const worker = {
      ...{ 'bootstrap.servers': this.#cluster.bootstrapServers, 'group.id': 'g', 'offset.storage.topic': 'offsets' },
      ...{ 'key.converter': 'Text', 'value.converter': 'Text', 'header.converter': 'Text' },
      ...{
        'producer.request.timeout.ms': '2000',
        'producer.max.block.ms': '4000',
        'producer.transaction.timeout.ms': '5000',
      },
      ...{
        'consumer.session.timeout.ms': '6000',
        'consumer.heartbeat.interval.ms': '1000',
        'consumer.request.timeout.ms': '3000',
      },
      'exactly.once.source.support': this.#isExactlyOnce ? 'enabled' : 'disabled',
      'offset.flush.interval.ms': process.random.pick(['100', '1000']),
    };
    const warn = (line: string) => this.#world.say(process, () => line);
    const context = { runtime: process.runtime, logger: { ...SILENT_LOGGER, warn, error: warn }, worker, env: {} };
    const entries = [TEXT, this.#source, this.#sink].map((plugin) => ({ ...plugin, load: async () => plugin }));
    const host = { ...context, plugins: new PluginRegistry(entries), offsets: openOffsetTopic(context) };
    const start = (connector: string, config: Properties) =>
      startTask(host, {
        ...{ connector, task: 0, connectorConfig: config, taskConfig: config, isPaused: false, onTopic: () => {} },
        checkOwnership: async () => {
          if (this.#owner !== process) throw new Error('the task was reassigned');
        },
        onStatus: (status) => {
          if (status.state !== 'FAILED' || machine.process !== process) return;
          if (!/taken over|reassigned/.test(status.trace) && !process.dying)
            this.#world.fail(`${connector} failed: ${status.trace}`);
          machine.exit();
        },
      });
    this.#owner = process;
    this.#counts.starts++;
    this.#tasks.set(machine, [
      start('in', { 'connector.class': 'Numbers', 'transaction.boundary': process.random.pick(['poll', 'interval']) }),
      start('out', { 'connector.class': 'Buffer', topics: 'numbers' }),
    ]);
  }

  #ensureWorker(): void {
    if (this.#hosts.some(({ process }) => process?.alive && process === this.#owner)) return;
    for (const machine of this.#hosts) if (machine.process?.alive) machine.crash('kill');
    this.#startWorker(this.#world.random.pick(this.#hosts));
  }

  /** Repeats an action at random intervals while faults are on. */
  #every(maxMs: number, kind: string, action: () => void): void {
    this.#world.after(this.#world.random.between(0, maxMs), WORLD_OWNER, kind, () => {
      if (!this.#hasFaults) return;
      action();
      this.#every(maxMs, kind, action);
    });
  }

  #fault(): void {
    const { random, nowMs } = this.#world;
    const machine = this.#hosts.find(({ process }) => process?.alive) ?? random.pick(this.#hosts);
    const { process } = machine;
    const node = random.pick(this.#cluster.nodes);
    const stopTasks = () => Promise.all((this.#tasks.get(machine) ?? []).map((task) => task.stop()));
    const faults = {
      kill: () => machine.crash('kill'),
      stop: () => process?.alive && stopTasks().then(() => machine.process === process && machine.exit()),
      freeze: () => Object.assign(process ?? {}, { heldUntilMs: nowMs + random.between(0, 10_000) }),
      secondWorker: () => this.#hosts.map((one) => this.#startWorker(one)),
      killBroker: () => node.crash('kill'),
      loseResponses: () => this.#network.cut(node.host, machine),
      reset: () => this.#network.resetBetween(node.host, machine),
    };
    const [name, run] = random.pick(Object.entries(faults));
    this.#world.say(WORLD_OWNER, () => `fault: ${name} ${machine.name} ${node.name}`);
    run();
  }

  #heal(): void {
    this.#network.heal(0.5);
    for (const node of this.#cluster.nodes) node.start();
  }

  /** Returns what is missing or wrong in the topic, given that the source has committed its last number. */
  async #difference(client: ClusterClient): Promise<string | undefined> {
    for (const partition of PARTITIONS) {
      const place = { topic: 'numbers', partition };
      const records = (
        await Array.fromAsync(readRange(client, place, 0, await boundOf(client, place, 'stable')))
      ).flat();
      const numbers = records.map(({ value }) => Number(value));
      const actual = this.#isExactlyOnce ? numbers : [...new Set(numbers)].sort((a, b) => a - b);
      const expected = Array.from({ length: this.#counts.records }, (_, at) => at + 1).filter(
        (one) => one % 2 === partition,
      );
      const at = [...expected, undefined].findIndex((number, index) => actual[index] !== number);
      if (at >= 0) return `partition ${partition} has other numbers: ${actual[at]} instead of ${expected[at]}`;
    }
    return undefined;
  }

  run() {
    const world = this.#world;
    const { bootstrapServers, replicationFactor, nodes } = this.#cluster;
    this.#heal();
    world.run(60_000, () => nodes.every(({ state }) => state === 'running'));
    const client = new ClusterClient({
      runtime: this.#network.host('app').boot().runtime,
      settings: { bootstrapServers },
    });
    void createTopics(
      client,
      ['numbers', 'offsets'].map((name) => ({ name, partitions: PARTITIONS.length, replicationFactor })),
    );
    world.run(world.nowMs + 2_000);
    this.#hasFaults = true;
    this.#ensureWorker();
    world.run(world.nowMs + 3_000);
    this.#every(world.random.pick([2_000, 6_000]), 'fault', () => this.#fault());
    this.#every(world.random.pick([1_000, 12_000]), 'heal', () => this.#heal());
    this.#every(world.random.pick([500, 5_000]), 'restart', () => this.#ensureWorker());
    world.run(world.nowMs + FAULTS_MS);
    this.#hasFaults = false;
    this.#heal();
    let problem: string | undefined = 'the tasks have not caught up';
    for (const endMs = world.nowMs + HEAL_MS; !this.#isDone && world.nowMs < endMs && world.failure === null;) {
      this.#ensureWorker();
      if (this.#committed === this.#counts.records) {
        this.#difference(client).then(
          (difference) => {
            problem = difference ?? (this.#flushed.size < this.#counts.records ? 'the sink lacks numbers' : undefined);
            this.#isDone ||= problem === undefined;
          },
          () => {},
        );
      }
      world.run(world.nowMs + 5_000);
    }
    if (!this.#isDone) world.fail(problem);
    return { failure: world.failure, ...this.#counts };
  }
}

/** Even seeds use exactly-once delivery. Call it outside of promises: see World. */
export function runConnectSeed(seed: string, { trace }: { readonly trace?: Trace } = {}) {
  const world = new World(seed, trace);
  return { ...new Scenario(world, Number(seed) % 2 === 0).run(), hash: world.hash };
}
