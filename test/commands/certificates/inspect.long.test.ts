/** What `kts certificates show` reports, including problems. */
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { CertificateReader } from '../../../src/commands/certificates/certificate-reader.ts';
import { inspect, inspectionText } from '../../../src/commands/certificates/inspect.ts';
import { keyStore, trustStore } from '../../../src/commands/certificates/stores.ts';
import { nodeRuntime } from '../../../src/runtime/node/node-runtime.ts';
import {
  type Authority,
  certificatePem,
  type Identity,
  issue,
  keyPem,
} from '../../../src/security/tls/issue-certificate.ts';

const { random, files } = nodeRuntime;
const DAY_MS = 86_400_000;
const NOW = Date.UTC(2030, 0, 10);
const STORE = { alias: 'one', password: 'secret-7', random };

let folder: string;
let authority: Authority;
let other: Authority;
let node: Identity;

const valid = { fromMs: NOW - DAY_MS, untilMs: NOW + DAY_MS };
const newAuthority = (name: string): Authority => {
  const subject = { name };
  return { ...issue({ kind: 'authority', subject, hosts: [], ...valid }, random), subject };
};
const newNode = (more: object = {}) =>
  issue(
    { kind: 'node', subject: { name: 'k1', unit: 'nodes' }, hosts: ['k1.example.com'], ...valid, ...more },
    random,
    authority,
  );

beforeAll(() => {
  folder = fs.mkdtempSync(path.join(os.tmpdir(), 'kts-look-'));
  authority = newAuthority('first');
  other = newAuthority('other');
  node = newNode();
});

afterAll(() => fs.rmSync(folder, { recursive: true, force: true }));

function file(name: string, content: string | Uint8Array): string {
  const to = path.join(folder, name);
  fs.writeFileSync(to, content);
  return to;
}

const show = (to: string, { host, config }: { host?: string; config?: string } = {}) =>
  inspect(new CertificateReader(files, config).find(to), { nowMs: NOW, host });
const problemsOf = (to: string, host?: string) =>
  show(to, host === undefined ? {} : { host }).flatMap(({ problems }) => problems);
const pemOf = ({ certificate, key }: Identity) => `${keyPem(key)}${certificatePem(certificate)}`;

describe('a certificate', () => {
  it('is described in plain language', () => {
    expect(inspectionText(show(file('node.pem', pemOf(node))))).toBe(
      'CN=k1,OU=nodes: a certificate with its key\n  for k1.example.com\n  signed by CN=first, valid until 2030-01-11',
    );
  });

  it('is reported outside its validity period', () => {
    const late = newNode({ fromMs: NOW - 3 * DAY_MS, untilMs: NOW - DAY_MS });
    const early = newNode({ fromMs: NOW + DAY_MS, untilMs: NOW + 2 * DAY_MS });
    expect(problemsOf(file('late.pem', pemOf(late)))).toEqual(['it expired on 2030-01-09']);
    expect(problemsOf(file('early.pem', pemOf(early)))).toEqual(['it is not valid before 2030-01-11']);
  });

  it('is checked for the requested host, and for having any host', () => {
    const pem = file('node.pem', pemOf(node));
    expect(problemsOf(pem, 'k1.example.com')).toEqual([]);
    expect(problemsOf(pem, 'k2.example.com')).toEqual(['it is not valid for k2.example.com']);
    expect(problemsOf(pem, '10.0.0.1')).toEqual(['it is not valid for 10.0.0.1']);
    expect(problemsOf(file('nameless.pem', pemOf(newNode({ hosts: [] }))))).toEqual([
      expect.stringContaining('it has no host names'),
    ]);
    expect(problemsOf(file('user.pem', pemOf(newNode({ kind: 'user', hosts: [] }))))).toEqual([]);
  });

  it('is reported if its key does not match', () => {
    const mixed = { certificate: node.certificate, key: newNode().key };
    expect(problemsOf(file('mixed.pem', pemOf(mixed)))).toEqual(['its private key does not match']);
  });
});

describe('properties files', () => {
  const properties = (trusted: Authority) => {
    const lines = [
      `ssl.keystore.location=${file('k.p12', keyStore(node, STORE))}`,
      'ssl.keystore.password=secret-7',
      `ssl.truststore.location=${file('t.p12', trustStore(trusted.certificate, STORE))}`,
      'ssl.truststore.password=secret-7',
    ];
    return file('server.properties', lines.join('\n'));
  };

  it('provide the certificate of a node and its trusted CAs', () => {
    const found = show(properties(authority));
    expect(found.map(({ name, use, problems }) => [name, use, problems])).toEqual([
      ['CN=k1,OU=nodes', 'own key', []],
      ['CN=first', 'trusted', []],
    ]);
  });

  it('are reported if they do not trust their own CA', () => {
    expect(problemsOf(properties(other))).toEqual([expect.stringContaining('its CA is not in the trust store')]);
  });

  it('provide store passwords, from the same folder or from --config', () => {
    const config = properties(authority);
    expect(show(path.join(folder, 'k.p12'))[0]).toMatchObject({ use: 'own key' });
    const store = file('alone.p12', keyStore(node, STORE));
    expect(show(store)[0]).toMatchObject({ use: 'certificate' });
    expect(show(store, { config })[0]).toMatchObject({ use: 'own key' });
    const wrong = file('wrong.conf', 'ssl.keystore.password=secret-8');
    expect(() => show(store, { config: wrong })).toThrow('keystore password was incorrect');
  });
});
