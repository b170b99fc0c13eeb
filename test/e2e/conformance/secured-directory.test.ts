/**
 * Java and librdkafka use certificates from kts, and a delegation token from one engine works on the other after it
 * opens the same directory.
 */
import fs from 'node:fs';
import path from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { freePort } from '../../support/free-port.ts';
import { type Engine, type Home, kts, makeHome, startNode } from './support/node.ts';
import { HAS_KCAT, KAFKA_JARS, kafkaOk, kcatOk } from './support/tools.ts';

const PLAIN = 'org.apache.kafka.common.security.plain.PlainLoginModule required';
const SCRAM = 'org.apache.kafka.common.security.scram.ScramLoginModule required';

describe.skipIf(KAFKA_JARS === undefined)('a node with TLS, users and tokens', () => {
  let home: Home;
  let folder: string;
  let users: string;

  beforeAll(async () => {
    home = await makeHome();
    folder = path.dirname(home.properties);
    users = `localhost:${await freePort()}`;
    const made = await kts([
      'certificates',
      'create',
      path.join(folder, 'tls'),
      '--host',
      'localhost',
      '--user',
      'alice',
    ]);
    expect(made).toMatchObject({ code: 0, stderr: '' });
    const stores = fs.readFileSync(path.join(folder, 'tls/localhost/server.properties'), 'utf8');
    const lines = [
      `listeners=PLAINTEXT://${home.bootstrap},USERS://${users},CONTROLLER://${home.controller}`,
      'listener.security.protocol.map=PLAINTEXT:PLAINTEXT,USERS:SASL_SSL,CONTROLLER:PLAINTEXT',
      'sasl.enabled.mechanisms=PLAIN,SCRAM-SHA-512',
      `listener.name.users.plain.sasl.jaas.config=${PLAIN} user_alice="of-alice";`,
      `listener.name.users.scram-sha-512.sasl.jaas.config=${SCRAM};`,
      'delegation.token.secret.key=of-all-nodes',
    ];
    fs.appendFileSync(home.properties, `${stores}${lines.join('\n')}\n`);
  });

  afterAll(() => home?.remove());

  function clientFile(mechanism: string, jaas: string): string {
    const file = path.join(folder, 'client.properties');
    const stores = fs.readFileSync(path.join(folder, 'tls/alice/client.properties'), 'utf8');
    const lines = ['security.protocol=SASL_SSL', `sasl.mechanism=${mechanism}`, `sasl.jaas.config=${jaas}`];
    fs.writeFileSync(file, `${stores}${lines.join('\n')}\n`);
    return file;
  }

  const run = (tool: string, client: string, ...args: string[]) =>
    kafkaOk(tool, ['--bootstrap-server', users, '--command-config', client, ...args]);

  async function newToken(): Promise<readonly string[]> {
    const alice = clientFile('PLAIN', `${PLAIN} username="alice" password="of-alice";`);
    const tool = 'org.apache.kafka.tools.DelegationTokenCommand';
    const told = await run(tool, alice, '--create', '--max-life-time-period', '-1');
    const [id = '', hmac = ''] =
      told
        .split('\n')
        .find((line) => line.includes('User:alice'))
        ?.split(/ +/) ?? [];
    return [id, hmac];
  }

  async function on<T>(engine: Engine, body: () => Promise<T>): Promise<T> {
    const node = await startNode(home, engine);
    try {
      return await body();
    } finally {
      await node.stop();
    }
  }

  const topicsWith = ([id, hmac]: readonly string[]) =>
    run(
      'topics',
      clientFile('SCRAM-SHA-512', `${SCRAM} username="${id}" password="${hmac}" tokenauth="true";`),
      '--list',
    );

  it('behaves the same with either engine and keeps its tokens', async () => {
    const first = await on('kts', async () => {
      const token = await newToken();
      await run(
        'topics',
        clientFile('PLAIN', `${PLAIN} username="alice" password="of-alice";`),
        '--create',
        '--topic',
        't',
      );
      expect(await topicsWith(token)).toBe('t\n');
      if (HAS_KCAT) {
        const settings = ['security.protocol=sasl_ssl', 'sasl.mechanism=PLAIN', 'sasl.username=alice'];
        const ca = `ssl.ca.location=${path.join(folder, 'tls/alice/authority.pem')}`;
        const options = [...settings, 'sasl.password=of-alice', ca].flatMap((setting) => ['-X', setting]);
        expect(await kcatOk(['-b', users, '-L', ...options])).toContain('topic "t"');
      }
      return token;
    });
    const second = await on('kafka', async () => {
      expect(await topicsWith(first)).toBe('t\n');
      return newToken();
    });
    await on('kts', async () => {
      expect(await topicsWith(second)).toBe('t\n');
    });
  });
});
