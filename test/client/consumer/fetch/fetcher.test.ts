import { expect, it, onTestFinished } from 'vitest';
import { Fetcher } from '../../../../src/client/consumer/fetch/fetcher.ts';
import { DEFAULT_CONSUMER_SETTINGS } from '../../../../src/client/consumer/settings.ts';
import { partitionKey } from '../../../../src/client/offsets.ts';
import { FakeCluster } from '../../support/fake-cluster.ts';

it('fetches a partition from its committed offset while the position of another one is still looked up', async () => {
  const cluster = new FakeCluster({ brokers: 2 });
  cluster.topic('t', 3).partitions[2]?.log.write(['x']);
  const committed = { topic: 't', partition: 2, offset: 0, leaderEpoch: -1, metadata: '' };
  const fetcher = new Fetcher({
    cluster: cluster.view(),
    settings: { ...DEFAULT_CONSUMER_SETTINGS, offsetReset: 'earliest' },
    fetchCommitted: async () => new Map([[partitionKey('t', 2), committed]]),
    wake: () => {},
  });
  onTestFinished(() => fetcher.close());
  fetcher.assign([{ topic: 't', partition: 0, offset: 0 }]);
  await cluster.run(1_000);
  cluster.fate = ({ name }) => (name === 'ListOffsets' ? 'hang' : 'answer');
  fetcher.assign(
    [0, 1, 2].map((partition) => ({ topic: 't', partition })),
    true,
  );
  await cluster.run(1_500);
  expect(fetcher.take()?.state.partition).toBe(2);
});
