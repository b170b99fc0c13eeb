/** Silences an incident and plans maintenance, in a browser whose time zone is not the server's. */
import type { Page } from 'playwright-core';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { startDashboard } from '../../../src/addons/dashboard/server/dashboard.ts';
import type { Silence } from '../../../src/addons/diagnosis/silences/silence.ts';
import { startBroker } from '../../../src/entry/broker.ts';
import { connect } from '../../../src/entry/client.ts';
import { nodeRuntime } from '../../../src/runtime/node/node-runtime.ts';
import { expectAccessible, openDashboard } from './support.ts';

const TOPICS = ['orders', 'payments', 'ledger'];
const DAY_MS = 86_400_000;

const stack = new AsyncDisposableStack();
let page: Page;
let url: string;

const press = (name: string) => page.getByRole('button', { name, exact: true }).first().click();
const dialog = () => page.getByRole('dialog');
const cards = () => page.locator('.finding', { hasText: 'transaction' });
const diagnosis = async () =>
  (await (await fetch(new URL('/api/clusters/test/diagnosis', url))).json()) as {
    findings: unknown[];
    silences: Silence[];
  };

async function submit(reason: string): Promise<void> {
  await dialog().getByLabel('Reason').fill(reason);
  await dialog().locator('[type=submit]').click();
  await dialog().waitFor({ state: 'detached' });
}

beforeAll(async () => {
  const properties = { 'offsets.topic.num.partitions': 1, 'transaction.state.log.num.partitions': 1 };
  const broker = await startBroker({ properties });
  stack.defer(() => broker.stop());
  const { bootstrapServers } = broker;
  const client = stack.use(connect({ bootstrapServers, logger: null }));
  await client.createTopics(TOPICS.map((name) => ({ name, partitions: 1 })));
  const producer = client.producer({ transactionalId: 'checkout', transactionTimeoutMs: 600_000 });
  await producer.initTransactions();
  const ending = Promise.withResolvers<void>();
  const transaction = producer.transaction(async (tx) => {
    for (const topic of TOPICS) await tx.send({ topic, value: 'open' });
    await ending.promise;
  });
  stack.defer(async () => {
    ending.resolve();
    await transaction;
  });
  const offsets = TOPICS.map((topic) => ({ topic, partition: 0, offset: 0 }));
  await client.admin.alterGroupOffsets('billing', offsets);
  const consumer = client.consumer({ groupId: 'billing', autoCommit: false, readCommitted: true });
  consumer.subscribe(TOPICS);
  while (consumer.assignment.length === 0) await consumer.poll(100);
  const clusters = [{ name: 'test', settings: { bootstrapServers }, diagnosis: { graceMs: 1_000 } }];
  const dashboard = await startDashboard({ runtime: nodeRuntime, port: 0, clusters });
  stack.defer(() => dashboard.close());
  url = dashboard.url;
  ({ page } = stack.use(await openDashboard(url, { timezoneId: 'Asia/Kolkata' })));
});

afterAll(() => stack.disposeAsync());

it('silences all findings of an incident, keeps them in one card, and ends their silences together', async () => {
  await cards().getByText('2 related findings').waitFor();
  await press('Silence');
  await dialog().getByText('The silence also covers 2 related findings.').waitFor();
  await submit('Long import');
  await page.getByText('3 silences').waitFor();
  expect((await diagnosis()).findings).toEqual([]);
  expect(await cards().allInnerTexts()).toEqual([expect.stringMatching(/^Silenced.*Long import/s)]);
  await expectAccessible(page);

  await press('End silence');
  await cards().getByText('Silenced').waitFor({ state: 'detached' });
  expect(await diagnosis()).toMatchObject({ findings: { length: TOPICS.length }, silences: [] });
  expect(await cards().count()).toBe(1);
});

it.each([
  { chosen: '', zone: /Asia\/(?:Kolkata|Calcutta)/, offset: '+05:30', shown: 'UTC+5:30' },
  { chosen: 'Pacific/Honolulu', zone: 'Pacific/Honolulu', offset: '-10:00', shown: 'UTC-10' },
])('reads the start of maintenance in $shown, and names that zone', async ({ chosen, zone, offset, shown }) => {
  const day = new Date(Date.now() + 3 * DAY_MS).toISOString().slice(0, 10);
  await page.evaluate(`localStorage.setItem('kts-time-zone', '${chosen}')`);
  await page.reload();
  await press('Plan maintenance');
  await dialog().getByText(zone).waitFor();
  await dialog().getByLabel('Broker ID').fill('1');
  await dialog().getByLabel('Start').fill(`${day}T02:00`);
  await submit(shown);
  const planned = (await diagnosis()).silences.find(({ reason }) => reason === shown);
  expect(planned?.startMs).toBe(Date.parse(`${day}T02:00${offset}`));
  await page.locator('summary', { hasText: /\d silences?/ }).click();
  await page.getByText(`From ${day} 02:00:00 ${shown}`).waitFor();
  await page.getByText(`Until ${day} 03:00:00 ${shown}`).waitFor();
});
