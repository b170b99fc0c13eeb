/**
 * A small HTTP server for inspecting a node. It serves GET and HEAD. The number of clients is limited, and a slow or
 * silent client costs only a socket and one chunk of text until it times out.
 */
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { createGzip } from 'node:zlib';
import type { ListenerHandle } from '../runtime.ts';

/** Even the fastest level compresses metrics to a twentieth. */
const FASTEST = 1;
export const MAX_CONNECTIONS = 32;
const REQUEST_TIMEOUT_MS = 10_000;
/** The idle timeout, which is longer than the interval between two scrapes. */
const SILENCE_MS = 120_000;

export interface HttpReply {
  readonly status: number;
  readonly contentType: string;
  readonly body: string | AsyncIterable<string>;
}

/**
 * `path` has no query string. An empty host binds all addresses. Rejects with the socket's error, such as EADDRINUSE.
 */
export async function listenHttp(
  { host, port }: { readonly host: string; readonly port: number },
  handle: (path: string) => HttpReply,
): Promise<ListenerHandle> {
  const server = createServer({ requestTimeout: REQUEST_TIMEOUT_MS, keepAliveTimeout: SILENCE_MS });
  server.maxConnections = MAX_CONNECTIONS;
  server.setTimeout(SILENCE_MS);
  server.on('request', (request, response) => {
    // The peer has closed the connection, so no error response is needed.
    respond(request, response, handle).catch(() => response.destroy());
  });
  await new Promise<void>((resolve, reject) => {
    server.once('error', reject);
    server.listen({ port, ...(host === '' ? {} : { host }) }, () => {
      server.off('error', reject);
      resolve();
    });
  });
  // A connection that cannot be accepted, for example without free file descriptors, must not stop the node.
  server.on('error', () => {});
  const bound = server.address() as AddressInfo;
  return {
    host: bound.address,
    port: bound.port,
    close: () => {
      const closed = new Promise<void>((resolve) => server.close(() => resolve()));
      server.closeAllConnections();
      return closed;
    },
  };
}

async function respond(
  { method, url = '/', headers }: IncomingMessage,
  response: ServerResponse,
  handle: (path: string) => HttpReply,
): Promise<void> {
  if (method !== 'GET' && method !== 'HEAD') {
    response.writeHead(405, { allow: 'GET, HEAD' }).end();
    return;
  }
  const { status, contentType, body } = handle(url.split('?', 1)[0] as string);
  const isZipped = typeof body !== 'string' && /\bgzip\b/.test(String(headers['accept-encoding']));
  response.writeHead(status, { 'content-type': contentType, ...(isZipped ? { 'content-encoding': 'gzip' } : {}) });
  if (method === 'HEAD') response.end();
  else if (typeof body === 'string') response.end(body);
  else if (isZipped) await pipeline(Readable.from(body), createGzip({ level: FASTEST }), response);
  else await pipeline(Readable.from(body), response);
}
