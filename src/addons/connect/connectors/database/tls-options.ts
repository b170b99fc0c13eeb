/** Turns libpq's TLS settings into Node's options. The files are checked first, because OpenSSL's errors name none. */

import type { KeyObject } from 'node:crypto';
import type pg from 'pg';
import { causeText } from '../../../../base/logger.ts';
import { cryptoModule } from '../../../../runtime/modules/builtin-modules.ts';
import type { Runtime } from '../../../../runtime/runtime.ts';
import type { PluginRuntime } from '../../plugin/plugin.ts';

/** The values of libpq's `sslmode`. */
export const SSL_MODES = ['disable', 'allow', 'prefer', 'require', 'verify-ca', 'verify-full'] as const;
export type SslMode = (typeof SSL_MODES)[number];

export interface TlsSettings {
  readonly host: string;
  readonly sslMode: SslMode;
  /** The paths of PEM files. Without `sslRootCert`, `verify-full` uses the CAs that Node trusts. */
  readonly sslRootCert?: string | undefined;
  readonly sslCert?: string | undefined;
  readonly sslKey?: string | undefined;
  readonly sslPassword?: string | undefined;
}

export type ConnectionOptions = Exclude<pg.ClientConfig['ssl'], boolean | undefined>;

type Parameter = 'sslrootcert' | 'sslcert' | 'sslkey' | 'sslpassword';

export class TlsSettingError extends Error {
  /** libpq's name of the setting that needs a change. */
  readonly parameter: Parameter;

  constructor(parameter: Parameter, message: string) {
    super(message);
    this.parameter = parameter;
  }
}

const MAX_PEM_BYTES = 1 << 20;

function readPem(
  parameter: Parameter,
  path: string | undefined,
  { files, checkPath }: PluginRuntime,
): Buffer | undefined {
  if (!path) return undefined;
  let content: Buffer;
  try {
    checkPath?.(path);
    content = files.readFileSync(path, MAX_PEM_BYTES);
  } catch (error) {
    throw new TlsSettingError(parameter, `cannot read the ${parameter} file '${path}': ${causeText(error)}`);
  }
  if (content.includes('-----BEGIN ')) return content;
  throw new TlsSettingError(parameter, `the ${parameter} file '${path}' is not PEM; convert it with openssl`);
}

function privateKey(key: Buffer, passphrase = ''): KeyObject {
  try {
    return cryptoModule().createPrivateKey({ key, passphrase });
  } catch {
    if (!key.includes('ENCRYPTED')) throw new TlsSettingError('sslkey', 'the sslkey file has no valid private key');
    throw new TlsSettingError('sslpassword', 'cannot decrypt the sslkey file; set sslpassword to its password');
  }
}

function checkClientFiles(cert: Buffer | undefined, key: Buffer | undefined, passphrase: string | undefined): void {
  if (key === undefined) {
    if (cert !== undefined) throw new TlsSettingError('sslkey', "sslcert needs sslkey; name the certificate's key");
    return;
  }
  const parsed = privateKey(key, passphrase);
  if (cert === undefined) throw new TlsSettingError('sslcert', "sslkey needs sslcert; name the key's certificate");
  let matches: boolean;
  try {
    matches = new (cryptoModule().X509Certificate)(cert).checkPrivateKey(parsed);
  } catch {
    throw new TlsSettingError('sslcert', 'the sslcert file has no valid certificate');
  }
  if (!matches) throw new TlsSettingError('sslkey', 'the sslkey file has the key of another certificate than sslcert');
}

export function tlsOptions(settings: TlsSettings, runtime: Runtime): ConnectionOptions {
  const { host, sslMode, sslPassword: passphrase } = settings;
  const ca = readPem('sslrootcert', settings.sslRootCert, runtime);
  // Anyone can get a certificate from a public CA, so those CAs prove nothing unless the host name is checked.
  if (sslMode === 'verify-ca' && ca === undefined) {
    const message = "sslmode=verify-ca needs sslrootcert; name the server's CA, or use verify-full";
    throw new TlsSettingError('sslrootcert', message);
  }
  const cert = readPem('sslcert', settings.sslCert, runtime);
  const key = readPem('sslkey', settings.sslKey, runtime);
  checkClientFiles(cert, key, passphrase);
  return {
    ...{ ca, cert, key, passphrase, host },
    // As in libpq, `require` with a CA means `verify-ca`.
    rejectUnauthorized: sslMode === 'verify-full' || sslMode === 'verify-ca' || (sslMode === 'require' && !!ca),
    ...(sslMode === 'verify-full' ? {} : { checkServerIdentity: () => undefined }),
  };
}
