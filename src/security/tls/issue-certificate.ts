/**
 * Issues certificates (RFC 5280): a self-signed CA, and the node and user certificates that it signs. Keys use the
 * P-256 curve, which every Kafka client supports and whose handshake costs a tenth of an RSA handshake.
 */
import { createHash, createPrivateKey, createPublicKey, generateKeyPairSync, type KeyObject, sign } from 'node:crypto';
import { AsnConvert, OctetString } from '@peculiar/asn1-schema';
import * as x509 from '@peculiar/asn1-x509';
import { hostAddress, isAddress } from '../../base/ip-address.ts';
import type { Random } from '../../runtime/runtime.ts';

/** A certificate with its private key. */
export interface Identity {
  /** In DER. */
  readonly certificate: Buffer;
  readonly key: KeyObject;
}

export interface Subject {
  /** CN, the common name. */
  readonly name: string;
  /** OU, the organizational unit. */
  readonly unit?: string;
}

export interface CertificateRequest {
  readonly kind: 'authority' | 'node' | 'user';
  readonly subject: Subject;
  /** The host names and addresses of a node. */
  readonly hosts: readonly string[];
  readonly fromMs: number;
  readonly untilMs: number;
}

const OID = {
  commonName: '2.5.4.3',
  organizationalUnit: '2.5.4.11',
  ecdsaWithSha256: '1.2.840.10045.4.3.2',
} as const;

const SERIAL_BYTES = 16;

const extension = (extnID: string, value: object, critical = false): x509.Extension =>
  new x509.Extension({ extnID, critical, extnValue: new OctetString(AsnConvert.serialize(value)) });
/** A verifier that does not know a critical extension must reject the certificate. */
const critical = (id: string, value: object): x509.Extension => extension(id, value, true);

/** The parts go from general to specific. The text form has the reverse order: `CN=kafka1,OU=nodes`. */
function nameOf({ name, unit }: Subject): x509.Name {
  const part = (type: string, utf8String: string): x509.RelativeDistinguishedName =>
    new x509.RelativeDistinguishedName([
      new x509.AttributeTypeAndValue({ type, value: new x509.AttributeValue({ utf8String }) }),
    ]);
  const units = unit === undefined ? [] : [part(OID.organizationalUnit, unit)];
  return new x509.Name([...units, part(OID.commonName, name)]);
}

function usageOf({ kind }: CertificateRequest): x509.Extension[] {
  const { digitalSignature, keyCertSign, cRLSign } = x509.KeyUsageFlags;
  const cA = kind === 'authority';
  const usage = [
    critical(x509.id_ce_basicConstraints, new x509.BasicConstraints({ cA })),
    critical(x509.id_ce_keyUsage, new x509.KeyUsage(cA ? keyCertSign | cRLSign : digitalSignature)),
  ];
  if (cA) return usage;
  // Nodes are clients of each other.
  const purposes = kind === 'node' ? [x509.id_kp_serverAuth, x509.id_kp_clientAuth] : [x509.id_kp_clientAuth];
  return [...usage, extension(x509.id_ce_extKeyUsage, new x509.ExtendedKeyUsage(purposes))];
}

function hostNames({ hosts }: CertificateRequest): x509.Extension[] {
  // The library misparses an IPv6 address with an IPv4 suffix, so the address is normalised first.
  const names = hosts.map(
    (host) => new x509.GeneralName(isAddress(host) ? { iPAddress: hostAddress(host) } : { dNSName: host }),
  );
  return names.length === 0 ? [] : [extension(x509.id_ce_subjectAltName, new x509.SubjectAlternativeName(names))];
}

/** The library writes the bytes unchanged, so the first must be neither negative nor a redundant zero. */
function serialNumber(random: Random): ArrayBuffer {
  return Uint8Array.from([1, ...random.bytes(SERIAL_BYTES)]).buffer;
}

const infoOf = (key: KeyObject): x509.SubjectPublicKeyInfo =>
  AsnConvert.parse(createPublicKey(key).export({ type: 'spki', format: 'der' }), x509.SubjectPublicKeyInfo);

/** The key identifier, by which a certificate refers to the key that signed it. */
const keyId = (key: KeyObject): Buffer =>
  createHash('sha1')
    .update(Buffer.from(infoOf(key).subjectPublicKey))
    .digest();

/** A CA created by `kts certificates`, whose subject is known. */
export interface Authority extends Identity {
  readonly subject: Subject;
}

/** Generates a key and its certificate. The certificate is signed by `authority`, or self-signed if that is absent. */
export function issue(wanted: CertificateRequest, random: Random, authority?: Authority): Identity {
  const { privateKey: key } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
  const signer = authority ?? { key, subject: wanted.subject };
  const signatureAlgorithm = new x509.AlgorithmIdentifier({ algorithm: OID.ecdsaWithSha256 });
  const keyIdentifier = new x509.KeyIdentifier(keyId(signer.key));
  const tbsCertificate = new x509.TBSCertificate({
    version: x509.Version.v3,
    serialNumber: serialNumber(random),
    signature: signatureAlgorithm,
    issuer: nameOf(signer.subject),
    validity: new x509.Validity({ notBefore: new Date(wanted.fromMs), notAfter: new Date(wanted.untilMs) }),
    subject: nameOf(wanted.subject),
    subjectPublicKeyInfo: infoOf(key),
    extensions: new x509.Extensions([
      ...usageOf(wanted),
      ...hostNames(wanted),
      extension(x509.id_ce_subjectKeyIdentifier, new x509.SubjectKeyIdentifier(keyId(key))),
      extension(x509.id_ce_authorityKeyIdentifier, new x509.AuthorityKeyIdentifier({ keyIdentifier })),
    ]),
  });
  const signature = sign('sha256', Buffer.from(AsnConvert.serialize(tbsCertificate)), signer.key);
  const signatureValue = Uint8Array.from(signature).buffer;
  const certificate = new x509.Certificate({ tbsCertificate, signatureAlgorithm, signatureValue });
  return { certificate: Buffer.from(AsnConvert.serialize(certificate)), key };
}

export function certificatePem(certificate: Buffer): string {
  const lines = certificate.toString('base64').match(/.{1,64}/g) ?? [];
  return ['-----BEGIN CERTIFICATE-----', ...lines, '-----END CERTIFICATE-----', ''].join('\n');
}

export const keyPem = (key: KeyObject): string => key.export({ type: 'pkcs8', format: 'pem' }).toString();
export const keyFromPem = (pem: string): KeyObject => createPrivateKey(pem);
