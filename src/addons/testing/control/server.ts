/**
 * The control API of a test cluster: `POST /v1/OPERATION` with a JSON object. It listens on loopback only, and every
 * request needs the token. The operations' code is loaded with the first request, because many tests never send one.
 */
import { createHash, timingSafeEqual } from 'node:crypto';
import { isLoopbackHost } from '../../../base/ip-address.ts';
import { EXIT, KtsError } from '../../../base/kts-error.ts';
import { causeText } from '../../../base/logger.ts';
import { nearestWord } from '../../../base/nearest.ts';
import { decodeText } from '../../../base/text-encoding.ts';
import { readBody } from '../../../http/body.ts';
import { checkOrigin } from '../../../http/origin-guard.ts';
import { serveHttp } from '../../../http/server.ts';
import { KafkaError } from '../../../protocol/kafka-error.ts';
import type { HttpIncoming } from '../../../runtime/net/http-server.ts';
import type { OperationName } from '../api/operations.ts';
import type { Cluster } from '../cluster.ts';

export const MAX_CONTROL_BODY_BYTES = 64 * 1024 * 1024;

export interface ControlServer {
  /** Includes the version, so that an operation's name can be appended. */
  readonly url: string;
  readonly token: string;
  close(): Promise<void>;
}

type Reply = readonly [status: number, body: object];

const PREFIX = '/v1';
const STATUS_BY_EXIT_CODE: Readonly<Record<number, number>> = { [EXIT.usage]: 400, [EXIT.notFound]: 404 };

const failure = (status: number, error: string): Reply => [status, { error }];
const digest = (text: string): Buffer => createHash('sha256').update(text).digest();

export async function serveControl(cluster: Cluster): Promise<ControlServer> {
  const token = Buffer.from(cluster.nodes.runtime.random.bytes(24)).toString('base64url');
  const listener = await serveHttp({ host: '127.0.0.1', port: 0 }, async (request, response) => {
    const [status, body] = checkAccess(request, token) ?? (await respond(cluster, request));
    const challenge = status === 401 ? { 'www-authenticate': 'Bearer' } : {};
    response.writeHead(status, { 'content-type': 'application/json', ...challenge }).end(JSON.stringify(body));
  });
  return { url: `http://127.0.0.1:${listener.port}${PREFIX}`, token, close: () => listener.close() };
}

function checkAccess({ method = '', headers }: HttpIncoming, token: string): Reply | null {
  const header = (name: string) => headers[name] as string | undefined;
  if (checkOrigin({ method, header }, { isExpectedHost: isLoopbackHost, foreignAccess: 'none' }) !== 'allowed') {
    return failure(403, 'the control API serves only programs that address it as localhost, and no web pages');
  }
  const given = /^Bearer +(.*)$/i.exec(headers.authorization ?? '')?.[1] ?? '';
  if (timingSafeEqual(digest(given), digest(token))) return null;
  return failure(401, 'missing or wrong token; send controlToken from the ready line as "Authorization: Bearer TOKEN"');
}

async function respond(cluster: Cluster, request: HttpIncoming): Promise<Reply> {
  const { method, url = '' } = request;
  if (method === 'GET' && url === `${PREFIX}/openapi.json`)
    return [200, (await import('./openapi.ts')).openApiDocument()];
  const { OPERATIONS, perform } = await import('../api/operations.ts');
  const name = url.startsWith(`${PREFIX}/`) ? url.slice(PREFIX.length + 1) : '';
  if (!Object.hasOwn(OPERATIONS, name)) {
    const near = nearestWord(url.slice(url.lastIndexOf('/') + 1), Object.keys(OPERATIONS));
    return failure(
      404,
      `no operation at ${url}; ${near ? `did you mean ${PREFIX}/${near}?` : `see ${PREFIX}/openapi.json`}`,
    );
  }
  if (method !== 'POST') return failure(405, `${name} needs the method POST`);
  const body = await readBody(request, MAX_CONTROL_BODY_BYTES);
  if (body === 'too-large')
    return failure(413, `the body is larger than ${MAX_CONTROL_BODY_BYTES} bytes; split the request`);
  if (typeof body === 'string') return failure(400, 'the body is incomplete');
  let args: unknown;
  try {
    args = JSON.parse(decodeText(body, 'utf8').trim() || '{}');
  } catch (error) {
    return failure(400, `the body is not JSON: ${(error as Error).message}`);
  }
  try {
    return [200, await perform(cluster, name as OperationName, args)];
  } catch (error) {
    if (error instanceof KtsError) return failure(STATUS_BY_EXIT_CODE[error.exitCode] ?? 409, error.message);
    return error instanceof KafkaError ? failure(409, error.message) : failure(500, causeText(error));
  }
}
