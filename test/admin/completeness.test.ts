/** Arithmetic on quantities that may be unknown, and the text of gaps. */
import { expect, it } from 'vitest';
import { rateOf } from '../../src/admin/cluster/cluster-sampler.ts';
import { causeOfCode, type Gap } from '../../src/admin/completeness/gap.ts';
import { summarizeGaps } from '../../src/admin/completeness/gap-summary.ts';
import { exact, type Measured, maxOf, rankOf, sumOf, unknown } from '../../src/admin/completeness/measured.ts';
import { ErrorCode } from '../../src/protocol/error-codes.ts';

const offline = (partition: number): Gap => ({ what: 'records', reason: 'no-leader', topic: 'orders', partition });
const gaps = [offline(1)];

it('adds unknown terms to a lower bound, and never to zero', () => {
  expect(sumOf([])).toEqual(exact(0));
  expect(sumOf([exact(2), exact(3)])).toEqual(exact(5));
  expect(sumOf([exact(2), unknown(gaps)])).toEqual({ state: 'partial', atLeast: 2, gaps });
  expect(sumOf([exact(0), unknown(gaps)])).toEqual(unknown(gaps));
  expect(maxOf([exact(2), sumOf([exact(7), unknown(gaps)])])).toEqual({ state: 'partial', atLeast: 7, gaps });
});

it('has an upper bound only if every term has one', () => {
  const bounded: Measured = { state: 'unknown', atMost: 10, gaps };
  expect(sumOf([exact(2), bounded])).toMatchObject({ atLeast: 2, atMost: 12 });
  expect(sumOf([exact(2), bounded, unknown(gaps)])).not.toHaveProperty('atMost');
});

it('sorts an unknown quantity between 0 and 1', () => {
  const sorted = [exact(1), unknown(gaps), exact(0)].sort((a, b) => rankOf(a) - rankOf(b));
  expect(sorted).toEqual([exact(0), unknown(gaps), exact(1)]);
});

it('computes a rate only from the partitions that both samples have measured', () => {
  expect(rateOf([[30, 10]], 2)).toEqual(exact(10));
  expect(
    rateOf(
      [
        [30, 10],
        [offline(1), 500],
      ],
      2,
    ),
  ).toMatchObject({ state: 'partial', atLeast: 10 });
  expect(
    rateOf(
      [
        [10, 10],
        [500, offline(1)],
      ],
      2,
    ).state,
  ).toBe('unknown');
});

it('describes any number of gaps in one line for each reason', () => {
  const many = Array.from({ length: 5_000 }, (_, i) => offline(4_999 - i));
  const failed: Gap = { what: 'size', broker: 2, ...causeOfCode(ErrorCode.UNKNOWN_SERVER_ERROR) };
  const [first, second] = summarizeGaps([...many, offline(0), failed]);
  expect(first).toMatchObject({ count: 5_000, places: { length: 10 } });
  expect(first?.message).toMatch(/^records of orders-0, .*orders-9 and 4,990 more were not read: .* no leader$/);
  expect(second?.message).toBe('the log sizes of broker 2 are unknown: the broker returned UNKNOWN_SERVER_ERROR');
});
