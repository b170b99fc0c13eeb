import { expect, it } from 'vitest';
import { ActivityWatch } from '../../../src/admin/cluster/cluster-activity.ts';
import { FakeCluster } from '../../client/support/fake-cluster.ts';

it('reports a hung broker, and still reports the others', async () => {
  const fake = new FakeCluster({ brokers: 2 });
  const { partitions } = fake.topic('t', 2);
  for (const [i, partition] of partitions.entries()) {
    partition.leader = i + 1;
    partition.log.write(['a']);
  }
  fake.answers.set('DescribeLogDirs', () => ({ errorCode: 0, results: [] }));
  const listed = { groupId: 'g', protocolType: 'consumer', groupState: 'Empty' };
  fake.answers.set('ListGroups', () => ({ errorCode: 0, groups: [listed] }));
  fake.answers.set('OffsetFetch', () => ({ groups: [{ groupId: 'g', errorCode: 0, topics: [] }] }));
  const quorum = { partitionIndex: 0, errorCode: 0, leaderId: 2, leaderEpoch: 1, highWatermark: 9 };
  const partition = { ...quorum, currentVoters: [], observers: [] };
  fake.answers.set('DescribeQuorum', () => ({
    errorCode: 0,
    topics: [{ topicName: '__cluster_metadata', partitions: [partition] }],
    nodes: [],
  }));
  const cluster = fake.view({ apiTimeoutMs: 5_000, requestTimeoutMs: 5_000 });
  await fake.until(cluster.refresh([]));
  fake.fate = ({ broker }) => (broker === 2 ? 'hang' : 'answer');
  const activity = await fake.until(new ActivityWatch(cluster).sample(), 12_000);
  expect(activity.brokers.map(({ id, isSilent, isController }) => [id, isSilent, isController])).toEqual([
    [1, false, false],
    [2, true, true],
  ]);
  expect(activity.topics).toMatchObject([{ topic: 't', partitions: 2 }]);
  expect(activity.groups).toMatchObject([{ id: 'g' }]);
  expect(activity.topics[0]?.messagesPerSecond).toMatchObject({ state: 'unknown', gaps: [{ broker: 2 }] });
});
