/** The JVM's default stores (`-Djavax.net.ssl.trustStore` in KAFKA_OPTS), which apply where the `ssl.*` keys name no store. */
import type { SslValue } from './tls-settings.ts';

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
    [`${prefix}type`, property('Type') ?? 'JKS'],
  ]);
  const isConfigured = (): boolean => ['location', 'certificates', 'key'].some((name) => value(prefix + name) !== null);
  return (name) => (defaults.has(name) && !isConfigured() ? (defaults.get(name) ?? null) : value(name));
}
