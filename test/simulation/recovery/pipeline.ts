/**
 * An exactly-once pipeline in the style of Kafka Streams. The first stage routes orders by their cart. The second collects
 * them in a store, and replaces a full cart with an invoice and a tombstone. However the tasks interleave, every order
 * ends in exactly one cart or invoice.
 */
import { boundOf, readRange } from '../../../src/addons/mirror/read-range.ts';
import type { Seeded } from '../../../src/base/seeded.ts';
import { fetchOffsets } from '../../../src/client/admin/committed-offsets.ts';
import { deleteRecords } from '../../../src/client/admin/partitions.ts';
import type { ClusterClient } from '../../../src/client/cluster/cluster-client.ts';
import { Coordinators } from '../../../src/client/cluster/coordinator.ts';
import type { ConsumerRecord } from '../../../src/client/consumer/record.ts';
import type { TopicPartition } from '../../../src/client/offsets.ts';
import { Producer } from '../../../src/client/producer/producer.ts';
import { pause } from '../../../src/runtime/scheduling/deadline.ts';
import { BILLING_GROUP, CHANGELOG, INVOICES, ORDERS, PARTITIONS, type Plan, REPARTITION } from './plan.ts';

export const PRODUCER = { requestTimeoutMs: 2_000, deliveryTimeoutMs: 4_000, transactionTimeoutMs: 5_000 };
const CART_SIZE = 4;

type Table = Map<string, string>;

export const partitionOf = (cart: number): number => cart % PARTITIONS.length;

export async function readAll(client: ClusterClient, place: TopicPartition): Promise<ConsumerRecord[]> {
  return (await Array.fromAsync(readRange(client, place, 0, await boundOf(client, place, 'end')))).flat();
}

export function tableOf(records: readonly { readonly key: unknown; readonly value: unknown }[]): Table {
  const table: Table = new Map();
  for (const { key, value } of records) {
    if (value === null) table.delete(`${key}`);
    else table.set(`${key}`, `${value}`);
  }
  return table;
}

function route({ key, value }: ConsumerRecord) {
  return [{ topic: REPARTITION, partition: partitionOf(Number(`${key}`)), value: `${value}` }];
}

function bill({ key, value, partition }: ConsumerRecord, carts: Table) {
  const orders = [...(carts.get(`${key}`)?.split(' ') ?? []), `${value}`];
  const cart = { topic: CHANGELOG, partition, value: orders.join(' ') };
  carts.set(`${key}`, cart.value);
  if (orders.length < CART_SIZE) return [cart];
  carts.delete(`${key}`);
  return [
    { ...cart, value: null },
    { ...cart, topic: INVOICES },
  ];
}

/** Processes one partition of either stage. */
export class Task {
  readonly #client: ClusterClient;
  readonly #plan: Plan;
  readonly #input: TopicPartition;
  readonly #groupId: string;
  #producer: Producer | undefined;
  #carts: Table = new Map();
  #position = 0;

  constructor(client: ClusterClient, plan: Plan, input: TopicPartition) {
    this.#client = client;
    this.#plan = plan;
    this.#input = input;
    this.#groupId = input.topic === ORDERS ? plan.routingGroup : BILLING_GROUP;
  }

  /** The next offset to process. */
  get position(): number {
    return this.#position;
  }

  /** Processes the available input in one transaction. With `random`, the transaction takes a while and may be aborted. */
  async step(random?: Seeded): Promise<void> {
    try {
      await this.#process(this.#producer ?? (await this.#recover()), random);
    } catch (error) {
      this.#producer?.abort(error as Error);
      this.#producer = undefined;
      throw error;
    }
  }

  /** Deletes the input that has been processed. */
  async purge(): Promise<void> {
    await deleteRecords(this.#client, [{ ...this.#input, beforeOffset: this.#position }]);
  }

  async #recover(): Promise<Producer> {
    const client = this.#client;
    const { topic, partition } = this.#input;
    this.#producer = new Producer(client, { ...PRODUCER, transactionalId: `task-${topic}-${partition}` });
    await this.#producer.initTransactions();
    const options = { partitions: [this.#input], requireStable: true };
    const [commit] = (await fetchOffsets(client, new Coordinators(client), this.#groupId, options)).values();
    this.#position = Math.max(0, commit?.offset ?? 0);
    if (topic === REPARTITION) this.#carts = tableOf(await readAll(client, { topic: CHANGELOG, partition }));
    return this.#producer;
  }

  async #process(producer: Producer, random: Seeded | undefined): Promise<void> {
    const [client, input] = [this.#client, this.#input];
    const end = await boundOf(client, input, random === undefined ? 'end' : 'stable');
    const records = (await Array.fromAsync(readRange(client, input, this.#position, end))).flat();
    const last = records.at(-1);
    if (last === undefined) return;
    const carts = new Map(this.#carts);
    const outputs = records.flatMap((record) => {
      const inherited = { key: record.key, ...(this.#plan.has('eventTime') && { timestamp: record.timestamp }) };
      return (input.topic === ORDERS ? route(record) : bill(record, carts)).map((one) => ({ ...one, ...inherited }));
    });
    producer.beginTransaction();
    for (const chunk of [outputs.splice(0, random?.int(outputs.length) ?? 0), outputs]) {
      await Promise.all(chunk.map((output) => producer.send(output)));
      await pause(client.runtime, random?.between(0, 150) ?? 0);
    }
    // Some clients commit their position, which is past the markers.
    const offset = random?.chance(0.5) ? end : last.offset + 1;
    await producer.sendOffsetsToTransaction([{ ...input, offset }], { groupId: this.#groupId });
    if (random?.chance(0.15)) return producer.abortTransaction();
    await producer.commitTransaction();
    [this.#position, this.#carts] = [offset, carts];
  }
}
