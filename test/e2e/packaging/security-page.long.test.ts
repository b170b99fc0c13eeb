/** Runs the commands of the security and OAuth guides, in order, against the nodes that the guides configure. */
import { generateKeyPairSync, sign } from 'node:crypto';
import { once } from 'node:events';
import fs from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import path from 'node:path';
import process from 'node:process';
import { describe, expect, it, onTestFinished } from 'vitest';
import { freePort } from '../../support/free-port.ts';
import { commandsOf, pageText, Shell, sectionOf } from './support/typed-pages.ts';

const ONE_NODE = 'Secure one node';
const PASSWORDS = 'Add users with passwords';
const CLUSTER = 'Secure a three-node cluster';
const OAUTH_CLIENT = 'Connect a client';
const PROVIDER = 'https://id.example.com';
const DENIED_EXIT = 4;

/** The guide with free ports, and a shell in an empty folder. */
async function openGuide() {
  let page = pageText('docs/guides/security.md') + pageText('docs/guides/deploy/oauth.md');
  const ports = new Map<string, number>();
  for (const [port] of page.matchAll(/(?<=localhost:)\d+/g)) ports.set(port, ports.get(port) ?? (await freePort()));
  page = page.replace(/(?<=localhost:)\d+/g, (port) => String(ports.get(port)));
  // The shell finds its nodes by the folder in their arguments.
  page = page.replace('-daemon server.properties', '-daemon "$PWD/server.properties"');
  const shell = new Shell({ KTS_BOOTSTRAP_SERVER: '' });
  onTestFinished(() => shell.close());
  return {
    shell,
    commands: (heading: string) => commandsOf(sectionOf(page, heading)),
    properties: (heading: string) =>
      [...sectionOf(page, heading).matchAll(/^```properties\n([\s\S]*?)^```/gm)].map(([, code = '']) => code),
    save: (name: string, text = '') => fs.writeFileSync(path.join(shell.folder, name), text),
  };
}

/** Runs the commands and expects success, except where the guide says that alice may not read. */
async function run(shell: Shell, commands: readonly string[], prelude?: string) {
  const typed = await shell.type(commands, prelude);
  const expected = commands.map((command) => [command, /console-consumer.*alice/.test(command) ? DENIED_EXIT : 0]);
  expect(
    typed.map(({ command, exitCode }) => [command, exitCode]),
    shell.stderr,
  ).toEqual(expected);
  return typed;
}

/** An identity provider that issues a token for the user billing to any client. Returns its URL. */
async function startProvider(): Promise<string> {
  const { publicKey, privateKey } = generateKeyPairSync('ed25519');
  const server = createServer((request, response) => {
    const now = Math.floor(Date.now() / 1000);
    const claims = { iss: `http://${request.headers.host}`, aud: 'kafka', sub: 'billing', iat: now, exp: now + 600.5 };
    const text = [{ alg: 'EdDSA' }, claims]
      .map((part) => Buffer.from(JSON.stringify(part)).toString('base64url'))
      .join('.');
    const token = `${text}.${sign(null, Buffer.from(text), privateKey).toString('base64url')}`;
    response.end(JSON.stringify({ keys: [publicKey.export({ format: 'jwk' })], access_token: token }));
  });
  onTestFinished(() => void server.close());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

describe.skipIf(process.platform === 'win32')('the security guide', { timeout: 300_000 }, () => {
  it('secures one node with certificates and passwords, and prints no secret', async () => {
    const { shell, commands, properties, save } = await openGuide();
    const [listeners, bob] = properties(PASSWORDS);
    save('server.properties', `${properties(ONE_NODE)[0]}${listeners}group.initial.rebalance.delay.ms=0\n`);
    save('bob.properties', bob);
    const typed = await run(shell, [...commands(ONE_NODE), ...commands(PASSWORDS)]);
    const outputOf = (text: string) => typed.find(({ command }) => command.includes(text))?.stdout;
    expect(outputOf('--group billing --from')).toBe('paid\n');
    expect(outputOf('delegation-tokens --create')).toContain('User:bob');
    const all = `${shell.stderr}${typed.map(({ stdout }) => stdout).join('')}`;
    const admin = fs.readFileSync(path.join(shell.folder, 'tls/admin/client.properties'), 'utf8');
    const secrets = [...(admin.match(/(?<=password=).+/g) ?? []), 'bobs-secret'];
    expect(secrets.filter((secret) => all.includes(secret))).toEqual([]);
  });

  it('secures a three-node cluster', async () => {
    const { shell, commands, properties, save } = await openGuide();
    save('common.properties', properties(CLUSTER)[0]);
    const typed = await run(shell, commands(CLUSTER));
    expect(typed.at(-1)?.stdout).toMatch(/Isr: \d,\d,\d/);
  });

  it('authenticates a client with OAuth', async () => {
    const { shell, commands, properties, save } = await openGuide();
    const provider = await startProvider();
    const [listener, client] = ['Configure the node', OAUTH_CLIENT]
      .flatMap(properties)
      .map((text) => text.replaceAll(PROVIDER, provider));
    save('server.properties', `${properties(ONE_NODE)[0]}${listener}`);
    save('billing.properties', client);
    const typed = await run(
      shell,
      [
        ...commands(ONE_NODE).filter((command) => !command.includes('alice') || command.includes('certificates')),
        ...commands(OAUTH_CLIENT),
      ],
      `export KAFKA_OPTS=-Dorg.apache.kafka.sasl.oauthbearer.allowed.urls=${provider}/keys`,
    );
    expect(typed.at(-1)?.stdout).toBe('orders\n');
  });
});
