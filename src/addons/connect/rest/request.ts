/** A request to the REST API, and the response that a route returns. */
import { readBody } from '../../../http/body.ts';
import { RoutedRequest } from '../../../http/routed-request.ts';
import { parseObject } from '../worker/connector-request.ts';
import { RequestError } from '../worker/request-error.ts';

/** A config must also fit into one record of the config topic. */
export const MAX_BODY_BYTES = 512 * 1024;

export interface Reply {
  /** Defaults to 200. */
  readonly status?: number;
  /** A string is sent as it is. */
  readonly body?: unknown;
  /** Defaults to JSON. */
  readonly contentType?: string;
  readonly location?: string;
}

export class RestRequest extends RoutedRequest {
  /** The parameter `:name` of the route. */
  get name(): string {
    return this.param('name') ?? '';
  }

  get task(): number {
    const text = this.param('task') ?? '';
    if (/^\d{1,9}$/.test(text)) return Number(text);
    throw new RequestError(404, 'HTTP 404 Not Found');
  }

  flag(name: string, fallback = false): boolean {
    return (this.query(name)?.toLowerCase() ?? String(fallback)) === 'true';
  }

  async text(): Promise<string> {
    if (!/^application\/json\s*(?:;|$)/i.test(this.header('content-type') ?? 'application/json')) {
      throw new RequestError(415, 'HTTP 415 Unsupported Media Type');
    }
    const body = await readBody(this.incoming, MAX_BODY_BYTES);
    if (body === 'incomplete') throw new RequestError(400, 'The request is incomplete');
    if (typeof body === 'string') throw new RequestError(413, `The request is larger than ${MAX_BODY_BYTES} bytes`);
    return new TextDecoder().decode(body);
  }

  async object(): Promise<Readonly<Record<string, unknown>>> {
    return parseObject(await this.text());
  }
}
