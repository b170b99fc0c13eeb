/** Starts an HTTP or HTTPS server with a connection limit, a request timeout, and the headers of every response. */
import {
  type HttpIncoming,
  type HttpOutgoing,
  type HttpServerOptions,
  openHttpServer,
} from '../runtime/net/http-server.ts';
import type { ListenerHandle } from '../runtime/runtime.ts';

const DEFAULT_LIMITS = { maxConnections: 512, requestTimeoutMs: 30_000 };

/**
 * `handle` reports its own errors. If it throws anyway, the connection is closed and the server keeps running. Rejects
 * with the socket's error, such as EADDRINUSE.
 */
export function serveHttp(
  options: Pick<HttpServerOptions, 'host' | 'port'> & Partial<HttpServerOptions>,
  handle: (request: HttpIncoming, response: HttpOutgoing) => unknown,
): Promise<ListenerHandle> {
  return openHttpServer({ ...DEFAULT_LIMITS, ...options }, async (request, response) => {
    response.setHeader('x-content-type-options', 'nosniff');
    try {
      await handle(request, response);
    } catch {
      response.destroy();
    }
  });
}

export function acceptsGzip(acceptEncoding: string | undefined): boolean {
  return /\bgzip\b/.test(acceptEncoding ?? '');
}
