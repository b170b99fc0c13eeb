/**
 * Keeps other sites from using a server that their visitor's browser can reach. The Host check defeats DNS rebinding,
 * and the origin check defeats cross-site requests. Programs send neither Origin nor Sec-Fetch-Site, so only the Host
 * check applies to them.
 */

import { hostOf } from '../base/address-text.ts';
import { isAddress } from '../base/ip-address.ts';

export interface GuardedRequest {
  readonly method: string;
  /** `name` is in lower case. */
  header(name: string): string | undefined;
}

export interface OriginPolicy {
  /** Receives the result of `hostName`. */
  readonly isExpectedHost: (name: string) => boolean;
  /** Applies the Host check only to browsers, for a read-only server that programs reach under any name. */
  readonly allowsProgramsAnyHost?: boolean;
  /** The address at a reverse proxy. Its host and its origin are accepted. */
  readonly publicUrl?: URL | undefined;
  /**
   * Accepts the origin that consists of this scheme and the request's Host, for a server that has pages. A rebound name
   * has such an origin too, so `isExpectedHost` must then reject unknown names.
   */
  readonly ownScheme?: 'http' | 'https';
  /** Further origins. `*` accepts all. */
  readonly allowedOrigins?: readonly string[];
  /**
   * What any other site may do: nothing, link to the requested page, or send any GET request. Without CORS headers, a
   * browser does not let that site read the response.
   */
  readonly foreignAccess: 'none' | 'links' | 'get';
}

/** Returns the name or address in a Host header, in lower case and without the port and the brackets. */
export function hostName(host: string): string {
  return hostOf(host).toLowerCase();
}

/** An address, a name without a dot, and a name below these reserved domains cannot be registered on the internet. */
export function isLocalName(name: string): boolean {
  return /^[^.]*$|\.(?:localhost|internal)$/.test(name) || isAddress(name);
}

/**
 * Recognises a browser on plain HTTP, as under a rebound name. Its same-origin GET has neither Origin nor Sec-Fetch
 * headers, and a script can omit Referer and, in Firefox, replace User-Agent. A script can also empty Accept-Language,
 * but cannot remove it, change Connection, or add Sec-Fetch-Mode. That header marks Node's `fetch`, which sends the other two.
 */
function isPlainHttpBrowser(request: GuardedRequest): boolean {
  return (
    request.header('accept-language') !== undefined &&
    request.header('connection')?.toLowerCase() === 'keep-alive' &&
    request.header('sec-fetch-mode') === undefined
  );
}

function isOriginAllowed(request: GuardedRequest, host: string, policy: OriginPolicy): boolean {
  const { publicUrl, ownScheme, allowedOrigins = [], foreignAccess } = policy;
  if (allowedOrigins.includes('*') || (foreignAccess === 'get' && request.method === 'GET')) return true;
  const origin = request.header('origin');
  if (origin !== undefined) {
    const isOwn = ownScheme !== undefined && origin === `${ownScheme}://${host}`;
    return isOwn || origin === publicUrl?.origin || allowedOrigins.includes(origin);
  }
  // Browsers omit Origin from the requests for links, images and scripts.
  const isForeign = ['cross-site', 'same-site'].includes(request.header('sec-fetch-site') ?? '');
  return !isForeign || (foreignAccess === 'links' && request.header('sec-fetch-dest') === 'document');
}

/** A request that is not `allowed` must get status 403. */
export function checkOrigin(
  request: GuardedRequest,
  policy: OriginPolicy,
): 'allowed' | 'unexpected-host' | 'foreign-origin' {
  const host = request.header('host') ?? '';
  const isExpected = policy.isExpectedHost(hostName(host)) || host.toLowerCase() === policy.publicUrl?.host;
  if (!isExpected && (!policy.allowsProgramsAnyHost || isPlainHttpBrowser(request))) return 'unexpected-host';
  return isOriginAllowed(request, host, policy) ? 'allowed' : 'foreign-origin';
}
