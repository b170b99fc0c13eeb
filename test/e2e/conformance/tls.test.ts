/**
 * Third-party clients against an SSL listener that requires certificates, with valid and invalid Java and OpenSSL key
 * stores.
 */
import fs from 'node:fs';
import path from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { certificatePath, PASSWORD } from '../../support/certificates/certificates.ts';
import { type Home, makeHome, type RunningNode, startNode } from './support/node.ts';
import { finish, HAS_KCAT, KAFKA_JARS, kafka, kafkaOk, kcatOk } from './support/tools.ts';

describe('a listener with SSL', () => {
  let home: Home;
  let node: RunningNode;

  beforeAll(async () => {
    home = await makeHome({
      'listener.security.protocol.map': 'PLAINTEXT:SSL,CONTROLLER:PLAINTEXT',
      'ssl.client.auth': 'required',
      'ssl.keystore.location': certificatePath('keytool.p12'),
      'ssl.keystore.password': PASSWORD,
      'listener.name.plaintext.ssl.truststore.type': 'PEM',
      'listener.name.plaintext.ssl.truststore.location': certificatePath('authority.pem'),
    });
    node = await startNode(home);
  });

  afterAll(async () => {
    await node?.stop();
    home?.remove();
  });

  /** Properties of a Java client that shows the certificate of `name`. */
  const clientOf = (name: string): string => {
    const read = (file: string): string => fs.readFileSync(certificatePath(file), 'utf8');
    const directory = path.dirname(home.properties);
    const store = path.join(directory, `${name}.pem`);
    fs.writeFileSync(store, `${read(`${name}.pem`)}${read(`${name}.key`)}`);
    const keys = {
      'security.protocol': 'SSL',
      'ssl.truststore.location': certificatePath('trust.jks'),
      'ssl.truststore.password': PASSWORD,
      'ssl.keystore.type': 'PEM',
      'ssl.keystore.location': store,
    };
    const properties = path.join(directory, `${name}.properties`);
    fs.writeFileSync(
      properties,
      Object.entries(keys)
        .map(([key, value]) => `${key}=${value}\n`)
        .join(''),
    );
    return properties;
  };

  it.skipIf(KAFKA_JARS === undefined)("serves Kafka's tools, but not with an untrusted certificate", async () => {
    const at = ['--bootstrap-server', home.bootstrap, '--command-config'];
    const alice = clientOf('client');
    await kafkaOk('console-producer', [...at, alice, '--topic', 'tls'], 'one\ntwo\n');
    const read = ['--topic', 'tls', '--from-beginning', '--max-messages', '2', '--timeout-ms', '60000'];
    expect(await kafkaOk('console-consumer', [...at, alice, ...read])).toBe('one\ntwo\n');
    const stranger = await kafka('get-offsets', [...at, clientOf('untrusted'), '--topic', 'tls']);
    expect(stranger.code).not.toBe(0);
  });

  it.skipIf(!HAS_KCAT)('serves librdkafka', async () => {
    const file = (name: string, key: string): string[] => ['-X', `ssl.${key}.location=${certificatePath(name)}`];
    const keys = [...file('authority.pem', 'ca'), ...file('client.pem', 'certificate'), ...file('client.key', 'key')];
    const at = ['-b', home.bootstrap, '-X', 'security.protocol=ssl', ...keys];
    await kcatOk([...at, '-P', '-t', 'librdkafka', '-p', '0'], 'three\n');
    expect(await kcatOk([...at, '-C', '-t', 'librdkafka', '-p', '0', '-e', '-q'])).toBe('three\n');
  });

  it('presents a certificate that OpenSSL verifies, and rejects disabled protocol versions', async () => {
    const probe = (...more: string[]) =>
      finish('openssl', ['s_client', '-connect', home.bootstrap, '-CAfile', certificatePath('authority.pem'), ...more]);
    expect((await probe('-verify_ip', '127.0.0.1')).stdout).toContain('Verify return code: 0 (ok)');
    expect((await probe('-tls1_1')).stdout).toContain('no peer certificate available');
  });
});
