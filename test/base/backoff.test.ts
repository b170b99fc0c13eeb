import { describe, expect, it } from 'vitest';
import { backoffMs, jittered } from '../../src/base/backoff.ts';

const BACKOFF = { firstMs: 20, maxMs: 200 };

describe('retry backoff', () => {
  it('doubles with each consecutive failure, up to the maximum', () => {
    expect([0, 1, 2, 3, 4, 5].map((failures) => backoffMs(BACKOFF, failures))).toEqual([20, 40, 80, 160, 200, 200]);
  });

  it('stays finite after any number of failures', () => {
    expect(backoffMs(BACKOFF, 5_000)).toBe(200);
    expect(backoffMs({ firstMs: 0, maxMs: 200 }, 5_000)).toBe(0);
  });

  it('never exceeds a maximum that is below the initial delay', () => {
    expect(backoffMs({ firstMs: 20, maxMs: 5 }, 0)).toBe(5);
  });

  it('is jittered by up to 20% in either direction', () => {
    expect(jittered(100, { int: () => 0 })).toBeCloseTo(80);
    expect(jittered(100, { int: (limit) => limit - 1 })).toBeCloseTo(120);
  });
});
