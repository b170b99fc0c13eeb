/**
 * Simulates a service whose instances are deployed in turn, scaled and switched to another protocol, while topics are
 * added, extended and deleted. There are no infrastructure faults, so the checks can be strict.
 */
import { Admin } from '../../../src/client/admin/admin.ts';
import type { ConsumerSettings } from '../../../src/client/consumer/settings.ts';
import { Producer } from '../../../src/client/producer/producer.ts';
import { pause } from '../../../src/runtime/scheduling/deadline.ts';
import type { Seeded } from '../../support/sim/seeded.ts';
import type { SimHost } from '../../support/sim/sim-host.ts';
import { SimNetwork } from '../../support/sim/sim-network.ts';
import type { SimNode } from '../../support/sim/sim-node.ts';
import type { SimProcess } from '../../support/sim/sim-process.ts';
import { type Trace, WORLD_OWNER, World } from '../../support/sim/world.ts';
import { clusterClient } from '../client.ts';
import { buildCluster } from '../shapes.ts';
import { Instance, STYLES, type Style, TEAM } from './instance.ts';
import { TeamLedger } from './team-ledger.ts';

const TROUBLE_MS = 60_000;
const CALM_MS = 60_000;

export interface TeamResult {
  readonly seed: string;
  readonly failure: string | null;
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

const CALM = ['roll', 'roll', 'up', 'down', 'partitions', 'topic', 'mode'] as const;
const ROUGH = [...CALM, 'kill', 'kill', 'hold', 'brokers', 'brokers', 'delete'] as const;

class Team {
  readonly world: World;
  readonly random: Seeded;
  readonly ledger: TeamLedger;
  readonly counts = new Map<string, number>();
  readonly #network: SimNetwork;
  readonly #bootstrapServers: string;
  readonly #seats: { host: SimHost; instance: Instance | null }[] = [];
  readonly #topics = new Map<string, number>();
  readonly isStatic: boolean;
  readonly #hasPattern: boolean;
  readonly #workMs: number;
  readonly #nodes: readonly SimNode[];
  readonly #slowShare: number;
  #mode: Mode;
  #isWriting = true;
  isSettled = false;
  isOver = false;
  #lives = 0;
  #topicCount = 0;

  constructor(world: World) {
    this.world = world;
    this.random = world.random.fork('team');
    this.ledger = new TeamLedger(
      (reason) => world.fail(reason),
      () => world.nowMs,
    );
    this.#network = new SimNetwork(world);
    this.ledger.allowsRedelivery = this.random.chance(0.5);
    const shape = this.ledger.allowsRedelivery && this.random.chance(0.4) ? 'combined' : 'one';
    const cluster = buildCluster(this.#network, shape, world.random.fork('setup'));
    this.#bootstrapServers = cluster.bootstrapServers;
    this.#nodes = cluster.nodes;
    this.#slowShare = this.ledger.allowsRedelivery && this.random.chance(0.4) ? 0.001 : 0;
    for (const node of cluster.nodes) node.start();
    this.isStatic = this.random.chance(0.3);
    this.#hasPattern = this.random.chance(0.3);
    this.#workMs = this.random.pick([0, 5, 20]);
    this.#mode = this.random.pick(MODES);
  }

  say(text: string): void {
    const { process } = this.#network.host('team');
    if (process !== null) this.world.say(process, () => `--- ${text}`);
  }

  count(name: string): void {
    this.counts.set(name, (this.counts.get(name) ?? 0) + 1);
  }

  start(): void {
    const process = this.#network.host('team').boot();
    this.#work(process).catch((error: unknown) => {
      this.world.fail(`the team ended: ${error instanceof Error ? error.stack : String(error)}`);
    });
  }

  async #work(process: SimProcess): Promise<void> {
    const { random } = this;
    const wait = (ms: number) => pause(process.runtime, ms);
    const cluster = clusterClient(
      { runtime: process.runtime, random, bootstrapServers: this.#bootstrapServers },
      'team',
    );
    const admin = new Admin(cluster);
    await this.#makeTopic(admin, 'orders-0');
    if (random.chance(0.5)) await this.#makeTopic(admin, 'orders-1');
    this.#topicCount = 2;
    const producer = new Producer<string, string>(cluster, { lingerMs: 5, deliveryTimeoutMs: 30_000 });
    const writing = this.#write(producer, wait);
    for (let count = 1 + random.int(4); count > 0; count--) await this.#deploy(this.#seats.length);
    while (this.world.nowMs < TROUBLE_MS) {
      await wait(random.pick([200, 2_000, 5_000]) * random.between(0.5, 1.5));
      await this.#change(admin, wait);
    }
    this.#isWriting = false;
    await writing;
    while (this.ledger.waiting.length > 0) await wait(50);
    this.isSettled = true;
    await Promise.all(this.#seats.map((_, seat) => this.#end(seat)));
    const offsets = await admin.groupOffsets(TEAM);
    for (const [topic, partitions] of this.#topics) {
      for (let partition = 0; partition < partitions; partition++) {
        const end =
          (await admin.listOffsets([{ topic, partition, timestamp: -1 }])).get(`${topic}-${partition}`)?.offset ?? -1;
        const committed = [...offsets.values()].find((one) => one.topic === topic && one.partition === partition);
        if (end > 0 && committed?.offset !== end && !this.ledger.allowsRedelivery)
          this.world.fail(`${topic}-${partition} ends at ${end}, and the group has committed ${committed?.offset}`);
      }
    }
    this.isOver = true;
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

  async #makeTopic(admin: Admin, name: string): Promise<void> {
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
    const what = random.pick(this.ledger.allowsRedelivery ? ROUGH : CALM);
    this.count(what);
    this.say(what);
    if (what === 'up' && this.#seats.length < 8) await this.#deploy(this.#seats.length);
    else if (what === 'down' && this.#seats.length > 1) {
      await this.#end(this.#seats.length - 1);
      this.#seats.pop();
    } else if (what === 'partitions') {
      const [topic, partitions] = random.pick([...this.#topics]);
      const count = partitions + 1 + random.int(3);
      const error = (await admin.createPartitions([{ name: topic, count }])).get(topic);
      if (error) this.world.fail(String(error));
      this.#topics.set(topic, count);
    } else if (what === 'topic' && this.#hasPattern) await this.#makeTopic(admin, `orders-${this.#topicCount++}`);
    else if (what === 'mode' && !this.isStatic) {
      // Only these settings can be changed one instance at a time.
      const isClassic = this.#mode.protocol === 'classic';
      const next = isClassic ? MODES.find(({ protocol }) => protocol === 'consumer') : MODES[0];
      this.#mode = next as Mode;
      await this.#roll(wait);
    } else if (what === 'roll') await this.#roll(wait);
    else if (what === 'kill') await this.#kill(random.int(this.#seats.length), wait);
    else if (what === 'hold') {
      const { process } = this.#network.host(`s${random.int(this.#seats.length)}`);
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

  async #kill(seat: number, wait: (ms: number) => Promise<void>): Promise<void> {
    const one = this.#seats[seat];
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
    await this.#deploy(seat);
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
    for (const seat of this.#seats.keys()) {
      await this.#end(seat);
      await wait(this.random.float() * betweenMs);
      await this.#deploy(seat);
      await wait(this.random.float() * betweenMs);
    }
  }

  async #end(seat: number): Promise<void> {
    const one = this.#seats[seat];
    if (one?.instance == null) return;
    this.say(`${one.host.name} ends`);
    await one.instance.stop();
    one.instance = null;
    one.host.exit();
    this.say(`${one.host.name} has ended`);
  }

  #deploy(seat: number): Promise<void> {
    const host = this.#seats[seat]?.host ?? this.#network.host(`s${seat}`);
    const one = this.#seats[seat] ?? { host, instance: null };
    this.#seats[seat] = one;
    const { protocol, assignors } = this.#mode;
    const settings: Partial<ConsumerSettings> = { groupProtocol: protocol, assignors };
    const style: Style = this.random.pick(STYLES);
    return new Promise((resolve) => {
      this.world.behind(() => {
        const process = host.boot();
        this.world.say(process, () => `--- begins as ${style} ${protocol} ${assignors}`);
        one.instance = new Instance({
          process,
          name: `${host.name}.${++this.#lives}`,
          bootstrapServers: this.#bootstrapServers,
          ledger: this.ledger,
          topics: this.#hasPattern ? /^orders-/ : [...this.#topics.keys()],
          style,
          workMs: this.#workMs,
          counts: this.counts,
          slowShare: this.#slowShare,
          settings: this.isStatic ? { ...settings, groupInstanceId: host.name } : settings,
        });
        resolve();
      });
    });
  }
}

function runTeam(seed: string, trace: Trace | null): TeamResult {
  const world = new World(seed, trace);
  const team = new Team(world);
  team.start();
  world.run(TROUBLE_MS);
  if (!world.run(world.nowMs + CALM_MS, () => team.isOver)) {
    const { waiting } = team.ledger;
    world.fail(team.isSettled ? 'an instance does not end' : `not handled: ${waiting.length}, such as ${waiting[0]}`);
  }
  const { handled, again, slowestMs, slowest } = team.ledger;
  if (team.isStatic) team.count('static');
  if (team.ledger.allowsRedelivery) team.count('rough');
  return {
    seed,
    failure: world.failure,
    counts: { handled, again, slowestMs: Math.round(slowestMs), slowest, ...Object.fromEntries(team.counts) },
  };
}

/** Runs the seed in its own event-loop turn; see World. */
export function simulateTeam(seed: string, trace: Trace | null = null): Promise<TeamResult> {
  return new Promise((resolve, reject) => {
    setImmediate(() => {
      try {
        resolve(runTeam(seed, trace));
      } catch (error) {
        reject(error);
      }
    });
  });
}
