/**
 * Chooses the proxy of an outgoing HTTP request. S3 follows HTTPS_PROXY, HTTP_PROXY and NO_PROXY, as AWS's tools do. Java's
 * clients ignore these variables, and an internal registry or worker is rarely listed in NO_PROXY, so every other client
 * follows them only with KTS_USE_ENV_PROXY=1. For SASL's identity provider, Java's properties come first, as in Kafka.
 */
import { addressRange, isRange } from '../../base/address-range.ts';
import { withoutBrackets } from '../../base/address-text.ts';
import { httpUrl, urlAuthorization } from '../../base/http-url.ts';
import { hostAddress, isLoopbackHost } from '../../base/ip-address.ts';
import { KtsError } from '../../base/kts-error.ts';

export interface HttpProxy {
  readonly host: string;
  readonly port: number;
  /** The value of the Proxy-Authorization header. */
  readonly authorization?: string | undefined;
}

type Environment = Readonly<Record<string, string | undefined>>;
/** Creates the caller's kind of error for an invalid setting. */
type Invalid = (message: string) => Error;

/** The proxy of a client that has no rule of its own. */
export function defaultProxy(url: URL): HttpProxy | undefined {
  if (!/^(?:1|true)$/i.test(process.env['KTS_USE_ENV_PROXY'] ?? '')) return undefined;
  return environmentProxy(url, process.env, (message) => new KtsError(message));
}

/** A variable in lower case overrides the one in upper case. A loopback host is always reached directly. */
export function environmentProxy(url: URL, env: Environment, invalid: Invalid): HttpProxy | undefined {
  const variable = (name: string) => env[name.toLowerCase()]?.trim() || env[name]?.trim() || '';
  const name = url.protocol === 'https:' ? 'HTTPS_PROXY' : 'HTTP_PROXY';
  if (variable(name) === '' || isLoopbackHost(url.hostname)) return undefined;
  const entries = variable('NO_PROXY').match(/[^\s,]+/g) ?? [];
  if (entries.some((entry) => isExcluded(url, entry.toLowerCase()))) return undefined;
  const proxy = httpUrl(variable(name));
  if (proxy?.protocol !== 'http:') throw invalid(`${name} must have the form http://HOST:PORT`);
  return { host: withoutBrackets(proxy.hostname), port: portOf(proxy), authorization: urlAuthorization(proxy) };
}

export const portOf = ({ port, protocol }: URL): number => Number(port || (protocol === 'https:' ? 443 : 80));
const canonicalHost = (host: string): string => hostAddress(withoutBrackets(host)).replace(/^\*?\.|\.$/g, '');

/** An entry of NO_PROXY is `*`, a CIDR range, or a domain or address with an optional port. No name is resolved. */
function isExcluded(url: URL, entry: string): boolean {
  const host = canonicalHost(url.hostname);
  try {
    if (isRange(entry)) return addressRange(entry).contains(host);
  } catch {
    // Other programs share the variable, and may understand the entry.
    return false;
  }
  const [, domain = entry, port = portOf(url)] = /^(\[.*\]|[^:]*):(\d+)$/.exec(entry) ?? [];
  return entry === '*' || (Number(port) === portOf(url) && `.${host}`.endsWith(`.${canonicalHost(domain)}`));
}

/** Java adds these to `http.nonProxyHosts`, unless that property is set to an empty string. */
const LOOPBACK_HOSTS = 'localhost|127.*|[::1]|0.0.0.0|[::0]';

/** Selects a proxy by the rules of Java's DefaultProxySelector. SOCKS proxies are not supported. */
export function javaProxy(url: URL, properties: ReadonlyMap<string, string>, invalid: Invalid): HttpProxy | undefined {
  const scheme = url.protocol.slice(0, -1);
  const host = properties.get(`${scheme}.proxyHost`);
  if (!host) return defaultProxy(url);
  const excluded = properties.get('http.nonProxyHosts')?.replace(/^(["'])(.*)\1$/, '$2');
  const patterns = excluded === '' ? [] : `${excluded ?? ''}|${LOOPBACK_HOSTS}`.toLowerCase().split('|');
  if (patterns.some((pattern) => matchesHost(pattern, url.hostname))) return undefined;
  const portText = properties.get(`${scheme}.proxyPort`) || (scheme === 'https' ? '443' : '80');
  const port = Number(portText);
  if (Number.isInteger(port) && port > 0 && port <= 65_535) return { host: withoutBrackets(host), port };
  throw invalid(`invalid port '${portText}' in -D${scheme}.proxyPort of KAFKA_OPTS`);
}

/** A pattern may begin or end with an asterisk. */
function matchesHost(pattern: string, host: string): boolean {
  const text = pattern.replace(/^\*|\*$/g, '');
  if (pattern.startsWith('*')) return pattern.endsWith('*') ? host.includes(text) : host.endsWith(text);
  return pattern.endsWith('*') ? host.startsWith(text) : host === text;
}
