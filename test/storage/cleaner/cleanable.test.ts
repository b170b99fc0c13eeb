import { describe, expect, it } from 'vitest';
import { type CleanableLog, cleanableRange } from '../../../src/storage/cleaner/cleanable.ts';
import { logConfig } from '../support.ts';

const NOW = 1_000_000;

/** Builds segments of ten offsets and 100 bytes each, 1,000 ms apart. The last one is active. */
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

describe('the cleanable range of a log', () => {
  it('is everything below the active segment', () => {
    expect(range(log())).toMatchObject({
      firstDirtyOffset: 0,
      firstUncleanableOffset: 40,
      cleanableBytes: 400,
      dirtyRatio: 1,
      isDue: true,
    });
  });

  it('is empty in a log with one segment', () => {
    expect(range(log({ count: 1 }))).toMatchObject({ firstUncleanableOffset: 0, isDue: false });
  });

  it('covers only whole segments below the last stable offset', () => {
    expect(range(log(), 25).firstUncleanableOffset).toBe(20);
    expect(range(log(), 30).firstUncleanableOffset).toBe(30);
  });

  it('excludes segments with records newer than min.compaction.lag.ms', () => {
    expect(range(log({ config: config({ minCompactionLagMs: 3000 }) })).firstUncleanableOffset).toBe(30);
    expect(range(log({ config: config({ minCompactionLagMs: 3001 }) })).firstUncleanableOffset).toBe(20);
  });

  it('is due once min.cleanable.dirty.ratio is exceeded', () => {
    const clean = (checkpoint: number) => range(log({ cleaning: { checkpoint } }));
    expect(clean(20)).toMatchObject({ dirtyRatio: 0.5, isDue: false });
    expect(clean(10)).toMatchObject({ dirtyRatio: 0.75, isDue: true });
    expect(clean(40)).toMatchObject({ cleanableBytes: 0, isDue: false });
  });

  it('is due once max.compaction.lag.ms has passed, however small it is', () => {
    const late = (maxCompactionLagMs: number) =>
      range(log({ config: config({ maxCompactionLagMs }), cleaning: { checkpoint: 30 } }));
    expect(late(2500)).toMatchObject({ dirtyRatio: 0.25, overdueMs: 0, isDue: false });
    expect(late(2400)).toMatchObject({ overdueMs: 100, isDue: true });
  });

  it('resets an invalid checkpoint with a warning', () => {
    const behind = range(log({ cleaning: { checkpoint: 51 } }));
    expect(behind).toMatchObject({ firstDirtyOffset: 0, warning: expect.stringContaining('larger than the log end') });
    const before = range(log({ logStartOffset: 20, cleaning: { checkpoint: 10 } }));
    expect(before).toMatchObject({ firstDirtyOffset: 20, warning: expect.stringContaining('is invalid') });
  });

  it('silently starts at the log start offset if the policy also includes delete', () => {
    const policy = config({ cleanupPolicy: { compact: true, delete: true } });
    const found = range(log({ config: policy, logStartOffset: 20, cleaning: { checkpoint: 10 } }));
    expect(found).toMatchObject({ firstDirtyOffset: 20, warning: null });
  });
});
