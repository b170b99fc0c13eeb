/** The short options for TLS, SASL and ACLs, with the client settings that they return. */
import { Kafka, logLevel, Partitioners } from 'kafkajs';
import { expect, it } from 'vitest';
import { connect, createAdmin, ResourceType } from '../../../src/entry/client.ts';
import { type ClusterOptions, startCluster } from '../../../src/entry/testing.ts';
import { TIMEOUT_MS, valuesOf } from './support/shared-cluster.ts';

async function send(settings: object, topic: string): Promise<void> {
  const kafka = new Kafka({
    brokers: [],
    ...settings,
    logLevel: logLevel.NOTHING,
    retry: { retries: 1, initialRetryTime: 10 },
  });
  const producer = kafka.producer({ createPartitioner: Partitioners.DefaultPartitioner });
  await producer.connect();
  await producer.send({ topic, messages: [{ value: 'tea' }] }).finally(() => producer.disconnect());
}

const acls = [{ user: 'shop', topic: 'order', prefixed: true, operations: ['Write'] }];

it.each<ClusterOptions>([
  { sasl: 'plain', users: { shop: 'a "quoted" \\ password' } },
  { sasl: 'scram-sha-256', users: ['shop'], brokers: 3 },
  { sasl: 'scram-sha-512', users: ['shop'], tls: true },
  { tls: 'mutual', users: ['shop'], brokers: 2 },
])('authenticates and authorizes with %j, also after a reset', async (options) => {
  await using cluster = await startCluster({ ...options, acls, topics: ['orders', 'secrets'], timeoutMs: TIMEOUT_MS });
  for (let round = 0; round < 2; round++) {
    const { kafkajs, java, kts } = cluster.clientSettings('shop');
    await send(kafkajs, 'orders');
    await expect(send(kafkajs, 'secrets')).rejects.toThrow(/Not authorized/);
    await expect(
      send({ brokers: kafkajs.brokers, ssl: kafkajs.ssl && { ca: kafkajs.ssl.ca } }, 'orders'),
    ).rejects.toThrow();
    expect((await cluster.requests({ api: 'Produce' })).map(({ principal }) => principal)).toEqual(['User:shop']);
    await using withJava = createAdmin(java);
    await using client = connect(kts);
    expect((await withJava.listTopics()).map(({ name }) => name)).toEqual(['orders']);
    expect((await client.listTopics()).map(({ name }) => name)).toEqual(['orders']);

    await using superuser = connect(cluster.clientSettings().kts);
    const entry = { principal: 'User:shop', host: '*', operation: 'ALL', permission: 'ALLOW' } as const;
    await superuser.admin.createAcls([{ resource: { type: 'TOPIC', name: 'secrets', pattern: 'LITERAL' }, entry }]);
    const upsertions = [{ mechanism: 'SCRAM-SHA-256', iterations: 4096, password: 'changed' }] as const;
    await superuser.admin.alterScramCredentials('shop', { upsertions, deletions: [] });
    await cluster.reset();
  }
});

it("closes the nodes' unauthenticated listener to clients", async () => {
  await using cluster = await startCluster({ sasl: 'plain', brokers: 2, topics: ['orders'] });
  await using client = connect(cluster.clientSettings().kts);
  const [configs] = await client.admin.describeConfigs([{ type: ResourceType.broker, name: '1' }]);
  const controller = configs?.entries.find(({ name }) => name === 'controller.quorum.voters')?.value?.split('@')[1];
  await using intruder = connect({
    bootstrapServers: controller ?? '',
    bootstrapTimeoutMs: 500,
    apiTimeoutMs: 500,
    logger: null,
  });
  // On a busy machine the timeout may expire before the first attempt is rejected.
  await expect.poll(() => intruder.admin.describeQuorum().catch(String)).toMatch(/closed|reset/i);
  expect(() => cluster.clientSettings('bob')).toThrow("unknown user 'bob'; the users are admin");
});

it('applies faults to TLS connections', async () => {
  await using cluster = await startCluster({ tls: true, topics: ['orders'], timeoutMs: TIMEOUT_MS });
  await cluster.addFault({ api: 'Produce', loseResponse: true, times: 1 });
  await cluster.freezeBroker(1);
  const sending = send({ ...cluster.clientSettings().kafkajs, connectionTimeout: TIMEOUT_MS }, 'orders');
  await cluster.unfreezeBroker(1);
  await sending;
  await cluster.killBroker(1);
  await cluster.restartBroker(1);
  expect(valuesOf(await cluster.read('orders'))).toEqual(['tea', 'tea']);
});

it('runs a registry in a secured cluster, and empties it with a reset', async () => {
  await using cluster = await startCluster({
    schemaRegistry: true,
    sasl: 'scram-sha-256',
    tls: true,
    brokers: 3,
    timeoutMs: TIMEOUT_MS,
  });
  const url = cluster.schemaRegistryUrl;
  const register = async (schema: string) => {
    const headers = { 'content-type': 'application/json' };
    return (
      await fetch(`${url}/subjects/a/versions`, { method: 'POST', headers, body: JSON.stringify({ schema }) })
    ).json();
  };
  await cluster.addFault({ disconnect: true, optional: true });
  expect(await register('"string"')).toMatchObject({ id: 1 });
  await cluster.reset();
  await cluster.reset();
  expect(cluster.schemaRegistryUrl).toBe(url);
  expect(await register('"int"')).toMatchObject({ id: 1 });
});

it('names a denial in the timeout of a wait', async () => {
  await using own = await startCluster({ sasl: 'plain', users: ['shop'], acls: [] });
  await using client = connect({ ...own.clientSettings('shop').kts, logger: null });
  await expect(client.createTopics([{ name: 'orders' }])).rejects.toThrow();
  await expect(own.waitForRecords('orders', 1, { timeoutMs: 100 })).rejects.toThrow(
    'User:shop got TOPIC_AUTHORIZATION_FAILED',
  );
});
