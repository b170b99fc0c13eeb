/**
 * Converts Kafka's `ssl.*` keys to TLS settings for a listener or a client. Configurations that Kafka rejects are
 * rejected with Kafka's message.
 */
import { inSetOrder } from '../../base/java/order.ts';
import { causeText } from '../../base/logger.ts';
import { ConfigError } from '../../config/config-error.ts';
import { SECURITY_LEVEL } from '../../config/keys/kts-keys.ts';
import { cryptoModule } from '../../runtime/modules/builtin-modules.ts';
import { checkClientTls, checkServerTls } from '../../runtime/node/node-tls.ts';
import type { ClientTls, Files, ServerTls, TlsOptions, TlsVersion } from '../../runtime/runtime.ts';
import { pemCertificates, pemKeyEntry, readKeyStore, type StoreEntry } from './key-store.ts';
import { toPem } from './pem.ts';

/** Returns an `ssl.*` key's value or its default, or null if it has neither. */
export type SslValue = (name: string) => string | null;

type StoreFiles = Pick<Files, 'readFileSync'>;

export function clientTls(value: SslValue, files: StoreFiles): ClientTls {
  const verifyHostName = (value('ssl.endpoint.identification.algorithm') ?? '') !== '';
  const settings = { ...tlsOptions(value, files), verifyHostName };
  checkWithOpenSsl(() => checkClientTls(settings));
  return settings;
}

export function serverTls(value: SslValue, files: StoreFiles): ServerTls {
  const clientAuth = value('ssl.client.auth');
  const settings: ServerTls = {
    ...tlsOptions(value, files),
    clientAuth: clientAuth === 'required' || clientAuth === 'requested' ? clientAuth : 'none',
  };
  checkWithOpenSsl(() => checkServerTls(settings));
  return settings;
}

/** Clearer messages for the most common OpenSSL errors. */
const OPENSSL_ERRORS: Readonly<Record<string, string>> = {
  'key values mismatch': 'The private key does not match the certificate, which must be the first in its chain',
  'no cipher match': 'ssl.cipher.suites names no supported cipher suite',
  'ee key too small': `The certificate's key is too short: reissue it with an RSA key of 2048 bits, or lower ${SECURITY_LEVEL}`,
  'ca key too small': `A CA in the certificate chain has a key that is too short: replace the CA, or set ${SECURITY_LEVEL}=1`,
  'ca md too weak': `The certificate chain is signed with SHA-1 or MD5: reissue it with SHA-256, or set ${SECURITY_LEVEL}=0`,
};

/** Checks the settings now, because otherwise every connection would fail with the same error. */
function checkWithOpenSsl(check: () => void): void {
  try {
    check();
  } catch (error) {
    const { message } = error as Error;
    throw Object.assign(new ConfigError(OPENSSL_ERRORS[message] ?? `OpenSSL rejected the ssl settings: ${message}`), {
      cause: error,
    });
  }
}

function tlsOptions(value: SslValue, files: StoreFiles): TlsOptions {
  const own = onePerKeyType(ownEntries(value, files));
  const trusted = trustedCertificates(value, files);
  const suites = listed(value('ssl.cipher.suites'));
  return {
    ...(own.length === 0 ? {} : { key: own.map(keyPem), cert: own.map(chainPem) }),
    ...(trusted === null ? {} : { ca: trusted.map((der) => toPem('CERTIFICATE', der)), hasJavaAnchors: true }),
    ...securityLevel(value(SECURITY_LEVEL)),
    ...(suites.length === 0 ? {} : { ciphers: suites.map(opensslCipher).join(':') }),
    ...versions(listed(value('ssl.enabled.protocols'))),
  };
}

function securityLevel(text: string | null): Pick<TlsOptions, 'securityLevel'> {
  if (text === null) return {};
  if (/^\s*[0-5]\s*$/.test(text)) return { securityLevel: Number(text) };
  throw new ConfigError(`invalid ${SECURITY_LEVEL} '${text}'`, { hint: 'use a number from 0 to 5' });
}

const keyPem = ({ key }: StoreEntry): string => toPem('PRIVATE KEY', key as Uint8Array);
const chainPem = ({ certificates }: StoreEntry): string =>
  certificates.map((der) => toPem('CERTIFICATE', der)).join('');

/**
 * OpenSSL takes one certificate per key type and picks one that the peer supports. Among several of one type, Java
 * picks the first in HashMap order of their aliases. The same store must present the same certificate here.
 */
function onePerKeyType(entries: readonly StoreEntry[]): StoreEntry[] {
  const byKind = new Map<string | undefined, StoreEntry>();
  for (const entry of inSetOrder(entries, ({ alias }) => alias.toLowerCase())) {
    const type = keyType(entry);
    if (!byKind.has(type)) byKind.set(type, entry);
  }
  return [...byKind.values()];
}

function keyType({ key, alias }: StoreEntry): string | undefined {
  try {
    const der = Buffer.from(key as Uint8Array);
    return cryptoModule().createPrivateKey({ key: der, format: 'der', type: 'pkcs8' }).asymmetricKeyType;
  } catch (error) {
    const message = `The private key '${alias}' in ssl.keystore.location is corrupt or of an unsupported type`;
    throw Object.assign(new ConfigError(message), { cause: error });
  }
}

const listed = (text: string | null): string[] =>
  (text ?? '')
    .split(',')
    .map((item) => item.trim())
    .filter((item) => item !== '');

const VERSIONS: readonly TlsVersion[] = ['TLSv1', 'TLSv1.1', 'TLSv1.2', 'TLSv1.3'];

/** OpenSSL takes a minimum and a maximum version, so the list must have no gaps. */
function versions(enabled: readonly string[]): Pick<TlsOptions, 'minVersion' | 'maxVersion'> {
  if (enabled.length === 0) return {};
  const places = enabled.map((name) => VERSIONS.indexOf(name as TlsVersion));
  const unknown = enabled[places.indexOf(-1)];
  if (unknown !== undefined) {
    throw new ConfigError(`Unsupported protocol ${unknown} in ssl.enabled.protocols`, {
      hint: `one of ${VERSIONS.join(', ')}`,
    });
  }
  const first = Math.min(...places);
  const last = Math.max(...places);
  if (new Set(places).size < last - first + 1) {
    throw new ConfigError(`ssl.enabled.protocols=${enabled.join(',')} must not skip a version`);
  }
  return { minVersion: VERSIONS[first] as TlsVersion, maxVersion: VERSIONS[last] as TlsVersion };
}

/** This side's keys with their certificates. A client that presents no certificate has none. */
function ownEntries(value: SslValue, files: StoreFiles): readonly StoreEntry[] {
  const type = value('ssl.keystore.type') ?? 'JKS';
  const path = value('ssl.keystore.location');
  const password = value('ssl.keystore.password');
  const keyPassword = value('ssl.key.password');
  const key = value('ssl.keystore.key');
  const chain = value('ssl.keystore.certificate.chain');
  fail(key !== null && type !== 'PEM', `SSL private key can be specified only for PEM, but key store type is ${type}.`);
  fail(key !== null && chain === null, 'SSL private key is specified, but certificate chain is not specified.');
  fail(key !== null && path !== null, 'Both SSL key store location and separate private key are specified.');
  fail(key === null && chain !== null, 'SSL certificate chain is specified, but private key is not specified');
  fail(
    password !== null && (key !== null || (type === 'PEM' && path !== null)),
    'SSL key store password cannot be specified with PEM format, only key password may be specified.',
  );
  fail(path === null && password !== null, 'SSL key store is not specified, but key store password is specified.');
  if (key !== null && chain !== null) return [pemKeyEntry(key, chain, keyPassword)];
  if (path === null) return [];
  const bytes = storeBytes(path, files);
  if (type === 'PEM') return [pemKeyEntry(bytes.toString('utf8'), bytes.toString('utf8'), keyPassword)];
  fail(password === null, 'SSL key store is specified, but key store password is not specified.');
  const entries = readKeyStore({ path, type, bytes, password, keyPassword, withKeys: true }).filter(
    (entry) => entry.key !== null,
  );
  fail(entries.length === 0, `${path} has no private key: ssl.keystore.location must name a store with a key`);
  return entries;
}

/** Returns null to use the runtime's default CAs. */
function trustedCertificates(value: SslValue, files: StoreFiles): readonly Uint8Array[] | null {
  const type = value('ssl.truststore.type') ?? 'JKS';
  const path = value('ssl.truststore.location');
  const password = value('ssl.truststore.password');
  const inline = value('ssl.truststore.certificates');
  fail(
    inline !== null && type !== 'PEM',
    `SSL trust store certs can be specified only for PEM, but trust store type is ${type}.`,
  );
  fail(
    inline !== null && path !== null,
    'Both SSL trust store location and separate trust certificates are specified.',
  );
  fail(
    password !== null && (inline !== null || (type === 'PEM' && path !== null)),
    'SSL trust store password cannot be specified for PEM format.',
  );
  fail(path === null && password !== null, 'SSL trust store is not specified, but trust store password is specified.');
  if (inline !== null) return pemCertificates(inline);
  if (path === null) return null;
  const bytes = storeBytes(path, files);
  if (type === 'PEM') return pemCertificates(bytes.toString('utf8'));
  const entries = readKeyStore({ path, type, bytes, password, keyPassword: null, withKeys: false });
  fail(entries.length === 0, `${path} has no trusted certificate`);
  // As in Java, the leaf certificate of a key entry is trusted too.
  return entries.flatMap(({ certificates }) => certificates.slice(0, 1));
}

function storeBytes(path: string, files: StoreFiles): Buffer {
  try {
    return files.readFileSync(path);
  } catch (error) {
    const hint = pathHint(path);
    throw new ConfigError(
      `Failed to load SSL keystore ${path}: ${causeText(error)}`,
      hint === undefined ? {} : { hint },
    );
  }
}

function pathHint(path: string): string | undefined {
  if (/^(?:~|\$)/.test(path)) return '~ and $VARIABLE are not expanded in a properties file: use the full path';
  // A properties file drops a single backslash, or turns `\t` into a tab.
  return /^[A-Za-z]:[^\\/]/.test(path) ? 'double each backslash in a properties file, or use /' : undefined;
}

function fail(condition: boolean, message: string): void {
  if (condition) throw new ConfigError(message);
}

/**
 * Translates a Java cipher suite name from `ssl.cipher.suites` to OpenSSL's.
 * `TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256` becomes `ECDHE-RSA-AES128-GCM-SHA256`. TLS 1.3 suites have the same name in
 * both.
 */
function opensslCipher(name: string): string {
  const found = /^(?:TLS|SSL)_(\w+?)_WITH_(\w+)$/.exec(name);
  if (found === null) return name;
  const exchange = found[1] === 'RSA' ? '' : `${found[1]?.replaceAll('_', '-')}-`;
  const cipher = (found[2] as string)
    .replace('3DES_EDE_CBC', 'DES-CBC3')
    .replace(/^CHACHA20_POLY1305_SHA256$/, 'CHACHA20-POLY1305')
    .replace(/^(AES|ARIA|CAMELLIA)_(\d+)_(?:CBC_)?/, '$1$2-')
    .replaceAll('_', '-');
  return `${exchange}${cipher}`;
}
