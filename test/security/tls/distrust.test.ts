import { describe, expect, it } from 'vitest';
import { distrust } from '../../../src/security/tls/distrust.ts';
import { certificate } from '../../support/certificates/certificates.ts';

const pem = (...names: string[]): string => names.map((name) => certificate(name).cert).join('');
const nowMs = Date.UTC(2026, 0, 1);
const STRANGE = 'comes from an authority that is not in the trust store';

/** What a handshake of Java's says to the same certificates. */
describe('distrust', () => {
  it.each([
    ['its authority', ['node'], ['stranger', 'authority']],
    ['itself', ['node'], ['node']],
    ['itself, although it has expired', ['expired'], ['expired']],
    ['an authority behind another one', ['behind', 'intermediate'], ['renewed']],
    ['the one between them', ['behind'], ['intermediate']],
    ['both, and it shows none', ['behind'], ['renewed', 'intermediate']],
  ])('trusts a certificate by %s', (_, chain, authorities) => {
    expect(distrust(pem(...chain), { authorities: authorities.map((name) => pem(name)), nowMs })).toBeUndefined();
  });

  it.each([
    [['node'], ['stranger'], `CN=node,O=Example ${STRANGE}`],
    [['behind'], ['renewed'], `CN=behind ${STRANGE}`],
    [['expired'], ['authority'], 'CN=expired has expired on 2021-01-01'],
  ])('refuses %j where %j is trusted', (chain, authorities, why) => {
    expect(distrust(pem(...chain), { authorities: [pem(...authorities)], nowMs })).toBe(why);
  });

  it('refuses a certificate that is not made for its use, unless it is trusted by itself', () => {
    const why = (name: string, isAlsoOfClient: boolean) =>
      distrust(pem(name), { authorities: [pem('short', 'authority')], isAlsoOfClient });
    expect(why('serving', false)).toBeUndefined();
    expect(why('serving', true)).toMatch(/^the extended key usage of CN=serving lacks clientAuth/);
    expect(why('calling', false)).toBe('the extended key usage of CN=calling lacks serverAuth');
    expect(why('node', true)).toBeUndefined();
    expect(distrust(pem('serving'), { authorities: [pem('serving')], isAlsoOfClient: true })).toBeUndefined();
  });

  it('passes over what OpenSSL cannot read in a trust store', () => {
    const unreadable = '-----BEGIN CERTIFICATE-----\nMAMCAQE=\n-----END CERTIFICATE-----\n';
    expect(distrust(pem('node'), { authorities: [unreadable, pem('authority')], nowMs })).toBeUndefined();
  });
});
