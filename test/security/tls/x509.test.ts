import { describe, expect, it } from 'vitest';
import { readDer } from '../../../src/security/tls/der.ts';
import { nameText, subjectName } from '../../../src/security/tls/x509.ts';
import { certificate } from '../../support/certificates/certificates.ts';

/** The results of Java's X500Principal.getEncoded() and getName() for the same name. */
const JAVAS_NAMES: readonly (readonly [string, string])[] = [
  ['301c311a301806035504030c11613d622b633c643e6523663b6722685c69', String.raw`CN=a\=b\+c\<d\>e\#f\;g\"h\\i`],
  ['301b3119301706035504031310206c65616420616e6420747261696c20', String.raw`CN=\ lead and trail\ `],
  ['300d310b300906035504030c022378', String.raw`CN=\#x`],
  ['3022310a3008060355040a1301633114300806035504031301613008060355040b130162', 'CN=a+OU=b,O=c'],
  [
    '302a310a30080603550403130178311c301a06092a864886f70d010901160d61406578616d706c652e636f6d',
    '1.2.840.113549.1.9.1=#160d61406578616d706c652e636f6d,CN=x',
  ],
  [
    '306f310d300b06035504071304546f776e310e300c060355040913055761792031310d300b06035504081304536f6d6531133011060a0992268993f22c6401191603636f6d31173015060a0992268993f22c64011916076578616d706c653111300f060a0992268993f22c640101130175',
    'UID=u,DC=example,DC=com,ST=Some,STREET=Way 1,L=Town',
  ],
  [
    '302c310b3009060355040513023132310b3009060355040c130244723110300e06035504030c074dc3bc6c6c6572',
    'CN=Müller,2.5.4.12=#13024472,2.5.4.5=#13023132',
  ],
  ['300f310d300b0603550403130461202062', 'CN=a  b'],
];

describe('the subject of a certificate', () => {
  it.each(JAVAS_NAMES)('%s is formatted as in Java', (der, name) => {
    expect(nameText(readDer(Buffer.from(der, 'hex')))).toBe(name);
  });

  it('is read from a whole certificate', () => {
    expect(subjectName(certificate('client').der)).toBe(String.raw`CN=alice,OU=Payments,O=Example\, Inc.,C=DE`);
  });

  it('is rejected if the certificate is truncated anywhere', () => {
    const { der } = certificate('client');
    for (let size = 0; size < der.length; size += 7) expect(() => subjectName(der.subarray(0, size))).toThrow();
  });
});
