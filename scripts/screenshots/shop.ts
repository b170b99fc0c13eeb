/** The cluster in the manual's screenshots: a small shop with live traffic, and an incident on demand. */
import { setTimeout as sleep } from 'node:timers/promises';
import { type Client, connect } from '../../src/entry/client.ts';
import { startCluster } from '../../src/entry/testing.ts';

const HOUR_MS = 3_600_000;
const TICK_MS = 500;
const PARTITIONS = 3;
const ITEMS = ['teapot', 'kettle', 'mug', 'green-tea', 'grinder'];

const total = (n: number) => (990 + ((n * 3_700) % 14_000)) / 100;
const order = (n: number) => ({
  status: n % 7 === 0 ? 'shipped' : 'paid',
  item: ITEMS[n % ITEMS.length],
  total: total(n),
  currency: 'EUR',
});

const TRAFFIC = [
  { topic: 'page-views', perTick: 60, key: 'visit', value: (n: number) => ({ path: `/${ITEMS[n % ITEMS.length]}` }) },
  { topic: 'orders', perTick: 20, key: 'order', value: order },
  { topic: 'payments', perTick: 16, key: 'order', value: (n: number) => ({ method: 'card', amount: total(n) }) },
  { topic: 'emails', perTick: 6, key: 'order', value: () => ({ template: 'confirmation' }) },
];
const GROUPS = { analytics: ['page-views', 'orders'], billing: ['orders', 'payments'], mailer: ['emails'] };

async function produce(client: Client, signal: AbortSignal): Promise<void> {
  const producer = client.producer();
  let sequence = 10_000;
  while (!signal.aborted) {
    const load = 1 + Math.sin(Date.now() / 12_000) / 5;
    const sends = TRAFFIC.map(({ topic, perTick, key, value }) => {
      const numbers = Array.from({ length: Math.round(perTick * load) }, () => sequence++);
      const records = numbers.map((n) => ({ key: `${key}-${n}`, value: JSON.stringify(value(n)) }));
      return producer.sendAll(topic, records);
    });
    await Promise.all([...sends, sleep(TICK_MS)]);
  }
}

export async function startShop() {
  await using stack = new AsyncDisposableStack();
  const { bootstrapServers } = stack.use(await startCluster({ brokers: 3 }));
  const client = stack.use(connect({ bootstrapServers, clientId: 'shop', logger: null }));
  await client.createTopics([
    ...TRAFFIC.map(({ topic }) => ({ name: topic, partitions: PARTITIONS })),
    ...['orders-dlt', 'refunds', 'invoices'].map((name) => ({ name, partitions: 1 })),
  ]);
  const producer = client.producer();
  const sendOrders = (topic: string, ageMs: number, headers: { key: string; value: string }[] = []) => {
    const timestamp = Date.now() - ageMs;
    const record = (n: number) => ({ key: `order-${n}`, value: JSON.stringify(order(n)), timestamp, headers });
    return producer.sendAll(
      topic,
      Array.from({ length: 12 }, (_, index) => record(7_000 + 7 * index)),
    );
  };
  await sendOrders('orders-dlt', HOUR_MS, [{ key: 'kafka_dlt-original-topic', value: 'orders' }]);

  const stop = new AbortController();
  async function consume(groupId: string, topics: string[], autoCommit = true): Promise<void> {
    const consumer = client.consumer({ groupId, autoCommit, offsetReset: 'earliest' });
    consumer.subscribe(topics);
    while (!stop.signal.aborted) await consumer.poll(TICK_MS);
  }
  const loops = [produce(client, stop.signal), ...Object.entries(GROUPS).map(([id, topics]) => consume(id, topics))];
  stack.defer(async () => {
    stop.abort();
    await Promise.all(loops);
  });

  // The dashboard draws a group's rate as a lower bound until the group has committed in every partition.
  for (const [group, topics] of Object.entries(GROUPS)) {
    while ((await client.admin.groupOffsets(group)).size < topics.length * PARTITIONS) await sleep(TICK_MS);
  }

  const commit = (group: string, topic: string, offset: number) =>
    client.admin.alterGroupOffsets(group, [{ topic, partition: 0, offset }]);

  /** Adds a group without members that has read as much of the topic as billing has. */
  async function addStoppedGroup(group: string, topic: string): Promise<void> {
    const offsets = [...(await client.admin.groupOffsets('billing')).values()];
    await client.admin.alterGroupOffsets(
      group,
      offsets.filter((offset) => offset.topic === topic),
    );
  }

  /** One group is stuck on a record, and retention is about to delete the unread records of another. */
  async function stageIncident(): Promise<void> {
    await sendOrders('refunds', HOUR_MS / 4);
    await commit('accounting', 'refunds', 4);
    loops.push(consume('accounting', ['refunds'], false));
    await sendOrders('invoices', 160 * HOUR_MS);
    await commit('archive', 'invoices', 0);
  }

  let incident: Promise<void> | undefined;
  const resources = stack.move();
  return {
    bootstrapServers,
    addStoppedGroup,
    startIncident: () => (incident ??= stageIncident()),
    [Symbol.asyncDispose]: () => resources.disposeAsync(),
  };
}
