import { describe, expect, it } from 'vitest';
import { Histogram } from '../../src/base/histogram.ts';

const QUANTILES = [0.5, 0.99];
const MINUTE = 60_000;

describe('a histogram of durations', () => {
  it('reports quantiles within 7% at any magnitude', () => {
    for (const scale of [1, 10, 1000, 50_000, 1_000_000]) {
      const histogram = new Histogram();
      for (let i = 1; i <= 1000; i++) histogram.record(i * scale);
      const [median, high] = histogram.quantiles(QUANTILES, 0) as [number, number];
      expect(Math.abs((median * 1000) / (500 * scale) - 1)).toBeLessThan(0.07);
      expect(Math.abs((high * 1000) / (990 * scale) - 1)).toBeLessThan(0.07);
    }
  });

  it('counts everything, and sums it in microseconds', () => {
    const histogram = new Histogram();
    for (const micros of [0, 7, 8, 15, 16, 100]) histogram.record(micros);
    expect([histogram.count, histogram.sumMicros]).toEqual([6, 146]);
  });

  it('clamps values outside its range', () => {
    const histogram = new Histogram();
    histogram.record(-5);
    histogram.record(2 ** 40);
    const [low, high] = histogram.quantiles([0.5, 1], 0) as [number, number];
    expect(low).toBe(0);
    expect(high).toBeGreaterThan(1_000_000);
  });

  it('has no quantiles while nothing was recorded', () => {
    expect(new Histogram().quantiles(QUANTILES, 0)).toEqual([]);
  });

  it('covers the last five minutes, regardless of how often it is read', () => {
    const histogram = new Histogram();
    const median = (atMs: number) => histogram.quantiles([0.5], atMs)[0];
    for (let i = 0; i < 100; i++) histogram.record(1_000_000);
    for (let atMs = 0; atMs < 5 * MINUTE; atMs += 7000) {
      median(atMs);
      expect(median(atMs)).toBeGreaterThan(900);
    }
    histogram.record(1000);
    for (let atMs = 5 * MINUTE; atMs < 6 * MINUTE; atMs += 15_000) median(atMs);
    expect(median(6 * MINUTE)).toBeLessThan(1.1);
    for (let atMs = 6 * MINUTE; atMs < 12 * MINUTE; atMs += 15_000) median(atMs);
    expect(median(12 * MINUTE)).toBeUndefined();
    expect(histogram.count).toBe(101);
  });
});
