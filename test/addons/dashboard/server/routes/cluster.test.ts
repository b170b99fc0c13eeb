/** A day's work in the dashboard on one broker: create a topic, watch a group fall behind, reset it, and clean up. */
import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import { type Broker, startBroker } from '../../../../../src/entry/broker.ts';
import { type ChangeApi, startChangeApi } from '../changes/support.ts';

let broker: Broker;
let api: ChangeApi;
const eventually = (path: string) => expect.poll(() => api.get(path), { timeout: 60_000, interval: 20 });

beforeAll(async () => {
  broker = await startBroker({ properties: { 'offsets.topic.num.partitions': 1 } });
  api = await startChangeApi(broker.bootstrapServers);
  await api.apply.api('create-topic', { topic: 'orders', partitions: 2 });
  for (const value of ['a', 'b', 'c']) await api.post('topics/orders/messages', { value, partition: 0 });
  await api.apply.api('reset-offsets', { group: 'billing', topic: 'orders', to: 'earliest' });
  await vi.waitFor(async () => expect(await api.get('groups')).toMatchObject({ rows: [{ lag: 3 }] }), 60_000);
});

afterAll(async () => {
  await api?.close();
  await broker?.stop();
});

const billing = { name: 'billing', lag: 3, behindMs: expect.any(Number), isUncertain: false };

it.each<[string, object]>([
  ['overview', { storedBytes: expect.any(Number), gaps: [] }],
  ['groups', { rows: [billing], gaps: [] }],
  ['topics/orders', { messages: 3, sizeBytes: expect.any(Number), isHealthUnknown: false }],
  ['topics/orders/partitions', { rows: [{ highWatermark: 3 }, { highWatermark: 0 }], gaps: [] }],
  ['brokers', [{ id: 1, isOnline: true, sizeBytes: expect.any(Number), gaps: [] }]],
  ['quorum', { leaderId: 1 }],
  ['transactions', { rows: [], gaps: [] }],
  ['clients?writesTo=orders', { rows: [{ topics: ['orders'] }], gaps: [] }],
  ['reassignments', []],
  ['scram-credentials', []],
])('GET %s', async (path, expected) => {
  expect(await api.get(path)).toMatchObject(expected);
});

it('does not show the progress of a copy as a reader of its target', async () => {
  await api.apply.api('reset-offsets', { group: 'kts-copy.a.orders', topic: 'orders', to: 'earliest' });
  await eventually('groups').toMatchObject({ total: 2 });
  expect(await api.get('overview')).toMatchObject({ slowestGroups: [billing], flow: { groups: [billing] } });
  await api.apply.api('delete-group', { group: 'kts-copy.a.orders' });
});

it('changes a config, and deletes the group and the topic', async () => {
  await api.apply.api('alter-configs', { type: 'topics', name: 'orders', set: { 'retention.ms': '1000000' } });
  await eventually('editable-configs?type=topics&name=orders').toContainEqual(
    expect.objectContaining({ key: 'retention.ms', value: '1000000' }),
  );
  await api.apply.api('delete-group', { group: 'billing' });
  await api.apply.api('delete-topic', { topic: 'orders' });
  await eventually('topics').toMatchObject({ rows: [] });
  expect(await api.get('groups')).toMatchObject({ rows: [] });
});
