/** How a closing consumer leaves its group, against an in-memory coordinator. */
import { expect, it } from 'vitest';
import { Consumer } from '../../../src/client/consumer/consumer.ts';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import { FakeCluster } from '../support/fake-cluster.ts';
import { coordinate } from '../support/fake-group.ts';

it('leaves its group only after pending commits have completed', async () => {
  const cluster = new FakeCluster();
  cluster.topic('t').partitions[0]!.log.write(['a', 'b']);
  coordinate(cluster, [ErrorCode.REBALANCE_IN_PROGRESS]);
  const consumer = new Consumer(cluster.view(), { groupId: 'g', offsetReset: 'earliest', autoCommit: false });
  consumer.subscribe(['t']);
  const [record] = await cluster.until(consumer.poll(5_000));
  consumer.done(record!);
  const ended = Promise.all([consumer.commit(), consumer.close()]);
  await cluster.until(ended);
  const names = cluster.requests.map(({ name }) => name).filter((name) => /^(OffsetCommit|LeaveGroup)$/.test(name));
  expect(names).toEqual(['OffsetCommit', 'OffsetCommit', 'LeaveGroup']);
});

it('leaves its group even if the timeout expires during a listener', async () => {
  const cluster = new FakeCluster();
  cluster.topic('t');
  coordinate(cluster);
  const consumer = new Consumer(cluster.view(), { groupId: 'g' });
  consumer.subscribe(['t'], { onRevoked: () => new Promise(() => undefined) });
  await cluster.until(consumer.poll(1_000));
  await cluster.until(consumer.close({ timeoutMs: 500 }), 1_000);
  expect(cluster.count('LeaveGroup')).toBe(1);
});
