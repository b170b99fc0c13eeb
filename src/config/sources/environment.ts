/**
 * Converts `KAFKA_*` variables to broker properties as Apache's container image does: `KAFKA_A_B` is `a.b`, `__` is `_`
 * and `___` is `-`. The environment is used only when no properties file is given.
 */
import type { Properties } from '../config-values.ts';
import { BROKER_KEYS } from '../keys/broker-keys.ts';
import { isSecurityProtocol, type SecurityProtocol, splitList } from '../listeners.ts';
import { unescapeValue } from './properties.ts';

export type Environment = Readonly<Record<string, string | undefined>>;

const PREFIX = 'KAFKA_';

/** Variables that configure the JVM, logging or Kafka's shell scripts rather than the broker. */
const NOT_PROPERTIES =
  /^KAFKA_(?:VERSION|HOME|DEBUG|CLASSPATH|CLUSTER_ID|(?:\w+_)?OPTS|JMX_(?:HOSTNAME|PORT)|LOG4J_(?:ROOT_LOGLEVEL|LOGGERS)|TOOLS_LOG4J_LOGLEVEL)$/;

/** Kubernetes and `docker --link` inject these for every service whose name starts with `kafka`. */
const SERVICE_LINK = /_SERVICE_(?:HOST|PORT)(?:_|$)|_PORT_\d+_(?:TCP|UDP|SCTP)(?:_|$)/;

function isServiceLink(name: string, value: string): boolean {
  return SERVICE_LINK.test(name) || (name.endsWith('_PORT') && /^(?:tcp|udp|sctp):\/\//.test(value));
}

/** `LOG_RETENTION__X___Y` is `log.retention_x-y`. */
export function keyOfVariable(name: string): string {
  return name.replace(/_{1,3}/g, (run) => (run.length === 1 ? '.' : run.length === 2 ? '_' : '-')).toLowerCase();
}

/**
 * The other images write each value to a properties file, so compose files rely on its escapes and line continuations.
 * Outside the image a backslash is literal, as in a Windows path, unless the value is visibly continued.
 */
function propertyValue(key: string, text: string, isInImage: boolean): string {
  const isContinued = /\\\r?\n/.test(text) || (key.endsWith('sasl.jaas.config') && text.includes(' \\ '));
  return isInImage || isContinued ? unescapeValue(key, text) : text;
}

/** Returns the properties that the variables with the prefix set. */
export function propertiesFromEnvironment(env: Environment, prefix = PREFIX): Map<string, string> {
  const properties = new Map<string, string>();
  for (const name of Object.keys(env).sort()) {
    const value = env[name];
    if (value === undefined || !name.startsWith(prefix) || name === prefix) continue;
    if (NOT_PROPERTIES.test(name) || isServiceLink(name, value)) continue;
    const key = keyOfVariable(name.slice(prefix.length));
    properties.set(key, propertyValue(key, value, Boolean(env['KTS_CONTAINER'])));
  }
  return properties;
}

/** The protocol of each listener in properties that have not been validated yet. Unknown listeners are omitted. */
export function listenerProtocols(properties: Properties): Map<string, SecurityProtocol> {
  const mapped = new Map(
    splitList((properties.get('listener.security.protocol.map') ?? '').toUpperCase()).map(
      (pair) => pair.split(/\s*:\s*/) as [string, string],
    ),
  );
  const names = ['listeners', 'advertised.listeners', 'controller.listener.names']
    .flatMap((key) => splitList(properties.get(key) ?? ''))
    .map((listener) => (listener.split('://')[0] as string).toUpperCase());
  return new Map(
    names.flatMap((name) => {
      const protocol = mapped.get(name) ?? name;
      return isSecurityProtocol(protocol) ? [[name, protocol] as const] : [];
    }),
  );
}

const MECHANISM_PREFIX = /^(?:plain|gssapi|oauthbearer|scram[._-]sha[._-]\d+)\./;

/** Whether the text can follow `listener.name.NAME.`. A listener reads its JAAS config only with a mechanism. */
function isListenerKey(text: string): boolean {
  return text !== 'sasl.jaas.config' && BROKER_KEYS.has(text.replace(MECHANISM_PREFIX, ''));
}

/**
 * Restores the `_` and `-` in listener and mechanism names that a variable spells with a single underscore:
 * `listener.name.sasl.ssl.scram.sha.512.x` becomes `listener.name.sasl_ssl.scram-sha-512.x`. Otherwise the key would
 * not apply to any listener. A key that is spelled exactly takes precedence.
 */
export function restoreListenerNames(properties: Map<string, string>): void {
  const prefix = 'listener.name.';
  const dotted = (text: string): string => text.replace(/[_-]/g, '.');
  // Longest first, so that SSL_EXTERNAL is not taken for SSL.
  const names = [...listenerProtocols(properties).keys()]
    .map((name) => `${prefix}${name.toLowerCase()}.`)
    .sort((a, b) => b.length - a.length);
  for (const [key, value] of [...properties]) {
    const candidates = names.filter((name) => dotted(key).startsWith(dotted(name)));
    // `external.ssl.client.auth` belongs to EXTERNAL, even if there is a listener EXTERNAL_SSL.
    const start = candidates.find((name) => isListenerKey(key.slice(name.length))) ?? candidates[0];
    if (start === undefined) continue;
    const restored = start + key.slice(start.length).replace(/^scram[._]sha[._](\d+)\./, 'scram-sha-$1.');
    if (restored === key) continue;
    properties.delete(key);
    if (!properties.has(restored)) properties.set(restored, value);
  }
}
