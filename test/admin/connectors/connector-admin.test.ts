import { expect, it } from 'vitest';
import { createConnectorAdmin } from '../../../src/admin/connectors/functions.ts';
import { EXIT } from '../../../src/base/kts-error.ts';
import { FAILED_CONNECTOR, type StubReply, startStubWorker } from '../../support/stub-worker.ts';

async function start(routes: Parameters<typeof startStubWorker>[0] = {}, timeoutMs?: number) {
  const stub = await startStubWorker({ ...FAILED_CONNECTOR, ...routes });
  return { ...stub, admin: await createConnectorAdmin({ url: stub.url, timeoutMs }) };
}

it('describes a running connector with a failed task as failed, with exact offsets and without secrets', async () => {
  const description = await (await start()).admin.describe('db');
  expect(description).toMatchObject({
    health: 'failed',
    instances: [{ state: 'RUNNING' }, { task: 0, state: 'FAILED' }, { task: 1, state: 'UNASSIGNED' }],
    topics: ['a', 'b'],
    offsets: [{ partition: '{"s":"a"}', offset: '{"lsn":9223372036854775807}' }],
  });
  expect(JSON.stringify(description)).not.toContain('s3cr3t');
});

it.each([
  ['running', 'RUNNING', 'RUNNING'],
  ['no-tasks', 'RUNNING'],
  ['pending', 'RUNNING', 'RESTARTING'],
  ['pending', 'PAUSED', 'RUNNING'],
  ['failed', 'PAUSED', 'FAILED'],
  ['stopped', 'STOPPED'],
])('reports the health %s for %s', async (health, state, ...tasks) => {
  const status = { connector: { state }, tasks: tasks.map((state, id) => ({ id, state })) };
  const { admin } = await start({
    'GET /connectors?expand=status&expand=info': [200, { db: { info: { config: {} }, status } }],
  });
  expect(await admin.list()).toMatchObject([{ name: 'db', health }]);
});

it('reports what it cannot read as unknown', async () => {
  const { admin } = await start({
    'GET /connectors?expand=status&expand=info': [200, {}],
    'GET /connectors/db/status': [404, { message: 'No status found' }],
    'GET /connectors/db/topics': [403, { message: 'Topic tracking is disabled.' }],
    'GET /connectors/db/offsets': [500, { message: 'bad s3cr3t-1' }],
  });
  expect(await admin.list()).toMatchObject([{ health: 'unknown', instances: { unknown: 'No status found' } }]);
  expect(await admin.describe('db')).toMatchObject({
    topics: { unknown: 'Topic tracking is disabled.' },
    offsets: { unknown: 'bad [hidden]' },
  });
});

it("asks an old worker's validation for the password keys, and shows no config if the worker fails", async () => {
  const old = await start({
    'GET /connector-plugins/Db/config': [404, ''],
    'PUT /connector-plugins/Db/config/validate': [
      200,
      { configs: [{ definition: { name: 'pin', type: 'PASSWORD' } }] },
    ],
  });
  expect(await old.admin.config('db')).toMatchObject({ pin: '[hidden]' });
  const failing = await start({ 'GET /connector-plugins/Db/config': [500, { message: 'Request timed out' }] });
  await expect(failing.admin.config('db')).rejects.toThrow('Request timed out');
  const garbled = await start({ 'GET /connector-plugins/Db/config': [200, '<html>'] });
  await expect(garbled.admin.config('db')).rejects.toThrow('did not respond like');
});

it('keeps the secrets of an edited config, and hides a new one in the plan and in errors', async () => {
  const { admin, requests } = await start({ 'PUT /connectors/db/config': [400, { message: 'no s3cr3t-3' }] });
  const plan = await admin.plan({ name: 'db', config: { ...(await admin.config('db')), pin: 's3cr3t-3' } });
  expect(plan.settings).toEqual([{ name: 'pin', from: '[hidden]', to: '[new secret]' }]);
  expect(JSON.stringify(plan)).not.toContain('s3cr3t');
  await expect(plan.apply()).rejects.toThrow('no [hidden]');
  expect(JSON.parse(requests.at(-1)?.body ?? '')).toMatchObject({
    pin: 's3cr3t-3',
    url: expect.stringContaining('s3cr3t-2'),
  });
});

it('repeats a request during a rebalance, but not if the name is taken', async () => {
  const replies: StubReply[] = [[409, { message: 'Cannot complete request momentarily due to stale configuration' }]];
  const { admin, requests } = await start({
    'DELETE /connectors/db': () => replies.pop() ?? [204, ''],
    'POST /connectors': [409, { message: 'Connector new already exists' }],
  });
  await admin.delete('db');
  const plan = await admin.plan({ name: 'new', config: { 'connector.class': 'Db' } });
  await expect(plan.apply()).rejects.toMatchObject({ exitCode: EXIT.refused });
  expect(requests.filter(({ line }) => /^(?:DELETE|POST)/.test(line))).toHaveLength(3);
});

it.each<[StubReply, RegExp]>([
  [null, /no response within/],
  [[409, ''], /still rebalancing|no response within/],
])('gives up after its timeout: %j', async (reply, message) => {
  const { admin } = await start({ 'GET /connectors': reply }, 50);
  await expect(admin.list()).rejects.toMatchObject({
    exitCode: EXIT.unreachable,
    message: expect.stringMatching(message),
  });
});

it.each<[StubReply, RegExp]>([
  [[200, '<html>'], /did not respond like a Kafka Connect worker/],
  [[401, 'User cannot access the resource.'], /requires a valid user and password/],
  [[302, ''], /HTTP status 302/],
])('explains the response %j', async (reply, message) => {
  await expect((await start({ 'GET /connectors': reply })).admin.list()).rejects.toThrow(message);
});

it('sends the credentials of its URL, and shows them nowhere', async () => {
  const { url, requests } = await start();
  const admin = await createConnectorAdmin({ url: url.replace('//', '//ann:p%40ss@') });
  await admin.names();
  expect([admin.url, requests[0]?.authorization]).toEqual([url, `Basic ${btoa('ann:p@ss')}`]);
  await expect(createConnectorAdmin({ url: 'ftp://ann:secret@h' })).rejects.toThrow(/^invalid Kafka Connect URL$/);
});

it("explains a name or a class that Java's worker rejects", async () => {
  const message = 'Failed to find any class that implements Connector and which name matches Db, available connectors';
  const { admin } = await start({
    'GET /connectors/a%2Fb': [400, '<h1>Ambiguous URI path separator</h1>'],
    'PUT /connector-plugins/Db/config/validate': [500, { message }],
  });
  await expect(admin.status('a/b')).rejects.toThrow(/rejects a name with/);
  const planning = admin.plan({ name: 'new', config: { 'connector.class': 'Db' } });
  await expect(planning).rejects.toThrow("the worker has no connector class 'Db'");
});

it('rejects a name that would select another route', async () => {
  const { admin, requests } = await start();
  await expect(admin.delete('..')).rejects.toThrow(/cannot be used/);
  expect(requests).toEqual([]);
});
