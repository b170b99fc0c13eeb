import { createPrivateKey } from 'node:crypto';
import { describe, expect, it } from 'vitest';
import { nodeFiles } from '../../../src/runtime/node/node-files.ts';
import type { TlsOptions } from '../../../src/runtime/runtime.ts';
import { withDefaultStore } from '../../../src/security/tls/default-stores.ts';
import { clientTls, serverTls } from '../../../src/security/tls/tls-settings.ts';
import { certificate, certificatePath, PASSWORD } from '../../support/certificates/certificates.ts';

type Given = Readonly<Record<string, string>>;
const values = (given: Given) => (name: string) => given[name] ?? null;
const client = (given: Given) => clientTls(values(given), nodeFiles);
const server = (given: Given) => serverTls(values(given), nodeFiles);

const node = certificate('node');
const authority = certificate('authority').cert;
const text = (file: string): string => nodeFiles.readFileSync(certificatePath(file)).toString();

const keyStore = (file: string, more: Given = {}): Given => ({
  'ssl.keystore.location': certificatePath(file),
  'ssl.keystore.password': PASSWORD,
  ...more,
});
const trustStore = (file: string, more: Given = {}): Given => ({
  'ssl.truststore.location': certificatePath(file),
  'ssl.truststore.password': PASSWORD,
  ...more,
});

function expectNodesKey({ key, cert }: TlsOptions, chain: readonly string[]): void {
  const [pem] = key as string[];
  expect(createPrivateKey(pem as string).equals(createPrivateKey(node.key as string))).toBe(true);
  expect(cert).toEqual([chain.join('')]);
}

describe('clientTls and serverTls', () => {
  it('read inline PEM with an encrypted key', () => {
    const settings = server({
      'ssl.keystore.type': 'PEM',
      'ssl.keystore.key': text('node-encrypted.key'),
      'ssl.key.password': PASSWORD,
      'ssl.keystore.certificate.chain': `some text\n${node.cert}${authority}`,
      'ssl.truststore.type': 'PEM',
      'ssl.truststore.certificates': authority,
      'ssl.client.auth': 'required',
    });
    expectNodesKey(settings, [node.cert, authority]);
    expect(settings.ca).toEqual([authority]);
    expect(settings.clientAuth).toBe('required');
  });

  it.each(['openssl3.p12', 'openssl1.p12', 'keytool.p12', 'old-keytool.p12', 'pbmac1.p12', 'node.jks'])(
    'read the key with its chain from %s',
    (file) => {
      expectNodesKey(client(keyStore(file)), [node.cert, authority]);
    },
  );

  it('read PEM that was joined into one line, and keys encrypted by OpenSSL 1', () => {
    const inOneLine = (pem: string): string => pem.trim().replaceAll('\n', ' ');
    for (const [key, password] of [
      [text('node.key'), undefined],
      [text('node-encrypted.key'), PASSWORD],
      [text('node-md5-des.key'), PASSWORD],
      [
        createPrivateKey(text('node.key')).export({
          type: 'sec1',
          format: 'pem',
          cipher: 'aes-128-cbc',
          passphrase: 'x',
        }),
        'x',
      ],
    ] as const) {
      const settings = client({
        'ssl.keystore.type': 'PEM',
        'ssl.keystore.key': String(key).includes('DEK-Info') ? String(key) : inOneLine(String(key)),
        ...(password === undefined ? {} : { 'ssl.key.password': password }),
        'ssl.keystore.certificate.chain': inOneLine(node.cert as string),
      });
      expectNodesKey(settings, [node.cert as string]);
    }
  });

  it('pick the same key as Java from a store with several', () => {
    expect(client(keyStore('old-and-new.p12')).cert).toEqual([`${node.cert}${authority}`]);
  });

  it('report OpenSSL errors before the first connection', () => {
    const pem = { 'ssl.keystore.type': 'PEM', 'ssl.keystore.key': text('node.key') };
    const chain = `${authority}${node.cert}`;
    for (const read of [client, server]) {
      expect(() => read({ ...pem, 'ssl.keystore.certificate.chain': chain })).toThrow(/does not match the certificate/);
      expect(() => read({ 'ssl.cipher.suites': 'TLS_WITH_CARE' })).toThrow(
        /^ssl.cipher.suites names no supported cipher suite/,
      );
    }
  });

  it('take the security level from kts.ssl.security.level', () => {
    expect(server({ 'kts.ssl.security.level': '0' }).securityLevel).toBe(0);
    expect(() => client({ 'kts.ssl.security.level': 'low' })).toThrow("invalid kts.ssl.security.level 'low'");
  });

  it("use the JVM's default trust store only if the keys name none", () => {
    const properties = new Map([
      ['javax.net.ssl.trustStore', certificatePath('trust.p12')],
      ['javax.net.ssl.trustStorePassword', PASSWORD],
    ]);
    const trusted = (given: Given) =>
      clientTls(withDefaultStore('trustStore', values(given), properties), nodeFiles).ca;
    expect(trusted({})).toEqual([authority, certificate('stranger').cert]);
    expect(trusted({ 'ssl.truststore.type': 'PEM', 'ssl.truststore.certificates': node.cert })).toEqual([node.cert]);
  });

  it('read a key that has its own password', () => {
    expectNodesKey(client(keyStore('other-password.jks', { 'ssl.key.password': 'keypass' })), [node.cert, authority]);
  });

  it('read trust stores, even without the password if the format allows it', () => {
    const both = [authority, certificate('stranger').cert];
    expect(client(trustStore('trust.p12')).ca).toEqual(both);
    expect([...(client(trustStore('trust.jks')).ca as string[])].sort()).toEqual([...both].sort());
    expect(client({ 'ssl.truststore.location': certificatePath('trust.jks') }).ca).toHaveLength(2);
    // The certificate of a key entry is trusted, whatever the key's password.
    expect(client(trustStore('other-password.jks')).ca).toEqual([node.cert]);
  });

  it('describe a problem with a store in one line', () => {
    const wrong = (given: Given) => () => client(given);
    const other = { 'ssl.keystore.password': 'wrong' };
    for (const file of ['openssl3.p12', 'openssl1.p12', 'pbmac1.p12', 'node.jks']) {
      expect(wrong(keyStore(file, other))).toThrow(
        /^Failed to load SSL keystore .* of type JKS: keystore password was incorrect$/,
      );
    }
    expect(wrong(keyStore('other-password.jks'))).toThrow(/the store password does not decrypt the private key/);
    expect(wrong(keyStore('absent.jks'))).toThrow(/absent.jks: .*ENOENT|absent.jks: no such file/i);
    expect(wrong({ 'ssl.truststore.location': '~/trust.jks' })).toThrow(
      expect.objectContaining({ hint: expect.stringContaining('use the full path') }),
    );
    expect(wrong({ 'ssl.truststore.location': 'C:certs\trust.jks' })).toThrow(
      expect.objectContaining({ hint: expect.stringContaining('double each backslash') }),
    );
    expect(wrong(keyStore('node.pem'))).toThrow(/Invalid keystore format/);
    expect(wrong(keyStore('trust.p12'))).toThrow(/has no private key/);
    expect(wrong({ 'ssl.truststore.location': certificatePath('trust.p12') })).toThrow(/password was incorrect/);
    const pem = { 'ssl.keystore.type': 'PEM', 'ssl.keystore.certificate.chain': node.cert };
    expect(wrong({ ...pem, 'ssl.keystore.key': text('node-encrypted.key') })).toThrow(/ssl.key.password is not set/);
  });

  it('reject what Kafka rejects, with its messages', () => {
    const message = (given: Given): string => {
      try {
        client(given);
        return 'accepted';
      } catch (error) {
        return (error as Error).message;
      }
    };
    expect(message({ 'ssl.keystore.key': 'x' })).toBe(
      'SSL private key can be specified only for PEM, but key store type is JKS.',
    );
    expect(message({ 'ssl.keystore.location': 'x' })).toContain('x');
    expect(message({ 'ssl.keystore.password': 'x' })).toBe(
      'SSL key store is not specified, but key store password is specified.',
    );
    expect(message({ 'ssl.truststore.password': 'x' })).toBe(
      'SSL trust store is not specified, but trust store password is specified.',
    );
  });

  it("translate versions and cipher suites to OpenSSL's", () => {
    const suites = 'TLS_AES_128_GCM_SHA256,TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384';
    expect(client({ 'ssl.enabled.protocols': 'TLSv1.3, TLSv1.2', 'ssl.cipher.suites': suites })).toEqual({
      minVersion: 'TLSv1.2',
      maxVersion: 'TLSv1.3',
      ciphers: 'TLS_AES_128_GCM_SHA256:ECDHE-RSA-AES256-GCM-SHA384',
      verifyHostName: false,
    });
    expect(() => client({ 'ssl.enabled.protocols': 'TLSv1.4' })).toThrow('Unsupported protocol TLSv1.4');
    expect(() => client({ 'ssl.enabled.protocols': 'TLSv1.1,TLSv1.3' })).toThrow('must not skip a version');
    expect(client({ 'ssl.endpoint.identification.algorithm': 'https' }).verifyHostName).toBe(true);
  });
});
