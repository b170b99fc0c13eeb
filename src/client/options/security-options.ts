/** The options `tls` and `sasl` of `connect`: their checks, and the channel that is made of them with the first connection. */
import { ConfigError } from '../../config/config-error.ts';
import type { ChannelSecurity } from '../../network/client/channel-security.ts';
import type { ClientTls, Runtime, Timers, TlsVersion } from '../../runtime/runtime.ts';
import { isObject } from './option.ts';

type Pem = string | Uint8Array;

/** How the connections are encrypted, in the terms of `node:tls`. All may be left out. */
export interface TlsSettings {
  /** The authorities that are trusted, in PEM. By default those that Node trusts. */
  readonly ca?: Pem | readonly Pem[] | undefined;
  /** This client's certificate and key in PEM, where the brokers ask for one. */
  readonly cert?: Pem | undefined;
  readonly key?: Pem | undefined;
  /** Opens the key. */
  readonly passphrase?: string | undefined;
  /** The name that the certificates of all brokers have. By default each has to have the host that is connected to. */
  readonly servername?: string | undefined;
  /** False accepts any certificate: the connection is encrypted, and may lead to anyone. */
  readonly rejectUnauthorized?: boolean | undefined;
  readonly ciphers?: string | undefined;
  readonly minVersion?: TlsVersion | undefined;
  readonly maxVersion?: TlsVersion | undefined;
}

type Named<Name extends string> = Name | Uppercase<Name>;

export interface PasswordLogin {
  readonly mechanism: Named<'plain' | 'scram-sha-256' | 'scram-sha-512'>;
  readonly username: string;
  readonly password: string;
  /** The user is the id of a delegation token, and the password its HMAC. */
  readonly isToken?: boolean;
}

export interface TokenLogin {
  readonly mechanism: Named<'oauthbearer'>;
  /** Called for each log-in. It returns the token, alone or with SASL extensions, within 30 s. */
  readonly token: () => TokenAnswer | Promise<TokenAnswer>;
}

type TokenAnswer = string | { readonly value: string; readonly extensions?: Readonly<Record<string, string>> };

/** Who logs in, and how. */
export type SaslSettings = PasswordLogin | TokenLogin;

export interface SecurityOptions {
  /** Encrypts the connections, and checks that the brokers are who they say. */
  readonly tls?: boolean | TlsSettings | undefined;
  readonly sasl?: SaslSettings | undefined;
}

const TLS_FIELDS: ReadonlySet<string> = new Set([
  'ca',
  'cert',
  'key',
  'passphrase',
  'servername',
  'rejectUnauthorized',
  'ciphers',
  'minVersion',
  'maxVersion',
] satisfies readonly (keyof TlsSettings)[]);
const SASL_FIELDS: ReadonlySet<string> = new Set(['mechanism', 'username', 'password', 'isToken', 'token']);
const MECHANISMS = ['plain', 'scram-sha-256', 'scram-sha-512', 'oauthbearer'];

/** Names of other libraries. */
const OTHER_NAMES: Readonly<Record<string, string>> = {
  oauthBearerProvider: 'token',
  host: 'servername',
  user: 'username',
  authorizationIdentity: 'username',
};

function refuseUnknown(option: string, given: object, known: ReadonlySet<string>): void {
  const unknown = Object.keys(given).find((name) => !known.has(name));
  if (unknown === undefined) return;
  const other = OTHER_NAMES[unknown];
  const right = other !== undefined && known.has(other) ? `here it is ${other}` : `there are ${[...known].join(', ')}`;
  throw new ConfigError(`${unknown} is no option of ${option}; ${right}`);
}

/** Values are never shown: they may be secrets. */
function checkSasl(sasl: SaslSettings): void {
  refuseUnknown('sasl', sasl, SASL_FIELDS);
  const mechanism = String(sasl.mechanism).toLowerCase();
  if (!MECHANISMS.includes(mechanism)) {
    throw new ConfigError(`sasl.mechanism takes one of ${MECHANISMS.join(', ')}; it is ${sasl.mechanism}`);
  }
  const fields: Readonly<Record<string, unknown>> = { ...sasl };
  if (mechanism === 'oauthbearer') {
    if (typeof fields['token'] === 'function') return;
    throw new ConfigError('sasl.token takes a function that returns the token: async () => …');
  }
  const missing = ['username', 'password'].find((name) => typeof fields[name] !== 'string' || fields[name] === '');
  if (missing !== undefined) throw new ConfigError(`sasl.${missing} takes text that is not empty`);
}

/** Undefined where the connections are plain. Throws a ConfigError for options that cannot work. */
export function securityOf({ tls = false, sasl }: SecurityOptions) {
  if (isObject(tls)) refuseUnknown('tls', tls, TLS_FIELDS);
  if (sasl !== undefined) checkSasl(sasl);
  if (tls === false && sasl === undefined) return undefined;
  return async (runtime: Runtime): Promise<ChannelSecurity> => {
    const { secureChannel } = await import('../../network/client/secure-channel.ts');
    const login = sasl === undefined ? undefined : await loginOf(sasl, runtime);
    if (tls === false) return secureChannel({ login });
    const settings = clientTls(tls === true ? {} : tls);
    return secureChannel({ login, tls: () => settings });
  };
}

function clientTls({ ca, cert, key, ...rest }: TlsSettings): ClientTls {
  const text = (pem: Pem): string => (typeof pem === 'string' ? pem : Buffer.from(pem).toString('utf8'));
  return {
    ...rest,
    ...(ca === undefined ? {} : { ca: [ca].flat().map((pem) => text(pem as Pem)) }),
    ...(cert === undefined ? {} : { cert: text(cert) }),
    ...(key === undefined ? {} : { key: text(key) }),
  };
}

/** Every request to a broker waits for the log-in. */
const TOKEN_MS = 30_000;

async function tokenInTime({ token }: TokenLogin, timers: Timers): Promise<TokenAnswer> {
  const answer = token();
  const late = Promise.withResolvers<never>();
  const refuse = () => late.reject(new Error(`sasl.token has returned nothing for ${TOKEN_MS / 1_000} s`));
  const timer = timers.after(TOKEN_MS, refuse);
  return Promise.race([answer, late.promise]).finally(() => timer.cancel());
}

async function loginOf(sasl: SaslSettings, { random, timers }: Runtime) {
  if ('token' in sasl) {
    const { bearerLogin } = await import('../../security/sasl/token-login.ts');
    return bearerLogin(async () => {
      const token = await tokenInTime(sasl, timers);
      return typeof token === 'string' ? { value: token } : token;
    });
  }
  const { plainLogin, scramLogin, scramMechanism } = await import('../../security/sasl/client-login.ts');
  const mechanism = scramMechanism(sasl.mechanism.toUpperCase());
  return mechanism === undefined ? plainLogin(sasl) : scramLogin(mechanism, sasl, random);
}
