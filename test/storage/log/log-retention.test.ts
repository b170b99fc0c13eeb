import { describe, expect, it } from 'vitest';
import type { LogConfig } from '../../../src/storage/log/log-config.ts';
import { planRetention } from '../../../src/storage/log/log-retention.ts';
import { logConfig } from '../support.ts';

/** Returns how many of the local segments at 10, 20 and 30 are deleted. The first two are 1,000 ms old. */
function deletedCount(logStartOffset: number, limits: Partial<LogConfig>): number {
  const config = logConfig({ isTiered: true, remoteCopyDisabled: true, retentionMs: -1, ...limits });
  const segments = [0, 0, 1_000].map((largestTimestampMs, i) => ({
    baseOffset: 10 * (i + 1),
    size: 100,
    lastModifiedMs: 0,
    largestTimestampMs,
  }));
  const offsets = { logStartOffset, logEndOffset: 40, highWatermark: 40, offloadedEnd: 10 };
  return planRetention({ name: 't-0', config, segments, sizeInBytes: 300, ...offsets }, 1_000).count;
}

describe('a tiered log whose copying is disabled', () => {
  it('keeps expired local segments until the remote records before them have expired', () => {
    expect([9, 10].map((start) => deletedCount(start, { retentionMs: 500 }))).toEqual([0, 2]);
  });

  it('deletes local segments that exceed the size limit on their own', () => {
    expect(deletedCount(0, { retentionBytes: 200 })).toBe(1);
  });
});
