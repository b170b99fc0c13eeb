/** Sends the same valid and invalid SASL exchanges to kts and Apache Kafka, and expects identical responses. */
import fs from 'node:fs';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { metadataRequest, metadataResponse } from '../../../src/protocol/messages/metadata.ts';
import { saslAuthenticateRequest, saslAuthenticateResponse } from '../../../src/protocol/messages/sasl-authenticate.ts';
import { saslHandshakeRequest, saslHandshakeResponse } from '../../../src/protocol/messages/sasl-handshake.ts';
import { freePort } from '../../support/free-port.ts';
import { RawConnection } from '../../support/raw-connection.ts';
import { type Engine, type Home, makeHome, type RunningNode, startNode } from './support/node.ts';
import { KAFKA_JARS } from './support/tools.ts';

const ENGINES: readonly Engine[] = ['kts', 'kafka'];
const MODULES = 'org.apache.kafka.common.security';
const started: { home: Home; node: RunningNode; users: string }[] = [];

async function start(engine: Engine): Promise<void> {
  const users = `127.0.0.1:${await freePort()}`;
  const listener = 'listener.name.users';
  const keys = {
    'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,USERS:SASL_PLAINTEXT',
    'inter.broker.listener.name': 'PLAINTEXT',
    'sasl.enabled.mechanisms': 'PLAIN,SCRAM-SHA-256',
    [`${listener}.plain.sasl.jaas.config`]: `${MODULES}.plain.PlainLoginModule required user_alice="a" user_bob="b";`,
    [`${listener}.plain.connections.max.reauth.ms`]: '60000',
    [`${listener}.scram-sha-256.sasl.jaas.config`]: `${MODULES}.scram.ScramLoginModule required;`,
  };
  const home = await makeHome(keys, engine);
  const text = fs.readFileSync(home.properties, 'utf8');
  fs.writeFileSync(home.properties, text.replace(/^listeners=.*$/m, `$&,USERS://${users}`));
  started.push({ home, node: await startNode(home, engine), users });
  // Kafka accepts connections shortly before it lists itself as a broker.
  await vi.waitUntil(async () => (await answers(home.bootstrap, [['metadata']]))[0] === 1, { timeout: 60_000 });
}

beforeAll(async () => {
  if (KAFKA_JARS !== undefined) for (const engine of ENGINES) await start(engine);
});

afterAll(async () => {
  for (const { home, node } of started) {
    await node.stop();
    home.remove();
  }
});

/** A step is the name of a mechanism for a handshake, a message, or a request for metadata. */
type Step = readonly ['handshake' | 'message', string] | readonly ['metadata'];

async function answer(connection: RawConnection, [kind, text = '']: Step): Promise<unknown> {
  if (kind === 'handshake') {
    return connection.send(saslHandshakeRequest, saslHandshakeResponse, 1, { mechanism: text });
  }
  if (kind === 'message') {
    return connection.send(saslAuthenticateRequest, saslAuthenticateResponse, 2, { authBytes: Buffer.from(text) });
  }
  const request = { topics: [], allowAutoTopicCreation: false };
  return (await connection.send(metadataRequest, metadataResponse, 12, request)).brokers.length;
}

async function answers(address: string, steps: readonly Step[]): Promise<unknown[]> {
  const connection = await RawConnection.open(address);
  const all: unknown[] = [];
  for (const step of steps) all.push(await answer(connection, step).catch(({ message }: Error) => message));
  connection.close();
  return all;
}

const PLAIN: Step = ['handshake', 'PLAIN'];
const ALICE: Step = ['message', '\0alice\0a'];

describe.skipIf(KAFKA_JARS === undefined)('an authentication', () => {
  it.each<[string, readonly Step[]]>([
    ['with a password', [PLAIN, ALICE, ['metadata']]],
    ['with a wrong one', [PLAIN, ['message', '\0alice\0b']]],
    ['of nobody', [PLAIN, ['message', '\0nobody\0b']]],
    ['without a name', [PLAIN, ['message', '\0\0b']]],
    ['in two parts', [PLAIN, ['message', 'alice\0b']]],
    ['for another user', [PLAIN, ['message', 'bob\0alice\0a']]],
    ['with another mechanism', [['handshake', 'GSSAPI']]],
    ['without a handshake', [ALICE]],
    ['that never came', [['metadata']]],
    ['with two handshakes', [PLAIN, PLAIN]],
    ['with a request in between', [PLAIN, ['metadata'], ALICE]],
    [
      'of SCRAM that is none',
      [
        ['handshake', 'SCRAM-SHA-256'],
        ['message', 'hello'],
      ],
    ],
    ['that is repeated', [PLAIN, ALICE, PLAIN, ALICE, ['metadata']]],
    ['that is repeated by another user', [PLAIN, ALICE, PLAIN, ['message', '\0bob\0b']]],
    ['that is repeated with another mechanism', [PLAIN, ALICE, ['handshake', 'SCRAM-SHA-256'], ['message', 'x']]],
  ])('%s gets the same response as from Kafka', async (_what, steps) => {
    const [ours, theirs] = await Promise.all(started.map(({ users }) => answers(users, steps)));
    expect(ours).toHaveLength(steps.length);
    expect(ours).toEqual(theirs);
  });
});
