import { expect, it } from 'vitest';
import { Consumer } from '../../../../src/client/consumer/consumer.ts';
import { FakeCluster } from '../../support/fake-cluster.ts';
import { coordinate } from '../../support/fake-group.ts';

it('retries soon if the coordinator dies silently during a join', async () => {
  const cluster = new FakeCluster();
  cluster.topic('t').partitions[0]!.log.write(['a']);
  coordinate(cluster);
  cluster.fate = ({ name }) => (name === 'SyncGroup' && cluster.count('SyncGroup') === 1 ? 'hang' : 'answer');
  const consumer = new Consumer(cluster.view(), { groupId: 'g', offsetReset: 'earliest', autoCommit: false });
  consumer.subscribe(['t']);
  const begunMs = cluster.time.monotonicMs();
  expect(await cluster.until(consumer.poll(400_000), 400_000)).toHaveLength(1);
  expect(cluster.time.monotonicMs() - begunMs).toBeLessThan(35_000);
  consumer.abort();
});

it('keeps a new subscription after unsubscribe was called twice', async () => {
  const cluster = new FakeCluster();
  cluster.topic('t').partitions[0]!.log.write(['a']);
  coordinate(cluster);
  cluster.fate = ({ name }) => (name === 'LeaveGroup' && cluster.count('LeaveGroup') === 2 ? 'lose' : 'answer');
  const consumer = new Consumer(cluster.view(), { groupId: 'g', offsetReset: 'earliest', autoCommit: false });
  consumer.subscribe(['t']);
  await cluster.until(consumer.poll(5_000));
  const [first, second] = [consumer.unsubscribe(), consumer.unsubscribe()];
  expect(() => consumer.subscribe(['t'])).toThrow('the consumer is leaving its group');
  await cluster.until(first);
  consumer.subscribe(['t']);
  await cluster.until(second);
  expect(consumer.subscription).toEqual(['t']);
  expect(await cluster.until(consumer.poll(5_000))).toHaveLength(1);
  consumer.abort();
});
