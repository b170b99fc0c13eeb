/** Rates, broker charts, the access to a topic and long names, in a browser and against a real node. */
import { afterAll, beforeAll, expect, it } from 'vitest';
import { createAcls } from '../../../src/client/admin/acls.ts';
import { type Broker, startBroker } from '../../../src/entry/broker.ts';
import { connect } from '../../../src/entry/client.ts';
import { expectAccessible, navigate, type OpenDashboard, openDashboard } from './support.ts';

const LONG = `payments.${'x'.repeat(100)}`;
let broker: Broker;
let dashboard: OpenDashboard;
const visit = (path: string) => navigate(dashboard.page, `/clusters/local/${path}`);

beforeAll(async () => {
  const properties = {
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'super.users': 'User:ANONYMOUS',
    'offsets.topic.num.partitions': 1,
  };
  broker = await startBroker({ ui: true, properties });
  await using client = connect({ bootstrapServers: broker.bootstrapServers });
  await client.createTopics([{ name: LONG, partitions: 1 }]);
  await client.admin.alterGroupOffsets(LONG, [{ topic: LONG, partition: 0, offset: 0 }]);
  const entry = { principal: 'User:ann', host: '*', operation: 'READ' } as const;
  await createAcls(client.admin.cluster, [
    { resource: { type: 'TOPIC', name: 'payments.', pattern: 'PREFIXED' }, entry: { ...entry, permission: 'ALLOW' } },
    { resource: { type: 'TOPIC', name: LONG, pattern: 'LITERAL' }, entry: { ...entry, permission: 'DENY' } },
  ]);
  dashboard = await openDashboard(broker.uiUrl as string);
});

afterAll(async () => {
  await dashboard?.[Symbol.asyncDispose]();
  await broker?.stop();
});

it('shows who has access to a topic, and why', async () => {
  const { page } = dashboard;
  await visit(`topics/${LONG}?tab=access`);
  await page
    .getByRole('row', { name: /User:ann Any Denied No Allowed/ })
    .getByRole('link', { name: 'Why' })
    .click();
  await page.getByRole('dialog').getByText('on the prefix payments. (overridden by DENY)').waitFor();
  await expectAccessible(page);
});

it.each([1100, 390])('keeps the numbers beside a long name in view at %d px', async (width) => {
  const { page } = dashboard;
  await page.setViewportSize({ width, height: 800 });
  for (const [path, table] of [
    ['topics', 'Topics'],
    ['groups', 'Consumer groups'],
    [`groups/${LONG}`, 'Partitions'],
  ] as const) {
    await visit(path);
    await page.getByRole('table', { name: table }).getByText(LONG).first().waitFor();
    const overflow = await page.evaluate(
      "Math.max(...[...document.querySelectorAll('.scroll')].map((e) => e.scrollWidth - e.clientWidth))",
    );
    expect(overflow, path).toBe(0);
  }
});

it.each([
  ['brokers/1', 'Stored'],
  [`groups/${LONG}`, 'Messages per second'],
  [`topics/${LONG}?tab=metrics`, 'Messages per second'],
])('draws the charts of %s', async (path, name) => {
  await visit(path);
  await dashboard.page.getByRole('img', { name }).locator('canvas').waitFor();
  await expectAccessible(dashboard.page);
  expect(dashboard.errors).toEqual([]);
});

it('finds an action with Ctrl-K on the wall display', async () => {
  const { page } = dashboard;
  await visit('tv');
  await page.locator('.wall .stats').waitFor();
  await page.keyboard.press('Control+k');
  await page.getByRole('dialog').getByRole('textbox').fill('drain');
  await page.getByRole('dialog').getByRole('link', { name: 'Drain' }).waitFor();
});
