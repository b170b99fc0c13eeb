/**
 * What connections pass with TLS, SASL or both: the handshakes, and why they fail, in words that name the cause and the
 * way out. An end that does not accept the other one will not do so at another attempt: such errors say `isRefused`.
 */
import { ErrorCode } from '../../protocol/error-codes.ts';
import { KafkaError } from '../../protocol/kafka-error.ts';
import { saslAuthenticateRequest, saslAuthenticateResponse } from '../../protocol/messages/sasl-authenticate.ts';
import { saslHandshakeRequest, saslHandshakeResponse } from '../../protocol/messages/sasl-handshake.ts';
import type { ClientTls } from '../../runtime/runtime.ts';
import type { SaslLogin } from '../../security/sasl/client-login.ts';
import { type Address, addressText } from '../address.ts';
import { api } from '../api.ts';
import { type ChannelSecurity, PLAINTEXT } from './channel-security.ts';
import { type Link, LinkError } from './link.ts';

const SASL_HANDSHAKE = api(saslHandshakeRequest, saslHandshakeResponse);
const SASL_AUTHENTICATE = api(saslAuthenticateRequest, saslAuthenticateResponse);
const NOTHING = Buffer.alloc(0);

export interface SecureChannelOptions {
  /** Asked for each connection. The same settings have to be the same object. */
  readonly tls?: (() => ClientTls) | undefined;
  readonly login?: SaslLogin | undefined;
}

export function secureChannel({ tls, login }: SecureChannelOptions): ChannelSecurity {
  const hungUp = new Set<string>();
  return {
    async connect(sockets, address, timeoutMs) {
      const { host, port } = address;
      if (tls === undefined) return sockets.connect({ host, port, timeoutMs });
      try {
        const connection = await sockets.connect({ host, port, timeoutMs, tls: tls() });
        hungUp.delete(addressText(address));
        return connection;
      } catch (error) {
        throw isHangUp(error as Error) ? afterHangUp(address, hungUp) : explained(error as Error, address);
      }
    },
    // With TLS 1.3 a client hears only after its handshake that its certificate is refused.
    explain: explained,
    authenticate(link, options) {
      return login === undefined ? PLAINTEXT.authenticate(link, options) : logIn(link, login, options.timeoutMs);
    },
  };
}

// ---- TLS ----

const TRUST = 'give the authority that has signed it as ssl.truststore.location (ca in a program)';

/** Node's codes for a certificate that is not accepted: the reason, and the way out. */
const CERTIFICATE_FAULTS: ReadonlyMap<string, readonly [reason: string, hint: string]> = new Map([
  [
    'CERT_HAS_EXPIRED',
    ['its certificate has expired', 'the broker needs a new one; is the clock of this machine right?'],
  ],
  ['CERT_NOT_YET_VALID', ['its certificate is not valid yet', 'is the clock of this machine right?']],
  ['CERT_REVOKED', ['its certificate was revoked', 'the broker needs a new one']],
  ['DEPTH_ZERO_SELF_SIGNED_CERT', ['its certificate is self-signed, and not trusted here', TRUST]],
  ['SELF_SIGNED_CERT_IN_CHAIN', ['its certificate comes from an authority that is not trusted here', TRUST]],
  ['UNABLE_TO_GET_ISSUER_CERT', ['its certificate comes from an authority that is not trusted here', TRUST]],
  ['UNABLE_TO_GET_ISSUER_CERT_LOCALLY', ['its certificate comes from an authority that is not trusted here', TRUST]],
  ['UNABLE_TO_VERIFY_LEAF_SIGNATURE', ['its certificate comes from an authority that is not trusted here', TRUST]],
]);

/**
 * Alerts by which a broker refuses the certificate of this client, or wants one. A broker of kts can refuse one that was
 * shown only in clear behind the handshake, where the alert is a broken record to OpenSSL.
 */
const CLIENT_CERTIFICATE =
  /ALERT_(?:CERTIFICATE_REQUIRED|BAD_CERTIFICATE|CERTIFICATE_UNKNOWN|UNKNOWN_CA|CERTIFICATE_EXPIRED)|BAD_RECORD_(?:TYPE|MAC)|certificate required|unknown ca|bad certificate/i;

function explained(error: Error & { readonly code?: string }, address: Address): Error {
  const refused = (reason: string, hint: string) => {
    return new LinkError(reason, { address, hint, isRefused: true, cause: error });
  };
  const fault = CERTIFICATE_FAULTS.get(error.code ?? '');
  if (fault !== undefined) return refused(...fault);
  if (error.code === 'ERR_TLS_CERT_ALTNAME_INVALID') {
    const names = /.*altnames: (.*)$/.exec(error.message)?.[1] ?? 'another host';
    const hint = `connect to a name that it has, or give the broker a certificate for ${address.host}`;
    return refused(`its certificate is not for ${address.host}, but for ${names}`, hint);
  }
  if (CLIENT_CERTIFICATE.test(`${error.code} ${error.message}`)) {
    return refused(
      'it does not accept the certificate of this client, or wants one',
      'give one that the broker trusts as ssl.keystore.location (cert and key in a program)',
    );
  }
  if (error.code?.endsWith('ALERT_HANDSHAKE_FAILURE')) {
    return refused(
      'it refuses the TLS handshake: it wants a certificate of this client, or shares no cipher suite with it',
      'give a certificate as ssl.keystore.location (cert and key in a program), or look at ssl.cipher.suites',
    );
  }
  return IN_CLEAR.has(error.code ?? '') ? isPlaintext(address) : error;
}

/** Some plain servers answer the greeting in clear. */
const IN_CLEAR: ReadonlySet<string> = new Set(['ERR_SSL_WRONG_VERSION_NUMBER', 'ERR_SSL_PACKET_LENGTH_TOO_LONG']);

function isPlaintext(address: Address): LinkError {
  const hint = 'name a listener with TLS, or take security.protocol=PLAINTEXT or SASL_PLAINTEXT';
  return new LinkError('it speaks no TLS', { address, hint, speaks: 'plaintext' });
}

function isHangUp(error: Error & { readonly code?: string }): boolean {
  return error.code === 'ECONNRESET';
}

/**
 * A plaintext listener of a broker takes the greeting for the size of a huge frame and hangs up. So does a broker that is
 * just stopping, though not twice.
 */
function afterHangUp(address: Address, hungUp: Set<string>): LinkError {
  const text = addressText(address);
  if (hungUp.has(text)) return isPlaintext(address);
  hungUp.add(text);
  return new LinkError('it hung up before the TLS handshake was done', { address });
}

// ---- SASL ----

async function logIn(link: Link, login: SaslLogin, timeoutMs: number): Promise<number> {
  const refused = (reason: string, details: { hint?: string; theirWords?: string } = {}) => {
    return new LinkError(reason, { address: link.address, isRefused: true, ...details });
  };
  const { mechanism } = login;
  const version = link.version(SASL_HANDSHAKE);
  const sends = link.version(SASL_AUTHENTICATE);
  if (version === undefined || version === 0 || sends === undefined) throw refused('it is too old to log in to');
  const { errorCode, mechanisms } = await link.send(SASL_HANDSHAKE, version, { mechanism }, timeoutMs);
  if (errorCode === ErrorCode.ILLEGAL_SASL_STATE) {
    throw refused('it takes no log-in here', {
      hint: 'name a SASL listener, or take security.protocol=PLAINTEXT or SSL',
    });
  }
  if (errorCode !== ErrorCode.NONE) {
    const reason = `it has not the mechanism ${mechanism}, but ${mechanisms.join(', ') || 'none'}`;
    throw refused(reason, { hint: 'set sasl.mechanism to one of those' });
  }
  try {
    const lifetimeMs = await exchange(link, login, sends, timeoutMs);
    // Version 0 of the answers tells no end at all.
    if (lifetimeMs > 0 || sends === 0 || !login.isToken) return lifetimeMs;
    throw new KafkaError(ErrorCode.DELEGATION_TOKEN_EXPIRED, 'the delegation token has expired');
  } catch (error) {
    if (!(error instanceof KafkaError)) throw error;
    const isTheirs = error instanceof BrokerRefusal;
    const reason = isTheirs ? `it refuses the log-in: ${error.message}` : error.message;
    const isOver = error.code === ErrorCode.DELEGATION_TOKEN_EXPIRED;
    const hint = isOver ? 'log in with a new one, which kts delegation-tokens --create makes' : login.hint;
    throw refused(reason, { hint, ...(isTheirs ? { theirWords: error.message } : {}) });
  }
}

/** Other errors of a log-in come from this end: no token could be had, or the broker has not proved who it is. */
class BrokerRefusal extends KafkaError {}

/** Sends what the mechanism says until it has nothing more to say. */
async function exchange(link: Link, login: SaslLogin, version: number, timeoutMs: number): Promise<number> {
  const steps = login.begin();
  let lifetimeMs = 0;
  for (let step = await steps.next(NOTHING); !step.done; ) {
    const answer = await link.send(SASL_AUTHENTICATE, version, { authBytes: step.value }, timeoutMs);
    if (answer.errorCode !== ErrorCode.NONE) {
      throw new BrokerRefusal(answer.errorCode, answer.errorMessage ?? 'Authentication failed');
    }
    lifetimeMs = answer.sessionLifetimeMs;
    step = await steps.next(answer.authBytes);
  }
  return lifetimeMs;
}
