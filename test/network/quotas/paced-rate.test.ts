import { describe, expect, it } from 'vitest';
import { PacedRate } from '../../../src/network/quotas/paced-rate.ts';

const WINDOWS = { samples: 11, windowMs: 1000 };
const LIMIT = 1000;

describe('a client', () => {
  it('may burst ten seconds of quota, and then waits until the quota catches up', () => {
    const rate = new PacedRate(WINDOWS, 0);
    expect(rate.use(10_000, LIMIT, 0)).toBe(0);
    expect(rate.excessMs(1, LIMIT, 0)).toBe(10_000);
    expect(rate.use(100, LIMIT, 0)).toBe(10_100);
    expect(rate.excessMs(1, LIMIT, 10_070)).toBe(30);
    expect(rate.excessMs(1, LIMIT, 10_095)).toBe(0);
    expect(rate.use(50, LIMIT, 10_100)).toBe(50);
  });

  it('can use up to ten seconds of unused quota', () => {
    const rate = new PacedRate(WINDOWS, 0);
    expect(rate.use(11_000, LIMIT, 0)).toBe(11_000);
    expect(rate.use(3000, LIMIT, 14_000)).toBe(0);
    expect(rate.use(30, LIMIT, 14_000)).toBe(30);
    expect(rate.use(10_000, LIMIT, 100_000)).toBe(0);
    expect(rate.use(30, LIMIT, 100_000)).toBe(30);
  });

  it('has short waits combined into one of at least 20 ms', () => {
    const rate = new PacedRate(WINDOWS, 0);
    expect(rate.use(11_000, LIMIT, 0)).toBe(11_000);
    const waits = Array.from({ length: 5 }, () => rate.use(7, LIMIT, 11_000));
    expect(waits).toEqual([0, 0, 21, 28, 35]);
  });

  // Timers fire late, some requests exceed one second of quota, and a client may send only occasional bursts.
  it.each([
    { size: 16, lateMs: 0 },
    { size: 16, lateMs: 5 },
    { size: 1000, lateMs: 1 },
    { size: 2500, lateMs: 20 },
  ])('that sends $size at a time, $lateMs ms late, gets exactly its quota after the tenth second', (load) => {
    const rate = new PacedRate(WINDOWS, 0);
    let [used, nowMs] = [0, 0];
    const seen: number[] = [];
    while (nowMs < 120_000) {
      used += load.size;
      const waitMs = rate.use(load.size, LIMIT, nowMs);
      nowMs += waitMs === 0 ? 0.1 : waitMs + load.lateMs;
      if (nowMs > 10_000) seen.push((used * 1000) / LIMIT / nowMs);
    }
    const most = load.size >= 1000 ? 1.25 : 1.01;
    expect(Math.max(...seen)).toBeLessThan(most);
    expect(seen.at(-1)).toBeGreaterThan(0.97);
    expect(seen.at(-1)).toBeLessThan(1.03);
  });
});
