/** The main job of backups: a cluster is lost, another is restored from its backups, and the consumers continue. */
import { expect, it } from 'vitest';
import { connect, verifyBackups } from '../../../src/entry/client.ts';
import { backups } from './support/backups.ts';

const { source, target, directory, backUp, restore } = await backups();

it('restores a deleted cluster from a full and an incremental backup, and its consumers continue', async () => {
  const { cluster } = source;
  await cluster.createTopics({ orders: { configs: { 'cleanup.policy': 'compact' } } });
  const keyed = (...values: string[]) => values.map((value) => ({ key: value[0], value, headers: { h: value } }));
  await cluster.produce('orders', keyed('a1', 'b1', 'c1', 'b2'));
  await cluster.runCompaction('orders');
  expect(await backUp()).toMatchObject({ id: 1, full: 1, records: 3, missing: [] });
  await cluster.produce('orders', keyed('x'), { transaction: 'abort' });
  await cluster.produce('orders', keyed('d1', 'e1'), { transaction: 'commit' });
  await Promise.all([source.commit('removed', 1), source.commit('aborted', 4), source.commit('end', 9)]);
  expect(await backUp()).toMatchObject({ id: 2, full: 1, records: 2, groups: 3, missing: [], warnings: [] });
  const records = (await cluster.read('orders')).map((record, offset) => ({ ...record, offset }));
  await source.reset();

  expect((await verifyBackups(directory)).faults).toEqual([]);
  const warnings = [expect.stringContaining('the offsets of topic orders differ')];
  expect(await restore()).toMatchObject({ topics: [{ name: 'orders', records: 5 }], missing: [], warnings });
  expect(await target.cluster.read('orders')).toEqual(records);
  const unread = await Promise.all(['removed', 'aborted', 'end'].map((group) => target.unread(group)));
  expect(unread).toEqual([['c1', 'b2', 'd1', 'e1'], ['d1', 'e1'], []]);
  await using client = connect({ bootstrapServers: target.cluster.bootstrapServers });
  const consumer = client.consumer({ groupId: 'aborted', offsetReset: 'none' });
  consumer.subscribe(['orders']);
  const { value: next } = await consumer[Symbol.asyncIterator]().next();
  expect(String(next?.value)).toBe('d1');
});

it('rejects an unknown or invalid option before it changes anything', async () => {
  await expect(restore({ dryrun: true } as never)).rejects.toThrow(/dryrun.*dryRun/s);
  await expect(backUp({ topics: 'orders' } as never)).rejects.toThrow('a list of names or regexes');
});
