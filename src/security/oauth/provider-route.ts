/**
 * How to reach an identity provider. As in Kafka, the TLS settings come from the `ssl.*` options of the JAAS login module, not from
 * the keys for broker connections. The JVM's default stores and proxy come from the system properties in KAFKA_OPTS.
 */
import { ConfigError } from '../../config/config-error.ts';
import type { HttpProxy, HttpRoute } from '../../runtime/net/http-client.ts';
import type { Clock, Files } from '../../runtime/runtime.ts';
import { withDefaultStore } from '../tls/default-stores.ts';
import { reloadingTls } from '../tls/reloading-tls.ts';

type Properties = ReadonlyMap<string, string>;

interface ProviderEnvironment {
  readonly files: Pick<Files, 'readFileSync' | 'statSync'>;
  readonly clock: Pick<Clock, 'monotonicMs'>;
  readonly systemProperties: Properties;
}

const DEFAULTS: Properties = new Map([['ssl.endpoint.identification.algorithm', 'https']]);

/** `options` are the login module's options. Throws a ConfigError if a store cannot be read. */
export function providerRoute(url: string, options: Properties, environment: ProviderEnvironment): () => HttpRoute {
  const { systemProperties } = environment;
  const proxyFor = (target: URL): HttpProxy | undefined => javaProxy(target, systemProperties);
  if (!/^https:/i.test(url)) return () => ({ proxyFor });
  const given = (name: string): string | null => options.get(name) ?? DEFAULTS.get(name) ?? null;
  const trusting = withDefaultStore('trustStore', given, systemProperties);
  // With `ssl.*` options Kafka builds its own SSL context, which does not use the JVM's default key store.
  const hasOwnContext = [...options.keys()].some((name) => name.startsWith('ssl.'));
  const value = hasOwnContext ? trusting : withDefaultStore('keyStore', trusting, systemProperties);
  if (value === given && !hasOwnContext) return () => ({ proxyFor });
  const tls = reloadingTls(value, environment);
  return () => ({ proxyFor, tls: tls() });
}

/** Java adds these to `http.nonProxyHosts`, unless that property is set to an empty string. */
const LOOPBACK_HOSTS = 'localhost|127.*|[::1]|0.0.0.0|[::0]';

/** Selects a proxy by the rules of Java's DefaultProxySelector. SOCKS proxies are not supported. */
function javaProxy({ protocol, hostname }: URL, properties: Properties): HttpProxy | undefined {
  const scheme = protocol.slice(0, -1);
  const host = properties.get(`${scheme}.proxyHost`);
  if (!host) return undefined;
  const excluded = properties.get('http.nonProxyHosts')?.replace(/^(["'])(.*)\1$/, '$2');
  const patterns = excluded === '' ? [] : `${excluded ?? ''}|${LOOPBACK_HOSTS}`.toLowerCase().split('|');
  if (patterns.some((pattern) => matchesHost(pattern, hostname))) return undefined;
  const portText = properties.get(`${scheme}.proxyPort`) || (scheme === 'https' ? '443' : '80');
  const port = Number(portText);
  if (Number.isInteger(port) && port > 0 && port <= 65_535) return { host, port };
  throw new ConfigError(`invalid port '${portText}' in -D${scheme}.proxyPort of KAFKA_OPTS`);
}

/** A pattern may begin or end with an asterisk. */
function matchesHost(pattern: string, host: string): boolean {
  const text = pattern.replace(/^\*|\*$/g, '');
  if (pattern.startsWith('*')) return pattern.endsWith('*') ? host.includes(text) : host.endsWith(text);
  return pattern.endsWith('*') ? host.startsWith(text) : host === text;
}
