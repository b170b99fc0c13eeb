import { expect, it } from 'vitest';
import { BufferLease, ChunkBuffers } from '../../../src/storage/remote/chunk-buffers.ts';
import { MemorySlice } from '../../../src/storage/remote/memory-slice.ts';

const SIZE = 4;

/** Returns a slice of a chunk that the cache has evicted since. */
function evictedSlice() {
  const buffers = new ChunkBuffers(SIZE);
  const chunk = buffers.take(SIZE).fill('abcd');
  const cached = new BufferLease([chunk]);
  const slice = new MemorySlice([chunk.subarray(1)]);
  cached.end();
  return { buffers, chunk, slice };
}

it('reuses a buffer only after its slice has been copied', () => {
  const { buffers, chunk, slice } = evictedSlice();
  expect(buffers.take(SIZE).fill('x')).not.toBe(chunk);
  expect(String(slice.toBuffer())).toBe('bcd');
  expect(buffers.take(SIZE)).toBe(chunk);
});

it('reuses a buffer for the shorter last chunk of an object, unless that wastes half of it', () => {
  const { buffers, chunk, slice } = evictedSlice();
  slice.toBuffer();
  expect(buffers.take(SIZE / 2).buffer).not.toBe(chunk.buffer);
  const last = buffers.take(SIZE - 1);
  expect([last.buffer === chunk.buffer, last.length]).toEqual([true, SIZE - 1]);
});

it('fails a slice whose buffer has been reused', () => {
  const { buffers, slice } = evictedSlice();
  expect(slice.toBuffer()).toEqual(slice.toBuffer());
  buffers.take(SIZE);
  expect(() => slice.toBuffer()).toThrow('no longer in memory');
});

it('keeps a buffer for a part that was cut from a copied slice', () => {
  const { buffers, slice } = evictedSlice();
  slice.toBuffer();
  const part = slice.part(1, 2);
  buffers.take(SIZE).fill('x');
  expect(String(part.toBuffer())).toBe('cd');
});
