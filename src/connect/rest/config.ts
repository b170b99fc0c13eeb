/** The settings of the REST API: listeners, TLS, authentication, and the names and origins that may reach it. */
import { ConfigError } from '../../config/config-error.ts';
import { SECURITY_LEVEL } from '../../config/keys/kts-keys.ts';
import { type PropertyReader, parseHttpListener, readNamedFile } from '../../config/service-properties.ts';
import { defaultConnectListener } from '../../config/sources/connect-environment.ts';
import type { Environment } from '../../config/sources/environment.ts';
import { JAAS_FILE_PROPERTY, systemProperties } from '../../config/sources/java-options.ts';
import { parseProperties } from '../../config/sources/properties.ts';
import type { CorsPolicy } from '../../http/cors.ts';
import type { Files, ServerTls } from '../../runtime/runtime.ts';
import { BasicAuth } from '../../security/basic-auth.ts';
import { parseJaasFile } from '../../security/sasl/jaas.ts';

/** The path of a password file, as for the schema registry. It replaces Kafka's extension and its JAAS file. */
export const USERS_FILE = 'kts.users.file';
export const ALLOWED_HOSTS = 'kts.allowed.hosts';
export const HTTPS_PREFIX = 'listeners.https.';
const BASIC_AUTH_EXTENSION = 'org.apache.kafka.connect.rest.basic.auth.extension.BasicAuthSecurityRestExtension';
const LOGIN_MODULE = 'org.apache.kafka.connect.rest.basic.auth.extension.PropertyFileLoginModule';
const JAAS_SECTION = 'KafkaConnect';
const TLS_KEY =
  /^ssl\.(?:(?:key|trust)store\.(?:location|password|type|key|certificates|certificate\.chain)|key\.password|cipher\.suites|enabled\.protocols|client\.auth|protocol|endpoint\.identification\.algorithm)$/;

export interface RestListener {
  readonly host: string;
  readonly port: number;
  readonly tls: ServerTls | undefined;
}

export interface RestConfig extends CorsPolicy {
  readonly listeners: readonly RestListener[];
  /** Whether the listeners use the same `ssl.*` keys as the Kafka clients. */
  readonly usesClientStores: boolean;
  readonly auth: BasicAuth | undefined;
  readonly advertised: { readonly host: string | undefined; readonly port: number; readonly isSecure: boolean };
  /** Further names under which clients reach the worker, or `*`. */
  readonly allowedHosts: readonly string[];
}

/** As in Kafka, one key with the listener's prefix makes the listener ignore all keys without it. */
async function readTls(reader: PropertyReader, prefix: string, isUsed: boolean, files: Files) {
  const keys = [...reader.properties.keys()].filter(
    (key) => key.startsWith(prefix) && TLS_KEY.test(key.slice(prefix.length)),
  );
  const values = new Map(keys.map((key) => [key.slice(prefix.length), reader.text(key)]));
  const choices = ['NONE', 'REQUESTED', 'REQUIRED'];
  const clientAuth = reader.choice(`${prefix}ssl.client.auth`, choices) ?? 'NONE';
  if (!values.get('ssl.client.auth') && (reader.choice('ssl.client.auth', choices) ?? 'NONE') !== 'NONE') {
    throw new ConfigError(`ssl.client.auth has no effect beside ${prefix}*`, { hint: `set ${prefix}ssl.client.auth` });
  }
  if (!isUsed) {
    if (prefix === '' && clientAuth === 'NONE') return undefined;
    throw new ConfigError('TLS is configured, but no listener uses it', { hint: 'set listeners=https://HOST:PORT' });
  }
  if (!values.get('ssl.keystore.location') && !values.get('ssl.keystore.key')) {
    throw new ConfigError('an https listener needs a certificate', {
      hint: `set ${HTTPS_PREFIX}ssl.keystore.location`,
    });
  }
  if (clientAuth !== 'NONE' && !values.get('ssl.truststore.location') && !values.get('ssl.truststore.certificates')) {
    throw new ConfigError('client certificates need a CA to check them', {
      hint: `set ${prefix}ssl.truststore.location`,
    });
  }
  values.set('ssl.client.auth', clientAuth.toLowerCase()).set(SECURITY_LEVEL, reader.text(SECURITY_LEVEL));
  const { serverTls } = await import('../../security/tls/tls-settings.ts');
  return serverTls((key) => values.get(key) ?? null, files);
}

/** Finds the password file as Kafka's extension does. */
function jaasUsersFile(env: Environment, files: Files): string {
  const system = systemProperties(env['KAFKA_OPTS']);
  const path = system.get(JAAS_FILE_PROPERTY);
  const sections =
    path === undefined ? undefined : parseJaasFile(readNamedFile(files, path, JAAS_FILE_PROPERTY), system);
  const [module, ...others] = sections?.get(JAAS_SECTION) ?? [];
  const file = module?.options.get('file');
  if (module?.loginModule === LOGIN_MODULE && file !== undefined && others.length === 0) return file;
  throw new ConfigError(`basic authentication needs a JAAS section ${JAAS_SECTION} with one PropertyFileLoginModule`, {
    hint: `name its file with -D${JAAS_FILE_PROPERTY} in KAFKA_OPTS, or set ${USERS_FILE} instead`,
  });
}

function readAuth(reader: PropertyReader, env: Environment, files: Files): BasicAuth | undefined {
  const extensions = reader.list('rest.extension.classes');
  const unsupported = extensions.find((name) => name !== BASIC_AUTH_EXTENSION);
  if (unsupported !== undefined) {
    throw new ConfigError(`the REST extension ${unsupported} is not supported, because kts cannot load Java classes`, {
      hint: 'remove it from rest.extension.classes; kts supports BasicAuthSecurityRestExtension',
    });
  }
  // An empty value, as from an unset shell variable, must not turn authentication off.
  if (reader.properties.get(USERS_FILE)?.trim() === '') {
    throw new ConfigError(`${USERS_FILE} is empty`, { hint: 'give it a value, or remove it' });
  }
  const usersFile = reader.text(USERS_FILE);
  if (usersFile === undefined && extensions.length === 0) return undefined;
  const path = usersFile ?? jaasUsersFile(env, files);
  const users = parseProperties(readNamedFile(files, path, 'the configuration'));
  return new BasicAuth(path, users, ['*'], usersFile === undefined ? 'plain' : 'jetty');
}

export async function readRestConfig(reader: PropertyReader, env: Environment, files: Files): Promise<RestConfig> {
  const fallback = defaultConnectListener((key) => reader.text(key), env);
  const listeners = reader.list('listeners', fallback).map(parseHttpListener);
  const [first] = listeners;
  if (first === undefined) throw new ConfigError('listeners is empty', { hint: 'write http://HOST:PORT' });
  const hasTls = listeners.some(({ isSecure }) => isSecure);
  const prefix = reader.unread.some((key) => key.startsWith(HTTPS_PREFIX)) ? HTTPS_PREFIX : '';
  const tls = await readTls(reader, prefix, hasTls, files);
  const scheme = reader.choice('rest.advertised.listener', ['HTTP', 'HTTPS']);
  return {
    listeners: listeners.map(({ host, port, isSecure }) => ({ host, port, tls: isSecure ? tls : undefined })),
    usesClientStores: hasTls && prefix === '',
    auth: readAuth(reader, env, files),
    advertised: {
      host: reader.text('rest.advertised.host.name'),
      port: reader.integer('rest.advertised.port', 0, 0, 65_535),
      isSecure: scheme === 'HTTPS',
    },
    allowedHosts: reader.list(ALLOWED_HOSTS).map((name) => name.toLowerCase()),
    allowedOrigins: reader.list('access.control.allow.origin'),
    allowedMethods: reader.list('access.control.allow.methods', 'GET,POST,HEAD').map((name) => name.toUpperCase()),
  };
}
