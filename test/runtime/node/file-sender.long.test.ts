/** File ranges on real sockets. */
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import fs from 'node:fs';
import net from 'node:net';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { nodeFiles } from '../../../src/runtime/node/node-files.ts';
import { nodeSockets } from '../../../src/runtime/node/node-sockets.ts';
import type { Connection, FileRange, FileSending, ListenerHandle } from '../../../src/runtime/runtime.ts';
import { HAS_KERNEL_CALLS } from '../../support/kernel-calls.ts';

/** More than the kernel's socket buffers hold, so that a peer that does not read stalls the send. */
const CONTENT = randomBytes(24 << 20);

const TMPFS = 0x01021994;

let directory: string;
let listener: ListenerHandle;
let accept: (connection: Connection) => void;
let openRanges: number;

beforeEach(async () => {
  directory = fs.mkdtempSync(path.join(tmpdir(), 'kts-sender-'));
  listener = await nodeSockets.listen({ host: '127.0.0.1', port: 0 }, (connection) => accept(connection));
  openRanges = 0;
});

afterEach(async () => {
  await listener.close();
  fs.rmSync(directory, { recursive: true });
});

/** The client reads nothing until `received` is called. */
async function connect() {
  const accepted = new Promise<Connection>((resolve) => (accept = resolve));
  const client = net.connect(listener.port, '127.0.0.1').on('error', () => {});
  const connection = await accepted;
  connection.onData(() => {});
  const sending = connection.fileSending as FileSending;
  expect(sending.obstacle()).toBeNull();
  const send = (...parts: (Buffer | FileRange)[]) => new Promise((resolve) => sending.write(parts, resolve));
  const received = async () => {
    const chunks: Buffer[] = [];
    if (!client.closed)
      await new Promise((resolve) => client.on('data', (chunk) => chunks.push(chunk as Buffer)).on('close', resolve));
    return Buffer.concat(chunks);
  };
  return { client, connection, send, received };
}

function file(name: string, content: Buffer) {
  fs.writeFileSync(path.join(directory, name), content);
  const handle = nodeFiles.openSync(path.join(directory, name), 'rw');
  const range = (position = 0, size = content.length, more: Partial<FileRange> = {}): FileRange => {
    const letGo = handle.retain?.();
    openRanges++;
    const release = () => {
      openRanges--;
      letGo?.();
    };
    return { handle, position, size, check: () => {}, load: () => null, release, ...more };
  };
  return { handle, range };
}

const isPrefix = (bytes: Buffer) => bytes.length < CONTENT.length && bytes.equals(CONTENT.subarray(0, bytes.length));

// Other systems copy the records, which the tests of the broker cover.
describe.runIf(HAS_KERNEL_CALLS)('a connection that sends files', () => {
  it('reads a range that must be copied in chunks, and only as the peer takes them', async () => {
    const { connection, send, received } = await connect();
    const { handle, range } = file('copied', CONTENT);
    const reads = vi.spyOn(handle, 'readSync');
    const sent = send(range(0, CONTENT.length, { mustCopy: true }));
    expect(reads).toHaveBeenCalledOnce();
    connection.end();
    expect((await received()).equals(CONTENT)).toBe(true);
    expect([await sent, openRanges]).toEqual([undefined, 0]);
    expect(new Set(reads.mock.calls.map(([, , length]) => length))).toEqual(new Set([256 * 1024]));
    handle.close();
  });

  it('keeps buffers, ranges and ordinary writes in order, and ends after the last one', async () => {
    const { connection, send, received } = await connect();
    const { handle, range } = file('a', CONTENT);
    const [early, head, middle, late] = [randomBytes(8 << 20), randomBytes(70), randomBytes(5000), randomBytes(9)];
    connection.write(early);
    const sent = send(head, range(1001, 9 << 20), middle, range(7, 40_000), range(12 << 20, 3 << 20));
    connection.write(late);
    connection.end();
    handle.close();
    const cut = (position: number, size: number) => CONTENT.subarray(position, position + size);
    const expected = [early, head, cut(1001, 9 << 20), middle, cut(7, 40_000), cut(12 << 20, 3 << 20), late];
    expect((await received()).equals(Buffer.concat(expected))).toBe(true);
    expect([await sent, openRanges]).toEqual([undefined, 0]);
  });

  it('reads almost nothing into memory for a slow peer, and reports when that peer has caught up', async () => {
    const { connection, send, received } = await connect();
    const { handle, range } = file('a', CONTENT);
    const reads = vi.spyOn(handle, 'readSync');
    void send(range());
    await expect.poll(() => reads).toHaveBeenCalled();
    expect(connection.bufferedBytes).toBeGreaterThan(1 << 20);
    connection.onDrain(() => connection.bufferedBytes === 0 && connection.end());
    expect((await received()).equals(CONTENT)).toBe(true);
    expect(reads.mock.calls.reduce((bytes, [, , length]) => bytes + length, 0)).toBeLessThan(CONTENT.length / 10);
    handle.close();
  });

  it('sends the original bytes after the file was closed and deleted, and other files were opened', async () => {
    const { connection, send, received } = await connect();
    const { handle, range } = file('a', CONTENT);
    void send(range());
    connection.end();
    handle.close();
    fs.rmSync(handle.path);
    const others = ['a', 'b', 'c'].map((name) => file(name, Buffer.alloc(CONTENT.length, name)).handle);
    expect((await received()).equals(CONTENT)).toBe(true);
    expect(handle.descriptor).toBe(-1);
    for (const other of others) other.close();
  });

  it.each(['client', 'connection'] as const)('sends nothing to later sockets after the %s closes', async (side) => {
    const { handle, range } = file('a', CONTENT);
    for (let round = 0; round < 10; round++) {
      const loading = Promise.withResolvers<void>();
      let loads = 0;
      const first = await connect();
      // In even rounds the send is waiting for the disk, and in odd ones for its peer.
      const load = () => (round % 2 === 0 && loads++ === 0 ? loading.promise : null);
      const sent = first.send(Buffer.from('head'), range(0, CONTENT.length, { load }));
      if (side === 'client') first.client.resetAndDestroy();
      else first.connection.destroy();
      await sent;
      const next = await connect();
      loading.resolve();
      await new Promise(setImmediate);
      next.connection.write(Buffer.from('own'));
      next.connection.end();
      expect([String(await next.received()), openRanges]).toEqual(['own', 0]);
      first.client.destroy();
    }
    handle.close();
  });

  it('sends everything to a peer that has closed its own side, and then closes', async () => {
    const { client, send, received } = await connect();
    const { handle, range } = file('a', CONTENT);
    void send(range());
    client.end();
    expect((await received()).equals(CONTENT)).toBe(true);
    handle.close();
  });

  it('closes if the file becomes shorter', async () => {
    const { send, received } = await connect();
    const { handle, range } = file('a', CONTENT);
    const sent = send(range(), Buffer.from('tail'));
    handle.truncateSync(20 << 20);
    expect(isPrefix(await received())).toBe(true);
    expect([String(await sent), openRanges]).toEqual([expect.stringContaining('while it was being sent'), 0]);
    handle.close();
  });

  it('closes if the owner reports a truncation, although the file has its old size again', async () => {
    const { send, received } = await connect();
    const { handle, range } = file('a', CONTENT);
    const check = vi.fn();
    const sent = send(range(0, CONTENT.length, { check }));
    check.mockThrow(new Error('truncated'));
    expect(isPrefix(await received())).toBe(true);
    expect([await sent, openRanges]).toEqual([new Error('truncated'), 0]);
    handle.close();
  });

  it('releases the ranges of a write after the end', async () => {
    const { client, connection, send } = await connect();
    const { handle, range } = file('a', CONTENT.subarray(0, 100));
    connection.end();
    expect([await send(range()), openRanges]).toEqual([undefined, 0]);
    await once(client.resume(), 'close');
    expect(client.bytesRead).toBe(0);
    handle.close();
  });

  it('loads pages in a thread, also if the file is closed meanwhile', async () => {
    const { handle } = file('a', CONTENT.subarray(0, 100));
    handle.truncateSync(64 << 20);
    const observer = nodeFiles.openSync(handle.path, 'r');
    const loading = handle.load?.(32 << 20, 1 << 20, {});
    handle.close();
    await expect(loading).resolves.toBeUndefined();
    // Reading a hole allocates no pages in a file system that lives in memory.
    const isInMemory = fs.statfsSync(directory).type === TMPFS;
    expect([observer.isCached?.(32 << 20, 1 << 20), handle.descriptor]).toEqual([!isInMemory, -1]);
    observer.close();
  });

  it('tells cached pages from those that were never read', () => {
    const { handle } = file('a', CONTENT.subarray(0, 5 << 20));
    handle.truncateSync(64 << 20);
    expect(handle.isCached?.(100, (5 << 20) - 100)).toBe(true);
    expect(handle.isCached?.(100, 32 << 20)).toBe(false);
    handle.close();
    expect(handle.isCached?.(0, 1)).toBeNull();
  });
});
