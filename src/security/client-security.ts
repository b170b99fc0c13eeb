/**
 * What a client needs for its connections, made of Java's keys: `security.protocol`, `ssl.*` and `sasl.*`. Clients of
 * programs and commands use it, and the nodes of a cluster among each other.
 */
import { ConfigError } from '../config/config-error.ts';
import type { SecurityProtocol } from '../config/listeners.ts';
import type { ClientTls, Runtime } from '../runtime/runtime.ts';
import { plainLogin, type SaslLogin, scramLogin, scramMechanism } from './sasl/client-login.ts';
import type { JaasModule } from './sasl/jaas.ts';
import { withDefaultStore } from './tls/default-stores.ts';

/** The text of a key with its default; null when it has none. */
export type KeyValue = (name: string) => string | null;

export interface ClientSecurityOptions {
  readonly protocol: SecurityProtocol;
  /** The SASL mechanism, where the protocol has SASL. */
  readonly mechanism: string;
  readonly value: KeyValue;
  readonly jaas: () => JaasModule;
  readonly runtime: Runtime;
  /** The system properties in KAFKA_OPTS, which may name a proxy and a default trust store. */
  readonly systemProperties?: ReadonlyMap<string, string> | undefined;
  /** Called when certificates were replaced by what cannot be read, and the former ones go on being used. */
  readonly certificatesKept?: ((failure: unknown) => void) | undefined;
}

export interface ClientSecurity {
  readonly tls?: (() => ClientTls) | undefined;
  readonly login?: SaslLogin | undefined;
}

/** Throws a ConfigError for what cannot work. */
export async function clientSecurity(options: ClientSecurityOptions): Promise<ClientSecurity> {
  const { protocol, value, runtime } = options;
  const login = protocol.startsWith('SASL_') ? await loginOf(options) : undefined;
  if (!protocol.endsWith('SSL')) return { login };
  const { followedTls } = await import('./tls/followed-tls.ts');
  const { files, clock } = runtime;
  const trusting = withDefaultStore('trustStore', value, options.systemProperties);
  return { login, tls: followedTls(trusting, { files, clock, kept: options.certificatesKept }) };
}

const KNOWN = 'PLAIN, SCRAM-SHA-256, SCRAM-SHA-512 or OAUTHBEARER';

async function loginOf({
  mechanism,
  value,
  jaas,
  runtime,
  systemProperties,
}: ClientSecurityOptions): Promise<SaslLogin> {
  if (mechanism === 'GSSAPI') {
    throw new ConfigError('sasl.mechanism GSSAPI needs the Kerberos libraries of the system, and kts uses none', {
      hint: `set sasl.mechanism to ${KNOWN}`,
    });
  }
  const scram = scramMechanism(mechanism);
  if (mechanism === 'PLAIN') return plainLogin(credentials(jaas(), mechanism));
  if (scram !== undefined) return scramLogin(scram, credentials(jaas(), mechanism), runtime.random);
  if (mechanism !== 'OAUTHBEARER') {
    throw new ConfigError(`Failed to create SaslClient with mechanism ${mechanism}`, {
      hint: `set sasl.mechanism to ${KNOWN}`,
    });
  }
  const { tokenLogin } = await import('./sasl/token-login.ts');
  return tokenLogin({ value, module: jaas(), runtime, systemProperties });
}

function credentials({ options }: JaasModule, mechanism: string) {
  const username = options.get('username');
  const password = options.get('password');
  if (username === undefined || password === undefined) {
    const missing = username === undefined ? 'username' : 'password';
    throw new ConfigError(`the JAAS configuration for ${mechanism} has no ${missing}`, {
      hint: `write ${missing}="…" in sasl.jaas.config`,
    });
  }
  return { username, password, isToken: options.get('tokenauth')?.toLowerCase() === 'true' };
}
