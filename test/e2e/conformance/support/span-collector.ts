/** A loopback mock of the Datadog agent and of Sentry's ingestion, which keeps the spans that it receives. */
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { buffer } from 'node:stream/consumers';
import { gunzipSync } from 'node:zlib';
import { decode } from '@msgpack/msgpack';

export interface CollectedSpan {
  readonly name: string;
  readonly id: string;
  readonly traceId: string;
  readonly parentId: string | undefined;
  readonly attributes: Record<string, unknown>;
}

type WireSpan = Record<'name' | 'resource' | 'trace_id' | 'span_id' | 'parent_id' | 'parent_span_id', string> &
  Record<'meta' | 'metrics' | 'attributes', Record<string, unknown>>;

function datadogSpans(body: Buffer): CollectedSpan[] {
  return (decode(body, { useBigInt64: true }) as WireSpan[][]).flat().map((span) => ({
    name: span.meta['component'] === 'kafkajs' ? `${span.name} ${span.resource}` : span.resource,
    id: String(span.span_id),
    traceId: String(span.trace_id),
    parentId: String(span.parent_id),
    attributes: { ...span.meta, ...span.metrics },
  }));
}

function sentrySpans(body: Buffer): CollectedSpan[] {
  const items = String(body)
    .split('\n')
    .flatMap((line): WireSpan[] => JSON.parse(line).items ?? []);
  return items.map(({ name, span_id: id, trace_id: traceId, parent_span_id: parentId, attributes }) => ({
    name,
    id,
    traceId,
    parentId,
    attributes,
  }));
}

export async function startSpanCollector() {
  const spans: CollectedSpan[] = [];
  const server = createServer(async (request, response) => {
    const raw = await buffer(request);
    const body = request.headers['content-encoding'] === 'gzip' ? gunzipSync(raw) : raw;
    if (request.url === '/v0.4/traces') spans.push(...datadogSpans(body));
    else if (request.url?.includes('/envelope/')) spans.push(...sentrySpans(body));
    else if (request.url === '/spans') spans.push(...JSON.parse(String(body)));
    response.end('{}');
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { port } = server.address() as AddressInfo;
  return { spans, port, [Symbol.asyncDispose]: () => server[Symbol.asyncDispose]() };
}
