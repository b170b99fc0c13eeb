/** The evidence of a real broker with TLS, SASL and ACLs. */
import net from 'node:net';
import tls from 'node:tls';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { probeAddress } from '../../../../src/addons/diagnosis/cluster/address-probe.ts';
import { type BrokerStatus, brokerStatus } from '../../../../src/addons/diagnosis/cluster/broker-status.ts';
import { type Client, connect } from '../../../../src/entry/client.ts';
import { startCluster } from '../../../../src/entry/testing.ts';
import { broker } from '../../dashboard/server/samples.ts';

let cluster: Awaited<ReturnType<typeof startCluster>>;
let admin: Client;

const connectAs = (user?: string, changes: object = {}) =>
  connect({ ...cluster.clientSettings(user).kts, logger: null, ...changes });
const statusFor = async (client: Client) => (await brokerStatus(client.admin.cluster, 1)) as BrokerStatus;
const expectRejection = (expected: object) =>
  expect
    .poll(async () => (await statusFor(admin)).rejections, { timeout: 60_000 })
    .toContainEqual(expect.objectContaining(expected));

beforeAll(async () => {
  const small = { configs: { 'max.message.bytes': 200 } };
  cluster = await startCluster({
    tls: true,
    sasl: 'plain',
    users: ['watcher'],
    topics: { open: small, secret: small, blind: small },
    acls: [
      { user: 'watcher', cluster: true, operations: ['DescribeConfigs'] },
      { user: 'watcher', topic: 'open', operations: ['Describe'] },
    ],
    timeoutMs: 60_000,
  });
  admin = connectAs();
});

afterAll(async () => {
  await admin?.close();
  await cluster?.stop();
});

it('reports rejected records only to users who may describe their topic', async () => {
  for (const topic of ['open', 'secret']) {
    await expect(admin.producer().send({ topic, value: 'x'.repeat(500) })).rejects.toThrow();
    await expectRejection({ api: 'Produce', error: 'MESSAGE_TOO_LARGE', topic, principal: 'User:admin' });
  }
  await using watcher = connectAs('watcher');
  const { rejections } = await statusFor(watcher);
  expect(rejections).toMatchObject([{ topic: 'open' }]);
  expect(JSON.stringify(rejections)).not.toMatch(/admin|127\.0/);
});

it('reports records that a producer with acks=0 loses without an error', async () => {
  await admin.producer({ acks: 0 }).send({ topic: 'blind', value: 'x'.repeat(500) });
  await expectRejection({ error: 'MESSAGE_TOO_LARGE', topic: 'blind' });
});

it('does not take port probes and HTTP scrapers for clients', async () => {
  const { host, port } = (await admin.admin.cluster.link(1, admin.admin.cluster.deadline())).address;
  for (const text of ['', 'GET /metrics HTTP/1.1\r\n\r\n']) {
    for (const open of [net.connect, tls.connect] as (typeof tls.connect)[]) {
      const socket = open({ host, port, rejectUnauthorized: false }).end(text).resume();
      await new Promise((resolve) => socket.on('error', resolve).on('close', resolve));
    }
  }
  expect((await statusFor(admin)).rejections?.filter(({ api }) => api === 'Connection')).toEqual([]);
});

it('reports failed handshakes without the credentials', async () => {
  await using guesser = connectAs('watcher', {
    sasl: { mechanism: 'plain', username: 'hunter2', password: 'hunter2' },
  });
  await using plaintext = connectAs('watcher', { tls: undefined });
  for (const client of [guesser, plaintext]) await expect(client.listTopics()).rejects.toThrow();
  await expectRejection({ error: 'SASL_AUTHENTICATION_FAILED', listener: 'SASL_SSL' });
  await expectRejection({ error: 'TLS_HANDSHAKE_FAILED' });
  expect(JSON.stringify(await statusFor(admin))).not.toContain('hunter2');
});

it('reports its clock, and the expiry of the certificate that clients see', async () => {
  const { certificates, clockAheadMs } = await statusFor(admin);
  const certificate = certificates?.['SASL_SSL']?.[0];
  expect(clockAheadMs).toBe(0);
  expect(certificate?.untilMs).toBeGreaterThan(Date.now());
  expect(await probeAddress(admin.admin.cluster, broker(1, true))).toEqual({
    outcome: 'reached',
    certificate,
  });
});
