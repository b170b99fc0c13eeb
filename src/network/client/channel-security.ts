/**
 * Prepares a connection before requests are sent over it. Every connection that a node or a client opens passes here:
 * `connect` establishes the transport (TLS wraps the socket), and `authenticate` follows the exchange of versions (SASL
 * logs in). The plaintext form is here; secure-channel.ts has the others, and is loaded only where one is asked for.
 */
import { ErrorCode } from '../../protocol/error-codes.ts';
import { saslHandshakeRequest, saslHandshakeResponse } from '../../protocol/messages/sasl-handshake.ts';
import type { Connection, Sockets } from '../../runtime/runtime.ts';
import type { Address } from '../address.ts';
import { api } from '../api.ts';
import { type Link, LinkError } from './link.ts';

export interface Authentication {
  readonly timeoutMs: number;
  /** The connection before this one ended before the node had answered any request. */
  readonly hungUp: boolean;
}

export interface ChannelSecurity {
  /** Rejects with Node's error when the connection cannot be opened. */
  connect(sockets: Sockets, address: Address, timeoutMs: number): Promise<Connection>;
  /**
   * Rejects with a LinkError when the node refuses this client. Resolves to the ms after which the node ends the session
   * unless the client has authenticated again (KIP-368); 0 where it never does.
   */
  authenticate(link: Link, options: Authentication): Promise<number>;
  /** The reason behind the error with which a connection has ended, where this layer knows it. */
  explain?(error: Error, address: Address): Error;
}

const SASL_HANDSHAKE = api(saslHandshakeRequest, saslHandshakeResponse);

export const PLAINTEXT: ChannelSecurity = {
  connect: (sockets, { host, port }, timeoutMs) => sockets.connect({ host, port, timeoutMs }),

  /**
   * A listener with SASL answers ApiVersions to every client, and closes the connection at the next request. So after
   * such a close the next attempt asks the node for its SASL mechanisms: a plaintext listener has none.
   */
  async authenticate(link, { timeoutMs, hungUp }) {
    const version = hungUp ? link.version(SASL_HANDSHAKE) : undefined;
    if (version === undefined) return 0;
    const answer = await link.send(SASL_HANDSHAKE, version, { mechanism: 'PLAIN' }, timeoutMs);
    if (answer.errorCode === ErrorCode.ILLEGAL_SASL_STATE) return 0;
    const names = answer.mechanisms.length === 0 ? '' : ` (${answer.mechanisms.join(', ')})`;
    throw new LinkError(`it wants SASL${names}`, { address: link.address, speaks: 'SASL' });
  },
};

/** Builds the security with the first connection, so that no one else waits for the code of TLS and SASL. */
export function builtOnUse(build: () => Promise<ChannelSecurity>): ChannelSecurity {
  let building: Promise<ChannelSecurity> | undefined;
  let built = PLAINTEXT;
  return {
    async connect(sockets, address, timeoutMs) {
      building ??= build();
      built = await building;
      return built.connect(sockets, address, timeoutMs);
    },
    authenticate: (link, options) => built.authenticate(link, options),
    explain: (error, address) => built.explain?.(error, address) ?? error,
  };
}
