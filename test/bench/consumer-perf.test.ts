/** Parsing the output of consumer-perf-test. */
import { expect, it } from 'vitest';
import { parseConsumerPerf } from '../../bench/harness/consumer-perf.ts';

const LINE =
  '2026-01-05 10:00:00:000, 2026-01-05 10:00:02:000, 97.6, 48.8, 100000, 50000.0, 400, 1600, 61.0, 62500.0\n';

it('returns the fetch rate from the last line', () => {
  expect(parseConsumerPerf(`a warning\n${LINE}`, 100_000)).toBe(61);
});

it.each([LINE, LINE.replace('100000', 'none'), ''])('rejects output without all records: %j', (stdout) => {
  expect(() => parseConsumerPerf(stdout, 100_001)).toThrow('did not read 100001 records');
});
