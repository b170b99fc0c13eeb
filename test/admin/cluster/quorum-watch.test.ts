import { expect, it } from 'vitest';
import { QuorumWatch } from '../../../src/admin/cluster/quorum-watch.ts';
import { ClusterClient } from '../../../src/client/cluster/cluster-client.ts';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import type { Runtime } from '../../../src/runtime/runtime.ts';
import { FakeCluster } from '../../client/support/fake-cluster.ts';

function response(isRejected: boolean): object {
  const errorCode = isRejected ? ErrorCode.NOT_LEADER_OR_FOLLOWER : 0;
  const state = { leaderId: 2, leaderEpoch: 1, highWatermark: 0, currentVoters: [], observers: [] };
  const partitions = [{ partitionIndex: 0, errorCode, errorMessage: null, ...state }];
  return { errorCode: 0, errorMessage: null, topics: [{ topicName: '__cluster_metadata', partitions }] };
}

it('reports a request without a response as overdue, even if timers fire early, and later as a lost quorum', async () => {
  const fake = new FakeCluster();
  fake.fate = ({ name }) => (name === 'DescribeQuorum' ? 'hang' : 'answer');
  const timers = Object.create(fake.time) as Runtime['timers'];
  timers.after = (delayMs, run) => fake.time.after(delayMs === 2_000 ? 1_900 : delayMs, run);
  const settings = { bootstrapServers: 'b1:9092', apiTimeoutMs: 5_000 };
  const cluster = new ClusterClient({ runtime: { ...fake.runtime, timers }, openLink: fake.openLink, settings });
  await fake.until(cluster.refresh([]));
  const watch = new QuorumWatch(cluster);
  expect(await fake.until(watch.sample(), 3_000, 50)).toEqual({ what: 'quorum', reason: 'pending' });
  await fake.run(4_000, 50);
  expect(await fake.until(watch.sample(), 3_000, 50)).toEqual({ what: 'quorum', reason: 'no-controller' });
});

it('reports a lost quorum without waiting for the default API timeout', async () => {
  const fake = new FakeCluster();
  fake.fate = ({ name }) => (name === 'DescribeQuorum' ? 'hang' : 'answer');
  const cluster = fake.view();
  await fake.until(cluster.refresh([]));
  const sample = new QuorumWatch(cluster).sample(2 * cluster.settings.apiTimeoutMs);
  expect(await fake.until(sample, 12_000, 50)).toEqual({ what: 'quorum', reason: 'no-controller' });
});

it.for([
  { rejections: 2, sample: { leaderId: 2, voterIds: [] } },
  { rejections: Number.POSITIVE_INFINITY, sample: { what: 'quorum', reason: 'no-controller' } },
])('takes $rejections rejected requests for a lost quorum only if they outlast an election', async (row) => {
  const fake = new FakeCluster();
  let requests = 0;
  fake.answers.set('DescribeQuorum', () => response(requests++ < row.rejections));
  const cluster = fake.view();
  await fake.until(cluster.refresh([]));
  expect(await fake.until(new QuorumWatch(cluster).sample(10_000), 12_000, 50)).toEqual(row.sample);
});

it.for(['is down', 'hangs'])('passes over a broker that rejects the request and one that %s', async (state) => {
  const fake = new FakeCluster({ brokers: 3 });
  fake.answers.set('DescribeQuorum', ({ broker }) => response(broker === 1));
  const cluster = fake.view();
  await fake.until(cluster.refresh([]));
  if (state === 'is down') fake.kill(2);
  else fake.fate = ({ broker }) => (broker === 2 ? 'hang' : 'answer');
  expect(await fake.until(new QuorumWatch(cluster).sample(10_000), 3_000, 50)).toEqual({ leaderId: 2, voterIds: [] });
});

it('stops repeating the request when the client closes', async () => {
  const fake = new FakeCluster();
  fake.answers.set('DescribeQuorum', () => response(true));
  const cluster = fake.view();
  await fake.until(cluster.refresh([]));
  const sample = new QuorumWatch(cluster).sample(10_000);
  await fake.run(50);
  cluster.close();
  expect(await fake.until(sample, 500)).toBeNull();
});

it('does not delay other requests while a repeated request is held', async () => {
  const fake = new FakeCluster({ brokers: 3 });
  fake.answers.set('DescribeQuorum', () => response(true));
  let requests = 0;
  fake.fate = ({ name }) => (name === 'DescribeQuorum' && requests++ > 0 ? 'hang' : 'answer');
  const cluster = fake.view();
  await fake.until(cluster.refresh([]));
  await fake.until(new QuorumWatch(cluster).sample(), 3_000, 50);
  expect(requests).toBe(2);
  expect((await fake.until(cluster.refresh([]), 500)).brokers).toHaveLength(3);
});
