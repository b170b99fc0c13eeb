/** The contract of `server-start --supervised` and its control API, as a program in another language sees it. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import fs from 'node:fs';
import http from 'node:http';
import os from 'node:os';
import path from 'node:path';
import process from 'node:process';
import { createInterface } from 'node:readline';
import { json, text } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';
import { afterAll, describe, expect, it, onTestFinished } from 'vitest';
import { connect } from '../../../src/entry/client.ts';
import { KTS_SOURCE } from '../../support/kts-source.ts';

const BIN = fileURLToPath(new URL('../../../bin/kts.js', import.meta.url));
const folder = fs.mkdtempSync(path.join(os.tmpdir(), 'kts-supervised-'));
afterAll(() => fs.rmSync(folder, { recursive: true, force: true }));

function optionsFile(content: string): string[] {
  const file = path.join(folder, `${crypto.randomUUID()}.json`);
  fs.writeFileSync(file, content);
  return ['--cluster-options', file];
}

function launch(args: readonly string[]) {
  const env = { ...process.env, KTS_SOURCE, KAFKA_NUM_PARTITIONS: 'meant for another program' };
  const child = spawn(process.execPath, [BIN, 'server-start', ...args], { env });
  onTestFinished(() => void child.kill('SIGKILL'));
  const ended = Promise.all([once(child, 'exit'), text(child.stderr)]).then(([[code], stderr]) => ({ code, stderr }));
  return { child, ended };
}

async function supervised(...args: string[]) {
  const { child, ended } = launch(['--supervised', '--port', '0', ...args]);
  const lines = createInterface(child.stdout)[Symbol.asyncIterator]();
  const nextLine = async (): Promise<string> => (await lines.next()).value ?? expect.fail((await ended).stderr);
  const ready = JSON.parse(await nextLine());
  async function call(name: string, body: object | string = {}, headers = {}, method = 'POST') {
    const options = { method, headers: { authorization: `Bearer ${ready.controlToken}`, ...headers } };
    const request = http.request(`${ready.controlUrl}/${name}`, options);
    request.end(method === 'GET' ? undefined : typeof body === 'string' ? body : JSON.stringify(body));
    const [response] = await once(request, 'response');
    return { status: response.statusCode, ...((await json(response)) as { broker?: number }) };
  }
  const stop = () => {
    child.stdin.end();
    return ended;
  };
  return { ready, pid: child.pid, nextLine, call, stop };
}

it('prints the ready line, and stops and removes its data when standard input closes', async () => {
  const { ready, pid, stop } = await supervised();
  expect(ready).toMatchObject({ version: 1, pid });
  await using client = connect({ bootstrapServers: ready.bootstrapServers, logger: null });
  await client.createTopics([{ name: 'orders', partitions: 1 }]);
  expect(fs.readFileSync(`${ready.dataDirectory}/meta.properties`, 'utf8')).toContain(ready.clusterId);
  expect(await stop()).toEqual({ code: 0, stderr: '' });
  expect(fs.existsSync(ready.dataDirectory)).toBe(false);
});

it('keeps the data of --data-dir for the next start', async () => {
  const args = ['--data-dir', path.join(folder, 'kept'), '--override', 'num.partitions=2'];
  const first = await supervised(...args);
  await using client = connect({ bootstrapServers: first.ready.bootstrapServers, logger: null });
  await client.producer().send({ topic: 'orders', partition: 1, value: 'tea' });
  expect(await first.stop()).toEqual({ code: 0, stderr: '' });
  const second = await supervised(...args);
  expect(second.ready.clusterId).toBe(first.ready.clusterId);
  expect(await second.call('read', { topic: 'orders' })).toMatchObject({ records: [{ partition: 1, value: 'tea' }] });
  await second.stop();
});

it('announces the registry and the dashboard after the ready line, and does not log their requests', async () => {
  const { ready, nextLine, call, stop } = await supervised(
    '--override',
    'kts.schema.registry.port=0',
    '--override',
    'kts.ui.port=0',
  );
  expect(await nextLine()).toBe(`schema registry: ${ready.schemaRegistryUrl}`);
  const dashboard = (await nextLine()).replace('dashboard: ', '');
  expect(await (await fetch(`${ready.schemaRegistryUrl}/subjects`)).json()).toEqual([]);
  expect((await fetch(dashboard)).status).toBe(200);
  expect(await call('requests')).toEqual({ status: 200, requests: [] });
  expect((await stop()).code).toBe(0);
});

describe('the control API', () => {
  it('fails over a cluster from an options file', async () => {
    const file = optionsFile('\ufeff{"version": 1, "brokers": 2,\r\n"topics": {"orders": {"records": ["tea"]}}}');
    const { ready, call, stop } = await supervised(...file, '--brokers', '3');
    expect(ready.bootstrapServers.split(',')).toHaveLength(3);
    const { broker } = await call('leaderOf', { topic: 'orders' });
    expect(await call('killBroker', { broker })).toEqual({ status: 200 });
    await using client = connect({ bootstrapServers: ready.bootstrapServers, logger: null });
    await client.producer().send({ topic: 'orders', value: 'cake' });
    expect(await call('read', { topic: 'orders' })).toMatchObject({ records: [{ value: 'tea' }, { value: 'cake' }] });
    expect(await call('reset', '')).toEqual({ status: 200 });
    expect(await call('read', { topic: 'orders' })).toMatchObject({ records: [{ value: 'tea' }] });
    expect(await stop()).toEqual({ code: 0, stderr: expect.not.stringContaining("this broker's file") });
  });

  it('serves only programs on this machine that have the token', async () => {
    const { ready, call, stop } = await supervised();
    expect(new URL(ready.controlUrl).hostname).toBe('127.0.0.1');
    const statusWith = async (headers: object) => (await call('killBroker', { broker: 1 }, headers)).status;
    for (const authorization of ['', 'Bearer ', 'Bearer wrong', ready.controlToken]) {
      expect(await statusWith({ authorization })).toBe(401);
    }
    expect(await statusWith({ origin: 'https://shop.example' })).toBe(403);
    expect(await statusWith({ host: 'shop.example' })).toBe(403);
    expect((await call('openapi.json', {}, { authorization: '' }, 'GET')).status).toBe(401);
    expect(await call('describe')).toMatchObject({ brokers: [{ state: 'running' }] });
    await stop();
  });

  it('describes itself, and explains each kind of error', async () => {
    const { call, stop } = await supervised();
    expect(await call('openapi.json', {}, {}, 'GET')).toMatchObject({ openapi: '3.1.0', paths: { '/killBroker': {} } });
    const cases = [
      ['killBroker', { id: 1 }, 400, 'broker'],
      ['killBroker', '{"broker": 1', 400, 'the body is not JSON'],
      ['killBroker', '[1]', 400, 'object'],
      ['chaos', { input: 'a', output: 'b', command: ['sh'] }, 400, 'command'],
      ['killBroker', { broker: 7 }, 404, 'there is no broker 7; the brokers are 1'],
      ['killbroker', {}, 404, 'did you mean /v1/killBroker?'],
      ['constructor', {}, 404, 'no operation'],
      ['unfreezeBroker', { broker: 1 }, 409, 'because it is running'],
      ['waitForRequests', { api: 'Produce', timeoutMs: 10 }, 409, 'no client has sent a request'],
    ] as const;
    for (const [name, body, status, message] of cases) {
      expect(await call(name, body)).toEqual({ status, error: expect.stringContaining(message) });
    }
    expect((await call('reset', {}, {}, 'GET')).status).toBe(405);
    await stop();
  });

  it('exits with 1 if a fault matched no request', async () => {
    const { ready, call, stop } = await supervised();
    await call('addFault', { api: 'Produce', disconnect: true });
    expect(await stop()).toEqual({ code: 1, stderr: expect.stringMatching(/^[^\n]*matched no request[^\n]*\n$/) });
    expect(fs.existsSync(ready.dataDirectory)).toBe(false);
  });
});

it.each([
  [['--brokers', '3'], '--supervised'],
  [['--supervised', '--brokers', '0'], '--brokers must be from 1 to 20, not 0'],
  [['--supervised', '--brokers', '3', '--data-dir', folder], '--data-dir cannot be combined with several brokers'],
  [['--supervised', ...optionsFile('{"broker": 3}')], 'brokers'],
  [['--supervised', ...optionsFile('{"version": 2}')], 'unsupported version 2'],
])('rejects %j', async (args, message) => {
  expect(await launch(args).ended).toEqual({ code: 2, stderr: expect.stringContaining(message) });
});
