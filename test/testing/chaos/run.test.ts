/** Chaos runs against an application in the test's own process. */
import { expect, it } from 'vitest';
import { connect } from '../../../src/entry/client.ts';
import { sharedCluster } from '../support/shared-cluster.ts';

const { cluster } = await sharedCluster({
  brokers: 3,
  topics: { orders: { partitions: 3 }, invoices: { partitions: 2 } },
});
const TOPICS = { input: 'orders', output: 'invoices' };

function startWorker(options: { transactionalId?: string; readCommitted?: boolean }) {
  const client = connect({ bootstrapServers: cluster.bootstrapServers, logger: null });
  client.worker({
    ...{ groupId: 'billing', topics: ['orders'], offsetReset: 'earliest', heartbeatIntervalMs: 100, ...options },
    handler: ({ key, value }, { send }) => send({ topic: 'invoices', key, value }),
  });
  return client;
}

it('passes an exactly-once worker through every fault', async () => {
  await using _client = startWorker({ transactionalId: 'billing' });
  const report = await cluster.chaos({ ...TOPICS, seed: 1, guarantee: 'exactly-once', aborted: true });
  expect(report.problems, report.text).toEqual([]);
  expect(report.received).toBe(report.sent);
  expect(report.timeline.filter(({ isApplied }) => isApplied).length, report.text).toBeGreaterThanOrEqual(13);
});

it('finds a worker that reads aborted records', async () => {
  await using _client = startWorker({ readCommitted: false });
  const report = await cluster.chaos({ ...TOPICS, faults: ['move-leader'], aborted: true });
  expect(report.problems).toEqual(['16 records were read from aborted transactions']);
});

it('says why it cannot run', async () => {
  await expect(cluster.chaos({ ...TOPICS, faults: ['crash'] })).rejects.toThrow(
    'the fault crash needs a command to run',
  );
  await expect(cluster.chaos({ ...TOPICS, value: '{{uuid}}' })).rejects.toThrow('unknown placeholder {{uuid}}');
  await expect(cluster.chaos({ ...TOPICS, timeoutMs: 100 })).rejects.toThrow(
    `no client has sent a request; connect it to ${cluster.bootstrapServers}`,
  );
});
