/** What people copy from a Python or Go client means the same here. */
import { expect, it } from 'vitest';
import { withLibrdkafkaKeys } from '../../../src/config/keys/librdkafka-keys.ts';
import { parseJaas } from '../../../src/security/sasl/jaas.ts';

const taken = (entries: Record<string, string>) =>
  withLibrdkafkaKeys(new Map(Object.entries(entries)), (path) => `content of ${path}`);

it('a user with a password is a JAAS text, whatever the password', () => {
  const password = 'with "quotes" and \\';
  const keys = taken({ 'sasl.mechanisms': 'SCRAM-SHA-512', 'sasl.username': 'alice', 'sasl.password': password });
  expect([...keys.keys()]).toEqual(['sasl.mechanism', 'sasl.jaas.config']);
  const [module] = parseJaas(keys.get('sasl.jaas.config') ?? '');
  expect(module?.loginModule).toMatch(/ScramLoginModule$/);
  expect(Object.fromEntries(module?.options ?? [])).toEqual({ username: 'alice', password });
});

it('certificates are PEM, in files or as they are', () => {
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

it('host names are not checked where that is switched off', () => {
  const name = 'ssl.endpoint.identification.algorithm';
  expect(taken({ [name]: 'none' }).get(name)).toBe('');
  expect(taken({ [name]: 'https', 'ssl.ca.pem': 'x' }).get(name)).toBe('https');
});

it("Kafka's own keys stay as they are", () => {
  const own = new Map([['sasl.mechanism', 'PLAIN']]);
  expect(withLibrdkafkaKeys(own, () => '')).toBe(own);
  expect(taken({ 'sasl.mechanism': 'PLAIN', 'sasl.mechanisms': 'OAUTHBEARER' }).get('sasl.mechanism')).toBe('PLAIN');
});
