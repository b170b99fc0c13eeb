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
  DEFAULT_CIPHERS,
  type SecureContext,
  type SecureContextOptions,
  type Server,
  type TLSSocket,
} from 'node:tls';
import type { ClientTls, Connection, ConnectOptions, ServerTls, TlsOptions } from '../runtime.ts';
import { NodeConnection, ReadPath } from './node-connection.ts';
import { nodeTimers } from './node-timers.ts';

const copied = (texts: string | readonly string[] | undefined): string | string[] | undefined =>
  typeof texts === 'object' ? [...texts] : texts;

function contextOptions({
  cert,
  key,
  ca,
  passphrase,
  ciphers,
  minVersion,
  maxVersion,
}: TlsOptions): SecureContextOptions {
  const lists = { cert: copied(cert), key: copied(key), ca: copied(ca) };
  const given = Object.entries({ ...lists, passphrase, ciphers, minVersion, maxVersion });
  // A certificate that is named as trusted needs no authority above it, as in Java.
  const trust = { allowPartialTrustChain: true };
  return { ...Object.fromEntries(given.filter(([, value]) => value !== undefined)), ...trust };
}

/**
 * Java takes RSA keys of 1,024 bits, which old certificates still have. OpenSSL does so on a lower level of security only,
 * which is not for others.
 */
function withShortKeys<T>(options: SecureContextOptions, make: (options: SecureContextOptions) => T): T {
  try {
    return make(options);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ERR_SSL_EE_KEY_TOO_SMALL') throw error;
    const ciphers = options.ciphers ?? DEFAULT_CIPHERS;
    // The level stands in the list for TLS 1.2, which has to name a suite even where only TLS 1.3 is wanted.
    if (!ciphers.split(':').every((name) => name.startsWith('TLS_'))) {
      return make({ ...options, ciphers: `${ciphers}:@SECLEVEL=1` });
    }
    const all = `${ciphers}:ECDHE-RSA-AES256-GCM-SHA384:@SECLEVEL=1`;
    return make({ ...options, ciphers: all, minVersion: 'TLSv1.3' });
  }
}

const clientContexts = new WeakMap<ClientTls, SecureContext>();

function clientContext(tls: ClientTls): SecureContext {
  let context = clientContexts.get(tls);
  if (context === undefined) {
    context = withShortKeys(contextOptions(tls), createSecureContext);
    clientContexts.set(tls, context);
  }
  return context;
}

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

/** Opens the connection and does the client's part of the handshake. The caller bounds the time. */
export function connectTls(
  { host, port }: ConnectOptions,
  tls: ClientTls,
): {
  readonly socket: Socket;
  readonly secured: Promise<Connection>;
} {
  const path = new ReadPath();
  const isAddress = /^[\d.]+$|:/.test(host);
  const servername = tls.servername ?? (isAddress ? undefined : host);
  const options = {
    host,
    port,
    noDelay: true,
    keepAlive: true,
    onread: path.onread,
    secureContext: clientContext(tls),
    rejectUnauthorized: tls.rejectUnauthorized ?? true,
    ...(servername === undefined ? {} : { servername }),
    ...(tls.verifyHostName === false ? { checkServerIdentity: () => undefined } : {}),
  };
  const socket = connect(options as ConnectionOptions);
  const secured = new Promise<Connection>((resolve, reject) => {
    const failed = (error: Error): void => reject(plainFailure(error));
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

const servers = new WeakMap<ServerTls, HandshakeServer>();

/** Never listens: it is given each connection, so that a listener may change its certificates from one to the next. */
function serverFor(tls: ServerTls): HandshakeServer {
  let made = servers.get(tls);
  if (made === undefined) {
    made = withShortKeys(contextOptions(tls), (options) => ({
      server: createServer({
        ...options,
        requestCert: tls.clientAuth !== 'none',
        // A client that shows no certificate is refused by OpenSSL itself, with the alert that says so.
        rejectUnauthorized: tls.clientAuth === 'required',
      }),
      context: createSecureContext({ ...options, sessionIdContext: 'kts' }),
    }));
    if (tls.clientAuth === 'required') made.server.on('keylog', () => {});
    servers.set(tls, made);
  }
  return made;
}

/** Alerts that OpenSSL does not send here, by their numbers in TLS. */
const UNEXPECTED_MESSAGE = 10;
const CERTIFICATE_EXPIRED = 45;
const UNKNOWN_CA = 48;
const INTERNAL_ERROR = 80;
const CERTIFICATE_REQUIRED = 116;

/** Ends a connection with a fatal alert, so that its client sees a refusal and not a failure that another attempt may mend. */
function endWithAlert(plain: Connection, alert: number): void {
  plain.write(Buffer.from([0x15, 3, 3, 0, 2, 2, alert]));
  plain.end();
}

/** Does the server's part of the handshake. */
export async function startTls(accepted: Socket, plain: Connection, tls: ServerTls): Promise<Connection> {
  try {
    checkServerTls(tls);
  } catch (error) {
    // Without an answer the client would wait, and both ends would keep the connection.
    endWithAlert(plain, INTERNAL_ERROR);
    throw error;
  }
  const secured = await secure(accepted, plain, tls);
  const certificate = peerCertificate(secured);
  const refusal = judge(secured, certificate, tls);
  if (refusal === null) return new NodeConnection(secured, readPathOf(secured), certificate, plain);
  endWithAlert(plain, refusal.alert);
  throw new Error(refusal.reason);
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
    return await handshake(accepted, plain, serverFor(tls));
  } finally {
    handedOver--;
  }
}

/**
 * Null for a client that may go on. The handshake is over by then, and so its client takes the alert for a broken record:
 * that is as final to it, where the end of a connection would make it try again and again.
 */
function judge(
  { authorized, authorizationError }: TLSSocket,
  certificate: Uint8Array | undefined,
  { clientAuth }: ServerTls,
): { readonly alert: number; readonly reason: string } | null {
  if (certificate === undefined) {
    if (clientAuth !== 'required') return null;
    return { alert: CERTIFICATE_REQUIRED, reason: NO_CERTIFICATE };
  }
  if (authorized) return null;
  const code = String(authorizationError);
  const alert = code === 'CERT_HAS_EXPIRED' ? CERTIFICATE_EXPIRED : UNKNOWN_CA;
  return { alert, reason: `the certificate of the client is not trusted: ${code}` };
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
 * Node would end the connection of a client with an untrusted certificate without a word, and `judge` has one to say. The
 * keys' event is the only one that brings the socket before that; the keys themselves go nowhere.
 */
function handshake(accepted: Socket, plain: Connection, { server, context }: HandshakeServer): Promise<TLSSocket> {
  return new Promise((resolve, reject) => {
    const emit = (event: string, first: unknown, socket?: object): boolean => {
      if (event === 'secureConnection') {
        // The broken record may come with the end of the handshake: a promise would hear of the socket too late.
        endWithBrokenRecord(first as TLSSocket);
        resolve(first as TLSSocket);
      } else if (event === 'tlsClientError') reject(refusalOf(first as NodeJS.ErrnoException, plain));
      else if (event === 'keylog') Object.assign(socket as object, { _rejectUnauthorized: false });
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
  endWithAlert(plain, UNEXPECTED_MESSAGE);
  return new Error('the client speaks plaintext', { cause: error });
}

const NO_CERTIFICATE = 'the client has shown no certificate, and one is required';

/** OpenSSL's message has its source files in it; `reason` is the part for people. */
function plainFailure(error: Error & { reason?: unknown; code?: unknown }): Error {
  if (error.code === 'ERR_SSL_PEER_DID_NOT_RETURN_A_CERTIFICATE') return new Error(NO_CERTIFICATE, { cause: error });
  if (typeof error.reason !== 'string') return error;
  const alert = /^(?:tls|ssl)v[\d.]+ alert (.*)$/.exec(error.reason)?.[1];
  const message = alert === undefined ? error.reason : `the other end refuses it with "${alert}"`;
  return Object.assign(new Error(message, { cause: error }), { code: error.code });
}
