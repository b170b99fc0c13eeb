/** The comparison of a chaos run, its verdict and its schedule. */
import { expect, it } from 'vitest';
import { CHAOS_FAULTS, type ChaosOptions } from '../../../../src/addons/testing/api/chaos-types.ts';
import { Ledger } from '../../../../src/addons/testing/chaos/ledger.ts';
import { buildReport } from '../../../../src/addons/testing/chaos/report.ts';
import { adaptSchedule, planSchedule } from '../../../../src/addons/testing/chaos/schedule.ts';

const FAULT = { atMs: 0, fault: 'crash', isApplied: true, text: 'crashed' } as const;

/** The input has five records of `key-0`, of which the last is aborted. The group has committed the first three. */
function scene(given: Partial<ChaosOptions> = {}) {
  const options = { input: 'in', output: 'out', ...given };
  const ledger = new Ledger(1, options);
  const entries = Array.from({ length: 65 }, (_, n) => ledger.add(0, n % 16 > 0 || n === 64)).filter(
    ({ key }) => key === 'key-0',
  );
  const write = (n: number, { topic = 'out', partition = 0, text = 'for', key = '' } = {}) => {
    const value = Buffer.from(`${text} ${entries[n]?.id.toUpperCase()}`);
    ledger.observe({ topic, partition, offset: n, key: key ? Buffer.from(key) : null, value, headers: [] }, 0);
  };
  const commit = (topic: string, offset: number, group = 'app') =>
    ledger.commits.add(group, { topic, partition: 0, offset });
  for (const n of [0, 1, 2, 3]) write(n, { topic: 'in' });
  commit('in', 3);
  const traffic = { isTransactional: false, weakAcks: undefined };
  const report = (isApplied = true, isComplete = true) =>
    buildReport(
      {
        options,
        ledger,
        traffic,
        timeline: [{ ...FAULT, isApplied }],
        lost: ledger.withFate('skipped'),
        exits: [],
        problems: [],
        isComplete,
      },
      1,
    );
  return { ledger, write, commit, report, fates: () => entries.slice(0, 4).map((entry) => ledger.fateOf(entry)) };
}

function problemsOf(outputs: readonly number[], options: Partial<ChaosOptions> = {}) {
  const { ledger, write, report } = scene(options);
  for (const n of outputs) write(n);
  ledger.order.finish();
  return report().problems;
}

it('finds each kind of problem', () => {
  expect(problemsOf([0, 1, 2, 3])).toEqual([]);
  expect(problemsOf([0, 2, 3])).toEqual(['1 record was lost']);
  expect(problemsOf([0, 1, 3, 2])).toEqual(['1 record was reordered']);
  expect(problemsOf([0, 2, 1, 3])).toEqual(['1 record was reordered']);
  expect(problemsOf([0, 2, 1, 3], { unordered: true })).toEqual([]);
  expect(problemsOf([0, 1, 2, 3, 4])).toEqual(['1 record was read from aborted transactions']);
});

it('counts a repeated range as duplicates and not as reordering', () => {
  expect(problemsOf([0, 1, 2, 1, 2, 3])).toEqual([]);
  expect(problemsOf([0, 1, 2, 1, 2, 3], { guarantee: 'exactly-once' })).toEqual(['2 records were duplicated']);
});

it('allows a replay that restores the order after a failed send', () => {
  expect(problemsOf([0, 2, 1, 2, 3])).toEqual([]);
  expect(problemsOf([0, 2, 1, 3, 1, 2, 3])).toEqual(['1 record was reordered']);
});

it.each([
  ['no key', () => '', 2],
  ['one key', () => 'key-0', 2],
  ['new keys', String, 0],
])('checks the partitions of an output with %s', (_, keyOf, count) => {
  const { write, report } = scene();
  for (const n of [0, 1, 2, 3]) write(n, { partition: n % 2, key: keyOf(n) });
  expect(report()).toMatchObject({ passed: count === 0, scattered: { count } });
  expect(report().checked.includes('partitioning')).toBe(count > 0);
});

it('follows a record through retry and dead-letter topics, but not into an audit log', () => {
  const { ledger, write, commit, fates } = scene();
  for (const n of [0, 1, 2, 3]) write(n, { topic: 'audit' });
  write(0);
  ledger.calibrate();
  ledger.readTopics.add('retry');
  for (const n of [1, 2]) write(n, { topic: 'retry' });
  expect(fates()).toEqual(['written', 'retrying', 'retrying', 'unprocessed']);
  write(1, { topic: 'failures' });
  commit('retry', 3);
  expect(fates()).toEqual(['written', 'deadLettered', 'skipped', 'unprocessed']);
});

it('expects all outputs of a record, and does not take a duplicate for the missing one', () => {
  const { ledger, write, report } = scene();
  for (const text of ['invoice', 'receipt']) write(0, { text });
  ledger.calibrate();
  for (const text of ['invoice', 'invoice']) write(1, { text });
  for (const text of ['invoice', 'receipt']) write(2, { text });
  const second = { count: 1, examples: [{ offset: 1 }] };
  expect(report()).toMatchObject({ lost: second, duplicated: second });
});

it('takes the lowest commit of two groups, unless a restart has replaced them', () => {
  const { ledger, commit, fates } = scene();
  commit('in', 1, 'other');
  expect(fates()[1]).toBe('unprocessed');
  ledger.commits.noteRestart();
  commit('in', 4, 'random');
  expect(fates()[3]).toBe('skipped');
});

it('neither passes nor fails a run without a fault', () => {
  const { write, report } = scene();
  for (const n of [0, 1, 2, 3]) write(n);
  expect(report(false)).toMatchObject({ passed: false, verdict: 'not-shown', faultsMet: [] });
});

it('does not claim to have checked for losses if the run has ended early', () => {
  const { write, report } = scene();
  for (const n of [0, 1, 2]) write(n);
  expect(report().checked).toContain('no-loss');
  expect(report(true, false).text).toContain('Not checked: no-loss (the run ended early)');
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

it('adapts only the default schedule to the producer', () => {
  const steps = planSchedule(7, 1, ['fail-produce', 'produce-error', 'freeze', 'cut-network'], true);
  const safe = { weakAcks: undefined, isIdempotent: true, isTransactional: true };
  const unsafe = { weakAcks: 1, isIdempotent: false, isTransactional: false };
  const names = (...args: Parameters<typeof adaptSchedule>) =>
    adaptSchedule(...args)
      .map(({ fault }) => fault)
      .join(' ');
  expect(names(steps, { guarantee: 'exactly-once' }, safe)).toBe('fail-produce freeze produce-error cut-network');
  expect(names(steps, {}, unsafe)).toBe(`cut-network fail-produce ${'produce-error '.repeat(4)}freeze`);
  expect(adaptSchedule(steps, { faults: CHAOS_FAULTS }, unsafe)).toEqual(steps);
});
