/**
 * Simulates a service whose instances are deployed in turn, scaled and switched to another protocol, while topics are
 * added, extended and deleted. There are no infrastructure faults, so the checks can be strict.
 */

import type { Seeded } from '../../../src/base/seeded.ts';
import { Admin } from '../../../src/client/admin/admin.ts';
import type { ConsumerSettings } from '../../../src/client/consumer/settings.ts';
import { Producer } from '../../../src/client/producer/producer.ts';
import { pause } from '../../../src/runtime/scheduling/deadline.ts';
import type { SimHost } from '../../support/sim/sim-host.ts';
import { SimNetwork } from '../../support/sim/sim-network.ts';
import type { SimNode } from '../../support/sim/sim-node.ts';
import type { SimProcess } from '../../support/sim/sim-process.ts';
import { type Trace, WORLD_OWNER, World } from '../../support/sim/world.ts';
import { clusterClient } from '../client.ts';
import { buildCluster } from '../shapes.ts';
import { GROUP_ID, Instance, STYLES, type Style } from './instance.ts';
import { DeploymentLedger } from './ledger.ts';

const CHANGES_MS = 60_000;
const SETTLE_MS = 60_000;

export interface DeploymentResult {
  readonly seed: string;
  readonly failure: string | null;
  readonly hash: string;
  readonly counts: Readonly<Record<string, number | string>>;
}

interface Mode {
  readonly protocol: 'classic' | 'consumer';
  readonly assignors: readonly string[];
}

const MODES: readonly Mode[] = [
  { protocol: 'classic', assignors: ['range', 'cooperative-sticky'] },
  { protocol: 'classic', assignors: ['range'] },
  { protocol: 'classic', assignors: ['cooperative-sticky'] },
  { protocol: 'classic', assignors: ['sticky'] },
  { protocol: 'consumer', assignors: ['range'] },
];

const GRACEFUL_CHANGES = ['roll', 'roll', 'up', 'down', 'partitions', 'topic', 'mode'] as const;
const ALL_CHANGES = [...GRACEFUL_CHANGES, 'kill', 'kill', 'hold', 'brokers', 'brokers', 'delete'] as const;

class Deployment {
  readonly world: World;
  readonly random: Seeded;
  readonly ledger: DeploymentLedger;
  readonly counts = new Map<string, number>();
  readonly #network: SimNetwork;
  readonly #bootstrapServers: string;
  readonly #slots: { host: SimHost; instance: Instance | null }[] = [];
  readonly #topics = new Map<string, number>();
  readonly isStatic: boolean;
  readonly #hasPattern: boolean;
  readonly #workMs: number;
  readonly #nodes: readonly SimNode[];
  readonly #slowFraction: number;
  #mode: Mode;
  #isWriting = true;
  isSettled = false;
  isFinished = false;
  #instanceCount = 0;
  #topicCount = 0;

  constructor(world: World) {
    this.world = world;
    this.random = world.random.fork('deployment');
    this.ledger = new DeploymentLedger(
      (reason) => world.fail(reason),
      () => world.nowMs,
    );
    this.#network = new SimNetwork(world);
    this.ledger.allowsRedelivery = this.random.chance(0.5);
    const shape = this.ledger.allowsRedelivery && this.random.chance(0.4) ? 'combined' : 'one';
    const cluster = buildCluster(this.#network, shape, world.random.fork('setup'));
    this.#bootstrapServers = cluster.bootstrapServers;
    this.#nodes = cluster.nodes;
    this.#slowFraction = this.ledger.allowsRedelivery && this.random.chance(0.4) ? 0.001 : 0;
    for (const node of cluster.nodes) node.start();
    this.isStatic = this.random.chance(0.3);
    this.#hasPattern = this.random.chance(0.3);
    this.#workMs = this.random.pick([0, 5, 20]);
    this.#mode = this.random.pick(MODES);
  }

  say(text: string): void {
    const { process } = this.#network.host('deployment');
    if (process !== null) this.world.say(process, () => `--- ${text}`);
  }

  count(name: string): void {
    this.counts.set(name, (this.counts.get(name) ?? 0) + 1);
  }

  start(): void {
    const process = this.#network.host('deployment').boot();
    this.#work(process).catch((error: unknown) => {
      this.world.fail(`the deployment ended: ${error instanceof Error ? error.stack : String(error)}`);
    });
  }

  async #work(process: SimProcess): Promise<void> {
    const { random } = this;
    const wait = (ms: number) => pause(process.runtime, ms);
    const cluster = clusterClient(
      { runtime: process.runtime, random, bootstrapServers: this.#bootstrapServers },
      'deployment',
    );
    const admin = new Admin(cluster);
    await this.#createTopic(admin, 'orders-0');
    if (random.chance(0.5)) await this.#createTopic(admin, 'orders-1');
    this.#topicCount = 2;
    const producer = new Producer<string, string>(cluster, { lingerMs: 5, deliveryTimeoutMs: 30_000 });
    const writing = this.#write(producer, wait);
    for (let count = 1 + random.int(4); count > 0; count--) await this.#deploy(this.#slots.length);
    while (this.world.nowMs < CHANGES_MS) {
      await wait(random.pick([200, 2_000, 5_000]) * random.between(0.5, 1.5));
      await this.#change(admin, wait);
    }
    this.#isWriting = false;
    await writing;
    while (this.ledger.waiting.length > 0) await wait(50);
    this.isSettled = true;
    await Promise.all(this.#slots.map((_, slot) => this.#stop(slot)));
    const offsets = await admin.groupOffsets(GROUP_ID);
    for (const [topic, partitions] of this.#topics) {
      for (let partition = 0; partition < partitions; partition++) {
        const end =
          (await admin.listOffsets([{ topic, partition, timestamp: -1 }])).get(`${topic}-${partition}`)?.offset ?? -1;
        const committed = [...offsets.values()].find((one) => one.topic === topic && one.partition === partition);
        if (end > 0 && committed?.offset !== end && !this.ledger.allowsRedelivery)
          this.world.fail(`${topic}-${partition} ends at ${end}, and the group has committed ${committed?.offset}`);
      }
    }
    this.isFinished = true;
  }

  async #write(producer: Producer<string, string>, wait: (ms: number) => Promise<void>): Promise<void> {
    const random = this.random.fork('records');
    for (let number = 0; this.#isWriting; number++) {
      const [topic, partitions] = random.pick([...this.#topics]);
      const partition = random.int(partitions);
      producer.send({ topic, partition, key: null, value: String(number) }).then(
        ({ offset }) => {
          if (this.#topics.has(topic)) this.ledger.produced({ topic, partition, offset });
        },
        (error: unknown) => {
          if (this.#topics.has(topic)) this.world.fail(`not written: ${String(error)}`);
        },
      );
      await wait(random.between(1, 30));
    }
    await producer.flush();
  }

  async #createTopic(admin: Admin, name: string): Promise<void> {
    const partitions = 1 + this.random.int(6);
    this.say(`topic ${name} with ${partitions} partitions`);
    for (;;) {
      const outcome = await admin.createTopics([
        { name, partitions, replicationFactor: Math.min(3, this.#nodes.length) },
      ]);
      if (outcome.get(name) === null) break;
    }
    this.#topics.set(name, partitions);
  }

  async #change(admin: Admin, wait: (ms: number) => Promise<void>): Promise<void> {
    const { random } = this;
    const what = random.pick(this.ledger.allowsRedelivery ? ALL_CHANGES : GRACEFUL_CHANGES);
    this.count(what);
    this.say(what);
    if (what === 'up' && this.#slots.length < 8) await this.#deploy(this.#slots.length);
    else if (what === 'down' && this.#slots.length > 1) {
      await this.#stop(this.#slots.length - 1);
      this.#slots.pop();
    } else if (what === 'partitions') {
      const [topic, partitions] = random.pick([...this.#topics]);
      const count = partitions + 1 + random.int(3);
      const error = (await admin.createPartitions([{ name: topic, count }])).get(topic);
      if (error) this.world.fail(String(error));
      this.#topics.set(topic, count);
    } else if (what === 'topic' && this.#hasPattern) await this.#createTopic(admin, `orders-${this.#topicCount++}`);
    else if (what === 'mode' && !this.isStatic) {
      // Only these settings can be changed one instance at a time.
      const isClassic = this.#mode.protocol === 'classic';
      const next = isClassic ? MODES.find(({ protocol }) => protocol === 'consumer') : MODES[0];
      this.#mode = next as Mode;
      await this.#roll(wait);
    } else if (what === 'roll') await this.#roll(wait);
    else if (what === 'kill') await this.#kill(random.int(this.#slots.length), wait);
    else if (what === 'hold') {
      const { process } = this.#network.host(`s${random.int(this.#slots.length)}`);
      if (process !== null) process.heldUntilMs = this.world.nowMs + random.pick([500, 4_000, 9_000]);
    } else if (what === 'brokers') await this.#rollBrokers(wait);
    else if (what === 'delete' && this.#hasPattern && this.#topics.size > 1) await this.#deleteTopic(admin);
  }

  async #deleteTopic(admin: Admin): Promise<void> {
    const topic = this.random.pick([...this.#topics.keys()]);
    this.#topics.delete(topic);
    this.ledger.forget(topic);
    this.say(`delete ${topic}`);
    await admin.deleteTopics([topic]);
  }

  async #kill(slot: number, wait: (ms: number) => Promise<void>): Promise<void> {
    const one = this.#slots[slot];
    if (one?.instance == null) return;
    this.say(`${one.host.name} is killed`);
    await new Promise<void>((resolve) => {
      this.world.after(0, WORLD_OWNER, 'kill', () => {
        one.host.crash('kill');
        this.world.behind(resolve);
      });
    });
    one.instance = null;
    await wait(this.random.pick([0, 300, 10_000]));
    await this.#deploy(slot);
  }

  /** Restarts the brokers cleanly, one at a time. */
  async #rollBrokers(wait: (ms: number) => Promise<void>): Promise<void> {
    for (const node of this.#nodes) {
      this.say(`${node.name} restarts`);
      node.stop();
      while (node.state !== 'down') await wait(50);
      await wait(this.random.pick([0, 1_000]));
      node.start();
      while (node.running === null) await wait(50);
      await wait(this.random.pick([500, 3_000]));
    }
  }

  async #roll(wait: (ms: number) => Promise<void>): Promise<void> {
    const betweenMs = this.random.pick([0, 300, 2_000]);
    for (const slot of this.#slots.keys()) {
      await this.#stop(slot);
      await wait(this.random.float() * betweenMs);
      await this.#deploy(slot);
      await wait(this.random.float() * betweenMs);
    }
  }

  async #stop(slot: number): Promise<void> {
    const one = this.#slots[slot];
    if (one?.instance == null) return;
    this.say(`${one.host.name} stops`);
    await one.instance.stop();
    one.instance = null;
    one.host.exit();
    this.say(`${one.host.name} has stopped`);
  }

  #deploy(slot: number): Promise<void> {
    const host = this.#slots[slot]?.host ?? this.#network.host(`s${slot}`);
    const one = this.#slots[slot] ?? { host, instance: null };
    this.#slots[slot] = one;
    const { protocol, assignors } = this.#mode;
    const settings: Partial<ConsumerSettings> = { groupProtocol: protocol, assignors };
    const style: Style = this.random.pick(STYLES);
    return new Promise((resolve) => {
      this.world.behind(() => {
        const process = host.boot();
        this.world.say(process, () => `--- starts as ${style} ${protocol} ${assignors}`);
        one.instance = new Instance({
          process,
          name: `${host.name}.${++this.#instanceCount}`,
          bootstrapServers: this.#bootstrapServers,
          ledger: this.ledger,
          topics: this.#hasPattern ? /^orders-/ : [...this.#topics.keys()],
          style,
          workMs: this.#workMs,
          counts: this.counts,
          slowFraction: this.#slowFraction,
          settings: this.isStatic ? { ...settings, groupInstanceId: host.name } : settings,
        });
        resolve();
      });
    });
  }
}

function runDeployment(seed: string, trace: Trace | null): DeploymentResult {
  const world = new World(seed, trace);
  const deployment = new Deployment(world);
  deployment.start();
  world.run(CHANGES_MS);
  if (!world.run(world.nowMs + SETTLE_MS, () => deployment.isFinished)) {
    const { waiting } = deployment.ledger;
    world.fail(
      deployment.isSettled ? 'an instance does not stop' : `not handled: ${waiting.length}, such as ${waiting[0]}`,
    );
  }
  const { handled, redelivered, slowestMs, slowest } = deployment.ledger;
  if (deployment.isStatic) deployment.count('static');
  if (deployment.ledger.allowsRedelivery) deployment.count('withFailures');
  return {
    seed,
    failure: world.failure,
    hash: world.hash,
    counts: {
      handled,
      redelivered,
      slowestMs: Math.round(slowestMs),
      slowest,
      ...Object.fromEntries(deployment.counts),
    },
  };
}

/** Runs the seed in its own event-loop turn; see World. */
export function simulateDeployment(
  seed: string,
  { trace }: { readonly trace?: Trace } = {},
): Promise<DeploymentResult> {
  return new Promise((resolve, reject) => {
    setImmediate(() => {
      try {
        resolve(runDeployment(seed, trace ?? null));
      } catch (error) {
        reject(error);
      }
    });
  });
}
