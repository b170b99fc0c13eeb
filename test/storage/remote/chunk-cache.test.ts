/** The cache of remote chunks under more readers than it has room for, and with a failing store. */
import { expect, it } from 'vitest';
import { CHUNK_BYTES, ChunkCache } from '../../../src/storage/remote/chunk-cache.ts';
import { FAILURE_MS } from '../../../src/storage/remote/load-cache.ts';
import { ManualTime } from '../../support/manual-time.ts';

const CAPACITY = 8 * CHUNK_BYTES;

function open(fails = () => false) {
  const time = new ManualTime();
  const reads: string[] = [];
  const read = async (key: string, _target: Uint8Array, position: number) => {
    reads.push(`${key}@${position / CHUNK_BYTES}`);
    await new Promise<void>((resolve) => time.after(50, resolve));
    if (fails()) throw new Error('down');
  };
  const wait = async (ms = 50) => {
    time.advance(ms);
    await new Promise((resolve) => setImmediate(resolve));
  };
  return { cache: new ChunkCache({ read }, { clock: time, timers: time }, CAPACITY), reads, wait };
}

const object = (key: string) => ({ key, size: 100 * CHUNK_BYTES });

it('serves 40 readers of batches that span two chunks from room for 8 chunks', async () => {
  const { cache, wait } = open();
  const waiting = new Set(Array.from({ length: 40 }, (_, i) => object(`o${i}`)));
  for (let round = 0; round < 90 && waiting.size > 0; round++) {
    for (const one of waiting) {
      if (cache.get(one, CHUNK_BYTES - 10, 20) instanceof Promise) continue;
      cache.release(one, CHUNK_BYTES - 10, CHUNK_BYTES + 10);
      waiting.delete(one);
    }
    expect(cache.sizeInBytes).toBeLessThanOrEqual(CAPACITY + CHUNK_BYTES);
    await wait();
  }
  expect(waiting.size).toBe(0);
});

it("does not evict a slow reader's chunk to read ahead for a fast one", async () => {
  const { cache, reads, wait } = open();
  const [slow, fast] = [object('slow'), object('fast')];
  void cache.get(slow, 0, 10);
  await wait();
  cache.release(slow, 0, 10);
  for (let position = 0; position < 20 * CHUNK_BYTES; position += CHUNK_BYTES) {
    expect(cache.loadAhead(fast, position, 50 * CHUNK_BYTES)).toBe(false);
    await wait();
    cache.release(fast, position, position + CHUNK_BYTES);
  }
  expect(cache.get(slow, 10, 10)).toMatchObject([{ length: 10 }]);
  expect(new Set(reads).size).toBe(reads.length);
});

it('reports a failure for a while, then tries again, and finally frees its memory', async () => {
  let isDown = true;
  const { cache, wait } = open(() => isDown);
  const get = () => cache.get(object('o'), 0, 10);
  void get();
  await wait();
  isDown = false;
  expect(get).toThrow('down');
  await wait(FAILURE_MS);
  void get();
  await wait();
  expect(get()).toMatchObject([{ length: 10 }]);
  await wait(60_000);
  cache.sweep();
  expect(cache.sizeInBytes).toBe(0);
});
