/** The offsets of share groups, and of groups whose output a restore lacks. */
import fs from 'node:fs';
import { setTimeout } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { alterShareGroupOffsets, shareGroupOffsets } from '../../../../src/client/admin/share-groups.ts';
import { Coordinators } from '../../../../src/client/cluster/coordinator.ts';
import { Producer } from '../../../../src/client/producer/producer.ts';
import { backups } from '../support/backups.ts';

const { source, target, backUp, restore, fileOf, deleteRecords } = await backups();
const { cluster } = source;
const createTopics = () => cluster.createTopics({ orders: { records: ['a', 'b', 'c', 'd'] }, billing: {}, audit: {} });
const denyOutput = () => cluster.addFault({ api: 'Fetch', topic: 'billing', error: 'TOPIC_AUTHORIZATION_FAILED' });

/** Each group writes to the topic of its name. */
async function processUpTo(offset: number, groupId = 'billing'): Promise<void> {
  await using producer = new Producer(source.connect(), { transactionalId: groupId });
  await producer.initTransactions();
  producer.beginTransaction();
  await producer.send({ topic: groupId, key: null, value: Buffer.from(String(offset)) });
  await producer.sendOffsetsToTransaction([{ topic: 'orders', partition: 0, offset }], { groupId });
  await producer.commitTransaction();
}

it.each(['unreadable', 'lost'])('moves only the writer of %s output back', async (kind) => {
  await createTopics();
  await processUpTo(1);
  await backUp();
  await processUpTo(2);
  if (kind === 'unreadable') await denyOutput();
  await backUp();
  await Promise.all([processUpTo(3), processUpTo(3, 'audit'), source.commit('plain', 3)]);
  await backUp();
  if (kind === 'lost') fs.rmSync(fileOf(2), { recursive: true });
  const { missing } = await restore({ skipCorrupt: kind === 'lost' });
  expect(missing.at(-1)).toMatch(/^group billing may repeat work.* orders-0 from offset 3 to 1$/);
  const unread = await Promise.all(['billing', 'audit', 'plain'].map((group) => target.unread(group)));
  expect(unread).toEqual([['b', 'c', 'd'], ['d'], ['d']]);
});

it('moves a group to the start if none of its output could be read', async () => {
  await createTopics();
  await processUpTo(2);
  await denyOutput();
  await backUp();
  await restore();
  expect(await target.unread('billing')).toHaveLength(4);
});

it('moves a group whose output follows an open transaction back to a commit in the journal', async () => {
  await createTopics();
  for (const offset of [1, 2]) await processUpTo(offset);
  // The next marker must be later than these commits by more than the tolerated clock skew.
  await setTimeout(1_050);
  await processUpTo(3);
  await cluster.waitForRecords('billing', 3);
  await cluster.produce('billing', ['open'], { transaction: 'open', transactionalId: 'slow' });
  await processUpTo(4);
  await backUp();
  await restore();
  expect(await target.unread('billing')).toEqual(expect.arrayContaining(['c', 'd']));
  expect(await target.unread('billing')).not.toContain('a');
});

it('translates the start offsets of a share group, and does not replace others', async () => {
  await createTopics();
  const startAt = (side: typeof source, offset: number) =>
    alterShareGroupOffsets(new Coordinators(side.connect()), 'workers', [{ topic: 'orders', partition: 0, offset }]);
  await Promise.all([startAt(source, 3), deleteRecords(1)]);
  expect(await backUp()).toMatchObject({ groups: 1, warnings: [], missing: [] });
  expect(await restore()).toMatchObject({ groups: ['workers'], missing: [] });
  expect(await shareGroupOffsets(new Coordinators(target.connect()), 'workers')).toMatchObject([{ offset: 2 }]);
  await startAt(target, 3);
  await expect(restore({ resume: true })).rejects.toThrow('other offsets of group workers');
});
