import { expect, it } from 'vitest';
import { ClusterSampler, currentTopics } from '../../../src/admin/cluster/cluster-sampler.ts';
import { exact, unknown } from '../../../src/admin/completeness/measured.ts';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import { FakeCluster } from '../../client/support/fake-cluster.ts';

it('does not count the difference between the sizes of two replicas as traffic when the leader moves', async () => {
  const fake = new FakeCluster({ brokers: 2 });
  fake.answers.set('DescribeLogDirs', ({ broker }) => {
    const partitions = [{ partitionIndex: 0, partitionSize: broker * 1_000, offsetLag: 0, isFutureKey: false }];
    return { errorCode: 0, results: [{ errorCode: 0, logDir: '/data', topics: [{ name: 't', partitions }] }] };
  });
  fake.answers.set('ListGroups', () => ({ errorCode: 0, groups: [] }));
  fake.answers.set('DescribeQuorum', () => ({
    errorCode: ErrorCode.CLUSTER_AUTHORIZATION_FAILED,
    topics: [],
    nodes: [],
  }));
  const cluster = fake.view();
  const sampler = new ClusterSampler(cluster);
  const { partitions } = fake.topic('t');
  const rates = [];
  for (const leader of [1, 1, 2, 2]) {
    for (const partition of partitions) partition.leader = leader;
    const { topics, ratesOf } = await fake.until(currentTopics(cluster).then((views) => sampler.sample(views)));
    rates.push(ratesOf(topics.flatMap((topic) => topic.partitions)).bytesPerSecond);
    await fake.run(1_000);
  }
  expect(rates.slice(1)).toEqual([exact(0), unknown([]), exact(0)]);
});
