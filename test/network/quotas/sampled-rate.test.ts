import { describe, expect, it } from 'vitest';
import { SampledRate } from '../../../src/network/quotas/sampled-rate.ts';
import { TokenBucket } from '../../../src/network/quotas/token-bucket.ts';

const WINDOWS = { samples: 11, windowMs: 1000 };

describe('SampledRate', () => {
  it('treats a new client as previously idle', () => {
    const rate = new SampledRate(WINDOWS);
    rate.record(500, 5000);
    expect(rate.perSecond(5000)).toBe(50);
    expect(rate.perSecond(5500)).toBeCloseTo(500 / 10.5);
    expect(rate.perSecond(15_999)).toBeCloseTo(500 / 10.999);
  });

  it('forgets a sample once its last record is older than all windows', () => {
    const rate = new SampledRate(WINDOWS);
    rate.record(500, 5000);
    rate.record(500, 5900);
    expect(rate.isFresh(1, 16_899)).toBe(false);
    expect(rate.perSecond(16_900)).toBe(0);
    expect(rate.isFresh(1, 16_900)).toBe(true);
  });

  it('undoes a recording', () => {
    const rate = new SampledRate(WINDOWS);
    rate.record(100, 1);
    rate.record(900, 1);
    rate.record(-900, 1);
    expect(rate.perSecond(1)).toBe(10);
  });

  it('returns the wait that brings the rate within the limit', () => {
    const rate = new SampledRate(WINDOWS);
    rate.record(1000, 0);
    expect(rate.excessMs(100, 0)).toBe(0);
    rate.record(100, 0);
    expect(rate.excessMs(100, 0)).toBe(1000);
  });
});

describe('TokenBucket', () => {
  it('is full at first, may be overdrawn once, and fills at the rate of the quota', () => {
    const bucket = new TokenBucket({ samples: 10, windowMs: 1000 });
    expect(bucket.tokens(5, 77)).toBe(50);
    bucket.take(60, 5, 77);
    expect(bucket.excessMs(5, 77)).toBe(2000);
    expect(bucket.excessMs(5, 1077)).toBe(1000);
    expect(bucket.tokens(5, 3077)).toBe(5);
    expect(bucket.isFresh(5, 12_076)).toBe(false);
    expect(bucket.isFresh(5, 12_077)).toBe(true);
  });
});
