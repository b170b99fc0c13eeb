import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import type { FileHandle, FileRange } from '../../../src/runtime/runtime.ts';
import { ColdReads, THREADS_FROM_BYTES } from '../../../src/storage/directories/cold-reads.ts';
import { PageCacheProbe } from '../../../src/storage/directories/page-cache-probe.ts';
import type { UnifiedLog } from '../../../src/storage/log/unified-log.ts';
import type { LogSegment } from '../../../src/storage/segment/log-segment.ts';
import { batch, FakeClock, openLog, removeDirectory, temporaryDirectory, testContext } from '../support.ts';

let directory: string;
let log: UnifiedLog;
let clock: FakeClock;

beforeEach(() => {
  directory = temporaryDirectory();
  clock = new FakeClock();
  const coldReads = new ColdReads(clock, {}, new PageCacheProbe(clock));
  log = openLog({ ...testContext({ maxOpenFiles: 16 }), clock, coldReads }, directory);
  for (let i = 0; i < 20; i++) log.appendAsLeader(batch({ valueBytes: 200_000 }), 0);
  clock.ms += 60_000;
});

afterEach(() => {
  log.abandon();
  removeDirectory(directory);
});

const read = (offset = 0) => log.read(offset, 300_000, { maxOffset: 20, minOneBatch: true, mayPrefetch: true });

// Windows retains no handles, so its slices are always copied.
describe.skipIf(process.platform === 'win32')('a fetch slice', () => {
  /** Replaces the kernel's answers for the segment. */
  function pageCache(isCached: () => boolean, isIndexCached = true) {
    const segment = log.segments[0] as LogSegment;
    segment.offsetIndex.file.get().isCached = () => isIndexCached;
    segment.log.get().isCached = isCached;
    return vi.spyOn(segment.log.get(), 'read');
  }

  it('fails once its file has been truncated, even if other records have taken its place', () => {
    pageCache(() => true);
    const slice = read(10);
    const range = slice.lend() as FileRange;
    log.truncateTo(10);
    log.appendAsLeader(batch({ valueBytes: 200_000 }), 0);
    expect(() => range.check()).toThrow('was truncated');
    expect(() => slice.part(0, 100).toBuffer()).toThrow('was truncated');
    expect(read(10).toBuffer().length).toBeGreaterThan(200_000);
    range.release();
  });

  it('is prefetched if it is not cached, without an earlier slow read', async () => {
    let isCached = true;
    const reads = pageCache(() => isCached);
    expect(read().prefetch).toBeNull();
    isCached = false;
    clock.ms += 1000;
    const { prefetch } = read();
    expect(prefetch).not.toBeNull();
    await prefetch;
    expect(reads).toHaveBeenCalledOnce();
    isCached = true;
    expect(read().prefetch).toBeNull();
  });

  it('asks the kernel only twice while a reader goes through a cached segment', () => {
    const isCached = vi.fn(() => true);
    pageCache(isCached);
    read(0);
    isCached.mockClear();
    for (let offset = 1; offset < 20; offset++) {
      const range = read(offset).lend() as FileRange;
      expect(range.load(range.position, range.size)).toBeNull();
      range.release();
    }
    expect(isCached).toHaveBeenCalledOnce();
  });

  it('is not prefetched if only later records are missing from the page cache', () => {
    pageCache((position = 0, length = 0) => position + length < 2_000_000);
    expect([0, 1, 2, 9].map((offset) => read(offset).prefetch !== null)).toEqual([false, false, false, true]);
  });

  it('is loaded again if its pages were evicted while the peer was slow', async () => {
    let isCached = true;
    const reads = pageCache(() => isCached);
    const range = read().lend() as FileRange;
    expect(range.load(0, 2000)).toBeNull();
    isCached = false;
    expect(range.load(0, 1000)).toBeNull();
    clock.ms += 5000;
    await range.load(1000, 1000);
    expect([reads.mock.calls.length, range.load(1500, 500)]).toEqual([1, null]);
    range.release();
  });

  it('is loaded without a copy once a backlog is being read, and read if that fails', async () => {
    let isCached = false;
    const reads = pageCache(() => isCached);
    const load = vi.spyOn(log.segments[0]?.log.get() as Required<FileHandle>, 'load').mockResolvedValue();
    const loadChunks = async (count: number) => {
      const range = log.read(0, 1 << 20, { maxOffset: 20, minOneBatch: true }).lend() as FileRange;
      for (let chunk = 0; chunk < count; chunk++) {
        isCached = false;
        const loading = range.load(chunk << 20, 1 << 20);
        isCached = true;
        await loading;
      }
      range.release();
      return [reads.mock.calls.length, load.mock.calls.length];
    };
    expect(await loadChunks((THREADS_FROM_BYTES >> 20) + 3)).toEqual([64, 3]);
    load.mockRejectedValue(new Error('EINVAL'));
    expect(await loadChunks(1)).toEqual([65, 4]);
    clock.ms += 60_000;
    expect(await loadChunks(1)).toEqual([66, 4]);
  });

  it('is not prefetched on a file system that never reports a page as cached', async () => {
    pageCache(() => false, false);
    let prefetches = 0;
    for (let round = 0; round < 20; round++) {
      clock.ms += 60_000;
      const { prefetch } = read();
      if (prefetch !== null) prefetches++;
      await prefetch;
    }
    // Each prefetch reads the index and the records.
    expect(prefetches).toBe(4);
  });
});
