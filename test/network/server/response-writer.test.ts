import { describe, expect, it, vi } from 'vitest';
import { FramePool } from '../../../src/base/frame-pool.ts';
import { ResponseWriter } from '../../../src/network/server/response-writer.ts';
import { MAX_EAGER_COPY_BYTES, MAX_LENDING_BYTES, ZeroCopy } from '../../../src/network/server/zero-copy.ts';
import type { RecordsSource } from '../../../src/protocol/schema.ts';
import { BufferLease, ChunkBuffers } from '../../../src/storage/remote/chunk-buffers.ts';
import { MemorySlice } from '../../../src/storage/remote/memory-slice.ts';

const CHUNK_BYTES = 100;

/** A connection whose peer reads only when `read` is called, and a cache with two chunks. */
function slowPeer(isEnabled = true) {
  const logger = { info: vi.fn(), warn: vi.fn() };
  const write = vi.fn<(parts: Uint8Array[], written: () => void) => void>();
  const connection = {
    fileSending: { isZeroCopy: true, minLentBytes: 40, obstacle: () => null, write },
    destroy: vi.fn(),
  };
  const zeroCopy = new ZeroCopy(isEnabled, logger as never);
  const shared = { pool: new FramePool(), metrics: { bytesOut: 0 }, logger, zeroCopy, responseBytes: 0 };
  const writer = new ResponseWriter(connection as never, shared as never);
  const buffers = new ChunkBuffers(CHUNK_BYTES);
  const chunks = ['a', 'b'].map((fill) => buffers.take(CHUNK_BYTES).fill(fill));
  const cached = new BufferLease(chunks);
  return {
    writer,
    shared,
    connection,
    chunks,
    slice: new MemorySlice(chunks.map((chunk) => chunk.subarray(0, 20))),
    send: (...sources: RecordsSource[]) =>
      writer.add({ bytes: Buffer.from('<>'), omissions: sources.map((source) => ({ position: 1, source })) }),
    /** Evicts the chunks, and returns the buffers into which the next two are loaded. */
    loadOthers() {
      cached.end();
      return chunks.map(() => buffers.take(CHUNK_BYTES).fill('x'));
    },
    read() {
      const [parts, written] = write.mock.lastCall!;
      const text = Buffer.concat(parts).toString();
      written();
      return text;
    },
  };
}

describe('records that the kernel cannot send', () => {
  const BUDGET_BYTES = 8 * MAX_EAGER_COPY_BYTES;
  const slice = (sizeInBytes: number) => ({ sizeInBytes, copyTo() {}, lend: () => ({ size: sizeInBytes }) as never });
  const connections = {
    TLS: { isZeroCopy: false, obstacle: () => null },
    'a system without sendfile': { isZeroCopy: true, obstacle: () => 'it has no node:ffi' },
  };

  function writerFor(sending: object, isEnabled = true) {
    const write = vi.fn();
    const zeroCopy = new ZeroCopy(isEnabled, { info() {} } as never, BUDGET_BYTES);
    const shared = {
      pool: new FramePool(),
      metrics: {},
      listings: { sent() {} },
      zeroCopy,
      responseBytes: 0,
      splitResponses: 0,
    };
    const connection = { fileSending: { minBytes: 128 * 1024, write, ...sending } };
    return { shared, write, writer: new ResponseWriter(connection as never, shared as never) };
  }

  it.each(Object.entries(connections))('stay in their files beyond the first megabytes with %s', (_name, sending) => {
    const { target } = writerFor(sending).writer;
    const half = slice(MAX_EAGER_COPY_BYTES / 2);
    expect([half, half, half].map(target.omits)).toEqual([false, false, true]);
    target.allocate(1);
    expect(target.omits(half)).toBe(false);
  });

  it('stay in their files even if they are small, once the memory for responses is used up', () => {
    const { shared, writer } = writerFor(connections.TLS);
    shared.responseBytes = BUDGET_BYTES - 3_000;
    expect([2_000, 2_000, 100].map(slice).map(writer.target.omits)).toEqual([false, true, false]);
  });

  it('stay in their files from the start while many other responses are being sent', () => {
    const { shared, writer } = writerFor(connections.TLS);
    shared.splitResponses = 30;
    expect(writer.target.omits(slice(100_000))).toBe(true);
  });

  it('are not passed to sendfile if zero-copy is off', () => {
    const { write, writer } = writerFor({ isZeroCopy: true, obstacle: () => null }, false);
    writer.add({ bytes: Buffer.from('<>'), omissions: [{ position: 1, source: slice(9) }] });
    expect(write.mock.lastCall?.[0][1]).toEqual({ size: 9, mustCopy: true });
  });
});

describe('remote records in a response', () => {
  it('are copied if they are small, or if zero-copy is off', () => {
    const { writer, slice } = slowPeer();
    const omitted = [writer.target.omits(slice), writer.target.omits(slice.part(0, 39))];
    expect([...omitted, slowPeer(false).writer.target.omits(slice)]).toEqual([true, false, false]);
  });

  it('are copied while slow peers hold much memory', () => {
    const { writer, shared, slice } = slowPeer();
    shared.responseBytes = MAX_LENDING_BYTES + 1;
    expect(writer.target.omits(slice)).toBe(false);
  });

  it('keep their chunks, and count them in full, until the peer has read them', () => {
    const { shared, chunks, slice, send, loadOthers, read } = slowPeer();
    send(slice);
    loadOthers();
    expect([shared.responseBytes, shared.metrics.bytesOut]).toEqual([2 + 2 * CHUNK_BYTES, 42]);
    expect(read()).toBe(`<${'a'.repeat(20)}${'b'.repeat(20)}>`);
    expect(shared.responseBytes).toBe(0);
    expect(loadOthers().map((buffer, index) => buffer === chunks[index])).toEqual([true, true]);
  });

  it('release their chunks if other records of the response cannot be sent', () => {
    const { shared, connection, chunks, slice, send, loadOthers } = slowPeer();
    const lend = () => {
      throw new Error('the file is gone');
    };
    send(slice, { sizeInBytes: 50, copyTo() {}, lend });
    expect(connection.destroy).toHaveBeenCalledOnce();
    expect(shared.responseBytes).toBe(0);
    expect(loadOthers()[0]).toBe(chunks[0]);
  });
});

it.each([[[3000]], [[20_000]], [[100, 3000, 5000]]])('reuses the buffers of responses with the sizes %j', (sizes) => {
  const shared = { pool: new FramePool(), metrics: {}, listings: { sent() {} }, zeroCopy: null, responseBytes: 0 };
  const write = vi.fn<(bytes: Buffer, written: () => void) => void>();
  const writer = new ResponseWriter({ write } as never, shared as never);
  const respond = () => {
    for (const size of sizes) writer.add(writer.target.allocate(size).fill(size));
    writer.flush();
    const [bytes, written] = write.mock.lastCall!;
    // A buffer must not be reused before the kernel has taken it.
    shared.pool.give(shared.pool.take(bytes.length).fill(0));
    expect(bytes.equals(Buffer.concat(sizes.map((size) => Buffer.alloc(size, size))))).toBe(true);
    written();
  };
  respond();
  using allocations = vi.spyOn(Buffer, 'allocUnsafeSlow');
  for (let count = 0; count < 5; count++) respond();
  expect([allocations.mock.calls, shared.responseBytes]).toEqual([[], 0]);
});
