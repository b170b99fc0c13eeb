import { describe, expect, it } from 'vitest';
import { RecentRate } from '../../src/base/recent-rate.ts';

describe('a recent rate', () => {
  it('is measured from the start during the first minute', () => {
    const rate = new RecentRate(1000);
    expect(rate.perSecond(5, 1000)).toBeNull();
    expect(rate.perSecond(40, 21_000)).toBe(2);
  });

  it('keeps counting after the total has restarted', () => {
    const rate = new RecentRate(0);
    rate.perSecond(500, 10_000);
    expect(rate.perSecond(20, 20_000)).toBe((500 + 20) / 20);
  });

  it('ignores growth older than a minute, however rarely it is read', () => {
    const rate = new RecentRate(0);
    for (let seconds = 15; seconds <= 120; seconds += 15) rate.perSecond(seconds * 10, seconds * 1000);
    expect(rate.perSecond(1200, 135_000)).toBe((1200 - 600) / 75);
    expect(rate.perSecond(1200, 400_000)).toBe(0);
  });
});
