/** Tiered storage in a simulated cluster: the store and its faults, the archive topic with its clients, and the checks. */

import type { Seeded } from '../../../src/base/seeded.ts';
import { pause } from '../../../src/runtime/scheduling/deadline.ts';
import { isOffloading } from '../../../src/storage/log/log-config.ts';
import type { SimNetwork } from '../../support/sim/sim-network.ts';
import { MAX_LATE_MS, SimObjectStore } from '../../support/sim/sim-object-store.ts';
import { WORLD_OWNER, type World } from '../../support/sim/world.ts';
import type { Cluster } from '../shapes.ts';
import type { Watch } from '../watch.ts';
import { Auditor, type HostedReplica } from './auditor.ts';
import { ARCHIVE, type TieredContext } from './context.ts';
import { garbage, leaderOf, lostRecord, notOffloaded, wrongReplicas } from './final-state.ts';
import type { History } from './history.ts';
import { Operator } from './operator.ts';
import { observe } from './probes.ts';
import { Readers } from './readers.ts';
import { Writers } from './writers.ts';

const CHECK_INTERVAL_MS = 200;
const KEEP_MARKER = /\.keep-before-\d+$/;

export interface TieredWorkloadOptions {
  readonly cluster: Cluster;
  readonly watch: Watch;
  /** The end of the faults. */
  readonly untilMs: number;
}

export class TieredWorkload {
  /** What the final check is waiting for, or null once it has passed. */
  #pending: string | null = 'the clients of the archive have not finished';
  readonly #world: World;
  readonly #network: SimNetwork;
  readonly #options: TieredWorkloadOptions;
  readonly #random: Seeded;
  readonly #store: SimObjectStore;
  readonly #context: TieredContext;
  readonly #operator: Operator;
  readonly #readers: Readers;
  #clients: Promise<unknown> = Promise.resolve();
  #isStopped = false;

  constructor(network: SimNetwork, options: TieredWorkloadOptions) {
    const { world } = network;
    const { cluster, watch } = options;
    const process = network.host('archivists').boot();
    const random = world.random.fork('tiered');
    const store = new SimObjectStore(world);
    const auditor = new Auditor(world, cluster.brokers, store.bucket);
    this.#world = world;
    this.#network = network;
    this.#options = options;
    this.#random = random;
    this.#store = store;
    this.#context = {
      runtime: process.runtime,
      random: process.random.fork('load'),
      bootstrapServers: cluster.bootstrapServers,
      cluster,
      auditor,
      partitions: random.pick([1, 1, 2]),
      acknowledged: new Map(),
      pause: (ms) => pause(process.runtime, ms),
      say: (line) => world.say(process, () => line),
      fail: (reason) => world.fail(reason),
      isStopped: () => this.#isStopped,
    };
    this.#operator = new Operator(this.#context, cluster.brokers.length > 1 && random.chance(0.4));
    this.#readers = new Readers(this.#context);
    for (const node of cluster.brokers) node.openStore = (owner) => store.openFor(owner);
    watch.onRecord = (record) => auditor.onCommitted(record);
    observe(auditor);
  }

  get counts(): Readonly<Record<string, number>> {
    const { auditor } = this.#context;
    return { ...this.#store.counts, ...auditor.counts, ...this.#readers.counts, ...this.#operator.counts };
  }

  start(): void {
    const { cluster, untilMs } = this.#options;
    const hosts = cluster.brokers.map(({ host }) => host);
    this.#store.startFaults(hosts, untilMs);
    this.#clients = this.#keep(() => this.#runClients());
    if (hosts.length > 1 && this.#random.chance(0.7)) this.#deposeLater();
  }

  stopWriting(): void {
    this.#isStopped = true;
  }

  /** Runs the world until the final checks have passed. The other tiered topics must have stopped changing. */
  heal(timeoutMs: number): void {
    const world = this.#world;
    this.#check();
    if (!world.run(world.nowMs + timeoutMs, () => this.#pending === null)) world.fail(`in the end, ${this.#pending}`);
  }

  #check(): void {
    void this.#keep(async () => {
      const { auditor, acknowledged, fail } = this.#context;
      const { watch, untilMs } = this.#options;
      await this.#clients;
      const histories = () => auditor.histories.filter((history) => auditor.exists(history));
      const awaitEach = (wrong: (history: History) => string | null) =>
        this.#await(() => histories().flatMap((one) => wrong(one)?.replace(/^/, `${one.name} `) ?? [])[0] ?? null);
      await awaitEach((history) => wrongReplicas(auditor, watch, history));
      this.#pending = 'not every record is readable';
      const readings = histories().map((history) => {
        const { log } = (leaderOf(auditor, history) as HostedReplica).partition;
        const path = history.pathOf(log);
        const lost = lostRecord(history, path, acknowledged);
        if (lost !== null) fail(lost);
        return this.#readers.checkAll(history, path);
      });
      await Promise.all(readings);
      // A delayed request of the operator may still undo the configs.
      const isUndone = (history: History) => {
        const config = leaderOf(auditor, history)?.partition.log.config;
        return config !== undefined && !(isOffloading(config) && config.localRetentionBytes === 0);
      };
      do {
        this.#pending = 'the configs cannot be changed';
        await this.#operator.offload([...new Set(histories().map(({ topic }) => topic))]);
        await awaitEach((history) =>
          isUndone(history) ? null : (notOffloaded(auditor, history) ?? wrongReplicas(auditor, watch, history)),
        );
      } while (histories().some(isUndone));
      await this.#context.pause(Math.max(0, untilMs + MAX_LATE_MS - this.#world.nowMs));
      await this.#await(() => {
        this.#releaseKeptSegments();
        return garbage(auditor, this.#store.bucket);
      });
      this.#pending = null;
    });
  }

  /** Removes the markers of kept segments, as the manual advises. A marker without a cause stays, and fails the run. */
  #releaseKeptSegments(): void {
    const { bucket } = this.#store;
    const { auditor } = this.#context;
    for (const key of bucket.objects.keys()) {
      if (!KEEP_MARKER.test(key)) continue;
      const history = auditor.historyOfKey(key.replace(KEEP_MARKER, '/'));
      if (history?.mayBeKept && (auditor.exists(history) || auditor.isDeletionForgotten(history))) bucket.remove(key);
    }
  }

  finish(): void {
    this.#isStopped = true;
    observe(null);
  }

  async #runClients(): Promise<void> {
    const operator = this.#operator;
    const writers = new Writers(this.#context);
    await operator.create();
    const jitterMs = this.#random.pick([0, 1_000]);
    const transactionalIds = ['archiver0', 'archiver1'].filter(() => this.#random.chance(0.5));
    await Promise.all([
      operator.run(),
      this.#readers.browse(),
      writers.writePlain(jitterMs),
      ...transactionalIds.map((id) => writers.writeTransactions(id)),
    ]);
  }

  /**
   * Cuts the followers of an archive partition off until they may have left the ISR, and then pauses or isolates the
   * leader. The leader still reaches the store, and its successor may lack records that it has uploaded.
   */
  #deposeLater(): void {
    const { auditor } = this.#context;
    const { cluster, untilMs } = this.#options;
    const [world, network, random] = [this.#world, this.#network, this.#random];
    const after = (ms: number, run: () => void) =>
      world.nowMs + ms < untilMs && world.after(ms, WORLD_OWNER, 'deposing', run);
    after(random.between(500, 3_000), () => {
      const replicas = auditor.histories
        .filter(({ name }) => name === `${ARCHIVE}-0`)
        .flatMap((history) => auditor.replicasOf(history));
      const [leader, ...followers] = replicas
        .sort((a, b) => Number(b.partition.isLeader) - Number(a.partition.isLeader))
        .map(({ node }) => network.host(node));
      if (leader === undefined) return this.#deposeLater();
      for (const follower of followers) network.cut(follower, leader);
      after(random.pick([0, 3_500, 4_500]), () => {
        network.heal(1);
        const lastsMs = random.pick([3_500, 5_000]);
        if (leader.process !== null && random.chance(0.5)) leader.process.heldUntilMs = world.nowMs + lastsMs;
        else for (const { host } of cluster.nodes) if (host !== leader) network.cut(leader, host);
        after(lastsMs, () => {
          network.heal(1);
          this.#deposeLater();
        });
      });
    });
  }

  async #await(wrong: () => string | null): Promise<void> {
    for (let found = wrong(); found !== null; found = wrong()) {
      this.#pending = found;
      await this.#context.pause(CHECK_INTERVAL_MS);
    }
  }

  /** An error that a loop did not expect fails the run. */
  #keep(run: () => Promise<void>): Promise<void> {
    return run().catch((error: unknown) => {
      this.#world.fail(`tiered storage: ${error instanceof Error ? error.stack : String(error)}`);
    });
  }
}
