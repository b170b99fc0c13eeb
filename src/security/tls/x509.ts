/** The few certificate fields that Node does not expose, or formats differently from Java. */
import { DER, type DerValue, derChildren, derObjectIdentifier, readDer, toDer } from './der.ts';

/** The attributes that RFC 2253 names. Java writes all others as OIDs. */
const NAMES: Readonly<Record<string, string>> = {
  '2.5.4.3': 'CN',
  '2.5.4.6': 'C',
  '2.5.4.7': 'L',
  '2.5.4.8': 'ST',
  '2.5.4.9': 'STREET',
  '2.5.4.10': 'O',
  '2.5.4.11': 'OU',
  '0.9.2342.19200300.100.1.25': 'DC',
  '0.9.2342.19200300.100.1.1': 'UID',
};

const BMP_STRING = 0x1e;
const UNIVERSAL_STRING = 0x1c;
/** String types with one byte per character: T61String, IA5String and GeneralString. */
const BYTE_STRINGS: readonly number[] = [0x14, 0x16, 0x1b];
const PRINTABLE_STRING = 0x13;

/** Both names in DER. They are equal in a self-signed certificate. */
export function issuerAndSubject(certificate: Uint8Array): { readonly issuer: Buffer; readonly subject: Buffer } {
  const { issuer, subject } = names(certificate);
  return { issuer: issuer.content, subject: subject.content };
}

const fieldsOf = (certificate: Uint8Array): DerValue[] => derChildren(derChildren(readDer(certificate))[0] as DerValue);

/** A version 1 certificate has no extensions. It omits the version field and starts with the serial number. */
export const isVersion1 = (certificate: Uint8Array): boolean => fieldsOf(certificate)[0]?.tag === DER.integer;

function names(certificate: Uint8Array): { readonly issuer: DerValue; readonly subject: DerValue } {
  const fields = fieldsOf(certificate);
  const first = isVersion1(certificate) ? 0 : 1;
  return { issuer: fields[first + 2] as DerValue, subject: fields[first + 4] as DerValue };
}

/** The subject as `X500Principal.getName()` formats it, which is a client's principal: `CN=alice,OU=Payments,C=DE`. */
export function subjectName(certificate: Uint8Array): string {
  return nameText(names(certificate).subject);
}

export function nameText(name: DerValue): string {
  return derChildren(name)
    .map((part) => derChildren(part).map(attributeText).join('+'))
    .reverse()
    .join(',');
}

function attributeText(attribute: DerValue): string {
  const [type, value] = derChildren(attribute) as [DerValue, DerValue];
  const identifier = derObjectIdentifier(type);
  const name = NAMES[identifier];
  const text = stringOf(value);
  if (name === undefined || text === null) return `${name ?? identifier}=#${toDer(value).toString('hex')}`;
  return `${name}=${escaped(text)}`;
}

function stringOf({ tag, content }: DerValue): string | null {
  if (tag === DER.utf8String || tag === PRINTABLE_STRING) return content.toString('utf8');
  if (BYTE_STRINGS.includes(tag)) return content.toString('latin1');
  if (tag === BMP_STRING) return Buffer.from(content).swap16().toString('utf16le');
  if (tag !== UNIVERSAL_STRING) return null;
  return Array.from({ length: content.length / 4 }, (_, i) => String.fromCodePoint(content.readUInt32BE(4 * i))).join(
    '',
  );
}

function escaped(text: string): string {
  return text
    .replace(/[,=+<>#;"\\]/g, '\\$&')
    .replaceAll('\0', '\\00')
    .replace(/^ +| +$/g, (spaces) => '\\ '.repeat(spaces.length));
}
