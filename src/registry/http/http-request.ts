/** The parts of an HTTP request, and the matching of its path against routes such as `/subjects/:subject`. */
import { readBody } from '../../http/body.ts';
import type { HttpIncoming } from '../../runtime/net/http-server.ts';
import { RegistryError, RegistryErrorCode } from '../../schemas/registry-api.ts';

export const MAX_BODY_BYTES = 8 * 1024 * 1024;

/** Invalid percent-encoding is taken literally. */
function decodeSegment(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    return text;
  }
}

async function readText(incoming: HttpIncoming): Promise<string> {
  const body = await readBody(incoming, MAX_BODY_BYTES);
  if (body === 'incomplete') throw new RegistryError(400, 'The request is incomplete');
  if (typeof body === 'string') {
    throw new RegistryError(RegistryErrorCode.SCHEMA_TOO_LARGE, `The request is larger than ${MAX_BODY_BYTES} bytes`);
  }
  return new TextDecoder().decode(body);
}

export class HttpRequest {
  readonly method: string;
  /** Percent-encoded, and without a trailing slash. */
  readonly path: string;
  readonly #incoming: HttpIncoming;
  readonly #segments: readonly string[];
  readonly #query: URLSearchParams;
  #route: readonly string[] = [];
  #text: Promise<string> | undefined;

  constructor(incoming: HttpIncoming) {
    const [, path = '', query] = /^(?:https?:\/\/[^/?]*)?([^?]*)(.*)$/s.exec(incoming.url ?? '') ?? [];
    this.method = incoming.method ?? '';
    this.path = path.replace(/\/$/, '') || '/';
    this.#incoming = incoming;
    // A subject may contain a slash, so the path is split before it is decoded.
    this.#segments = this.path.split('/');
    this.#query = new URLSearchParams(query);
  }

  get address(): string {
    return this.#incoming.socket.remoteAddress ?? '';
  }

  /** Returns whether the path fits the segments of a route. If so, that route names the parameters. */
  select(route: readonly string[]): boolean {
    const segments = this.#segments;
    const fits = (part: string, at: number): boolean =>
      part.startsWith(':') ? segments[at] !== '' : segments[at] === part;
    if (route.length !== segments.length || !route.every(fits)) return false;
    this.#route = route;
    return true;
  }

  param(name: string): string | undefined {
    const segment = this.#segments[this.#route.indexOf(`:${name}`)];
    return segment === undefined ? undefined : decodeSegment(segment);
  }

  query(name: string): string | undefined {
    return this.#query.get(name) ?? undefined;
  }

  queries(name: string): string[] {
    return this.#query.getAll(name);
  }

  /** `name` is in lower case. */
  header(name: string): string | undefined {
    return this.#incoming.headers[name]?.toString();
  }

  /** The body, without a byte order mark. */
  text(): Promise<string> {
    this.#text ??= readText(this.#incoming);
    return this.#text;
  }
}
