/** The settings of the REST API: listeners, TLS, authentication, and the names and origins that may reach it. */
import { isLoopbackHost } from '../../../base/ip-address.ts';
import { ConfigError } from '../../../config/config-error.ts';
import { type PropertyReader, parseHttpListener, readNamedFile } from '../../../config/service-properties.ts';
import { defaultConnectListener } from '../../../config/sources/connect-environment.ts';
import type { Environment } from '../../../config/sources/environment.ts';
import { JAAS_FILE_PROPERTY } from '../../../config/sources/java-options.ts';
import { parseProperties } from '../../../config/sources/properties.ts';
import type { CorsPolicy } from '../../../http/cors.ts';
import type { Files, ServerTls } from '../../../runtime/runtime.ts';
import { BasicAuth } from '../../../security/basic-auth.ts';
import { jaasSection, readListenerTls, rejectEmpty, USERS_FILE } from '../../../security/http-service.ts';

export const ALLOWED_HOSTS = 'kts.allowed.hosts';
export const HTTPS_PREFIX = 'listeners.https.';
const BASIC_AUTH_EXTENSION = 'org.apache.kafka.connect.rest.basic.auth.extension.BasicAuthSecurityRestExtension';
const LOGIN_MODULE = 'org.apache.kafka.connect.rest.basic.auth.extension.PropertyFileLoginModule';
const JAAS_SECTION = 'KafkaConnect';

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

/** Reports whether every caller needs a password or a client certificate. */
export function needsCredentials({ auth, listeners }: RestConfig): boolean {
  return auth !== undefined || listeners.every(({ tls }) => tls?.clientAuth === 'required');
}

/** Reports whether other hosts can call the API without credentials. */
export function isOpenToOtherHosts({ auth, listeners }: RestConfig): boolean {
  return (
    auth === undefined && listeners.some(({ host, tls }) => !isLoopbackHost(host) && tls?.clientAuth !== 'required')
  );
}

/** As in Kafka, one key with the listener's prefix makes the listener ignore all keys without it. */
function readTls(reader: PropertyReader, prefix: string, isUsed: boolean, files: Files) {
  const choices = ['NONE', 'REQUESTED', 'REQUIRED'];
  const clientAuth = reader.choice(`${prefix}ssl.client.auth`, choices) ?? 'NONE';
  if (!reader.text(`${prefix}ssl.client.auth`) && (reader.choice('ssl.client.auth', choices) ?? 'NONE') !== 'NONE') {
    throw new ConfigError(`ssl.client.auth has no effect beside ${prefix}*`, { hint: `set ${prefix}ssl.client.auth` });
  }
  const options = { prefix, suggestedPrefix: HTTPS_PREFIX, clientAuth, isExpected: prefix !== '', isUsed };
  return readListenerTls(reader, files, options);
}

/** Finds the password file as Kafka's extension does. */
function jaasUsersFile(env: Environment, files: Files): string {
  const [module, ...others] = jaasSection(JAAS_SECTION, env['KAFKA_OPTS'], files);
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
  rejectEmpty(reader, USERS_FILE);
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
