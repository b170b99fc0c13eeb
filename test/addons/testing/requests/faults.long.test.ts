/** Request faults and the request log, as kafkajs sees them. */
import { describe, expect, it } from 'vitest';
import { connect } from '../../../../src/entry/client.ts';
import { BRIEFLY, eventually, NO_RETRIES, sharedCluster, valuesOf } from '../support/shared-cluster.ts';

const { cluster, kafka, producer, consumer, admin } = await sharedCluster({
  topics: { orders: { partitions: 2 }, other: {} },
});
const orders = async () => valuesOf(await cluster.read('orders'));

describe('an error', () => {
  it('affects the selected requests, for a number of times, after the skipped ones', async () => {
    const fault = await cluster.addFault({
      api: 'Produce',
      topic: 'orders',
      clientId: 'app',
      error: 'NOT_ENOUGH_REPLICAS',
      skip: 1,
      times: 2,
    });
    const { send } = await producer(NO_RETRIES);
    await send('other topic', { topic: 'other' });
    await (await producer(NO_RETRIES, kafka('stranger'))).send('other client');
    const outcomes = [];
    for (const value of ['a', 'b', 'c', 'd'])
      outcomes.push(
        await send(value).then(
          () => 'ok',
          (error: Error) => error.message,
        ),
      );
    expect(outcomes).toEqual([
      'ok',
      expect.stringContaining('fewer in-sync'),
      expect.stringContaining('fewer in-sync'),
      'ok',
    ]);
    expect([await fault.remove(), await orders()]).toEqual([2, ['other client', 'a', 'd']]);
    await expect(fault.remove()).rejects.toThrow('there is no fault');
  });

  it.each([
    [false, ['served']],
    [true, ['served', 'rejected']],
  ])('fails only the selected partition of a request, with afterApplying: %s', async (afterApplying, expected) => {
    await cluster.addFault({ api: 'Produce', partition: 1, error: 10, afterApplying });
    const messages = [
      { value: 'served', partition: 0 },
      { value: 'rejected', partition: 1 },
    ];
    await expect((await producer(NO_RETRIES)).own.send({ topic: 'orders', messages })).rejects.toThrow(
      'larger than the max',
    );
    expect(await orders()).toEqual(expected);
  });

  it('stops a consumer from reading until the rule is removed, also if its fetch was already waiting', async () => {
    const { values } = await consumer('app', { maxWaitTimeInMs: 1_000 });
    await cluster.waitForRequests({ api: 'Fetch' });
    const fault = await cluster.addFault({
      api: 'Fetch',
      topic: 'orders',
      partition: 0,
      error: 'NOT_LEADER_OR_FOLLOWER',
    });
    await cluster.produce('orders', [{ value: 'tea', partition: 0 }]);
    await fault.wait({ count: 2 });
    expect(values).toEqual([]);
    await fault.remove();
    await eventually(() => values).toEqual(['tea']);
  });

  it('fails one partition of a fetch session, and serves the other', async () => {
    await using client = connect({ bootstrapServers: cluster.bootstrapServers, logger: null });
    const own = client.consumer({ offsetReset: 'earliest', fetchMaxWaitMs: 20 });
    own.assign([0, 1].map((partition) => ({ topic: 'orders', partition })));
    const values: string[] = [];
    const poll = async () => values.push(...(await own.poll(20)).map(({ value }) => String(value))) && values;
    await eventually(async () => (await poll()) || (await cluster.requests({ api: 'Fetch' })).length > 3).toBe(true);
    const fault = await cluster.addFault({ api: 'Fetch', topic: 'orders', partition: 0, error: 'KAFKA_STORAGE_ERROR' });
    await cluster.produce(
      'orders',
      [0, 1].map((partition) => ({ value: `in ${partition}`, partition })),
    );
    await eventually(poll).toEqual(['in 1']);
    await fault.remove();
    await eventually(poll).toEqual(['in 1', 'in 0']);
  });

  it('hides a topic in the metadata, and the offsets of a group', async () => {
    const client = await admin();
    const metadata = () => client.fetchTopicMetadata({ topics: ['orders'] });
    await metadata();
    const fault = await cluster.addFault({
      api: 'Metadata',
      topic: 'orders',
      clientId: 'stranger',
      error: 'TOPIC_AUTHORIZATION_FAILED',
    });
    await expect((await producer(NO_RETRIES, kafka('stranger'))).send('tea')).rejects.toThrow('Not authorized');
    await fault.remove();
    await cluster.addFault({ api: 'OffsetFetch', group: 'denied', error: 'GROUP_AUTHORIZATION_FAILED' });
    await client.fetchOffsets({ groupId: 'allowed', topics: ['other'] });
    await expect(client.fetchOffsets({ groupId: 'denied', topics: ['other'] })).rejects.toThrow('Not authorized');
  });
});

it('does not count a request whose response has no place for the error', async () => {
  const client = await admin();
  const fault = await cluster.addFault({
    api: 'Metadata',
    topic: 'orders',
    partition: 7,
    error: 'LEADER_NOT_AVAILABLE',
  });
  await client.fetchTopicMetadata({ topics: ['orders'] });
  expect(await cluster.requests({ api: 'Metadata', last: 1 })).toMatchObject([{ fault: null, errors: [] }]);
  await expect(fault.remove()).rejects.toThrow('affected no request, because no response');
});

it('delays a request until its client has given up, and applies it afterwards', async () => {
  const { send } = await producer(NO_RETRIES, kafka('app', { requestTimeout: 1_000 }));
  // On a loaded machine a request without a fault may time out too.
  await eventually(() => send('in time')).toBeDefined();
  const fault = await cluster.addFault({ api: 'Produce', delayMs: 600_000 });
  await expect(send('late')).rejects.toThrow('timed out');
  await fault.wait();
  expect(await orders()).not.toContain('late');
  await fault.remove();
  await eventually(orders).toContain('late');
});

it('keeps pipelined requests behind a delayed one', async () => {
  const { send } = await producer();
  await send('first');
  const fault = await cluster.addFault({ api: 'Produce', delayMs: 200, times: 1 });
  await Promise.all([send('delayed'), fault.wait().then(() => send('next'))]);
  expect(await orders()).toEqual(['first', 'delayed', 'next']);
});

it('throttles a client', async () => {
  const { send } = await producer();
  await send('first');
  await cluster.addFault({ api: 'Produce', throttleMs: 500, times: 1 });
  await send('throttled');
  await send('after the pause');
  const [, throttled, next] = await cluster.requests({ api: 'Produce' });
  expect((next?.timestamp ?? 0) - (throttled?.timestamp ?? 0)).toBeGreaterThanOrEqual(490);
});

it.each([
  [{ disconnect: true }, []],
  [{ loseResponse: true }, ['tea']],
] as const)('closes the connection with %j, and the topic has %j', async (action, expected) => {
  const { send } = await producer(NO_RETRIES);
  await send('without the fault', { topic: 'other' });
  const { id } = await cluster.addFault({ api: 'Produce', topic: 'orders', ...action });
  await expect(send('tea')).rejects.toThrow('Closed connection');
  expect(await orders()).toEqual(expected);
  expect(await cluster.requests({ api: 'Produce', last: 1 })).toMatchObject([{ outcome: 'disconnected', fault: id }]);
});

it('logs decoded requests of clients, without records and without those of the test kit', async () => {
  await cluster.produce('orders', ['from the test']);
  await (await producer()).send('tea', { partition: 1, acks: 1 });
  expect(await cluster.requests({ api: 'Produce' })).toMatchObject([
    {
      ...{ broker: 1, clientId: 'app', principal: 'User:ANONYMOUS', outcome: 'responded', errors: [], fault: null },
      partitions: [{ topic: 'orders', partition: 1 }],
      body: { acks: 1, topicData: [{ partitionData: [{ records: [{ recordCount: 1, producerId: -1 }] }] }] },
    },
  ]);
  await expect(cluster.waitForRequests({ api: 'JoinGroup', ...BRIEFLY })).rejects.toThrow(
    /clients sent only 1 ApiVersions, .*1 Produce/,
  );
  await cluster.clearRequests();
  expect(await cluster.requests()).toEqual([]);
});

it.each([
  [{ api: 'Produce' }, 'needs one of error, delayMs'],
  [{ api: 'produce', delayMs: 1 }, "brokers serve no API 'produce'; did you mean Produce?"],
  [{ api: 'Fetch', group: 'billing', delayMs: 1 }, 'a Fetch request names no group'],
  [{ api: 'SaslHandshake', delayMs: 1 }, 'is part of the authentication'],
  [{ error: 'NOT_ENOUGH_REPLICAS' }, 'needs an api for its error'],
  [{ api: 'Produce', error: 'NOT_ENOUGH_REPLICA' }, 'did you mean NOT_ENOUGH_REPLICAS?'],
  [{ api: 'Produce', error: 7, loseResponse: true }, 'cannot combine error with loseResponse'],
  [{ delay: 5 }, "has no option 'delay'"],
  [{ broker: 2, delayMs: 1 }, 'there is no broker 2'],
])('rejects the rule %j', async (rule, message) => {
  await expect(cluster.addFault(rule as never)).rejects.toThrow(message);
});
