/**
 * Clients over their quota on a request server: the throttle time that they get, and when their next request is served.
 */
import { beforeEach, expect, it } from 'vitest';
import { ClientQuotas } from '../../../src/network/quotas/client-quotas.ts';
import { RequestThrottle } from '../../../src/network/quotas/request-throttle.ts';
import { type HandlerResult, NO_RESPONSE } from '../../../src/network/server/handler.ts';
import { decodeResponseFrame } from '../../../src/protocol/frames.ts';
import { produceResponse } from '../../../src/protocol/messages/produce.ts';
import type { MemoryClient } from '../../support/memory-sockets.ts';
import {
  idsOf,
  listFrame,
  type ProduceAnswer,
  produceFrame,
  ServerHarness,
  settled,
} from '../server/server-harness.ts';

const WINDOWS = { samples: 11, windowMs: 1000 };

let h: ServerHarness;
let quotas: ClientQuotas;

const limit = (key: string, value: number | null) =>
  quotas.update([{ entity: [{ entityType: 'client-id', entityName: 'test' }], key, value }]);

const throttleTimes = (client: MemoryClient) =>
  client.frames().map((frame) => decodeResponseFrame(produceResponse, 7, frame).body.throttleTimeMs);

beforeEach(async () => {
  h = new ServerHarness();
  quotas = new ClientQuotas({ clock: h.time, windows: WINDOWS, controllerWindows: WINDOWS });
  await h.serve({ throttle: new RequestThrottle(quotas, h.time) });
});

it('a client over its quota gets an immediate response, and its next request waits for the throttle time', () => {
  limit('producer_byte_rate', 1000);
  const client = h.dial();
  client.send(produceFrame(1, 11_000));
  client.send(listFrame(2));
  const [throttleTimeMs = 0] = throttleTimes(client);
  expect(throttleTimeMs).toBeGreaterThan(1000);
  h.time.advance(throttleTimeMs - 1);
  expect(client.frames()).toEqual([]);
  // Another connection is not delayed.
  const other = h.dial();
  other.send(listFrame(3));
  expect(idsOf(other.frames())).toEqual([3]);
  h.time.advance(1);
  expect(idsOf(client.frames())).toEqual([2]);
});

it('a client that expects no response is throttled too', () => {
  limit('producer_byte_rate', 1000);
  h.behaviour.produce = () => NO_RESPONSE;
  const client = h.dial();
  client.send(Buffer.concat([produceFrame(1, 20_000), listFrame(2)]));
  expect(client.frames()).toEqual([]);
  h.time.advance(21_000);
  expect(idsOf(client.frames())).toEqual([2]);
});

it('started requests complete, and the longest throttle time applies', async () => {
  limit('producer_byte_rate', 1000);
  const waiting: ((answer: HandlerResult<ProduceAnswer>) => void)[] = [];
  h.behaviour.produce = () => new Promise((resolve) => waiting.push(resolve));
  const client = h.dial();
  client.send(Buffer.concat([produceFrame(1, 11_000), produceFrame(2, 11_000), listFrame(3)]));
  for (const answer of waiting) answer({ responses: [] });
  await settled();
  const [first = 0, second = 0] = throttleTimes(client);
  expect(second).toBeGreaterThan(first);
  h.time.advance(second - 1);
  expect(client.frames()).toEqual([]);
  h.time.advance(1);
  expect(idsOf(client.frames())).toEqual([3]);
});

it("a throttled client's further requests take no memory from others", async () => {
  limit('producer_byte_rate', 1000);
  const client = h.dial();
  client.send(produceFrame(1, 11_000));
  h.time.advance(throttleTimes(client)[0] ?? 0);
  const { promise, resolve } = Promise.withResolvers<HandlerResult<ProduceAnswer>>();
  h.behaviour.produce = () => promise;
  client.send(Buffer.concat([produceFrame(2, 11_000), produceFrame(3, 2 ** 21).subarray(0, 2 ** 20)]));
  resolve({ responses: [] });
  await settled();
  expect(throttleTimes(client)[0]).toBeGreaterThan(1000);
  expect([h.server.memory.arriving.bytes, h.server.memory.requests.bytes]).toEqual([0, 0]);
});

it('a client that disconnects while throttled leaks nothing', () => {
  limit('producer_byte_rate', 1000);
  const timers = h.time.timerCount;
  const client = h.dial();
  client.send(produceFrame(1, 20_000));
  expect(h.time.timerCount).toBe(timers + 1);
  client.own.destroy();
  expect(h.time.timerCount).toBe(timers);
});

it('a client that is throttled beyond the idle timeout is disconnected', async () => {
  const other = new ServerHarness();
  const patient = new ClientQuotas({ clock: other.time, windows: WINDOWS, controllerWindows: WINDOWS });
  patient.update([{ entity: [{ entityType: 'client-id', entityName: null }], key: 'producer_byte_rate', value: 1 }]);
  await other.serve({ throttle: new RequestThrottle(patient, other.time), connectionsMaxIdleMs: 60_000 });
  const client = other.dial();
  client.send(Buffer.concat([produceFrame(1, 100_000), listFrame(2)]));
  other.time.advance(50_000);
  expect(client.isClosed).toBe(false);
  other.time.advance(20_000);
  expect(client.isClosed).toBe(true);
});

it('the throttle time fits in a response, however small the quota', () => {
  limit('producer_byte_rate', 1);
  const times = [1, 2, 3].map((id) => {
    const client = h.dial();
    client.send(produceFrame(id, 900_000));
    return throttleTimes(client)[0];
  });
  expect(times.at(-1)).toBe(2 ** 31 - 1);
});

it('requests that keep the thread busy are throttled, whatever their API', () => {
  limit('request_percentage', 1);
  h.behaviour.list = () => {
    h.time.sleep(200);
    return { errorCode: 0, groups: [] };
  };
  const client = h.dial();
  client.send(Buffer.concat([listFrame(1, 1), listFrame(2, 1)]));
  expect(idsOf(client.frames())).toEqual([1]);
  h.time.advance(1000);
  expect(idsOf(client.frames())).toEqual([2]);
});

it('the time to send responses counts towards the request quota', async () => {
  limit('request_percentage', 1);
  const client = h.dial();
  const server = client.own.peer;
  const { write } = server;
  server.write = (...answer) => {
    h.time.sleep(200);
    write.apply(server, answer);
  };
  client.send(listFrame(1, 1));
  client.send(listFrame(2, 1));
  await settled();
  expect(idsOf(client.frames())).toEqual([1, 2]);
  client.send(listFrame(3, 1));
  expect(client.frames()).toEqual([]);
  h.time.advance(1000);
  expect(idsOf(client.frames())).toEqual([3]);
});

it('a throttle time set by the handler also applies', () => {
  limit('producer_byte_rate', 1e9);
  h.behaviour.produce = () => ({ responses: [], throttleTimeMs: 700 });
  const client = h.dial();
  client.send(Buffer.concat([produceFrame(1, 1), produceFrame(2, 1)]));
  expect(throttleTimes(client)).toEqual([700]);
  h.time.advance(700);
  expect(throttleTimes(client)).toEqual([700]);
});

it.each([16_000, 60_000])(
  'a saturating client that sends %i bytes at a time stays within 5 %% of its quota',
  (bytes) => {
    const perSecond = 200_000;
    limit('producer_byte_rate', perSecond);
    const client = h.dial();
    const frame = produceFrame(1, bytes);
    const startMs = h.time.monotonicMs();
    let sent = 0;
    while (h.time.monotonicMs() - startMs < 120_000) {
      client.send(frame);
      sent += frame.length - 4;
      const [throttleTimeMs = 0] = throttleTimes(client);
      h.time.advance(Math.max(1, throttleTimeMs));
    }
    const rate = (sent * 1000) / (h.time.monotonicMs() - startMs);
    expect(Math.abs(rate / perSecond - 1)).toBeLessThan(0.05);
  },
);

it('a saturating client gets its share of thread time, within 5 %', async () => {
  limit('request_percentage', 10);
  let busyMs = 0;
  h.behaviour.list = () => {
    h.time.sleep(5);
    busyMs += 5;
    return { errorCode: 0, groups: [] };
  };
  const client = h.dial();
  const startMs = h.time.monotonicMs();
  for (let id = 1; h.time.monotonicMs() - startMs < 60_000; id++) {
    client.send(listFrame(id, 1));
    while (client.frames().length === 0) h.time.advance(1);
    // The connection has used its time slice, and continues in a later turn.
    await settled();
  }
  const share = busyMs / (h.time.monotonicMs() - startMs);
  expect(Math.abs(share / 0.1 - 1)).toBeLessThan(0.05);
});
