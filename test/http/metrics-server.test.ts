import { afterEach, describe, expect, it } from 'vitest';
import { type HttpReply, startMetricsServer } from '../../src/http/metrics-server.ts';
import type { ListenerHandle } from '../../src/runtime/runtime.ts';

let listener: ListenerHandle | null = null;

afterEach(async () => {
  await listener?.close();
});

async function serve(body: HttpReply['body']): Promise<string> {
  listener = await startMetricsServer({ host: '127.0.0.1', port: 0 }, () => ({
    status: 200,
    contentType: 'text/plain',
    body,
  }));
  return `http://127.0.0.1:${listener.port}/`;
}

describe('the metrics server', () => {
  it('streams a body in chunks', async () => {
    async function* text() {
      yield 'one ';
      yield 'two';
    }
    const response = await fetch(await serve(text()));
    expect([response.headers.get('content-type'), await response.text()]).toEqual(['text/plain', 'one two']);
  });

  it('compresses the body on request', async () => {
    async function* text() {
      for (let i = 0; i < 100; i++) yield 'x'.repeat(1000);
    }
    const used: (string | null)[] = [];
    for (const encoding of ['gzip', 'identity']) {
      const response = await fetch(await serve(text()), { headers: { 'accept-encoding': encoding } });
      used.push(response.headers.get('content-encoding'));
      expect((await response.text()).length).toBe(100_000);
      await listener?.close();
    }
    expect(used).toEqual(['gzip', null]);
  });

  it('never presents a partial body as complete', async () => {
    async function* text() {
      yield 'one ';
      throw new Error('there is no more');
    }
    const address = await serve(text());
    await expect(fetch(address).then((response) => response.text())).rejects.toThrow();
  });

  it('serves HEAD without a body, and rejects methods other than GET and HEAD', async () => {
    const address = await serve('text');
    const head = await fetch(address, { method: 'HEAD' });
    expect([head.status, await head.text()]).toEqual([200, '']);
    const put = await fetch(address, { method: 'PUT', body: 'x' });
    expect([put.status, put.headers.get('allow')]).toEqual([405, 'GET, HEAD']);
  });

  it('closes while a client is still reading', async () => {
    const { promise: released, resolve: release } = Promise.withResolvers<void>();
    async function* text() {
      yield 'one ';
      await released;
    }
    const response = await fetch(await serve(text()), { headers: { 'accept-encoding': 'identity' } });
    await listener?.close();
    await expect(response.text()).rejects.toThrow();
    release();
  });
});
