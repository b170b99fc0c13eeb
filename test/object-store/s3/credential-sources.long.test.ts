/** Each source of credentials, against services on loopback. The harness disables the real metadata service. */
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import fs from 'node:fs';
import http from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { beforeEach, expect, it, onTestFinished, vi } from 'vitest';
import { HttpPool } from '../../../src/runtime/net/http-pool.ts';
import { nodeClock } from '../../../src/runtime/node/node-time.ts';
import { certificate, certificatePath } from '../../support/certificates/certificates.ts';
import { S3Mock } from '../../support/s3-mock.ts';
import { failureOf } from '../store-contract.ts';
import { openStore, startMock } from './harness.ts';

const MINUTE_MS = 60_000;
let mock: S3Mock;
let home: string;
/** The URL of a server that plays STS, the container endpoint and the instance metadata service. */
let service: string;
let issued: number;
let paths: (string | undefined)[];
/** The hosts that the server was asked for as a proxy. It connects to none of them. */
let tunnels: string[];
let failure: { readonly status: number; readonly body: string; readonly isBrief?: true } | undefined;

const nowMs = () => Date.now() + mock.clockOffsetMs;

function issue() {
  const [id, secret, token] = ['id', 'hunter2', 'token'].map((name) => `${name}-${issued + 1}`) as [
    string,
    string,
    string,
  ];
  issued++;
  mock.accounts.set(id, { secret, token });
  const Expiration = new Date(nowMs() + 60 * MINUTE_MS).toISOString();
  return { AccessKeyId: id, SecretAccessKey: secret, Token: token, SessionToken: token, Expiration };
}

function respond({ method, url, headers }: http.IncomingMessage, body: string): string | undefined {
  const form = new URLSearchParams(body);
  const isAllowed = form.get('WebIdentityToken') === 'jwt' || headers.authorization?.includes('=base/');
  if (isAllowed && form.get('RoleArn') === 'arn:role') {
    const result = `${form.get('Action')}Result`;
    const fields = Object.entries(issue()).map(([name, value]) => `<${name}>${value}</${name}>`);
    return `<R><${result}><Credentials>${fields.join('')}</Credentials></${result}></R>`;
  }
  if (url?.startsWith('/federation/credentials?') && headers['x-amz-sso_bearer_token'] === 'login') {
    const { AccessKeyId: accessKeyId, SecretAccessKey: secretAccessKey, Token: sessionToken, Expiration } = issue();
    const roleCredentials = { accessKeyId, secretAccessKey, sessionToken, expiration: Date.parse(Expiration) };
    return JSON.stringify({ roleCredentials });
  }
  if (url === '/task' && headers.authorization === 'jwt') return JSON.stringify(issue());
  if (url === '/latest/api/token' && method === 'PUT' && headers['x-aws-ec2-metadata-token-ttl-seconds'])
    return 'session';
  if (headers['x-aws-ec2-metadata-token'] !== 'session') return undefined;
  if (url === '/latest/meta-data/iam/security-credentials/') return 'role';
  return url === '/latest/meta-data/iam/security-credentials/role' ? JSON.stringify(issue()) : undefined;
}

beforeEach(async () => {
  [mock, home, issued, failure] = [await S3Mock.start(), fs.mkdtempSync(join(tmpdir(), 'kts-aws-')), 0, undefined];
  fs.mkdirSync(join(home, '.aws'));
  fs.writeFileSync(join(home, 'jwt'), 'jwt\n');
  const server = http.createServer(async (request, response) => {
    paths.push(request.url);
    const body = failure?.body ?? respond(request, await text(request));
    response.writeHead(failure?.status ?? (body === undefined ? 401 : 200), { connection: 'close' }).end(body);
    if (failure?.isBrief) failure = undefined;
  });
  [tunnels, paths] = [[], []];
  server.on('connect', ({ url = '' }, socket) => {
    tunnels.push(url);
    socket.on('error', () => {}).end('HTTP/1.1 403 Forbidden\r\n\r\n');
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  service = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  return async () => {
    server.close();
    await mock.close();
    fs.rmSync(home, { recursive: true });
  };
});

const write = (name: string, ...lines: string[]) => fs.writeFileSync(join(home, '.aws', name), lines.join('\n'));
const open = (env: Record<string, string>, location = {}) =>
  openStore(
    { ...mock.location(), credentials: undefined, ...location },
    // A request that ignores its endpoint ends at this proxy instead of at AWS.
    { env: { HTTPS_PROXY: service, ...env }, homeDirectory: home, clock: { ...nodeClock, nowMs } },
  );
const usedId = () => /Credential=([^/]+)/.exec(mock.requests.at(-1)?.headers.authorization ?? '')?.[1];

const ROLE = ['role_arn = arn:role', 'source_profile = base'];
const SSO = ['sso_session = office', 'sso_account_id = 1', 'sso_role_name = backup'];
const SSO_SESSION = ['[sso-session office]', 'sso_region = eu-north-1', 'sso_start_url = https://start.test'];

const ROLES = {
  'assumed role': () => {
    write('config', '[default]', ...ROLE, '[profile base]', 'aws_access_key_id=base', 'aws_secret_access_key=hunter2');
    return { AWS_ENDPOINT_URL_STS: service };
  },
  'SSO session': () => {
    write('config', '[default]', ...SSO, ...SSO_SESSION);
    fs.mkdirSync(join(home, '.aws/sso/cache'), { recursive: true });
    const token = { accessToken: 'login', expiresAt: new Date(nowMs() + 600 * MINUTE_MS) };
    write(`sso/cache/${createHash('sha1').update('office').digest('hex')}.json`, JSON.stringify(token));
    return { AWS_ENDPOINT_URL_SSO: service };
  },
  'web identity': () => ({
    AWS_WEB_IDENTITY_TOKEN_FILE: join(home, 'jwt'),
    AWS_ROLE_ARN: 'arn:role',
    AWS_ENDPOINT_URL_STS: service,
  }),
  container: () => ({
    AWS_CONTAINER_CREDENTIALS_FULL_URI: `${service}/task`,
    AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE: join(home, 'jwt'),
  }),
  instance: () => ({ AWS_EC2_METADATA_SERVICE_ENDPOINT: service }),
};

it.each(Object.entries(ROLES))('fetches the credentials of the %s once, and refreshes them early', async (_, env) => {
  const store = open(env());
  await Promise.all([store.remove('a'), store.remove('b')]);
  expect([issued, usedId()]).toEqual([1, 'id-1']);
  mock.clockOffsetMs = 56 * MINUTE_MS;
  await store.remove('a');
  expect(usedId()).toBe('id-1');
  await vi.waitFor(() => store.remove('a').then(() => expect(usedId()).toBe('id-2')), 60_000);
});

it.each(Object.entries(ROLES))('uses the credentials of the %s until they expire during its outage', async (_, env) => {
  const store = open(env());
  await store.remove('a');
  [failure, mock.clockOffsetMs] = [{ status: 500, body: 'hunter2' }, 56 * MINUTE_MS];
  await store.remove('a');
  mock.clockOffsetMs = 60 * MINUTE_MS;
  expect(await failureOf(store.remove('a'))).toMatch(/^unavailable: cannot get credentials from .*: HTTP status 500$/);
  failure = undefined;
  await store.remove('a');
});

it('replaces credentials that S3 reports as expired', async () => {
  const store = open(ROLES.container());
  await store.remove('a');
  mock.accounts.set('id-1', { secret: 'revoked' });
  await store.remove('a');
  expect(usedId()).toBe('id-2');
});

it('prefers the environment to a profile, and a profile to a role', async () => {
  write('credentials', '[default]', 'aws_access_key_id = file', 'aws_secret_access_key=a/b#c+ ; a comment');
  mock.accounts.set('file', { secret: 'a/b#c+' });
  await open({ ...ROLES.container(), ...mock.env }).remove('a');
  expect(usedId()).toBe('mock-id');
  await open(ROLES.container()).remove('a');
  expect([usedId(), issued]).toEqual(['file', 0]);
});

it("does not switch to the machine's role while a profile's file is empty", async () => {
  write('credentials', '[default]', 'aws_access_key_id=file', 'aws_secret_access_key=secret');
  mock.accounts.set('file', { secret: 'secret' });
  const store = open(ROLES.container());
  await store.remove('a');
  write('credentials');
  mock.accounts.set('file', { secret: 'rotated' });
  expect(await failureOf(store.remove('a'))).toMatch(/^unavailable: .* the profile has no credentials any more$/);
  expect(issued).toBe(0);
});

it('takes the region, the endpoint and a web identity from a named profile', async () => {
  write(
    'config',
    ...['[default]', 'region = wrong', '[profile  other]', 'region = eu-west-3', 'services = local'],
    ...['role_arn = arn:role', 'web_identity_token_file = ~/jwt', 's3 =', '  region = nested'],
    ...['[services local]', 's3 =', `  endpoint_url = ${mock.endpoint}`, 'sts =', `  endpoint_url = ${service}`],
  );
  mock.region = 'eu-west-3';
  await open({ AWS_PROFILE: 'other' }, { endpoint: undefined }).remove('a');
  expect([mock.requests.length, usedId()]).toEqual([1, 'id-1']);
});

it('runs a credential_process', async () => {
  write('keys.json', JSON.stringify({ Version: 1, ...issue() }));
  const command = `${process.platform === 'win32' ? 'type' : 'cat'} "${join(home, '.aws', 'keys.json')}"`;
  write('config', '[default]', `credential_process = ${command}`);
  await open({}).remove('a');
  expect(usedId()).toBe('id-1');
});

it.skipIf(process.platform === 'win32')('kills a credential_process that hangs', async () => {
  const pidFile = join(home, 'pid');
  write('hang.sh', 'trap "" TERM', 'read line', `echo $$ > "${pidFile}"`, 'exec sleep 100');
  write('config', '[default]', ...ROLE, '[profile base]', `credential_process = sh "${join(home, '.aws/hang.sh')}"`);
  const store = open({ AWS_ENDPOINT_URL_STS: service });
  const failing = failureOf(store.remove('a'));
  const pid = await vi.waitUntil(() => fs.existsSync(pidFile) && Number(fs.readFileSync(pidFile, 'utf8')), 30_000);
  store.close();
  await failing;
  await vi.waitFor(() => expect(() => process.kill(pid, 0)).toThrow('ESRCH'), 30_000);
});

it("accepts a container's keys without a session token and an expiration", async () => {
  failure = { status: 200, body: JSON.stringify({ AccessKeyId: 'mock-id', SecretAccessKey: 'mock-secret' }) };
  await open(ROLES.container()).remove('a');
  expect(usedId()).toBe('mock-id');
});

it('sends no plain HTTP to a metadata service with an https URL', async () => {
  const endpoint = service.replace('http', 'https');
  await failureOf(open({ AWS_EC2_METADATA_SERVICE_ENDPOINT: endpoint }).remove('a'));
  expect(paths).toEqual([]);
});

it.each([[[]], [['role_arn = arn:role', 'credential_source = Ec2InstanceMetadata']]])(
  'does not fall back to IMDSv1 with the profile %j',
  async (lines) => {
    write('config', '[default]', ...lines);
    failure = { status: 403, body: '' };
    await failureOf(open({ ...ROLES.instance(), AWS_ENDPOINT_URL_STS: service }).remove('a'));
    expect([...new Set(paths)]).toEqual(['/latest/api/token']);
  },
);

it.each(['/sts/tenant', '/sts/'])('sends a web identity to the exact path %s', async (path) => {
  await open({ ...ROLES['web identity'](), AWS_ENDPOINT_URL_STS: service + path }).remove('a');
  expect(paths).toEqual([path]);
});

it('accepts a web identity that looks expired because the local clock is ahead', async () => {
  mock.clockOffsetMs = -120 * MINUTE_MS;
  await open(ROLES['web identity']()).remove('a');
  expect(usedId()).toBe('id-1');
});

it.each<[string[], RegExp]>([
  [['credential_process = echo hunter2 >&2 && exit 1'], /its credential_process has failed/],
  [['credential_process = echo hunter2'], /invalid JSON/],
  [[...SSO, ...SSO_SESSION], /aws sso login/],
  [ROLE, /\[base\]/],
  [[...ROLE, 'mfa_serial = device'], /needs an MFA code/],
  [['role_arn = arn:role', 'aws_access_key_id=a', 'aws_secret_access_key=hunter2'], /one of source_profile/],
])("explains the profile %j, and does not use the machine's role", async (lines, message) => {
  write('config', '[default]', ...lines);
  const found = await failureOf(open(ROLES.container()).remove('a'));
  expect(found).toMatch(/^rejected: (?!.*hunter2).*profile 'default'/);
  expect([found, issued]).toEqual([expect.stringMatching(message), 0]);
});

it('does not assume a role through a metadata service that is disabled', async () => {
  write('config', '[default]', 'role_arn = arn:role', 'credential_source = Ec2InstanceMetadata');
  const store = open({});
  vi.stubEnv('AWS_EC2_METADATA_SERVICE_ENDPOINT', service);
  expect(await failureOf(store.remove('a'))).toMatch(/unset AWS_EC2_METADATA_DISABLED$/);
});

it("retries while STS cannot fetch the identity provider's keys", async () => {
  failure = { status: 400, body: '<E><Error><Code>InvalidIdentityToken</Code></Error></E>', isBrief: true };
  await open(ROLES['web identity']()).remove('a');
  expect(usedId()).toBe('id-1');
});

it.each([
  ['true', 'false', 's3-fips.us-east-2.amazonaws.com', 'sts-fips.us-east-2.amazonaws.com'],
  ['false', 'true', 's3.dualstack.us-east-2.amazonaws.com', 'sts.us-east-2.api.aws'],
])('selects the endpoints with FIPS %s and dual-stack %s', async (fips, dualStack, s3, sts) => {
  const send = vi.spyOn(HttpPool.prototype, 'send').mockRejectedValue(new Error('not sent'));
  onTestFinished(() => send.mockRestore());
  write('config', '[default]', 'region = us-east-2', `use_dualstack_endpoint = ${dualStack}`);
  for (const env of [mock.env, { ...ROLES['web identity'](), AWS_ENDPOINT_URL_STS: '' }]) {
    await failureOf(open({ ...env, AWS_USE_FIPS_ENDPOINT: fips }, { endpoint: undefined }).remove('a'));
  }
  expect([...new Set(send.mock.calls.map(([{ url }]) => url.host))]).toEqual([`bucket.${s3}`, sts]);
});

it.each(['assumed role', 'SSO session', 'web identity'] as const)('uses the proxy for the %s', async (name) => {
  const host = 'aws.test:8443';
  const env = { ...ROLES[name](), AWS_ENDPOINT_URL_STS: `https://${host}`, AWS_ENDPOINT_URL_SSO: `https://${host}` };
  await failureOf(open(env).remove('a'));
  expect(tunnels).toContain(host);
});

it('trusts the CA in AWS_CA_BUNDLE for STS, and no unknown one', async () => {
  const sts = await startMock({ tls: certificate('node') });
  const env = { ...ROLES['assumed role'](), AWS_ENDPOINT_URL_STS: sts.endpoint };
  expect(await failureOf(open(env).remove('a'))).toMatch(/certificate/);
  const trusting = open({ ...env, AWS_CA_BUNDLE: certificatePath('authority.pem') });
  expect(await failureOf(trusting.remove('a'))).toMatch(/HTTP status 403$/);
});

it.each<[Record<string, string>, RegExp]>([
  [{}, /no AWS credentials were found.*set AWS_ACCESS_KEY_ID/],
  [{ AWS_SECRET_ACCESS_KEY: 'hunter2' }, /lack the access key id/],
  [{ AWS_ACCESS_KEY_ID: 'mock-id', AWS_SECRET_ACCESS_KEY: 'hunter2' }, /check the credentials from AWS_ACCESS_KEY_ID/],
  [{ AWS_ACCESS_KEY_ID: 'a', AWS_SECRET_ACCESS_KEY: 'b', AWS_SESSION_TOKEN: 'hunter2\nx' }, /invalid character/],
  [{ AWS_PROFILE: 'typo' }, /profile 'typo' is in neither/],
  [{ AWS_WEB_IDENTITY_TOKEN_FILE: 'absent' }, /AWS_ROLE_ARN is not/],
  [{ AWS_CONTAINER_CREDENTIALS_FULL_URI: 'no URL' }, /must use https/],
  [{ AWS_REGION: 'eu west' }, /invalid AWS region/],
  [{ AWS_CA_BUNDLE: 'absent.pem' }, /cannot read the CA bundle absent.pem: ENOENT/],
])('explains the settings %j', async (env, message) => {
  const found = await failureOf(open(env).remove('a'));
  expect(found).toMatch(/^rejected: (?!.*hunter2)/);
  expect(found).toMatch(message);
});

it('quotes neither a token nor a malformed response', async () => {
  failure = { status: 400, body: '<E><Error><Code>InvalidIdentityToken</Code><Message>bad jwt</Message></Error></E>' };
  expect(await failureOf(open(ROLES['web identity']()).remove('a'))).toMatch(
    /^unavailable: .*InvalidIdentityToken bad …$/,
  );
  failure = { status: 200, body: '{"SecretAccessKey": hunter2' };
  expect(await failureOf(open(ROLES.container()).remove('a'))).toMatch(/: the response is not a JSON object$/);
});
