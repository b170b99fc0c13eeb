/**
 * Runs a node with TLS and every SASL mechanism, with valid and invalid credentials. No secret may appear in the output
 * of the node, the commands or the library, in the process list, or in a file that other users can read.
 */
import { once } from 'node:events';
import fs from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import process from 'node:process';
import { inspect } from 'node:util';
import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import { AuthenticationError, connect } from '../../../src/entry/client.ts';
import { ownProcesses } from '../../../src/runtime/node/node-children.ts';
import { leakFinder } from '../../support/leaks.ts';
import { SecuredRun } from './support/secured-run.ts';

const REFUSED = 4;

let run: SecuredRun;
let leaksIn: (text: string) => string[];

beforeAll(async () => {
  run = new SecuredRun();
  await run.makeCertificates();
  const password = run.secret('the password of the administrator');
  await run.start(password);
  const admin = run.withPassword('PLAIN', 'admin', password);
  await run.kts(['ready', '--timeout', '120s'], { as: admin });
  await configure(admin);
  await logIn(password);
  await useToken(admin);
  await lookAtFiles();
  leaksIn = leakFinder(run.secrets);
}, 180_000);

afterAll(async () => {
  if (run.pid > 0 && run.isRunning) process.kill(run.pid);
  await vi.waitFor(() => expect(run.isRunning).toBe(false), { timeout: 30_000, interval: 20 });
  fs.rmSync(run.home, { recursive: true, force: true });
});

/** Creates users and configs with secrets, and describes them. */
async function configure(admin: string): Promise<void> {
  const alter = async (...words: string[]) => {
    expect(await run.kts(['configs', '--alter', ...words], { as: admin })).toMatchObject({ exitCode: 0 });
  };
  await alter('--broker-logger', '1', '--add-config', 'root=TRACE');
  const bob = run.secret('the password of bob');
  await alter('--user', 'bob', '--add-config', `SCRAM-SHA-512=[iterations=4096,password=${bob}]`);
  await alter(
    '--broker',
    '1',
    '--add-config',
    `listener.name.other.ssl.keystore.password=${run.secret('the password of a broker')}`,
  );
  for (const mode of ['default', 'strict'] as const) {
    for (const whose of [
      ['--entity-type', 'users'],
      ['--entity-type', 'brokers', '--entity-name', '1', '--all'],
    ]) {
      await run.kts(['configs', '--describe', ...whose], { as: admin, mode });
    }
  }
  await run.kts(['configs', '--describe', '--broker', '1', '--all', '--output', 'json'], { as: admin });
}

/** Authenticates a command with each mechanism, once successfully and once not. */
async function logIn(adminPassword: string): Promise<void> {
  const known = (name: string) => run.secrets.find((one) => one.name === name)?.value ?? '';
  const wrong = run.secret('a wrong password');
  const right = [
    run.withPassword('SCRAM-SHA-256', 'alice', known('the first password of alice')),
    run.withPassword('SCRAM-SHA-512', 'bob', known('the password of bob')),
    run.withToken(run.token('a valid token', 1)),
  ];
  for (const as of right) {
    // A broker learns of a user shortly after the controller.
    await vi.waitFor(async () => expect((await run.kts(['topics', '--list'], { as })).exitCode).toBe(0), 30_000);
  }
  const refused = [
    run.withPassword('PLAIN', 'admin', wrong),
    run.withPassword('SCRAM-SHA-256', 'alice', wrong),
    run.withPassword('SCRAM-SHA-512', 'nobody', wrong),
    run.withToken(run.token('an expired token', -1)),
  ];
  for (const as of refused) {
    for (const mode of ['default', 'strict'] as const) {
      expect((await run.kts(['topics', '--list'], { as, mode })).exitCode).toBe(mode === 'default' ? REFUSED : 1);
    }
  }
  await failBeforeLogIn();
  await logInFromProgram(adminPassword, wrong);
}

/** Fails before authentication: an identity provider rejects the client, and a store has another password. */
async function failBeforeLogIn(): Promise<void> {
  const provider = createServer((_, answer) => answer.writeHead(401).end('{"error":"invalid_client"}'));
  await once(provider.listen(0, '127.0.0.1'), 'listening');
  const url = `http://127.0.0.1:${(provider.address() as AddressInfo).port}/token`;
  const credentials = 'sasl.oauthbearer.client.credentials.client';
  const keys = { [`${credentials}.id`]: 'kts', [`${credentials}.secret`]: run.secret('the secret of a client') };
  const unknown = await run.kts(['topics', '--list'], { as: run.withToken(url, keys) });
  expect(unknown).toMatchObject({ exitCode: REFUSED, stderr: expect.stringContaining('invalid_client') });
  provider.close();
  const closed = run.withPassword('PLAIN', 'admin', run.secret('the password for no store'));
  // The last line with a given key wins.
  fs.appendFileSync(closed, `ssl.truststore.password=${run.secret('the password of no store')}\n`);
  expect((await run.kts(['topics', '--list'], { as: closed })).stderr).toContain('truststore');
}

/** Collects what a program would log about the client and its errors. */
async function logInFromProgram(password: string, wrong: string): Promise<void> {
  const tls = { ca: fs.readFileSync(run.path('tls/alice/authority.pem'), 'utf8') };
  const lines: string[] = [];
  const say = (...words: unknown[]) => lines.push(inspect(words));
  const logger = { debug: say, info: say, warn: say, error: say };
  for (const [mechanism, tried] of [
    ['plain', password],
    ['plain', wrong],
    ['scram-sha-256', wrong],
  ] as const) {
    const sasl = { mechanism, username: 'admin', password: tried };
    const client = connect({ bootstrapServers: run.address, tls, sasl, logger });
    const error = await client.listTopics().catch((refusal: unknown) => refusal);
    expect(error instanceof AuthenticationError).toBe(tried === wrong);
    const shown = [client, client.admin, error].map((one) =>
      inspect(one, { depth: 12, showHidden: true, getters: true }),
    );
    run.heard(`connect() with ${mechanism}`, { stdout: shown.join('\n'), stderr: lines.join('\n') });
    await client.close();
  }
}

/** A delegation token is shown only to the user who creates it. */
async function useToken(admin: string): Promise<void> {
  const made = await run.kts(['delegation-tokens', '--create', '--output', 'json'], { as: admin });
  run.said.pop();
  const [{ tokenId, hmac }] = JSON.parse(made.stdout);
  run.secret('a delegation token', hmac);
  for (const password of [hmac, run.secret('a wrong delegation token', Buffer.from(tokenId).toString('base64'))]) {
    const as = run.withPassword('SCRAM-SHA-256', tokenId, password, ' tokenauth="true"');
    const wanted = password === hmac ? 0 : REFUSED;
    await vi.waitFor(async () => expect((await run.kts(['topics', '--list'], { as })).exitCode).toBe(wanted), 30_000);
  }
  for (const action of ['renew', 'expire']) {
    expect((await run.kts(['delegation-tokens', `--${action}`, '--hmac', hmac], { as: admin })).exitCode).toBe(0);
  }
}

/** Runs commands that read files with secrets, both valid and malformed. */
async function lookAtFiles(): Promise<void> {
  await run.kts(['server-start', run.path('server.properties'), '--show-config']);
  const folder = run.path('config/kts');
  fs.mkdirSync(folder, { recursive: true });
  const config = JSON.stringify({ 'sasl.password': run.secret('the password of a profile') });
  const write = (text: string) => fs.writeFileSync(`${folder}/config.json`, text, { mode: 0o600 });
  write(`{ "profiles": { "one": { "clientConfig": ${config.replace(/"(?=})/, '').replace(':"', ':')} } } }`);
  expect((await run.kts(['profile', 'list'])).exitCode).toBe(2);
  write(`{ "profiles": { "one": { "clientConfig": ${config} } } }`);
  expect((await run.kts(['profile', 'set', 'two', '--topic', 'orders'])).exitCode).toBe(0);
  expect((await run.kts(['profile', 'list', '--output', 'json'])).exitCode).toBe(0);
}

it('detects a planted secret', () => {
  const [{ value } = { value: '' }] = run.secrets.slice(-1);
  for (const text of [value, Buffer.from(`\0admin\0${value}`).toString('base64'), encodeURIComponent(`${value} `)]) {
    expect(leaksIn(`… ${text} …`)).toEqual(['the password of a profile']);
  }
  expect(run.secrets.length).toBeGreaterThan(14);
});

it('commands and programs print no secret', () => {
  expect(run.said.length).toBeGreaterThan(20);
  expect(run.said.flatMap(([what, text]) => leaksIn(text).map((name) => `${what}: ${name}`))).toEqual([]);
});

it("the node's log has no secret at any log level", () => {
  const logs = fs.readdirSync(run.path('logs'));
  const written = logs.map((name) => fs.readFileSync(run.path('logs', name)));
  const text = Buffer.concat([...written, ...run.printed]).toString();
  expect(text).toMatch(/ DEBUG /);
  expect(text).toMatch(/Failed authentication/);
  expect(leaksIn(text)).toEqual([]);
});

it('the process list has no secret', () => {
  const node = ownProcesses().find(({ pid }) => pid === run.pid);
  expect(node?.words.join(' ')).toContain(run.path('server.properties'));
  expect(leaksIn(node?.words.join('\n') ?? '')).toEqual([]);
});

it('files that other users can read have no secret', () => {
  const files = [...run.readable()];
  expect(files.length).toBeGreaterThan(0);
  expect(files.flatMap((file) => leaksIn(fs.readFileSync(file, 'latin1')).map((name) => `${file}: ${name}`))).toEqual(
    [],
  );
});
