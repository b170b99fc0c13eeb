/** One application's mistakes do not keep others waiting. */

import { beforeEach, expect, it } from 'vitest';
import { clientIdPattern } from '../../../src/network/server/application.ts';
import { FairMemory, Holder } from '../../../src/network/server/fair-memory.ts';
import { fc } from '../../support/fast-check.ts';
import type { MemoryClient } from '../../support/memory-sockets.ts';
import { idsOf, listFrame, produceFrame, ServerHarness } from './server-harness.ts';

let h: ServerHarness;

beforeEach(() => {
  h = new ServerHarness();
});

function connect(clientId: string): MemoryClient {
  const client = h.dial();
  client.send(listFrame(0, 0, clientId));
  client.frames();
  return client;
}

function freeze(count: number, clientIdOf: (index: number) => string): MemoryClient[] {
  return Array.from({ length: count }, (_, index) => {
    const client = connect(clientIdOf(index));
    client.send(produceFrame(1, 900_000, clientIdOf(index)).subarray(0, 300_000));
    return client;
  });
}

function upload(client: MemoryClient, id: number, clientId: string): void {
  const frame = produceFrame(id, 900_000, clientId);
  client.send(frame.subarray(0, 20_000));
  client.send(frame.subarray(20_000));
}

it.each([
  ['producer-17', 'producer-*'],
  ['consumer-billing-3', 'consumer-billing-*'],
  ['app-0b9e1f2a-77c4-4d0e-9a51-c3f1e2d4a5b6-StreamThread-1-producer', 'app-*-StreamThread-*-producer'],
  ['web-7f9c6bd5d4', 'web-*'],
  ['consumer-grp_0b9e1f2a-abcd-4d0e-9a51-c3f1e2d4a5b6-1', 'consumer-grp_*-*'],
  ['job-k9x2mzq7', 'job-*'],
  ['billing2', 'billing*'],
  ['rdkafka', 'rdkafka'],
])('counts the client id %s as %s', (clientId, pattern) => {
  expect(clientIdPattern(clientId)).toBe(pattern);
});

it('serves another application at once while 100 uploads of a frozen process wait', async () => {
  await h.serve({ queuedMaxRequestBytes: 10_000_000 });
  freeze(100, (index) => `producer-${index}`);
  const other = connect('orders');
  for (let id = 1; id < 40; id++) {
    upload(other, id, 'orders');
    expect(idsOf(other.frames())).toEqual([id]);
    h.time.advance(1000);
  }
});

it('serves a third application at once while two are frozen', async () => {
  await h.serve({ queuedMaxRequestBytes: 4_400_000 });
  freeze(10, () => 'uploader');
  freeze(10, () => 'importer');
  const other = connect('orders');
  upload(other, 1, 'orders');
  expect(idsOf(other.frames())).toEqual([1]);
});

it('delays a process that looks like the frozen one only until the first stall is noticed', async () => {
  await h.serve({ queuedMaxRequestBytes: 10_000_000 });
  const frozen = freeze(100, () => 'rdkafka');
  const other = connect('rdkafka');
  upload(other, 1, 'rdkafka');
  h.time.advance(11_000);
  expect(idsOf(other.frames())).toEqual([1]);
  for (let id = 2; id < 200; id++) {
    upload(other, id, 'rdkafka');
    expect(idsOf(other.frames())).toEqual([id]);
    h.time.advance(1000);
  }
  expect(frozen.filter(({ isClosed }) => isClosed).length).toBeGreaterThan(30);
});

/** Each pod sends 100 KB per second. Returns a function that lets one second pass, and returns the bytes acknowledged so far. */
function slowPods(count: number): () => number {
  const frame = produceFrame(1, 900_000, 'rdkafka');
  const pods = Array.from({ length: count }, () => ({ client: connect('rdkafka'), sentBytes: 0 }));
  let acknowledgedBytes = 0;
  return () => {
    for (const pod of pods.filter(({ client }) => !client.server.isPaused)) {
      pod.client.send(frame.subarray(pod.sentBytes, pod.sentBytes + 100_100));
      pod.sentBytes += 100_100;
      if (pod.client.frames().length === 0) continue;
      acknowledgedBytes += frame.length;
      pod.sentBytes = 0;
    }
    h.time.advance(1000);
    return acknowledgedBytes;
  };
}

it('receives all slow uploads at their full rate while there is spare memory', async () => {
  await h.serve({ queuedMaxRequestBytes: 4_000_000, spareBytes: () => 80_000_000 });
  const passSecond = slowPods(40);
  expect(Array.from({ length: 9 }, passSecond).at(-1)).toBeGreaterThan(40 * 900_000);
  expect(h.server.memory.arriving.bytes).toBe(0);
});

it('serves a fast twin at once while slow uploads use up the spare memory', async () => {
  await h.serve({ queuedMaxRequestBytes: 4_000_000, spareBytes: () => 10_000_000 });
  const passSecond = slowPods(30);
  passSecond();
  const twin = connect('rdkafka');
  for (let id = 1; id < 30; id++) {
    upload(twin, id, 'rdkafka');
    expect(idsOf(twin.frames())).toEqual([id]);
    passSecond();
    expect(h.server.memory.arriving.borrowedBytes).toBeLessThanOrEqual(5_000_000);
  }
  expect(h.server.memory.arriving.waitingCount).toBeGreaterThan(0);
});

it('lets a connection that has proved fast overtake new ones that turn out to be slow', async () => {
  await h.serve({ queuedMaxRequestBytes: 4_000_000 });
  const twin = connect('rdkafka');
  upload(twin, 1, 'rdkafka');
  freeze(10, () => 'rdkafka');
  upload(twin, 2, 'rdkafka');
  freeze(10, () => 'rdkafka');
  h.time.advance(1000);
  expect(idsOf(twin.frames())).toEqual([1, 2]);
});

it('closes stalled uploads that hold spare memory only when it is needed elsewhere', async () => {
  let spareBytes = 100_000_000;
  await h.serve({ queuedMaxRequestBytes: 4_000_000, spareBytes: () => spareBytes });
  const frozen = freeze(10, () => 'uploader');
  h.time.advance(60_000);
  expect(frozen.some(({ isClosed }) => isClosed)).toBe(false);
  spareBytes = 0;
  h.time.advance(500);
  expect(h.server.memory.arriving.bytes).toBe(0);
});

it('lends no more than half of what the process has left', async () => {
  const processMemory = () => ({ usedBytes: 96_000_000, limitBytes: 100_000_000 });
  const runtime = { clock: h.time, timers: h.time, sockets: h.sockets, processMemory };
  await h.serve({ runtime, queuedMaxRequestBytes: 4_000_000, spareBytes: () => 100_000_000 });
  freeze(10, () => 'uploader');
  expect(Math.floor(h.server.memory.arriving.borrowedBytes / 900_000)).toBe(2);
});

it('lends nothing to an application whose complete requests are waiting', async () => {
  h.behaviour.produce = () => new Promise(() => {});
  await h.serve({ queuedMaxRequestBytes: 4_000_000, spareBytes: () => 100_000_000 });
  for (let count = 0; count < 20; count++) upload(connect('bulk'), 1, 'bulk');
  expect(h.server.memory.arriving.borrowedBytes).toBe(0);
});

it("serves another application at once while one's requests never complete", async () => {
  h.behaviour.produce = ({ clientId }) => (clientId === 'stuck' ? new Promise(() => {}) : { responses: [] });
  await h.serve({ queuedMaxRequestBytes: 10_000_000 });
  for (let count = 0; count < 50; count++) upload(connect('stuck'), 1, 'stuck');
  const other = connect('orders');
  upload(other, 1, 'orders');
  expect(idsOf(other.frames())).toEqual([1]);
});

it('does not take its own pause for a stall of its clients', async () => {
  await h.serve({ queuedMaxRequestBytes: 10_000_000 });
  const uploads = freeze(20, () => 'orders');
  h.time.sleep(30_000);
  h.time.advance(29_000);
  expect(uploads.some(({ isClosed }) => isClosed)).toBe(false);
  h.time.advance(2000);
  expect(uploads.some(({ isClosed }) => isClosed)).toBe(true);
});

it('gives a client that it has kept waiting the time to retransmit', async () => {
  await h.serve({ queuedMaxRequestBytes: 1_000_000 });
  const uploads = freeze(3, () => 'orders');
  h.time.advance(7000);
  uploads[0]?.own.destroy();
  const resumed = uploads.find(({ server }) => !server.isClosed && !server.isPaused) as MemoryClient;
  h.time.advance(25_000);
  resumed.send(produceFrame(1, 900_000, 'orders').subarray(300_000));
  expect(idsOf(resumed.frames())).toEqual([1]);
});

it('charges nothing for a parked request', async () => {
  h.behaviour.produce = (context) => {
    context.park?.({});
    return new Promise(() => {});
  };
  await h.serve({ queuedMaxRequestBytes: 1_000_000 });
  const clients = Array.from({ length: 20 }, () => connect('member'));
  for (const client of clients) upload(client, 1, 'member');
  expect([h.server.metrics.requests, h.server.memory.requests.bytes]).toEqual([40, 0]);
  for (const client of clients) client.own.destroy();
  expect(h.server.memory.requests.bytes).toBe(0);
});

it('keeps its limit, and grants every reservation in the end', async () => {
  const wish = fc.record({ client: fc.constantFrom('a', 'b', 'c'), bytes: fc.integer({ min: 1, max: 150 }) });
  const step = fc.oneof(wish, fc.nat());
  await fc.assert(
    fc.property(fc.array(step, { size: 'large' }), (steps) => {
      const memory = new FairMemory(100, () => 50);
      const holders = { a: new Holder(), b: new Holder(), c: new Holder() };
      const held: [Holder, number][] = [];
      const release = (index: number): void => {
        for (const [holder, bytes] of held.splice(index % held.length, 1)) memory.release(holder, bytes);
      };
      for (const next of steps) {
        if (typeof next === 'number') release(next);
        else {
          const retry = (): void => {
            const holder = memory.reserve(holders[next.client], next.bytes, retry, next.client !== 'c');
            if (holder !== null) held.push([holder, next.bytes]);
          };
          retry();
        }
        expect(memory.bytes - Math.max(0, ...held.map(([, bytes]) => bytes))).toBeLessThanOrEqual(150);
      }
      while (held.length > 0) release(0);
      expect([memory.bytes, memory.waitingCount]).toEqual([0, 0]);
    }),
  );
});
