/** What commands print when a node with TLS and SASL rejects them: the cause and a hint, but no secret. */
import fs from 'node:fs';
import path from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { Home } from '../../server/node-harness.ts';
import { certificatePath, PASSWORD } from '../../support/certificates/certificates.ts';
import { runTool } from '../../support/run-tool.ts';

const PLAIN = 'org.apache.kafka.common.security.plain.PlainLoginModule required';
const TRUST = { 'ssl.truststore.location': certificatePath('trust.jks'), 'ssl.truststore.password': PASSWORD };
const user = (password: string) => ({
  'security.protocol': 'SASL_SSL',
  'sasl.mechanism': 'PLAIN',
  'sasl.jaas.config': `${PLAIN} username="alice" password="${password}";`,
});

let home: Home;
const addresses = new Map<string, string>();

beforeAll(async () => {
  home = new Home({
    properties: {
      listeners: 'PLAINTEXT://127.0.0.1:0,USERS://127.0.0.1:0,CONTROLLER://127.0.0.1:0',
      'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,USERS:SASL_SSL,CONTROLLER:PLAINTEXT',
      'inter.broker.listener.name': 'PLAINTEXT',
      'sasl.enabled.mechanisms': 'PLAIN',
      'listener.name.users.plain.sasl.jaas.config': `${PLAIN} user_alice="alice-secret";`,
      'connection.failed.authentication.delay.ms': '0',
      'ssl.keystore.location': certificatePath('node.jks'),
      'ssl.keystore.password': PASSWORD,
    },
  });
  const { node } = await home.start();
  for (const { name, port } of node.listeners) addresses.set(name, `127.0.0.1:${port}`);
});
afterAll(() => home.remove());

async function list(listener: string, properties: Record<string, string>, mode: 'default' | 'strict' = 'default') {
  const file = path.join(home.root, 'client.properties');
  fs.writeFileSync(
    file,
    Object.entries(properties)
      .map(([key, value]) => `${key}=${value}\n`)
      .join(''),
  );
  const address = addresses.get(listener) ?? '';
  const run = await runTool(['topics', '--bootstrap-server', address, '--command-config', file, '--list'], { mode });
  const text = `${run.stdout}${run.stderr}`;
  expect(text).not.toMatch(new RegExp(`alice-secret|bob-secret|${PASSWORD}`));
  // A busy machine may respond late, which causes a warning.
  const late = /^kts: ADDRESS (?:cannot be reached: no response for .*|is reachable again)\n/gm;
  return { exitCode: run.exitCode, text: text.replaceAll(address, 'ADDRESS').replace(late, '') };
}

it('nothing, with the correct password and CA', async () => {
  expect(await list('USERS', { ...user('alice-secret'), ...TRUST })).toEqual({ exitCode: 0, text: '\n' });
});

it.each([
  [
    'a wrong password',
    'USERS',
    { ...user('bob-secret'), ...TRUST },
    4,
    'Authentication failed: Invalid username or password',
  ],
  [
    'an unknown authority',
    'USERS',
    user('alice-secret'),
    4,
    'certificate was issued by a CA that this client does not trust',
  ],
  ['no TLS', 'USERS', { ...user('alice-secret'), 'security.protocol': 'SASL_PLAINTEXT' }, 5, 'it speaks TLS'],
  ['no user', 'USERS', { 'security.protocol': 'SSL', ...TRUST }, 5, 'it requires SASL (PLAIN)'],
  ['TLS on a plain listener', 'PLAINTEXT', { 'security.protocol': 'SSL', ...TRUST }, 5, 'it does not use TLS'],
  [
    'a user on a plain listener',
    'PLAINTEXT',
    { ...user('alice-secret'), 'security.protocol': 'SASL_PLAINTEXT' },
    4,
    'this listener does not use SASL',
  ],
])('the cause, with %s', async (_, listener, properties, exitCode, reason) => {
  const run = await list(listener, properties);
  expect(run).toMatchObject({ exitCode, text: expect.stringContaining(reason) });
});

it("Kafka's message in strict mode", async () => {
  const failed = 'Error while executing topic command : ';
  expect((await list('USERS', { ...user('bob-secret'), ...TRUST }, 'strict')).text).toBe(
    `${failed}Authentication failed: Invalid username or password\n`,
  );
  expect((await list('USERS', user('alice-secret'), 'strict')).text).toBe(`${failed}SSL handshake failed\n`);
});
