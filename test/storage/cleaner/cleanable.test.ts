import { describe, expect, it } from 'vitest';
import { type CleanableLog, cleanableRange } from '../../../src/storage/cleaner/cleanable.ts';
import { logConfig } from '../support.ts';

const NOW = 1_000_000;

/** Segments of ten offsets and 100 bytes each, a thousand milliseconds apart; the last one is active. */
function log(overrides: Partial<CleanableLog> & { readonly count?: number } = {}): CleanableLog {
  const { count = 5, ...rest } = overrides;
  return {
    name: 't-0',
    config: logConfig({ cleanupPolicy: { compact: true, delete: false } }),
    segments: Array.from({ length: count }, (_, i) => ({
      baseOffset: 10 * i,
      size: 100,
      largestTimestampMs: NOW - 1000 * (count - i),
    })),
    logStartOffset: 0,
    logEndOffset: 10 * count,
    cleaning: { checkpoint: null },
    ...rest,
  };
}

const config = (overrides: Parameters<typeof logConfig>[0]) =>
  logConfig({ cleanupPolicy: { compact: true, delete: false }, ...overrides });

function range(of: CleanableLog, lastStableOffset = of.logEndOffset) {
  return cleanableRange(of, { nowMs: NOW, lastStableOffset, firstTimestampMs: (s) => s.largestTimestampMs - 500 });
}

describe('what of a log may be cleaned', () => {
  it('is everything below the active segment', () => {
    expect(range(log())).toMatchObject({
      firstDirtyOffset: 0,
      firstUncleanableOffset: 40,
      cleanableBytes: 400,
      dirtyRatio: 1,
      isDue: true,
    });
  });

  it('is nothing in a log of one segment', () => {
    expect(range(log({ count: 1 }))).toMatchObject({ firstUncleanableOffset: 0, isDue: false });
  });

  it('are whole segments below the last stable offset', () => {
    expect(range(log(), 25).firstUncleanableOffset).toBe(20);
    expect(range(log(), 30).firstUncleanableOffset).toBe(30);
  });

  it('are no segments with records younger than min.compaction.lag.ms', () => {
    expect(range(log({ config: config({ minCompactionLagMs: 3000 }) })).firstUncleanableOffset).toBe(30);
    expect(range(log({ config: config({ minCompactionLagMs: 3001 }) })).firstUncleanableOffset).toBe(20);
  });

  it('is worth it from min.cleanable.dirty.ratio on', () => {
    const clean = (checkpoint: number) => range(log({ cleaning: { checkpoint } }));
    expect(clean(20)).toMatchObject({ dirtyRatio: 0.5, isDue: false });
    expect(clean(10)).toMatchObject({ dirtyRatio: 0.75, isDue: true });
    expect(clean(40)).toMatchObject({ cleanableBytes: 0, isDue: false });
  });

  it('is worth it once max.compaction.lag.ms is over, however little it is', () => {
    const late = (maxCompactionLagMs: number) =>
      range(log({ config: config({ maxCompactionLagMs }), cleaning: { checkpoint: 30 } }));
    expect(late(2500)).toMatchObject({ dirtyRatio: 0.25, overdueMs: 0, isDue: false });
    expect(late(2400)).toMatchObject({ overdueMs: 100, isDue: true });
  });

  it('begins anew where the checkpoint cannot be right, and says so', () => {
    const behind = range(log({ cleaning: { checkpoint: 51 } }));
    expect(behind).toMatchObject({ firstDirtyOffset: 0, warning: expect.stringContaining('larger than the log end') });
    const before = range(log({ logStartOffset: 20, cleaning: { checkpoint: 10 } }));
    expect(before).toMatchObject({ firstDirtyOffset: 20, warning: expect.stringContaining('is invalid') });
  });

  it('begins at the log start without a word where retention deletes as well', () => {
    const policy = config({ cleanupPolicy: { compact: true, delete: true } });
    const found = range(log({ config: policy, logStartOffset: 20, cleaning: { checkpoint: 10 } }));
    expect(found).toMatchObject({ firstDirtyOffset: 20, warning: null });
  });
});
