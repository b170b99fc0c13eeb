/** Outgoing proxies: the cases of src/runtime/net/proxy.ts, and the route that each HTTP client takes. */
import dns from 'node:dns';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterAll, afterEach, beforeAll, describe, expect, it, vi } from 'vitest';
import { Oidc } from '../../src/addons/dashboard/server/access/oidc.ts';
import { sendNotification } from '../../src/addons/dashboard/server/alerts/channels.ts';
import { channelSchema } from '../../src/addons/dashboard/server/alerts/schemas.ts';
import { startDashboard } from '../../src/addons/dashboard/server/dashboard.ts';
import { systemProperties } from '../../src/config/sources/java-options.ts';
import { createConnectorAdmin } from '../../src/entry/client.ts';
import { SchemaRegistry } from '../../src/entry/schemas.ts';
import { environmentProxy, javaProxy } from '../../src/runtime/net/proxy.ts';
import { nodeRuntime as runtime } from '../../src/runtime/node/node-runtime.ts';
import { tokenLogin } from '../../src/security/oauth/token-login.ts';
import { openStore } from '../object-store/s3/harness.ts';
import { freePort } from '../support/free-port.ts';
import { runTool } from '../support/run-tool.ts';

afterEach(() => vi.unstubAllEnvs());

it.each([
  ['https://b.s3.test', '', true],
  ['https://b.s3.test', 'other, .s3.test', false],
  ['https://b.s3.test', 'other *.S3.test', false],
  ['https://b.s3.test.', 's3.test', false],
  ['https://b.s3.test', '3.test', true],
  ['https://s3.test:9000', 's3.test:9000', false],
  ['https://s3.test', 's3.test:9000', true],
  ['https://s3.test', 's3.test:443', false],
  ['https://s3.test', '*', false],
  ['https://192.0.2.7', '192.0.2.0/24', false],
  ['https://192.0.2.7', '192.0.2.128/25,192.0.2.0/99,http://x', true],
  ['https://[2001:db8::1]', '2001:db8:0::1', false],
  ['https://[2001:db8::1]:9000', '[2001:db8::1]:9000', false],
  ['https://[2001:db8::1]', '2001:db8::/32', false],
  ['https://localhost', '', false],
  ['https://[::1]', '', false],
  ['http://s3.test', '', false],
])("chooses the route to %s with no_proxy='%s'", (url, no_proxy, isProxied) => {
  const proxy = environmentProxy(new URL(url), { HTTPS_PROXY: 'proxy:3128', no_proxy }, Error);
  expect(proxy).toEqual(isProxied ? { host: 'proxy', port: 3128 } : undefined);
});

it('rejects a SOCKS proxy without quoting its password', () => {
  expect(() => environmentProxy(new URL('http://a.test'), { HTTP_PROXY: 'socks5://u:secret@p' }, Error)).toThrow(
    /^HTTP_PROXY must have the form http:\/\/HOST:PORT$/,
  );
});

it.each([
  ['https://id.test', '', 'java'],
  ['https://id.test', '-Dhttp.nonProxyHosts="other|*.test"', undefined],
  ['https://127.0.0.1', '', undefined],
  ['https://127.0.0.1', '-Dhttp.nonProxyHosts=', 'java'],
  ['http://id.test', '', 'variable'],
])("prefers Java's properties for %s with '%s'", (url, options, host) => {
  setVariables('variable', { KTS_USE_ENV_PROXY: '1' });
  expect(javaProxy(new URL(url), systemProperties(`-Dhttps.proxyHost=java ${options}`), Error)?.host).toBe(host);
});

function setVariables(proxy: string, more: Record<string, string>): void {
  const env = { http_proxy: proxy, https_proxy: proxy, no_proxy: 'other', KTS_USE_ENV_PROXY: '', ...more };
  for (const [name, value] of Object.entries(env)) vi.stubEnv(name, value);
}

describe('the clients', () => {
  const LOGIN = `Basic ${Buffer.from('me:p@ss%é').toString('base64')}`;
  const routes = new Set<string>();
  // One server is both the proxy and the service. A request to a proxy has an absolute URL.
  const server = createServer(({ url, headers }, response) => {
    routes.add(url?.startsWith('/') ? 'direct' : `proxy ${headers['proxy-authorization']}`);
    response.writeHead(400).end();
  });
  let url: string;
  let proxy: string;
  let dashboard: Awaited<ReturnType<typeof startDashboard>>;

  beforeAll(async () => {
    await once(server.listen(0, '127.0.0.1'), 'listening');
    const { port } = server.address() as AddressInfo;
    [url, proxy] = [`http://service.test:${port}`, `me:p%40ss%é@127.0.0.1:${port}`];
    const { lookup } = dns;
    vi.spyOn(dns, 'lookup').mockImplementation((_, ...rest) => lookup('127.0.0.1', ...rest));
    const settings = { bootstrapServers: `127.0.0.1:${await freePort()}` };
    const clusters = [{ name: 'c', settings, schemaRegistry: { url }, connect: { url } }];
    dashboard = await startDashboard({ runtime, port: 0, clusters });
  });

  afterAll(async () => {
    await dashboard.close();
    server.close();
    vi.restoreAllMocks();
  });

  async function routesOf(send: () => Promise<unknown>, env: Record<string, string>): Promise<string[]> {
    setVariables(proxy, env);
    routes.clear();
    await send().catch(() => undefined);
    return [...routes];
  }

  const page = (name: string) => fetch(`http://127.0.0.1:${dashboard.port}/api/clusters/c/${name}`);

  function alert() {
    const rule = { id: 1, name: 'Slow', kind: 'lag-seconds', threshold: 60 } as const;
    const channel = channelSchema.parse({ name: 'ops', type: 'webhook', url });
    return sendNotification(
      channel,
      { status: 'firing', atMs: 0, cluster: 'c', rule, alerts: [] },
      0,
      new AbortController().signal,
    );
  }

  async function saslLogin() {
    const keys: Record<string, string> = {
      'sasl.login.callback.handler.class':
        'org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginCallbackHandler',
      'sasl.oauthbearer.token.endpoint.url': url,
    };
    const options = new Map(Object.entries({ clientId: 'a', clientSecret: 'b' }));
    const login = await tokenLogin({
      value: (name) => keys[name] ?? null,
      module: { loginModule: '', flag: 'required', options },
      runtime,
    });
    await login.begin({ host: 'broker', port: 1 }).next(Buffer.alloc(0));
  }

  it.each<[string, () => Promise<unknown>]>([
    ['kts schemas', () => runTool(['schemas', 'list', '--schema-registry', url])],
    ['kts connectors', () => runTool(['connectors', 'list', '--connect-url', url])],
    ['SchemaRegistry', () => new SchemaRegistry(url).client.subjects()],
    ['createConnectorAdmin', async () => (await createConnectorAdmin({ url })).list()],
    ['the schemas page', () => page('schemas')],
    ['the connectors page', () => page('connectors')],
    ['an alert', alert],
    ['OIDC', () => new Oidc(runtime, { issuer: url, clientId: 'a', roles: {} }).start(url)],
    ['OAUTHBEARER', saslLogin],
  ])('%s follows the variables only with KTS_USE_ENV_PROXY', async (_, send) => {
    expect(await routesOf(send, {})).toEqual(['direct']);
    expect(await routesOf(send, { KTS_USE_ENV_PROXY: '1' })).toEqual([`proxy ${LOGIN}`]);
    expect(await routesOf(send, { KTS_USE_ENV_PROXY: '1', no_proxy: '.test' })).toEqual(['direct']);
  });

  it('S3 always follows the variables, but never for the credentials of an instance', async () => {
    const remove = (env: Record<string, string>) => () =>
      openStore(
        { kind: 's3', bucket: 'b', prefix: '', region: 'eu-west-1', endpoint: url, isPathStyle: true },
        { env: { HTTP_PROXY: proxy, ...env } },
      ).remove('a');
    expect(await routesOf(remove({ AWS_ACCESS_KEY_ID: 'a', AWS_SECRET_ACCESS_KEY: 'b' }), {})).toEqual([
      `proxy ${LOGIN}`,
    ]);
    expect(await routesOf(remove({ AWS_EC2_METADATA_SERVICE_ENDPOINT: url }), { KTS_USE_ENV_PROXY: '1' })).toEqual([
      'direct',
    ]);
  });
});
