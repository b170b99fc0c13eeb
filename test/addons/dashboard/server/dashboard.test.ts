/** The dashboard's HTTP API against a real node: the guards, validation and the cluster's state. */
import { get, type IncomingMessage } from 'node:http';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { type Dashboard, startDashboard } from '../../../../src/addons/dashboard/server/dashboard.ts';
import { type Broker, startBroker } from '../../../../src/entry/broker.ts';
import { connect } from '../../../../src/entry/client.ts';
import { nodeRuntime as runtime } from '../../../../src/runtime/node/node-runtime.ts';

const token = 'a-token-for-this-test';
let broker: Broker;
let dashboard: Dashboard;
const urlOf = (path: string) => `http://127.0.0.1:${dashboard.port}/kafka${path}`;
const call = (path: string, headers = {}) =>
  fetch(urlOf(`/api${path}`), { headers: { authorization: `Bearer ${token}`, ...headers } });
const read = async (path: string) => (await call(`/clusters/test${path}`)).json();

beforeAll(async () => {
  broker = await startBroker({ properties: { 'offsets.topic.num.partitions': 1 } });
  const { bootstrapServers } = broker;
  await using client = connect({ bootstrapServers });
  await client.createTopics(['t10', 't2', 't1'].map((name) => ({ name, partitions: 1 })));
  await client.producer().send({ topic: 't1', value: 'v' });
  await client.admin.alterGroupOffsets('a/b 100%', [{ topic: 't1', partition: 0, offset: 0 }]);
  const clusters = [{ name: 'test', settings: { bootstrapServers } }];
  dashboard = await startDashboard({ runtime, clusters, port: 0, token, publicUrl: 'https://ops.example.com/kafka' });
});

afterAll(async () => {
  await dashboard?.close();
  await broker?.stop();
});

it('exchanges the token for a session whose cookie is useless to a server on another port', async () => {
  expect((await call('/session', { authorization: 'Bearer wrong' })).status).toBe(401);
  const init = { method: 'POST', headers: { 'content-type': 'application/json' } };
  expect((await fetch(urlOf('/api/sign-in/link'), { ...init, body: '{"token":"wrong"}' })).status).toBe(401);
  const response = await fetch(urlOf('/api/sign-in/link'), { ...init, body: JSON.stringify({ token }) });
  const cookie = response.headers.get('set-cookie')?.split(';')[0];
  const { key } = (await response.json()) as { key: string };
  expect(cookie).not.toContain(token);
  expect((await call('/session', { authorization: '', cookie })).status).toBe(401);
  expect((await call('/session', { authorization: '', 'x-kts-session-key': key })).status).toBe(401);
  expect((await call('/session', { authorization: '', cookie, 'x-kts-session-key': key })).status).toBe(200);
});

it('manages no accounts while it has none', async () => {
  expect((await call('/access')).status).toBe(403);
});

it('rejects another origin and an unexpected Host', async () => {
  expect((await call('/session', { origin: 'https://other.example.com' })).status).toBe(403);
  expect((await call('/session', { origin: 'https://ops.example.com' })).status).toBe(200);
  const status = await new Promise((resolve) => {
    get(urlOf('/'), { headers: { host: 'other.example.com' } }, (response) => resolve(response.resume().statusCode));
  });
  expect(status).toBe(403);
});

it.each([
  ['en-GB,zh;q=0.5', 'hadoop102:8048', 'does not know this host name', 'hadoop102'],
  ['zh-CN,zh;q=0.9', 'hadoop102:8048', '无法识别此主机名', 'hadoop102'],
  ['en', '$(reboot)', 'does not know this host name', 'NAME'],
])('explains an unexpected Host to a browser: %s %s', async (language, host, title, name) => {
  const headers = { host, accept: 'text/html', 'accept-language': language };
  const response = await new Promise<IncomingMessage>((resolve) => get(urlOf('/'), { headers }, resolve));
  const page = Buffer.concat(await response.toArray()).toString();
  expect([response.statusCode, page]).toEqual([403, expect.stringContaining(title)]);
  expect(page).toContain(`<pre>export KTS_UI_ALLOWED_HOSTS=${name}</pre>`);
});

it('serves the page below the prefix with a strict policy', async () => {
  const response = await fetch(urlOf('/clusters/test/topics'));
  expect(response.headers.get('content-security-policy')).toContain("default-src 'none'");
  expect(await response.text()).toContain('<base href="/kafka/">');
});

it('sorts and pages topics', async () => {
  expect(await read('/topics?pageSize=2&page=2')).toMatchObject({ total: 3, rows: [{ name: 't10', messages: 0 }] });
  expect(await read('/topics?sort=-messages&pageSize=1')).toMatchObject({ rows: [{ name: 't1', messages: 1 }] });
});

it('reports the offsets of each replica', async () => {
  const replicas = [{ broker: 1, startOffset: 0, highWatermark: 1, logEndOffset: 1 }];
  expect(await read('/topics/t1/partitions')).toMatchObject({ rows: [{ replicas }] });
});

it('reports the lag of a group whose name needs escaping', async () => {
  expect(await read(`/groups/${encodeURIComponent('a/b 100%')}`)).toMatchObject({ lag: 1, topics: ['t1'] });
});

it.each([
  ['/clusters/test/topics?page=x', 400],
  ['/clusters/test/topics/missing', 404],
  ['/clusters/test/brokers/7/configs', 404],
  ['/clusters/other/topics', 404],
])('responds to %s with status %i', async (path, status) => {
  expect((await call(path)).status).toBe(status);
});

it('describes its routes', async () => {
  expect(await (await call('/openapi.json')).json()).toHaveProperty(['paths', '/clusters/{cluster}/topics', 'get']);
});
