/** A node that checks passwords from the properties file, the JAAS file and the metadata. */
import fs from 'node:fs';
import path from 'node:path';
import { afterEach, expect, it, vi } from 'vitest';
import {
  createDelegationTokenRequest,
  createDelegationTokenResponse,
} from '../../src/protocol/messages/create-delegation-token.ts';
import {
  expireDelegationTokenRequest,
  expireDelegationTokenResponse,
} from '../../src/protocol/messages/expire-delegation-token.ts';
import { metadataRequest, metadataResponse } from '../../src/protocol/messages/metadata.ts';
import { saslAuthenticateRequest, saslAuthenticateResponse } from '../../src/protocol/messages/sasl-authenticate.ts';
import { saslHandshakeRequest, saslHandshakeResponse } from '../../src/protocol/messages/sasl-handshake.ts';
import { nodeRuntime } from '../../src/runtime/node/node-runtime.ts';
import { ScramClient } from '../../src/security/sasl/scram-client.ts';
import { SHA_256 } from '../security/sasl/support.ts';
import type { RawConnection } from '../support/raw-connection.ts';
import { Home, type TestNode } from './node-harness.ts';

// The first start loads all of a node's code, which is slow on a busy machine.
vi.setConfig({ testTimeout: 60_000 });

let home: Home;
afterEach(() => home.remove());

const PLAIN = 'org.apache.kafka.common.security.plain.PlainLoginModule required';
const properties = {
  listeners: 'PLAINTEXT://127.0.0.1:0,USERS://127.0.0.1:0,CONTROLLER://127.0.0.1:0',
  'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,USERS:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT',
  'inter.broker.listener.name': 'PLAINTEXT',
  'sasl.enabled.mechanisms': 'PLAIN,SCRAM-SHA-256',
  'connection.failed.authentication.delay.ms': '0',
};

const connect = (node: TestNode) => node.connect(node.node.listeners.find(({ name }) => name === 'USERS')?.port);

async function handshake(connection: RawConnection, mechanism: string): Promise<(message: string) => Promise<string>> {
  await connection.send(saslHandshakeRequest, saslHandshakeResponse, 1, { mechanism });
  return async (message) => {
    const request = { authBytes: Buffer.from(message) };
    const response = await connection.send(saslAuthenticateRequest, saslAuthenticateResponse, 2, request);
    return response.errorMessage || response.authBytes.toString();
  };
}

const topics = async (connection: RawConnection) =>
  (await connection.send(metadataRequest, metadataResponse, 12, { topics: [], allowAutoTopicCreation: false })).brokers;

it('serves only authenticated clients', async () => {
  home = new Home({ properties });
  const file = path.join(home.root, 'jaas.conf');
  fs.writeFileSync(file, `KafkaServer { ${PLAIN} user_alice="secret"; };`);
  const node = await home.start({}, nodeRuntime.files, new Map([['java.security.auth.login.config', file]]));
  const alice = await connect(node);
  expect(await (await handshake(alice, 'PLAIN'))('\0alice\0secret')).toBe('');
  expect(await topics(alice)).toHaveLength(1);
  const wrong = await connect(node);
  expect(await (await handshake(wrong, 'PLAIN'))('\0alice\0wrong')).toBe(
    'Authentication failed: Invalid username or password',
  );
  await wrong.closed;
  await expect(topics(await connect(node))).rejects.toThrow('the connection was lost');
  const stranger = new ScramClient({ mechanism: SHA_256, username: 'x', password: 'y', random: nodeRuntime.random });
  const say = await handshake(await connect(node), 'SCRAM-SHA-256');
  expect(await say(await stranger.final(await say(stranger.first)))).toMatch(/due to invalid credentials/);
  expect(node.lines.join('\n')).not.toMatch(/secret|wrong/);
});

it('accepts a delegation token until it expires, but not for creating other tokens', async () => {
  home = new Home({ properties });
  const alice = `${PLAIN} user_alice="secret";`;
  const node = await home.start({
    'delegation.token.secret.key': 'key of tokens',
    'listener.name.users.plain.sasl.jaas.config': alice,
  });
  const owner = await connect(node);
  await (await handshake(owner, 'PLAIN'))('\0alice\0secret');
  const create = (connection: RawConnection) => {
    const wanted = { ownerPrincipalType: null, ownerPrincipalName: null, renewers: [], maxLifetimeMs: -1 };
    return connection.send(createDelegationTokenRequest, createDelegationTokenResponse, 3, wanted);
  };
  const { hmac, ...token } = await create(owner);
  expect(token).toMatchObject({ errorCode: 0, principalName: 'alice', tokenRequesterPrincipalName: 'alice' });

  const logIn = async (password: string) => {
    const account = { username: token.tokenId, password, isToken: true };
    const client = new ScramClient({ ...account, mechanism: SHA_256, random: nodeRuntime.random });
    const connection = await connect(node);
    const say = await handshake(connection, 'SCRAM-SHA-256');
    return { connection, answer: await say(await client.final(await say(client.first))) };
  };
  const program = await logIn(hmac.toString('base64'));
  expect(program.answer).toMatch(/^v=/);
  expect(await topics(program.connection)).toHaveLength(1);
  const NOT_ALLOWED = 64;
  expect(await create(program.connection)).toMatchObject({ errorCode: NOT_ALLOWED, principalName: 'alice' });
  expect((await logIn('another')).answer).toMatch(/due to invalid credentials/);

  const now = { hmac, expiryTimePeriodMs: -1 };
  expect(await owner.send(expireDelegationTokenRequest, expireDelegationTokenResponse, 2, now)).toMatchObject({
    errorCode: 0,
  });
  expect((await logIn(hmac.toString('base64'))).answer).toMatch(/due to invalid credentials/);
  expect(node.lines.join('\n')).not.toMatch(/secret|key of tokens/);
});
