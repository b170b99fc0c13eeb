/** Whether an open transaction makes a `read_committed` read incomplete. */
import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import { LogBoundsLookup } from '../../../src/admin/records/log-bounds.ts';
import { planRange } from '../../../src/admin/records/range.ts';
import { type Broker, startBroker } from '../../../src/entry/broker.ts';
import { type Client, connect, OffsetSpec } from '../../../src/entry/client.ts';

let broker: Broker;
let client: Client;

beforeAll(async () => {
  broker = await startBroker({ properties: { 'transaction.state.log.num.partitions': 1 } });
  client = connect({ bootstrapServers: broker.bootstrapServers });
});

afterAll(async () => {
  await client?.close({ timeoutMs: 0 });
  await broker?.stop();
});

async function beginTransaction(topic: string, transactionalId: string) {
  const producer = client.producer({ transactionalId });
  await producer.initTransactions();
  producer.beginTransaction();
  await producer.send({ topic, value: 'v' });
  return producer;
}

const FOLLOWERS = {
  nothing: async () => {},
  'an open transaction': (topic: string) => beginTransaction(topic, `${topic}-2`),
  'an aborted transaction': async (topic: string) => (await beginTransaction(topic, `${topic}-2`)).abortTransaction(),
  'a committed transaction': async (topic: string) => (await beginTransaction(topic, `${topic}-2`)).commitTransaction(),
  'a plain record': (topic: string) => client.producer().send({ topic, value: 'v' }),
};

/** Opens a transaction at offset 0 of a new topic, and writes the follower up to `end`. */
async function prepare(topic: string, follower: keyof typeof FOLLOWERS, end: number, electionMs: number) {
  await client.createTopics([{ name: topic, partitions: 1 }]);
  const producer = await beginTransaction(topic, topic);
  await FOLLOWERS[follower](topic);
  const lookup = new LogBoundsLookup(client.admin.cluster, [{ topic, partition: 0 }], {
    failoverMs: 60_000,
    electionMs,
  });
  const latest = async () => (await lookup.offsetsAt(OffsetSpec.latest)).get(`${topic}-0`);
  await expect.poll(latest, { timeout: 60_000, interval: 10 }).toBe(end);
  return { producer, lookup, unstable: [{ topic, partition: 0, offset: 0, end }] };
}

it.each([
  ['nothing', 1, false],
  ['an open transaction', 2, false],
  ['an aborted transaction', 3, false],
  ['a committed transaction', 3, true],
  ['a plain record', 2, true],
] as const)('an open transaction that is followed by %s', async (follower, end, isIncomplete) => {
  const { lookup, unstable } = await prepare(follower.replaceAll(' ', '-'), follower, end, 0);
  await lookup.awaitTransactions(unstable);
  expect(lookup.gaps).toMatchObject(isIncomplete ? [{ reason: 'open-transaction', fromOffset: 0, toOffset: end }] : []);
});

it('does not take a large transaction for committed records', async () => {
  const { producer, lookup, unstable } = await prepare('large', 'nothing', 1, 0);
  // Each of these takes a fetch of its own.
  for (let i = 0; i < 40; i++) await producer.send({ topic: 'large', value: Buffer.alloc(600_000) });
  await lookup.awaitTransactions(unstable.map((range) => ({ ...range, end: 41 })));
  expect(lookup.gaps).toEqual([]);
});

it('waits for a transaction that ends soon', async () => {
  const { producer, lookup, unstable } = await prepare('short', 'a plain record', 2, 60_000);
  const [stable] = await Promise.all([lookup.awaitTransactions(unstable), producer.commitTransaction()]);
  expect(stable.get('short-0')).toBeGreaterThanOrEqual(2);
  expect(lookup.gaps).toEqual([]);
});

it('includes the other partitions of a transaction that it has waited for', async () => {
  const { producer, unstable } = await prepare('awaited', 'a plain record', 2, 0);
  await client.createTopics([{ name: 'other', partitions: 1 }]);
  await producer.send({ topic: 'other', value: 'v' });
  const ranges = [...unstable, { topic: 'other', partition: 0, offset: 0, end: 1 }];
  const lookup = new LogBoundsLookup(client.admin.cluster, ranges, { failoverMs: 60_000, electionMs: 60_000 });
  await producer.commitTransaction();
  const stableOfOther = async () => (await lookup.offsetsAt(OffsetSpec.latest, { readCommitted: true })).get('other-0');
  await expect.poll(stableOfOther, { timeout: 60_000, interval: 10 }).toBe(2);
  expect(Object.fromEntries(await lookup.awaitTransactions(ranges))).toEqual({ 'awaited-0': 3, 'other-0': 2 });
});

it('reads nothing before the start offset in a partition that grows during the wait', async () => {
  const { producer } = await prepare('long', 'a plain record', 2, 0);
  await client.createTopics([{ name: 'growing', partitions: 1 }]);
  const consumer = client.consumer({ readCommitted: true });
  using wait = vi.spyOn(LogBoundsLookup.prototype, 'awaitTransactions');
  wait.mockImplementationOnce(async function (this: LogBoundsLookup, unstable) {
    for (const value of ['a', 'b']) await client.producer().send({ topic: 'growing', value });
    await producer.commitTransaction();
    return this.awaitTransactions(unstable);
  });
  const partitions = ['long', 'growing'].map((topic) => ({ topic, partition: 0 }));
  const range = { from: { kind: 'offset', offset: 1 }, to: { kind: 'latest' } } as const;
  const { starts } = await planRange(consumer, partitions, range, { failoverMs: 60_000, electionMs: 60_000 });
  expect(starts).toEqual(partitions.map((one) => ({ ...one, offset: 1 })));
});
