import { once } from 'node:events';
import { connect } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import { serveHttp } from '../../src/http/server.ts';

type Options = Partial<Parameters<typeof serveHttp>[0]>;

async function serve(options: Options = {}) {
  const server = await serveHttp({ host: '127.0.0.1', port: 0, ...options }, async ({ url }, response) => {
    if (url === '/fail') throw new Error('a bug in the handler');
    response.end('text');
  });
  onTestFinished(() => server.close());
  return { port: server.port, url: `http://127.0.0.1:${server.port}` };
}

it('forbids content sniffing', async () => {
  const response = await fetch((await serve()).url);
  expect(response.headers.get('x-content-type-options')).toBe('nosniff');
});

it('closes the connection of a failed handler, and keeps serving', async () => {
  const { url } = await serve();
  await expect(fetch(`${url}/fail`)).rejects.toThrow();
  expect(await (await fetch(url)).text()).toBe('text');
});

it('drops connections beyond the limit', async () => {
  const { port, url } = await serve({ maxConnections: 1 });
  const first = connect(port, '127.0.0.1').on('error', () => {});
  await once(first, 'connect');
  await expect(fetch(url)).rejects.toThrow();
});

it('closes a silent connection after the idle timeout', async () => {
  const { port } = await serve({ idleTimeoutMs: 10 });
  const [hadError] = await once(connect(port, '127.0.0.1'), 'close');
  expect(hadError).toBe(false);
});

it('rejects with the error of the socket', async () => {
  const { port } = await serve();
  await expect(serve({ port })).rejects.toMatchObject({ code: 'EADDRINUSE' });
});
