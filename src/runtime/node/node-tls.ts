/**
 * TLS over the sockets of Node. Loaded by the first connection or listener that asks for it, since `node:tls` costs a
 * start several milliseconds.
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
} from 'node:tls';
import type { ClientTls, Connection, ConnectOptions, ServerTls } from '../runtime.ts';
import { NodeConnection, ReadPath } from './node-connection.ts';
import { nodeTimers } from './node-timers.ts';
import { ALERT, encryptedAlert, plainAlert } from './tls-alerts.ts';
import { cachedContexts } from './tls-context.ts';

const clientContext = cachedContexts<ClientTls, SecureContext>((options) => createSecureContext(options));

/**
 * Throws an error in OpenSSL's words where it refuses the settings, for instance a key that is not that of the certificate.
 * What is made for that serves the connections.
 */
export const checkClientTls = (tls: ClientTls): void => refusedPlainly(() => clientContext(tls));
export const checkServerTls = (tls: ServerTls): void => refusedPlainly(() => serverFor(tls));

function refusedPlainly(make: () => unknown): void {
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

/** Opens the connection and does the client's part of the handshake. The caller bounds the time. */
export function connectTls(
  { host, port }: ConnectOptions,
  tls: ClientTls,
): {
  readonly socket: Socket;
  readonly secured: Promise<Connection>;
} {
  const path = new ReadPath();
  const options = { host, port, noDelay: true, keepAlive: true, onread: path.onread, ...clientOptions(host, tls) };
  const socket = connect(options as ConnectionOptions);
  const secured = new Promise<Connection>((resolve, reject) => {
    const failed = (error: Error): void =>
      reject(Object.assign(plainFailure(error), { isCertificateError: Boolean(socket.authorizationError) }));
    socket.once('error', failed);
    socket.once('secureConnect', () => {
      endWithBrokenRecord(socket);
      const connection = new NodeConnection(socket, path, peerCertificate(socket));
      socket.off('error', failed);
      resolve(connection);
    });
  });
  return { socket, secured };
}

/** Behind a broken record OpenSSL reads nothing more, and Node would keep in memory whatever the other end still sends. */
function endWithBrokenRecord(secured: TLSSocket): void {
  secured.on('error', () => secured.destroy());
}

function peerCertificate(socket: TLSSocket): Uint8Array | undefined {
  return socket.getPeerX509Certificate()?.raw;
}

interface HandshakeServer {
  readonly server: Server;
  readonly context: SecureContext;
}

/** The server never listens. It is handed each connection, so that a listener can change its certificates between connections. */
const serverFor = cachedContexts<ServerTls, HandshakeServer>((options, { clientAuth }) => {
  const server = createServer({
    ...options,
    requestCert: clientAuth !== 'none',
    // OpenSSL itself rejects a client that presents no certificate, with the matching alert.
    rejectUnauthorized: clientAuth === 'required',
  });
  if (clientAuth !== 'none') server.on('keylog', () => {});
  return { server, context: createSecureContext({ ...options, sessionIdContext: 'kts' }) };
});

/** Ends a connection with a fatal alert, so that the client sees a rejection and not a failure that is worth retrying. */
function endWithAlert(plain: Connection, alert: number): void {
  plain.write(plainAlert(alert));
  plain.end();
}

/** Does the server's part of the handshake. */
export async function startTls(accepted: Socket, plain: Connection, tls: ServerTls): Promise<Connection> {
  try {
    checkServerTls(tls);
  } catch (error) {
    // Without an answer the client would wait, and both ends would keep the connection.
    endWithAlert(plain, ALERT.internalError);
    throw error;
  }
  const secured = await secure(accepted, plain, tls);
  return new NodeConnection(secured, readPathOf(secured), peerCertificate(secured), plain);
}

/** Connections that OpenSSL has, and whose handshake is not over. */
let handedOver = 0;

/**
 * A connection costs no more than its socket until its client sends something, but for a few, which OpenSSL gets at once.
 * Those it reads in pieces of 64 KB for as long as they last. Where it is given the first bytes it makes room for no more
 * than them, and reads 1 and 16 KB in turn from then on, which is a tenth of the CPU of large requests.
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
 * Lets an accepted connection read into memory of its owner, as all others do (`onread`). Node has the option for clients
 * of TLS only, and buffers that it makes itself, one for every 16 KB, cost the broker half of its CPU in garbage
 * collections. The places of the option stand in every socket; should a later Node name them differently, the plain way is
 * still there.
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
  Object.assign(new Error('the client has left before the TLS handshake'), { code: 'ECONNRESET' });

/** Each one costs up to a millisecond of CPU, for which everything else waits. */
const HANDSHAKES_PER_TURN = 8;
let startedInTurn = 0;
const waitingForTurn: (() => void)[] = [];

/** Spreads the handshakes of many clients that come at once over turns of the loop, between which requests are served. */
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
 * Node tells of the end of a handshake through events of the server, which are of all its connections: each connection
 * gets a server of its own that differs from the real one only in who hears the events, and in the context. That of a
 * server does not take every option; should a later Node not look for it there, fewer clients are trusted, never more.
 *
 * Node would close the connection of a client with an untrusted certificate without an alert. `keylog` is the only event that
 * provides the socket before that. It also provides the secret that encrypts the alert, which is used for nothing else.
 */
function handshake(accepted: Socket, plain: Connection, tls: ServerTls): Promise<TLSSocket> {
  const { server, context } = serverFor(tls);
  return new Promise((resolve, reject) => {
    let trafficSecret: Buffer | undefined;
    const finish = (secured: TLSSocket): void => {
      // A corrupt record may arrive with the end of the handshake, before a promise could deliver the socket.
      endWithBrokenRecord(secured);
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
      else if (event === 'tlsClientError') reject(refusalOf(first as NodeJS.ErrnoException, plain));
      else if (event === 'keylog') {
        Object.assign(socket as object, { _rejectUnauthorized: false });
        const [label, , secret = ''] = String(first).trim().split(' ');
        if (label === 'SERVER_TRAFFIC_SECRET_0') trafficSecret = Buffer.from(secret, 'hex');
      }
      return true;
    };
    const own = Object.create(server, { emit: { value: emit }, _sharedCreds: { value: context } }) as Server;
    for (const begin of server.listeners('connection')) begin.call(own, accepted);
  });
}

/** OpenSSL's reasons for which it sends no alert, since what has come is nothing of TLS. */
const NOT_TLS: ReadonlySet<unknown> = new Set([
  'ERR_SSL_WRONG_VERSION_NUMBER',
  'ERR_SSL_HTTP_REQUEST',
  'ERR_SSL_HTTPS_PROXY_REQUEST',
]);

/** Node closes the socket once this has returned. */
function refusalOf(error: NodeJS.ErrnoException, plain: Connection): Error {
  if (!NOT_TLS.has(error.code)) return plainFailure(error);
  endWithAlert(plain, ALERT.unexpectedMessage);
  return new Error('the client speaks plaintext', { cause: error });
}

const NO_CERTIFICATE = 'the client presented no certificate, but one is required';

/** OpenSSL's message has its source files in it; `reason` is the part for people. */
function plainFailure(error: Error & { reason?: unknown; code?: unknown }): Error {
  if (error.code === 'ERR_SSL_PEER_DID_NOT_RETURN_A_CERTIFICATE') return new Error(NO_CERTIFICATE, { cause: error });
  if (typeof error.reason !== 'string') return error;
  const alert = /^(?:(?:tls|ssl)v[\d.]+|ssl\/tls) alert (.*)$/.exec(error.reason)?.[1];
  const message = alert === undefined ? error.reason : `the peer rejected the handshake with the alert "${alert}"`;
  return Object.assign(new Error(message, { cause: error }), { code: error.code });
}
