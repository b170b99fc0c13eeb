/** IAM authentication with fixed credentials. The environment keeps the AWS SDK away from AWS and from instance metadata. */
import { once } from 'node:events';
import fs from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import os from 'node:os';
import path from 'node:path';
import process from 'node:process';
import { generateAuthToken } from 'aws-msk-iam-sasl-signer-js';
import { afterAll, afterEach, beforeAll, beforeEach, expect, it, onTestFinished, vi } from 'vitest';
import { startBroker } from '../../../src/entry/broker.ts';
import { connect } from '../../../src/entry/client.ts';
import { Kafka } from '../../../src/entry/kafkajs.ts';
import { nodeRuntime } from '../../../src/runtime/node/node-runtime.ts';
import { mskIamLogin } from '../../../src/security/aws/msk-iam-login.ts';
import type { SaslLogin } from '../../../src/security/sasl/client-login.ts';
import { certificate, certificatePath } from '../../support/certificates/certificates.ts';
import { freePort } from '../../support/free-port.ts';
import { runTool } from '../../support/run-tool.ts';
import { signerOf, startMockMsk, tokenIn } from './mock-msk.ts';

const SECRETS = { ENV: 'env-secret', PROFILE: 'profile-secret', ROLE: 'role-secret', OWN: 'own-secret' };
const OWN = { accessKeyId: 'OWN', secretAccessKey: SECRETS.OWN };
const IAM = 'software.amazon.msk.auth.iam';

const folder = fs.mkdtempSync(path.join(os.tmpdir(), 'kts-msk-'));
const sts = createServer((_request, response) => {
  const keys = `<AccessKeyId>ROLE</AccessKeyId><SecretAccessKey>${SECRETS.ROLE}</SecretAccessKey>`;
  const session = '<SessionToken>a/b+c=</SessionToken><Expiration>2099-01-01T00:00:00Z</Expiration>';
  response.end(
    `<AssumeRoleResponse><AssumeRoleResult><Credentials>${keys}${session}</Credentials></AssumeRoleResult></AssumeRoleResponse>`,
  );
});
let broker: Awaited<ReturnType<typeof startBroker>>;
let msk: Awaited<ReturnType<typeof startMockMsk>>;
let address: string;

beforeAll(async () => {
  const [port, brokerPort] = [await freePort(), await freePort()];
  address = `localhost:${port}`;
  broker = await startBroker({ port: brokerPort, properties: { 'advertised.listeners': `PLAINTEXT://${address}` } });
  msk = await startMockMsk(port, brokerPort, SECRETS);
  await once(sts.listen(0, '127.0.0.1'), 'listening');
  const profile = `[production]\naws_access_key_id=PROFILE\naws_secret_access_key=${SECRETS.PROFILE}\n`;
  fs.writeFileSync(path.join(folder, 'credentials'), profile);
});

beforeEach(() => {
  msk.logins.clear();
  for (const name of Object.keys(process.env)) if (name.startsWith('AWS_')) vi.stubEnv(name, undefined);
  vi.stubEnv('AWS_EC2_METADATA_DISABLED', 'true');
  vi.stubEnv('AWS_ENDPOINT_URL', `http://127.0.0.1:${(sts.address() as AddressInfo).port}`);
  vi.stubEnv('AWS_CONFIG_FILE', path.join(folder, 'config'));
  vi.stubEnv('AWS_SHARED_CREDENTIALS_FILE', path.join(folder, 'credentials'));
  vi.stubEnv('AWS_ACCESS_KEY_ID', 'ENV');
  vi.stubEnv('AWS_SECRET_ACCESS_KEY', SECRETS.ENV);
  vi.stubEnv('AWS_REGION', 'eu-west-1');
});

afterEach(() => {
  vi.unstubAllEnvs();
});

afterAll(async () => {
  await broker.stop();
  msk.close();
  sts.close();
  fs.rmSync(folder, { recursive: true });
});

function listTopics(...sasl: string[]) {
  const file = path.join(folder, 'client.properties');
  const tls = ['security.protocol=SASL_SSL', 'ssl.truststore.type=PEM'];
  const trust = `ssl.truststore.location=${certificatePath('authority.pem').replaceAll('\\', '/')}`;
  fs.writeFileSync(file, [...tls, trust, ...sasl].join('\n'));
  return runTool(['topics', '--list', '--bootstrap-server', address, '--command-config', file]);
}

const javaProperties = (options = '') => [
  'sasl.mechanism=AWS_MSK_IAM',
  `sasl.jaas.config=${IAM}.IAMLoginModule required ${options};`,
  `sasl.client.callback.handler.class=${IAM}.IAMClientCallbackHandler`,
];

it.each([
  ['', 'ENV'],
  ['awsProfileName="production" awsDebugCreds=true', 'PROFILE'],
  ['awsRoleArn="arn:aws:iam::123456789012:role/reader" awsRoleSessionName="kts" awsStsRegion="eu-west-1"', 'ROLE'],
])("authenticates a command with Java's properties and the options '%s'", async (options, key) => {
  expect(await listTopics(...javaProperties(options))).toMatchObject({ exitCode: 0 });
  expect([...msk.logins]).toEqual([`${key}@eu-west-1`]);
});

it("accepts AWS's callback handler for OAUTHBEARER", async () => {
  const run = await listTopics(
    'sasl.mechanism=OAUTHBEARER',
    'sasl.jaas.config=org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required;',
    `sasl.login.callback.handler.class=${IAM}.IAMOAuthBearerLoginCallbackHandler`,
  );
  expect(run).toMatchObject({ exitCode: 0 });
  expect([...msk.logins]).toEqual(['ENV@eu-west-1']);
});

it('authenticates a program with its own credentials and region', async () => {
  await using client = connect({
    bootstrapServers: address,
    tls: { ca: certificate('authority').cert },
    sasl: { mechanism: 'aws_msk_iam', region: 'us-east-2', credentials: async () => OWN },
  });
  await client.admin.listTopics();
  expect([...msk.logins]).toEqual(['OWN@us-east-2']);
});

it('reports a rejected signature without the secret', async () => {
  vi.stubEnv('AWS_SECRET_ACCESS_KEY', 'mistyped-secret');
  const { stderr, exitCode } = await listTopics(...javaProperties());
  expect(exitCode).toBe(4);
  expect(stderr).toContain('kafka-cluster:Connect');
  expect(stderr).not.toContain('mistyped-secret');
});

it('rejects an option that would select another identity', async () => {
  const { stderr } = await listTopics(...javaProperties('awsRoleArn="arn" awsRoleExternalId="id"'));
  expect(stderr).toContain('the option awsRoleExternalId of sasl.jaas.config is not supported');
  expect(msk.logins.size).toBe(0);
});

async function signerFor(login: SaslLogin, host: string) {
  const { value } = await login.begin({ host, port: 9098 }).next(Buffer.alloc(0));
  return signerOf(tokenIn(String(value)), SECRETS);
}

it.each([
  ['b-1.orders.a1b2c3.c2.kafka.ap-southeast-2.amazonaws.com', 'ap-southeast-2'],
  ['boot-a1b2c3.c1.kafka-serverless.us-gov-west-1.amazonaws.com', 'us-gov-west-1'],
  ['b-2.orders.a1b2c3.c2.kafka.cn-north-1.amazonaws.com.cn', 'cn-north-1'],
  ['kafka.internal', 'eu-west-1'],
])('signs for %s in the region %s', async (host, region) => {
  expect(await signerFor(mskIamLogin({}, nodeRuntime), host)).toBe(`ENV@${region}`);
});

it('names the remedy for a missing region or profile', async () => {
  const missing = mskIamLogin({ profile: 'staging' }, nodeRuntime);
  await expect(signerFor(missing, 'kafka.internal')).rejects.toThrow(/^cannot obtain AWS credentials: .*staging/);
  vi.stubEnv('AWS_REGION', undefined);
  await expect(signerFor(mskIamLogin({}, nodeRuntime), 'kafka.internal')).rejects.toMatchObject({
    hint: "set AWS_REGION to the cluster's region",
  });
});

it('reuses a token for most of its lifetime, but never a failure', async () => {
  let elapsedMs = 0;
  const clock = { ...nodeRuntime.clock, nowMs: () => Date.now() + elapsedMs };
  const credentials = vi.fn(async () => OWN).mockRejectedValueOnce(new Error('throttled'));
  const login = mskIamLogin({ credentials }, { clock, timers: nodeRuntime.timers });
  await expect(signerFor(login, 'a')).rejects.toThrow('throttled');
  await Promise.all([signerFor(login, 'a'), signerFor(login, 'b')]);
  expect(credentials).toHaveBeenCalledTimes(2);
  elapsedMs = 13 * 60_000;
  await signerFor(login, 'a');
  expect(credentials).toHaveBeenCalledTimes(3);
});

it("authenticates a kafkajs program with the signer's token", async () => {
  const admin = new Kafka({
    brokers: [address],
    connectionTimeout: 30_000,
    ssl: { ca: fs.readFileSync(certificatePath('authority.pem')) },
    sasl: {
      mechanism: 'oauthbearer',
      oauthBearerProvider: async () => ({ value: (await generateAuthToken({ region: 'eu-west-1' })).token }),
    },
  }).admin();
  onTestFinished(() => admin.disconnect());
  await admin.listTopics();
  expect([...msk.logins]).toEqual(['ENV@eu-west-1']);
});
