/**
 * How to reach an identity provider. As in Kafka, the TLS settings come from the `ssl.*` options of the JAAS login module, not from
 * the keys for broker connections. The JVM's default stores and proxy come from the system properties in KAFKA_OPTS.
 */
import { ConfigError } from '../../config/config-error.ts';
import type { HttpRoute } from '../../runtime/net/http-client.ts';
import { javaProxy } from '../../runtime/net/proxy.ts';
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
  const proxyFor = (target: URL) => javaProxy(target, systemProperties, (message) => new ConfigError(message));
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
