/** The JVM's default stores (`-Djavax.net.ssl.trustStore` in KAFKA_OPTS), which apply where the `ssl.*` keys name no store. */
import type { SslValue } from './tls-settings.ts';

/** The keys that give a store's content. A client's configuration rejects a key that Kafka does not define. */
const CONTENT_KEYS = {
  trustStore: ['ssl.truststore.location', 'ssl.truststore.certificates'],
  keyStore: ['ssl.keystore.location', 'ssl.keystore.key'],
};

/** Returns `value` itself if the system properties name no such store. */
export function withDefaultStore(
  store: 'trustStore' | 'keyStore',
  value: SslValue,
  systemProperties: ReadonlyMap<string, string> | undefined,
): SslValue {
  const property = (suffix: string): string | null => systemProperties?.get(`javax.net.ssl.${store}${suffix}`) || null;
  const location = property('');
  // NONE is Java's name for a store that is not a file, such as a hardware token.
  if (location === null || location === 'NONE') return value;
  const prefix = `ssl.${store.toLowerCase()}.`;
  const defaults = new Map([
    [`${prefix}location`, location],
    [`${prefix}password`, property('Password')],
    [`${prefix}type`, property('Type')?.toUpperCase() ?? 'JKS'],
  ]);
  const isConfigured = (): boolean => CONTENT_KEYS[store].some((name) => value(name) !== null);
  return (name) => (defaults.has(name) && !isConfigured() ? (defaults.get(name) ?? null) : value(name));
}
