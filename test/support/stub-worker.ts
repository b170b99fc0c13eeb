/** An HTTP server that gives the responses of a Java worker which a kts worker cannot be made to give. */
import { once } from 'node:events';
import http from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { onTestFinished } from 'vitest';

/** A status and a body. A string is sent as it is, and `null` never responds. */
export type StubReply = readonly [number, unknown] | null;

/** `routes` is keyed by `METHOD /path?query`. Any other request gets status 404. */
export async function startStubWorker(routes: Record<string, StubReply | (() => StubReply)>) {
  const requests: { line: string; body: string; authorization: string | undefined }[] = [];
  const server = http.createServer(async (request, response) => {
    const line = `${request.method} ${request.url}`;
    requests.push({ line, body: await text(request), authorization: request.headers.authorization });
    const route = routes[line];
    const reply = typeof route === 'function' ? route() : route;
    if (reply === null) return;
    const [status, body] = reply ?? [404, { message: 'HTTP 404 Not Found' }];
    response.writeHead(status).end(typeof body === 'string' ? body : JSON.stringify(body));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => {
    server.closeAllConnections();
    server.close();
  });
  return { url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`, requests };
}

/** A running connector `db` whose task has failed with a trace that quotes its secrets. Only its plugin knows `pin`. */
export const FAILED_CONNECTOR: Record<string, StubReply> = {
  'GET /connectors': [200, ['db']],
  'GET /connectors/db': [
    200,
    {
      config: { name: 'db', 'connector.class': 'Db', pin: 's3cr3t-1', url: 'jdbc:x://h/d?password=s3cr3t-2&ssl=1' },
      tasks: [{ task: 0 }, { task: 1 }],
      type: 'source',
    },
  ],
  'GET /connectors/db/status': [
    200,
    {
      connector: { state: 'RUNNING', worker_id: 'w:1' },
      tasks: [{ id: 0, state: 'FAILED', worker_id: 'w:1', trace: 'Error: s3cr3t-1\n\tat x\nCaused by: bad s3cr3t-2' }],
    },
  ],
  'GET /connectors/db/topics': [200, { db: { topics: ['b', 'a'] } }],
  'GET /connectors/db/offsets': [200, '{"offsets":[{"partition":{"s":"a"},"offset":{"lsn":9223372036854775807}}]}'],
  'GET /connector-plugins': [200, [{ class: 'Db', type: 'source' }]],
  'GET /connector-plugins/Db/config': [200, [{ name: 'pin', type: 'PASSWORD' }]],
  'PUT /connector-plugins/Db/config/validate': [200, { configs: [] }],
  'PUT /connectors/db/config': [200, {}],
  'PUT /connectors/db/pause': [202, ''],
  'DELETE /connectors/db': [204, ''],
};
