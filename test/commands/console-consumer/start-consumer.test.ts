import { expect, it } from 'vitest';
import { Consumer } from '../../../src/client/consumer/consumer.ts';
import { startConsumer } from '../../../src/commands/console-consumer/start-consumer.ts';
import { FakeCluster } from '../../client/support/fake-cluster.ts';
import { commandContext } from '../../support/run-tool.ts';

it.each([
  ['earliest', 0],
  ['latest', 2],
] as const)('applies --offset %s to a partition whose leader is elected late', async (offset, position) => {
  const cluster = new FakeCluster();
  const partition = cluster.topic('t').partitions[0]!;
  partition.log.write(['a', 'b']);
  partition.leader = -1;
  const offsetReset = offset === 'earliest' ? 'latest' : 'earliest';
  const consumer = new Consumer(cluster.view({ apiTimeoutMs: 2_000 }), { offsetReset });
  const plan = { topic: 't', include: undefined, partition: 0, offset, range: undefined };
  await cluster.until(startConsumer(commandContext(), consumer, plan, { waitMs: 0, listener: {} }));
  partition.leader = 1;
  expect(await cluster.until(consumer.position('t', 0))).toBe(position);
  consumer.abort();
});
