/** What each role learns from the diagnosis of a real node. */
import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import { type Broker, startBroker } from '../../../../src/entry/broker.ts';
import { type Client, connect } from '../../../../src/entry/client.ts';
import { type Caller, type Site, startSite } from '../access/support.ts';

const TOPICS = ['shop', 'shop.masked', 'secret'];
let broker: Broker;
let client: Client;
let site: Site;
const callers: Record<string, Caller> = {};

const diagnose = (role: string) => (callers[role] as Caller).call('GET /clusters/test/diagnosis');

async function findings(role: string, cause: string) {
  const all: { cause: string; topic: string; group?: string; key?: { text: string } }[] = (await diagnose(role)).json
    .findings;
  return all.filter((finding) => finding.cause === cause);
}

const hotKeys = async (role: string) =>
  Object.fromEntries((await findings(role, 'hot-partition')).map(({ topic, key }) => [topic, key?.text ?? null]));

beforeAll(async () => {
  broker = await startBroker({ properties: { 'offsets.topic.num.partitions': 1 } });
  const { bootstrapServers } = broker;
  client = connect({ bootstrapServers });
  await client.createTopics(TOPICS.map((name) => ({ name, partitions: 4 })));
  const pastEnd = ['shop', 'secret'].map((topic) => ({ topic, partition: 0, offset: 1_000_000 }));
  for (const group of ['shop', 'secret']) await client.admin.alterGroupOffsets(group, pastEnd);
  const settings = { bootstrapServers, requestTimeoutMs: 600_000, apiTimeoutMs: 600_000, bootstrapTimeoutMs: 600_000 };
  const policy = { masks: [{ appliesTo: (topic: string) => topic === 'shop.masked', part: 'key' as const }] };
  const diagnosis = { lookupWaitMs: 60_000 };
  site = await startSite({ hasAccounts: true, clusters: [{ name: 'test', settings, policy, diagnosis }] });
  await site.command('set-role shop --allow read-messages --topics shop* --groups shop*');
  for (const role of ['admin', 'viewer', 'shop']) {
    const { stdout } = await site.command(`add-token ${role} --role ${role}`);
    callers[role] = site.caller({ authorization: `Bearer ${stdout.trim()}` });
  }
  await diagnose('admin');
  const records = Array.from({ length: 600 }, () => ({ key: 'customer-17', value: 'x'.repeat(300) }));
  for (const topic of TOPICS) await client.producer().sendAll(topic, records);
  site.skipMinutes(1);
  await vi.waitUntil(async () => (await findings('admin', 'hot-partition')).length === 3, { timeout: 60_000 });
});

afterAll(async () => {
  await site?.[Symbol.asyncDispose]();
  await client?.close();
  await broker?.stop();
});

it('shows a limited role only its topics and groups', async () => {
  expect(await findings('admin', 'offset-past-end')).toHaveLength(4);
  expect(await findings('shop', 'offset-past-end')).toMatchObject([{ group: 'shop', topic: 'shop' }]);
  expect((await diagnose('shop')).text).not.toContain('secret');
});

it('shows a hot key only to a reader of the topic, and never a masked key', async () => {
  expect(await hotKeys('admin')).toEqual({ shop: 'customer-17', 'shop.masked': null, secret: 'customer-17' });
  expect(await hotKeys('shop')).toEqual({ shop: 'customer-17', 'shop.masked': null });
  const { text, json } = await diagnose('viewer');
  expect(text).not.toContain('customer-17');
  expect(json.skipped).toContainEqual({ check: 'hot-key', reason: 'denied' });
});
