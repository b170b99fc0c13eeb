import { expect, it } from 'vitest';
import { connect, ErrorCode } from '../../../src/entry/client.ts';
import { startCluster } from '../../../src/entry/testing.ts';

it('reports a topic as deleted if the response to the first attempt is lost', async () => {
  await using cluster = await startCluster({ topics: ['orders'] });
  await using client = connect(cluster.clientSettings().kts);
  await cluster.addFault({ api: 'DeleteTopics', loseResponse: true, times: 1 });

  expect((await client.admin.deleteTopics(['orders'])).get('orders')).toBeNull();
  expect(await cluster.requests({ api: 'DeleteTopics' })).toHaveLength(2);

  const repeated = await client.admin.deleteTopics(['orders']);
  expect(repeated.get('orders')?.code).toBe(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
});
