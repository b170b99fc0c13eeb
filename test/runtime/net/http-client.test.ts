import { once } from 'node:events';
import { createServer as createPlainServer, type RequestListener } from 'node:http';
import { createServer } from 'node:https';
import { type AddressInfo, connect, type Server } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import { httpGet, httpPost } from '../../../src/runtime/net/http-client.ts';
import { certificate } from '../../support/certificates/certificates.ts';

const TRUSTING = { timeoutMs: 30_000, tls: { ca: certificate('authority').cert } };

async function listen(server: Server): Promise<number> {
  onTestFinished(() => void server.close());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return (server.address() as AddressInfo).port;
}

async function serve(respond: RequestListener): Promise<string> {
  const { cert, key } = certificate('node');
  return `https://127.0.0.1:${await listen(createServer({ cert, key }, respond))}/keys`;
}

const redirectTo = (location: string, status = 302): Promise<string> =>
  serve((_, response) => response.writeHead(status, { location }).end());

it('fetches text only from a trusted server', async () => {
  const url = await serve((_, response) => response.end('schlüssel'));
  expect(await httpGet({ url, ...TRUSTING })).toBe('schlüssel');
  await expect(httpGet({ url, ...TRUSTING, tls: {} })).rejects.toThrow(/certificate/);
});

it('rejects an error status and an oversized response', async () => {
  const missing = await serve((_, response) => response.writeHead(404).end());
  await expect(httpGet({ url: missing, ...TRUSTING })).rejects.toThrow('HTTP status 404');
  const large = await serve((_, response) => response.end(Buffer.alloc(1024 * 1024 + 1)));
  await expect(httpGet({ url: large, ...TRUSTING })).rejects.toThrow('larger than 1048576 bytes');
});

it.each([
  [302, 'GET undefined '],
  [307, 'POST undefined a=1'],
])('follows a redirect with status %i, and sends no credentials to another origin', async (status, expected) => {
  const echo = await serve(async (request, response) => {
    response.end(`${request.method} ${request.headers.authorization} ${(await request.toArray()).join('')}`);
  });
  const form = { headers: { authorization: 'Basic c2VjcmV0' }, fields: { a: '1' } };
  expect((await httpPost({ url: await redirectTo(echo, status), ...form, ...TRUSTING })).text).toBe(expected);
});

it('does not follow a redirect loop or a redirect to plain HTTP', async () => {
  await expect(httpGet({ url: await redirectTo('/keys'), ...TRUSTING })).rejects.toThrow('more than 20 redirects');
  const plain = `http://127.0.0.1:${await listen(createPlainServer((_, response) => response.end()))}/`;
  await expect(httpGet({ url: await redirectTo(plain), ...TRUSTING })).rejects.toThrow('uses another protocol');
});

it('tunnels HTTPS through a proxy and still verifies the server', async () => {
  const url = await serve((_, response) => response.end('keys'));
  const tunnels: unknown[] = [];
  const proxy = createPlainServer().on('connect', (request, client) => {
    tunnels.push(request.url);
    const upstream = connect(Number(new URL(url).port), '127.0.0.1').on('error', () => {});
    client.on('error', () => {}).write('HTTP/1.1 200 OK\r\n\r\n');
    client.pipe(upstream).pipe(client);
  });
  const port = await listen(proxy);
  const target = { url, ...TRUSTING, proxyFor: () => ({ host: '127.0.0.1', port }) };
  expect(await httpGet(target)).toBe('keys');
  expect(tunnels).toEqual([new URL(url).host]);
  await expect(httpGet({ ...target, tls: undefined })).rejects.toThrow(/certificate.*through proxy/);
});
