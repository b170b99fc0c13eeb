import path from 'node:path';
import { expect, it } from 'vitest';
import { nodeRuntime } from '../../src/runtime/node/node-runtime.ts';
import { registryClientOptions } from '../../src/schemas/registry-properties.ts';

async function read(properties: Record<string, string>, url = 'http://localhost:8081') {
  const ignored: string[] = [];
  const warn = (line: string) => ignored.push(...line.replace(/^.*: /, '').split(', '));
  return {
    ...(await registryClientOptions(url, new Map(Object.entries(properties)), nodeRuntime.files, warn)),
    ignored,
  };
}

it('reads Cloud and retry settings with and without the prefix', async () => {
  const options = await read({
    'bearer.auth.token': 't',
    'bearer.auth.logical.cluster': 'lsrc-1',
    'schema.registry.bearer.auth.identity.pool.id': 'pool-1',
    'max.retries': '0',
    'schema.registry.retries.wait.ms': '5',
    'retries.max.wait.ms': '9',
    'http.read.timeout.ms': '700',
  });
  expect(options).toMatchObject({ logicalCluster: 'lsrc-1', identityPoolId: 'pool-1', ignored: [] });
  expect(options).toMatchObject({ maxRetries: 0, retriesWaitMs: 5, retriesMaxWaitMs: 9, timeoutMs: 700 });
  await expect(read({ 'max.retries': 'many' })).rejects.toThrow("invalid max.retries 'many'");
});

it('reports the registry properties that have no effect, and no others', async () => {
  const { ignored } = await read({
    'bootstrap.servers': 'localhost:9092',
    retries: '3',
    'schema.registry.url': 'http://localhost:8081',
    'schema.registry.ssl.truststore.type': 'PEM',
    'schema.registry.ssl.truststore.location': path.join(import.meta.dirname, '../support/certificates/authority.pem'),
    'schema.registry.ssl.truststore.locaton': 'ca.pem',
    'schema.registry.proxy.host': 'proxy',
    'bearer.auth.logical.cluster': 'lsrc-1',
    'bearer.auth.scope': '',
  });
  expect(ignored).toEqual([
    'bearer.auth.logical.cluster',
    'schema.registry.proxy.host',
    'schema.registry.ssl.truststore.locaton',
  ]);
});

it('uses one kind of credentials, and reports the other', async () => {
  const both = { 'basic.auth.user.info': 'a:b', 'bearer.auth.token': 't' };
  expect(await read(both)).toMatchObject({ userInfo: 'a:b', ignored: ['bearer.auth.token'] });
  expect(await read({ ...both, 'bearer.auth.credentials.source': 'STATIC_TOKEN' })).toMatchObject({
    bearerToken: 't',
    ignored: ['basic.auth.user.info'],
  });
  expect((await read(both, 'http://c:d@localhost')).ignored).toEqual(Object.keys(both));
});
