/** The URL of an HTTP service or proxy as users write it, and basic authentication with its credentials. */
import { tryOr } from './try-or.ts';

/** Percent-decodes a part of a URL. A lone `%` is taken literally. */
export function percentDecoded(text: string): string {
  return tryOr(() => decodeURIComponent(text), text);
}

/** Returns the value of an Authorization header for `user:password`. */
export function basicAuthorization(userInfo: string | Uint8Array): string {
  return `Basic ${Buffer.from(userInfo).toString('base64')}`;
}

/** Decodes each escape by itself, so that a password may have a lone `%` next to characters that `URL` has encoded. */
export function urlAuthorization({ username, password }: URL): string | undefined {
  const byteOf = (_: string, hex: string) => String.fromCharCode(Number.parseInt(hex, 16));
  const login = `${username}:${password}`.replace(/%([\da-f]{2})/gi, byteOf);
  return username === '' ? undefined : basicAuthorization(Buffer.from(login, 'latin1'));
}

/** The default scheme is `http`. Returns undefined for an invalid URL, which must not be quoted: it may hold a password. */
export function httpUrl(text: string): URL | undefined {
  const url = URL.parse(text.includes('://') ? text : `http://${text}`);
  return url !== null && /^https?:$/.test(url.protocol) ? url : undefined;
}

/** `base` has neither credentials nor a trailing slash. Credentials in the URL override `userInfo`. */
export function serviceUrl(
  text: string,
  userInfo?: string,
): { base: string; authorization: string | undefined } | undefined {
  const url = httpUrl(text);
  // These characters show that a password with an unencoded delimiter has ended the host early.
  if (url === undefined || /[?#@]/.test(url.pathname + url.search + url.hash)) return undefined;
  const authorization = urlAuthorization(url) ?? (userInfo ? basicAuthorization(userInfo) : undefined);
  return { base: `${url.origin}${url.pathname}`.replace(/\/+$/, ''), authorization };
}
