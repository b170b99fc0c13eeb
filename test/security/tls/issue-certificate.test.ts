/** Checks the issued certificates with OpenSSL, through node:crypto. */
import { X509Certificate } from 'node:crypto';
import { expect, it } from 'vitest';
import { nodeRuntime } from '../../../src/runtime/node/node-runtime.ts';
import { type CertificateRequest, issue } from '../../../src/security/tls/issue-certificate.ts';

const { random } = nodeRuntime;
const valid = { fromMs: Date.UTC(2030, 0, 1), untilMs: Date.UTC(2031, 0, 1) };
const subject = { name: 'an authority' };
const authority = { ...issue({ kind: 'authority', subject, hosts: [], ...valid }, random), subject };
const SERVER = '1.3.6.1.5.5.7.3.1';
const CLIENT = '1.3.6.1.5.5.7.3.2';

function made(wanted: Partial<CertificateRequest>, drawn = random) {
  const all: CertificateRequest = {
    kind: 'node',
    subject: { name: 'k1', unit: 'nodes' },
    hosts: [],
    ...valid,
    ...wanted,
  };
  return new X509Certificate(issue(all, drawn, authority).certificate);
}

it('lets only the CA sign, and only a node act as a server', () => {
  const signer = new X509Certificate(authority.certificate);
  const [node, user] = [made({}), made({ kind: 'user', subject: { name: 'alice' } })];
  expect([signer.ca, node.ca, user.ca]).toEqual([true, false, false]);
  expect([node.keyUsage, user.keyUsage]).toEqual([[SERVER, CLIENT], [CLIENT]]);
  expect([node.subject, user.subject]).toEqual(['OU=nodes\nCN=k1', 'CN=alice']);
  for (const one of [signer, node, user]) expect(one.checkIssued(signer) && one.verify(signer.publicKey)).toBe(true);
});

it.each([
  ['*.example.com', 'DNS:*.example.com'],
  ['10.0.0.1', 'IP Address:10.0.0.1'],
  ['2001:db8::1', 'IP Address:2001:DB8:0:0:0:0:0:1'],
  ['64:ff9b::10.0.0.1', 'IP Address:64:FF9B:0:0:0:0:A00:1'],
  ['::ffff:10.0.0.1', 'IP Address:10.0.0.1'],
  ['fe80::1%eth0', 'IP Address:FE80:0:0:0:0:0:0:1'],
])('names the host %s', (host, expected) => {
  expect(made({ hosts: [host] }).subjectAltName).toBe(expected);
});

it('encodes the validity to the second, before and after 2050, when the time type changes', () => {
  const { validFromDate, validToDate } = made({
    fromMs: Date.UTC(2049, 11, 31, 23, 59, 59, 700),
    untilMs: Date.UTC(2050, 0, 1, 0, 0, 0, 700),
  });
  expect([validFromDate.toISOString(), validToDate.toISOString()]).toEqual([
    '2049-12-31T23:59:59.000Z',
    '2050-01-01T00:00:00.000Z',
  ]);
});

it.each([0x00, 0x80, 0xff])('has a positive serial number if every random byte is %i', (byte) => {
  const drawn = { ...random, bytes: (count: number) => Buffer.alloc(count, byte) };
  expect(made({}, drawn).serialNumber).toMatch(/^(?!0+$)[0-9A-F]{32,40}$/);
});
