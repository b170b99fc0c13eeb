/** The http source with Flume's JSON handler. It responds with 200 once Kafka has acknowledged all events. */

import { TextDecoder } from 'node:util';
import { isObject } from '../../../../base/is-object.ts';
import { causeText } from '../../../../base/logger.ts';
import { tryJson } from '../../../../base/try-json.ts';
import { readBody } from '../../../../http/body.ts';
import { checkOrigin, type OriginPolicy } from '../../../../http/origin-guard.ts';
import { RoutedRequest } from '../../../../http/routed-request.ts';
import { serveHttp } from '../../../../http/server.ts';
import type { HttpIncoming } from '../../../../runtime/net/http-server.ts';
import { plainAddress } from '../../../../runtime/net/socket-options.ts';
import { type AgentHost, InvalidEventError, type Source } from '../components.ts';
import { isInvalidEvent } from '../delivery.ts';
import { type FlumeEvent, newEvent } from '../event.ts';
import type { Section } from '../section.ts';
import { type Intake, listenAddress, MAX_REQUEST_EVENTS, MAX_SOURCE_REQUEST_BYTES, networkSource } from './network.ts';

const JSON_HANDLER = 'org.apache.flume.source.http.JSONHandler';
const EXPECTED = 'the body must be a JSON array such as [{"headers":{"name":"value"},"body":"text"}]';
const ALLOWED_ORIGINS = 'kts.allowedOrigins';
const TOO_LARGE = `the request exceeds ${MAX_SOURCE_REQUEST_BYTES} bytes`;

type Response = readonly [status: number, text: string];

function scalarText(value: unknown): string {
  if (typeof value === 'object') throw new InvalidEventError(EXPECTED);
  return String(value);
}

function parseEvents(bytes: Buffer, contentType: string): FlumeEvent[] {
  const charset = /charset="?([\w-]+)/i.exec(contentType)?.[1] ?? 'utf-8';
  if (!/^utf-?8$/i.test(charset)) throw new InvalidEventError('the charset must be UTF-8');
  const items = tryJson(new TextDecoder().decode(bytes));
  if (!Array.isArray(items)) throw new InvalidEventError(EXPECTED);
  if (items.length > MAX_REQUEST_EVENTS)
    throw new InvalidEventError(`the request exceeds ${MAX_REQUEST_EVENTS} events`);
  return items.map((item) => {
    const headers = isObject(item) ? (item['headers'] ?? {}) : undefined;
    if (!isObject(headers)) throw new InvalidEventError(EXPECTED);
    const event = newEvent(Buffer.from(scalarText(item.body ?? '')));
    for (const [name, value] of Object.entries(headers)) if (value !== null) event.headers[name] = scalarText(value);
    return event;
  });
}

async function handle(request: HttpIncoming, intake: Intake): Promise<Response> {
  if (request.method !== 'POST' && request.method !== 'GET') return [405, 'use POST'];
  let reservedBytes = 0;
  const reserve = (bytes: number): boolean => {
    const fits = intake.reserve(bytes);
    if (fits) reservedBytes += bytes;
    return fits;
  };
  try {
    const body = await readBody(request, MAX_SOURCE_REQUEST_BYTES, reserve);
    if (body === 'too-large') return [413, TOO_LARGE];
    if (body === 'no-memory') return [503, 'too many pending requests; retry later'];
    if (body === 'incomplete') throw new Error('the request is incomplete');
    await intake.send(parseEvents(body, request.headers['content-type'] ?? ''));
    return [200, ''];
  } catch (error) {
    intake.warn(plainAddress(request.socket.remoteAddress) || 'client', error);
    return isInvalidEvent(error) ? [400, causeText(error)] : [503, 'the events were not stored; retry later'];
  } finally {
    intake.release(reservedBytes);
  }
}

/**
 * Flume accepts events from any web page, so without a list of origins the first such request only causes a warning. Host
 * needs no check: a browser can send a body only with an Origin header, which shows a rebound name too.
 */
function originGuard(section: Section): (request: HttpIncoming, intake: Intake) => Response | undefined {
  const allowedOrigins = section.list(ALLOWED_ORIGINS);
  const policy: OriginPolicy = { isExpectedHost: () => true, allowedOrigins, foreignAccess: 'none' };
  let hasWarned = false;
  return (incoming, intake) => {
    const request = new RoutedRequest(incoming);
    if (hasWarned || checkOrigin(request, policy) === 'allowed') return undefined;
    if (allowedOrigins.length > 0) return [403, `this web origin is not listed in ${ALLOWED_ORIGINS}`];
    hasWarned = true;
    const hint = `set ${section.path}.${ALLOWED_ORIGINS} to a list of origins, none or *`;
    intake.warn(request.address, `accepted a request from a web page; ${hint}`);
    return undefined;
  };
}

export function planHttp(section: Section, host: AgentHost): Source {
  const address = listenAddress(section, 'bind', '0.0.0.0');
  if ((section.text('handler') ?? JSON_HANDLER) !== JSON_HANDLER) {
    throw section.invalid('handler', `the only supported handler is ${JSON_HANDLER}`);
  }
  const guard = originGuard(section);
  return networkSource(section, host, { protocol: 'http', address }, (intake) =>
    serveHttp(address, async (request, response) => {
      const [status, text] = guard(request, intake) ?? (await handle(request, intake));
      response.writeHead(status, { 'content-type': 'text/plain; charset=utf-8' });
      response.end(text === '' ? '' : `${text}\n`);
    }),
  );
}
