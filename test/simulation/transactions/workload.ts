/**
 * Transactions in a simulated cluster. The client process is occasionally killed or paused and replaced by one with the
 * same transactional ids, while the consumers keep running.
 */

import type { Seeded } from '../../../src/base/seeded.ts';
import { pause } from '../../../src/runtime/scheduling/deadline.ts';
import type { SimHost } from '../../support/sim/sim-host.ts';
import type { SimNetwork } from '../../support/sim/sim-network.ts';
import type { SimProcess } from '../../support/sim/sim-process.ts';
import type { World } from '../../support/sim/world.ts';
import type { PartitionEnd, StoredRecord } from '../ledger.ts';
import { LatestLedger } from './latest-ledger.ts';
import { TransactionLedger } from './ledger.ts';
import { Onlookers } from './observers.ts';
import type { ClientContext, SharedState } from './shared-state.ts';
import { Transactors } from './transactors.ts';

export interface SceneOptions
  extends Pick<SharedState, 'input' | 'partitions' | 'replicationFactor' | 'protocol' | 'topicConfigs'> {
  readonly bootstrapServers: string;
}

/** The possible pauses of a process while another one replaces it. */
const PAUSE_DURATIONS_MS = [1_000, 5_000, 12_000];

export class TransactionWorkload {
  readonly hosts: readonly SimHost[];
  readonly #world: World;
  readonly #random: Seeded;
  readonly #options: SceneOptions;
  readonly #shared: SharedState;
  readonly #onlookers: Onlookers;
  #transactors: Transactors | null = null;
  #at = 0;

  constructor(network: SimNetwork, options: SceneOptions) {
    const { world } = network;
    const fail = (reason: string) => world.fail(reason);
    this.#world = world;
    this.#random = world.random.fork('transactions');
    this.#options = options;
    this.#shared = {
      ...options,
      ledger: new TransactionLedger(fail),
      latest: new LatestLedger(fail),
      fail,
      isStopped: false,
      isFinished: false,
    };
    // One more host than can be paused at once, so that the next process can always start.
    this.hosts = ['transactors', 'transactors2', 'transactors3'].map((name) => network.host(name));
    this.#onlookers = new Onlookers(this.#clientOn(network.host('onlookers').boot()));
  }

  start(): void {
    this.#onlookers.start().then(() => this.replace());
  }

  /** Kills or pauses the process and starts its replacement. */
  replace(): void {
    const before = this.hosts[this.#at] as SimHost;
    if (this.#transactors !== null) {
      this.#transactors.isReplaced = true;
      const { process } = before;
      if (process !== null && this.#random.chance(0.5)) {
        process.heldUntilMs = this.#world.nowMs + this.#random.pick(PAUSE_DURATIONS_MS);
        this.#at = (this.#at + 1) % this.hosts.length;
      }
    }
    const host = this.hosts[this.#at] as SimHost;
    host.crash('kill');
    this.#world.behind(() => {
      this.#transactors = new Transactors(this.#clientOn(host.boot()));
      this.#transactors.start();
    });
  }

  stopWriting(): void {
    this.#shared.isStopped = true;
  }

  get isSettled(): boolean {
    return this.#transactors?.writing === 0;
  }

  check(input: ReadonlyMap<number, readonly StoredRecord[]>): void {
    this.#onlookers.check(input);
  }

  get ends(): readonly PartitionEnd[] {
    return this.#onlookers.ends;
  }

  get isChecked(): boolean {
    return this.#onlookers.isChecked;
  }

  finish(): void {
    this.#shared.isStopped = true;
    this.#shared.isFinished = true;
  }

  get counts(): Readonly<Record<string, number>> {
    const { ledger, latest } = this.#shared;
    return {
      transactions: ledger.begun,
      committed: ledger.committed,
      committedRead: ledger.read,
      keyed: latest.written,
      keyedLeft: latest.left,
    };
  }

  #clientOn(process: SimProcess): ClientContext {
    const { runtime, world } = process;
    return {
      runtime,
      random: process.random.fork('load'),
      bootstrapServers: this.#options.bootstrapServers,
      shared: this.#shared,
      pause: (ms) => pause(runtime, ms),
      say: (text) => world.say(process, text),
    };
  }
}
