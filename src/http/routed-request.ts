/** The parts of an HTTP request, and the matching of its path against routes such as `/subjects/:subject`. */

import { percentDecoded } from '../base/http-url.ts';
import type { HttpIncoming } from '../runtime/net/http-server.ts';
import { plainAddress } from '../runtime/net/socket-options.ts';

export class RoutedRequest {
  readonly method: string;
  /** Percent-encoded, and without a trailing slash. */
  readonly path: string;
  protected readonly incoming: HttpIncoming;
  readonly #segments: readonly string[];
  readonly #query: URLSearchParams;
  #route: readonly string[] = [];

  constructor(incoming: HttpIncoming) {
    const [, path = '', query] = /^(?:https?:\/\/[^/?]*)?([^?]*)(.*)$/s.exec(incoming.url ?? '') ?? [];
    this.method = incoming.method ?? '';
    this.path = path.replace(/\/$/, '') || '/';
    this.incoming = incoming;
    // A parameter may contain a slash, so the path is split before it is decoded.
    this.#segments = this.path.split('/');
    this.#query = new URLSearchParams(query);
  }

  get address(): string {
    return plainAddress(this.incoming.socket.remoteAddress);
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
    return segment === undefined ? undefined : percentDecoded(segment);
  }

  query(name: string): string | undefined {
    return this.#query.get(name) ?? undefined;
  }

  queries(name: string): string[] {
    return this.#query.getAll(name);
  }

  /** `name` is in lower case. */
  header(name: string): string | undefined {
    return this.incoming.headers[name]?.toString();
  }
}
