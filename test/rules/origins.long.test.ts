/** Host and origin checks: the policies in src/http/README.md. test/http has the cases of `checkOrigin`. */
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { request } from 'node:http';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { type Broker, startBroker } from '../../src/entry/broker.ts';
import { nodeRuntime } from '../../src/runtime/node/node-runtime.ts';
import { startDashboard } from '../../src/web/server/dashboard.ts';
import { freePort } from '../support/free-port.ts';
import { runTool } from '../support/run-tool.ts';
import { startTestRegistry } from '../support/schema-registry.ts';

const PAGE = { origin: 'https://site.example', 'sec-fetch-site': 'cross-site' };
let broker: Broker;
let registry: Awaited<ReturnType<typeof startTestRegistry>>;
let dashboard: Awaited<ReturnType<typeof startDashboard>>;
let metricsPort: number;

beforeAll(async () => {
  metricsPort = await freePort();
  broker = await startBroker({
    properties: { 'kts.metrics.port': metricsPort },
  });
  const { bootstrapServers } = broker;
  registry = await startTestRegistry(bootstrapServers, 'schemas');
  dashboard = await startDashboard({
    runtime: nodeRuntime,
    port: 0,
    clusters: [{ name: 'c', settings: { bootstrapServers } }],
  });
});

afterAll(async () => {
  await dashboard?.close();
  await registry?.close();
  await broker?.stop();
});

async function statusOf(url: string, headers: Record<string, string>, body?: string): Promise<number> {
  const [response] = await once(
    request(url, { method: body ? 'POST' : 'GET', headers, agent: false }).end(body),
    'response',
  );
  return response.resume().statusCode;
}

it.each([
  ['a program', {}, [200, 200, 200]],
  ['a program that uses a DNS name', { host: 'kafka.corp.example' }, [403, 403, 200]],
  ["another site's script", PAGE, [403, 200, 403]],
  ["another site's link", { 'sec-fetch-site': 'cross-site', 'sec-fetch-dest': 'document' }, [403, 200, 200]],
])("the dashboard's API, the registry and the metrics port respond to %s", async (_, headers, statuses) => {
  const urls = [
    `http://127.0.0.1:${dashboard.port}/api/session`,
    `${registry.url}/subjects`,
    `http://localhost:${metricsPort}/metrics`,
  ];
  expect(await Promise.all(urls.map((url) => statusOf(url, headers)))).toEqual(statuses);
});

it.each([
  ['', 200, 1],
  ['*', 200, 0],
  ['https://other.example https://site.example', 200, 0],
  ['https://other.example', 403, 0],
  ['none', 403, 0],
])("Flume's http source with kts.allowedOrigins='%s' responds to a page with %i", async (origins, status, warnings) => {
  const port = await freePort();
  const source = ['type=http', 'channels=c', 'bind=127.0.0.1', `port=${port}`, `kts.allowedOrigins=${origins}`];
  const sink = ['type=KafkaSink', 'channel=c', `brokerList=${broker.bootstrapServers}`, 'topic=events'];
  const lines = [
    'a.sources=r',
    'a.channels=c',
    'a.sinks=k',
    'a.channels.c.type=memory',
    ...source.map((line) => `a.sources.r.${line}`),
    ...sink.map((line) => `a.sinks.k.${line}`),
  ];
  const file = `${broker.dataDirectory}/agent.conf`;
  writeFileSync(file, lines.join('\n'));
  const started = Promise.withResolvers<(reason: 'SIGTERM') => void>();
  const ended = runTool(['flume-ng', 'agent', '-n', 'a', '-f', file], { onStart: started.resolve });
  const post = (headers: Record<string, string>) => statusOf(`http://127.0.0.1:${port}`, headers, '[{"body":"a"}]');
  try {
    await expect.poll(() => post({ host: 'flume.corp.example' })).toBe(200);
    expect([await post(PAGE), await post(PAGE)]).toEqual([status, status]);
  } finally {
    (await started.promise)('SIGTERM');
  }
  const { stdout, stderr } = await ended;
  expect((stdout + stderr).match(/from a web page/g) ?? []).toHaveLength(warnings);
});
