/**
 * The checks that every request passes before routing. The Host check defeats DNS rebinding, and the origin check keeps
 * other sites from using the visitor's browser.
 */
import { X509Certificate } from 'node:crypto';
import type { Context, MiddlewareHandler } from 'hono';
import { isAddress, isLoopbackHost } from '../../base/ip-address.ts';
import { hostName } from './access/sender.ts';
import type { AccessOptions } from './access-options.ts';
import { hostRefusalPage } from './host-refusal-page.ts';
import { HttpError } from './http-error.ts';
import { matchesPattern } from './name-pattern.ts';

export interface OriginOptions {
  readonly publicUrl: URL | undefined;
  readonly isHttps: boolean;
  readonly isExpectedHost: (name: string) => boolean;
}

const SECURITY_HEADERS = {
  'content-security-policy':
    "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self'; " +
    "base-uri 'self'; form-action 'self'; frame-ancestors 'none'",
  'x-content-type-options': 'nosniff',
  'referrer-policy': 'same-origin',
  'cross-origin-resource-policy': 'same-origin',
  'cross-origin-opener-policy': 'same-origin',
  'cache-control': 'no-store',
};

export const securityHeaders: MiddlewareHandler = async (context, next) => {
  await next();
  for (const [name, value] of Object.entries(SECURITY_HEADERS)) {
    if (!context.res.headers.has(name)) context.header(name, value);
  }
};

function isCrossOrigin({ req }: Context, { publicUrl, isHttps }: OriginOptions): boolean {
  const origin = req.header('origin');
  const ownOrigin = `${isHttps ? 'https' : 'http'}://${req.header('host')}`;
  if (origin !== undefined) return origin !== ownOrigin && origin !== publicUrl?.origin;
  // Browsers omit Origin from GET requests. Another site may link to a page, but may not load anything else.
  const isForeign = ['cross-site', 'same-site'].includes(req.header('sec-fetch-site') ?? '');
  return isForeign && (req.header('sec-fetch-dest') !== 'document' || req.path.startsWith('/api/'));
}

/** Beyond loopback, any IP address is accepted: an address cannot be rebound, and a container does not know its host's. */
export function expectedHosts(options: AccessOptions, machineName: string): OriginOptions['isExpectedHost'] {
  const { host = '127.0.0.1', allowedHosts = [], tls } = options;
  const isExposed = !isLoopbackHost(host);
  const patterns = [...allowedHosts, ...(isExposed ? [host, machineName] : [])].map((name) => name.toLowerCase());
  const certificate = tls && new X509Certificate(tls.cert);
  return (name) =>
    isLoopbackHost(name) ||
    (isExposed && isAddress(name)) ||
    patterns.some((pattern) => matchesPattern(pattern, name)) ||
    (/^\w[\w.-]*$/.test(name) && certificate?.checkHost(name) !== undefined);
}

export function originGuard(options: OriginOptions): MiddlewareHandler {
  return async (context, next) => {
    const host = context.req.header('host') ?? '';
    if (!options.isExpectedHost(hostName(host)) && host.toLowerCase() !== options.publicUrl?.host) {
      if (context.req.header('accept')?.includes('text/html')) return hostRefusalPage(context, hostName(host));
      const hint = 'add the name to KTS_UI_ALLOWED_HOSTS, or behind a proxy start the dashboard with --public-url';
      throw new HttpError(403, `unexpected Host '${host}'`, hint);
    }
    if (isCrossOrigin(context, options)) {
      const hint = 'behind a proxy, start the dashboard with --public-url';
      throw new HttpError(403, 'requests from another origin are not allowed', hint);
    }
    return next();
  };
}
