import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { startDashboard } from '../../../../../src/addons/dashboard/server/dashboard.ts';
import { startBroker } from '../../../../../src/entry/broker.ts';
import { nodeRuntime } from '../../../../../src/runtime/node/node-runtime.ts';
import { startReceiver } from '../alerts/receiver.ts';

it('alerts on a real broker, hides secrets, and keeps its state across a restart', async () => {
  await using broker = await startBroker();
  const folder = mkdtempSync(join(tmpdir(), 'kts-alerts-'));
  const clusters = [{ name: 'c', settings: { bootstrapServers: broker.bootstrapServers } }];
  const start = (isReadOnly: boolean) =>
    startDashboard({ runtime: nodeRuntime, port: 0, clusters, isReadOnly, dataFile: join(folder, 'ui.db') });
  let dashboard = await start(false);
  onTestFinished(() => dashboard.close().then(() => rmSync(folder, { recursive: true })));
  const call = async (method: string, path: string, body?: object) => {
    const init = { method, headers: { 'content-type': 'application/json' }, body: body ? JSON.stringify(body) : null };
    const response = await fetch(`${dashboard.url}/api${path}`, init);
    return { status: response.status, ...((await response.json()) as object) };
  };
  const { url, requests, json } = await startReceiver([200]);
  const channel = { type: 'webhook', name: 'hook' };
  await call('POST', '/alert-channels', { ...channel, url, secret: 'hidden' });
  await call('PUT', '/alert-channels/1', channel);
  expect(await call('POST', '/alert-channels/1/test')).toMatchObject({ status: 200 });
  expect(requests[0]?.headers).toHaveProperty('x-kts-signature');
  expect(await call('GET', '/alert-channels')).toMatchObject({ channels: [{ hasSecret: true }] });
  await call('PUT', '/alert-channels/1', { ...channel, url });
  expect(await call('GET', '/alert-channels')).toMatchObject({ channels: [{ hasSecret: false }] });
  const mail = {
    type: 'email',
    name: 'mail',
    host: '127.0.0.1',
    username: 'u',
    from: 'a@example.com',
    to: ['b@example.com'],
  };
  await call('POST', '/alert-channels', { ...mail, password: 'hidden' });
  expect(JSON.stringify(await call('GET', '/alert-channels'))).not.toMatch(/hidden|token/);

  const rule = { name: 'Disk', kind: 'disk-usage', threshold: 0, forSeconds: 0, channelIds: [1] };
  await call('POST', '/clusters/c/alerts/rules', rule);
  await vi.waitFor(() => expect(json(1)).toMatchObject({ status: 'firing', cluster: 'c' }), { timeout: 50_000 });

  for (const [method, path, body, status] of [
    ['PUT', '/alert-channels/2', { ...mail, port: 25 }, 400],
    ['POST', '/alert-channels', { ...channel, url: 'not a URL' }, 400],
    ['POST', '/alert-channels', channel, 400],
    ['DELETE', '/alert-channels/1', undefined, 409],
    ['POST', '/clusters/c/alerts/rules', { ...rule, threshold: 100 }, 400],
    ['POST', '/clusters/c/alerts/rules', { ...rule, channelIds: [9] }, 404],
    ['POST', '/clusters/c/alerts/silences', { ruleId: 9, minutes: 1 }, 404],
    ['GET', '/clusters/c/overview?range=year', undefined, 400],
    ['POST', '/alert-channels', { name: 'x'.repeat(5_000_000) }, 413],
    ['GET', '/openapi.json', undefined, 200],
  ] as const) {
    expect(await call(method, path, body), `${method} ${path}`).toMatchObject({ status });
  }

  await dashboard.close();
  dashboard = await start(true);
  expect(await call('GET', '/clusters/c/alerts')).toMatchObject({
    firing: 1,
    rules: [rule],
    events: [{ status: 'firing' }],
  });
  expect(await call('GET', '/clusters/c/topics/t/history')).toMatchObject({
    sizeBytes: expect.arrayContaining([[expect.any(Number), null]]),
  });
  expect(await call('DELETE', '/clusters/c/alerts/rules/1')).toMatchObject({ status: 403 });
});
