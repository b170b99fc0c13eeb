/** The REST API of one worker. test/e2e/conformance compares its responses with those of Java's worker. */
import fs from 'node:fs';
import http from 'node:http';
import path from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { MAX_BODY_BYTES } from '../../../../src/addons/connect/rest/request.ts';
import { type Broker, startBroker } from '../../../../src/entry/broker.ts';
import { MAX_WRONG_PASSWORDS } from '../../../../src/http/basic-login.ts';
import {
  linesOf,
  quickWorker,
  restApi,
  SLOW_MACHINE,
  startTestWorker,
  temporaryFolder,
  WAIT,
} from '../../../support/connect-worker.ts';

let broker: Broker;
let groups = 0;
beforeAll(async () => {
  broker = await startBroker();
});
afterAll(() => broker.stop());

const start = (properties: Record<string, string> = {}) =>
  startTestWorker({ ...quickWorker(broker.bootstrapServers, `rest-${++groups}`), ...properties });

describe('connectors', () => {
  it('are created, paused, stopped, rewound, reconfigured and deleted', async () => {
    const api = await start(SLOW_MACHINE);
    const [input, output] = ['in', 'out'].map((name) => path.join(temporaryFolder(), name)) as [string, string];
    fs.writeFileSync(input, 'a\nb\n');
    const config = { 'connector.class': 'FileStreamSource', file: input, topic: 'lines', 'tasks.max': 1 };
    expect(await api.call('POST', '/connectors', { name: 'in', config, initial_state: 'PAUSED' })).toEqual({
      status: 201,
      body: { name: 'in', config: { ...config, 'tasks.max': '1', name: 'in' }, tasks: [], type: 'source' },
    });
    expect((await api.call('POST', '/connectors', { name: 'in', config })).status).toBe(409);
    await api.put('out', { 'connector.class': 'FileStreamSink', file: output, topics: 'lines' });
    await api.untilStates('in', 'PAUSED', 'PAUSED');
    expect((await api.call('PUT', '/connectors/in/resume')).status).toBe(202);
    await expect.poll(() => linesOf(output), WAIT).toEqual(['a', 'b']);
    await expect.poll(() => api.get('/connectors/in/topics'), WAIT).toEqual({ in: { topics: ['lines'] } });

    const offsets = [{ partition: { filename: input }, offset: { position: 2 } }];
    expect((await api.call('PATCH', '/connectors/in/offsets', { offsets })).status).toBe(400);
    expect((await api.call('PUT', '/connectors/in/stop')).status).toBe(204);
    await api.untilStates('in', 'STOPPED');
    expect((await api.call('PATCH', '/connectors/in/offsets', { offsets })).status).toBe(200);
    expect(await api.get('/connectors/in/offsets')).toEqual({ offsets });
    await api.call('PUT', '/connectors/in/resume');
    await expect.poll(() => linesOf(output), WAIT).toEqual(['a', 'b', 'b']);

    const patched = await api.call('PATCH', '/connectors/in/config', { topic: 'other', 'tasks.max': null });
    expect(patched).toMatchObject({ status: 200, body: { config: { topic: 'other' } } });
    expect(await api.get('/connectors/in/config')).not.toHaveProperty(['tasks.max']);
    await expect.poll(() => api.get('/connectors/in/tasks'), WAIT).toMatchObject([{ config: { topic: 'other' } }]);

    expect((await api.call('DELETE', '/connectors/in')).status).toBe(204);
    expect(await api.get('/connectors')).toEqual(['out']);
    expect(await api.get('/connectors/in/topics')).toEqual({ in: { topics: [] } });
  });

  it('rejects invalid requests without quoting a password', async () => {
    const api = await start();
    const config = { 'connector.class': 'FileStreamSink', topics: 't' };
    const requests: [string, string, unknown, number, string][] = [
      ['POST', '/connectors', '{"password": hunter2}', 400, 'Invalid JSON'],
      ['POST', '/connectors', '[]', 400, 'Expected a JSON object'],
      ['POST', '/connectors', { config }, 400, 'needs a name'],
      ['POST', '/connectors', { name: 'a\nb', config }, 400, 'no control character'],
      ['POST', '/connectors', { name: 'a', config, initial_state: 'ASLEEP' }, 400, 'initial_state must be'],
      ['PUT', '/connectors/a/config', { ...config, name: 'b' }, 400, "doesn't match"],
      ['PUT', '/connectors/a/config', { name: 'a', config }, 400, 'flat map'],
      ['PUT', '/connectors/a/config', { ...config, file: null }, 400, 'Null value'],
      ['PUT', '/connectors/a/config', { ...config, 'tasks.max': 0 }, 400, 'tasks.max'],
      ['PUT', '/connectors/a/config', { 'connector.class': 'com.example.S3Sink' }, 400, "Java's Kafka Connect"],
      ['PUT', '/connectors/a/config', { big: 'x'.repeat(MAX_BODY_BYTES) }, 413, 'larger than'],
      ['PUT', '/connectors/a/pause', undefined, 404, 'Unknown connector a'],
      ['POST', '/connectors/a/config', {}, 405, 'Method Not Allowed'],
    ];
    for (const [method, route, body, status, message] of requests) {
      const response = await api.call(method, route, body);
      expect(response).toEqual({ status, body: { error_code: status, message: expect.stringContaining(message) } });
      expect(JSON.stringify(response)).not.toContain('hunter2');
    }
    expect(await api.get('/connectors')).toEqual([]);
  });
});

describe('the guards', () => {
  const statusOf = (url: string, headers: Record<string, string>) =>
    new Promise((resolve, reject) => {
      http
        .get(`${url}/connectors`, { headers }, (response) => resolve(response.resume().statusCode))
        .on('error', reject);
    });

  it('reject other sites and unknown host names', async () => {
    const { url } = await start({
      'kts.allowed.hosts': 'connect.example.com',
      'access.control.allow.origin': 'http://ui',
    });
    const headers = [{ host: 'other.example.com' }, { origin: 'http://other' }, { 'sec-fetch-site': 'cross-site' }];
    const allowed = [{ host: 'connect.example.com' }, { host: 'connect:8083' }, { origin: 'http://ui' }];
    const statuses = await Promise.all([...headers, ...allowed].map((each) => statusOf(url, each as never)));
    expect(statuses).toEqual([403, 403, 403, 200, 200, 200]);
  });

  it('warn if every site may use an API without passwords', async () => {
    const { log } = await start({ 'access.control.allow.origin': '*' });
    expect(log.join('')).toContain('any web page can read passwords');
  });

  it('require a password, and block an address that guesses', async () => {
    const users = path.join(temporaryFolder(), 'users');
    fs.writeFileSync(users, 'ann: secret\n');
    const api = await start({ 'kts.users.file': users });
    const statusWith = async (password: string) =>
      (await restApi(api.url, { authorization: `Basic ${btoa(`ann:${password}`)}` }).call('GET', '/')).status;
    expect([(await api.call('GET', '/')).status, await statusWith('secret')]).toEqual([401, 200]);
    for (let guess = 0; guess < MAX_WRONG_PASSWORDS; guess++) expect(await statusWith(`guess${guess}`)).toBe(401);
    expect(await statusWith('secret')).toBe(429);
    expect(api.log.join('')).not.toContain('guess');
  });
});
