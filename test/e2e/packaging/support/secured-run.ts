/**
 * Runs a built node with TLS and every SASL mechanism, and commands against it. Records every secret that it uses and
 * everything that is printed.
 */
import { spawn } from 'node:child_process';
import { generateKeyPairSync, type KeyObject, randomBytes, sign } from 'node:crypto';
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import process from 'node:process';
import { pathToFileURL } from 'node:url';
import { parseProperties } from '../../../../src/config/sources/properties.ts';
import { freePort } from '../../../support/free-port.ts';
import type { Secret } from '../../../support/leaks.ts';
import { runTool, type ToolOptions, type ToolRun } from '../../../support/run-tool.ts';

const BIN = path.resolve(import.meta.dirname, '../../../../bin/kts.js');
const MODULES = 'org.apache.kafka.common.security';
const BEARER = `${MODULES}.oauthbearer.OAuthBearer`;
const module = {
  PLAIN: `${MODULES}.plain.PlainLoginModule required`,
  SCRAM: `${MODULES}.scram.ScramLoginModule required`,
  BEARER: `${BEARER}LoginModule required`,
} as const;
const DAY_SECONDS = 86_400;

type Keys = Readonly<Record<string, string>>;

export class SecuredRun {
  readonly home = fs.mkdtempSync(path.join(os.tmpdir(), 'kts-secrets-'));
  readonly secrets: Secret[] = [];
  /** The printed text, with its source. */
  readonly said: (readonly [what: string, text: string])[] = [];
  /** The node's output. */
  readonly printed: Buffer[] = [];
  readonly #tokenKeys = generateKeyPairSync('ec', { namedCurve: 'P-256' });
  address = '';
  pid = 0;

  path(...names: string[]): string {
    return path.join(this.home, ...names);
  }

  /** Registers a new secret, or one that was created elsewhere. */
  secret(name: string, value = `${name} & 100%/+~ ${randomBytes(6).toString('hex')}`): string {
    this.secrets.push({ name, value });
    return value;
  }

  write(name: string, keys: Keys): string {
    const lines = Object.entries(keys).map(([key, value]) => `${key}=${value}\n`);
    fs.writeFileSync(this.path(name), lines.join(''), { mode: 0o600 });
    return this.path(name);
  }

  /** Runs a command in this process. With `as`, it connects to the node as that user. */
  async kts(words: readonly string[], { as, ...options }: ToolOptions & { readonly as?: string } = {}) {
    const login = as === undefined ? [] : ['--bootstrap-server', this.address, '--command-config', as];
    const env = { HOME: this.home, XDG_CONFIG_HOME: this.path('config') };
    const run = await runTool([...words, ...login], { env, ...options });
    this.heard(`kts ${words.slice(0, 4).join(' ')}`, run);
    return run;
  }

  heard(what: string, { stdout, stderr }: Pick<ToolRun, 'stdout' | 'stderr'>): void {
    this.said.push([what, `${stdout}${stderr}`]);
  }

  /** Creates certificates for the node and the user alice, and registers their passwords and keys as secrets. */
  async makeCertificates(): Promise<void> {
    await this.kts(['certificates', 'create', this.path('tls'), '--host', 'localhost', '--user', 'alice']);
    for (const file of ['localhost/server', 'alice/client']) {
      this.secret(`the password of the stores in ${file}`, this.#storesOf(file)['ssl.keystore.password']);
    }
    for (const owner of ['authority', 'localhost', 'alice']) {
      const [, line] = fs.readFileSync(this.path('tls', owner, 'key.pem'), 'utf8').split('\n');
      this.secret(`the key of ${owner}`, line);
    }
  }

  #storesOf(file: string): Record<string, string> {
    return Object.fromEntries(parseProperties(fs.readFileSync(this.path('tls', `${file}.properties`))));
  }

  /** Writes the properties file of an authenticating client. */
  client(name: string, mechanism: string, keys: Keys): string {
    const stores = this.#storesOf('alice/client');
    const login = { 'security.protocol': 'SASL_SSL', 'sasl.mechanism': mechanism };
    return this.write(`${name}.properties`, { ...stores, ...login, ...keys });
  }

  withPassword(mechanism: string, username: string, password: string, more = ''): string {
    const login = mechanism === 'PLAIN' ? module.PLAIN : module.SCRAM;
    const jaas = `${login} username="${username}" password="${password}"${more};`;
    return this.client(`${username}-${randomBytes(4).toString('hex')}`, mechanism, { 'sasl.jaas.config': jaas });
  }

  /** Writes the properties of an OAUTHBEARER client that gets its tokens from `url`. */
  withToken(url: string, keys: Keys = {}): string {
    return this.client(`bearer-${randomBytes(4).toString('hex')}`, 'OAUTHBEARER', {
      'sasl.jaas.config': `${module.BEARER};`,
      'sasl.login.callback.handler.class': `${BEARER}LoginCallbackHandler`,
      'sasl.oauthbearer.token.endpoint.url': url,
      ...keys,
    });
  }

  /** Writes a signed token for alice that expires after `days`, as an identity provider would issue it. */
  token(name: string, days: number): string {
    const now = Math.floor(Date.now() / 1000);
    const claims = { sub: 'alice', iat: now - 2 * DAY_SECONDS, exp: now + days * DAY_SECONDS };
    const encoded = (value: object) => Buffer.from(JSON.stringify(value)).toString('base64url');
    const text = `${encoded({ alg: 'ES256', kid: 'k' })}.${encoded(claims)}`;
    const key = { key: this.#tokenKeys.privateKey as KeyObject, dsaEncoding: 'ieee-p1363' } as const;
    const signature = this.secret(name, sign('sha256', Buffer.from(text), key).toString('base64url'));
    fs.writeFileSync(this.path(name), `${text}.${signature}`, { mode: 0o600 });
    return pathToFileURL(this.path(name)).href;
  }

  /** Starts the node, with one of its secrets on the command line. */
  async start(adminPassword: string): Promise<void> {
    const keys = { keys: [{ ...this.#tokenKeys.publicKey.export({ format: 'jwk' }), kid: 'k' }] };
    fs.writeFileSync(this.path('keys.json'), JSON.stringify(keys));
    const url = pathToFileURL(this.path('keys.json')).href;
    const [port, controllerPort] = [await freePort(), await freePort()];
    this.address = `localhost:${port}`;
    const { 'ssl.key.password': keyPassword, ...stores } = this.#storesOf('localhost/server');
    const file = this.write('server.properties', {
      ...stores,
      ...this.#nodeKeys(adminPassword),
      listeners: `CLIENTS://${this.address},CONTROLLER://localhost:${controllerPort}`,
      'controller.quorum.bootstrap.servers': `localhost:${controllerPort}`,
      'sasl.oauthbearer.jwks.endpoint.url': url,
    });
    const alice = `SCRAM-SHA-256=[name=alice,password=${this.secret('the first password of alice')}]`;
    await this.kts(['storage', 'format', '--standalone', '-t', 'MkU3OEVBNTcwNTJENDM2Qg', '-c', file, '-S', alice]);
    const words = [BIN, 'server-start', file, '--override', `ssl.key.password=${keyPassword}`];
    const KAFKA_OPTS = `-Dorg.apache.kafka.sasl.oauthbearer.allowed.urls=${url}`;
    // A fixed umask makes files readable unless the node restricts them itself. The node exits if its output is no
    // longer read.
    const node = spawn('sh', ['-c', 'umask 022; exec "$@"', 'sh', process.execPath, ...words], {
      env: { ...process.env, HOME: this.home, LOG_DIR: this.path('logs'), KAFKA_OPTS },
    });
    for (const stream of [node.stdout, node.stderr]) {
      stream.on('data', (bytes: Buffer) => this.printed.push(bytes));
    }
    this.pid = node.pid ?? 0;
  }

  #nodeKeys(adminPassword: string): Keys {
    const node = this.secret('the password of the node');
    const itself = `${module.PLAIN} username="node" password="${node}" user_node="${node}"`;
    return {
      'process.roles': 'broker,controller',
      'node.id': '1',
      'log.dirs': this.path('data'),
      'listener.security.protocol.map': 'CLIENTS:SASL_SSL,CONTROLLER:SASL_SSL',
      'inter.broker.listener.name': 'CLIENTS',
      'controller.listener.names': 'CONTROLLER',
      'sasl.enabled.mechanisms': 'PLAIN,SCRAM-SHA-256,SCRAM-SHA-512,OAUTHBEARER',
      'sasl.mechanism.inter.broker.protocol': 'PLAIN',
      'sasl.mechanism.controller.protocol': 'PLAIN',
      'listener.name.controller.plain.sasl.jaas.config': `${itself};`,
      'listener.name.clients.plain.sasl.jaas.config': `${itself} user_admin="${adminPassword}";`,
      'listener.name.clients.scram-sha-256.sasl.jaas.config': `${module.SCRAM};`,
      'listener.name.clients.scram-sha-512.sasl.jaas.config': `${module.SCRAM};`,
      'listener.name.clients.oauthbearer.sasl.jaas.config': `${module.BEARER};`,
      'listener.name.clients.oauthbearer.sasl.server.callback.handler.class': `${BEARER}ValidatorCallbackHandler`,
      'sasl.oauthbearer.allow.unverified.audience': 'true',
      'sasl.oauthbearer.allow.unverified.issuer': 'true',
      'delegation.token.secret.key': this.secret('the key of delegation tokens'),
      'connection.failed.authentication.delay.ms': '0',
      'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
      'super.users': 'User:node;User:admin',
    };
  }

  get isRunning(): boolean {
    try {
      return process.kill(this.pid, 0);
    } catch {
      return false;
    }
  }

  /** Yields the files under the home directory that other users can read. */
  *readable(folder = this.home): Generator<string> {
    for (const entry of fs.readdirSync(folder, { withFileTypes: true })) {
      const file = path.join(folder, entry.name);
      const { mode } = fs.lstatSync(file);
      if (entry.isDirectory() && (mode & 0o011) !== 0) yield* this.readable(file);
      else if (entry.isFile() && (mode & 0o044) !== 0) yield file;
    }
  }
}
