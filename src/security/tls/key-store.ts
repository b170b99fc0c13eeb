/**
 * Java's key store model: private keys with their certificate chains, and trusted certificates. The formats (PKCS12,
 * JKS, PEM) differ only in how they are parsed.
 */
import { ConfigError } from '../../config/config-error.ts';
import { cryptoModule } from '../../runtime/modules/builtin-modules.ts';
import { type DerValue, derChild, derChildren, derOctets, readDer } from './der.ts';
import { JKS_MAGIC, readJks } from './jks.ts';
import { decryptWithPassword, isPbes1 } from './password-encryption.ts';
import { type PemEntry, pemEntries, toPem } from './pem.ts';
import { readPkcs12 } from './pkcs12.ts';
import { WrongPasswordError } from './wrong-password-error.ts';

export interface StoreEntry {
  readonly alias: string;
  /** In PKCS8. Null for a trusted certificate, and if keys were not decrypted. */
  readonly key: Uint8Array | null;
  /** In DER: the leaf certificate, followed by its issuers. */
  readonly certificates: readonly Uint8Array[];
}

export interface StoreFile {
  readonly path: string;
  /** `JKS` or `PKCS12`. Java reads either under both names, and so does kts. */
  readonly type: string;
  readonly bytes: Buffer;
  /** If null, a trust store is read without an integrity check. */
  readonly password: string | null;
  /** If null, the store password is used. */
  readonly keyPassword: string | null;
  /** If false, keys are not decrypted and need no password. */
  readonly withKeys: boolean;
}

const SEQUENCE = 0x30;
/** JCEKS has the layout of JKS but encrypts its keys differently. */
const JCEKS_MAGIC = 0xcececece;

/** Whether the bytes start like a key store, including an unsupported format. */
export function isKeyStore(bytes: Buffer): boolean {
  if (bytes[0] === SEQUENCE) return true;
  return bytes.length >= 4 && [JKS_MAGIC, JCEKS_MAGIC].includes(bytes.readUInt32BE(0));
}

/** Reads a JKS or PKCS12 store. Throws a ConfigError that names the file and the problem. */
export function readKeyStore(file: StoreFile): StoreEntry[] {
  const failed = `Failed to load SSL keystore ${file.path} of type ${file.type}`;
  try {
    if (file.bytes.length >= 4 && file.bytes.readUInt32BE(0) === JKS_MAGIC) return readJks(file);
    if (file.bytes[0] === SEQUENCE) return readPkcs12(file);
  } catch (error) {
    if (error instanceof WrongPasswordError) throw wrongPassword(failed, error, file);
    // The parsers' own errors have no code. Any other error comes from reading past the end or from a missing ASN.1 value.
    const isDescribed = error instanceof RangeError && !('code' in error);
    const reason = isDescribed ? error.message : 'the file is corrupt or truncated';
    throw Object.assign(new ConfigError(`${failed}: ${reason}`), { cause: error });
  }
  const hint = formatHint(file.bytes);
  throw new ConfigError(`${failed}: Invalid keystore format`, hint === undefined ? {} : { hint });
}

function formatHint(bytes: Buffer): string | undefined {
  if (bytes.includes('-----BEGIN ')) return 'the file is PEM: set the store type to PEM, and remove the store password';
  if (bytes.length < 4 || bytes.readUInt32BE(0) !== JCEKS_MAGIC) return undefined;
  return 'the file is JCEKS: convert it to PKCS12 with keytool -importkeystore';
}

function wrongPassword(
  failed: string,
  { what }: WrongPasswordError,
  { password, keyPassword }: StoreFile,
): ConfigError {
  if (what === 'store') {
    const hint = 'set ssl.truststore.password, or -Djavax.net.ssl.trustStorePassword for the store of KAFKA_OPTS';
    return new ConfigError(`${failed}: keystore password was incorrect`, password === null ? { hint } : {});
  }
  const hint = 'set ssl.key.password to the password of the private key';
  if (keyPassword === null)
    return new ConfigError(`${failed}: the store password does not decrypt the private key`, { hint });
  return new ConfigError(`${failed}: ssl.key.password does not decrypt the private key`);
}

/** Reads a PEM key store: one private key and its certificate chain. */
export function pemKeyEntry(key: string, chain: string, keyPassword: string | null): StoreEntry {
  const keys = pemEntries(key, 'PRIVATE KEY');
  const [first] = keys;
  if (first === undefined) throw new ConfigError('No matching PRIVATE KEY entries in PEM file');
  if (keys.length > 1) throw new ConfigError(`Expected one private key, but found ${keys.length}`);
  return { alias: 'kafka', key: privateKey(first, keyPassword), certificates: pemCertificates(chain) };
}

function privateKey(entry: PemEntry, passphrase: string | null): Uint8Array {
  const isEncrypted = entry.pem.includes('ENCRYPTED');
  if (isEncrypted && passphrase === null) {
    throw new ConfigError('The private key is encrypted, and ssl.key.password is not set');
  }
  const { createPrivateKey } = cryptoModule();
  try {
    const opened = hasPbes1(entry) ? openedPbes1(entry, passphrase as string) : entry.pem;
    const key = createPrivateKey(passphrase === null ? opened : { key: opened, passphrase });
    return key.export({ type: 'pkcs8', format: 'der' });
  } catch (error) {
    const problem = isEncrypted
      ? 'ssl.key.password does not decrypt the private key'
      : 'Private key could not be loaded';
    throw Object.assign(new ConfigError(problem), { cause: error });
  }
}

/**
 * PBES1 was OpenSSL's default before 1.1, and Java 17 reads nothing newer in PEM. Node's OpenSSL no longer supports it.
 */
function hasPbes1({ label, der }: PemEntry): boolean {
  return label === 'ENCRYPTED PRIVATE KEY' && isPbes1(derChild(readDer(der), 0));
}

function openedPbes1({ der }: PemEntry, password: string): string {
  const [algorithm, encrypted] = derChildren(readDer(der)) as [DerValue, DerValue];
  return toPem('PRIVATE KEY', decryptWithPassword(algorithm, derOctets(encrypted), password));
}

export function pemCertificates(pem: string): Uint8Array[] {
  const found = pemEntries(pem, 'CERTIFICATE');
  if (found.length === 0) throw new ConfigError('No matching CERTIFICATE entries in PEM file');
  return found.map(({ der }) => der);
}
