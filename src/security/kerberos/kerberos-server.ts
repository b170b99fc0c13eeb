/**
 * The server side of SASL GSSAPI (RFC 4752). A client has an identity only after its last message, which proves that it
 * holds the ticket's session key. The server never contacts the KDC.
 */
import { KtsError } from '../../base/kts-error.ts';
import { systemGssapi } from '../../runtime/node/gssapi/gssapi-process.ts';
import {
  type Acceptance,
  type Gssapi,
  type GssapiCalls,
  KERBEROS_OID,
  KerberosError,
  MAX_TOKEN_BYTES,
} from '../../runtime/node/gssapi/messages.ts';
import { accepted, OTHER_IDENTITY, rejected, type SaslServer, type SaslStep } from '../sasl/sasl-server.ts';
import type { KerberosNameMapper, KerberosServerSettings } from './kerberos-settings.ts';
import { allowsNoLayer, LAYER_BYTES, NO_LAYER } from './security-layer.ts';
import { TokenQueue } from './token-queue.ts';

export interface KerberosServiceOptions {
  readonly settings: KerberosServerSettings;
  readonly userNameOf: KerberosNameMapper;
}

export interface KerberosService {
  /** Rejects with a KtsError if the library or the principal's key is missing. */
  check(): Promise<ReturnType<GssapiCalls['check']>>;
  newServer(clientAddress?: string): SaslServer;
  /** Lets the library's process end. */
  close(): void;
}

/** The mechanism and the token type that follow the outer tag and length (RFC 4121, section 4.1). */
const AP_REQUEST_PREFIX = Buffer.from(`0609${KERBEROS_OID}0100`, 'hex');

export function kerberosService(
  options: KerberosServiceOptions,
  gssapi: Gssapi = systemGssapi(options.settings),
): KerberosService {
  // The node's own clients share the process, and must not end it when they close.
  const close = gssapi.retain();
  const queue = new TokenQueue();
  return {
    close,
    check: () =>
      gssapi.call('check').catch(({ message, hint }: KerberosError) => {
        throw new KtsError(message, { hint });
      }),
    newServer: (clientAddress = '') => new KerberosServer(gssapi, options, queue, clientAddress),
  };
}

/** Keeps SPNEGO, NTLM, IAKERB and any other installed mechanism from ever seeing a token. */
function isApRequest(token: Buffer): boolean {
  const [tag, length = 0] = token;
  const start = length < 0x80 ? 2 : 2 + length - 0x80;
  return tag === 0x60 && AP_REQUEST_PREFIX.equals(token.subarray(start, start + AP_REQUEST_PREFIX.length));
}

/**
 * kafka-python and aiokafka send the broker's name as the authorization id: `kafka@host` with whichever alias they
 * connected to, or the broker's principal. Such an id is ignored, and the client keeps the identity of its ticket.
 */
function namesService(id: string, principal: string, { client, defaultRealm }: Acceptance): boolean {
  const [name = '', realm = defaultRealm] = principal.split('@');
  // The library leaves the realm of a canonical name empty until the KDC has resolved it.
  if ([name, `${name}@`, `${name}@${realm}`].includes(id)) return true;
  const [service, ownHost] = name.split('/');
  const [, named, host = ''] = /^([^/@]+)@([^/@]+)$/.exec(id) ?? [];
  const isRealm = [realm, defaultRealm, client.split('@').at(-1)].includes(host);
  return named === service && (!isRealm || host.toLowerCase() === ownHost);
}

const invalid = (reason: string): SaslStep => ({ ...rejected(), reason });
const unavailable = (reason: string): SaslStep => ({ ...invalid(reason), isRetriable: true });

class KerberosServer implements SaslServer {
  readonly #gssapi: Gssapi;
  readonly #options: KerberosServiceOptions;
  readonly #queue: TokenQueue;
  readonly #clientAddress: string;
  /** Set while a context has to be freed. */
  #acceptance: Acceptance | undefined;
  #hasOffered = false;
  #isClosed = false;

  constructor(gssapi: Gssapi, options: KerberosServiceOptions, queue: TokenQueue, clientAddress: string) {
    this.#gssapi = gssapi;
    this.#options = options;
    this.#queue = queue;
    this.#clientAddress = clientAddress;
  }

  async evaluate(message: Buffer): Promise<SaslStep> {
    if (message.length > MAX_TOKEN_BYTES) return invalid(`the Kerberos token is larger than ${MAX_TOKEN_BYTES} bytes`);
    const step = await this.#queue.run(this.#clientAddress, message.length, () => this.#step(message));
    return step ?? unavailable('too many Kerberos logins are in progress');
  }

  async #step(message: Buffer): Promise<SaslStep> {
    if (this.#isClosed) return unavailable('the connection was closed');
    try {
      if (this.#acceptance === undefined) return await this.#accept(message);
      if (this.#hasOffered) return await this.#finish(this.#acceptance, message);
      return message.length === 0 ? this.#offer(this.#acceptance) : invalid('expected an empty GSSAPI message');
    } catch (error) {
      if (!(error instanceof KerberosError)) throw error;
      const reason = `${error.message}; ${error.hint}`;
      // Only a client with a genuine ticket gets as far as the comparison of the clocks.
      if (error.kind === 'clock') return rejected(`Authentication failed: ${reason}`);
      return error.kind === 'unavailable' ? unavailable(reason) : invalid(reason);
    } finally {
      if (this.#isClosed) this.close();
    }
  }

  close(): void {
    this.#isClosed = true;
    // The call fails only if the process has ended, and the context with it.
    if (this.#acceptance !== undefined) this.#gssapi.call('release', this.#acceptance.context).catch(() => undefined);
    this.#acceptance = undefined;
  }

  async #accept(token: Buffer): Promise<SaslStep> {
    if (!isApRequest(token)) return invalid('the token is not a Kerberos 5 authentication request');
    this.#acceptance = await this.#gssapi.call('accept', token.toString('base64'), NO_LAYER);
    const { proof } = this.#acceptance;
    // Java's clients do not ask the broker to prove its identity.
    return proof === '' ? this.#offer(this.#acceptance) : { response: Buffer.from(proof, 'base64') };
  }

  #offer({ offer }: Acceptance): SaslStep {
    this.#hasOffered = true;
    return { response: Buffer.from(offer, 'base64') };
  }

  async #finish(acceptance: Acceptance, token: Buffer): Promise<SaslStep> {
    const { context, client, defaultRealm } = acceptance;
    this.#acceptance = undefined;
    const choice = Buffer.from(await this.#gssapi.call('finish', context, token.toString('base64')), 'base64');
    if (!allowsNoLayer(choice)) return rejected('Authentication failed: SASL security layers are not supported');
    if (client.startsWith('WELLKNOWN/ANONYMOUS@')) return rejected('Authentication failed: the ticket is anonymous');
    const { settings, userNameOf } = this.#options;
    const name = userNameOf(client, defaultRealm);
    if (!name)
      return rejected(`Authentication failed: no rule in sasl.kerberos.principal.to.local.rules maps ${client}`);
    const ownIds = ['', client, client.slice(0, client.lastIndexOf('@')), name];
    // librdkafka on Windows sends the id with the zero byte that ends a C string.
    const id = choice.toString('utf8', LAYER_BYTES).replace(/\0$/, '');
    if (!ownIds.includes(id) && !namesService(id, settings.principal, acceptance)) return rejected(OTHER_IDENTITY);
    return { ...accepted({ principal: { type: 'User', name } }), isSilent: true };
  }
}
