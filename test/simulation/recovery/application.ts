/** Runs the pipeline and its writers on the source, and records what they have written for the audit. */
import type { Seeded } from '../../../src/base/seeded.ts';
import { createPartitions, createTopics } from '../../../src/client/admin/topics.ts';
import type { ClusterClient } from '../../../src/client/cluster/cluster-client.ts';
import { waitForTopics } from '../../../src/client/cluster/wait-for-topics.ts';
import { Producer } from '../../../src/client/producer/producer.ts';
import { pause } from '../../../src/runtime/scheduling/deadline.ts';
import { PRODUCER, Task, tableOf } from './pipeline.ts';
import { CHANGELOG, INVOICES, ORDER_PARTITIONS, ORDERS, PARTITIONS, type Plan, REPARTITION } from './plan.ts';

const FAST_COMPACTION = { 'segment.ms': '400', 'delete.retention.ms': '1500', 'min.cleanable.dirty.ratio': '0' };
const PRICES = 8;
const FUTURE_ORDER = 30;
const DAY_MS = 86_400_000;

export interface Order {
  readonly id: number;
  readonly cart: number;
  readonly partition: number;
  readonly sentAtMs: number;
  /** The id of the first order of the same transaction. */
  readonly transaction: number | undefined;
  offset?: number;
  /** Undefined if the order was aborted or its outcome is unknown. */
  committedAtMs?: number;
  isAborted?: boolean;
}

interface PriceChange {
  readonly key: string;
  readonly value: string | null;
  readonly sentAtMs: number;
}

export class Application {
  /** By id. */
  readonly orders: Order[] = [];
  readonly prices: PriceChange[] = [];
  /** By partition, the offset before which orders may have been deleted. */
  readonly deletedBefore = new Map<number, number>();
  readonly plan: Plan;
  readonly #random: Seeded;
  #partitions = PARTITIONS;

  constructor(plan: Plan, random: Seeded) {
    this.plan = plan;
    this.#random = random;
  }

  async createTopics(client: ClusterClient, replicationFactor: number): Promise<void> {
    const compacted = { 'cleanup.policy': 'compact', ...(this.plan.has('compaction') && FAST_COMPACTION) };
    const shape = { partitions: PARTITIONS.length, replicationFactor };
    await createTopics(client, [
      { ...shape, name: ORDERS },
      { ...shape, name: INVOICES },
      { ...shape, name: REPARTITION, configs: { 'cleanup.policy': 'delete', 'retention.ms': '-1' } },
      { ...shape, name: CHANGELOG, configs: compacted },
      { ...shape, name: this.plan.prices, partitions: 1, configs: compacted },
    ]);
    await waitForTopics(client, this.plan.topics);
  }

  startWriters(client: ClusterClient): void {
    // Without a delivery timeout, every price but the last one is known to be in the log.
    const plain = new Producer(client, { deliveryTimeoutMs: DAY_MS, compression: this.#random.pick([0, 1]) });
    void this.#repeat(client, 400, async () => {
      const order = await this.#order(plain, undefined);
      order.committedAtMs = client.runtime.clock.nowMs();
    });
    void this.#repeat(client, 300, () => this.#changePrice(plain));
    void this.#repeat(client, 300, async () => {
      const producer = new Producer(client, { ...PRODUCER, transactionalId: 'checkout' });
      await this.#orderInTransactions(producer).catch((error: Error) => producer.abort(error));
    });
    void this.#repeat(client, 8_000, async () => {
      if (!this.plan.has('growth') || this.#partitions === ORDER_PARTITIONS) return;
      await createPartitions(client, [{ name: ORDERS, count: ORDER_PARTITIONS.length }]);
      this.#partitions = ORDER_PARTITIONS;
    });
  }

  startPipeline(client: ClusterClient): void {
    const [plan, random] = [this.plan, this.#random];
    for (const partition of ORDER_PARTITIONS) {
      const task = new Task(client, plan, { topic: ORDERS, partition });
      void this.#repeat(client, 600, async () => {
        if (!this.#partitions.includes(partition)) return;
        await task.step(random);
        if (!plan.has('deletions') || !random.chance(0.05)) return;
        this.deletedBefore.set(partition, task.position);
        await task.purge();
      });
    }
    for (const partition of PARTITIONS) {
      const task = new Task(client, plan, { topic: REPARTITION, partition });
      void this.#repeat(client, 600, async () => {
        await task.step(random);
        if (plan.has('purging') && random.chance(0.3)) await task.purge();
      });
    }
  }

  async #repeat(client: ClusterClient, maxPauseMs: number, step: () => Promise<void>): Promise<never> {
    for (;;) {
      await pause(client.runtime, this.#random.between(1, maxPauseMs));
      await step().catch(() => {});
    }
  }

  /** Carts fall out of use, so that a later write cannot hide a lost or a returned key. */
  async #order(producer: Producer, transaction: number | undefined): Promise<Order> {
    const id = this.orders.length;
    const [cart, partition] = [Math.floor(id / 5) + this.#random.int(6), this.#random.pick(this.#partitions)];
    const order: Order = { id, cart, partition, transaction, sentAtMs: producer.cluster.runtime.clock.nowMs() };
    this.orders.push(order);
    const timestamp =
      Math.floor(order.sentAtMs) + (id === FUTURE_ORDER && this.plan.has('futureTimestamp') ? DAY_MS : 0);
    order.offset = (
      await producer.send({ topic: ORDERS, partition, key: `${cart}`, value: `${id}`, timestamp })
    ).offset;
    return order;
  }

  async #orderInTransactions(producer: Producer): Promise<never> {
    const [{ runtime }, random] = [producer.cluster, this.#random];
    await producer.initTransactions();
    for (;;) {
      const [first, orders] = [this.orders.length, [] as Order[]];
      producer.beginTransaction();
      for (let count = random.int(4); count >= 0; count--) {
        orders.push(await this.#order(producer, first));
        await pause(runtime, random.between(0, 150));
      }
      const isAborted = random.chance(0.25);
      for (const order of orders) order.isAborted = isAborted;
      await (isAborted ? producer.abortTransaction() : producer.commitTransaction());
      if (!isAborted) for (const order of orders) order.committedAtMs = runtime.clock.nowMs();
      await pause(runtime, random.between(0, 400));
    }
  }

  /** A deleted key is never written again. */
  async #changePrice(producer: Producer): Promise<void> {
    const [keys, version] = [[...tableOf(this.prices).keys()], `${this.prices.length}`];
    const change =
      keys.length < PRICES
        ? { key: `item${version}`, value: version }
        : { key: this.#random.pick(keys), value: this.#random.chance(0.25) ? null : version };
    this.prices.push({ ...change, sentAtMs: producer.cluster.runtime.clock.nowMs() });
    await producer.send({ topic: this.plan.prices, partition: 0, ...change });
  }
}
