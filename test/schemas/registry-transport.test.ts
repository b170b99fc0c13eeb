/** Retries, failover and headers, against servers that respond with scripted statuses. */
import type { IncomingHttpHeaders } from 'node:http';
import { expect, it, onTestFinished } from 'vitest';
import { EXIT } from '../../src/base/kts-error.ts';
import { serveHttp } from '../../src/http/server.ts';
import { nodeTimers } from '../../src/runtime/node/node-timers.ts';
import { type RegistryClientOptions, RegistryTransport } from '../../src/schemas/registry-transport.ts';

type Step = number | 'reset' | { readonly status: number; readonly retryAfter: number };

/** The last step repeats. */
async function scripted(...steps: Step[]) {
  const requests: IncomingHttpHeaders[] = [];
  const server = await serveHttp({ host: '127.0.0.1', port: 0 }, (request, response) => {
    const step = steps[Math.min(requests.push(request.headers), steps.length) - 1] as Step;
    if (step === 'reset') request.socket.destroy();
    else if (typeof step === 'number') response.writeHead(step).end('[]');
    else response.writeHead(step.status, { 'retry-after': String(step.retryAfter) }).end('[]');
  });
  onTestFinished(() => server.close());
  return { url: `http://127.0.0.1:${server.port}`, requests, close: () => server.close() };
}

function transportOf(options: RegistryClientOptions) {
  const waitsMs: number[] = [];
  const transport = new RegistryTransport(options, {
    after: (delayMs, run) => {
      waitsMs.push(delayMs);
      return nodeTimers.after(0, run);
    },
  });
  return { waitsMs, send: () => transport.send('POST', '/subjects/s', '{}') };
}

it.each([408, 429, 500, 502, 503, 504])('retries after status %i', async (step) => {
  const { url, requests } = await scripted(step, step, 200);
  expect((await transportOf({ url }).send()).status).toBe(200);
  expect(requests).toHaveLength(3);
});

it('repeats a request once and at once after a reset connection', async () => {
  const { send, waitsMs } = transportOf({ url: (await scripted('reset', 200, 'reset', 'reset', 200)).url });
  expect((await send()).status).toBe(200);
  await expect(send()).rejects.toThrow('cannot reach');
  expect(waitsMs).toEqual([]);
});

it.each([401, 403, 404, 409, 422])('neither retries nor fails over after %i', async (status) => {
  const [first, second] = [await scripted(status), await scripted(200)];
  expect((await transportOf({ url: `${first.url},${second.url}` }).send()).status).toBe(status);
  expect([first.requests.length, second.requests.length]).toEqual([1, 0]);
});

it('doubles the wait up to the maximum', async () => {
  const { url } = await scripted(503);
  const { send, waitsMs } = transportOf({ url, maxRetries: 4, retriesWaitMs: 100, retriesMaxWaitMs: 500 });
  expect((await send()).status).toBe(503);
  expect(waitsMs.map((ms, at) => Math.abs(ms / Math.min(100 * 2 ** at, 500) - 1) <= 0.201)).toEqual(
    Array(4).fill(true),
  );
});

it('waits as long as Retry-After asks, and gives up at once if that exceeds the maximum', async () => {
  const { url } = await scripted({ status: 429, retryAfter: 7 }, { status: 429, retryAfter: 21 }, 200);
  const { send, waitsMs } = transportOf({ url });
  expect((await send()).status).toBe(429);
  expect(waitsMs).toEqual([7_000]);
});

it('moves to the next URL after the retries, and stays there', async () => {
  const [failing, healthy] = [await scripted(503), await scripted(200)];
  const { send } = transportOf({ url: `${failing.url},${healthy.url}` });
  expect([(await send()).url, (await send()).url]).toEqual([healthy.url, healthy.url]);
  expect(failing.requests).toHaveLength(4);
});

it('prefers an error response to a refused connection, and otherwise names every URL', async () => {
  const [stopped, failing] = [await scripted(200), await scripted(503)];
  await stopped.close();
  const { send, waitsMs } = transportOf({ url: `${stopped.url},${failing.url}`, maxRetries: 1 });
  expect(await send()).toMatchObject({ status: 503, url: failing.url });
  expect(waitsMs).toHaveLength(1);
  await failing.close();
  const message = expect.stringMatching(`${stopped.url}: .*${failing.url}: `);
  await expect(send()).rejects.toMatchObject({ message, exitCode: EXIT.unreachable });
});

it("sends Confluent Cloud's headers", async () => {
  const { url, requests } = await scripted(200);
  await transportOf({ url, bearerToken: 't', logicalCluster: 'lsrc-1', identityPoolId: 'pool-1' }).send();
  expect(requests).toMatchObject([
    { authorization: 'Bearer t', 'target-sr-cluster': 'lsrc-1', 'confluent-identity-pool-id': 'pool-1' },
  ]);
});

it('rejects a number of retries that would never end', () => {
  expect(() => transportOf({ url: 'localhost', maxRetries: Number.NaN })).toThrow('maxRetries must be an integer');
});
