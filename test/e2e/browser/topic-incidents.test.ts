/** Which incidents and warnings the pages show, in a browser and against a real cluster. */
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

it('never folds lost data away, and keeps warnings short on the pages of a topic and a group', async () => {
  await using cluster = await startCluster({ brokers: 1 });
  const { bootstrapServers } = cluster;
  await using client = connect({ bootstrapServers, logger: null });
  const topics = ['a', 'b', 'c', 'd', 'e'];
  await client.createTopics([{ name: 'a', partitions: 1 }]);
  const producer = client.producer();
  await producer.send({ topic: 'a', key: 'k', value: 'v' });
  const consumer = client.consumer({ groupId: 'new', autoCommit: false, offsetReset: 'latest' });
  consumer.subscribe(['a']);
  while (consumer.assignment.length === 0) await consumer.poll(100);
  const dashboard = await startDashboard({
    runtime: nodeRuntime,
    port: 0,
    clusters: [{ name: 'test', settings: { bootstrapServers } }],
  });
  try {
    await using browser = await openDashboard('about:blank');
    const { page } = browser;
    const common = { severity: 'warning', symptoms: [], repairs: [], link: { to: 'none' } };
    const risks = topics.map((topic) => ({
      ...common,
      id: `risk:${topic}`,
      cause: 'state-topic-expiring',
      topic: 'a',
      owner: 'kts',
      hasLost: false,
    }));
    const losses = topics.map((topic) => ({ ...risks[0], id: `loss:${topic}`, topic: `lost-${topic}`, hasLost: true }));
    await page.route('**/diagnosis', async (route) => {
      const diagnosis = await (await fetch(route.request().url())).json();
      const limits = { skipped: [], partlyChecked: [{ check: 'retention', reason: 'denied' }] };
      await route.fulfill({ json: { ...(diagnosis as object), ...limits, findings: [...losses, ...risks] } });
    });
    await page.goto(dashboard.url);
    await page.getByRole('button', { name: 'Show 5 more' }).waitFor();
    expect(await page.locator('.finding', { hasText: 'lost-' }).count()).toBe(topics.length);
    await page.getByText(/Not fully checked: .*retention/).waitFor();

    await navigate(page, '/clusters/test/topics/a');
    await page.getByRole('button', { name: 'Show 3 more' }).waitFor();
    expect(await page.locator('.finding-body').count()).toBe(0);

    await navigate(page, '/clusters/test/groups/new');
    await page
      .locator('.stats')
      .getByText(/^(0–|≤ )1$/)
      .waitFor();
    expect(await page.locator('.gaps').count()).toBe(0);
    await page.unrouteAll({ behavior: 'ignoreErrors' });
  } finally {
    await consumer.close();
    await dashboard.close();
  }
});
