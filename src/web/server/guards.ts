/**
 * The checks that every request passes before routing. The Host check defeats DNS rebinding, the origin check keeps
 * other sites from using the visitor's browser, and the token keeps other local users from the cluster's credentials.
 */
import { createHash, timingSafeEqual } from 'node:crypto';
import type { Context, MiddlewareHandler } from 'hono';
import { getCookie, setCookie } from 'hono/cookie';
import { HttpError } from './http-error.ts';

const LOOPBACK_HOST = /^(?:localhost|127\.0\.0\.1|\[::1\])(?::\d+)?$/i;

const SECURITY_HEADERS = {
  'content-security-policy':
    "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self'; " +
    "base-uri 'self'; form-action 'self'; frame-ancestors 'none'",
  'x-content-type-options': 'nosniff',
  'referrer-policy': 'same-origin',
  'cross-origin-resource-policy': 'same-origin',
  'cross-origin-opener-policy': 'same-origin',
};

export const securityHeaders: MiddlewareHandler = async (context, next) => {
  await next();
  for (const [name, value] of Object.entries(SECURITY_HEADERS)) context.header(name, value);
  if (!context.res.headers.has('cache-control')) context.header('cache-control', 'no-store');
};

function isCrossOrigin({ req }: Context, publicUrl: URL | undefined): boolean {
  const origin = req.header('origin');
  if (origin !== undefined) return origin !== `http://${req.header('host')}` && origin !== publicUrl?.origin;
  // Browsers omit Origin from GET requests. Another site may link to a page, but may not load anything else.
  const isForeign = ['cross-site', 'same-site'].includes(req.header('sec-fetch-site') ?? '');
  return isForeign && (req.header('sec-fetch-dest') !== 'document' || req.path.startsWith('/api/'));
}

export function originGuard(publicUrl: URL | undefined): MiddlewareHandler {
  return (context, next) => {
    const host = context.req.header('host') ?? '';
    if (!LOOPBACK_HOST.test(host) && host.toLowerCase() !== publicUrl?.host) {
      throw new HttpError(403, `unexpected Host '${host}'`, 'behind a proxy, start the dashboard with --public-url');
    }
    if (isCrossOrigin(context, publicUrl)) throw new HttpError(403, 'requests from another origin are not allowed');
    return next();
  };
}

const digest = (text: string): Buffer => createHash('sha256').update(text).digest();

/** Exchanges `?token=` for a cookie, and requires that cookie or a bearer token for the API. Pages contain no data. */
export function tokenGuard(token: string, prefix: string, isHttps: boolean): MiddlewareHandler {
  const expected = digest(token);
  const matches = (given: string | undefined) => given !== undefined && timingSafeEqual(digest(given), expected);
  return async (context, next) => {
    const { req } = context;
    // Browsers share cookies between the ports of a host, so the port is part of the name.
    const url = new URL(req.url);
    const cookie = `kts-token-${url.port}`;
    if (req.path.startsWith('/api/')) {
      if (matches(getCookie(context, cookie)) || matches(req.header('authorization')?.replace(/^Bearer /i, ''))) {
        return next();
      }
      throw new HttpError(401, 'missing or invalid token', 'open the link that the dashboard printed when it started');
    }
    if (!matches(req.query('token'))) return next();
    setCookie(context, cookie, token, { httpOnly: true, sameSite: 'Strict', secure: isHttps, path: `${prefix}/` });
    url.searchParams.delete('token');
    return context.redirect(`${prefix}${req.path === '/tv' ? '/tv' : '/'}${url.search}`);
  };
}
