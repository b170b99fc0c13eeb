import { expect, it } from 'vitest';
import { ClusterSampler, currentTopics } from '../../../src/admin/cluster/cluster-sampler.ts';
import { exact, unknown } from '../../../src/admin/completeness/measured.ts';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import { FakeCluster } from '../../client/support/fake-cluster.ts';

it('computes a rate between two samples of a topic, but not across its recreation', async () => {
  const fake = new FakeCluster();
  fake.answers.set('DescribeLogDirs', () => ({ errorCode: 0, results: [] }));
  fake.answers.set('ListGroups', () => ({ errorCode: 0, groups: [] }));
  fake.answers.set('DescribeQuorum', () => ({
    errorCode: ErrorCode.CLUSTER_AUTHORIZATION_FAILED,
    topics: [],
    nodes: [],
  }));
  const cluster = fake.view();
  const sampler = new ClusterSampler(cluster);
  const sample = async () => {
    const views = await currentTopics(cluster);
    const atMs = cluster.runtime.clock.monotonicMs();
    const { topics, ratesOf } = await sampler.sample(views);
    return { atMs, rate: ratesOf(topics.flatMap(({ partitions }) => partitions)).messagesPerSecond };
  };
  const topic = fake.topic('t');
  const first = await fake.until(sample());
  expect(first.rate).toEqual(unknown([]));
  topic.partitions[0]?.log.write(['a', 'b']);
  await fake.run(1_000);
  const second = await fake.until(sample());
  expect(second.rate).toEqual(exact(2 / ((second.atMs - first.atMs) / 1000)));

  const recreated = { ...fake.topic('t'), id: `R${topic.id.slice(1)}` };
  fake.topics.set('t', recreated);
  recreated.partitions[0]?.log.write(['a', 'b', 'c']);
  await fake.run(1_000);
  expect((await fake.until(sample())).rate).toEqual(unknown([]));
});
