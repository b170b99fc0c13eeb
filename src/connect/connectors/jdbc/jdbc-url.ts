/** Parses the URLs of PostgreSQL's JDBC driver. A URL may hold a password, so no message repeats its values. */
import { excerpt } from '../../../base/excerpt.ts';
import { ConfigError } from '../../../config/config-error.ts';
import type { DatabaseOptions } from '../database/database.ts';
import { SSL_MODES, type SslMode } from '../database/tls-options.ts';

export interface JdbcConnection extends DatabaseOptions {
  /** The `search_path`. Absent for the user's default. */
  readonly searchPath: string | undefined;
}

const POSTGRES_URL = /^jdbc:postgresql:(?:\/\/([^/?]*)\/?)?([^?]*)(?:\?(.*))?$/s;
const ADDRESS = /^(?:\[([\da-f:.]+)\]|([\w.-]*))(?::(\d{1,5}))?$/i;
const DEFAULT_PORT = 5432;
const NON_VALIDATING_FACTORY = 'org.postgresql.ssl.NonValidatingFactory';

const SUPPORTED_PARAMETERS: ReadonlySet<string> = new Set([
  ...['user', 'password', 'currentSchema', 'ApplicationName', 'connectTimeout'],
  ...['ssl', 'sslmode', 'sslfactory', 'sslrootcert', 'sslcert', 'sslkey', 'sslpassword'],
]);

/** These tune the Java driver, or belong to MySQL's and have no effect in PostgreSQL's. */
const IGNORED_PARAMETERS: ReadonlySet<string> = new Set([
  ...['stringtype', 'reWriteBatchedInserts', 'prepareThreshold', 'preparedStatementCacheQueries', 'preferQueryMode'],
  ...['preparedStatementCacheSizeMiB', 'binaryTransfer', 'defaultRowFetchSize', 'autosave', 'assumeMinServerVersion'],
  ...['tcpKeepAlive', 'tcpNoDelay', 'socketTimeout', 'loginTimeout', 'loggerLevel', 'loggerFile', 'targetServerType'],
  ...['logServerErrorDetail', 'useUnicode', 'characterEncoding', 'serverTimezone', 'useSSL', 'autoReconnect'],
]);

function invalid(reason: string): ConfigError {
  return new ConfigError(`invalid connection.url: ${reason}`);
}

function decode(text: string): string {
  try {
    return decodeURIComponent(text.replaceAll('+', ' '));
  } catch {
    throw invalid('write a literal % as %25');
  }
}

function parseParameters(query: string): ReadonlyMap<string, string> {
  const parameters = new Map<string, string>();
  for (const pair of query.split('&').filter(Boolean)) {
    const [name = '', ...value] = pair.split('=');
    if (!SUPPORTED_PARAMETERS.has(name) && !IGNORED_PARAMETERS.has(name)) {
      // A part without `=` may be the rest of a password.
      if (value.length === 0) throw invalid('a parameter has no value; write a literal & as %26');
      throw invalid(`the parameter '${excerpt(name)}' is not supported; remove it`);
    }
    parameters.set(name, decode(value.join('=')));
  }
  return parameters;
}

function parseSslMode(parameters: ReadonlyMap<string, string>): SslMode {
  const factory = parameters.get('sslfactory');
  if (factory !== undefined && factory !== NON_VALIDATING_FACTORY) {
    throw invalid('sslfactory names a Java class; use sslmode and sslrootcert instead');
  }
  const hasSsl = /^(?:true)?$/i.test(parameters.get('ssl') ?? 'false');
  const name = parameters.get('sslmode') ?? (hasSsl ? (factory ? 'require' : 'verify-full') : 'prefer');
  const mode = SSL_MODES.find((candidate) => candidate === name.toLowerCase());
  if (mode === undefined) throw invalid(`sslmode must be one of ${SSL_MODES.join(', ')}`);
  return mode;
}

/** As in the driver, a user or password in the URL overrides the separate key. Throws a ConfigError. */
export function parseJdbcUrl(url: string, configuredUser = '', configuredPassword = ''): JdbcConnection {
  const match = POSTGRES_URL.exec(url);
  if (match === null) {
    const product = /^jdbc:([\w-]{1,30}):/.exec(url)?.[1];
    if (product === undefined) throw invalid('expected jdbc:postgresql://HOST:PORT/DATABASE');
    throw invalid(`kts writes only to PostgreSQL; for '${product}', run Java's Kafka Connect against kts`);
  }
  const [, authority = '', path = '', query = ''] = match;
  if (url.split('?')[0]?.includes('@')) throw invalid('give the user and password as parameters or as separate keys');
  if (authority.includes(',')) throw invalid('several hosts are not supported; name the primary or a proxy');
  const address = ADDRESS.exec(authority);
  const port = Number(address?.[3] ?? DEFAULT_PORT);
  if (address === null || port < 1 || port > 65_535) throw invalid('expected HOST or HOST:PORT after //');
  const parameters = parseParameters(query);
  const user = parameters.get('user') ?? configuredUser;
  if (user === '') throw invalid('no user is configured; set the user key of the connector, or add ?user=NAME');
  const timeoutSeconds = parameters.get('connectTimeout') ?? '10';
  if (!/^\d{1,6}$/.test(timeoutSeconds)) throw invalid('connectTimeout must be a number of seconds');
  return {
    host: address[1] ?? (address[2] || 'localhost'),
    port,
    database: decode(path) || user,
    user,
    password: parameters.get('password') ?? configuredPassword,
    sslMode: parseSslMode(parameters),
    sslRootCert: parameters.get('sslrootcert'),
    sslCert: parameters.get('sslcert'),
    sslKey: parameters.get('sslkey'),
    sslPassword: parameters.get('sslpassword'),
    applicationName: parameters.get('ApplicationName') ?? 'kts JDBC sink',
    connectTimeoutMs: Number(timeoutSeconds) * 1000,
    searchPath: parameters.get('currentSchema'),
  };
}
