/**
 * Parses the URLs of MySQL's and MariaDB's JDBC drivers. A parameter that concerns security or the data takes effect or is
 * rejected.
 */
import { excerpt } from '../../../../../base/excerpt.ts';
import { printable } from '../../../../../base/printable.ts';
import type { MySqlOptions } from '../../database/mysql-database.ts';
import { MARIADB_SSL_MODES, MYSQL_SSL_MODES, type MySqlSslMode, type StoreLocation } from '../../database/mysql-tls.ts';
import { decode, invalid, parseAddress, parseParameters, parseUser, type UrlParameters } from '../url-parts.ts';

export interface MySqlUrl extends MySqlOptions {
  /** Checked assignments for a SET statement. */
  readonly sessionVariables: readonly string[];
  /** Whether the source reads a date such as 0000-00-00 as null, instead of failing. */
  readonly readsZeroDateAsNull: boolean;
  readonly readsYearAsDate: boolean;
}

export const MYSQL_URL: RegExp = /^jdbc:(mysql|mariadb):(?:\/\/([^/?]*)\/?([^?]*)(?:\?(.*))?$)?/s;

const DEFAULT_PORT = 3306;
const CONNECT_TIMEOUT_MS = 10_000;
const SUPPORTED = [
  ...['user', 'password', 'connectTimeout', 'sessionVariables', 'zeroDateTimeBehavior', 'yearIsDateType'],
  ...['sslMode', 'useSSL', 'requireSSL', 'verifyServerCertificate', 'trustServerCertificate', 'serverSslCert'],
  ...['trustCertificateKeyStoreUrl', 'trustCertificateKeyStorePassword', 'allowPublicKeyRetrieval'],
  ...['clientCertificateKeyStoreUrl', 'clientCertificateKeyStorePassword', 'enabledTLSProtocols', 'tlsVersions'],
];
/** These tune the Java driver, or lose their effect because the connectors choose the encoding and the time zone. */
const IGNORED = [
  ...['useUnicode', 'characterEncoding', 'characterSetResults', 'charset', 'connectionCollation', 'tinyInt1isBit'],
  ...['serverTimezone', 'connectionTimeZone', 'useTimezone', 'useLegacyDatetimeCode', 'useJDBCCompliantTimezoneShift'],
  ...['autoReconnect', 'autoReconnectForPools', 'maxReconnects', 'initialTimeout', 'failOverReadOnly', 'socketTimeout'],
  ...['rewriteBatchedStatements', 'allowMultiQueries', 'useCursorFetch', 'defaultFetchSize', 'useServerPrepStmts'],
  ...[
    'cachePrepStmts',
    'prepStmtCacheSize',
    'prepStmtCacheSqlLimit',
    'useCompression',
    'tcpKeepAlive',
    'useAffectedRows',
  ],
  ...['nullCatalogMeansCurrent', 'nullDatabaseMeansCurrent', 'nullNamePatternMatchesAll', 'useInformationSchema'],
  ...['createDatabaseIfNotExist', 'permitMysqlScheme', 'trustCertificateKeyStoreType', 'clientCertificateKeyStoreType'],
];
const KNOWN: ReadonlyMap<string, string> = new Map(
  [...SUPPORTED, ...IGNORED].map((name) => [name.toLowerCase(), name]),
);
const SSL_MODES = new Map<string, MySqlSslMode>([
  ...MYSQL_SSL_MODES.map((mode) => [mode, mode] as const),
  ...Object.entries(MARIADB_SSL_MODES),
]);
/** Other variables could change how the server reads or stores a value. */
const SESSION_VARIABLE = /^(?:foreign_key_checks|time_zone|\w+_timeout) ?= ?(?:\w+|'[\w/:+-]+')$/i;

/** Returns the parameters under their documented spelling. */
function knownParameters(query: string): UrlParameters {
  const given = parseParameters(query, (name) => KNOWN.has(name.toLowerCase()));
  return new Map(
    Array.from(given, ([name, value]) => {
      const known = KNOWN.get(name.toLowerCase());
      if (known === undefined) throw invalid(`the parameter '${printable(excerpt(name))}' is not supported; remove it`);
      return [known, value];
    }),
  );
}

function checked(parameters: UrlParameters, name: string, pattern: RegExp, expected: string): string | undefined {
  const value = parameters.get(name);
  if (value === undefined || pattern.test(value)) return value;
  throw invalid(`${name} must be ${expected}`);
}

function flag(parameters: UrlParameters, name: string): boolean | undefined {
  const value = checked(parameters, name, /^(?:true|yes|1|false|no|0)$/i, 'true or false');
  return value === undefined ? undefined : /^[ty1]/i.test(value);
}

function parseSslMode(parameters: UrlParameters, isMariaDb: boolean): MySqlSslMode {
  for (const name of ['enabledTLSProtocols', 'tlsVersions']) {
    checked(parameters, name, /TLSv1\.2/, 'a list with TLSv1.2, because kts accepts TLS 1.2 and 1.3');
  }
  const given = parameters.get('sslMode');
  if (given !== undefined) {
    const mode = SSL_MODES.get(given.toLowerCase());
    if (mode === undefined) throw invalid(`sslMode must be one of ${[...SSL_MODES.keys()].join(', ')}`);
    return mode;
  }
  const usesTls = flag(parameters, 'useSSL');
  if (usesTls === false) return 'disabled';
  if (flag(parameters, 'verifyServerCertificate')) return 'verify_ca';
  if (usesTls && isMariaDb && !flag(parameters, 'trustServerCertificate')) return 'verify_identity';
  return usesTls || flag(parameters, 'requireSSL') ? 'required' : 'preferred';
}

function store(parameters: UrlParameters, prefix: string): StoreLocation | undefined {
  const url = checked(parameters, `${prefix}Url`, /^file:/, 'a file: URL');
  if (url === undefined) return undefined;
  return { path: url.replace(/^file:(?:\/\/)?/, ''), password: parameters.get(`${prefix}Password`) };
}

function sessionVariables(parameters: UrlParameters): string[] {
  const assignments = parameters.get('sessionVariables')?.split(/[,;]/) ?? [];
  if (assignments.every((assignment) => SESSION_VARIABLE.test(assignment))) return assignments;
  throw invalid('sessionVariables may set only foreign_key_checks, time_zone and timeouts; write a literal + as %2B');
}

/** A user or password in the URL overrides the separate key. Throws a ConfigError. */
export function parseMySqlUrl(url: string, configuredUser: string, configuredPassword: string): MySqlUrl {
  const [, product, authority, path = '', query = ''] = MYSQL_URL.exec(url) ?? [];
  if (authority === undefined) throw invalid(`expected jdbc:${product}://HOST:PORT/DATABASE`);
  const address = parseAddress(url, authority, DEFAULT_PORT);
  const parameters = knownParameters(query);
  const caPath = parameters.get('serverSslCert');
  const zeroDates = checked(
    parameters,
    'zeroDateTimeBehavior',
    /^(?:exception|convert_?to_?null)$/i,
    'EXCEPTION or CONVERT_TO_NULL',
  );
  const sslMode = parseSslMode(parameters, product === 'mariadb');
  const trustStore = caPath === undefined ? store(parameters, 'trustCertificateKeyStore') : { path: caPath };
  if (sslMode === 'verify_ca' && trustStore === undefined) {
    throw invalid('kts has no Java trust store to verify the server with; add trustCertificateKeyStoreUrl=file:PATH');
  }
  return {
    ...address,
    database: decode(path) || undefined,
    user: parseUser(parameters, configuredUser),
    password: parameters.get('password') ?? configuredPassword,
    connectTimeoutMs: Number(
      checked(parameters, 'connectTimeout', /^\d{1,9}$/, 'a number of milliseconds') ?? CONNECT_TIMEOUT_MS,
    ),
    sslMode,
    trustStore,
    keyStore: store(parameters, 'clientCertificateKeyStore'),
    allowPublicKeyRetrieval: flag(parameters, 'allowPublicKeyRetrieval'),
    sessionVariables: sessionVariables(parameters),
    readsZeroDateAsNull: /null/i.test(zeroDates ?? ''),
    readsYearAsDate: flag(parameters, 'yearIsDateType') ?? true,
  };
}
