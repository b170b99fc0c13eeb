import { expect, it, onTestFinished, vi } from 'vitest';
import { ColdReads } from '../../../src/storage/directories/cold-reads.ts';
import { fc } from '../../support/fast-check.ts';
import { batch, FakeClock, logConfig, openLog, removeDirectory, temporaryDirectory, testContext } from '../support.ts';

/** Only a log that detects cold reads knows which of its records are recent. */
function newLog(knowsRecent: boolean) {
  const directory = temporaryDirectory();
  const clock = new FakeClock();
  const context = { ...testContext(), clock, ...(knowsRecent && { coldReads: new ColdReads(clock, {}, null) }) };
  const log = openLog(context, directory, { config: logConfig({ segmentBytes: 3000, indexIntervalBytes: 400 }) });
  onTestFinished(() => {
    log.abandon();
    removeDirectory(directory);
  });
  return { log, clock };
}

it('finds recent batches without reading the file, and checks older ones', () => {
  const { log, clock } = newLog(true);
  for (let count = 0; count < 12; count++) log.appendAsLeader(batch(), 0);
  const reads = vi.spyOn(log.segments[0]!.log.get(), 'readSync');
  const read = () => log.read(9, 1000, { maxOffset: 11, minOneBatch: true }).sizeInBytes;
  expect(read()).toBe(2 * batch().length);
  expect(reads).not.toHaveBeenCalled();
  clock.ms += 2000;
  expect(read()).toBe(2 * batch().length);
  expect(reads).toHaveBeenCalled();
});

it('serves a read_committed consumer that keeps up without reading the index', () => {
  const { log } = newLog(true);
  for (let count = 0; count < 30; count++) log.appendAsLeader(batch(), 0);
  const { offsetIndex } = log.segments[0]!;
  offsetIndex.write();
  const reads = vi.spyOn(offsetIndex.file.get(), 'readSync');
  const read = (maxBytes: number) => log.read(27, maxBytes, { maxOffset: 29, minOneBatch: true, aborted: [] });
  expect(read(1000).sizeInBytes).toBe(2 * batch().length);
  expect(reads).not.toHaveBeenCalled();
  expect(read(1).sizeInBytes).toBe(batch().length);
  expect(reads).toHaveBeenCalled();
});

it('returns the same bytes as a search in the file, also after truncations and rolls', async () => {
  const step = fc.record({
    records: fc.integer({ min: 1, max: 4 }),
    cut: fc.nat(39),
    reads: fc.array(fc.tuple(fc.nat(25), fc.nat(5)), { minLength: 4 }),
  });
  const property = fc.property(fc.array(step, { minLength: 60, maxLength: 80 }), (steps) => {
    const logs = [newLog(true).log, newLog(false).log];
    for (const { records, cut, reads } of steps) {
      for (const log of logs) {
        if (cut < 8) log.truncateTo(Math.max(0, log.logEndOffset - cut));
        log.appendAsLeader(batch({ records }), 0);
      }
      const end = logs[0]!.logEndOffset;
      for (const [from, back] of reads) {
        const options = { maxOffset: end - back, minOneBatch: true };
        const [recent, searched] = logs.map((log) => log.read(Math.max(0, end - from), 1000, options).toBuffer());
        expect(recent!.toString('hex')).toBe(searched!.toString('hex'));
      }
    }
  });
  await fc.assert(property, { numRuns: 4 });
});
