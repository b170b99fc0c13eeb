/** The incidents on a topic's page, in a browser and against a cluster with a stopped broker. */
import { expect, it } from 'vitest';
import { startDashboard } from '../../../src/addons/dashboard/server/dashboard.ts';
import { MAX_PLACES } from '../../../src/admin/completeness/gap-summary.ts';
import { connect } from '../../../src/entry/client.ts';
import { startCluster } from '../../../src/entry/testing.ts';
import { nodeRuntime } from '../../../src/runtime/node/node-runtime.ts';
import { navigate, openDashboard } from './support.ts';

it("shows a broker's incident on the pages of all its topics, including those that it does not name", async () => {
  await using cluster = await startCluster({ brokers: 3 });
  const { bootstrapServers } = cluster;
  await using client = connect({ bootstrapServers, logger: null });
  const names = Array.from({ length: MAX_PLACES + 1 }, (_, index) => `topic-${index}`);
  await client.createTopics(names.map((name) => ({ name, partitions: 1, replicationFactor: 3 })));
  await cluster.stopBroker(3);
  await client.createTopics([{ name: 'unaffected', partitions: 1, replicationFactor: 2 }]);
  const clusters = [{ name: 'test', settings: { bootstrapServers }, diagnosis: { graceMs: 1_000 } }];
  const dashboard = await startDashboard({ runtime: nodeRuntime, port: 0, clusters });
  try {
    await using browser = await openDashboard(dashboard.url);
    const { page } = browser;
    const card = page.locator('.page-incidents').getByText('Broker 3 is offline');
    for (const name of names) {
      await navigate(page, `/clusters/test/topics/${name}`);
      await page.locator('.command', { hasText: `tail ${name} ` }).waitFor();
      await card.waitFor();
    }
    await navigate(page, '/clusters/test/topics/unaffected');
    await page.locator('.page-header').getByText('All replicas in sync').waitFor();
    expect(await card.count()).toBe(0);
  } finally {
    await dashboard.close();
  }
});
