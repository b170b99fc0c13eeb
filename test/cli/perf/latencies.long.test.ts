import { describe, expect, it } from 'vitest';
import { Latencies } from '../../../src/cli/perf/latencies.ts';

describe('Latencies', () => {
  it('computes exact percentiles, regardless of order and magnitude', () => {
    const latencies = new Latencies();
    for (let i = 1000; i > 0; i--) latencies.add(i);
    expect(latencies.quantiles([0.5, 0.95, 0.99, 0.999])).toEqual([500, 950, 990, 999]);
    expect({ average: latencies.averageMs, max: latencies.maxMs }).toEqual({ average: 500.5, max: 1000 });
  });

  it('returns zeros when empty, and caps the percentiles at one hour', () => {
    const latencies = new Latencies();
    expect(latencies.quantiles([0.5, 1])).toEqual([0, 0]);
    latencies.add(86_400_000);
    expect(latencies.maxMs).toBe(86_400_000);
    expect(latencies.quantiles([0.5])).toEqual([3_600_000]);
  });
});
