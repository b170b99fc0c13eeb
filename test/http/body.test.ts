import { once } from 'node:events';
import { request } from 'node:http';
import { text } from 'node:stream/consumers';
import { expect, it, onTestFinished } from 'vitest';
import { readBody } from '../../src/http/body.ts';
import { serveHttp } from '../../src/http/server.ts';

const MAX_BYTES = 10;

/** Opens a POST request to a server that responds with the result of `readBody`. */
async function post(headers: Record<string, number> = {}, reserve?: (bytes: number) => boolean) {
  const result = Promise.withResolvers<string>();
  const server = await serveHttp({ host: '127.0.0.1', port: 0 }, async (incoming, response) => {
    const body = String(await readBody(incoming, MAX_BYTES, reserve));
    result.resolve(body);
    response.end(body);
  });
  const client = request({ host: '127.0.0.1', port: server.port, method: 'POST', headers }).on('error', () => {});
  onTestFinished(() => server.close());
  return { client, result: result.promise };
}

it.each([
  ['', ''],
  ['0123456789', '0123456789'],
  ['0123456789a', 'too-large'],
])('reads the chunked body %j as %j', async (body, expected) => {
  const { client, result } = await post();
  client.write(body.slice(0, 5));
  client.end(body.slice(5));
  expect(await result).toBe(expected);
});

it('rejects a declared length above the limit without waiting for the body', async () => {
  const { client, result } = await post({ 'content-length': MAX_BYTES + 1 });
  client.flushHeaders();
  expect(await result).toBe('too-large');
});

it('lets the client finish sending a rejected body and read the response', async () => {
  const { client } = await post();
  const responded = once(client, 'response');
  // More than the socket buffers hold.
  await new Promise((resolve) => client.write(Buffer.alloc(32 * 2 ** 20), resolve));
  client.end();
  expect(await text((await responded)[0])).toBe('too-large');
});

it('stops when no memory can be reserved', async () => {
  const { client, result } = await post({}, (bytes) => bytes < 3);
  client.end('abc');
  expect(await result).toBe('no-memory');
});

it('never returns a partial body', async () => {
  const { client, result } = await post({ 'content-length': MAX_BYTES }, () => {
    client.destroy();
    return true;
  });
  client.write('01234');
  expect(await result).toBe('incomplete');
});
