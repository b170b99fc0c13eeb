/** Reads a request body into memory, and never holds more than the caller's limit. */
import type { HttpIncoming } from '../runtime/net/http-server.ts';

/** Each server turns a failure into a response in its own format. */
export type BodyFailure = 'too-large' | 'no-memory' | 'incomplete';

/**
 * `reserve` is called with the size of each chunk before the chunk is kept, for a limit that several requests share. If
 * it returns false, the result is `no-memory`. The caller releases the reserved bytes, whatever the result.
 */
export async function readBody(
  request: HttpIncoming,
  maxBytes: number,
  reserve: (bytes: number) => boolean = () => true,
): Promise<Buffer | BodyFailure> {
  const chunks: Buffer[] = [];
  let size = 0;
  try {
    if (Number(request.headers['content-length']) > maxBytes) return 'too-large';
    // Destroying the stream would close the connection before the client has read the error.
    for await (const chunk of request.iterator({ destroyOnReturn: false })) {
      size += chunk.length;
      if (size > maxBytes) return 'too-large';
      if (!reserve(chunk.length)) return 'no-memory';
      chunks.push(chunk);
    }
  } catch {
    return 'incomplete';
  } finally {
    // Discard the rest of a rejected body, so that the client can finish sending and read the response.
    request.resume();
  }
  return Buffer.concat(chunks);
}
