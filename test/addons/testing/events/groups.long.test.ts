/** Rebalances, evictions, coordinators, transactions, retention and compaction, as clients see them. */
import { expect, it } from 'vitest';
import { connect } from '../../../../src/entry/client.ts';
import { BRIEFLY, eventually, sharedCluster, valuesOf } from '../support/shared-cluster.ts';

const { cluster, producer, consumer } = await sharedCluster({ brokers: 3, topics: { orders: { partitions: 2 } } });

it('makes a member rejoin under its id', async () => {
  await expect(cluster.rebalance('billing')).rejects.toThrow("there is no group 'billing'; existing groups: none");
  const { memberIds, own } = await consumer();
  await cluster.waitForRequests({ api: 'Heartbeat', count: 3 });
  expect(memberIds).toHaveLength(1);
  await cluster.rebalance('billing');
  await eventually(() => memberIds).toEqual([memberIds[0], memberIds[0]]);
  await own.disconnect();
  await expect(cluster.rebalance('billing')).rejects.toThrow("group 'billing' has no members");
});

it('evicts the selected member, which rejoins under a new id', async () => {
  const [first, second] = [await consumer('first'), await consumer('second')];
  const members = await cluster.waitForAssignment('billing', { members: 2 });
  await expect(cluster.evictMember('billing')).rejects.toThrow(/select one member .* 2 members: \w+ \[orders-\d\], /);
  await expect(cluster.evictMember('billing', { clientId: 'third' })).rejects.toThrow('no member matches');
  const { assignment } = members.find(({ clientId }) => clientId === 'first') as (typeof members)[number];
  expect(await cluster.evictMember('billing', assignment[0])).toMatchObject({ clientId: 'first' });
  await eventually(() => new Set(first.memberIds).size).toBe(2);
  expect(new Set(second.memberIds).size).toBe(1);
});

it('revokes and loses partitions under the consumer protocol', async () => {
  await using client = connect({ bootstrapServers: cluster.bootstrapServers, logger: null });
  const events: string[] = [];
  const own = client.consumer({ groupId: 'billing', groupProtocol: 'consumer' });
  const note = (name: string) => (partitions: readonly unknown[]) => void (partitions.length > 0 && events.push(name));
  own.subscribe(['orders'], { onAssigned: note('assigned'), onRevoked: note('revoked'), onLost: note('lost') });
  const polling = Array.fromAsync(own);
  await eventually(() => events).toEqual(['assigned']);
  await cluster.rebalance('billing');
  await eventually(() => events).toEqual(['assigned', 'revoked', 'assigned']);
  await cluster.evictMember('billing');
  await eventually(() => events.slice(3)).toEqual(['lost', 'assigned']);
  await own.close();
  await polling;
});

it('evicts a member of a share group, which has no rebalance', async () => {
  await using client = connect({ bootstrapServers: cluster.bootstrapServers, logger: null });
  const own = client.shareConsumer({ groupId: 'workers' });
  own.subscribe(['orders']);
  let isPolling = true;
  const polling = (async () => {
    while (isPolling) await own.poll(50);
  })();
  await cluster.waitForAssignment('workers');
  await cluster.waitForRequests({ api: 'ShareFetch', topic: 'orders', partition: 0 });
  await cluster.produce('orders', [{ value: 'tea', partition: 0 }]);
  await cluster.waitForNoLag('workers');
  await expect(cluster.rebalance('workers')).rejects.toThrow('evict a member instead');
  await cluster.evictMember('workers');
  await eventually(async () =>
    (await cluster.requests({ api: 'ShareGroupHeartbeat' })).flatMap(({ errors }) => errors),
  ).toContain('UNKNOWN_MEMBER_ID');
  isPolling = false;
  await polling;
});

it('moves a coordinator, which a consumer follows', async () => {
  const { values } = await consumer();
  const previous = await cluster.coordinatorOf({ group: 'billing' });
  const errors = async () =>
    (await cluster.requests({ group: 'billing', broker: previous })).flatMap((request) => request.errors);
  expect(await errors()).not.toContain('NOT_COORDINATOR');
  const next = await cluster.moveCoordinator({ group: 'billing' });
  await eventually(errors).toContain('NOT_COORDINATOR');
  await cluster.produce('orders', ['tea']);
  await cluster.waitForNoLag('billing');
  // If its first commit still goes to the previous coordinator, kafkajs rejoins and reads the record again.
  expect(new Set(values)).toEqual(new Set(['tea']));
  expect(await cluster.requests({ api: 'OffsetCommit', broker: next })).not.toEqual([]);
  expect(await cluster.moveCoordinator({ transactionalId: 'shop', to: 2 })).toBe(2);
  await expect(cluster.coordinatorOf({})).rejects.toThrow('needs exactly one of group and transactionalId');
});

it.each([false, true])('lets a transaction commit unless it has timed out: %s', async (timesOut) => {
  const { own } = await producer({ transactionalId: 'shop', maxInFlightRequests: 1, idempotent: true });
  const transaction = await own.transaction();
  await expect(cluster.timeOutTransaction('shop')).rejects.toThrow("'shop' has no open transaction");
  await transaction.send({ topic: 'orders', messages: [{ value: 'tea' }] });
  if (timesOut) {
    await cluster.timeOutTransaction('shop');
    await expect(transaction.commit()).rejects.toThrow(/epoch|fenced/i);
  } else await transaction.commit();
  await cluster.produce(
    'orders',
    [0, 1].map((partition) => ({ value: 'later', partition })),
  );
  const expected = timesOut ? ['later', 'later'] : ['later', 'later', 'tea'];
  expect(valuesOf(await cluster.waitForRecords('orders', expected.length)).sort()).toEqual(expected);
});

async function consumeAll(): Promise<string[]> {
  const groupId = crypto.randomUUID();
  const { values, own } = await consumer('app', { groupId });
  await cluster.waitForNoLag(groupId);
  await own.disconnect();
  return values;
}

it('deletes records that are past their retention', async () => {
  const old = { partition: 0, timestamp: 1_000 };
  await cluster.produce('orders', [
    { ...old, value: 'old' },
    { partition: 1, value: 'new' },
  ]);
  expect((await consumeAll()).sort()).toEqual(['new', 'old']);
  expect(await cluster.runRetention('orders')).toEqual([
    { partition: 0, startOffset: 1, endOffset: 1 },
    { partition: 1, startOffset: 0, endOffset: 1 },
  ]);
  expect(await consumeAll()).toEqual(['new']);
});

it('compacts every replica, whatever the dirty ratio', async () => {
  await expect(cluster.runCompaction('orders')).rejects.toThrow('needs the config cleanup.policy=compact');
  await using client = connect({ bootstrapServers: cluster.bootstrapServers });
  await client.alterTopicConfigs('orders', { 'cleanup.policy': 'compact', 'min.cleanable.dirty.ratio': '1' });
  const write = (...values: string[]) =>
    cluster.produce(
      'orders',
      values.map((value) => ({ key: value[0], value, partition: 0 })),
    );
  await write('a1', 'b1', 'a2');
  expect(await consumeAll()).toEqual(['a1', 'b1', 'a2']);
  await cluster.runCompaction('orders');
  expect(await consumeAll()).toEqual(['b1', 'a2']);
  await write('b2');
  await cluster.runCompaction('orders');
  await cluster.moveLeader('orders');
  expect(valuesOf(await cluster.read('orders'))).toEqual(['a2', 'b2']);
  await expect(cluster.waitForRecords('orders', 3, BRIEFLY)).rejects.toThrow('it has 2');
});
