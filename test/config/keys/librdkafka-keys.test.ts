/** Tests that properties copied from a librdkafka client have the same meaning in kts. */
import { expect, it } from 'vitest';
import { withLibrdkafkaKeys } from '../../../src/config/keys/librdkafka-keys.ts';
import { nodeFiles } from '../../../src/runtime/node/node-files.ts';
import { parseJaas } from '../../../src/security/sasl/jaas.ts';
import { certificate, certificatePath } from '../../support/certificates/certificates.ts';

const files = {
  readFileSync: (path: string) => Buffer.from(`content of ${path}`),
  statSync: () => null,
  listSync: () => [],
};
const taken = (entries: Record<string, string>) => withLibrdkafkaKeys(new Map(Object.entries(entries)), files);

it('converts a user name and any password to a JAAS config', () => {
  const password = 'with "quotes" and \\';
  const keys = taken({ 'sasl.mechanisms': 'SCRAM-SHA-512', 'sasl.username': 'alice', 'sasl.password': password });
  expect([...keys.keys()]).toEqual(['sasl.mechanism', 'sasl.jaas.config']);
  const [module] = parseJaas(keys.get('sasl.jaas.config') ?? '');
  expect(module?.loginModule).toMatch(/ScramLoginModule$/);
  expect(Object.fromEntries(module?.options ?? [])).toEqual({ username: 'alice', password });
});

it('accepts PEM certificates as files or inline', () => {
  expect(
    Object.fromEntries(taken({ 'ssl.ca.location': '/ca.pem', 'ssl.certificate.pem': 'cert', 'ssl.key.pem': 'key' })),
  ).toEqual({
    'ssl.truststore.type': 'PEM',
    'ssl.truststore.certificates': 'content of /ca.pem',
    'ssl.keystore.type': 'PEM',
    'ssl.keystore.certificate.chain': 'cert',
    'ssl.keystore.key': 'key',
  });
});

it('disables hostname verification for the value none', () => {
  const name = 'ssl.endpoint.identification.algorithm';
  expect(taken({ [name]: 'none' }).get(name)).toBe('');
  expect(taken({ [name]: 'https', 'ssl.ca.pem': 'x' }).get(name)).toBe('https');
});

it("leaves Kafka's own keys unchanged", () => {
  const own = new Map([['sasl.mechanism', 'PLAIN']]);
  expect(withLibrdkafkaKeys(own, files)).toBe(own);
  expect(taken({ 'sasl.mechanism': 'PLAIN', 'sasl.mechanisms': 'OAUTHBEARER' }).get('sasl.mechanism')).toBe('PLAIN');
});

it('reads the certificates in a directory given as ssl.ca.location', () => {
  const trusted = (path: string) =>
    withLibrdkafkaKeys(new Map([['ssl.ca.location', path]]), nodeFiles).get('ssl.truststore.certificates');
  const all = trusted(certificatePath(''));
  for (const name of ['authority', 'stranger']) expect(all).toContain(certificate(name).cert.trim());
  expect(all).not.toContain('PRIVATE KEY');
  expect(trusted('probe')).toBeUndefined();
  expect(() => trusted(import.meta.dirname)).toThrow('has no certificates');
  expect(() => trusted(certificatePath('absent.pem'))).toThrow(/^cannot read ssl.ca.location '.*absent.pem'/);
});
