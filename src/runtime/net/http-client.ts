/**
 * Fetches short texts over HTTP or HTTPS, such as an identity provider's tokens and keys. Redirects are followed as Java's
 * HttpURLConnection follows them: never to another protocol, and without credentials to another origin.
 */
import type { ClientRequest, IncomingMessage, RequestOptions } from 'node:http';
import type { Socket } from 'node:net';
import type { ConnectionOptions } from 'node:tls';
import { withoutBrackets } from '../../base/address-text.ts';
import { isLoopbackHost } from '../../base/ip-address.ts';
import type { ClientTls } from '../runtime.ts';
import { defaultProxy, type HttpProxy, portOf } from './proxy.ts';
import { openTunnel, USER_AGENT, viaProxy } from './proxy-requests.ts';

/** How to reach a server. */
export interface HttpRoute {
  /** Absent: the CAs that Node trusts. */
  readonly tls?: ClientTls | undefined;
  /** Returns the proxy for a URL, or undefined for a direct connection. Absent: `defaultProxy`. */
  readonly proxyFor?: ((url: URL) => HttpProxy | undefined) | undefined;
  /** A route as `--via` takes it, which replaces any proxy. */
  readonly via?: string | undefined;
}

export interface HttpTarget extends HttpRoute {
  readonly url: string;
  /** Covers the whole exchange, including redirects. */
  readonly timeoutMs: number;
  readonly signal?: AbortSignal;
  /** The size limit of the response. Defaults to MAX_BYTES. */
  readonly maxBytes?: number;
}

export interface HttpForm extends HttpTarget {
  readonly headers: Readonly<Record<string, string>>;
  readonly fields: Readonly<Record<string, string>>;
}

export interface HttpResponse {
  readonly status: number;
  readonly text: string;
  /** From a Retry-After header that holds seconds. */
  readonly retryAfterMs: number | undefined;
}

interface HttpRequest {
  readonly url: URL;
  readonly method: 'GET' | 'POST' | 'PUT' | 'DELETE';
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string;
}

export const MAX_BYTES = 1024 * 1024;
/** Java's default for `http.maxRedirects`. */
export const MAX_REDIRECTS = 20;
const REDIRECTS: readonly unknown[] = [301, 302, 303, 307, 308];

/** Throws for any status other than 2xx. */
export async function httpGet(target: HttpTarget): Promise<string> {
  const headers = { accept: '*/*', ...USER_AGENT };
  const { status, text } = await exchange({ url: new URL(target.url), method: 'GET', headers, body: '' }, target);
  if (status < 200 || status > 299) throw new Error(`HTTP status ${status}`);
  return text;
}

export async function httpPost({ headers, fields, ...target }: HttpForm): Promise<HttpResponse> {
  const all = {
    accept: 'application/json',
    'content-type': 'application/x-www-form-urlencoded',
    ...USER_AGENT,
    ...headers,
  };
  const body = new URLSearchParams(fields).toString();
  return exchange({ url: new URL(target.url), method: 'POST', headers: all, body }, target);
}

/** Returns a redirect instead of following it, because a GET of the new address would look like a delivery. */
export function httpPostJson(target: HttpTarget, json: string, headers: HttpForm['headers']): Promise<HttpResponse> {
  const all = { 'content-type': 'application/json; charset=utf-8', ...USER_AGENT, ...headers };
  return exchange({ url: new URL(target.url), method: 'POST', headers: all, body: json }, target, false);
}

/** Sends any request. Only a GET follows redirects, because another method could be turned into a GET on the way. */
export function httpRequest(target: HttpTarget, request: Omit<HttpRequest, 'url'>): Promise<HttpResponse> {
  const headers = { ...USER_AGENT, ...request.headers };
  return exchange({ ...request, url: new URL(target.url), headers }, target, request.method === 'GET');
}

async function exchange(first: HttpRequest, target: HttpTarget, follows = true): Promise<HttpResponse> {
  const timeout = AbortSignal.timeout(target.timeoutMs);
  const signal = target.signal === undefined ? timeout : AbortSignal.any([timeout, target.signal]);
  // A loopback address denotes no pod, so it is a service that the user has already forwarded.
  const isForwarded = /^k8s:/i.test(target.via ?? '') && isLoopbackHost(targetOf(first.url).host);
  const via = isForwarded ? undefined : target.via;
  let request = first;
  for (let redirects = 0; redirects <= MAX_REDIRECTS; redirects++) {
    const proxy = via === undefined ? (target.proxyFor ?? defaultProxy)(request.url) : undefined;
    try {
      const response = await send(request, { tls: target.tls, proxy, via, signal });
      if (!follows || !REDIRECTS.includes(response.statusCode) || response.headers.location === undefined) {
        return await readResponse(response, target.maxBytes ?? MAX_BYTES);
      }
      response.destroy();
      request = redirected(request, response);
    } catch (error) {
      const explained = via === undefined ? undefined : (await routes()).routeOf(via).explain?.(targetOf(request.url));
      const { message, code } = ((await explained) ?? error) as NodeJS.ErrnoException;
      // An AggregateError, which Node throws for a host with several addresses, has a code but no message.
      const reason = timeout.aborted ? `no response within ${target.timeoutMs} ms` : message || code;
      const route = proxy === undefined ? '' : ` (through proxy ${proxy.host}:${proxy.port})`;
      throw new Error(`${reason}${route}`, { cause: error });
    }
  }
  throw new Error(`more than ${MAX_REDIRECTS} redirects`);
}

function redirected(request: HttpRequest, { statusCode = 0, headers }: IncomingMessage): HttpRequest {
  const url = new URL(headers.location ?? '', request.url);
  if (url.protocol !== request.url.protocol) {
    throw new Error(`redirected to ${url.protocol}//${url.host}${url.pathname}, which uses another protocol`);
  }
  const keepsBody = statusCode >= 307;
  const dropped = [
    ...(url.origin === request.url.origin ? [] : ['authorization']),
    ...(keepsBody ? [] : ['content-type']),
  ];
  const kept = Object.fromEntries(Object.entries(request.headers).filter(([name]) => !dropped.includes(name)));
  return keepsBody ? { ...request, url, headers: kept } : { url, method: 'GET', headers: kept, body: '' };
}

interface Transport {
  readonly tls: ClientTls | undefined;
  readonly proxy: HttpProxy | undefined;
  readonly via: string | undefined;
  readonly signal: AbortSignal;
}

const routes = () => import('./routes/open-route.ts');

const targetOf = (url: URL) => ({ host: withoutBrackets(url.hostname), port: portOf(url) });

async function send({ url, method, headers, body }: HttpRequest, transport: Transport): Promise<IncomingMessage> {
  const { proxy, via, signal } = transport;
  const { host, port } = targetOf(url);
  const routed = via === undefined ? undefined : await (await routes()).openSocket(via, { host, port });
  const options: RequestOptions = { method, headers, signal, ...(routed && { createConnection: () => routed }) };
  if (url.protocol !== 'https:') {
    const { request } = await import('node:http');
    return responseTo(request(url, { ...options, defaultPort: 80, ...(proxy && viaProxy(url, headers, proxy)) }), body);
  }
  const [{ request }, { connect }, { clientOptions }] = await Promise.all([
    import('node:https'),
    import('node:tls'),
    import('../node/node-tls.ts'),
  ]);
  const secure: ConnectionOptions = { host, port, ...clientOptions(host, transport.tls) };
  const socket = proxy === undefined ? routed : await openTunnel(`${url.hostname}:${port}`, proxy, signal);
  // Node's agent would reuse a connection that was verified against another trust store.
  const createConnection = (): Socket => connect({ ...secure, socket });
  return responseTo(request(url, { ...options, defaultPort: 443, createConnection }), body);
}

function responseTo(request: ClientRequest, body: string): Promise<IncomingMessage> {
  return new Promise((resolve, reject) => {
    request.on('response', resolve).on('error', reject).end(body);
  });
}

async function readResponse(response: IncomingMessage, maxBytes: number): Promise<HttpResponse> {
  const chunks: Buffer[] = [];
  let size = 0;
  for await (const chunk of response) {
    chunks.push(chunk);
    size += chunk.length;
    if (size > maxBytes) throw new Error(`the response is larger than ${maxBytes} bytes`);
  }
  const retryAfter = response.headers['retry-after'] ?? '';
  return {
    status: response.statusCode ?? 0,
    text: Buffer.concat(chunks).toString('utf8'),
    retryAfterMs: /^\d+$/.test(retryAfter) ? Number(retryAfter) * 1000 : undefined,
  };
}
