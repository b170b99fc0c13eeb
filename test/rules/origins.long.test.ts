/** Host and origin checks: the policies in src/http/README.md. test/http has the cases of `checkOrigin`. */
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { request } from 'node:http';
import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import { type Broker, startBroker } from '../../src/entry/broker.ts';
import { freePort } from '../support/free-port.ts';
import { runTool } from '../support/run-tool.ts';

const PAGE = { origin: 'https://site.example', 'sec-fetch-site': 'cross-site' };
/** The headers of Chromium and Firefox in a same-origin request over plain HTTP, without those that a script can hide. */
const BROWSER = { connection: 'keep-alive', 'accept-language': 'en-US,en;q=0.9' };
const NAMED = { host: 'kafka.corp.example' };
let broker: Broker;
/** The URLs of the dashboard, the registry and the metrics, as the library and as commands start them. */
let urls: string[];
const stops: (() => Promise<unknown>)[] = [];

/** Runs a command whose last argument takes a port, and returns the URL of a path once it responds. */
async function serve(path: string, ...args: string[]): Promise<string> {
  const port = await freePort();
  const started = Promise.withResolvers<(reason: 'SIGTERM') => void>();
  const ended = runTool([...args, String(port), '--bootstrap-server', broker.bootstrapServers], {
    onStart: started.resolve,
  });
  stops.push(() => Promise.race([ended, started.promise.then((stop) => stop('SIGTERM')).then(() => ended)]));
  const url = `http://localhost:${port}${path}`;
  await vi.waitFor(async () => expect(await statusOf(url, {})).toBe(200), { timeout: 30_000 });
  return url;
}

beforeAll(async () => {
  const port = await freePort();
  broker = await startBroker({ ui: true, schemaRegistry: true, properties: { 'kts.metrics.port': port } });
  const folder = broker.dataDirectory;
  const collector = ['tail-source', `${folder}/*.txt`, '--topic', 'logs', '--position-file', `${folder}/positions`];
  urls = [
    new URL('/api/session', broker.uiUrl).href,
    `${broker.schemaRegistryUrl}/subjects`,
    `http://localhost:${port}/metrics`,
    await serve('/api/session', 'ui', '--data-file', `${folder}/ui.db`, '--port'),
    await serve('/subjects', 'schema-registry', '--port'),
    await serve('/metrics', ...collector, '--metrics'),
  ];
});

afterAll(async () => {
  await Promise.all(stops.map((stop) => stop()));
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
  ['a program that uses a DNS name', NAMED, [403, 403, 200]],
  ['a probe that sets a language', { ...NAMED, 'accept-language': 'en-US' }, [403, 403, 200]],
  ['a scraper that keeps its connection', { ...NAMED, connection: 'keep-alive' }, [403, 403, 200]],
  ["Node's fetch", { ...NAMED, ...BROWSER, 'accept-language': '*', 'sec-fetch-mode': 'cors' }, [403, 403, 200]],
  ['a browser that uses the address', BROWSER, [200, 200, 200]],
  ['a page under a rebound name', { ...NAMED, ...BROWSER }, [403, 403, 403]],
  ['such a page with an empty language', { ...NAMED, ...BROWSER, 'accept-language': '' }, [403, 403, 403]],
  ["another site's script", PAGE, [403, 200, 403]],
  ["another site's link", { 'sec-fetch-site': 'cross-site', 'sec-fetch-dest': 'document' }, [403, 200, 200]],
])("the dashboard's API, the registry and the metrics port respond to %s", async (_, headers, statuses) => {
  expect(await Promise.all(urls.map((url) => statusOf(url, headers)))).toEqual([...statuses, ...statuses]);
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
