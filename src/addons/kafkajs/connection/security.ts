/** Builds the secure channel from the `ssl`, `sasl` and `socketFactory` options. */
import { asError } from '../../../base/as-error.ts';
import { checkKerberos, isKerberos, loadKerberosLogin } from '../../../client/options/kerberos-option.ts';
import type { Address } from '../../../network/address.ts';
import type { ChannelSecurity } from '../../../network/client/channel-security.ts';
import { LinkError } from '../../../network/client/link.ts';
import { secureChannel } from '../../../network/client/secure-channel.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import { KafkaError } from '../../../protocol/kafka-error.ts';
import { nodeRandom } from '../../../runtime/node/node-time.ts';
import { nodeTimers } from '../../../runtime/node/node-timers.ts';
import { type SocketFactory, socketsFrom, tlsSocketFactory } from '../../../runtime/node/socket-factory.ts';
import { bearerLogin } from '../../../security/oauth/token-login.ts';
import { type SaslLogin, scramLogin } from '../../../security/sasl/client-login.ts';
import { scramMechanism } from '../../../security/sasl/scram.ts';
import { KafkaJSSASLAuthenticationError } from '../errors.ts';
import type { AuthenticationProviderArgs, KafkaConfig, Logger, Mechanism, SASLOptions } from '../types/config.ts';

const LENGTH_BYTES = 4;

/** A mechanism whose only message is a list of fields with NUL bytes between them. */
function fieldsLogin(mechanism: string, fields: readonly string[]): SaslLogin {
  return {
    mechanism,
    hint: 'check the credentials',
    async *begin() {
      yield Buffer.from(fields.join('\0'));
    },
  };
}

function builtInLogin(given: SASLOptions): SaslLogin {
  const name = String(given.mechanism).toUpperCase();
  const sasl = { ...given, mechanism: name.toLowerCase() } as SASLOptions;
  const check = (isValid: unknown, problem: string) => {
    if (!isValid) throw new KafkaJSSASLAuthenticationError(`SASL ${name}: ${problem}`);
  };
  if (sasl.mechanism === 'oauthbearer') {
    check(typeof sasl.oauthBearerProvider === 'function', 'Missing OAuth bearer token provider');
    return bearerLogin(async () => {
      const token = await sasl.oauthBearerProvider();
      if (token?.value == null)
        throw new KafkaError(ErrorCode.SASL_AUTHENTICATION_FAILED, 'Invalid OAuth bearer token');
      return token;
    });
  }
  if (sasl.mechanism === 'aws') {
    const { authorizationIdentity, accessKeyId, secretAccessKey, sessionToken = '' } = sasl;
    check(
      authorizationIdentity && accessKeyId && secretAccessKey,
      'Missing authorizationIdentity, accessKeyId or secretAccessKey',
    );
    return fieldsLogin(name, [authorizationIdentity, accessKeyId, secretAccessKey, sessionToken]);
  }
  const scram = scramMechanism(name);
  check(scram !== undefined || name === 'PLAIN', 'the mechanism is not built in, and needs an authenticationProvider');
  check(sasl.username != null && sasl.password != null, 'Invalid username or password');
  if (scram !== undefined) return scramLogin(scram, sasl, nodeRandom);
  const identity = 'authorizationIdentity' in sasl ? sasl.authorizationIdentity : undefined;
  return fieldsLogin(name, [identity ?? '', sasl.username, sasl.password]);
}

interface Exchange {
  readonly bytes: Buffer;
  readonly reply: PromiseWithResolvers<Uint8Array>;
}

/**
 * Adapts a provider, which calls a function for each exchange, to a login, which yields each request. `failed` rejects
 * when the authentication fails, so that the provider learns of it.
 */
function customLogin(sasl: Mechanism, { host, port }: Address, logger: Logger, failed: Promise<never>): SaslLogin {
  return {
    mechanism: sasl.mechanism.toUpperCase(),
    hint: 'check the authenticationProvider',
    async *begin() {
      let next = Promise.withResolvers<Exchange>();
      const saslAuthenticate: AuthenticationProviderArgs['saslAuthenticate'] = async ({ request, response }) => {
        const reply = Promise.withResolvers<Uint8Array>();
        next.resolve({ bytes: (await request.encode()).subarray(LENGTH_BYTES), reply });
        const bytes = await Promise.race([reply.promise, failed]);
        const framed = Buffer.concat([Buffer.alloc(LENGTH_BYTES), bytes]);
        framed.writeInt32BE(bytes.length);
        return response?.parse(await response.decode(framed));
      };
      const run = async () => sasl.authenticationProvider({ host, port, logger, saslAuthenticate }).authenticate();
      const finished = run().then(
        () => undefined,
        (error) => new KafkaError(ErrorCode.SASL_AUTHENTICATION_FAILED, asError(error).message),
      );
      for (;;) {
        const step = await Promise.race([next.promise, finished]);
        if (step === undefined) return;
        if (step instanceof KafkaError) throw step;
        next = Promise.withResolvers();
        step.reply.resolve(yield step.bytes);
      }
    },
  };
}

function socketFactoryOf({ ssl, socketFactory }: KafkaConfig): SocketFactory | undefined {
  const tls = ssl === true ? {} : ssl || null;
  if (socketFactory) return (target) => socketFactory({ ...target, ssl: tls as object });
  return tls === null ? undefined : tlsSocketFactory(tls);
}

async function loginOf(sasl: NonNullable<KafkaConfig['sasl']>): Promise<SaslLogin> {
  if (!isKerberos(sasl)) return builtInLogin(sasl as SASLOptions);
  checkKerberos(sasl);
  return loadKerberosLogin(sasl);
}

/** Rejects if the credentials are incomplete. */
export async function channelOf(config: KafkaConfig, logger: Logger): Promise<ChannelSecurity> {
  const { ssl, sasl, authenticationTimeout: timeoutMs = 10_000 } = config;
  const factory = socketFactoryOf(config);
  const custom = (sasl as Partial<Mechanism> | undefined)?.authenticationProvider ? (sasl as Mechanism) : undefined;
  const builtIn = sasl && !custom ? await loginOf(sasl) : undefined;
  // The factory applies the TLS options. The channel only has to know about TLS to explain its errors.
  const transport = secureChannel({ login: builtIn, tls: ssl ? () => ({}) : undefined });
  return {
    ...transport,
    connect: (sockets, address, ms) => transport.connect(factory ? socketsFrom(factory) : sockets, address, ms),
    async authenticate(link, options) {
      if (!sasl) return transport.authenticate(link, options);
      const failure = Promise.withResolvers<never>();
      const { address } = link;
      const late = () =>
        failure.reject(new LinkError(`authentication took more than ${timeoutMs} ms`, { address, isTimeout: true }));
      const timer = nodeTimers.after(timeoutMs, late);
      const login = custom
        ? customLogin(custom, address, logger.namespace(`SaslAuthenticator-${sasl.mechanism}`), failure.promise)
        : builtIn;
      try {
        return await Promise.race([
          secureChannel({ login }).authenticate(link, { ...options, timeoutMs }),
          failure.promise,
        ]);
      } catch (error) {
        failure.reject(error);
        throw error;
      } finally {
        timer.cancel();
      }
    },
  };
}
