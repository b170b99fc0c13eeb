/**
 * TLS over Node's sockets. It is loaded by the first connection or listener that needs it, because `node:tls` adds
 * several milliseconds to start-up.
 */

import type { Socket } from 'node:net';
import {
  type ConnectionOptions,
  connect,
  createSecureContext,
  createServer,
  type SecureContext,
  type Server,
  type TLSSocket,
  type TlsOptions,
} from 'node:tls';
import { KEEP_ALIVE_MS } from '../net/socket-options.ts';
import type { ClientTls, Connection, ConnectOptions, ServerTls } from '../runtime.ts';
import { NodeConnection, ReadPath } from './node-connection.ts';
import { nodeTimers } from './node-timers.ts';
import { ALERT, encryptedAlert, plainAlert } from './tls-alerts.ts';
import { cachedContexts } from './tls-context.ts';

const clientContext = cachedContexts<ClientTls, SecureContext>((options) => createSecureContext(options));

/**
 * Throws an error with OpenSSL's reason if it rejects the settings, for example a key that does not match the
 * certificate. The context that is built here is reused for connections.
 */
export const checkClientTls = (tls: ClientTls): void => withPlainErrors(() => clientContext(tls));
export const checkServerTls = (tls: ServerTls): void => withPlainErrors(() => serverFor(tls));

function withPlainErrors(make: () => unknown): void {
  try {
    make();
  } catch (error) {
    throw plainFailure(error as Error);
  }
}

/** Node's options for a TLS connection to `host`. */
export function clientOptions(host: string, tls: ClientTls | undefined): ConnectionOptions {
  const isAddress = /^[\d.]+$|:/.test(host);
  const servername = tls?.servername ?? (isAddress ? undefined : host);
  return {
    ...(tls && { secureContext: clientContext(tls), rejectUnauthorized: tls.rejectUnauthorized ?? true }),
    ...(servername === undefined ? {} : { servername }),
    ...(tls?.verifyHostName === false ? { checkServerIdentity: () => undefined } : {}),
  };
}

/** Node's options for an HTTPS server. */
export const httpsOptions: (tls: ServerTls) => TlsOptions = cachedContexts<ServerTls, TlsOptions>(
  (options, { clientAuth }) => {
    // Throws if the security level must be lowered for the key.
    createSecureContext(options);
    return { ...options, requestCert: clientAuth !== 'none', rejectUnauthorized: clientAuth === 'required' };
  },
);

/**
 * Performs the client handshake, on a new connection unless `transport` already leads to the host. The caller enforces the
 * timeout.
 */
export function connectTls(
  { host, port }: ConnectOptions,
  tls: ClientTls,
  transport?: Socket,
): {
  readonly socket: Socket;
  readonly secured: Promise<Connection>;
} {
  // Node ignores `onread` if it is given a socket.
  const path = transport === undefined ? new ReadPath() : undefined;
  const options = { host, port, socket: transport, noDelay: true, onread: path?.onread, ...clientOptions(host, tls) };
  const socket = connect(options as ConnectionOptions).setKeepAlive(true, KEEP_ALIVE_MS);
  const secured = new Promise<Connection>((resolve, reject) => {
    const failed = (error: Error): void =>
      reject(Object.assign(plainFailure(error), { isCertificateError: Boolean(socket.authorizationError) }));
    socket.once('error', failed);
    socket.once('secureConnect', () => {
      destroyOnError(socket);
      const connection = new NodeConnection(socket, path, peerCertificate(socket));
      socket.off('error', failed);
      resolve(connection);
    });
  });
  return { socket, secured };
}

/** OpenSSL stops reading after a corrupt record, and Node would buffer everything that the peer still sends. */
function destroyOnError(secured: TLSSocket): void {
  secured.on('error', () => secured.destroy());
}

function peerCertificate(socket: TLSSocket): Uint8Array | undefined {
  return socket.getPeerX509Certificate()?.raw;
}

interface HandshakeServer {
  readonly server: Server;
  readonly serverOptions: TlsOptions;
  readonly context: SecureContext;
}

/** The server never listens. It is handed each connection, so that a listener can change its certificates between connections. */
const serverFor = cachedContexts<ServerTls, HandshakeServer>((options, { clientAuth }) => {
  const serverOptions = {
    ...options,
    requestCert: clientAuth !== 'none',
    // OpenSSL itself rejects a client that presents no certificate, with the matching alert.
    rejectUnauthorized: clientAuth === 'required',
  };
  const server = createServer(serverOptions);
  if (clientAuth !== 'none') server.on('keylog', () => {});
  return { server, serverOptions, context: createSecureContext({ ...options, sessionIdContext: 'kts' }) };
});

/** Ends a connection with a fatal alert, so that the client sees a rejection and not a failure that is worth retrying. */
function endWithAlert(plain: Connection, alert: number): void {
  plain.write(plainAlert(alert));
  plain.end();
}

/** Performs the server handshake. */
export async function startTls(accepted: Socket, plain: Connection, tls: ServerTls): Promise<NodeConnection> {
  try {
    checkServerTls(tls);
  } catch (error) {
    // Without an alert the client would keep waiting, and neither side would close the connection.
    endWithAlert(plain, ALERT.internalError);
    throw error;
  }
  const secured = await secure(accepted, plain, tls);
  return new NodeConnection(secured, readPathOf(secured), peerCertificate(secured), plain);
}

/** The number of connections that have been handed to OpenSSL and are still in their handshake. */
let handedOver = 0;

/**
 * A few connections are handed to OpenSSL immediately. The rest cost only a socket until their client sends data.
 * Immediate handover is faster: Node then reads in 64 KB chunks for the life of the connection. If it is given the
 * first bytes instead, it sizes its buffer for them and alternates between reads of 1 and 16 KB, which costs a tenth of
 * the CPU time of large requests.
 */
async function secure(accepted: Socket, plain: Connection, tls: ServerTls): Promise<TLSSocket> {
  if (handedOver >= HANDSHAKES_PER_TURN) {
    const first = await firstBytes(accepted);
    if (first === null) throw hangUp();
    accepted.unshift(first);
    await turnForHandshake();
  }
  if (accepted.destroyed) throw hangUp();
  handedOver++;
  try {
    return await handshake(accepted, plain, tls);
  } finally {
    handedOver--;
  }
}

interface Rejection {
  readonly alert: number;
  readonly reason: string;
}

/** The alerts for OpenSSL's verification errors. UNSPECIFIED covers weak keys and signatures. All others get unknown_ca. */
const ALERTS: Readonly<Record<string, number>> = {
  CERT_HAS_EXPIRED: ALERT.certificateExpired,
  CERT_NOT_YET_VALID: ALERT.badCertificate,
  INVALID_PURPOSE: ALERT.unsupportedCertificate,
  UNSPECIFIED: ALERT.badCertificate,
};

/** Returns null if the client may continue. */
function checkClientCertificate(secured: TLSSocket, { clientAuth }: ServerTls): Rejection | null {
  if (secured.authorized) return null;
  if (peerCertificate(secured) === undefined) {
    return clientAuth === 'required' ? { alert: ALERT.certificateRequired, reason: NO_CERTIFICATE } : null;
  }
  const code = String(secured.authorizationError);
  // Node's public API has only the code, which is UNSPECIFIED for several errors.
  const detail = (secured as { _handle?: { verifyError?: () => Error | null } })._handle?.verifyError?.()?.message;
  const reason = `the client's certificate is not trusted: ${code}${detail ? ` (${detail})` : ''}`;
  return { alert: ALERTS[code] ?? ALERT.unknownCa, reason };
}

/**
 * Must run within the event that ends the handshake. At that point OpenSSL's last flight (TLS 1.2's Finished, or TLS 1.3's session
 * tickets) has not reached the socket yet, so the alert is the next record that the client reads.
 */
function rejectClient(plain: Connection, secured: TLSSocket, alert: number, trafficSecret: Buffer | undefined): void {
  const encrypted = trafficSecret && encryptedAlert(alert, secured.getCipher().standardName, trafficSecret);
  plain.write(encrypted ?? plainAlert(alert));
  plain.end();
}

/**
 * Lets an accepted TLS connection read into its owner's memory, as all other connections do (`onread`). Node offers
 * that option only to TLS clients, and its own buffers, one per 16 KB, cost the broker half of its CPU time in garbage
 * collection. The option's internal fields exist on every socket. If a later Node renames them, this falls back to
 * ordinary reads.
 */
function readPathOf(secured: TLSSocket): ReadPath | undefined {
  const places = new Map(Object.getOwnPropertySymbols(secured).map((symbol) => [symbol.description, symbol]));
  const [buffer, generate, callback] = ['kBuffer', 'kBufferGen', 'kBufferCb'].map((name) => places.get(name));
  const handle = (secured as { _handle?: { useUserBuffer?: (buffer: Uint8Array) => void } })._handle;
  if (!buffer || !generate || !callback || !handle?.useUserBuffer) return undefined;
  const path = new ReadPath();
  const early: Buffer | null = secured.read();
  if (early !== null) path.keep(early);
  const first = path.onread.buffer();
  Object.assign(secured, { [buffer]: first, [generate]: path.onread.buffer, [callback]: path.onread.callback });
  handle.useUserBuffer(first);
  return path;
}

const hangUp = (): Error =>
  Object.assign(new Error('the client disconnected before the TLS handshake'), { code: 'ECONNRESET' });

/** Each handshake blocks the event loop for up to a millisecond. */
const HANDSHAKES_PER_TURN = 8;
let startedInTurn = 0;
const waitingForTurn: (() => void)[] = [];

/** Spreads a burst of handshakes over event loop turns, so that requests are served in between. */
function turnForHandshake(): Promise<void> | undefined {
  if (startedInTurn === 0) nodeTimers.soon(nextTurn);
  if (startedInTurn < HANDSHAKES_PER_TURN) {
    startedInTurn++;
    return undefined;
  }
  return new Promise((resolve) => waitingForTurn.push(resolve));
}

function nextTurn(): void {
  const next = waitingForTurn.splice(0, HANDSHAKES_PER_TURN);
  startedInTurn = next.length;
  if (next.length > 0) nodeTimers.soon(nextTurn);
  for (const start of next) start();
}

function firstBytes(accepted: Socket): Promise<Buffer | null> {
  return new Promise((resolve) => {
    accepted.once('close', () => resolve(null));
    accepted.once('readable', () => resolve(accepted.read()));
  });
}

/**
 * Node reports the end of a handshake through server events, which all connections share. Each connection therefore
 * gets a derived server that differs only in its event receiver and its context. The context is replaced because a
 * server's own context does not accept every option. If a later Node ignores the replacement, fewer clients are
 * trusted, never more.
 *
 * Node would close the connection of a client with an untrusted certificate without an alert. `keylog` is the only
 * event that provides the socket before that. It also provides the secret that encrypts the alert, which is used for
 * nothing else.
 */
function handshake(accepted: Socket, plain: Connection, tls: ServerTls): Promise<TLSSocket> {
  const { server, serverOptions, context } = serverFor(tls);
  return new Promise((resolve, reject) => {
    let trafficSecret: Buffer | undefined;
    const finish = (secured: TLSSocket): void => {
      // A corrupt record may arrive with the end of the handshake, before a promise could deliver the socket.
      destroyOnError(secured);
      const rejection = checkClientCertificate(secured, tls);
      if (rejection === null) resolve(secured);
      else {
        reject(new Error(rejection.reason));
        rejectClient(plain, secured, rejection.alert, trafficSecret);
      }
      trafficSecret = undefined;
    };
    const emit = (event: string, first: unknown, socket?: object): boolean => {
      if (event === 'secureConnection') finish(first as TLSSocket);
      else if (event === 'tlsClientError') reject(handshakeError(first as NodeJS.ErrnoException, plain));
      else if (event === 'keylog') {
        Object.assign(socket as object, { _rejectUnauthorized: false });
        const [label, , secret = ''] = String(first).trim().split(' ');
        if (label === 'SERVER_TRAFFIC_SECRET_0') trafficSecret = Buffer.from(secret, 'hex');
      }
      return true;
    };
    if ('bun' in process.versions) {
      // Bun sends the events to the server that was created, not to a derived one, so each connection needs its own.
      const single = createServer(serverOptions, finish);
      single.on('tlsClientError', (error) => emit('tlsClientError', error)).emit('connection', accepted);
      return;
    }
    const own = Object.create(server, { emit: { value: emit }, _sharedCreds: { value: context } }) as Server;
    for (const begin of server.listeners('connection')) begin.call(own, accepted);
  });
}

/** The errors for which OpenSSL sends no alert, because the input is not TLS at all. */
const NOT_TLS: ReadonlySet<unknown> = new Set([
  'ERR_SSL_WRONG_VERSION_NUMBER',
  'ERR_SSL_HTTP_REQUEST',
  'ERR_SSL_HTTPS_PROXY_REQUEST',
]);

/** Node closes the socket after this returns. */
function handshakeError(error: NodeJS.ErrnoException, plain: Connection): Error {
  if (!NOT_TLS.has(error.code)) return plainFailure(error);
  endWithAlert(plain, ALERT.unexpectedMessage);
  return new Error('the client does not use TLS', { cause: error });
}

const NO_CERTIFICATE = 'the client presented no certificate, but one is required';

/** OpenSSL's message includes its source file names. `reason` is the readable part. */
function plainFailure(error: Error & { reason?: unknown; code?: unknown }): Error {
  if (error.code === 'ERR_SSL_PEER_DID_NOT_RETURN_A_CERTIFICATE') return new Error(NO_CERTIFICATE, { cause: error });
  if (typeof error.reason !== 'string') return error;
  const alert = /^(?:(?:tls|ssl)v[\d.]+|ssl\/tls) alert (.*)$/.exec(error.reason)?.[1];
  const message = alert === undefined ? error.reason : `the peer rejected the handshake with the alert "${alert}"`;
  return Object.assign(new Error(message, { cause: error }), { code: error.code });
}
