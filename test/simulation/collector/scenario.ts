/**
 * Runs one seed of the file collector: logs are written and rotated, also behind symbolic links, while the collector and the brokers crash, the
 * network fails and the disk fills up. Afterwards the topic must hold each log's lines exactly once and in order.
 */
import { gunzipSync } from 'node:zlib';
import { startCollector } from '../../../src/addons/collector/tail/collector.ts';
import type { Collector, Delivery } from '../../../src/addons/collector/tail/options.ts';
import { createTopics } from '../../../src/client/admin/topics.ts';
import { ClusterClient } from '../../../src/client/cluster/cluster-client.ts';
import { Consumer } from '../../../src/client/consumer/consumer.ts';
import type { SimHost } from '../../support/sim/sim-host.ts';
import { SimLogs } from '../../support/sim/sim-logs.ts';
import { SimNetwork } from '../../support/sim/sim-network.ts';
import type { SimProcess } from '../../support/sim/sim-process.ts';
import { type Trace, WORLD_OWNER, World } from '../../support/sim/world.ts';
import { buildCluster, type Cluster } from '../shapes.ts';
import { Application, LAYOUTS } from './application.ts';

const TOPIC = 'logs';
const PARTITIONS = 2;
const FAULTS_MS = 20_000;
const HEAL_MS = 180_000;
/** How long the topic is watched for duplicates once it is complete. */
const SETTLE_MS = 8_000;

export interface CollectorRun {
  readonly failure: string | null;
  readonly lines: number;
  readonly rotations: number;
  readonly starts: number;
}

class Scenario {
  readonly world: World;
  readonly #network: SimNetwork;
  readonly #cluster: Cluster;
  readonly #host: SimHost;
  readonly #logs: SimLogs;
  readonly #applications: Application[];
  readonly #received = new Map<string, number>();
  readonly #globs: readonly string[];
  readonly #isContainer: boolean;
  readonly #delivery: Delivery | undefined;
  #collector: Collector | undefined;
  #hasFaults = false;
  #starts = 0;

  constructor(world: World, delivery: Delivery | undefined) {
    const { random } = world;
    this.world = world;
    this.#delivery = delivery;
    this.#network = new SimNetwork(world);
    this.#cluster = buildCluster(this.#network, random.chance(0.25) ? 'combined' : 'one', random.fork('cluster'));
    this.#host = this.#network.host('app');
    this.#host.disk.mount('/state');
    this.#logs = new SimLogs(this.#host);
    this.#logs.hasEvents = random.chance(0.7);
    this.#isContainer = random.chance(0.3);
    const paths = ['/logs/a.log', '/logs/b.log'];
    this.#applications = paths.map(
      (path) => new Application(this.#logs, path, random.fork(path), random.pick(LAYOUTS), this.#isContainer),
    );
    // The last choice reaches the targets of the links a second time.
    this.#globs = random.pick([paths, ['/logs/*.log'], ['/logs/*'], ['/logs/*.log', '/data/a/0.log*', '/pods/*']]);
    world.say(WORLD_OWNER, () => `following ${this.#globs}; links: ${[...this.#logs.links]}`);
  }

  #connect({ runtime }: SimProcess): ClusterClient {
    const { bootstrapServers } = this.#cluster;
    const settings = { bootstrapServers, requestTimeoutMs: 3_000, apiTimeoutMs: 10_000, metricsPush: false };
    return new ClusterClient({
      runtime,
      settings: { ...settings, connectTimeoutMs: 1_000, connectTimeoutMaxMs: 2_000 },
    });
  }

  #startCollector(): void {
    const { world } = this;
    if (this.#host.process?.alive) return;
    const process = this.#host.boot();
    const say = (message: string) => world.say(process, () => message);
    const files = this.#logs.filesOf(process);
    const producer = { requestTimeoutMs: 2_000, deliveryTimeoutMs: world.random.pick([3_000, 30_000]) };
    const options = { files: this.#globs, topic: TOPIC, positionFile: '/state/positions.json', warn: say, info: say };
    const tuning = {
      batchSize: world.random.pick([7, undefined]),
      idleTimeoutMs: world.random.pick([60_000, 120_000]),
    };
    this.#collector = startCollector(
      { ...options, ...tuning, delivery: this.#delivery, containerLogs: this.#isContainer },
      { runtime: process.runtime, files, connect: () => this.#connect(process), producer },
    );
    this.#starts++;
    this.#collector.done.then(
      () => this.#host.process === process && this.#host.exit(),
      (error: Error) => process.dying || world.fail(`the collector failed: ${error.stack}`),
    );
  }

  /** Repeats an action at random intervals while faults are on. */
  #every(maxMs: number, kind: string, action: () => void): void {
    this.world.after(this.world.random.between(0, maxMs), WORLD_OWNER, kind, () => {
      if (!this.#hasFaults) return;
      action();
      this.#every(maxMs, kind, action);
    });
  }

  #fault(): void {
    const { random } = this.world;
    const host = this.#host;
    const node = random.pick(this.#cluster.nodes);
    const faults = {
      kill: () => host.crash('kill'),
      power: () => host.crash('power'),
      tornKill: () => host.disk.crashIn(1 + random.int(8), () => host.crash('kill')),
      stop: () => host.process?.alive && this.#collector?.stop().catch(() => undefined),
      killBroker: () => node.crash('kill'),
      loseResponses: () => this.#network.cut(node.host, host),
      reset: () => this.#network.resetBetween(node.host, host),
      fullDisk: () => {
        host.disk.capacity = host.disk.usedBytes;
      },
    };
    const [name, run] = random.pick(Object.entries(faults));
    this.world.say(WORLD_OWNER, () => `fault: ${name}`);
    run();
  }

  #heal(): void {
    this.#network.heal(0.5);
    this.#host.disk.capacity = Number.POSITIVE_INFINITY;
    for (const node of this.#cluster.nodes) node.start();
  }

  /** Writes the log of another process, which is named like a rotated file, unless a glob would select it. */
  #writeSibling(): void {
    if (this.#globs[0]?.includes('*')) return;
    const path = this.world.random.pick(['/logs/a.8443.log', '/logs/b.log.4711', '/data/a/0.8443.log']);
    const inode = this.#logs.names.get(path) ?? this.#logs.create(path);
    this.#logs.write(inode, Buffer.concat([inode.bytes, Buffer.from(`${path}: another process\n`)]));
  }

  /** Deletes an archive whose lines have all arrived, so that its inode is reused. */
  #expireArchive(): void {
    for (const [path, { bytes }] of this.#logs.names) {
      if (!/-\d+\.gz$/.test(path) || this.#logs.names.has(path.slice(0, -3))) continue;
      const [, log = '', number] = /(\/\S+) (\d+) x*\n$/.exec(gunzipSync(bytes).toString()) ?? [];
      if (Number(number) < (this.#received.get(log) ?? 0)) this.#logs.remove(path);
    }
  }

  async #read(cluster: ClusterClient): Promise<void> {
    const consumer = new Consumer<Buffer, Buffer>(cluster, { readCommitted: true, offsetReset: 'earliest' });
    consumer.assign(Array.from({ length: PARTITIONS }, (_, partition) => ({ topic: TOPIC, partition })));
    for (;;) {
      for (const record of await consumer.poll(500).catch(() => [])) {
        const line = String(record.value);
        const log = this.#applications.find(({ path }) => line.startsWith(`${path} `));
        const index = this.#received.get(log?.path ?? '') ?? 0;
        const expected = log?.lines[index];
        if (line !== expected) this.world.fail(`expected '${expected?.slice(0, 30)}', but read '${line.slice(0, 30)}'`);
        this.#received.set(log?.path ?? '', index + 1);
      }
    }
  }

  #setUp(): void {
    const { world } = this;
    const { nodes, replicationFactor } = this.#cluster;
    for (const node of nodes) node.start();
    world.run(60_000, () => nodes.every(({ state }) => state === 'running'));
    const client = this.#connect(this.#network.host('reader').boot());
    void createTopics(client, [{ name: TOPIC, partitions: PARTITIONS, replicationFactor }]).then(() =>
      this.#read(client),
    );
    world.run(world.nowMs + 1_000);
    this.#startCollector();
    // Files that are rotated before the first start has saved its state are old files, which are not read.
    if (!world.run(world.nowMs + 60_000, () => this.#collector?.status().isConnected === true)) world.fail('no start');
  }

  run(): CollectorRun {
    const { world } = this;
    const { random } = world;
    const applications = this.#applications;
    this.#setUp();
    this.#hasFaults = true;
    this.#logs.beforeCall = () => {
      if (!this.#hasFaults) return;
      if (random.chance(0.1)) random.pick(applications).step();
      if (random.chance(0.01)) random.pick(applications).write();
    };
    this.#every(random.pick([100, 1_000]), 'write', () => random.pick(applications).write());
    this.#every(random.pick([1_000, 4_000]), 'rotate', () => random.pick(applications).startRotation());
    this.#every(60, 'step', () => random.pick(applications).step());
    this.#every(2_500, 'fault', () => this.#fault());
    this.#every(random.pick([1_000, 8_000]), 'heal', () => this.#heal());
    this.#every(random.pick([500, 4_000]), 'restart', () => this.#startCollector());
    this.#every(2_000, 'sibling', () => this.#writeSibling());
    this.#every(2_000, 'expire', () => this.#expireArchive());
    world.run(world.nowMs + FAULTS_MS);
    this.#hasFaults = false;
    for (const application of applications) application.finish();
    this.#host.disk.noCrash();
    this.#heal();
    const missing = () => applications.find(({ path, lines }) => (this.#received.get(path) ?? 0) < lines.length);
    for (const endMs = world.nowMs + HEAL_MS; missing() && world.nowMs < endMs && world.failure === null;) {
      this.#startCollector();
      world.run(world.nowMs + 1_000);
    }
    const incomplete = missing();
    if (incomplete) world.fail(`${incomplete.path}: line ${this.#received.get(incomplete.path)} never arrived`);
    world.run(world.nowMs + SETTLE_MS);
    const sum = (count: (application: Application) => number) =>
      applications.reduce((total, one) => total + count(one), 0);
    const counts = { lines: sum(({ lines }) => lines.length), rotations: sum(({ rotations }) => rotations) };
    return { failure: world.failure, ...counts, starts: this.#starts };
  }
}

/** Call it outside of promises: see World. */
export function runCollectorSeed(seed: string, options: { trace?: Trace; delivery?: Delivery } = {}) {
  const world = new World(seed, options.trace);
  return { ...new Scenario(world, options.delivery).run(), hash: world.hash };
}
