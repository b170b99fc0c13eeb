import process from 'node:process';
import { afterEach, expect, it, vi } from 'vitest';
import { collectBuffersAbove, containerLimitBytes } from '../../../src/runtime/process/process-memory.ts';

afterEach(() => {
  vi.restoreAllMocks();
});

it.each([
  [0, null],
  [2 ** 63 - 4096, null],
  [2 ** 64, null],
  [268_435_456, 268_435_456],
])('reads a reported limit of %d as %s', (reported, limit) => {
  vi.spyOn(process, 'constrainedMemory').mockReturnValue(reported);
  expect(containerLimitBytes()).toBe(limit);
});

it('collects unused buffers', async () => {
  const unused = new WeakRef(new ArrayBuffer(2 ** 20));
  // A WeakRef keeps its target until the end of the turn.
  await new Promise(setImmediate);
  collectBuffersAbove(0);
  expect(unused.deref()).toBeUndefined();
});
