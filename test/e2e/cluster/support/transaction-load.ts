/**
 * The transactional clients and the checkers of the simulation (test/simulation/transactions), in real time on a cluster of
 * real processes: writers over several partitions, copiers that commit their offsets with their output, and readers.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { Seeded } from '../../../../src/base/seeded.ts';
import { connect } from '../../../../src/entry/client.ts';
import { nodeRuntime } from '../../../../src/runtime/node/node-runtime.ts';
import type { StoredRecord } from '../../../simulation/ledger.ts';
import { LatestLedger } from '../../../simulation/transactions/latest-ledger.ts';
import { TransactionLedger } from '../../../simulation/transactions/ledger.ts';
import { Onlookers } from '../../../simulation/transactions/observers.ts';
import type { ClientContext, SharedState } from '../../../simulation/transactions/shared-state.ts';
import { Transactors } from '../../../simulation/transactions/transactors.ts';

const INPUT = 'copied';
const PARTITIONS = 4;
const TIMEOUT_MS = 180_000;

export class TransactionLoad {
  readonly #bootstrapServers: string;
  readonly #shared: SharedState;
  readonly #onlookers: Onlookers;
  #transactors: Transactors | undefined;
  #feeding: Promise<Map<number, StoredRecord[]>> | undefined;
  #processes = 0;
  #failure: string | undefined;

  constructor(bootstrapServers: string, replicationFactor: number) {
    this.#bootstrapServers = bootstrapServers;
    const fail = (reason: string) => {
      this.#failure ??= reason;
    };
    this.#shared = {
      ledger: new TransactionLedger(fail),
      latest: new LatestLedger(fail),
      input: INPUT,
      partitions: PARTITIONS,
      replicationFactor,
      protocol: 2,
      fail,
      isStopped: false,
      isFinished: false,
    };
    this.#onlookers = new Onlookers(this.#client('onlookers'));
  }

  async start(): Promise<void> {
    await using client = connect({ bootstrapServers: this.#bootstrapServers, logger: null });
    const { replicationFactor } = this.#shared;
    await client.createTopics([{ name: INPUT, partitions: PARTITIONS, replicationFactor }]);
    await this.#onlookers.start();
    this.#feeding = this.#feed();
    this.replace();
  }

  /** Starts new clients with the same transactional ids, which fences the previous ones. */
  replace(): void {
    if (this.#transactors !== undefined) this.#transactors.isReplaced = true;
    this.#transactors = new Transactors(this.#client(`transactors ${this.#processes++}`));
    this.#transactors.start();
  }

  /** Rejects with the first violation, or returns a summary. */
  async finish(): Promise<string> {
    const { ledger, latest } = this.#shared;
    this.#shared.isStopped = true;
    await this.#until(() => this.#transactors?.writing === 0, 'transactions do not end');
    this.#onlookers.check((await this.#feeding) ?? new Map());
    await this.#until(() => this.#onlookers.isChecked, 'not everything is copied, committed and read');
    return `${ledger.begun} transactions, ${ledger.committed} known to be committed, ${ledger.read} of their records read; ${latest.left} of ${latest.written} keyed records are left`;
  }

  async #until(isDone: () => boolean, otherwise: string): Promise<void> {
    const deadline = performance.now() + TIMEOUT_MS;
    while (!isDone() && this.#failure === undefined) {
      if (performance.now() > deadline) throw new Error(`${otherwise} within ${TIMEOUT_MS} ms`);
      await sleep(100);
    }
    if (this.#failure !== undefined) throw new Error(this.#failure);
  }

  /** Produces the records to copy, and returns them by partition. */
  async #feed(): Promise<Map<number, StoredRecord[]>> {
    await using client = connect({ bootstrapServers: this.#bootstrapServers, logger: null });
    const content = new Map<number, StoredRecord[]>();
    const producer = client.producer({ deliveryTimeoutMs: TIMEOUT_MS });
    for (let number = 0; !this.#shared.isStopped; number++) {
      const partition = number % PARTITIONS;
      const { offset } = await producer.send({ topic: INPUT, partition, value: `${number}` });
      content.set(partition, [...(content.get(partition) ?? []), { offset, value: `${number}` }]);
      await sleep(20);
    }
    return content;
  }

  #client(name: string): ClientContext {
    return {
      runtime: nodeRuntime,
      random: new Seeded(`${name} ${Date.now()}`),
      bootstrapServers: this.#bootstrapServers,
      shared: this.#shared,
      pause: (ms) => sleep(ms),
      say: () => {},
    };
  }
}
