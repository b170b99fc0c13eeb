import { expect, it, onTestFinished, vi } from 'vitest';
import { ColdReads, MAX_WAITING_PREFETCHES } from '../../../src/storage/directories/cold-reads.ts';
import type { LogSegment } from '../../../src/storage/segment/log-segment.ts';
import { batch, FakeClock, openLog, removeDirectory, temporaryDirectory, testContext } from '../support.ts';

it('distinguishes a read from the disk from one that waited for a CPU', () => {
  const clock = new FakeClock();
  let diskReads = 0;
  const reads = new ColdReads(clock, { diskReadCount: () => diskReads });
  reads.timed(() => (clock.ms += 20));
  expect(reads.areLikely).toBe(false);
  diskReads++;
  reads.timed(() => (clock.ms += 2));
  expect(reads.areLikely).toBe(true);
  clock.ms += 5000;
  expect(reads.areLikely).toBe(false);
});

it('reads each byte once for a sequential consumer, and nothing from a closed log', async () => {
  const directory = temporaryDirectory();
  const context = testContext();
  const log = openLog(context, directory);
  onTestFinished(() => {
    log.abandon();
    removeDirectory(directory);
  });
  for (let i = 0; i < 10; i++) log.appendAsLeader(batch({ valueBytes: 100_000 }), 0);
  const segment = log.segments[0] as LogSegment;
  const read = vi.spyOn(segment.log.get(), 'read');
  const reads = new ColdReads(context.clock, {});
  await reads.prefetch({ segment, offset: 0, maxBytes: 200_000, isOpen: () => false });
  expect(read).not.toHaveBeenCalled();
  for (let offset = 0; offset < 10; offset += 2) {
    await reads.prefetch({ segment, offset, maxBytes: 200_000, isOpen: () => true });
  }
  expect(read.mock.calls.reduce((bytes, [, , length]) => bytes + length, 0)).toBe(segment.size);
});

it('reads ahead of a sequential consumer, which then no longer waits', async () => {
  const directory = temporaryDirectory();
  const context = testContext();
  const log = openLog(context, directory);
  onTestFinished(() => {
    log.abandon();
    removeDirectory(directory);
  });
  for (let i = 0; i < 40; i++) log.appendAsLeader(batch({ valueBytes: 20_000 }), 0);
  const segment = log.segments[0] as LogSegment;
  const read = vi.spyOn(segment.log.get(), 'read');
  vi.spyOn(segment.offsetIndex.file.get(), 'read').mockResolvedValue(0);
  read.mockResolvedValue(0);
  const reads = new ColdReads(context.clock, {});
  const waitedAt: number[] = [];
  for (let offset = 0; offset < 40; offset += 2) {
    const wanted = { segment, offset, maxBytes: 40_000, isOpen: () => true };
    if (!reads.isLoaded(wanted)) await reads.prefetch(wanted).then(() => waitedAt.push(offset));
    await new Promise(setImmediate);
  }
  expect(waitedAt).toEqual([0, 2]);
  expect(read.mock.calls.reduce((bytes, [, , length]) => bytes + length, 0)).toBe(segment.size);
  expect(reads.isLoaded({ segment, offset: 0, maxBytes: 40_000, isOpen: () => true })).toBe(false);
});

it('keeps the ranges of two consumers of one segment, even if loading them took long', async () => {
  const directory = temporaryDirectory();
  const context = testContext();
  const log = openLog(context, directory);
  onTestFinished(() => {
    log.abandon();
    removeDirectory(directory);
  });
  for (let i = 0; i < 40; i++) log.appendAsLeader(batch({ valueBytes: 20_000 }), 0);
  const segment = log.segments[0] as LogSegment;
  const clock = new FakeClock();
  const read = vi.spyOn(segment.log.get(), 'read').mockResolvedValue(0);
  read.mockImplementationOnce(async () => (clock.ms += 20_000));
  const reads = new ColdReads(clock, {});
  const consumers = [0, 30].map((offset) => ({ segment, offset, maxBytes: 40_000, isOpen: () => true }));
  for (const wanted of consumers) await reads.prefetch(wanted);
  expect(consumers.map((wanted) => reads.isLoaded(wanted))).toEqual([true, true]);
});

it('drops the prefetches beyond its limit without reporting them as loaded', async () => {
  const reads = new ColdReads(new FakeClock(), {});
  const lookup = { segments: [], timestamp: 0, logStartOffset: 0, isOpen: () => true };
  const running = 2;
  const accepted = Array.from({ length: running + MAX_WAITING_PREFETCHES }, () => reads.prefetchTimestamp(lookup));
  const loaded = vi.fn();
  void reads.prefetchTimestamp(lookup).then(loaded);
  void reads.prefetch({ segment: {} as LogSegment, offset: 0, maxBytes: 1, isOpen: () => false }).then(loaded);
  await Promise.all(accepted);
  await reads.prefetchTimestamp(lookup);
  expect(loaded).not.toHaveBeenCalled();
});
