/**
 * Secures a connection before requests are sent over it. Every connection that a node or client opens uses this:
 * `connect` establishes the transport (with TLS if configured), and `authenticate` runs after the ApiVersions exchange
 * (with SASL if configured). This file has the plaintext implementation. secure-channel.ts has the others, and is
 * loaded only when needed.
 */
import { ErrorCode } from '../../protocol/error-codes.ts';
import { saslHandshakeRequest, saslHandshakeResponse } from '../../protocol/messages/sasl-handshake.ts';
import type { Connection, Sockets } from '../../runtime/runtime.ts';
import type { Address } from '../address.ts';
import { api } from '../api.ts';
import { type Link, LinkError } from './link.ts';

export interface Authentication {
  readonly timeoutMs: number;
  /** Whether the previous connection closed before the node responded to any request. */
  readonly hungUp: boolean;
}

export interface ChannelSecurity {
  /** Rejects with Node's error when the connection cannot be opened. */
  connect(sockets: Sockets, address: Address, timeoutMs: number): Promise<Connection>;
  /**
   * Rejects with a LinkError if the node rejects this client. Resolves to the session lifetime in ms, within which the
   * client must re-authenticate (KIP-368), or to 0 if the session never expires.
   */
  authenticate(link: Link, options: Authentication): Promise<number>;
  /** Translates the error that closed a connection into its underlying reason, if this layer knows it. */
  explain?(error: Error, address: Address): Error;
  /** Whether a login to this broker waits for a Kerberos ticket, so that the delay is not the broker's. */
  awaitsTicket?(address: Address): boolean;
  /** Keeps what logins share, such as Kerberos tickets, until the returned function is called. */
  retain?(): (() => void) | undefined;
}

export const SASL_HANDSHAKE = api(saslHandshakeRequest, saslHandshakeResponse);

export const PLAINTEXT: ChannelSecurity = {
  connect: (sockets, { host, port }, timeoutMs) => sockets.connect({ host, port, timeoutMs }),

  /**
   * A SASL listener responds to ApiVersions from any client and closes the connection at the next request. After such a
   * close, the next attempt asks the node for its SASL mechanisms. A plaintext listener has none.
   */
  async authenticate(link, { timeoutMs, hungUp }) {
    const version = hungUp ? link.version(SASL_HANDSHAKE) : undefined;
    if (version === undefined) return 0;
    const response = await link.send(SASL_HANDSHAKE, version, { mechanism: 'PLAIN' }, timeoutMs);
    if (response.errorCode === ErrorCode.ILLEGAL_SASL_STATE) return 0;
    const names = response.mechanisms.length === 0 ? '' : ` (${response.mechanisms.join(', ')})`;
    throw new LinkError(`it requires SASL${names}`, { address: link.address, speaks: 'SASL' });
  },
};

/** Defers `build` until the first connection, so that the TLS and SASL code is loaded only when it is used. */
export function builtOnUse(build: () => Promise<ChannelSecurity>): ChannelSecurity {
  let building: Promise<ChannelSecurity> | undefined;
  let built = PLAINTEXT;
  const whenBuilt = Promise.withResolvers<void>();
  return {
    async connect(sockets, address, timeoutMs) {
      building ??= build();
      built = await building;
      whenBuilt.resolve();
      return built.connect(sockets, address, timeoutMs);
    },
    authenticate: (link, options) => built.authenticate(link, options),
    explain: (error, address) => built.explain?.(error, address) ?? error,
    awaitsTicket: (address) => built.awaitsTicket?.(address) ?? false,
    retain() {
      const retained = whenBuilt.promise.then(() => built.retain?.());
      return () => void retained.then((release) => release?.());
    },
  };
}
