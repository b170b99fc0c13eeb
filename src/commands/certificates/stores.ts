/** Writes key and trust stores in PKCS12 format (RFC 7292), as keytool does since Java 17. */
import { createHash, createHmac } from 'node:crypto';
import { ContentInfo, id_data } from '@peculiar/asn1-cms';
import * as pfx from '@peculiar/asn1-pfx';
import { DigestInfo, sha256 } from '@peculiar/asn1-rsa';
import { AsnBmpStringConverter, AsnConvert, AsnObjectIdentifierConverter, OctetString } from '@peculiar/asn1-schema';
import type { Random } from '../../runtime/runtime.ts';
import type { Identity } from '../../security/tls/issue-certificate.ts';
import { pkcs12Key } from '../../security/tls/password-encryption.ts';

const OID = {
  friendlyName: '1.2.840.113549.1.9.20',
  localKeyId: '1.2.840.113549.1.9.21',
  /** Java trusts a certificate in a PKCS12 store only if it has this attribute. */
  trustedKeyUsage: '2.16.840.1.113894.746875.1.1',
  anyUsage: '2.5.29.37.0',
} as const;

const SALT_BYTES = 16;
/** The passwords are random, so more iterations would add no protection. */
const MAC_KEY = { digest: 'sha256', purpose: 3, iterations: 2048, size: 32 } as const;

const octets = (bytes: Uint8Array | ArrayBuffer): ArrayBuffer => AsnConvert.serialize(new OctetString(bytes));
const data = (content: ArrayBuffer): ContentInfo => new ContentInfo({ contentType: id_data, content: octets(content) });

/** The class's constructor ignores its arguments. */
const attribute = (attrId: string, value: ArrayBuffer): pfx.PKCS12Attribute =>
  Object.assign(new pfx.PKCS12Attribute(), { attrId, attrValues: [value] });
const named = (alias: string): pfx.PKCS12Attribute =>
  attribute(OID.friendlyName, AsnBmpStringConverter.toASN(alias).toBER());

function certificateBag(certificate: Buffer, bagAttributes: pfx.PKCS12Attribute[]): pfx.SafeBag {
  const content = new pfx.CertBag({ certId: pfx.id_x509Certificate, certValue: octets(certificate) });
  return new pfx.SafeBag({ bagId: pfx.id_certBag, bagValue: AsnConvert.serialize(content), bagAttributes });
}

function store(bags: pfx.SafeBag[], { password, random }: StoreOptions): Buffer {
  const content = AsnConvert.serialize(
    new pfx.AuthenticatedSafe([data(AsnConvert.serialize(new pfx.SafeContents(bags)))]),
  );
  const salt = random.bytes(SALT_BYTES);
  const hmac = createHmac(MAC_KEY.digest, pkcs12Key({ ...MAC_KEY, salt }, password));
  const digest = new OctetString(hmac.update(Buffer.from(content)).digest());
  const macData = new pfx.MacData({
    mac: new DigestInfo({ digestAlgorithm: sha256, digest }),
    macSalt: new OctetString(salt),
    iterations: MAC_KEY.iterations,
  });
  return Buffer.from(AsnConvert.serialize(new pfx.PFX({ authSafe: data(content), macData })));
}

export interface StoreOptions {
  /** The name of the entry. */
  readonly alias: string;
  readonly password: string;
  readonly random: Random;
}

/** A key store with one certificate and its key, encrypted with the password. */
export function keyStore({ certificate, key }: Identity, options: StoreOptions): Buffer {
  const id = createHash('sha1').update(certificate).digest();
  const bagAttributes = [named(options.alias), attribute(OID.localKeyId, octets(id))];
  const encrypted = key.export({ type: 'pkcs8', format: 'der', cipher: 'aes-256-cbc', passphrase: options.password });
  const bagValue = Uint8Array.from(encrypted).buffer;
  const keyBag = new pfx.SafeBag({ bagId: pfx.id_pkcs8ShroudedKeyBag, bagValue, bagAttributes });
  return store([keyBag, certificateBag(certificate, bagAttributes)], options);
}

/** A trust store with one CA certificate. */
export function trustStore(certificate: Buffer, options: StoreOptions): Buffer {
  const trusted = attribute(OID.trustedKeyUsage, AsnObjectIdentifierConverter.toASN(OID.anyUsage).toBER());
  return store([certificateBag(certificate, [named(options.alias), trusted])], options);
}
