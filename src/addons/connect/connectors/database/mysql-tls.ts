/** Turns the TLS settings of MySQL's JDBC driver, which name Java key stores, into the options of mysql2. */

import type { SslOptions } from 'mysql2';
import { causeText } from '../../../../base/logger.ts';
import { ConfigError } from '../../../../config/config-error.ts';
import type { Runtime } from '../../../../runtime/runtime.ts';
import { pemCertificates, readKeyStore, type StoreEntry } from '../../../../security/tls/key-store.ts';
import { toPem } from '../../../../security/tls/pem.ts';
import type { PluginRuntime } from '../../plugin/plugin.ts';

/** The values of Connector/J's `sslMode`, in lower case. */
export const MYSQL_SSL_MODES = ['preferred', 'disabled', 'required', 'verify_ca', 'verify_identity'] as const;
export type MySqlSslMode = (typeof MYSQL_SSL_MODES)[number];

/** The names that MariaDB's driver has for these modes. */
export const MARIADB_SSL_MODES: Readonly<Record<string, MySqlSslMode>> = {
  disable: 'disabled',
  trust: 'required',
  'verify-ca': 'verify_ca',
  'verify-full': 'verify_identity',
};

/** A JKS or PKCS12 file. A trust store may also be a PEM file. */
export interface StoreLocation {
  readonly path: string;
  readonly password?: string | undefined;
}

export interface MySqlTlsSettings {
  readonly sslMode: MySqlSslMode;
  /** With a trust store, TLS is required and the server's certificate is verified, whatever the mode. */
  readonly trustStore?: StoreLocation | undefined;
  readonly keyStore?: StoreLocation | undefined;
}

const MAX_STORE_BYTES = 4 << 20;

function readStore(
  { path, password }: StoreLocation,
  withKeys: boolean,
  { files, checkPath }: PluginRuntime,
): StoreEntry[] {
  let bytes: Buffer;
  try {
    checkPath?.(path);
    bytes = files.readFileSync(path, MAX_STORE_BYTES);
  } catch (error) {
    throw new ConfigError(`cannot read the ${withKeys ? 'key' : 'trust'} store '${path}': ${causeText(error)}`);
  }
  if (!withKeys && bytes.includes('-----BEGIN ')) {
    return [{ alias: 'ca', key: null, certificates: pemCertificates(bytes.toString()) }];
  }
  return readKeyStore({ path, type: 'JKS', bytes, password: password ?? null, keyPassword: null, withKeys });
}

function trustedCertificates(store: StoreLocation, runtime: Runtime): string[] {
  const certificates = readStore(store, false, runtime).flatMap((entry) => entry.certificates);
  if (certificates.length === 0) throw new ConfigError(`the trust store '${store.path}' has no certificate`);
  return certificates.map((der) => toPem('CERTIFICATE', der));
}

function clientIdentity(store: StoreLocation, runtime: Runtime): Pick<SslOptions, 'key' | 'cert'> {
  const entry = readStore(store, true, runtime).find(({ key }) => key !== null);
  if (!entry?.key) throw new ConfigError(`the key store '${store.path}' has no private key`);
  return {
    key: toPem('PRIVATE KEY', entry.key),
    cert: entry.certificates.map((der) => toPem('CERTIFICATE', der)).join(''),
  };
}

/** Whether a server without TLS is acceptable. */
export function allowsPlaintext({ sslMode, trustStore, keyStore }: MySqlTlsSettings): boolean {
  return sslMode === 'disabled' || (sslMode === 'preferred' && !trustStore && !keyStore);
}

/** Returns undefined for plaintext. Throws a ConfigError for settings that cannot take effect. */
export function mySqlTlsOptions(settings: MySqlTlsSettings, runtime: Runtime): SslOptions | undefined {
  const { sslMode, trustStore, keyStore } = settings;
  if (sslMode === 'disabled') return undefined;
  // Anyone can get a certificate from a public CA, so those CAs prove nothing unless the host name is checked.
  if (sslMode === 'verify_ca' && trustStore === undefined) {
    throw new ConfigError("the TLS mode verify_ca needs a trust store; name the server's CA, or use verify_identity");
  }
  return {
    ...(trustStore && { ca: trustedCertificates(trustStore, runtime) }),
    ...(keyStore && clientIdentity(keyStore, runtime)),
    rejectUnauthorized: sslMode === 'verify_identity' || trustStore !== undefined,
    verifyIdentity: sslMode === 'verify_identity',
  };
}
