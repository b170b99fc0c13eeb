/**
 * The read-only server behind the metrics of a node and of the log collector. The number of clients is limited, and a
 * slow or silent client costs only a socket and one chunk of text until it times out.
 */
import { isLoopbackHost } from '../base/ip-address.ts';
import { streamBody } from '../runtime/net/http-server.ts';
import type { ListenerHandle } from '../runtime/runtime.ts';
import { checkOrigin, isLocalName, type OriginPolicy } from './origin-guard.ts';
import { acceptsGzip, serveHttp } from './server.ts';

export const MAX_CONNECTIONS = 32;
const REQUEST_TIMEOUT_MS = 10_000;
/** Longer than the interval between two scrapes. */
const IDLE_TIMEOUT_MS = 120_000;

const REJECTIONS = {
  'unexpected-host':
    'a browser cannot request metrics by this host name; use the IP address, or send no Accept-Language header\n',
  'foreign-origin': 'web pages cannot request metrics; open the URL directly\n',
};

export interface HttpReply {
  readonly status: number;
  readonly contentType: string;
  readonly body: string | AsyncIterable<string>;
}

/** Serves GET and HEAD. `path` has no query string. Rejects with the socket's error, such as EADDRINUSE. */
export function startMetricsServer(
  { host, port }: { readonly host: string; readonly port: number },
  handle: (path: string) => HttpReply,
): Promise<ListenerHandle> {
  const policy: OriginPolicy = {
    // People open a port that is exposed to the network by any name. Scrapers and proxies do so even on loopback.
    isExpectedHost: isLoopbackHost(host) ? isLocalName : () => true,
    allowsProgramsAnyHost: true,
    foreignAccess: 'links',
  };
  const limits = {
    maxConnections: MAX_CONNECTIONS,
    requestTimeoutMs: REQUEST_TIMEOUT_MS,
    idleTimeoutMs: IDLE_TIMEOUT_MS,
  };
  return serveHttp({ host, port, ...limits }, async ({ method, url = '/', headers }, response) => {
    if (method !== 'GET' && method !== 'HEAD') {
      response.writeHead(405, { allow: 'GET, HEAD' }).end();
      return;
    }
    const verdict = checkOrigin({ method, header: (name) => headers[name]?.toString() }, policy);
    if (verdict !== 'allowed') {
      response.writeHead(403, { 'content-type': 'text/plain' }).end(REJECTIONS[verdict]);
      return;
    }
    const { status, contentType, body } = handle(url.split('?', 1)[0] as string);
    const isGzipped = typeof body !== 'string' && acceptsGzip(headers['accept-encoding']);
    response.writeHead(status, { 'content-type': contentType, ...(isGzipped ? { 'content-encoding': 'gzip' } : {}) });
    if (method === 'HEAD') response.end();
    else if (typeof body === 'string') response.end(body);
    else await streamBody(response, body, isGzipped);
  });
}
