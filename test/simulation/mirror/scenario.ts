/**
 * Runs one seed of a mirror between two clusters, while mirrors and the brokers of both sides crash, freeze and lose their
 * network. After a cutover the target must have the source's committed records once and in order, and every group must
 * continue with the same record.
 */
import { cutOver } from '../../../src/addons/mirror/cutover.ts';
import { verifyMirror } from '../../../src/addons/mirror/inspect/verify.ts';
import { Mirror } from '../../../src/addons/mirror/mirror.ts';
import { boundOf, readRange } from '../../../src/addons/mirror/read-range.ts';
import { EVERYTHING } from '../../../src/addons/mirror/settings.ts';
import { commitOffsets, fetchOffsets } from '../../../src/client/admin/committed-offsets.ts';
import { createPartitions, createTopics } from '../../../src/client/admin/topics.ts';
import { ClusterClient } from '../../../src/client/cluster/cluster-client.ts';
import { Coordinators } from '../../../src/client/cluster/coordinator.ts';
import type { ConsumerRecord } from '../../../src/client/consumer/record.ts';
import { partitionKey, type TopicPartition } from '../../../src/client/offsets.ts';
import { Producer } from '../../../src/client/producer/producer.ts';
import { pause } from '../../../src/runtime/scheduling/deadline.ts';
import type { SimHost } from '../../support/sim/sim-host.ts';
import { SimNetwork } from '../../support/sim/sim-network.ts';
import type { SimProcess } from '../../support/sim/sim-process.ts';
import { type Trace, WORLD_OWNER, World } from '../../support/sim/world.ts';
import { buildCluster, type Cluster } from '../shapes.ts';

const FAULTS_MS = 30_000;
const HEAL_MS = 300_000;
const GROUPS = ['billing', 'audit', 'search'];
const TARGET = { hostPrefix: 't', clusterId: '5L6g3nShT-eMCtK--X86sw' };
const CLIENT = { requestTimeoutMs: 3_000, apiTimeoutMs: 6_000, connectTimeoutMs: 1_000, connectTimeoutMaxMs: 2_000 };
const PRODUCER = { requestTimeoutMs: 2_000, deliveryTimeoutMs: 4_000, maxBlockMs: 4_000, transactionTimeoutMs: 5_000 };
/** `late` and the third partition of `orders` appear during the faults. */
const PLACES = [0, 1, 2].map((partition) => ({ topic: 'orders', partition })).concat({ topic: 'late', partition: 0 });

class Scenario {
  readonly #world: World;
  readonly #network: SimNetwork;
  readonly #source: Cluster;
  readonly #target: Cluster;
  readonly #hosts: SimHost[];
  readonly #mirrors = new Map<SimHost, Mirror>();
  readonly #counts = { starts: 0, records: 0, aborted: 0, positions: 0 };
  #places: readonly TopicPartition[] = PLACES.slice(0, 2);
  #hasFaults = false;
  #isDone = false;

  constructor(world: World) {
    const { random } = world;
    const shape = () => (random.chance(0.25) ? 'combined' : 'one');
    this.#world = world;
    this.#network = new SimNetwork(world);
    this.#source = buildCluster(this.#network, shape(), random.fork('source'));
    this.#target = buildCluster(this.#network, shape(), random.fork('target'), {}, TARGET);
    this.#hosts = ['a', 'b'].map((name) => this.#network.host(name));
  }

  get #nodes() {
    return [...this.#source.nodes, ...this.#target.nodes];
  }

  #connect(process: SimProcess, { bootstrapServers }: Cluster): ClusterClient {
    return new ClusterClient({
      runtime: process.runtime,
      settings: { bootstrapServers, metricsPush: false, ...CLIENT },
    });
  }

  #startMirror(host: SimHost): void {
    if (host.process?.alive) return;
    const process = host.boot();
    const mirror = new Mirror({
      ...{ name: 'default', selection: EVERYTHING, producer: PRODUCER },
      ...{ source: this.#connect(process, this.#source), target: this.#connect(process, this.#target) },
      intervals: { commitMs: process.random.pick([0, 100, 1_000]), syncMs: 700, refreshMs: 3_000 },
      report: (line) => this.#world.say(process, () => line),
    });
    this.#mirrors.set(host, mirror);
    this.#counts.starts++;
    const exit = () => host.process === process && host.exit();
    mirror.run().then(exit, (error: Error) => {
      this.#world.say(process, () => `ended: ${error.message}`);
      const isBug = ['AssertionFailure', 'TypeError', 'RangeError'].includes(error.name);
      if (isBug && !process.dying) this.#world.fail(`the mirror failed: ${error.stack}`);
      exit();
    });
  }

  #ensureMirror(): void {
    if (!this.#hosts.some(({ process }) => process?.alive)) this.#startMirror(this.#world.random.pick(this.#hosts));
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
    const host = this.#hosts.find(({ process }) => process?.alive) ?? random.pick(this.#hosts);
    const node = random.pick(random.pick([this.#source, this.#target]).nodes);
    const faults = {
      kill: () => host.crash('kill'),
      stop: () => Object.assign(this.#mirrors.get(host) ?? {}, { isStopping: true }),
      freeze: () => Object.assign(host.process ?? {}, { heldUntilMs: nowMs + random.between(0, 10_000) }),
      secondInstance: () => this.#hosts.map((one) => this.#startMirror(one)),
      killBroker: () => node.crash('kill'),
      loseResponses: () => this.#network.cut(node.host, host),
      reset: () => this.#network.resetBetween(node.host, host),
    };
    const [name, run] = random.pick(Object.entries(faults));
    this.#world.say(WORLD_OWNER, () => `fault: ${name} ${host.name} ${node.name}`);
    run();
  }

  #heal(): void {
    this.#network.heal(0.5);
    for (const node of this.#nodes) node.start();
  }

  /** Repeats a step of the application while faults are on. What a failed step has changed is read from the source later. */
  async #repeat(client: ClusterClient, maxMs: number, step: () => Promise<unknown>): Promise<void> {
    while (this.#hasFaults) {
      await step().catch(() => {});
      await pause(client.runtime, this.#world.random.between(0, maxMs));
    }
  }

  async #runApplication(client: ClusterClient): Promise<void> {
    const { random } = this.#world;
    const { replicationFactor } = this.#source;
    const coordinators = new Coordinators(client);
    const plain = new Producer(client, { ...PRODUCER, compression: random.pick([0, 1]) });
    const newAtomic = () => new Producer(client, { ...PRODUCER, transactionalId: 'app' });
    let atomic = newAtomic();
    let number = 0;
    const send = (producer: Pick<Producer, 'send'>) =>
      Promise.all(
        Array.from({ length: 1 + random.int(6) }, () =>
          producer.send({ ...random.pick(this.#places), value: `${number++}` }),
        ),
      );
    const transact = async (isAborted: boolean) => {
      const work = async (transaction: Pick<Producer, 'send'>) => {
        await send(transaction);
        await pause(client.runtime, random.between(0, 300));
        if (isAborted) throw new Error(`abort ${this.#counts.aborted++}`);
      };
      await atomic.transaction(work).catch((error: Error & { outcome?: string }) => {
        if (error.outcome !== 'over') return;
        atomic.abort(error);
        atomic = newAtomic();
      });
    };
    // Offsets move in both directions, and may point at markers and aborted records.
    const commit = async () => {
      const place = random.pick(this.#places);
      const end = await boundOf(client, place, 'stable');
      await commitOffsets(coordinators, random.pick(GROUPS), [
        { ...place, offset: random.chance(0.3) ? end : random.int(end + 1) },
      ]);
    };
    const grow = async () => {
      if (this.#places === PLACES || !random.chance(0.3)) return;
      await createTopics(client, [{ name: 'late', partitions: 1, replicationFactor }]);
      await createPartitions(client, [{ name: 'orders', count: 3 }]);
      await Promise.all(PLACES.map((place) => boundOf(client, place, 'end')));
      this.#places = PLACES;
    };
    await Promise.all([
      this.#repeat(client, 300, () => send(plain)),
      this.#repeat(client, 300, () => transact(random.chance(0.3))),
      this.#repeat(client, 500, commit),
      this.#repeat(client, 5_000, grow),
    ]);
  }

  async #check(source: ClusterClient, target: ClusterClient): Promise<void> {
    const fail = (text: string) => this.#world.fail(text);
    const read = async (client: ClusterClient, place: TopicPartition): Promise<ConsumerRecord[]> =>
      (await Array.fromAsync(readRange(client, place, 0, await boundOf(client, place, 'stable')))).flat();
    const commitsOf = (client: ClusterClient) =>
      Promise.all(GROUPS.map((group) => fetchOffsets(client, new Coordinators(client), group)));
    const [commits, mirrored] = [await commitsOf(source), await commitsOf(target)];
    for (const place of this.#places) {
      const key = partitionKey(place.topic, place.partition);
      const [originals, copies] = [await read(source, place), await read(target, place)];
      const [expected, actual] = [originals, copies].map((records) => records.map(({ value }) => value).join(' '));
      if (actual !== expected) fail(`${key} has other records in the target: ${actual} instead of ${expected}`);
      this.#counts.records += copies.length;
      for (const [at, group] of GROUPS.entries()) {
        const [from, to] = [commits[at]?.get(key)?.offset, mirrored[at]?.get(key)?.offset];
        const nextOf = (records: ConsumerRecord[], start?: number) =>
          start === undefined ? 'no commit' : String(records.find(({ offset }) => offset >= start)?.value ?? 'the end');
        if (nextOf(copies, to) !== nextOf(originals, from))
          fail(`${group} continues ${key} with ${nextOf(copies, to)} instead of ${nextOf(originals, from)}`);
        if (from !== undefined) this.#counts.positions++;
      }
    }
    const { partitions, incomplete } = await verifyMirror(source, target, 'default');
    const [difference] = [...incomplete, ...partitions.flatMap(({ firstDifference }) => firstDifference ?? [])];
    if (difference !== undefined) fail(`the verification reports: ${difference}`);
  }

  async #finish(source: ClusterClient, target: ClusterClient): Promise<void> {
    const onWaiting = (reason: string) => this.#world.say(WORLD_OWNER, () => `waiting for ${reason}`);
    for (let isDone = false; !isDone; await pause(source.runtime, 1_000)) {
      isDone = await cutOver(target, { name: 'default', quietMs: 1_000, timeoutMs: 60_000, onWaiting })
        .then(() => this.#check(source, target))
        .then(
          () => true,
          (error: Error) => onWaiting(error.message) ?? false,
        );
    }
    this.#isDone = true;
  }

  run() {
    const world = this.#world;
    this.#heal();
    world.run(60_000, () => this.#nodes.every(({ state }) => state === 'running'));
    const process = this.#network.host('app').boot();
    const [source, target] = [this.#connect(process, this.#source), this.#connect(process, this.#target)];
    void createTopics(source, [{ name: 'orders', partitions: 2, replicationFactor: this.#source.replicationFactor }]);
    world.run(world.nowMs + 2_000);
    this.#hasFaults = true;
    void this.#runApplication(source).then(() => this.#finish(source, target));
    world.run(world.nowMs + world.random.between(0, 3_000));
    this.#every(world.random.pick([2_000, 6_000]), 'fault', () => this.#fault());
    this.#every(world.random.pick([1_000, 12_000]), 'heal', () => this.#heal());
    this.#every(world.random.pick([500, 5_000]), 'restart', () => this.#ensureMirror());
    world.run(world.nowMs + FAULTS_MS);
    this.#hasFaults = false;
    this.#heal();
    for (const endMs = world.nowMs + HEAL_MS; !this.#isDone && world.nowMs < endMs && world.failure === null;) {
      this.#ensureMirror();
      world.run(world.nowMs + 1_000);
    }
    if (!this.#isDone) world.fail('the cutover has not finished');
    return { failure: world.failure, ...this.#counts };
  }
}

/** Call it outside of promises: see World. */
export function runMirrorSeed(seed: string, { trace }: { readonly trace?: Trace } = {}) {
  const world = new World(seed, trace);
  return { ...new Scenario(world).run(), hash: world.hash };
}
