/** Failures of brokers, disks and the network, as kafkajs sees them. Each test first shows the behaviour without the fault. */
import { expect, it } from 'vitest';
import { connect } from '../../../../src/entry/client.ts';
import { startCluster } from '../../../../src/entry/testing.ts';
import { freePort } from '../../../support/free-port.ts';
import { eventually, NO_RETRIES, sharedCluster, TIMEOUT_MS, valuesOf } from '../support/shared-cluster.ts';

const lines: string[] = [];
const { cluster, kafka, producer, admin } = await sharedCluster({
  brokers: 3,
  topics: { orders: {}, single: { replicationFactor: 1 } },
  log: (line) => lines.push(line),
});

async function seenPartition(topic = 'orders') {
  const client = await admin();
  const { topics } = await client.fetchTopicMetadata({ topics: [topic] });
  await client.disconnect();
  return topics[0]?.partitions[0] as { leader: number; isr: number[] };
}

/** Tracks a send. `isPending` gives it the time to finish if it can. */
function track(sending: Promise<unknown>) {
  let isDone = false;
  const done = sending.then(() => {
    isDone = true;
  });
  const isPending = async () => {
    await new Promise((resolve) => setTimeout(resolve, 300));
    return !isDone;
  };
  return { done, isPending };
}

it.each([
  ['killBroker', false],
  ['stopBroker', true],
] as const)('%s moves the leader, and the shutdown is clean: %s', async (event, isClean) => {
  const { leader } = await seenPartition();
  const { send } = await producer(NO_RETRIES, kafka('app', NO_RETRIES));
  await send('before');
  lines.length = 0;
  await cluster[event](leader);
  expect(lines.some((line) => line.startsWith(`broker ${leader} `) && line.includes('shut down completed'))).toBe(
    isClean,
  );
  await expect(send('lost')).rejects.toThrow(/ECONNREFUSED|Closed connection/);
  const after = await seenPartition();
  expect([after.leader === leader, after.isr.includes(leader)]).toEqual([false, false]);
  await cluster.restartBroker(leader);
  expect((await seenPartition()).isr).toContain(leader);
  await expect(cluster.unfreezeBroker(leader)).rejects.toThrow(
    `cannot unfreeze broker ${leader}, because it is running`,
  );
});

it('survives the kill of every broker', async () => {
  await cluster.produce('orders', ['tea']);
  for (const id of [1, 2, 3]) await cluster.killBroker(id);
  await expect(cluster.read('orders', { timeoutMs: 100 })).rejects.toThrow(
    /no broker is available \(broker 1 is stopped, /,
  );
  await expect(cluster.leaderOf('orders')).rejects.toThrow('orders-0 has no leader');
  for (const id of [1, 2, 3]) await cluster.restartBroker(id);
  expect(valuesOf(await cluster.read('orders'))).toEqual(['tea']);
});

it('kills and restarts a single broker on its port', async () => {
  await using single = await startCluster({ topics: { orders: { records: ['tea'] } }, timeoutMs: TIMEOUT_MS });
  const address = single.bootstrapServers;
  await single.killBroker(1);
  await single.restartBroker(1);
  expect([single.bootstrapServers, valuesOf(await single.read('orders'))]).toEqual([address, ['tea']]);
  await expect(single.moveLeader('orders')).rejects.toThrow('start the cluster with more brokers');
  await expect(single.cutNetwork(1, { from: 'nodes' })).rejects.toThrow('broker 1 has no network link to nodes');
});

it('holds a request while its broker is frozen, and serves it afterwards', async () => {
  const { send } = await producer();
  await send('before');
  const leader = await cluster.leaderOf('orders');
  await cluster.freezeBroker(leader, { failover: false });
  const { done, isPending } = track(send('held'));
  expect([await isPending(), await cluster.leaderOf('orders')]).toEqual([true, leader]);
  await cluster.unfreezeBroker(leader);
  await done;
  expect(valuesOf(await cluster.read('orders'))).toEqual(['before', 'held']);
});

it('moves the leader of a frozen broker, while its clients time out', async () => {
  const stuck = await producer(NO_RETRIES, kafka('stuck', { requestTimeout: 2_000, ...NO_RETRIES }));
  await eventually(() => stuck.send('before')).toHaveLength(1);
  const leader = await cluster.leaderOf('orders');
  await cluster.freezeBroker(leader);
  await expect(stuck.send('unanswered')).rejects.toThrow('timed out');
  const brokers = (await cluster.describe()).brokers.flatMap(({ id, address }) => (id === leader ? [] : [address]));
  await (await producer({}, kafka('new', { brokers }))).send('after');
  await cluster.unfreezeBroker(leader);
  expect((await seenPartition()).isr).toContain(leader);
  expect(valuesOf(await cluster.read('orders')).slice(-2)).toEqual(['before', 'after']);
});

it('cuts only the clients off, whose request arrives when the network heals', async () => {
  const { send } = await producer();
  await send('before');
  const leader = await cluster.leaderOf('orders');
  await cluster.cutNetwork(leader, { from: 'clients' });
  const { done, isPending } = track(send('held'));
  await cluster.produce('orders', ['from the test']);
  expect(await isPending()).toBe(true);
  await cluster.healNetwork(leader);
  await done;
  expect(valuesOf(await cluster.read('orders'))).toEqual(['before', 'from the test', 'held']);
});

it('loses what a deposed leader acknowledges with acks=1 while it is cut from the other nodes', async () => {
  const { send } = await producer();
  await send('before');
  const leader = await cluster.leaderOf('orders');
  await cluster.cutNetwork(leader, { from: 'nodes' });
  await send('lost', { acks: 1 });
  await cluster.produce('orders', ['from the test']);
  await expect(cluster.restartBroker(leader)).rejects.toThrow('heal the network first');
  await cluster.healNetwork();
  await cluster.moveLeader('orders', 0, { to: leader });
  expect(valuesOf(await cluster.read('orders'))).toEqual(['before', 'from the test']);
});

it('drops a follower from the ISR when it is cut from its leader', async () => {
  const { leader, isr } = await seenPartition();
  const follower = isr.find((id) => id !== leader) as number;
  await cluster.cutNetwork(leader, { from: follower });
  await (await producer()).send('tea');
  expect((await cluster.describe()).partitions[0]?.isr).not.toContain(follower);
  await cluster.healNetwork();
  expect((await seenPartition()).isr).toContain(follower);
});

it("closes the clients' connections", async () => {
  const { own, send } = await producer();
  await send('before');
  await send('again');
  const count = async () => (await cluster.requests({ api: 'Produce' })).length;
  expect(await cluster.disconnectClients()).toBeGreaterThan(0);
  await eventually(() => cluster.disconnectClients()).toBe(0);
  await send('after');
  await own.disconnect();
  expect(await count()).toBe(3);
});

it('rejects records while the disk is full', async () => {
  const { send } = await producer(NO_RETRIES);
  await send('before', { topic: 'single' });
  const broker = await cluster.leaderOf('single');
  await cluster.fillDisk(broker);
  await expect(send('rejected', { topic: 'single' })).rejects.toThrow('Disk error');
  expect(valuesOf(await cluster.read('single'))).toEqual(['before']);
  await cluster.restoreDisk(broker);
  await send('after', { topic: 'single' });
  expect(valuesOf(await cluster.read('single'))).toEqual(['before', 'after']);
});

it('moves a replicated partition away from a full disk', async () => {
  const leader = await cluster.leaderOf('orders');
  await cluster.fillDisk(leader);
  await (await producer()).send('tea');
  expect(await cluster.leaderOf('orders')).not.toBe(leader);
  await cluster.restoreDisk(leader);
  expect((await seenPartition()).isr).toContain(leader);
});

it('delays every write to a slow disk beyond the timeout of a client', async () => {
  const impatient = await producer(NO_RETRIES, kafka('app', { requestTimeout: 1_500 }));
  // This finds the leader. On a loaded machine it may time out too.
  await eventually(() => impatient.send('before', { topic: 'single' })).toBeDefined();
  await cluster.slowDisk(await cluster.leaderOf('single'), { delayMs: 2_000 });
  // The first write blocks the broker, and later ones go to its threads.
  for (const value of ['blocking', 'in a thread']) {
    const startMs = performance.now();
    await cluster.produce('single', [value]);
    expect(performance.now() - startMs).toBeGreaterThan(1_990);
  }
  await expect(impatient.send('late', { topic: 'single' })).rejects.toThrow('timed out');
  await eventually(async () => valuesOf(await cluster.read('single')).slice(-3)).toEqual([
    'blocking',
    'in a thread',
    'late',
  ]);
});

it('completes the writes that a slow disk delays when it is restored', async () => {
  const broker = await cluster.leaderOf('single');
  const { send } = await producer(NO_RETRIES);
  await send('before', { topic: 'single' });
  for (const value of ['blocking', 'in a thread']) {
    await cluster.slowDisk(broker, { delayMs: 600_000 });
    const sending = track(send(value, { topic: 'single' }));
    expect(await sending.isPending()).toBe(true);
    await cluster.restoreDisk(broker);
    await sending.done;
  }
  expect(valuesOf(await cluster.read('single'))).toEqual(['before', 'blocking', 'in a thread']);
});

it.each([
  ['a delay', () => cluster.addFault({ api: 'CreateTopics', delayMs: 600_000 })],
  ['a cut', () => Promise.all([1, 2, 3].map((id) => cluster.cutNetwork(id, { from: 'clients' })))],
  ['a freeze', () => Promise.all([1, 2, 3].map((id) => cluster.freezeBroker(id, { failover: false })))],
])('does not apply a request that %s holds back after a reset', async (_, hold) => {
  await using client = connect({ bootstrapServers: cluster.bootstrapServers, logger: null });
  await client.createTopics([{ name: 'early' }]);
  await hold();
  const creating = track(client.createTopics([{ name: 'held-back' }]).catch(() => {}));
  expect(await creating.isPending()).toBe(true);
  await client.close();
  await cluster.reset();
  // The brokers have served later requests by now.
  await cluster.createTopics(['next']);
  expect(lines.join('')).toContain('early');
  expect(lines.filter((line) => line.includes('held-back'))).toEqual([]);
});

it('closes the metrics port of a killed broker', async () => {
  const port = await freePort();
  await using own = await startCluster({ properties: { 'kts.metrics.port': port }, timeoutMs: TIMEOUT_MS });
  const status = () =>
    fetch(`http://127.0.0.1:${port}/metrics`).then(
      (response) => response.text().then(() => response.status),
      () => 'closed',
    );
  await own.killBroker(1);
  expect(await status()).toBe('closed');
  await own.restartBroker(1);
  expect(await status()).toBe(200);
  await own.stop();
  expect(await status()).toBe('closed');
});

it('moves a leader, also to a broker without a replica', async () => {
  const { send } = await producer(NO_RETRIES);
  await send('before');
  await send('before', { topic: 'single' });
  for (const topic of ['orders', 'single']) {
    const previous = await cluster.leaderOf(topic);
    const next = await cluster.moveLeader(topic);
    expect([next === previous, (await seenPartition(topic)).leader]).toEqual([false, next]);
    expect(valuesOf(await cluster.read(topic))).toEqual(['before']);
    if (topic === 'orders') await expect(send('stale')).rejects.toThrow('not the leader');
  }
  await expect(cluster.moveLeader('orders', 1)).rejects.toThrow(
    "there is no partition 1; topic 'orders' has 1 partition",
  );
  await expect(cluster.moveLeader('orders', 0, { to: 4 })).rejects.toThrow(
    'there is no broker 4; the brokers are 1, 2, 3',
  );
});
