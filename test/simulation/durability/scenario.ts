/**
 * Runs one seed of outages, absences, lost disks and wrong clocks on three brokers. Each episode leaves one broker intact that was in
 * every ISR. The cluster must recover without an operator, every acknowledged record and deletion must last, no retry
 * may be stored twice, and every replica must give a `read_committed` consumer the same state when it leads.
 */

import type { Seeded } from '../../../src/base/seeded.ts';
import { alterReassignments, alterReplicaLogDirs, electLeaders } from '../../../src/client/admin/partitions.ts';
import { createTopics } from '../../../src/client/admin/topics.ts';
import { outside } from '../../support/sim/outside.ts';
import { SimNetwork } from '../../support/sim/sim-network.ts';
import type { SimNode } from '../../support/sim/sim-node.ts';
import { type Trace, WORLD_OWNER, World } from '../../support/sim/world.ts';
import { buildCluster, type Cluster } from '../shapes.ts';
import { Watch } from '../watch.ts';
import { Application, EVENTS, TABLE } from './application.ts';
import { DAMAGES, Disks } from './disks.ts';
import { Driver } from './driver.ts';
import { PIPELINED, PipelinedProducer } from './pipelined-producer.ts';

const EPISODES = [
  'outage',
  'shutdown',
  'decline',
  'absence',
  'lostDisk',
  'lostNode',
  'move',
  'unmounted',
  'clockStep',
] as const;
export type Episode = (typeof EPISODES)[number];
const EPISODES_PER_SEED = 3;
/** Longer than the retention of any topic. */
const CLOCK_STEP_MS = 30 * 86_400_000;

const COMPACTED = {
  'cleanup.policy': 'compact',
  'segment.ms': '400',
  'delete.retention.ms': '300',
  'min.cleanable.dirty.ratio': '0',
  'file.delete.delay.ms': '1000',
};

class Scenario {
  readonly #world: World;
  readonly #driver: Driver;
  readonly #random: Seeded;
  readonly #cluster: Cluster;
  readonly #watch: Watch;
  readonly #disks: Disks;
  readonly #application: Application;
  readonly #pipelined: PipelinedProducer;
  #damages = 0;

  constructor(world: World, watch: Watch) {
    const network = new SimNetwork(world);
    const random = world.random.fork('scenario');
    const properties = {
      'metadata.log.dir': '/metadata',
      'min.insync.replicas': random.pick(['1', '2', '2']),
      'broker.session.timeout.ms': '3000',
      'broker.heartbeat.interval.ms': '1000',
      'log.retention.check.interval.ms': '2000',
      'transaction.state.log.num.partitions': '1',
    };
    const features = [`eligible.leader.replicas.version=${random.pick([0, 1, 1])}`];
    const shape = random.pick(['combined', 'separate'] as const);
    this.#world = world;
    this.#driver = new Driver(world);
    this.#random = random;
    this.#watch = watch;
    this.#cluster = buildCluster(network, shape, random.fork('cluster'), properties, { features });
    this.#disks = new Disks(random.fork('disks'));
    const { runtime } = network.host('app').boot();
    this.#application = new Application(runtime, random.fork('app'), this.#cluster.bootstrapServers);
    let leader = 1;
    this.#pipelined = new PipelinedProducer({
      runtime,
      random: random.fork('pipelined'),
      leader: () => {
        const current = watch.placementOf(PIPELINED.topic, PIPELINED.partition)?.leader ?? -1;
        if (current >= 0) leader = current;
        return `n${leader}`;
      },
      isPaused: () => this.#application.isPaused,
      fail: (reason) => world.fail(reason),
    });
  }

  get counts(): Record<string, number> {
    return { ...this.#application.counts, ...this.#pipelined.counts, damages: this.#damages };
  }

  run(episodes: readonly Episode[]): void {
    const { nodes, brokers } = this.#cluster;
    const { client } = this.#application;
    for (const node of nodes) {
      node.onError = (error, during) => {
        const isExpected = this.#disks.isUnmounted(node) && /Is the disk mounted\?/.test(String(error));
        if (!isExpected) this.#world.fail(`${node.name} failed to ${during}: ${(error as Error).stack}`);
      };
    }
    this.#recover();
    const events = { name: EVENTS.topic, partitions: 1, replicationFactor: 3, configs: { 'segment.ms': '2000' } };
    this.#driver.call(
      'create the topics',
      createTopics(client, [
        events,
        { ...events, name: TABLE.topic, configs: COMPACTED },
        { ...events, name: PIPELINED.topic, configs: { 'segment.ms': '1000' } },
      ]),
    );
    this.#application.run().catch((error: unknown) => this.#world.fail(`a write failed: ${error}`));
    void this.#pipelined.run();
    for (let round = 0; round < EPISODES_PER_SEED; round++) {
      this.#awaitWrites();
      for (const node of brokers) this.#disks.copy(node);
      this.#driver.pass(this.#random.between(0, 4_000));
      this.#recover();
      const episode = this.#random.pick(episodes);
      this.#world.note(WORLD_OWNER, `episode ${episode}`);
      this.#episodes[episode](...(this.#shuffled(brokers) as [SimNode, SimNode, SimNode]));
      this.#recover();
    }
    this.#verifyEachReplica();
  }

  readonly #episodes: Record<Episode, (intact: SimNode, second: SimNode, third: SimNode) => void> = {
    outage: (intact, ...others) => {
      const includesControllers = this.#random.chance(0.5);
      this.#driver.inEvent(() => {
        for (const node of includesControllers ? this.#cluster.nodes : this.#cluster.brokers)
          node.crash(node === intact ? 'kill' : this.#random.pick(['kill', 'power']));
      });
      this.#restartAfterDamage(others);
    },
    shutdown: (_intact, ...others) => {
      this.#pauseWrites();
      for (const node of this.#shuffled(this.#cluster.nodes)) this.#stop(node, 'clean');
      this.#application.isPaused = false;
      this.#restartAfterDamage(others);
    },
    // The brokers fail one after another, so the last one has records that the others lack.
    decline: (intact, ...others) => {
      for (const node of others) {
        this.#stop(node);
        this.#driver.pass(this.#random.between(0, 3_000));
      }
      const isInSync = this.#isInSync(intact);
      this.#stop(intact, 'kill');
      this.#restartAfterDamage(isInSync ? others : []);
    },
    absence: (intact, second, absent) => {
      this.#stop(absent);
      const { nodeId } = absent.config;
      this.#driver.until('shrink the ISRs', () =>
        this.#watch.isrs.every((isr) => isr.length === 2 && !isr.includes(nodeId)),
      );
      this.#awaitWrites();
      this.#driver.pass(this.#random.between(2_000, 6_000));
      if (this.#random.chance(0.5)) return;
      for (const node of [intact, second]) this.#stop(node, 'kill');
      for (const node of [intact, second]) node.start();
      this.#awaitWrites();
    },
    lostDisk: (intact, second, damaged) => {
      // Below the minimum ISR, the damaged replica stays in the ELR.
      if (this.#random.chance(0.3)) this.#stop(second, 'clean');
      this.#stop(damaged);
      this.#damage(damaged);
      damaged.start();
      this.#driver.until('start the broker', () => damaged.state === 'running');
      // Interrupt the copy.
      this.#driver.pass(this.#random.between(0, 40));
      if (this.#random.chance(0.6)) this.#stop(this.#random.pick([intact, second, damaged]), 'kill');
    },
    // The outdated node and the empty one return first, and may be a majority of the voters.
    lostNode: (intact, replaced, outdated) => {
      this.#stop(outdated);
      this.#awaitWrites();
      this.#driver.pass(1_000);
      const isInSync = this.#isInSync(intact);
      for (const node of [intact, replaced]) this.#stop(node, 'kill');
      if (isInSync) this.#driver.inEvent(() => this.#disks.damage(replaced, 'replaceAll'));
      for (const node of [outdated, replaced]) node.start();
      this.#driver.pass(6_000);
    },
    // The hosts reboot, and some of their data disks are mounted only after the nodes have tried to start.
    unmounted: (...brokers) => {
      const affected = this.#random.chance(0.5) ? brokers : brokers.slice(this.#random.pick([1, 2]));
      for (const node of affected) this.#stop(node, this.#random.pick(['clean', 'kill']));
      for (const node of affected) {
        this.#driver.inEvent(() => this.#disks.unmount(node));
        node.start();
      }
      this.#driver.pass(8_000);
      for (const node of affected) {
        this.#driver.inEvent(() => node.crash('kill'));
        this.#driver.inEvent(() => this.#disks.mount(node));
      }
    },
    clockStep: (node) => {
      const bootsWithIt = this.#random.chance(0.4);
      if (bootsWithIt) this.#stop(node, 'clean');
      node.host.skewMs += CLOCK_STEP_MS;
      node.start();
      this.#driver.pass(8_000);
      node.host.skewMs -= CLOCK_STEP_MS;
    },
    move: ({ config }) => {
      const move = { ...this.#random.pick([EVENTS, TABLE, PIPELINED]), brokerId: config.nodeId };
      const directory = this.#random.pick(config.logDirs);
      this.#driver.call('move a log', alterReplicaLogDirs(this.#application.client, [{ ...move, directory }]));
    },
  };

  #restartAfterDamage(damaged: readonly SimNode[]): void {
    this.#driver.pass(this.#random.pick([10, 4_000]));
    for (const node of damaged) if (this.#random.chance(0.75)) this.#damage(node);
    // A majority of the voters keep their metadata.
    if (damaged.length > 0 && this.#random.chance(0.3))
      this.#driver.inEvent(() => this.#disks.damage(this.#random.pick(damaged), 'replaceAll'));
    for (const node of this.#shuffled(this.#cluster.nodes)) {
      if (node.state !== 'down') continue;
      node.start();
      this.#driver.pass(this.#random.pick([0, 300, 4_000]));
      if (this.#random.chance(0.15)) this.#stop(this.#random.pick(this.#cluster.nodes), 'kill');
    }
  }

  #isInSync({ config }: SimNode): boolean {
    return this.#watch.isrs.every((isr) => isr.includes(config.nodeId));
  }

  #damage(node: SimNode): void {
    this.#damages++;
    this.#driver.inEvent(() => this.#disks.damage(node, this.#random.pick([...DAMAGES, 'replace', 'restore'])));
  }

  #verifyEachReplica(): void {
    const { client } = this.#application;
    this.#pauseWrites();
    const ids = this.#cluster.brokers.map(({ config }) => config.nodeId);
    const states = ids.map((leader) => {
      const replicas = [leader, ...ids.filter((id) => id !== leader)];
      const places = [EVENTS, TABLE, PIPELINED].map((place) => ({ ...place, replicas }));
      this.#recover();
      this.#driver.call('reorder the replicas', alterReassignments(client, places));
      this.#driver.call('elect the leaders', electLeaders(client, 'preferred', places));
      this.#driver.until('move the leaders', () =>
        places.every(({ topic }) => this.#watch.placementOf(topic, 0)?.leader === leader),
      );
      this.#driver.pass(1_000);
      this.#driver.call(`read the retries from broker ${leader}`, this.#pipelined.verify(client));
      return this.#driver.call(`read from broker ${leader}`, this.#application.verify());
    });
    if (new Set(states).size > 1) throw new Error(`the replicas differ: ${states.join(' and ')}`);
  }

  #stop(node: SimNode, how = this.#random.pick(['clean', 'kill', 'power'] as const)): void {
    this.#driver.inEvent(() => (how === 'clean' ? node.stop() : node.crash(how)));
    this.#driver.until(`stop ${node.name}`, () => node.state === 'down');
    if (this.#cluster.brokers.includes(node)) this.#disks.copy(node);
  }

  #recover(): void {
    const { nodes } = this.#cluster;
    for (const node of nodes) node.start();
    const isRunning = () => nodes.every(({ state }) => state === 'running');
    this.#driver.until(
      'bring all replicas in sync',
      () => isRunning() && this.#watch.isrs.every((isr) => isr.length === 3),
    );
  }

  #awaitWrites(): void {
    const { counts } = this.#application;
    const wanted = counts.acked + 5;
    this.#driver.until('acknowledge records', () => counts.acked >= wanted);
  }

  #pauseWrites(): void {
    this.#application.isPaused = true;
    this.#driver.until('finish the writes', () => this.#application.isIdle && this.#pipelined.isIdle);
    this.#driver.pass(2_000);
  }

  #shuffled(nodes: readonly SimNode[]): SimNode[] {
    const left = [...nodes];
    return nodes.flatMap(() => left.splice(this.#random.int(left.length), 1));
  }
}

export async function simulateDurability(
  seed: string,
  { trace, episodes = EPISODES }: { readonly trace?: Trace; readonly episodes?: readonly Episode[] } = {},
) {
  const world = new World(seed, trace);
  let counts: Record<string, number> = {};
  await outside(() => {
    const watch = new Watch(world);
    const scenario = new Scenario(world, watch);
    try {
      scenario.run(episodes);
    } catch (error) {
      world.fail((error as Error).message);
    }
    watch.stop();
    counts = scenario.counts;
  });
  return { failure: world.failure, hash: world.hash, counts };
}
