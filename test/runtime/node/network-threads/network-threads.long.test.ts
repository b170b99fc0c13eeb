/** Connections whose sockets are in real threads. node-tls.long.test.ts covers their handshakes. */
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import fs from 'node:fs';
import net from 'node:net';
import { tmpdir } from 'node:os';
import path from 'node:path';
import process from 'node:process';
import tls from 'node:tls';
import type { Worker } from 'node:worker_threads';
import { beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { ThreadInput } from '../../../../src/runtime/node/network-threads/thread-input.ts';
import { nodeFiles } from '../../../../src/runtime/node/node-files.ts';
import { nodeSockets } from '../../../../src/runtime/node/node-sockets.ts';
import { nodeTimers } from '../../../../src/runtime/node/node-timers.ts';
import type { Connection, FileRange, NetworkThreads, ServerTls } from '../../../../src/runtime/runtime.ts';
import { certificate } from '../../../support/certificates/certificates.ts';
import { HAS_NETWORK_THREADS, openThreads } from '../../../support/network-threads.ts';

/** More than the kernel's socket buffers and a ring hold. */
const CONTENT = randomBytes(24 << 20);
const WAIT = { timeout: 60_000, interval: 5 };

const isPrefix = (bytes: Buffer) => bytes.length < CONTENT.length && bytes.equals(CONTENT.subarray(0, bytes.length));
const closed = (connection: Connection) => new Promise<Error | undefined>((resolve) => connection.onClose(resolve));

async function listen(threads: NetworkThreads, isTls: boolean) {
  const settings = { current: { ...certificate('node'), clientAuth: 'none' } as ServerTls };
  let accept: (connection: Connection | Promise<Connection>) => void;
  const listener = await nodeSockets.listen({ host: '127.0.0.1', port: 0, tls: isTls, threads }, (connection) =>
    accept(connection.startTls?.(settings.current) ?? connection),
  );
  onTestFinished(() => listener.close());
  /** The client reads nothing until `received` is called. */
  const connect = async () => {
    const accepted = new Promise<Connection>((resolve) => (accept = resolve));
    const socket = net.connect(listener.port, '127.0.0.1').on('error', () => {});
    const client = isTls ? tls.connect({ socket, rejectUnauthorized: false }).on('error', () => {}) : socket;
    const connection = await accepted;
    onTestFinished(() => {
      client.destroy();
      connection.destroy();
    });
    const send = (...parts: (Buffer | FileRange)[]) =>
      new Promise((resolve) => connection.fileSending?.write(parts, resolve));
    const received = async () => {
      const chunks: Buffer[] = [];
      client.on('data', (chunk: Buffer) => chunks.push(chunk));
      if (!client.closed) await new Promise((resolve) => client.on('close', resolve));
      return Buffer.concat(chunks);
    };
    return { socket, client, connection, send, received };
  };
  return { connect, settings };
}

function file(content: Buffer) {
  const directory = fs.mkdtempSync(path.join(tmpdir(), 'kts-threads-'));
  onTestFinished(() => fs.rmSync(directory, { recursive: true }));
  fs.writeFileSync(path.join(directory, 'log'), content);
  const handle = nodeFiles.openSync(path.join(directory, 'log'), 'rw');
  onTestFinished(() => handle.close());
  const range = (position = 0, size = content.length, more: Partial<FileRange> = {}): FileRange => {
    return {
      handle,
      position,
      size,
      check: () => {},
      load: () => null,
      release: handle.retain?.() as () => void,
      ...more,
    };
  };
  return { handle, range };
}

// Other systems serve all sockets on the event loop.
describe.runIf(HAS_NETWORK_THREADS).each([true, false])('a connection in a network thread (TLS: %s)', (isTls) => {
  let shared: NetworkThreads;
  beforeAll(() => {
    shared = openThreads();
    return () => shared.close();
  });
  const start = () => listen(shared, isTls);
  const connect = async () => (await start()).connect();

  it('keeps the bytes of concurrent connections apart, in both directions', async () => {
    const listener = await start();
    const pairs = [await listener.connect(), await listener.connect(), await listener.connect()];
    const echoes = pairs.map(async ({ client, connection, received }, index) => {
      const bytes = CONTENT.subarray(index, 7 << 20);
      connection.onData((chunk) => connection.write(chunk));
      client.end(bytes);
      return (await received()).equals(bytes);
    });
    expect(await Promise.all(echoes)).toEqual([true, true, true]);
  });

  it('stops reading while its owner is paused, and delivers everything before it closes', async () => {
    const listener = await start();
    const [paused, other] = [await listener.connect(), await listener.connect()];
    const chunks: Buffer[] = [];
    paused.connection.onData((chunk) => chunks.push(chunk));
    paused.connection.pause();
    paused.client.resume().end(CONTENT);
    // Meanwhile the thread serves twice as much on another connection.
    let otherBytes = 0;
    other.connection.onData((chunk) => (otherBytes += chunk.length));
    other.client.write(Buffer.concat([CONTENT, CONTENT]));
    await vi.waitUntil(() => otherBytes === 2 * CONTENT.length, WAIT);
    expect([chunks.length, paused.client.writableFinished]).toEqual([0, false]);
    paused.connection.resume();
    expect(await closed(paused.connection)).toBeUndefined();
    expect(Buffer.concat(chunks).equals(CONTENT)).toBe(true);
  });

  it('stays open after the peer has closed its side, until a paused owner resumes', async () => {
    const listener = await start();
    const [{ client, connection, received }, other] = [await listener.connect(), await listener.connect()];
    const taken = Promise.withResolvers<void>();
    connection.onData(() => taken.resolve(connection.pause()));
    const all = received();
    await new Promise<void>((resolve) => client.end('request', resolve));
    await taken.promise;
    // Round trips through the same thread give it the time to report the end of the input.
    other.connection.onData((chunk) => other.connection.write(chunk));
    for (let i = 0; i < 5; i++) {
      other.client.write('ping');
      await once(other.client, 'data');
    }
    connection.write(Buffer.from('response'));
    connection.resume();
    expect(String(await all)).toBe('response');
  });

  it('reports a reset only after the bytes that it has read', async () => {
    const { socket, client, connection } = await connect();
    const events: string[] = [];
    const arrived = vi.spyOn(ThreadInput.prototype, 'receive');
    onTestFinished(() => arrived.mockRestore());
    connection.onData((chunk) => events.push(String(chunk)));
    connection.pause();
    client.write('unread');
    await vi.waitUntil(() => arrived.mock.calls.length > 0, WAIT);
    // A write that the peer does not read shows when the thread has noticed the reset.
    const written = new Promise<void>((resolve) => connection.write(CONTENT, resolve));
    await once(client, 'readable');
    socket.resetAndDestroy();
    await written;
    const gone = closed(connection).then(() => events.push('closed'));
    connection.resume();
    await gone;
    expect(events).toEqual(['unread', 'closed']);
  });

  it('counts the bytes that a peer has not read, and signals when they have drained', async () => {
    const { connection, received } = await connect();
    for (let at = 0; at < CONTENT.length; at += 8192) connection.write(CONTENT.subarray(at, at + 8192));
    expect(connection.bufferedBytes).toBe(CONTENT.length);
    connection.onDrain(() => connection.bufferedBytes === 0 && connection.end());
    expect((await received()).equals(CONTENT)).toBe(true);
  });

  it('sends what was written behind a large buffer, and ends after it', async () => {
    const { connection, send, received } = await connect();
    const written: string[] = [];
    connection.write(CONTENT, () => written.push('large'));
    const sent = send(file(Buffer.from('range')).range());
    connection.write(Buffer.from('small'), () => written.push('small'));
    expect(connection.bufferedBytes).toBe(CONTENT.length + 10);
    connection.end();
    connection.write(Buffer.from('late'));
    expect((await received()).equals(Buffer.concat([CONTENT, Buffer.from('rangesmall')]))).toBe(true);
    await sent;
    await vi.waitFor(() => expect(written).toEqual(['large', 'small']), WAIT);
  });

  it('reads on after `end` if the peer writes before it reads a large buffer', async () => {
    const { client, connection, received } = await connect();
    connection.pause();
    connection.write(CONTENT);
    const sent = new Promise((resolve) => client.write(CONTENT, resolve));
    connection.end();
    await sent;
    expect((await received()).equals(CONTENT)).toBe(true);
  });

  it('sends large buffers between ranges in order', async () => {
    const { connection, send, received } = await connect();
    const { range } = file(Buffer.from('abc'));
    const all = received();
    expect(await send(range(0, 1), CONTENT, range(1, 1), CONTENT, range(2, 1))).toBeUndefined();
    connection.end();
    const [a, b, c] = [Buffer.from('a'), Buffer.from('b'), Buffer.from('c')];
    expect((await all).equals(Buffer.concat([a, CONTENT, b, CONTENT, c]))).toBe(true);
  });

  it('ends the writes behind a large buffer if it is destroyed', async () => {
    const { connection, send } = await connect();
    const range = file(Buffer.from('range')).range();
    const release = vi.spyOn(range, 'release');
    const large = new Promise<void>((resolve) => connection.write(CONTENT, resolve));
    const sent = send(range);
    connection.destroy();
    await Promise.all([large, sent]);
    expect([release.mock.calls.length, connection.bufferedBytes]).toEqual([1, 0]);
  });

  it('buffers nothing once its peer has gone, so that its owner waits for no drain', async () => {
    const { socket, connection } = await connect();
    const buffered: number[] = [];
    connection.onData(() => {});
    connection.onDrain(() => {
      connection.write(CONTENT);
      buffered.push(connection.bufferedBytes);
    });
    const written = new Promise<void>((resolve) => connection.write(CONTENT, resolve));
    socket.resetAndDestroy();
    await Promise.all([closed(connection), written]);
    expect(buffered.at(-1)).toBe(0);
  });

  it('keeps buffers, ranges and writes in order, and never reads the file on the event loop', async () => {
    const { connection, send, received } = await connect();
    const { handle, range } = file(CONTENT);
    const reads = vi.spyOn(handle, 'readSync');
    const [early, head, middle, late] = [randomBytes(8 << 20), randomBytes(70), randomBytes(5000), randomBytes(9)];
    connection.write(early);
    const sent = send(head, range(1001, 9 << 20), middle, range(7, 40_000), range(12 << 20, 3 << 20));
    connection.write(late);
    connection.end();
    const cut = (position: number, size: number) => CONTENT.subarray(position, position + size);
    const expected = [early, head, cut(1001, 9 << 20), middle, cut(7, 40_000), cut(12 << 20, 3 << 20), late];
    expect((await received()).equals(Buffer.concat(expected))).toBe(true);
    expect([await sent, reads.mock.calls.length, connection.fileSending?.isZeroCopy]).toEqual([undefined, 0, !isTls]);
  });

  it('sends the original bytes after the file was closed and deleted, and other files were opened', async () => {
    const { connection, send, received } = await connect();
    const { handle, range } = file(CONTENT);
    const sent = send(range());
    connection.end();
    handle.close();
    fs.rmSync(handle.path);
    for (const name of ['a', 'b', 'c']) file(Buffer.alloc(1 << 20, name));
    expect((await received()).equals(CONTENT)).toBe(true);
    await sent;
    expect(handle.descriptor).toBe(-1);
  });

  it('keeps a file open after `destroy` until the thread has let go of it', async () => {
    const { connection, send } = await connect();
    const { handle, range } = file(CONTENT);
    const sent = send(range());
    handle.close();
    connection.destroy();
    expect(handle.descriptor).toBeGreaterThan(0);
    await sent;
    expect([handle.descriptor, await send(Buffer.from('late'))]).toEqual([-1, undefined]);
  });

  it('closes if the file is truncated, although it has its old size again', async () => {
    const { client, send, received } = await connect();
    const { handle, range } = file(CONTENT);
    const check = vi.fn();
    const sent = send(range(0, CONTENT.length, { check }));
    await once(client, 'readable');
    check.mockThrow(new Error('truncated'));
    handle.truncateSync(0);
    handle.writeSync(Buffer.alloc(CONTENT.length), 0, CONTENT.length, 0);
    expect(isPrefix(await received())).toBe(true);
    expect(await sent).toEqual(new Error('truncated'));
  });

  it('continues if another file is truncated', async () => {
    const { client, connection, send, received } = await connect();
    const check = vi.fn();
    void send(file(CONTENT).range(0, 4 << 20, { check }), file(CONTENT).range(4 << 20, 20 << 20, { check }));
    connection.end();
    const other = file(Buffer.alloc(1)).handle;
    client.on('data', () => other.truncateSync(0));
    expect((await received()).equals(CONTENT)).toBe(true);
  });

  it('waits until the event loop has loaded a range', async () => {
    const { client, connection, send, received } = await connect();
    const loading = Promise.withResolvers<void>();
    const load = vi.fn(() => loading.promise);
    void send(file(CONTENT).range(0, 100_000, { load }));
    connection.end();
    const all = received();
    // The second call is the thread's request.
    await vi.waitUntil(() => load.mock.calls.length === 2, WAIT);
    expect(client.bytesRead).toBe(0);
    loading.resolve();
    expect((await all).equals(CONTENT.subarray(0, 100_000))).toBe(true);
  });

  it('reports a file that is too short, and closes', async () => {
    const { send, received } = await connect();
    const sent = send(file(CONTENT.subarray(0, 1 << 20)).range(0, 2 << 20));
    expect(isPrefix(await received())).toBe(true);
    expect(String(await sent)).toContain('while it was being sent');
  });

  it('responds to a peer that has closed its own side, and then closes', async () => {
    const { client, connection, send, received } = await connect();
    const { range } = file(CONTENT);
    connection.onData(() => void send(range()));
    client.end('request');
    expect((await received()).equals(CONTENT)).toBe(true);
  });
});

describe.runIf(HAS_NETWORK_THREADS)('network threads', () => {
  function watchWorkers(): Worker[] {
    const workers: Worker[] = [];
    const add = (worker: Worker) => workers.push(worker);
    process.on('worker', add);
    onTestFinished(() => void process.off('worker', add));
    return workers;
  }

  async function echoes({ client, connection }: { client: net.Socket; connection: Connection }): Promise<boolean> {
    connection.onData((chunk) => connection.write(chunk));
    client.write('ping');
    return String((await once(client, 'data'))[0]) === 'ping';
  }

  it('start on demand up to their limit, and end after `close` once their connections have closed', async () => {
    const threads = openThreads({ maxThreads: () => 2 });
    const listener = await listen(threads, true);
    const counts = [threads.count];
    const pairs = [];
    for (let i = 0; i < 3; i++) {
      pairs.push(await listener.connect());
      counts.push(threads.count);
    }
    expect(counts).toEqual([0, 1, 2, 2]);
    threads.close();
    expect(await Promise.all(pairs.map(echoes))).toEqual([true, true, true]);
    for (const { connection } of pairs) connection.end();
    await vi.waitUntil(() => threads.count === 0, WAIT);
  });

  it('present a new certificate to the next client', async () => {
    const threads = openThreads();
    onTestFinished(() => threads.close());
    const { connect, settings } = await listen(threads, true);
    const before = await connect();
    settings.current = { ...certificate('elsewhere'), clientAuth: 'none' };
    const after = await connect();
    const presented = [before, after].map(({ client }) => (client as tls.TLSSocket).getPeerX509Certificate()?.raw);
    expect(presented).toEqual([certificate('node').der, certificate('elsewhere').der]);
    expect(await echoes(before)).toBe(true);
  });

  it('drop only the connections of a thread that fails, release its files, and replace it', async () => {
    const workers = watchWorkers();
    const onFailure = vi.fn();
    const threads = openThreads({ maxThreads: () => 2, onFailure });
    onTestFinished(() => threads.close());
    const listener = await listen(threads, true);
    const [doomed, spared] = [await listener.connect(), await listener.connect()];
    const { handle, range } = file(CONTENT);
    const sent = doomed.send(range());
    handle.close();
    await workers[0]?.terminate();
    expect((await closed(doomed.connection))?.message).toBe('its network thread has failed');
    await sent;
    expect([isPrefix(await doomed.received()), handle.descriptor]).toEqual([true, -1]);
    expect(onFailure.mock.calls).toEqual([[new Error('the thread exited with code 1'), 1]]);
    expect(await echoes(spared)).toBe(true);
    await vi.waitUntil(async () => (await echoes(await listener.connect())) && threads.count === 2, {
      ...WAIT,
      interval: 200,
    });
  });

  it.each([true, false])('leave a connection to the event loop if its thread cannot start (TLS: %s)', async (isTls) => {
    process.once('worker', (worker) => void worker.terminate());
    const onFailure = vi.fn();
    const threads = openThreads({ onFailure });
    onTestFinished(() => threads.close());
    expect(await echoes(await (await listen(threads, isTls)).connect())).toBe(true);
    expect([threads.count, onFailure.mock.calls]).toEqual([0, [[expect.any(Error), 0]]]);
  });

  it('leave a connection to the event loop if its socket cannot be transferred', async () => {
    const error = new Error('not transferable');
    process.once('worker', (worker) =>
      vi.spyOn(worker, 'postMessage').mockImplementationOnce(() => {
        throw error;
      }),
    );
    const onFailure = vi.fn();
    const threads = openThreads({ onFailure });
    onTestFinished(() => threads.close());
    expect(await echoes(await (await listen(threads, false)).connect())).toBe(true);
    expect(onFailure.mock.calls).toEqual([[error, 0]]);
  });

  it('end after 30 seconds without a connection, but not if one has arrived meanwhile', async () => {
    const after = vi.spyOn(nodeTimers, 'after');
    onTestFinished(() => after.mockRestore());
    const idleTimers = () => after.mock.calls.filter(([delayMs]) => delayMs === 30_000).map(([, run]) => run);
    const threads = openThreads();
    onTestFinished(() => threads.close());
    const listener = await listen(threads, false);
    (await listener.connect()).connection.destroy();
    await vi.waitUntil(() => idleTimers().length === 1, WAIT);
    const second = await listener.connect();
    idleTimers()[0]?.();
    expect([await echoes(second), threads.count]).toEqual([true, 1]);
    second.connection.destroy();
    await vi.waitUntil(() => idleTimers().length === 2, WAIT);
    idleTimers()[1]?.();
    expect(threads.count).toBe(0);
    expect([await echoes(await listener.connect()), threads.count]).toEqual([true, 1]);
  });

  it('wait longer before each new start while threads keep failing', async () => {
    let nowMs = 0;
    const now = vi.spyOn(performance, 'now').mockImplementation(() => nowMs);
    const kill = (worker: Worker) => void worker.terminate();
    process.on('worker', kill);
    const onFailure = vi.fn();
    const threads = openThreads({ onFailure });
    onTestFinished(() => {
      process.off('worker', kill);
      now.mockRestore();
      threads.close();
    });
    const listener = await listen(threads, false);
    const failures = [];
    for (nowMs of [0, 500, 1500, 3000, 4000]) {
      expect(await echoes(await listener.connect())).toBe(true);
      failures.push(onFailure.mock.calls.length);
    }
    expect(failures).toEqual([1, 1, 2, 2, 3]);
  });
});
