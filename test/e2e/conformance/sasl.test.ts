/**
 * Authenticates librdkafka (kcat), kafkajs and Kafka's tools with each mechanism, with valid and invalid credentials.
 * KTS_TEST_TARGET=kafka runs them against Apache Kafka.
 */
import { spawn } from 'node:child_process';
import fs from 'node:fs';
import path from 'node:path';
import kafkajs from 'kafkajs';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { freePort } from '../../support/free-port.ts';
import { type Home, makeHome, type RunningNode, startNode } from './support/node.ts';
import { HAS_KCAT, KAFKA_JARS, kafka, kcatOk } from './support/tools.ts';

const { Kafka, logLevel } = kafkajs;
const MODULES = 'org.apache.kafka.common.security';
const SCRAM = `${MODULES}.scram.ScramLoginModule required`;

let home: Home;
let node: RunningNode;
let users: string;

beforeAll(async () => {
  if (KAFKA_JARS === undefined) return;
  const port = await freePort();
  users = `127.0.0.1:${port}`;
  const listener = 'listener.name.users';
  home = await makeHome({
    'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,USERS:SASL_PLAINTEXT',
    'inter.broker.listener.name': 'PLAINTEXT',
    'sasl.enabled.mechanisms': 'PLAIN,SCRAM-SHA-256,SCRAM-SHA-512,OAUTHBEARER',
    [`${listener}.plain.sasl.jaas.config`]: `${MODULES}.plain.PlainLoginModule required user_alice="secret, 1";`,
    [`${listener}.scram-sha-256.sasl.jaas.config`]: `${SCRAM};`,
    [`${listener}.scram-sha-512.sasl.jaas.config`]: `${SCRAM};`,
    [`${listener}.oauthbearer.sasl.jaas.config`]: `${MODULES}.oauthbearer.OAuthBearerLoginModule required unsecuredLoginStringClaim_sub="node";`,
  });
  const text = fs.readFileSync(home.properties, 'utf8');
  fs.writeFileSync(home.properties, text.replace(/^listeners=.*$/m, `$&,USERS://${users}`));
  node = await startNode(home);
  const client = new Kafka({ brokers: [home.bootstrap], logLevel: logLevel.NOTHING }).admin();
  await client.connect();
  await client.createTopics({ topics: [{ topic: 'seen', numPartitions: 1 }] });
  await client.disconnect();
  for (const mechanism of ['SCRAM-SHA-256', 'SCRAM-SHA-512']) {
    const change = ['--alter', '--entity-type', 'users', '--entity-name', 'alice'];
    const password = ['--add-config', `${mechanism}=[password=secret, 1]`];
    const run = await kafka('configs', ['--bootstrap-server', home.bootstrap, ...change, ...password]);
    expect(run.stdout + run.stderr).toBe('Completed updating config for user alice.\n');
  }
});

afterAll(async () => {
  await node?.stop();
  home?.remove();
});

const MECHANISMS = ['PLAIN', 'SCRAM-SHA-256', 'SCRAM-SHA-512'] as const;

describe.skipIf(KAFKA_JARS === undefined)('users of', () => {
  describe.skipIf(!HAS_KCAT)('librdkafka', () => {
    const withPassword = (mechanism: string, password: string) => [
      ...['-b', users, '-L', '-X', 'security.protocol=sasl_plaintext', '-X', `sasl.mechanisms=${mechanism}`],
      ...['-X', 'sasl.username=alice', '-X', `sasl.password=${password}`],
    ];

    /**
     * kcat retries a wrong password until its timeout, so this returns its output as soon as it reports the failure.
     */
    function refused(args: readonly string[]): Promise<string> {
      const child = spawn('kcat', [...args, '-m', '60'], { stdio: ['ignore', 'pipe', 'pipe'] });
      let printed = '';
      for (const stream of [child.stdout, child.stderr]) {
        stream.on('data', (bytes: Buffer) => {
          printed += bytes.toString();
          if (/Authentication failed|authentication failure/i.test(printed)) child.kill('SIGKILL');
        });
      }
      return new Promise((resolve) => child.on('close', () => resolve(printed)));
    }

    it.each(MECHANISMS)('log in with %s, and not with a wrong password', async (mechanism) => {
      expect(await kcatOk(withPassword(mechanism, 'secret, 1'))).toContain('topic "seen" with 1 partitions');
      const printed = await refused(withPassword(mechanism, 'secret'));
      expect(printed).toMatch(/Authentication failed|authentication failure/i);
      expect(printed).not.toContain('topic "seen"');
    });

    it('log in with a token', async () => {
      const token = ['-X', 'enable.sasl.oauthbearer.unsecure.jwt=true', '-X', 'sasl.oauthbearer.config=principal=bob'];
      const protocol = ['-X', 'security.protocol=sasl_plaintext', '-X', 'sasl.mechanisms=OAUTHBEARER'];
      expect(await kcatOk(['-b', users, '-L', ...protocol, ...token])).toContain('topic "seen" with 1 partitions');
    });
  });

  describe('kafkajs', () => {
    const administrator = (mechanism: string, password: string) => {
      const sasl = { mechanism: mechanism.toLowerCase() as 'plain', username: 'alice', password };
      const patience = { connectionTimeout: 30_000, authenticationTimeout: 30_000, retry: { retries: 0 } };
      return new Kafka({ brokers: [users], sasl, ssl: false, logLevel: logLevel.NOTHING, ...patience }).admin();
    };

    it.each(MECHANISMS)('log in with %s, and not with a wrong password', async (mechanism) => {
      const admin = administrator(mechanism, 'secret, 1');
      await admin.connect();
      expect(await admin.listTopics()).toContain('seen');
      await admin.disconnect();
      await expect(administrator(mechanism, 'secret').connect()).rejects.toThrow(/authentication failed/i);
    });
  });

  describe('Kafka’s tools', () => {
    const listTopics = async (mechanism: string, module: string) => {
      const file = path.join(path.dirname(home.properties), `${mechanism}.properties`);
      const keys = ['security.protocol=SASL_PLAINTEXT', `sasl.mechanism=${mechanism}`, `sasl.jaas.config=${module};`];
      fs.writeFileSync(file, `${keys.join('\n')}\n`);
      return kafka('topics', ['--bootstrap-server', users, '--command-config', file, '--list']);
    };

    it('authenticate with a password and a token, and report denials', async () => {
      const [right, wrong, token] = await Promise.all([
        listTopics('SCRAM-SHA-256', `${SCRAM} username="alice" password="secret, 1"`),
        listTopics('SCRAM-SHA-512', `${SCRAM} username="nobody" password="x"`),
        listTopics(
          'OAUTHBEARER',
          `${MODULES}.oauthbearer.OAuthBearerLoginModule required unsecuredLoginStringClaim_sub="bob"`,
        ),
      ]);
      expect(right.stdout).toContain('seen');
      expect(token.stdout).toContain('seen');
      expect(wrong.code).toBe(1);
      expect(wrong.stdout + wrong.stderr).toContain('due to invalid credentials with SASL mechanism SCRAM-SHA-512');
    });
  });
});
