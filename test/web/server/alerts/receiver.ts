/** A webhook receiver on the loopback interface that records requests and sends scripted replies. */
import { once } from 'node:events';
import { createServer, type IncomingHttpHeaders } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { onTestFinished } from 'vitest';

type Reply = [status: number, body?: string, headers?: Record<string, string>];

/** The last reply is repeated. */
export async function startReceiver(...replies: Reply[]) {
  const requests: { url: URL; headers: IncomingHttpHeaders; body: string }[] = [];
  const server = createServer(async (request, response) => {
    requests.push({ url: new URL(request.url ?? '', url), headers: request.headers, body: await text(request) });
    const [status, body, headers] = replies[requests.length - 1] ?? replies.at(-1) ?? [200];
    response.writeHead(status, { connection: 'close', ...headers }).end(body);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  const url: string = `http://127.0.0.1:${(server.address() as AddressInfo).port}/hook?key=0123456789abcdef-token`;
  return { url, requests, json: (index = 0) => JSON.parse(requests[index]?.body ?? 'null') };
}
