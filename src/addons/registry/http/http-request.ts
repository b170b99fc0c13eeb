/** A request to the registry, with its body limit. */
import { readBody } from '../../../http/body.ts';
import { RoutedRequest } from '../../../http/routed-request.ts';
import type { HttpIncoming } from '../../../runtime/net/http-server.ts';
import { RegistryError, RegistryErrorCode } from '../../../schemas/registry-api.ts';

export const MAX_BODY_BYTES = 8 * 1024 * 1024;

async function readText(incoming: HttpIncoming): Promise<string> {
  const body = await readBody(incoming, MAX_BODY_BYTES);
  if (body === 'incomplete') throw new RegistryError(400, 'The request is incomplete');
  if (typeof body === 'string') {
    throw new RegistryError(RegistryErrorCode.SCHEMA_TOO_LARGE, `The request is larger than ${MAX_BODY_BYTES} bytes`);
  }
  return new TextDecoder().decode(body);
}

export class HttpRequest extends RoutedRequest {
  #text: Promise<string> | undefined;

  /** The body, without a byte order mark. */
  text(): Promise<string> {
    this.#text ??= readText(this.incoming);
    return this.#text;
  }
}
