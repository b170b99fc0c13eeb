/** Skips the record that a group is stuck on, against a real node. */
import { afterAll, beforeAll, expect, it } from 'vitest';
import { type Broker, startBroker } from '../../../../../src/entry/broker.ts';
import { type Client, connect } from '../../../../../src/entry/client.ts';
import { type ChangeApi, startChangeApi } from './support.ts';

let broker: Broker;
let client: Client;
let api: ChangeApi;

const at = (offset: number) => ({ topic: 'orders', partition: 0, offset });
const commit = (group: string, offset: number) => client.admin.alterGroupOffsets(group, [at(offset)]);
const skip = (group: string, offset: number) => api.post('changes/skip-record', { group, ...at(offset) });
const committed = async (group: string) => [...(await client.admin.groupOffsets(group)).values()][0]?.offset;

/** Offset 0 is deleted, 3 is a transaction marker, and 1, 2, 4 and 5 are records. */
beforeAll(async () => {
  const properties = { 'offsets.topic.num.partitions': 1, 'transaction.state.log.num.partitions': 1 };
  broker = await startBroker({ properties });
  client = connect({ bootstrapServers: broker.bootstrapServers });
  await client.createTopics([{ name: 'orders', partitions: 1 }]);
  const records = (...values: string[]) => values.map((value) => ({ value }));
  const producer = client.producer({ transactionalId: 'shop' });
  await producer.initTransactions();
  await producer.transaction((tx) => tx.sendAll('orders', records('a', 'b', 'c')));
  await producer.transaction((tx) => tx.sendAll('orders', records('d', 'e')));
  await client.admin.deleteRecords([{ topic: 'orders', partition: 0, beforeOffset: 1 }]);
  api = await startChangeApi(broker.bootstrapServers);
});

afterAll(async () => {
  await api?.close();
  await client?.close();
  await broker?.stop();
});

it.each(['api', 'command'] as const)('skips one record through the %s, and no second record', async (way) => {
  await commit(way, 1);
  await api.apply[way]('skip-record', { group: way, ...at(1) });
  expect(await skip(way, 1)).toMatchObject({ status: 410 });
  expect(await committed(way)).toBe(2);
});

it('skips the record after a transaction marker', async () => {
  await commit('marker', 3);
  expect(await skip('marker', 3)).toMatchObject({ details: { recordOffset: 4 } });
  expect(await committed('marker')).toBe(5);
});

it.each([
  ['the group was reset to an earlier offset', 1, 4, 410],
  ['the record was deleted', 0, 0, 404],
  ['the offset is past the end', 99, 99, 404],
])('skips nothing if %s', async (group, offset, stuckAt, status) => {
  await commit(group, offset);
  expect(await skip(group, stuckAt)).toMatchObject({ status });
  expect(await committed(group)).toBe(offset);
});

it('names the members that must stop first', async () => {
  await commit('busy', 1);
  await using consumer = client.consumer({ groupId: 'busy', autoCommit: false });
  consumer.subscribe(['orders']);
  for await (const _ of consumer) {
    const { details } = await api.preview('skip-record', { group: 'busy', ...at(1) });
    expect(details).toMatchObject({ recordOffset: 1, members: [{ host: expect.stringContaining('127.0.0.1') }] });
    expect(await skip('busy', 1)).toMatchObject({ status: 409 });
    break;
  }
  expect(await committed('busy')).toBe(1);
});
