/** The pages that show the state of a cluster, in a browser and against a real node. */
import { afterAll, beforeAll, expect, it } from 'vitest';
import { type Broker, startBroker } from '../../../src/entry/broker.ts';
import { connect } from '../../../src/entry/client.ts';
import { expectAccessible, navigate, type OpenDashboard, openDashboard } from './support.ts';

const GROUP = "<b>it's</b> 100% a/b";
let broker: Broker;
let dashboard: OpenDashboard;
const visit = (path: string) => navigate(dashboard.page, `/clusters/local/${path}`);
const shown = (text: string | RegExp) => dashboard.page.getByRole('main').getByText(text).first().waitFor();

beforeAll(async () => {
  broker = await startBroker({ ui: true, schemaRegistry: true });
  dashboard = await openDashboard(broker.uiUrl as string);
});

afterAll(async () => {
  await dashboard?.[Symbol.asyncDispose]();
  await broker?.stop();
});

it('guides the user of an empty cluster, and then reports a group that is behind', async () => {
  await shown('No topics yet');
  await expectAccessible(dashboard.page);
  await using client = connect({ bootstrapServers: broker.bootstrapServers });
  await client.createTopics([{ name: 'orders', partitions: 1 }]);
  await client.producer().send({ topic: 'orders', value: 'v', timestamp: Date.now() - 7_200_000 });
  await client.admin.alterGroupOffsets(GROUP, [{ topic: 'orders', partition: 0, offset: 0 }]);
  await shown(/is 2 h.* behind on orders/);
  await expectAccessible(dashboard.page);
});

it('shows a name as text, and quotes it in the command', async () => {
  await dashboard.page.getByRole('link', { name: 'behind on orders' }).click();
  await shown(`--group '<b>it'\\''s</b> 100% a/b'`);
  await dashboard.page.reload();
  await shown('orders-0');
  await expectAccessible(dashboard.page);
});

it.each([
  ['topics', '7 d'],
  ['topics/orders?tab=partitions', 'High watermark'],
  ['topics/orders?tab=consumers', GROUP],
  ['topics/orders?tab=metrics', 'Bytes per second'],
  ['topics/orders?tab=configuration', 'retention.ms'],
  ['topics/missing', "'missing' does not exist"],
  ['groups', GROUP],
  ['flow', GROUP],
  ['brokers', 'Active controller'],
  ['brokers/1?q=log.dirs', 'Log directories'],
  ['quorum', 'Leader epoch'],
  ['transactions', 'No transactional producers'],
  ['clients', 'Requests/s'],
  ['mirrors', 'No mirror writes to this cluster'],
  ['schemas', 'No schemas yet'],
  ['sql', 'Query topics with SQL'],
  ['alerts', 'No alert rules yet'],
  ['reassignments', 'No reassignment is in progress'],
  ['acls', 'does not check permissions'],
  ['users', 'No SCRAM users yet'],
  ['quotas', 'No quotas yet'],
  ['audit', 'Nothing has been changed yet'],
  ['nowhere', 'This page does not exist'],
  ['tv', 'Busiest topics'],
])('shows %s accessibly', async (path, text) => {
  await visit(path);
  await shown(text);
  await expectAccessible(dashboard.page);
});

it("shows a subject's schema, and compares its versions", async () => {
  const { page } = dashboard;
  const id = { name: 'id', type: 'long' };
  for (const fields of [[id], [id, { name: 'note', type: 'string', default: '' }]]) {
    const response = await fetch(`${broker.schemaRegistryUrl}/subjects/orders-value/versions`, {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify({ schema: JSON.stringify({ type: 'record', name: 'Order', fields }) }),
    });
    expect(response.status).toBe(200);
  }
  await visit('schemas');
  await shown('Avro');
  await expectAccessible(page);
  await page.getByRole('link', { name: 'orders-value' }).click();
  await page.locator('.schema-string').getByText('"note"').waitFor();
  await expectAccessible(page);
  await page.getByRole('link', { name: 'Changes' }).click();
  await page.locator('ins').getByText('"note"').waitFor();
  await expectAccessible(page);
});

it("creates an alert from a group's page, and edits it", async () => {
  const { page } = dashboard;
  await visit(`groups/${encodeURIComponent(GROUP)}`);
  await page.getByRole('link', { name: 'Create alert' }).click();
  await page.getByRole('button', { name: 'Save' }).click();
  await page.getByRole('cell', { name: GROUP }).waitFor();
  await expectAccessible(page);
  await page.getByRole('button', { name: 'Edit' }).click();
  await page.getByLabel('For at least').fill('0');
  await page.getByRole('button', { name: 'Save' }).click();
  await page.getByRole('link', { name: /^Alerts ?1$/ }).waitFor();
});

it('finds a topic with Ctrl-K', async () => {
  const { page } = dashboard;
  await visit('brokers');
  await shown('Active controller');
  await page.keyboard.press('Control+k');
  await page.getByRole('dialog').getByRole('textbox').fill('ord');
  await page.getByRole('dialog').getByRole('link', { name: 'orders' }).waitFor();
  await page.keyboard.press('Enter');
  await page.waitForURL(/topics\/orders$/);
});

it('works in Chinese, in the dark theme and on a phone', async () => {
  const { page } = dashboard;
  await visit('');
  await page.getByRole('button', { name: 'Theme' }).click();
  await page.getByRole('button', { name: '中文' }).click();
  await shown('最活跃的主题');
  await page.setViewportSize({ width: 360, height: 740 });
  await expectAccessible(page);
  expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(360);
});

it('keeps the last data when the server stops', async () => {
  await broker.stop();
  await shown('当前显示的是');
  await shown('最活跃的主题');
  expect(dashboard.errors).toEqual([]);
});
