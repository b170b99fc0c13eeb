/** A cluster in which brokers, controllers and clients get to each other only with certificates and passwords. */
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { connect as tlsConnect } from 'node:tls';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { AuthenticationError, connect } from '../../src/client.ts';
import { formatProperties } from '../../src/config/properties.ts';
import { certificate, certificatePath, PASSWORD } from '../support/certificates/certificates.ts';
import { runTool } from '../support/run-tool.ts';
import { TestCluster } from './cluster-harness.ts';

let cluster: TestCluster;
afterEach(() => cluster.remove());

const PLAIN = 'org.apache.kafka.common.security.plain.PlainLoginModule required';
const jaas = `${PLAIN} username="node" password="node-secret" user_node="node-secret" user_alice="alice-secret";`;

const properties = {
  'listener.security.protocol.map': 'PLAINTEXT:SASL_SSL,CONTROLLER:SASL_SSL',
  'sasl.enabled.mechanisms': 'PLAIN,SCRAM-SHA-256',
  'sasl.mechanism.inter.broker.protocol': 'PLAIN',
  'sasl.mechanism.controller.protocol': 'PLAIN',
  'listener.name.plaintext.plain.sasl.jaas.config': jaas,
  'listener.name.controller.plain.sasl.jaas.config': jaas,
  'connection.failed.authentication.delay.ms': '0',
  'ssl.keystore.location': certificatePath('node.jks'),
  'ssl.keystore.password': PASSWORD,
  'ssl.truststore.location': certificatePath('trust.jks'),
  'ssl.truststore.password': PASSWORD,
};

it('replicates over SASL_SSL, and lets in nobody else', async () => {
  cluster = await TestCluster.of({ 1: ['broker', 'controller'], 2: ['broker'] }, properties);
  await cluster.start();
  const options = { bootstrapServers: cluster.member(1).address, tls: { ca: certificate('authority').cert } };
  await using client = connect({
    ...options,
    sasl: { mechanism: 'plain', username: 'alice', password: 'alice-secret' },
  });
  await client.createTopics([{ name: 'orders', partitions: 2, replicationFactor: 2 }]);
  // Acknowledged by both replicas.
  const sent = await client.producer().send({ topic: 'orders', key: 'k', value: 'v' });
  expect(sent.offset).toBe(0);
  const credential = { mechanism: 'SCRAM-SHA-256', iterations: 4096, password: 'carol-secret' } as const;
  await client.admin.alterScramCredentials('carol', { upsertions: [credential], deletions: [] });
  const sasl = { mechanism: 'scram-sha-256', username: 'carol', password: 'carol-secret' } as const;
  await using carol = connect({ ...options, bootstrapServers: cluster.member(2).address, sasl });
  await vi.waitFor(async () => expect(await carol.listTopics()).toMatchObject([{ name: 'orders' }]), 30_000);
  await using stranger = connect({ ...options, sasl: { mechanism: 'plain', username: 'alice', password: 'other' } });
  await expect(stranger.listTopics()).rejects.toBeInstanceOf(AuthenticationError);
});

it('replicates between nodes that log in with tokens', async () => {
  const module = 'org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required';
  const login = `${module} unsecuredLoginStringClaim_sub="node";`;
  cluster = await TestCluster.of(
    { 1: ['broker', 'controller'], 2: ['broker'] },
    {
      'listener.security.protocol.map': 'PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:SASL_PLAINTEXT',
      'sasl.enabled.mechanisms': 'OAUTHBEARER',
      'sasl.mechanism.inter.broker.protocol': 'OAUTHBEARER',
      'sasl.mechanism.controller.protocol': 'OAUTHBEARER',
      'listener.name.plaintext.oauthbearer.sasl.jaas.config': login,
      'listener.name.controller.oauthbearer.sasl.jaas.config': login,
    },
  );
  await cluster.start();
  const sasl = { mechanism: 'oauthbearer', token: async () => ({ value: unsecured({ sub: 'alice' }) }) } as const;
  await using client = connect({ bootstrapServers: cluster.member(1).address, sasl });
  await client.createTopics([{ name: 'orders', partitions: 2, replicationFactor: 2 }]);
  expect(await client.producer().send({ topic: 'orders', value: 'v' })).toMatchObject({ offset: 0 });
});

/** A token as Kafka's development takes it, which ends in an hour. */
function unsecured(claims: object): string {
  const exp = Math.floor(Date.now() / 1000) + 3600;
  return `${[{ alg: 'none' }, { ...claims, exp }].map((part) => Buffer.from(JSON.stringify(part)).toString('base64url')).join('.')}.`;
}

it('starts with the certificate of its dynamic configs where that of its file has expired, and not without them', async () => {
  const { cert, key } = certificate('expired');
  cluster = await TestCluster.of(
    { 1: ['broker', 'controller'] },
    {
      'listener.security.protocol.map': 'PLAINTEXT:SSL,CONTROLLER:PLAINTEXT',
      'ssl.truststore.location': certificatePath('trust.jks'),
      'ssl.truststore.password': PASSWORD,
    },
  );
  const node = cluster.member(1);
  const renewed = {
    'ssl.keystore.type': 'JKS',
    'ssl.keystore.location': certificatePath('node.jks'),
    'ssl.keystore.password': PASSWORD,
  };
  const old = { 'ssl.keystore.type': 'PEM', 'ssl.keystore.location': join(cluster.root, 'old.pem') };
  writeFileSync(old['ssl.keystore.location'], `${cert}${key}`);
  await expect(node.start(old)).rejects.toThrow(/^Other brokers would refuse .* CN=expired has expired on 2021-01-01$/);
  await node.end();
  await node.start(renewed);
  await using client = connect({ bootstrapServers: node.address, tls: { ca: certificate('authority').cert } });
  const resource = { type: 4, name: '1' } as const;
  await client.admin.alterConfigs(
    Object.entries(renewed).map(([key, value]) => ({
      ...{ resource, operation: 0, name: `listener.name.plaintext.${key}`, value },
    })),
  );
  await node.stop();
  await node.start(old);
  expect(await client.listTopics()).toEqual([]);
});

describe('a certificate that comes as a dynamic config', () => {
  const TRUST = { 'ssl.truststore.location': certificatePath('trust.jks'), 'ssl.truststore.password': PASSWORD };

  function storeOf(name: string) {
    const location = join(cluster.root, `${name}.pem`);
    writeFileSync(location, `${certificate(name).cert}${certificate(name).key}`);
    return { 'ssl.keystore.type': 'PEM', 'ssl.keystore.location': location };
  }

  const changes = (id: number, listener: string, keys: Readonly<Record<string, string>>) =>
    Object.entries(keys).map(([key, value]) => {
      const resource = { type: 4, name: String(id) } as const;
      return { resource, operation: 0 as const, name: `listener.name.${listener}.${key}`, value };
    });

  it('is shown to other brokers in place of that of the file, which has expired', async () => {
    cluster = await TestCluster.of(
      { 1: ['broker', 'controller'], 2: ['broker'] },
      {
        'listener.security.protocol.map': 'PLAINTEXT:SSL,CONTROLLER:PLAINTEXT',
        'ssl.client.auth': 'required',
        ...TRUST,
      },
    );
    const [first, second] = [cluster.member(1), cluster.member(2)];
    for (const member of [first, second]) await member.start(storeOf('node'));
    const { cert, key = '' } = certificate('client');
    const tls = { ca: certificate('authority').cert, cert, key };
    await using client = connect({ bootstrapServers: first.address, tls });
    await client.admin.alterConfigs(changes(2, 'plaintext', storeOf('node')));
    await second.stop();
    await second.start(storeOf('expired'));
    await client.createTopics([{ name: 'orders', partitions: 2, replicationFactor: 2 }]);
    // Each broker leads a partition, and its record is acknowledged once the other one has fetched it.
    const producer = client.producer();
    const sent = await Promise.all(
      [0, 1].map((partition) => producer.send({ topic: 'orders', partition, value: 'v' })),
    );
    expect(sent).toMatchObject([{ offset: 0 }, { offset: 0 }]);
    expect(first.lines.filter((line) => line.includes('CERT_HAS_EXPIRED'))).toEqual([]);
  });

  it('is taken by a node that is a controller alone', async () => {
    cluster = await TestCluster.of(
      { 1: ['controller'] },
      { 'listener.security.protocol.map': 'CONTROLLER:SSL', ...TRUST },
    );
    const node = cluster.member(1);
    await node.start({ ...storeOf('node'), 'ssl.allow.dn.changes': 'true', 'ssl.allow.san.changes': 'true' });
    const [host, port] = node.controllerAddress.split(':') as [string, string];
    const shown = async () => {
      const socket = tlsConnect({ host, port: Number(port), rejectUnauthorized: false });
      await once(socket, 'secureConnect');
      const { raw } = socket.getPeerCertificate();
      socket.destroy();
      return raw;
    };
    expect(await shown()).toEqual(certificate('node').der);
    const file = join(cluster.root, 'client.properties');
    const keys = Object.entries({ 'security.protocol': 'SSL', ...TRUST });
    writeFileSync(file, formatProperties(keys));
    const added = changes(1, 'controller', storeOf('elsewhere')).map(({ name, value }) => `${name}=${value}`);
    const altered = await runTool([
      ...['configs', '--bootstrap-controller', node.controllerAddress, '--command-config', file],
      ...['--alter', '--entity-type', 'brokers', '--entity-name', '1', '--add-config', added.join()],
    ]);
    expect(altered).toMatchObject({ exitCode: 0, stderr: '' });
    await expect.poll(shown, { timeout: 10_000 }).toEqual(certificate('elsewhere').der);
  });
});
