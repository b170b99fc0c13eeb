import { beforeEach, describe, expect, it } from 'vitest';
import type { ConnectionLimitOptions } from '../../../src/network/server/connection-limits.ts';
import { apiRow, CLOSE_CONNECTION, handlerTable } from '../../../src/network/server/handler.ts';
import { encodeRequestFrame } from '../../../src/protocol/frames.ts';
import { fetchRequest, fetchResponse } from '../../../src/protocol/messages/fetch.ts';
import type { MemoryClient } from '../../support/memory-sockets.ts';
import { EMPTY_LIST, idsOf, listFrame, produceFrame, ServerHarness, settled } from './server-harness.ts';

let h: ServerHarness;

beforeEach(() => {
  h = new ServerHarness();
});

describe('RequestServer', () => {
  describe('memory limits', () => {
    it('pauses a connection with many pending requests, and resumes it when they complete', async () => {
      const answers: (() => void)[] = [];
      h.behaviour.list = () => new Promise((resolve) => answers.push(() => resolve(EMPTY_LIST)));
      await h.serve();
      const client = h.dial();
      for (let id = 0; id < 600; id++) client.send(listFrame(id));
      expect(client.server.isPaused).toBe(true);
      let ids: number[] = [];
      for (let round = 0; round < 600; round++) {
        answers.shift()?.();
        await settled();
        ids = ids.concat(idsOf(client.frames()));
      }
      expect(ids).toEqual(Array.from({ length: 600 }, (_, id) => id));
      expect(client.server.isPaused).toBe(false);
    });

    it('limits the memory of all connections without starving any', async () => {
      const answers: (() => void)[] = [];
      h.behaviour.produce = () => new Promise((resolve) => answers.push(() => resolve({ responses: [] })));
      await h.serve({ queuedMaxRequestBytes: 2_000_000 });
      const clients = Array.from({ length: 10 }, () => h.dial());
      for (const client of clients) for (let id = 0; id < 3; id++) client.send(produceFrame(id, 500_000));
      expect(h.server.memory.requests.bytes).toBeLessThanOrEqual(2_000_000);
      expect(clients.filter((client) => client.server.isPaused).length).toBeGreaterThan(5);
      // A connection with nothing in flight may still send a small request.
      const other = h.dial();
      other.send(listFrame(1));
      expect(idsOf(other.frames())).toEqual([1]);
      while (answers.length > 0) {
        answers.shift()?.();
        await settled();
        expect(h.server.memory.requests.bytes).toBeLessThanOrEqual(2_000_000);
      }
      expect(clients.map((client) => idsOf(client.frames()))).toEqual(clients.map(() => [0, 1, 2]));
      expect(h.server.memory.requests.bytes).toBe(0);
    });

    it('leaves most of the memory to others if one connection has many requests pending', async () => {
      h.behaviour.produce = () => new Promise(() => {});
      await h.serve({ queuedMaxRequestBytes: 2_000_000 });
      const client = h.dial();
      for (let id = 0; id < 20; id++) client.send(produceFrame(id, 100_000));
      expect(h.server.memory.requests.bytes).toBeLessThan(600_000);
    });

    it('keeps response order when a request waits for the memory of its predecessor', async () => {
      const answers: (() => void)[] = [];
      h.behaviour.produce = () => new Promise((resolve) => answers.push(() => resolve({ responses: [] })));
      await h.serve({ queuedMaxRequestBytes: 1_000_000 });
      const client = h.dial();
      client.send(produceFrame(1, 990_000));
      client.send(Buffer.concat([listFrame(2), produceFrame(3, 20_000), listFrame(4)]));
      expect(client.server.isPaused).toBe(true);
      for (let round = 0; round < 2; round++) {
        answers.shift()?.();
        await settled();
      }
      expect(idsOf(client.frames())).toEqual([1, 2, 3, 4]);
      expect(h.server.memory.requests.bytes).toBe(0);
    });

    it('admits an oversized request despite long-running requests', async () => {
      const answers: (() => void)[] = [];
      h.behaviour.list = () => new Promise((resolve) => answers.push(() => resolve(EMPTY_LIST)));
      await h.serve({ queuedMaxRequestBytes: 2_000_000 });
      const polling = [h.dial(), h.dial()];
      for (const client of polling) client.send(listFrame(1));
      const producer = h.dial();
      producer.send(produceFrame(1, 3_000_000));
      // Each poll is followed by the next, so one is always in flight.
      for (let id = 2; id < 6; id++) {
        answers.shift()?.();
        await settled();
        polling[id % 2]?.send(listFrame(id));
      }
      expect(idsOf(producer.frames())).toEqual([1]);
    });

    it("serves a follower's fetch while the requests that wait for it fill the memory", async () => {
      h.behaviour.produce = () => new Promise(() => {});
      await h.serve({ queuedMaxRequestBytes: 1_000_000 });
      const fetches = apiRow({
        request: fetchRequest,
        response: fetchResponse,
        handle: () => ({ throttleTimeMs: 0, responses: [] }),
        errorResponse: () => ({ throttleTimeMs: 0, responses: [] }),
      });
      await h.server.listen({ name: 'INSIDE', host: '', port: 9094, table: handlerTable([fetches]) });
      const producers = [h.dial(), h.dial(), h.dial()];
      for (const producer of producers) producer.send(produceFrame(1, 490_000));
      expect(Math.floor(h.server.memory.requests.bytes / 490_000)).toBe(2);
      for (let count = 0; count < 4; count++) h.dial().send(produceFrame(1, 900_000).subarray(0, 600_000));
      expect(h.server.memory.arriving.waitingCount).toBeGreaterThan(0);
      const follower = h.dial('10.0.0.1', 9094);
      const partitions = Array.from({ length: 1000 }, (_, partition) => ({
        partition,
        fetchOffset: 5,
        partitionMaxBytes: 1,
      }));
      const asked = { maxWaitMs: 500, minBytes: 1, topics: [{ topic: 't', partitions }] };
      const frame = encodeRequestFrame(fetchRequest, 12, { correlationId: 7, clientId: 'follower' }, asked);
      follower.send(frame.subarray(0, 100));
      follower.send(frame.subarray(100));
      expect(idsOf(follower.frames())).toEqual([7]);
    });

    it('does not let incomplete large frames block others', async () => {
      await h.serve({ queuedMaxRequestBytes: 4_000_000 });
      const large = produceFrame(2, 3_000_000);
      const sendInParts = (client: MemoryClient): void => {
        client.send(large.subarray(0, 100));
        client.send(large.subarray(100));
      };
      const liar = h.dial();
      liar.send(produceFrame(1, 90_000_000).subarray(0, 100));
      const client = h.dial();
      sendInParts(client);
      expect(idsOf(client.frames())).toEqual([2]);
      // Vanished clients hold memory, but not forever.
      const gone = Array.from({ length: 6 }, () => h.dial());
      for (const one of gone) one.send(large.subarray(0, 1_500_000));
      sendInParts(client);
      expect(client.frames()).toEqual([]);
      h.time.advance(30_000);
      expect(idsOf(client.frames())).toEqual([2]);
      expect(gone.some(({ isClosed }) => isClosed)).toBe(true);
      // The announced frame has never been granted any memory.
      expect([client.isClosed, liar.isClosed]).toEqual([false, false]);
      for (const one of gone) one.own.destroy();
      expect(h.server.memory.arriving.bytes).toBe(0);
    });

    it('gives frames below 1 MiB their buffers only as memory allows, and lets small requests pass', async () => {
      await h.serve({ queuedMaxRequestBytes: 2_000_000 });
      const frame = produceFrame(1, 900_000);
      const clients = Array.from({ length: 20 }, () => h.dial());
      const reading = () => clients.filter(({ server }) => !server.isPaused).length;
      for (const client of clients) client.send(frame.subarray(0, 10_000));
      expect(reading()).toBe(20);
      for (const client of clients) client.send(frame.subarray(10_000, 600_000));
      expect(reading()).toBeLessThanOrEqual(3);
      for (const small of [listFrame(1), produceFrame(1, 60_000)]) {
        const client = h.dial();
        client.send(small.subarray(0, 10));
        client.send(small.subarray(10));
        expect([client.server.isPaused, client.isClosed]).toEqual([false, false]);
        if (small.length < 100) expect(idsOf(client.frames())).toEqual([1]);
      }
      for (const client of clients) client.send(frame.subarray(600_000));
      expect(clients.map((client) => idsOf(client.frames()))).toEqual(clients.map(() => [1]));
      expect(h.server.memory.arriving.bytes).toBe(0);
    });

    it('closes a client that trickles a frame while others wait for its memory, but not one that is only slow', async () => {
      await h.serve({ queuedMaxRequestBytes: 1_000_000 });
      const frame = produceFrame(1, 900_000);
      const [trickling, slow, ...waiting] = Array.from({ length: 5 }, () => h.dial()) as [MemoryClient, MemoryClient];
      for (const client of [trickling, slow, ...waiting]) client.send(frame.subarray(0, 600_000));
      for (let second = 0; second < 12; second++) {
        if (!trickling.isClosed) trickling.send(frame.subarray(600_000 + second, 600_001 + second));
        slow.send(frame.subarray(600_000 + 20_000 * second, 620_000 + 20_000 * second));
        h.time.advance(1_000);
      }
      expect([trickling.isClosed, slow.isClosed]).toEqual([true, false]);
    });

    it('stops reading from a client that does not read its responses', async () => {
      const groups = Array.from({ length: 600 }, (_, i) => ({ groupId: `group-${i}`.padEnd(100), protocolType: '' }));
      h.behaviour.list = () => ({ errorCode: 0, groups });
      await h.serve();
      const client = h.dial();
      client.server.stalled = true;
      for (let id = 0; id < 50; id++) client.send(listFrame(id));
      expect(client.server.isPaused).toBe(true);
      expect(client.server.bufferedBytes).toBeLessThan(1_500_000);
      expect(h.server.responseBytes).toBeGreaterThan(0);
      client.server.release();
      expect(idsOf(client.frames())).toEqual(Array.from({ length: 50 }, (_, id) => id));
      expect(h.server.responseBytes).toBe(0);
    });

    it('does not accumulate large responses to requests that arrive in one chunk', async () => {
      const groups = Array.from({ length: 600 }, (_, i) => ({ groupId: `group-${i}`.padEnd(100), protocolType: '' }));
      h.behaviour.list = () => ({ errorCode: 0, groups });
      await h.serve();
      const client = h.dial();
      client.server.stalled = true;
      client.send(Buffer.concat(Array.from({ length: 100 }, (_, id) => listFrame(id))));
      expect(client.server.bufferedBytes).toBeLessThan(1_500_000);
      client.server.release();
      expect(client.frames()).toHaveLength(100);
    });
  });

  describe('connections', () => {
    const limits = (maxConnections: number, more: Partial<ConnectionLimitOptions> = {}): ConnectionLimitOptions => ({
      maxConnections,
      maxConnectionsPerIp: 100,
      perIpOverrides: new Map(),
      ...more,
    });

    it('are rejected over the limit per address', async () => {
      await h.serve({ limits: limits(100, { maxConnectionsPerIp: 2, perIpOverrides: new Map([['10.0.0.9', 1]]) }) });
      const first = h.dial('10.0.0.1');
      const open = [first, h.dial('10.0.0.1'), h.dial('10.0.0.9')];
      expect(h.dial('10.0.0.1').isClosed).toBe(true);
      expect(h.dial('10.0.0.9').isClosed).toBe(true);
      expect(h.logger.lines).toEqual([
        'INFO Rejected connection from /10.0.0.1, address already has the configured maximum of 2 connections.',
        'INFO Rejected connection from /10.0.0.9, address already has the configured maximum of 1 connections.',
      ]);
      first.own.destroy();
      expect(h.dial('10.0.0.1').isClosed).toBe(false);
      expect(open.slice(1).every((client) => !client.isClosed)).toBe(true);
      expect(h.server.metrics.connectionsOpen).toBe(3);
    });

    it('wait with their data over max.connections', async () => {
      await h.serve({ limits: limits(1) });
      const first = h.dial();
      const [second, third, impatient] = [h.dial(), h.dial(), h.dial()];
      second.send(listFrame(2));
      third.send(listFrame(3));
      impatient.own.destroy();
      expect(second.frames()).toHaveLength(0);
      expect(h.server.metrics.connectionsOpen).toBe(1);
      expect(h.logger.lines).toEqual([
        'WARN New connections on listener PLAINTEXT are waiting: max.connections is reached (1 are open)',
      ]);
      first.own.destroy();
      expect([second.frames().length, third.frames().length]).toEqual([1, 0]);
      second.own.destroy();
      expect(third.frames()).toHaveLength(1);
      third.own.destroy();
      expect(h.server.metrics).toMatchObject({ connectionsOpen: 0, connectionsAccepted: 3, connectionsRefused: 0 });
      const listener = h.server.metrics.listeners.get('PLAINTEXT');
      expect(listener).toEqual({ connectionsAccepted: 3, connectionsClosed: 3 });
    });

    it('are limited while waiting, and rejected when the node stops', async () => {
      await h.serve({ limits: limits(1) });
      const clients = Array.from({ length: 1002 }, () => h.dial());
      expect(clients.map(({ isClosed }) => isClosed).lastIndexOf(false)).toBe(1000);
      expect(clients.at(-1)?.isClosed).toBe(true);
      await h.server.close(0);
      expect(clients.every(({ isClosed }) => isClosed)).toBe(true);
    });

    it('are always admitted on a protected listener, and the most idle client is closed', async () => {
      await h.serve({ limits: limits(2, { perListener: new Map([['INSIDE', 2]]) }) });
      await h.listen({ name: 'INSIDE', port: 9094, isProtected: true });
      const [quiet, active] = [h.dial(), h.dial()];
      h.time.advance(1);
      active.send(listFrame(1));
      const inside = [h.dial('10.0.0.1', 9094), h.dial('10.0.0.1', 9094)];
      for (const client of inside) client.send(listFrame(1));
      expect(inside.map((client) => client.frames().length)).toEqual([1, 1]);
      expect([quiet.isClosed, active.isClosed]).toEqual([true, true]);
      const third = h.dial('10.0.0.1', 9094);
      third.send(listFrame(1));
      expect(third.frames()).toHaveLength(0);
      inside[0]?.own.destroy();
      expect(third.frames()).toHaveLength(1);
    });

    it('follow limits that change while the node runs', async () => {
      await h.serve({ limits: limits(1) });
      const [first, second] = [h.dial(), h.dial()];
      second.send(listFrame(1));
      h.server.limits = limits(2);
      expect(second.frames()).toHaveLength(1);
      h.server.limits = limits(1);
      expect([first.isClosed, second.isClosed]).toEqual([true, false]);
      h.server.limits = limits(5, { maxConnectionsPerIp: 1 });
      expect(h.dial().isClosed).toBe(true);
      h.server.limits = limits(5, { perListener: new Map([['PLAINTEXT', 1]]) });
      const third = h.dial();
      third.send(listFrame(1));
      expect([third.isClosed, third.frames().length]).toEqual([false, 0]);
    });

    it('are closed when idle, but not while a request waits', async () => {
      h.behaviour.list = () => new Promise(() => {});
      await h.serve({ connectionsMaxIdleMs: 10_000 });
      const [idle, active, busy] = [h.dial(), h.dial(), h.dial()];
      busy.send(listFrame(1));
      h.time.advance(6_000);
      active.send(produceFrame(1));
      h.time.advance(6_000);
      expect([idle.isClosed, active.isClosed, busy.isClosed]).toEqual([true, false, false]);
      h.time.advance(6_000);
      expect([active.isClosed, busy.isClosed]).toEqual([true, false]);
      expect(h.server.metrics.connectionsIdleClosed).toBe(2);
      expect(h.time.timerCount).toBe(1);
    });

    it('are closed even if the client reads nothing and requests remain', async () => {
      const refused = Promise.withResolvers<typeof CLOSE_CONNECTION>();
      h.behaviour.produce = ({ correlationId }) => (correlationId === 2 ? refused.promise : new Promise(() => {}));
      await h.serve({ connectionsMaxIdleMs: 10_000 });
      const client = h.dial();
      client.server.stalled = true;
      client.send(listFrame(1));
      client.send(produceFrame(2));
      client.send(produceFrame(3));
      refused.resolve(CLOSE_CONNECTION);
      await settled();
      expect(client.isClosed).toBe(false);
      h.time.advance(12_000);
      expect([client.isClosed, h.server.metrics.connectionsOpen]).toEqual([true, 0]);
    });

    it('notify waiting handlers when the client disconnects', async () => {
      const gone: number[] = [];
      h.behaviour.produce = (context) =>
        new Promise((resolve) => {
          context.onConnectionClosed(() => {
            gone.push(context.correlationId);
            resolve({ responses: [] });
          });
        });
      await h.serve();
      const client = h.dial();
      client.send(Buffer.concat([produceFrame(1), produceFrame(2)]));
      client.own.destroy();
      await settled();
      expect(gone).toEqual([1, 2]);
      expect(h.server.memory.requests.bytes).toBe(0);
    });

    it('expose their listener, address and id', async () => {
      let seen = '';
      h.behaviour.list = (context) => {
        seen = `${context.listenerName} ${context.clientAddress} ${context.connectionId} ${context.clientId} ${context.frame.length}`;
        return EMPTY_LIST;
      };
      await h.serve();
      const client = h.dial('10.1.2.3');
      client.send(listFrame(1));
      expect(seen).toBe(`PLAINTEXT 10.1.2.3 127.0.0.1:9092-10.1.2.3:${client.server.remotePort}-0 test 14`);
    });
  });

  describe('close', () => {
    it('completes started requests, drops the others, and accepts no new connections', async () => {
      const answers: (() => void)[] = [];
      const started: number[] = [];
      h.behaviour.produce = ({ correlationId }) => {
        started.push(correlationId);
        return new Promise((resolve) => answers.push(() => resolve({ responses: [] })));
      };
      h.behaviour.list = ({ correlationId }) => {
        started.push(correlationId);
        return EMPTY_LIST;
      };
      await h.serve();
      const idle = h.dial();
      const client = h.dial();
      client.send(Buffer.concat([produceFrame(1), produceFrame(2), listFrame(3)]));
      const closed = h.server.close(10_000);
      await settled();
      expect(idle.isClosed).toBe(true);
      expect(client.isClosed).toBe(false);
      for (const answer of answers) answer();
      await closed;
      expect(idsOf(client.frames())).toEqual([1, 2]);
      expect(started).toEqual([1, 2]);
      expect(client.isClosed).toBe(true);
      await expect(h.sockets.connect({ host: '127.0.0.1', port: h.port })).rejects.toThrow('refused');
    });

    it('destroys connections after the grace period', async () => {
      h.behaviour.list = () => new Promise(() => {});
      await h.serve();
      const client = h.dial();
      client.send(listFrame(1));
      const closed = h.server.close(1_000);
      await settled();
      h.time.advance(1_001);
      await closed;
      expect(client.isClosed).toBe(true);
      expect(h.server.memory.requests.bytes).toBe(0);
      expect(h.logger.lines.at(-1)).toContain('Closing 1 connection after waiting 1000 ms');
    });

    it('logs no wait without a grace period', async () => {
      h.behaviour.list = () => new Promise(() => {});
      await h.serve();
      h.dial().send(listFrame(1));
      const closed = h.server.close(0);
      await settled();
      h.time.advance(1);
      await closed;
      expect(h.logger.lines.join()).not.toContain('after waiting');
    });
  });
});
