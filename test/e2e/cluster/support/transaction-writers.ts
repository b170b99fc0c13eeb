/** Overlapping transactions that commit or abort across the partitions of one topic, and a ledger of their outcomes. */
import { setTimeout as sleep } from 'node:timers/promises';
import { ClusterClient } from '../../../../src/client/cluster/cluster-client.ts';
import { nodeRuntime } from '../../../../src/runtime/node/node-runtime.ts';
import { TransactionClient } from '../../../support/transaction-client.ts';
import type { ReadRecord } from './remote-records.ts';

const RECORDS = 3;
/** The longest time for which each writer keeps a transaction open. The last one's transactions span segments. */
const OPEN_MS = [200, 400, 8_000];

/** `unknown`: the commit was sent, but not acknowledged. */
type Outcome = 'committed' | 'aborted' | 'unknown';

export class TransactionWriters {
  /** By the number of the transaction. An open one counts as aborted. */
  readonly outcomes: Outcome[] = [];
  readonly #cluster: ClusterClient;
  readonly #topic: { readonly name: string; readonly partitions: number };
  readonly #running: Promise<unknown>;
  #isStopped = false;

  constructor(bootstrapServers: string, topic: { readonly name: string; readonly partitions: number }) {
    this.#cluster = new ClusterClient({ runtime: nodeRuntime, settings: { bootstrapServers } });
    this.#topic = topic;
    this.#running = Promise.all(OPEN_MS.map((openMs) => this.#write(openMs)));
  }

  count(outcome: Outcome): number {
    return this.outcomes.filter((other) => other === outcome).length;
  }

  /** Resolves once no transaction is open. */
  async stop(): Promise<void> {
    this.#isStopped = true;
    await this.#running;
    this.#cluster.close();
  }

  /** Throws if the committed records of a partition repeat, or belong to an aborted transaction. */
  checkPartition(records: readonly ReadRecord[]): Map<number, number> {
    const counts = new Map<number, number>();
    for (const { offset, value } of records) {
      const [number = -1, index] = String(value).split(' ', 2).map(Number);
      if (this.outcomes[number] === 'aborted') throw new Error(`offset ${offset} is of aborted transaction ${number}`);
      if (index !== (counts.get(number) ?? 0)) throw new Error(`offset ${offset} is record ${index} of ${number}`);
      counts.set(number, index + 1);
    }
    return counts;
  }

  /** Also throws unless each transaction is complete or absent, and each acknowledged commit is complete. */
  checkAll(partitions: readonly (readonly ReadRecord[])[]): void {
    const counts = partitions.map((records) => this.checkPartition(records));
    for (const [number, outcome] of this.outcomes.entries()) {
      const found = counts.map((partition) => partition.get(number) ?? 0);
      const expected = outcome === 'committed' || found.some((count) => count > 0) ? RECORDS : 0;
      if (found.every((count) => count === expected)) continue;
      throw new Error(`${outcome} transaction ${number} has ${found.join(' and ')} records instead of ${expected}`);
    }
  }

  async #write(openMs: number): Promise<void> {
    const options = { cluster: this.#cluster, transactionalId: `open-${openMs}`, timeoutMs: 60_000 };
    for (;;) {
      const client = new TransactionClient({ ...options, protocol: 2 });
      try {
        await client.init();
        while (!this.#isStopped) await this.#transact(client, openMs);
        return;
      } catch {
        // The next client's `init` ends the open transaction.
        await sleep(100);
      }
    }
  }

  async #transact(client: TransactionClient, openMs: number): Promise<void> {
    const number = this.outcomes.push('aborted') - 1;
    const records = Array.from({ length: RECORDS }, (_, i) => ({ key: null, value: `${number} ${i} `.padEnd(200) }));
    for (let partition = 0; partition < this.#topic.partitions; partition++) {
      await client.send(this.#topic.name, partition, records);
    }
    await sleep(Math.random() * openMs);
    if (Math.random() < 0.3) return client.end(false);
    this.outcomes[number] = 'unknown';
    await client.end(true);
    this.outcomes[number] = 'committed';
  }
}
