/** Parses the URLs of PostgreSQL's JDBC driver. A URL may hold a password, so no message repeats its values. */
import { ConfigError } from '../../../../config/config-error.ts';
import type { DatabaseOptions } from '../database/database.ts';
import { type DriverOptions, driverOptions, isDriverParameter, ParameterError } from '../database/driver-parameters.ts';

const POSTGRES_URL = /^jdbc:postgresql:(?:\/\/([^/?]*)\/?)?([^?]*)(?:\?(.*))?$/s;
const ADDRESS = /^(?:\[([\da-f:.]+)\]|([\w.-]*))(?::(\d{1,5}))?$/i;
const DEFAULT_PORT = 5432;
const CONNECT_TIMEOUT_MS = 10_000;
const CREDENTIALS: readonly string[] = ['user', 'password'];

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
    // A part without `=` may be the rest of a password.
    if (value.length === 0 && !isDriverParameter(name) && !CREDENTIALS.includes(name)) {
      throw invalid('a parameter has no value; write a literal & as %26');
    }
    parameters.set(name, decode(value.join('=')));
  }
  return parameters;
}

function urlOptions(parameters: ReadonlyMap<string, string>): DriverOptions {
  try {
    return driverOptions(new Map([...parameters].filter(([name]) => !CREDENTIALS.includes(name))));
  } catch (error) {
    throw error instanceof ParameterError ? invalid(error.message) : error;
  }
}

/** As in the driver, a user or password in the URL overrides the separate key. Throws a ConfigError. */
export function parseJdbcUrl(url: string, configuredUser = '', configuredPassword = ''): DatabaseOptions {
  const match = POSTGRES_URL.exec(url);
  if (match === null) {
    const product = /^jdbc:([\w-]{1,30}):/.exec(url)?.[1];
    if (product === undefined || url.startsWith(`jdbc:${product}:postgresql:`))
      throw invalid('expected jdbc:postgresql://HOST:PORT/DATABASE');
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
  return {
    host: address[1] ?? (address[2] || 'localhost'),
    port,
    database: decode(path) || user,
    user,
    password: parameters.get('password') ?? configuredPassword,
    applicationName: 'kts JDBC sink',
    connectTimeoutMs: CONNECT_TIMEOUT_MS,
    hasLocalSettings: true,
    ...urlOptions(parameters),
  };
}
