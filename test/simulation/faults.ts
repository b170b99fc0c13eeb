/** Injects the faults of a simulation, chosen by the seed, until the quiet phase begins. */

import type { Seeded } from '../../src/base/seeded.ts';
import type { CrashKind } from '../support/sim/disk.ts';
import type { SimHost } from '../support/sim/sim-host.ts';
import type { SimNetwork } from '../support/sim/sim-network.ts';
import type { SimNode } from '../support/sim/sim-node.ts';
import { WORLD_OWNER, type World } from '../support/sim/world.ts';

export interface FaultOptions {
  readonly world: World;
  readonly network: SimNetwork;
  readonly nodes: readonly SimNode[];
  /** Whether the node may lose unsynced pages if the power fails now. */
  readonly mayLosePages: (node: SimNode) => boolean;
  /** Whether this node's data loss forbids other crashes until it is back, since those would count as losses too. */
  readonly lossBinds: (node: SimNode) => boolean;
  /** Whether the node runs again and nothing depends on the data that it lost. */
  readonly isRecovered: (node: SimNode) => boolean;
  readonly clients: readonly SimHost[];
  /** The last known leader of the quorum. */
  readonly controller: () => number;
  /** Kills or starts a consumer of the group. */
  readonly reader: () => void;
  /** Another process takes over the transactional ids. */
  readonly transactors: () => void;
  /** No fault begins after this. */
  readonly untilMs: number;
  /** Whether writes become slow or hang from time to time, in addition to the other faults. */
  readonly hasSlowWrites?: boolean;
  /** The relative frequency of each kind of fault. */
  readonly weights: Readonly<Partial<Record<FaultKind, number>>>;
}

export type FaultKind =
  | 'kill'
  | 'power'
  | 'tornKill'
  | 'tornPower'
  | 'outage'
  | 'killLeader'
  | 'reader'
  | 'transactors'
  | 'restart'
  | 'hold'
  | 'cut'
  | 'slow'
  | 'reset'
  | 'clock'
  | 'fullDisk'
  | 'badDisk'
  | 'slowDisk';

export class Faults {
  readonly #options: FaultOptions;
  readonly #random: Seeded;
  readonly counts = new Map<FaultKind, number>();
  /** Each seed enables only some kinds of faults, at varying rates, so that rare combinations become likely. */
  readonly #kinds: readonly (readonly [FaultKind, number])[];
  readonly #pace: number;
  #quiet = false;
  /** A node that has lost pages, which the controller may not know yet. */
  #lossy: SimNode | null = null;

  constructor(options: FaultOptions) {
    this.#options = options;
    this.#random = options.world.random.fork('faults');
    const all = Object.entries(options.weights) as [FaultKind, number][];
    const share = this.#random.pick([0.3, 0.6, 1]);
    const some = all.filter(() => this.#random.chance(share));
    this.#kinds = some.length > 0 ? some : all;
    this.#pace = this.#random.pick([0.25, 1, 1, 2]);
    for (const node of options.nodes) {
      const random = options.world.random.fork(`disk/${node.name}`);
      node.host.disk.syncMs = () => random.between(0.2, 4);
    }
  }

  start(): void {
    this.#next();
    this.#keepUp();
    if (this.#options.hasSlowWrites) for (const node of this.#options.nodes) this.#slowWrites(node);
  }

  /** Repairs all faults and restarts stopped nodes. */
  repair(): void {
    this.#quiet = true;
    const { network, nodes } = this.#options;
    network.heal(0.5);
    for (const node of nodes) {
      const { host } = node;
      host.disk.fault = null;
      host.disk.slowness = 1;
      host.disk.writeMs = null;
      host.disk.capacity = Number.POSITIVE_INFINITY;
      host.disk.noCrash();
      host.skewMs = 0;
    }
  }

  #after(ms: number, kind: string, run: () => void): void {
    this.#options.world.after(ms, WORLD_OWNER, kind, run);
  }

  /** A node that is down is started again after a while, as an operator or a supervisor would. */
  #keepUp(): void {
    for (const node of this.#options.nodes) {
      // A directory that has failed is out of service until its node is started again.
      if (this.#quiet && node.hadDiskErrors) this.#stop(node);
      if (node.state === 'down') {
        const ms = this.#quiet ? 10 : this.#random.pick([10, 500, 3_000]);
        this.#after(ms, 'start', () => node.start());
      }
    }
    this.#after(500, 'look', () => this.#keepUp());
  }

  #next(): void {
    const { world, untilMs } = this.#options;
    const ms = this.#random.pick([200, 800, 2_000, 4_000]) * this.#random.between(0.5, 1.5) * this.#pace;
    if (world.nowMs + ms >= untilMs) return;
    this.#after(ms, 'fault', () => {
      this.#inject(this.#pick());
      this.#next();
    });
  }

  #pick(): FaultKind {
    const entries = this.#kinds;
    let at = this.#random.between(
      0,
      entries.reduce((sum, [, weight]) => sum + weight, 0),
    );
    for (const [kind, weight] of entries) {
      at -= weight;
      if (at < 0) return kind;
    }
    return 'kill';
  }

  #inject(kind: FaultKind): void {
    const node = this.#random.pick(this.#options.nodes);
    this.counts.set(kind, (this.counts.get(kind) ?? 0) + 1);
    this.#options.world.note(WORLD_OWNER, `fault ${kind}`, node.name);
    this.#faults[kind](node);
  }

  #crash(node: SimNode, wanted: CrashKind): void {
    const { mayLosePages, lossBinds } = this.#options;
    if (this.#isBound(node)) return;
    const kind = wanted === 'power' && mayLosePages(node) ? 'power' : 'kill';
    if (kind === 'power' && lossBinds(node)) this.#lossy = node;
    node.crash(kind);
  }

  /**
   * Never stops the only node with all data: a newly elected controller may consider dead nodes alive and grant the
   * shutdown.
   */
  #stop(node: SimNode): void {
    if (!this.#isBound(node)) node.stop();
  }

  #isBound(node: SimNode): boolean {
    if (this.#lossy !== null && this.#options.isRecovered(this.#lossy)) this.#lossy = null;
    return this.#lossy !== null && this.#lossy !== node && this.#options.lossBinds(node);
  }

  readonly #faults: Record<FaultKind, (node: SimNode) => void> = {
    kill: (node) => this.#crash(node, 'kill'),
    power: (node) => this.#crash(node, 'power'),
    tornKill: (node) => node.host.disk.crashIn(1 + this.#random.int(30), () => this.#crash(node, 'kill')),
    tornPower: (node) => node.host.disk.crashIn(1 + this.#random.int(30), () => this.#crash(node, 'power')),
    outage: () => {
      const kind = this.#random.pick(['kill', 'power'] as const);
      for (const node of this.#options.nodes) this.#crash(node, kind);
    },
    killLeader: () => {
      const id = this.#options.controller();
      const leader = this.#options.nodes.find(({ config }) => config.nodeId === id);
      if (leader !== undefined) this.#crash(leader, this.#random.pick(['kill', 'power'] as const));
    },
    reader: () => this.#options.reader(),
    transactors: () => this.#options.transactors(),
    restart: (node) => this.#stop(node),
    hold: (node) => {
      const { process } = node.host;
      if (process !== null)
        process.heldUntilMs = this.#options.world.nowMs + this.#random.pick([50, 1_000, 5_000, 12_000]);
    },
    cut: () => this.#partition(),
    slow: (node) => {
      const other = this.#other(node.host);
      const ms = this.#random.pick([5, 50, 500]);
      this.#options.network.slow(node.host, other, ms / 2, ms);
      this.#options.network.slow(other, node.host, ms / 2, ms);
      this.#healLater();
    },
    reset: (node) => this.#options.network.resetBetween(node.host, this.#other(node.host)),
    clock: ({ host }) => {
      host.skewMs += this.#random.pick([-3_600_000, -5_000, -100, 100, 5_000, 60_000]);
    },
    fullDisk: (node) => {
      const { host } = node;
      if (this.#isBound(node)) return;
      const room = this.#random.pick([0, 3_000, 4 * 1024 * 1024 + 5_000]);
      host.disk.capacity = host.disk.usedBytes + room;
      this.#after(this.#random.between(200, 5_000), 'disk has room', () => {
        host.disk.capacity = Number.POSITIVE_INFINITY;
      });
    },
    badDisk: (node) => {
      if (!this.#isBound(node)) this.#badDisk(node);
    },
    slowDisk: ({ host }) => {
      host.disk.slowness = this.#random.pick([10, 100]);
      this.#after(3_000, 'disk is quick', () => {
        host.disk.slowness = 1;
      });
    },
  };

  #other(host: SimHost): SimHost {
    const others = [...this.#options.nodes.map((node) => node.host), ...this.#options.clients].filter(
      (one) => one !== host,
    );
    return this.#random.pick(others);
  }

  /** Cuts the network between two groups of hosts, or only out of or into one host. */
  #partition(): void {
    const { network, nodes, clients } = this.#options;
    const hosts = [...nodes.map((node) => node.host), ...clients];
    const some = hosts.filter(() => this.#random.chance(0.5));
    const rest = hosts.filter((host) => !some.includes(host));
    const oneWay = this.#random.chance(0.3);
    for (const one of some) {
      for (const other of rest) {
        network.cut(one, other);
        if (!oneWay) network.cut(other, one);
      }
    }
    this.#healLater();
  }

  #healLater(): void {
    const ms = this.#random.pick([300, 2_000, 8_000]);
    const share = this.#random.pick([0, 0.5, 1]);
    this.#after(ms, 'heal', () => this.#options.network.heal(share));
  }

  /**
   * Alternates between fast, slow and hanging writes, independently of the other faults, so that those strike in every
   * mode and during every switch. Each slow phase begins with a write that is slow enough to be detected.
   */
  #slowWrites({ host, config, name }: SimNode): void {
    const { world } = this.#options;
    const random = world.random.fork(`slow writes/${name}`);
    const beginPhase = (): void => {
      if (this.#quiet) return;
      const kind = random.pick(['fast', 'slow', 'slow', 'slow', 'hanging'] as const);
      const phaseMs = random.between(300, kind === 'hanging' ? 8_000 : 4_000);
      const endMs = world.nowMs + phaseMs;
      const where = random.pick(['/', ...config.logDirs]);
      const maxMs = random.pick([2, 15, 40, 400]);
      const includesMetadata = random.chance(0.5);
      const detected = new Set<boolean>();
      const writeMs = (path: string): number => {
        const isMetadata = path.includes('__cluster_metadata');
        if (!path.startsWith(where) || !path.endsWith('.log') || (isMetadata && !includesMetadata)) return 0;
        if (detected.has(isMetadata))
          return kind === 'hanging' ? Math.max(0, endMs - world.nowMs) : random.between(0, maxMs);
        detected.add(isMetadata);
        return 300;
      };
      world.note(WORLD_OWNER, `writes are ${kind}`, name);
      host.disk.writeMs = kind === 'fast' ? null : writeMs;
      this.#after(phaseMs, 'write speed', beginPhase);
    };
    this.#after(random.between(0, 3_000), 'write speed', beginPhase);
  }

  /** Some calls fail for a while. */
  #badDisk({ host, config }: SimNode): void {
    const random = this.#options.world.random.fork(`bad/${this.counts.get('badDisk')}`);
    const operation = this.#random.pick(['write', 'sync', 'read', 'rename', 'open'] as const);
    const share = this.#random.pick([0.02, 0.2, 1]);
    const where = this.#random.pick(['/', ...config.logDirs]);
    host.disk.fault = (what, path) =>
      what === operation && path.startsWith(where) && random.chance(share) ? 'EIO' : null;
    this.#after(this.#random.between(50, 2_000), 'disk is good', () => {
      host.disk.fault = null;
    });
  }
}
