import { describe, expect, it } from 'vitest';
import type { FileHandle, Files } from '../../src/runtime/runtime.ts';
import { FilePool } from '../../src/storage/file-pool.ts';

function poolWithProcessLimit(limit: number | null): FilePool {
  const files = { openFileLimit: () => limit, openSync: () => ({ close() {}, retain: () => () => {} }) as FileHandle };
  return new FilePool(files as Partial<Files> as Files);
}

describe('FilePool', () => {
  it.each([
    [64, 16],
    [256, 96],
    [1024, 480],
    [4096, 2000],
    [10_240, 2544],
    [1_048_576, 8000],
    [null, 2000],
  ])('under a process limit of %s keeps %i files open', (limit, expected) => {
    const pool = poolWithProcessLimit(limit);
    for (let i = 0; i < expected + 100; i++) pool.file(`${i}.log`).get();
    expect(pool.openCount).toBe(expected);
  });

  it('limits the files that it lends, but not the borrowers of one file', () => {
    const pool = poolWithProcessLimit(256);
    const shared = pool.file('shared.log');
    expect(Array.from({ length: 1000 }, () => shared.lend())).not.toContain(null);
    const others = Array.from({ length: 100 }, (_, i) => pool.file(`${i}.log`).lend());
    expect(others.indexOf(null)).toBe(47);
    others[0]?.release();
    expect(pool.file('next.log').lend()).not.toBeNull();
  });

  it('bounds the number of concurrent flushes, including after failures', async () => {
    const pool = poolWithProcessLimit(256);
    let running = 0;
    let peak = 0;
    const flush = async (): Promise<void> => {
      peak = Math.max(peak, ++running);
      await Promise.resolve();
      running--;
      throw new Error('EIO');
    };
    for (let round = 0; round < 2; round++) {
      const results = await Promise.allSettled(Array.from({ length: 300 }, () => pool.runFlush(pool, flush)));
      expect(results.filter(({ status }) => status === 'rejected')).toHaveLength(300);
    }
    expect(peak).toBe(12);
  });
});
