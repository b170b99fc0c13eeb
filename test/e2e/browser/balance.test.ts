/** Balancing, draining and the warnings of previews, in a browser and against three real nodes. */
import { afterAll, beforeAll, expect, it } from 'vitest';
import { type Dashboard, startDashboard } from '../../../src/addons/dashboard/server/dashboard.ts';
import { type Client, connect } from '../../../src/entry/client.ts';
import { nodeRuntime } from '../../../src/runtime/node/node-runtime.ts';
import { runTool } from '../../support/run-tool.ts';
import { TestCluster } from '../cluster/support/nodes.ts';
import { expectAccessible, type OpenDashboard, openDashboard } from './support.ts';

let cluster: TestCluster;
let server: Dashboard;
let client: Client;
let dashboard: OpenDashboard;
const visit = (path: string) => dashboard.page.goto(`${server.url}/clusters/local/${path}`);
const shown = (text: string) => dashboard.page.getByText(text).first().waitFor();
const press = (name: string) => dashboard.page.getByRole('button', { name, exact: true }).last().click();
const fill = (label: string, value: string) => dashboard.page.getByRole('dialog').getByLabel(label).first().fill(value);

beforeAll(async () => {
  cluster = await TestCluster.start({
    nodes: [{ id: 1, engine: 'kts' }, ...[2, 3].map((id) => ({ id, engine: 'kts', roles: 'broker' }) as const)],
    properties: {
      'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
      'super.users': 'User:ANONYMOUS',
      // A throttled replica gets one fetch, however low the rate is.
      'replica.fetch.max.bytes': '100000',
    },
  });
  const bootstrapServers = cluster.node(1).brokerAddress;
  const assignment = Array(6).fill('1:2').join(',');
  await runTool([
    'topics',
    '--create',
    'orders',
    '--replica-assignment',
    assignment,
    '--bootstrap-server',
    bootstrapServers,
  ]);
  client = connect({ bootstrapServers, logger: null });
  const producer = client.producer();
  for (let at = 0; at < 120; at++)
    await producer.send({ topic: 'orders', partition: at % 6, value: 'x'.repeat(100_000) });
  server = await startDashboard({
    runtime: nodeRuntime,
    port: 0,
    clusters: [{ name: 'local', settings: { bootstrapServers } }],
  });
  dashboard = await openDashboard(server.url);
});

afterAll(async () => {
  await dashboard?.[Symbol.asyncDispose]();
  await server?.close();
  await client?.close();
  await cluster?.close();
});

it('cancels a throttled plan, and then balances the cluster', async () => {
  const { page } = dashboard;
  await visit('reassignments');
  await press('Balance cluster');
  await fill('Throttle', '0.001');
  await shown('--throttle 1049');
  await shown('copies 4 replicas');
  await expectAccessible(page);
  await press('Start moving');
  await shown('Replication is throttled');
  await shown('Moving partitions');
  await expectAccessible(page);
  await press('Cancel reassignment');
  await shown('to the previous replicas');
  await press('Cancel reassignment');
  await shown('The plan was cancelled');
  await page.getByText('Replication is throttled').waitFor({ state: 'detached' });
  await press('Balance cluster');
  await press('Start moving');
  await shown('The plan is complete');
  await press('Balance cluster');
  await shown('No move would make the cluster more even.');
});

it('drains a broker from its page', async () => {
  await visit('brokers/2');
  await press('Drain broker');
  await shown('New partitions can still be placed on broker 2.');
  await dashboard.page.setViewportSize({ width: 390, height: 800 });
  await dashboard.page.getByText('Largest moves').click();
  const overflows = "[...document.querySelectorAll('dialog .scroll')].map((box) => box.scrollWidth - box.clientWidth)";
  expect(await dashboard.page.evaluate(overflows)).toEqual([0, 0]);
  await dashboard.page.setViewportSize({ width: 1280, height: 720 });
  await expectAccessible(dashboard.page);
  await press('Start moving');
  await shown('The plan is complete: 4 of 4 partitions');
  await visit('brokers/2?action=drain');
  await shown('This broker has no replicas.');
});

it('warns about a retention that deletes messages, and about an ACL that matches nothing', async () => {
  const { page } = dashboard;
  const configs = Promise.withResolvers<void>();
  await page.route('**/editable-configs*', (route) => configs.promise.then(() => route.continue()), { times: 1 });
  await visit('topics/orders?action=retention');
  expect(await page.getByRole('dialog').getByLabel('retention.ms').first().isEditable()).toBe(false);
  configs.resolve();
  await fill('retention.ms', '30');
  await shown('This permanently deletes up to 120 messages of orders.');
  await shown('means 30 milliseconds');
  expect(await page.getByRole('button', { name: 'Save' }).isDisabled()).toBe(true);
  await expectAccessible(page);
  await visit('acls');
  await press('Add ACL');
  await fill('Principal', 'User:intern');
  await page.getByRole('dialog').getByRole('textbox', { name: 'Topic' }).fill('payroll.*');
  await fill('Group', 'interns');
  await shown('“payroll.*” matches only a name that contains this asterisk.');
  await expectAccessible(page);
  expect(dashboard.errors).toEqual([]);
});
