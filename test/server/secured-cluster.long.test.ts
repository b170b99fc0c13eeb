/** A cluster in which brokers, controllers and clients need certificates and passwords to connect. */
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { connect as tlsConnect } from 'node:tls';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { formatProperties } from '../../src/config/sources/properties.ts';
import { AuthenticationError, connect } from '../../src/entry/client.ts';
import { certificate, certificatePath, PASSWORD } from '../support/certificates/certificates.ts';
import { runTool } from '../support/run-tool.ts';
import { type Member, TestCluster } from './cluster-harness.ts';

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

it('replicates over SASL_SSL, and rejects other clients', async () => {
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

it('replicates between nodes that authenticate with OAuth tokens', async () => {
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

/** An unsigned development token that expires in an hour. */
function unsecured(claims: object): string {
  const exp = Math.floor(Date.now() / 1000) + 3600;
  return `${[{ alg: 'none' }, { ...claims, exp }].map((part) => Buffer.from(JSON.stringify(part)).toString('base64url')).join('.')}.`;
}

it('starts with an expired certificate in its file only if a dynamic config replaces it', async () => {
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
  await expect(node.start(old)).rejects.toThrow(/^Other brokers would reject .* CN=expired expired on 2021-01-01$/);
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

describe('a certificate set as a dynamic config', () => {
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

  it('is presented to other brokers instead of the expired one in the file', async () => {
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
    // Each broker leads a partition, whose record is acknowledged once the other broker has fetched it.
    const producer = client.producer();
    const sent = await Promise.all(
      [0, 1].map((partition) => producer.send({ topic: 'orders', partition, value: 'v' })),
    );
    expect(sent).toMatchObject([{ offset: 0 }, { offset: 0 }]);
    expect(first.lines.filter((line) => line.includes('CERT_HAS_EXPIRED'))).toEqual([]);
  });

  const OF_CONTROLLERS = {
    'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,CONTROLLER:SSL',
    'ssl.client.auth': 'required',
    ...TRUST,
  };
  const ANY_NAME = { 'ssl.allow.dn.changes': 'true', 'ssl.allow.san.changes': 'true' };
  const ANY_HOST = { 'ssl.endpoint.identification.algorithm': '' };
  const STORE_KEY = 'listener.name.controller.ssl.keystore.location';
  const naming = (name: string) => ['--add-config', `${STORE_KEY}=${storeOf(name)['ssl.keystore.location']}`];
  const linesWith = (member: Member, text: string) => member.lines.filter((line) => line.includes(text));

  async function alterAtController(controller: Member, nodeId: number, words: readonly string[], stderr = '') {
    const file = join(cluster.root, 'client.properties');
    writeFileSync(
      file,
      formatProperties(Object.entries({ 'security.protocol': 'SSL', ...TRUST, ...ANY_HOST, ...storeOf('client') })),
    );
    const command = [
      ...['configs', '--bootstrap-controller', controller.controllerAddress, '--command-config', file],
      ...['--alter', '--entity-type', 'brokers', '--entity-name', String(nodeId), ...words],
    ];
    // The command fails until the controllers have elected a leader and know each other.
    await expect.poll(() => runTool(command), { timeout: 30_000 }).toMatchObject({ exitCode: 0, stderr });
  }

  async function shownBy({ controllerAddress }: Member) {
    const [host, port] = controllerAddress.split(':') as [string, string];
    const { cert, key } = certificate('client');
    const socket = tlsConnect({ host, port: Number(port), cert, key, rejectUnauthorized: false });
    await once(socket, 'secureConnect');
    const { subject } = socket.getPeerCertificate();
    socket.destroy();
    return subject.CN;
  }

  it('is applied by a controller-only node, which skips superseded ones at start-up', async () => {
    cluster = await TestCluster.of({ 1: ['controller'] }, OF_CONTROLLERS);
    const node = cluster.member(1);
    const file = { ...storeOf('node'), ...ANY_NAME };
    await node.start(file);
    expect(await shownBy(node)).toBe('node');
    writeFileSync(join(cluster.root, 'former.pem'), readFileSync(file['ssl.keystore.location']));
    await alterAtController(node, 1, ['--add-config', `${STORE_KEY}=${join(cluster.root, 'former.pem')}`]);
    await alterAtController(node, 1, naming('elsewhere'));
    await expect.poll(() => shownBy(node), { timeout: 10_000 }).toBe('elsewhere');
    await node.stop();
    node.lines.length = 0;
    await node.start(file);
    await expect.poll(() => shownBy(node), { timeout: 10_000 }).toBe('elsewhere');
    expect(linesWith(node, 'has new certificates')).toHaveLength(1);
  });

  it('is ignored and logged without a listener prefix', async () => {
    cluster = await TestCluster.of({ 1: ['controller'] }, { ...OF_CONTROLLERS, ...ANY_NAME });
    const node = cluster.member(1);
    await node.start(storeOf('node'));
    const location = storeOf('elsewhere')['ssl.keystore.location'];
    await alterAtController(node, 1, ['--add-config', `ssl.keystore.location=${location}`]);
    await vi.waitUntil(() => linesWith(node, 'are ignored: ssl.keystore.location;').length > 0, 30_000);
    expect(await shownBy(node)).toBe('node');
  });

  it('is skipped by a controller that was down while it was set and removed', async () => {
    cluster = await TestCluster.of({ 1: ['controller'], 2: ['controller'], 3: ['controller'] }, OF_CONTROLLERS);
    await Promise.all(cluster.members.map((member) => member.start(storeOf('node'))));
    const leader = await vi.waitUntil(() => cluster.activeController(), 30_000);
    const away = cluster.member((leader.id % 3) + 1);
    await alterAtController(leader, away.id, ['--delete-config', STORE_KEY]);
    await away.stop();
    await alterAtController(leader, away.id, naming('expired'));
    // More than one fetch returns.
    const filler = join(cluster.root, 'filler.properties');
    for (const digit of '12345') {
      const entries = Array.from({ length: 20 }, (_, at) => [`filler${at}`, digit.repeat(30_000)] as const);
      writeFileSync(filler, formatProperties(entries));
      await alterAtController(leader, leader.id, ['--add-config-file', filler], expect.any(String));
    }
    await alterAtController(leader, away.id, ['--add-config', `${STORE_KEY}=${join(cluster.root, 'last.pem')}`]);
    writeFileSync(join(cluster.root, 'last.pem'), readFileSync(storeOf('node')['ssl.keystore.location']));
    await away.start(storeOf('node'));
    await vi.waitUntil(() => linesWith(away, 'has new certificates').length > 0, 30_000);
    expect(linesWith(away, 'keeps its certificates')).toEqual([]);
  });

  it('is not presented to other controllers if the listener rejected it', async () => {
    cluster = await TestCluster.of({ 1: ['controller'], 2: ['controller'] }, OF_CONTROLLERS);
    await Promise.all(cluster.members.map((member) => member.start({ ...storeOf('node'), ...ANY_NAME })));
    const leader = await vi.waitUntil(() => cluster.activeController(), 30_000);
    const follower = cluster.member(3 - leader.id);
    await alterAtController(leader, follower.id, naming('expired'));
    await vi.waitUntil(() => linesWith(follower, 'keeps its certificates').length > 0, 30_000);
    await leader.kill();
    await leader.start(storeOf('node'));
    // Committing this needs both controllers.
    await alterAtController(leader, follower.id, ['--delete-config', STORE_KEY]);
    expect(linesWith(leader, 'CERT_HAS_EXPIRED')).toEqual([]);
  });

  it("makes a controller's outgoing connections trust another CA", async () => {
    cluster = await TestCluster.of({ 1: ['controller'], 2: ['controller'] }, { ...OF_CONTROLLERS, ...ANY_HOST });
    const previous = { 'ssl.truststore.location': certificatePath('keytool.p12') };
    await Promise.all(
      cluster.members.map((member) => member.start({ ...storeOf('node'), ...previous, 'ssl.client.auth': 'none' })),
    );
    const leader = await vi.waitUntil(() => cluster.activeController(), 30_000);
    const follower = cluster.member(3 - leader.id);
    const both = `listener.name.controller.ssl.truststore.location=${certificatePath('trust.jks')}`;
    await alterAtController(leader, follower.id, ['--add-config', both]);
    await vi.waitUntil(() => linesWith(follower, 'has new certificates').length > 0, 30_000);
    await leader.kill();
    await leader.start(storeOf('untrusted'));
    // The follower must connect, either to fetch the change or to win an election.
    await alterAtController(leader, leader.id, ['--add-config', 'log.cleaner.threads=2']);
    expect(linesWith(follower, 'cannot connect to the controller')).toEqual([]);
  });

  it('does not cut a broker off from its controller if no listener of its own can validate it', async () => {
    cluster = await TestCluster.of({ 1: ['controller'], 2: ['broker'] }, OF_CONTROLLERS);
    await Promise.all(cluster.members.map((member) => member.start(storeOf('node'))));
    const [controller, client] = [cluster.member(1), cluster.client()];
    await client.admin.alterConfigs(changes(2, 'controller', storeOf('expired')));
    await controller.stop();
    await controller.start(storeOf('node'));
    await client.createTopics([{ name: 'orders', partitions: 1, replicationFactor: 1 }]);
    expect(linesWith(controller, 'CERT_HAS_EXPIRED')).toEqual([]);
    expect(linesWith(cluster.member(2), 'have no effect')).toEqual([expect.stringContaining(STORE_KEY)]);
  });

  it('is rejected from a controller with another host name, with one log line', async () => {
    cluster = await TestCluster.of({ 1: ['controller'], 2: ['controller'] }, OF_CONTROLLERS);
    const [first, second] = [cluster.member(1), cluster.member(2)];
    await Promise.all([first.start(storeOf('node')), second.start(storeOf('elsewhere'))]);
    await vi.waitUntil(() => linesWith(first, 'cannot connect to the controller').length > 0, 30_000);
    await second.stop();
    await second.start(storeOf('node'));
    await vi.waitUntil(() => cluster.activeController(), 30_000);
    expect(linesWith(first, 'certificate is not for 127.0.0.1')).toHaveLength(1);
  });
});
