/** Managing a connector in a browser, against a node with its own worker. */
import path from 'node:path';
import { expect, it } from 'vitest';
import { startBroker } from '../../../src/entry/broker.ts';
import { connect as connectClient } from '../../../src/entry/client.ts';
import { restApi, temporaryFolder } from '../../support/connect-worker.ts';
import { SIGNAL_SOURCE, signalSourcePath } from '../../support/signal-source.ts';
import { expectAccessible, navigate, openDashboard } from './support.ts';

it('creates, edits, pauses and deletes a connector, keeps its password, and handles warnings and snapshots', async () => {
  const connect = { 'offset.storage.partitions': 1, 'status.storage.partitions': 1, 'heartbeat.interval.ms': 100 };
  await using broker = await startBroker({
    ui: true,
    connect: { ...connect, 'plugin.path': signalSourcePath() },
    properties: { 'offsets.topic.num.partitions': 1, 'group.initial.rebalance.delay.ms': 0 },
  });
  await using dashboard = await openDashboard(`${broker.uiUrl}/clusters/local/connectors`);
  const { page } = dashboard;
  const worker = restApi(broker.connectUrl as string);
  const click = (name: string) => page.getByRole('button', { name, exact: true }).last().click();
  const field = (name: RegExp) => page.getByRole('dialog').getByRole('textbox', { name });
  const file = path.join(temporaryFolder(), 'in.txt');
  const config = { 'connector.class': 'FileStreamSource', file, topic: 'lines', 'db.password': 's3cr3t' };

  await click('Create connector');
  await field(/^Name/).fill('shop/lines');
  await field(/^Config/).fill(JSON.stringify(config));
  await click('Validate');
  await page.getByRole('cell', { name: '[new secret]' }).waitFor();
  await click('Create connector');

  await click('Edit config');
  expect(await page.content()).not.toContain('s3cr3t');
  await field(/^Config/).fill((await field(/^Config/).inputValue()).replace('"lines"', '"other"'));
  await click('Validate');
  await click('Save');
  await page.getByRole('dialog').waitFor({ state: 'hidden' });
  expect(await worker.get('/connectors/shop%2Flines/config')).toMatchObject({ ...config, topic: 'other' });
  await expectAccessible(page);
  const records = await (await fetch(`${broker.uiUrl}/api/clusters/local/topics/connect-configs/messages/0/0`)).text();
  expect([records.includes('connector-shop/lines'), records.includes('s3cr3t')]).toEqual([true, false]);

  await click('Manage');
  await click('Pause');
  await page.getByRole('dialog').getByRole('button', { name: 'Pause' }).click();
  await worker.untilStates('shop%2Flines', 'PAUSED', 'PAUSED');

  await click('Manage');
  await click('Delete connector');
  await field(/to confirm/).fill('shop/lines');
  await click('Delete connector');
  await page.getByText('No connectors yet').waitFor();

  await worker.put('shop', SIGNAL_SOURCE);
  await worker.untilStates('shop', 'RUNNING', 'RUNNING');
  await page.reload();
  await page.getByText('1 connector has warnings.').waitFor();
  await page.getByRole('link', { name: 'shop', exact: true }).click();
  const submit = (name: string) => page.getByRole('dialog').getByRole('button', { name }).click();
  await click('Take snapshot');
  await field(/^Tables/).fill('missing');
  await submit('Take snapshot');
  await page.locator('label:has([name=tables])').getByText('no such table').waitFor();
  await field(/^Tables/).fill('public.large');
  await submit('Take snapshot');
  await click('Pause snapshot');
  await submit('Pause snapshot');
  await page.getByText('Snapshot paused').waitFor();
  await expectAccessible(page);
  await click('Take snapshot');
  await field(/^Tables/).fill('public.denied');
  await submit('Take snapshot');
  await page.getByText('Snapshot failed').waitFor();
  await click('Stop snapshot');
  await submit('Stop snapshot');
  await page.getByText('Snapshot stopped').waitFor();
  await click('Dismiss past gaps');
  await field(/to confirm/).fill('shop');
  await submit('Dismiss past gaps');
  await page.getByText('may lack changes').waitFor({ state: 'hidden' });
  expect(dashboard.errors).toEqual([]);
});

it("shows a sink's lag, filters groups by state, and lists Connect's topics as internal", async () => {
  await using broker = await startBroker({
    ui: true,
    connect: { 'offset.storage.partitions': 1, 'status.storage.partitions': 1 },
    properties: { 'offsets.topic.num.partitions': 1, 'group.initial.rebalance.delay.ms': 0 },
  });
  await using client = connectClient({ bootstrapServers: broker.bootstrapServers, logger: null });
  await client.createTopics([{ name: 'lines', partitions: 1 }]);
  await client.producer().sendAll('lines', Array(7).fill({ value: 'line' }));
  const sinks = { plain: {}, renamed: { 'consumer.override.group.id': 'archive' } };
  for (const [name, overrides] of Object.entries(sinks)) {
    const config = { 'connector.class': 'FileStreamSink', file: path.join(temporaryFolder(), name), topics: 'lines' };
    const response = await fetch(`${broker.connectUrl}/connectors`, {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify({ name, config: { ...config, ...overrides }, initial_state: 'STOPPED' }),
    });
    expect(response.status).toBe(201);
  }
  await client.admin.alterGroupOffsets('connect-plain', [{ topic: 'lines', partition: 0, offset: 2 }]);
  await client.admin.alterGroupOffsets('archive', [{ topic: 'lines', partition: 0, offset: 4 }]);

  await using dashboard = await openDashboard(`${broker.uiUrl}/clusters/local/connectors`);
  const { page } = dashboard;
  const link = (name: string) => page.getByRole('link', { name, exact: true });
  await page
    .getByRole('row', { name: 'plain' })
    .filter({ has: link('5') })
    .waitFor();
  await page
    .getByRole('row', { name: 'renamed' })
    .filter({ has: link('3') })
    .waitFor();
  await link('renamed').click();
  await page.locator('.stats').getByText('3', { exact: true }).waitFor();

  await navigate(page, '/clusters/local/groups');
  await page.getByRole('combobox', { name: 'State' }).selectOption('Stable');
  await link('archive').waitFor({ state: 'detached' });
  await page.getByRole('combobox', { name: 'State' }).selectOption('Empty');
  await link('archive').waitFor();

  await navigate(page, '/clusters/local/topics');
  await page.getByRole('table', { name: 'Topics' }).getByText('lines').waitFor();
  expect(await link('connect-configs').count()).toBe(0);
  await navigate(page, '/clusters/local/topics?show=all');
  await page.getByRole('row', { name: 'connect-configs Internal' }).waitFor();
  expect(dashboard.errors).toEqual([]);
});
