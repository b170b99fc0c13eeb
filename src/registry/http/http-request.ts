/** The parts of an HTTP request, and the matching of its path against routes such as `/subjects/:subject`. */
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

function tooLarge(): RegistryError {
  return new RegistryError(RegistryErrorCode.SCHEMA_TOO_LARGE, `The request is larger than ${MAX_BODY_BYTES} bytes`);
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
    this.#text ??= new Promise((resolve, reject) => {
      if (Number(this.header('content-length')) > MAX_BODY_BYTES) return reject(tooLarge());
      const chunks: Buffer[] = [];
      let size = 0;
      const receive = (chunk: Buffer): void => {
        size += chunk.length;
        if (size <= MAX_BODY_BYTES) return void chunks.push(chunk);
        // The rest is discarded, so that the client can finish sending and read the response.
        this.#incoming.off('data', receive);
        chunks.length = 0;
        reject(tooLarge());
      };
      this.#incoming
        .on('data', receive)
        .on('end', () => resolve(new TextDecoder().decode(Buffer.concat(chunks))))
        .on('error', () => reject(new RegistryError(400, 'The request is incomplete')));
    });
    return this.#text;
  }
}
