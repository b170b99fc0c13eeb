/**
 * The errors that clients print when they lack a permission are the same as with Apache Kafka (KTS_TEST_TARGET=kafka).
 */
import fs from 'node:fs';
import path from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { createAclsRequest, createAclsResponse } from '../../../src/protocol/messages/create-acls.ts';
import { createTopicsRequest, createTopicsResponse } from '../../../src/protocol/messages/create-topics.ts';
import { Operation, Permission, ResourceType } from '../../../src/security/authorizer/acl.ts';
import { freePort } from '../../support/free-port.ts';
import { RawConnection } from '../../support/raw-connection.ts';
import { type Home, makeHome, type RunningNode, startNode } from './support/node.ts';
import { finish, HAS_KCAT, KAFKA_JARS, kafka, kafkaOk } from './support/tools.ts';

const PLAIN = 'org.apache.kafka.common.security.plain.PlainLoginModule required';
const USERS = ['nobody', 'reader', 'viewer'];
/** Each user's only permission on the topic. */
const PERMISSIONS = { reader: Operation.READ, viewer: Operation.DESCRIBE };

let home: Home;
let node: RunningNode;
let bootstrap: string;
/** An unauthenticated listener whose clients have all permissions. */
let ownAddress: string;

const propertiesOf = (user: string) => path.join(path.dirname(home.properties), `${user}.properties`);

async function makeSecuredHome(): Promise<Home> {
  const [users, own, controller] = [await freePort(), await freePort(), await freePort()];
  const made = await makeHome({
    listeners: `USERS://127.0.0.1:${users},OWN://127.0.0.1:${own},CONTROLLER://127.0.0.1:${controller}`,
    'listener.security.protocol.map': 'USERS:SASL_PLAINTEXT,OWN:PLAINTEXT,CONTROLLER:PLAINTEXT',
    'inter.broker.listener.name': 'OWN',
    'controller.quorum.bootstrap.servers': `127.0.0.1:${controller}`,
    'sasl.enabled.mechanisms': 'PLAIN',
    'listener.name.users.plain.sasl.jaas.config': `${PLAIN} ${USERS.map((name) => `user_${name}="${name}"`).join(' ')};`,
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'super.users': 'User:ANONYMOUS',
  });
  ownAddress = `127.0.0.1:${own}`;
  return { ...made, bootstrap: `127.0.0.1:${users}` };
}

async function prepareTopic(): Promise<void> {
  const connection = await RawConnection.open(ownAddress);
  const topic = { name: 'orders', numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] };
  await connection.send(createTopicsRequest, createTopicsResponse, 7, { topics: [topic], timeoutMs: 30_000 });
  const creations = Object.entries(PERMISSIONS).map(([user, operation]) => ({
    resourceType: ResourceType.TOPIC,
    resourceName: 'orders',
    principal: `User:${user}`,
    host: '*',
    operation,
    permissionType: Permission.ALLOW,
  }));
  const { results } = await connection.send(createAclsRequest, createAclsResponse, 3, { creations });
  expect(results.map(({ errorCode }) => errorCode)).toEqual([0, 0]);
  connection.close();
}

describe.skipIf(KAFKA_JARS === undefined)('a client without the permission', () => {
  beforeAll(async () => {
    home = await makeSecuredHome();
    ({ bootstrap } = home);
    for (const user of USERS) {
      const jaas = `${PLAIN} username="${user}" password="${user}";`;
      const lines = ['security.protocol=SASL_PLAINTEXT', 'sasl.mechanism=PLAIN', `sasl.jaas.config=${jaas}`];
      fs.writeFileSync(propertiesOf(user), lines.join('\n'));
    }
    node = await startNode(home);
    await prepareTopic();
  });

  afterAll(async () => {
    await node?.stop();
    home?.remove();
  });

  it('cannot write to a topic', async () => {
    const args = ['--bootstrap-server', bootstrap, '--topic', 'orders', '--command-config', propertiesOf('nobody')];
    const { stdout, stderr } = await kafka('console-producer', args, 'one\n');
    expect(stdout + stderr).toContain('TopicAuthorizationException: Not authorized to access topics: [orders]');
  });

  it.skipIf(!HAS_KCAT)('cannot write to a topic with kcat', async () => {
    const login = ['security.protocol=SASL_PLAINTEXT', 'sasl.mechanism=PLAIN', 'sasl.username=nobody'];
    const settings = [...login, 'sasl.password=nobody'].flatMap((setting) => ['-X', setting]);
    const { stderr } = await finish('kcat', ['-P', '-b', bootstrap, '-t', 'orders', ...settings], 'one\n');
    expect(stderr).toContain('Broker: Topic authorization failed');
  });

  it('cannot join a group, although it may read the topic', async () => {
    const args = ['--bootstrap-server', bootstrap, '--command-config', propertiesOf('reader'), '--topic', 'orders'];
    const { stdout, stderr } = await kafka('console-consumer', [...args, '--group', 'team', '--timeout-ms', '20000']);
    expect(stdout + stderr).toContain('GroupAuthorizationException: Not authorized to access group: team');
  });

  it('cannot alter what it may describe, and does not see other topics', async () => {
    const args = ['--bootstrap-server', bootstrap, '--command-config', propertiesOf('viewer')];
    expect((await kafkaOk('topics', [...args, '--list'])).trim()).toBe('orders');
    const deleted = await kafka('topics', [...args, '--delete', '--topic', 'orders']);
    expect(deleted.code).toBe(1);
    expect(deleted.stdout + deleted.stderr).toContain('Topic authorization failed.');
  });
});
