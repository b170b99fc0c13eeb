/** A node with TLS and SASL listeners, an authorizer, and the test certificates. */
import { pbkdf2Sync } from 'node:crypto';
import fs from 'node:fs';
import { setTimeout } from 'node:timers/promises';
import {
  alterUserScramCredentialsRequest as scramRequest,
  alterUserScramCredentialsResponse as scramResponse,
} from '../../../../src/protocol/messages/alter-user-scram-credentials.ts';
import { createAclsRequest, createAclsResponse } from '../../../../src/protocol/messages/create-acls.ts';
import { createTopicsRequest, createTopicsResponse } from '../../../../src/protocol/messages/create-topics.ts';
import { findCoordinatorRequest, findCoordinatorResponse } from '../../../../src/protocol/messages/find-coordinator.ts';
import { Operation, Permission, ResourceType } from '../../../../src/security/authorizer/acl.ts';
import { certificatePath } from '../../../support/certificates/certificates.ts';
import { freePort } from '../../../support/free-port.ts';
import { RawConnection } from '../../../support/raw-connection.ts';
import { type Home, makeHome, type RunningNode, startNode } from './node.ts';

export const MECHANISMS = ['PLAIN', 'SCRAM-SHA-256', 'SCRAM-SHA-512', 'OAUTHBEARER'] as const;
/** The password of alice, a super user. bob may only read the topic, and his password is "b". */
export const PASSWORD = 'secret, 1';
export const TOPIC = 'orders';

const JAAS = 'org.apache.kafka.common.security';
const TRUST = { 'ssl.truststore.type': 'PEM', 'ssl.truststore.location': certificatePath('authority.pem') };

/** The client listeners, besides a plaintext one for the tests. ELSEWHERE presents another host's certificate. */
const LISTENERS = {
  TLS: { protocol: 'SSL', owner: 'node', keys: {} },
  MUTUAL: { protocol: 'SSL', owner: 'node', keys: { 'ssl.client.auth': 'required', ...TRUST } },
  ELSEWHERE: { protocol: 'SSL', owner: 'elsewhere', keys: {} },
  USERS: {
    protocol: 'SASL_SSL',
    owner: 'node',
    keys: {
      'plain.sasl.jaas.config': `${JAAS}.plain.PlainLoginModule required user_alice="${PASSWORD}" user_bob="b";`,
      'scram-sha-256.sasl.jaas.config': `${JAAS}.scram.ScramLoginModule required;`,
      'scram-sha-512.sasl.jaas.config': `${JAAS}.scram.ScramLoginModule required;`,
      'oauthbearer.sasl.jaas.config': `${JAAS}.oauthbearer.OAuthBearerLoginModule required unsecuredLoginStringClaim_sub="node";`,
    },
  },
} as const;

export type SecuredListener = keyof typeof LISTENERS;

export interface SecuredNode {
  addressOf(listener: SecuredListener): string;
  stop(): Promise<void>;
}

/** PEM in one line of a properties file. */
const pem = (file: string): string =>
  fs.readFileSync(certificatePath(file), 'utf8').trim().replaceAll('\n', String.raw`\n`);

function listenerKeys(): Record<string, string> {
  const keys: Record<string, string> = {};
  for (const [name, listener] of Object.entries(LISTENERS)) {
    const store = {
      'ssl.keystore.type': 'PEM',
      'ssl.keystore.key': pem(`${listener.owner}.key`),
      'ssl.keystore.certificate.chain': pem(`${listener.owner}.pem`),
    };
    for (const [suffix, value] of Object.entries({ ...store, ...listener.keys })) {
      keys[`listener.name.${name.toLowerCase()}.${suffix}`] = value;
    }
  }
  return keys;
}

async function makeSecuredHome(): Promise<{ home: Home; ports: ReadonlyMap<string, number> }> {
  const ports = new Map<string, number>();
  for (const name of [...Object.keys(LISTENERS), 'OWN', 'CONTROLLER']) ports.set(name, await freePort());
  const protocols = Object.entries(LISTENERS).map(([name, { protocol }]) => `${name}:${protocol}`);
  const home = await makeHome({
    listeners: [...ports].map(([name, port]) => `${name}://127.0.0.1:${port}`).join(),
    'listener.security.protocol.map': [...protocols, 'OWN:PLAINTEXT', 'CONTROLLER:PLAINTEXT'].join(),
    'inter.broker.listener.name': 'OWN',
    'controller.quorum.bootstrap.servers': `127.0.0.1:${ports.get('CONTROLLER')}`,
    'sasl.enabled.mechanisms': MECHANISMS.join(),
    'ssl.principal.mapping.rules': 'RULE:^CN=(.*?),.*$/$1/,DEFAULT',
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'super.users': 'User:ANONYMOUS;User:alice',
    ...listenerKeys(),
  });
  return { home, ports };
}

export async function startSecuredNode(): Promise<SecuredNode> {
  const { home, ports } = await makeSecuredHome();
  const own = `127.0.0.1:${ports.get('OWN')}`;
  let node: RunningNode | undefined;
  const stop = async (): Promise<void> => {
    await node?.stop();
    home.remove();
  };
  try {
    node = await startNode({ ...home, bootstrap: own });
    await prepare(own);
  } catch (error) {
    await stop();
    throw error;
  }
  return { addressOf: (listener) => `127.0.0.1:${ports.get(listener)}`, stop };
}

async function prepare(own: string): Promise<void> {
  const connection = await RawConnection.open(own);
  const topic = { name: TOPIC, numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] };
  await connection.send(createTopicsRequest, createTopicsResponse, 7, { topics: [topic], timeoutMs: 30_000 });
  const right = { principal: 'User:bob', host: '*', operation: Operation.READ, permissionType: Permission.ALLOW };
  const creations = [{ resourceType: ResourceType.TOPIC, resourceName: TOPIC, ...right }];
  await connection.send(createAclsRequest, createAclsResponse, 3, { creations });
  // Neither engine takes two mechanisms of a user in one request.
  for (const [mechanism, hash, size] of [
    [1, 'sha256', 32],
    [2, 'sha512', 64],
  ] as const) {
    const [salt, iterations] = [Buffer.from('salt of alice'), 4096];
    const saltedPassword = pbkdf2Sync(PASSWORD, salt, iterations, size, hash);
    const upsertions = [{ name: 'alice', mechanism, iterations, salt, saltedPassword }];
    await connection.send(scramRequest, scramResponse, 0, { deletions: [], upsertions });
  }
  // The first FindCoordinator request waits for the offsets topic to be created.
  const group = { key: 'any', keyType: 0 };
  while ((await connection.send(findCoordinatorRequest, findCoordinatorResponse, 2, group)).errorCode !== 0) {
    await setTimeout(50);
  }
  connection.close();
}
