/** The dashboard beside a node: its credentials for the node, and who may use it. */
import { expect, it, onTestFinished, vi } from 'vitest';
import { startBroker } from '../../../../src/entry/broker.ts';
import { certificatePath, PASSWORD } from '../../../support/certificates/certificates.ts';
import { Caller } from './access/support.ts';

const PLAIN = 'org.apache.kafka.common.security.plain.PlainLoginModule required';
const properties = {
  'listener.security.protocol.map': 'PLAINTEXT:SASL_SSL,CONTROLLER:PLAINTEXT',
  'sasl.enabled.mechanisms': 'PLAIN',
  'sasl.mechanism.inter.broker.protocol': 'PLAIN',
  'listener.name.plaintext.plain.sasl.jaas.config': `${PLAIN} username="node" password="n" user_node="n" user_ui="u";`,
  'ssl.keystore.location': certificatePath('node.jks'),
  'ssl.keystore.password': PASSWORD,
  'ssl.truststore.location': certificatePath('trust.jks'),
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'super.users': 'User:node;User:ANONYMOUS',
};

it('connects with the given credentials, and has only their permissions', async () => {
  const uiProperties = {
    'security.protocol': 'SASL_SSL',
    'sasl.mechanism': 'PLAIN',
    'sasl.jaas.config': `${PLAIN} username="ui" password="u";`,
    'ssl.truststore.location': certificatePath('trust.jks'),
  };
  await using broker = await startBroker({ properties, ui: true, uiProperties });
  const { origin, searchParams } = new URL(broker.uiUrl as string);
  const base = `${origin}/api/clusters/local`;
  const headers = { authorization: `Bearer ${searchParams.get('token')}`, 'content-type': 'application/json' };
  expect((await fetch(`${base}/overview`)).status).toBe(401);
  const overview = async () => (await fetch(`${base}/overview`, { headers })).json();
  await expect.poll(overview, { timeout: 60_000 }).toMatchObject({ brokers: [{ isOnline: true }] });
  const created = await fetch(`${base}/changes/create-topic`, { method: 'POST', headers, body: '{"topic":"t"}' });
  expect(await created.json()).toMatchObject({ code: 'TOPIC_AUTHORIZATION_FAILED' });
});

it('does not fall back to the credentials of the node', async () => {
  await expect(startBroker({ properties, ui: true })).rejects.toThrow(/no PLAINTEXT .*kts\.ui\.client\.config/);
});

it('applies the access variables, or does not start', async () => {
  onTestFinished(() => void vi.unstubAllEnvs());
  vi.stubEnv('KTS_UI_ADMIN_PASSWORD', 'correct horse\r\n');
  vi.stubEnv('KTS_UI_ALLOWED_HOSTS', 'console.example.com');
  await using broker = await startBroker({ ui: true });
  const caller = new Caller(broker.uiUrl as string, { host: 'console.example.com' });
  expect(await caller.status('GET /session')).toBe(401);
  expect((await caller.signIn('admin', 'correct horse')).status).toBe(200);

  vi.stubEnv('KTS_UI_ADMIN_PASSWORD', '');
  vi.stubEnv('KTS_UI_TOKEN', 'short');
  await expect(startBroker({ ui: true })).rejects.toThrow('KTS_UI_TOKEN is shorter');
});
