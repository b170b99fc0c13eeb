/** Parses the value of `--via`. An error never quotes a URL, which may hold a password. */
import { withoutBrackets } from '../../../base/address-text.ts';
import { percentDecoded, urlAuthorization } from '../../../base/http-url.ts';
import { EXIT, KtsError } from '../../../base/kts-error.ts';
import type { HttpProxy } from '../proxy.ts';
import type { KubernetesScope } from './kubectl.ts';
import { isNamespace } from './kubernetes-names.ts';
import type { Target } from './route.ts';
import type { SocksLogin } from './socks.ts';
import type { SshServer } from './ssh.ts';

/** As in curl's `--connect-to`, a missing part of `from` matches anything, and a missing part of `to` stays as it is. */
export interface AddressMapping {
  readonly from: Partial<Target>;
  readonly to: Partial<Target>;
}

export type RouteSpec =
  | { readonly kind: 'ssh'; readonly server: SshServer }
  | { readonly kind: 'kubernetes'; readonly scope: KubernetesScope }
  | { readonly kind: 'socks'; readonly proxy: Target; readonly login: SocksLogin | undefined }
  | { readonly kind: 'http'; readonly proxy: HttpProxy }
  | { readonly kind: 'map'; readonly mappings: readonly AddressMapping[] };

const FORMS = {
  ssh: 'ssh://[USER@]HOST[:PORT]',
  kubernetes: 'k8s://[CONTEXT/]NAMESPACE',
  socks: 'socks5://[USER:PASSWORD@]HOST:PORT',
  http: 'http://[USER:PASSWORD@]HOST:PORT',
  map: 'HOST:PORT:TO_HOST:TO_PORT',
} as const;

const HOST = String.raw`\[[\da-fA-F:.]+\]|\w[\w.-]*`;
const SSH_SERVER = new RegExp(String.raw`^(?:(\w[\w.@\\+-]*)@)?(${HOST})(?::(\d+))?/?$`);
const MAPPING = new RegExp(String.raw`^(${HOST})?:(\d+)?:(${HOST})?:(\d+)?$`);
const DEFAULT_SOCKS_PORT = 1080;
const DEFAULT_HTTP_PORT = 80;

function invalid(message: string, ...forms: readonly string[]): KtsError {
  return new KtsError(message, {
    hint: `use ${forms.length > 1 ? 'one of ' : ''}${forms.join(', ')}`,
    exitCode: EXIT.usage,
  });
}

const isPort = (text: string | undefined): boolean =>
  text === undefined || (Number(text) > 0 && Number(text) <= 65_535);

function parseSsh(text: string): RouteSpec {
  const [, user, host, port] = SSH_SERVER.exec(percentDecoded(text)) ?? [];
  if (host === undefined || !isPort(port)) throw invalid('invalid ssh route', `${FORMS.ssh}, without a password`);
  return { kind: 'ssh', server: { user, host: withoutBrackets(host), port } };
}

/** The name of a context may contain slashes, as those of Amazon EKS do. */
function parseKubernetes(text: string): RouteSpec {
  const slash = text.lastIndexOf('/');
  const namespace = text.slice(slash + 1) || undefined;
  if (namespace !== undefined && !isNamespace(namespace)) {
    throw invalid(`invalid Kubernetes namespace '${namespace}'`, FORMS.kubernetes);
  }
  return { kind: 'kubernetes', scope: { context: text.slice(0, Math.max(0, slash)) || undefined, namespace } };
}

function parseProxy(kind: 'socks' | 'http', text: string): RouteSpec {
  const url = URL.parse(text);
  if (url === null || url.hostname === '' || !['', '/'].includes(url.pathname + url.search + url.hash)) {
    throw invalid('invalid proxy URL', `${FORMS[kind]}, and percent-encode special characters in a password`);
  }
  const host = withoutBrackets(url.hostname);
  const port = Number(url.port || (kind === 'http' ? DEFAULT_HTTP_PORT : DEFAULT_SOCKS_PORT));
  if (kind === 'http') return { kind, proxy: { host, port, authorization: urlAuthorization(url) } };
  const login = { user: percentDecoded(url.username), password: percentDecoded(url.password) };
  return { kind, proxy: { host, port }, login: url.username === '' ? undefined : login };
}

function parseMapping(text: string): AddressMapping {
  const match = MAPPING.exec(text.trim());
  const [, fromHost, fromPort, toHost, toPort] = match ?? [];
  if (match === null || !isPort(fromPort) || !isPort(toPort)) {
    throw invalid(/[@/]/.test(text) ? 'invalid route' : `invalid route '${text}'`, ...Object.values(FORMS));
  }
  const partial = (host: string | undefined, port: string | undefined): Partial<Target> => ({
    ...(host && { host: withoutBrackets(host).toLowerCase() }),
    ...(port && { port: Number(port) }),
  });
  return { from: partial(fromHost, fromPort), to: partial(toHost, toPort) };
}

export function parseRoute(text: string): RouteSpec {
  const [, scheme, rest = ''] = /^(\w+):\/\/(.*)$/s.exec(text.trim()) ?? [];
  if (scheme === undefined) return { kind: 'map', mappings: text.split(',').map(parseMapping) };
  if (/,\s*\w+:\/\//.test(rest))
    throw invalid('routes cannot be combined', "one route, and ssh's ProxyJump for further hops");
  switch (scheme.toLowerCase()) {
    case 'ssh':
      return parseSsh(rest);
    case 'k8s':
      return parseKubernetes(rest);
    case 'socks5':
    case 'socks5h':
      return parseProxy('socks', text);
    case 'http':
      return parseProxy('http', text);
    default:
      throw invalid(`unknown kind of route '${scheme}'`, ...Object.values(FORMS));
  }
}
