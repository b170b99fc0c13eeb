/** The comparison of a chaos run, its verdict and its schedule. */
import { expect, it } from 'vitest';
import { CHAOS_FAULTS, type ChaosOptions } from '../../../src/testing/api/chaos-types.ts';
import { Ledger } from '../../../src/testing/chaos/ledger.ts';
import { buildReport } from '../../../src/testing/chaos/report.ts';
import { planSchedule } from '../../../src/testing/chaos/schedule.ts';

const FAULT = { atMs: 0, fault: 'crash', isApplied: true, text: 'crashed' } as const;

/** The input has four records of one key, and then an aborted one. The group has committed the first three. */
function problemsOf(outputs: readonly (number | string)[], options: Partial<ChaosOptions> = {}, isApplied = true) {
  const ledger = new Ledger(1);
  const ids = [0, 1, 2, 3, 4].map((offset) => {
    const { id, written } = ledger.add('key', 0, offset === 4);
    written({ partition: 0, offset });
    return id;
  });
  for (const output of outputs) {
    const value = Buffer.from(typeof output === 'string' ? output : `for ${ids[output]?.toUpperCase()}`);
    ledger.addOutput({ partition: 0, key: null, value, headers: [] });
  }
  return buildReport(
    { input: 'in', output: 'out', ...options },
    1,
    ledger.findings(() => 3),
    [{ ...FAULT, isApplied }],
    null,
  ).problems;
}

it('finds each kind of problem', () => {
  expect(problemsOf([0, 1, 2, 3])).toEqual([]);
  expect(problemsOf([0, 2, 3])).toEqual(['1 record was lost']);
  expect(problemsOf([0, 1, 2])).toEqual([expect.stringContaining('1 record was neither written nor committed')]);
  expect(problemsOf([0, 2, 1, 3])).toEqual(['1 record was reordered']);
  expect(problemsOf([0, 2, 1, 3], { unordered: true })).toEqual([]);
  expect(problemsOf([0, 1, 2, 3, 4])).toEqual(['1 record was read from aborted transactions']);
});

it('counts a repeated range as duplicates and not as reordering', () => {
  expect(problemsOf([0, 1, 2, 1, 2, 3])).toEqual([]);
  expect(problemsOf([0, 1, 2, 1, 2, 3], { guarantee: 'exactly-once' })).toEqual(['2 records were duplicated']);
});

it('does not pass a run that has checked nothing', () => {
  expect(problemsOf(['a', 'kts2x00000001'])).toEqual([expect.stringContaining("no record in 'out' contains the id")]);
  expect(problemsOf([0, 1, 2, 3], {}, false)).toEqual(['no fault could be applied, so nothing was tested']);
});

it('derives the schedule from the seed alone, with every fault in each round', () => {
  const schedule = planSchedule(7, 2, CHAOS_FAULTS);
  expect(planSchedule(7, 2, CHAOS_FAULTS.toReversed())).toEqual(schedule);
  expect(planSchedule(8, 2, CHAOS_FAULTS)).not.toEqual(schedule);
  expect(
    schedule
      .slice(CHAOS_FAULTS.length)
      .map(({ fault }) => fault)
      .sort(),
  ).toEqual(CHAOS_FAULTS.toSorted());
});
