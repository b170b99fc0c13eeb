import { describe, expect, it } from 'vitest';
import { rejectionReason } from '../../../src/security/tls/trust-check.ts';
import { certificate } from '../../support/certificates/certificates.ts';

const pem = (...names: string[]): string => names.map((name) => certificate(name).cert).join('');
const nowMs = Date.UTC(2026, 0, 1);
const STRANGE = 'was issued by a CA that is not in the trust store';

/** The expected results are those of a Java handshake with the same certificates. */
describe('rejectionReason', () => {
  it.each([
    ['its CA', ['node'], ['stranger', 'authority']],
    ['itself', ['node'], ['node']],
    ['itself, although it has expired', ['expired'], ['expired']],
    ['a root above an intermediate', ['behind', 'intermediate'], ['renewed']],
    ['the intermediate', ['behind'], ['intermediate']],
    ['both, with neither in the chain', ['behind'], ['renewed', 'intermediate']],
  ])('trusts a certificate by %s', (_, chain, authorities) => {
    expect(
      rejectionReason(pem(...chain), { authorities: authorities.map((name) => pem(name)), nowMs }),
    ).toBeUndefined();
  });

  it.each([
    [['node'], ['stranger'], `CN=node,O=Example ${STRANGE}`],
    [['behind'], ['renewed'], `CN=behind ${STRANGE}`],
    [['expired'], ['authority'], 'CN=expired expired on 2021-01-01'],
  ])('rejects %j if %j is trusted', (chain, authorities, why) => {
    expect(rejectionReason(pem(...chain), { authorities: [pem(...authorities)], nowMs })).toBe(why);
  });

  it('rejects a certificate with the wrong key usage, unless it is itself trusted', () => {
    const why = (name: string, isAlsoClient: boolean) =>
      rejectionReason(pem(name), { authorities: [pem('short', 'authority')], isAlsoClient });
    expect(why('serving', false)).toBeUndefined();
    expect(why('serving', true)).toMatch(/^the extended key usage of CN=serving lacks clientAuth/);
    expect(why('calling', false)).toBe('the extended key usage of CN=calling lacks serverAuth');
    expect(why('node', true)).toBeUndefined();
    expect(rejectionReason(pem('serving'), { authorities: [pem('serving')], isAlsoClient: true })).toBeUndefined();
  });

  it('skips trust store entries that OpenSSL cannot parse', () => {
    const unreadable = '-----BEGIN CERTIFICATE-----\nMAMCAQE=\n-----END CERTIFICATE-----\n';
    expect(rejectionReason(pem('node'), { authorities: [unreadable, pem('authority')], nowMs })).toBeUndefined();
  });
});
