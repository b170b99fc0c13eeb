/** Decoders, aborted messages and replays in the Messages tab, in a browser and against a real node. */
import { afterAll, beforeAll, expect, it } from 'vitest';
import { type Broker, startBroker } from '../../../src/entry/broker.ts';
import { type Client, connect } from '../../../src/entry/client.ts';
import { nodeRuntime } from '../../../src/runtime/node/node-runtime.ts';
import { type Dashboard, startDashboard } from '../../../src/web/server/dashboard.ts';
import { expectAccessible, type OpenDashboard, openDashboard } from './support.ts';

let broker: Broker;
let server: Dashboard;
let client: Client;
let dashboard: OpenDashboard;
const visit = (path: string) => dashboard.page.goto(`${server.url}/clusters/local/topics/${path}`);
const shown = (text: string) => dashboard.page.getByRole('main').getByText(text).first().waitFor();
const press = (name: string) => dashboard.page.getByRole('button', { name, exact: true }).first().click();

beforeAll(async () => {
  broker = await startBroker();
  const clusters = [{ name: 'local', settings: { bootstrapServers: broker.bootstrapServers } }];
  server = await startDashboard({ runtime: nodeRuntime, port: 0, clusters });
  client = connect({ bootstrapServers: broker.bootstrapServers });
  await client.createTopics(['dlq', 'orders', 'payments'].map((name) => ({ name, partitions: 1 })));
  const from = (value: string) => [{ key: 'kafka_dlt-original-topic', value }];
  await client.producer().sendAll('dlq', [
    { key: Buffer.from('000000000000002a', 'hex'), value: Buffer.from('d6d0cec4', 'hex'), headers: from('orders') },
    { key: 'o-2', value: 'second', headers: from('orders') },
    { key: 'p-1', value: 'third', headers: from('payments') },
  ]);
  const producer = client.producer({ transactionalId: 'source' });
  await producer.initTransactions();
  producer.beginTransaction();
  await producer.send({ topic: 'dlq', value: 'undone', headers: from('orders') });
  await producer.abortTransaction();
  dashboard = await openDashboard(server.url);
});

afterAll(async () => {
  await dashboard?.[Symbol.asyncDispose]();
  await server?.close();
  await client?.close();
  await broker?.stop();
});

it('remembers the decoders of a topic, and marks or hides aborted messages', async () => {
  const { page } = dashboard;
  await visit('dlq');
  await page.locator('tbody tr', { hasText: 'undone' }).getByText('Aborted').waitFor();
  await page.getByLabel('Value decoder').selectOption('gbk');
  await shown('中文');
  await page.getByLabel('Key decoder').selectOption('int64');
  await visit('dlq?message=0:0');
  await shown('Not Int64');
  await page.locator('.message-detail').getByText('中文').waitFor();
  expect(page.url()).toContain('keyDecoder=int64&valueDecoder=gbk');
  await expectAccessible(page);
  await page.getByLabel('Isolation level').selectOption('read_committed');
  await shown('3 messages');
});

it('replays one message, a selection, and the messages of one original topic', async () => {
  const { page } = dashboard;
  const replay = async (summary: string) => {
    await shown(summary);
    await expectAccessible(page);
    await press('Replay');
    await page
      .locator('.replay', { hasText: 'Done' })
      .getByText(`${summary.split(' ')[1]} message`)
      .waitFor();
    await press('Dismiss');
  };
  await visit('dlq?message=0:2');
  await press('Replay…');
  await replay('Sends 1 message to payments.');
  await press('Replay all…');
  await shown('original topic of 2 messages');
  expect(await page.getByRole('radio', { checked: true }).count()).toBe(0);
  await page.getByRole('radio', { name: /^orders/ }).check();
  await replay('Sends 2 messages to orders.');
  await press('Select');
  await page.getByLabel('Select all shown messages').check();
  await page.getByRole('checkbox', { name: 'Partition 0, offset 1' }).uncheck();
  await press('Replay 2 selected…');
  await page.getByRole('radio', { name: /^Another topic/ }).check();
  await page.getByLabel('Target topic').fill('payments');
  await shown('name a different original topic: 1');
  await replay('Sends 2 messages to payments.');
  expect(dashboard.errors).toEqual([]);
});
