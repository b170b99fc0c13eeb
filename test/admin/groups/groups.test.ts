/** Group lag, and the deletion of groups and their offsets. */
import { beforeEach, expect, it } from 'vitest';
import { deleteConsumerGroupOffsets, deleteConsumerGroups, groupLag } from '../../../src/admin/groups/groups.ts';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import { AdminCluster } from '../support/admin-cluster.ts';

let cluster: AdminCluster;

beforeEach(() => {
  cluster = new AdminCluster();
  cluster.place('a', [{ replicas: [1] }, { replicas: [2] }, { replicas: [1] }]);
  cluster.topics.get('a')?.partitions[0]?.log.write(['0', '1', '2']);
  cluster.topics.get('a')?.partitions[1]?.log.write(['0']);
  const committed = [
    ['gone', 0, 7],
    ['a', 1, 1],
    ['a', 0, 1],
  ] as const;
  cluster.groups.set('g', { state: 'Empty', committed });
  cluster.groups.set('busy', { state: 'Stable', committed: [] });
});

it('reports the lag of each partition whose log end offset is known, in order', async () => {
  const { lag, partitions } = await cluster.until(groupLag(cluster.admin, 'g'));
  expect(lag).toBe(2);
  expect(partitions.map((one) => [one.topic, one.partition, one.currentOffset, one.logEndOffset, one.lag])).toEqual([
    ['a', 0, 1, 3, 2],
    ['a', 1, 1, 1, 0],
    ['gone', 0, 7, undefined, undefined],
  ]);
});

it('rejects a lag request for an unknown group', async () => {
  await expect(cluster.until(groupLag(cluster.admin, 'none'))).rejects.toMatchObject({
    code: ErrorCode.GROUP_ID_NOT_FOUND,
  });
});

it('predicts that a non-empty group and an unknown group cannot be deleted', async () => {
  const groups = ['g', 'busy', 'none'];
  const found = await cluster.until(deleteConsumerGroups(cluster.admin, groups, { validateOnly: true }));
  expect(found).toMatchObject({
    deleted: ['g'],
    failed: [
      { group: 'busy', error: { code: ErrorCode.NON_EMPTY_GROUP } },
      { group: 'none', error: { code: ErrorCode.GROUP_ID_NOT_FOUND } },
    ],
  });
  expect(cluster.count('DeleteGroups')).toBe(0);
});

it('selects all partitions of a topic unless some are named', async () => {
  const topics = [{ topic: 'gone' }, { topic: 'a' }, { topic: 'a', partitions: [9] }];
  const offsets = deleteConsumerGroupOffsets(cluster.admin, 'g', topics, { validateOnly: true });
  const { partitions } = await cluster.until(offsets);
  expect(partitions.map(({ topic, partition, error }) => [topic, partition, error?.code])).toEqual([
    ['gone', undefined, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION],
    ['a', 0, undefined],
    ['a', 1, undefined],
    ['a', 2, undefined],
    ['a', 9, undefined],
  ]);
});
