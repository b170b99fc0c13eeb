/** How the results of Apache's tests are compared with the expected failures. These tests need no Java. */
import { describe, expect, it } from 'vitest';
import { CI_PART, CLASSES, select, simpleName } from './classes.ts';
import { EXPECTED_FAILURES } from './expected-failures.ts';
import { type ExpectedFailure, judge, summarize, type TestResult } from './verdict.ts';

const WHOLE_CLASS = { className: 'kafka.SomeTest' };
const PASSED: TestResult = { method: 'testA', invocation: 1, status: 'passed', message: '' };
const FAILED: TestResult = { ...PASSED, status: 'failed', message: 'needs a plugin' };

function listing(test: string, fields: Partial<ExpectedFailure> = {}): ExpectedFailure[] {
  return [{ kind: 'Java plugin', reason: 'A reason.', message: /plugin/, tests: { SomeTest: [test] }, ...fields }];
}

const outcomes = (results: readonly TestResult[], expected: readonly ExpectedFailure[]) =>
  judge(WHOLE_CLASS, results, expected).map(({ outcome }) => outcome);

describe('a run', () => {
  it('fails on a new failure', () => {
    expect(judge(WHOLE_CLASS, [FAILED], [])).toEqual([
      { outcome: 'failed', problem: 'SomeTest#testA[1]: needs a plugin' },
    ]);
  });

  it('fails on an unexpected pass', () => {
    expect(outcomes([PASSED], listing('testA'))).toEqual(['failed']);
  });

  it('fails if a listed test fails in another way', () => {
    expect(outcomes([{ ...FAILED, message: 'timed out' }], listing('testA'))).toEqual(['failed']);
  });

  it('accepts the failure of every invocation of a listed test, or of the listed invocation', () => {
    const results = [FAILED, { ...FAILED, invocation: 2 }];
    expect(outcomes(results, listing('testA'))).toEqual(['Java plugin', 'Java plugin']);
    expect(outcomes(results, listing('testA[2]'))).toEqual(['failed', 'Java plugin']);
  });

  it('ignores the entries of other classes', () => {
    expect(outcomes([FAILED], listing('testA', { tests: { OtherTest: ['testA'] } }))).toEqual(['failed']);
  });

  it('accepts both outcomes of an intermittent failure', () => {
    expect(outcomes([PASSED, FAILED], listing('testA', { isIntermittent: true }))).toEqual(['passed', 'Java plugin']);
  });

  it('fails if a listed test did not run, unless methods were selected', () => {
    expect(outcomes([PASSED], listing('testB'))).toEqual(['passed', 'failed']);
    expect(judge({ ...WHOLE_CLASS, methods: 'testA' }, [PASSED], listing('testB'))).toEqual([{ outcome: 'passed' }]);
  });

  it('fails if a class ran no test, or skipped one', () => {
    expect(outcomes([], [])).toEqual(['failed']);
    expect(outcomes([PASSED, { ...PASSED, status: 'skipped' }], [])).toEqual(['passed', 'failed']);
  });

  it('counts expected failures separately', () => {
    const others = (['passed', 'failed'] as const).map((status) => ({ ...PASSED, method: 'testB', status }));
    expect(summarize(judge(WHOLE_CLASS, [FAILED, ...others], listing('testA')))).toEqual([
      'expected failures (Java plugin): 1',
      '1 passed, 1 failed',
    ]);
  });
});

describe('the lists', () => {
  it('identify each class by its simple name', () => {
    expect(new Set(CLASSES.map(simpleName)).size).toBe(CLASSES.length);
  });

  it('name only classes of the suite', () => {
    const names = [...CI_PART, ...EXPECTED_FAILURES.flatMap(({ tests }) => Object.keys(tests))];
    expect(() => names.map(select)).not.toThrow();
    expect(() => select('UnreadTest')).toThrow("unknown class 'UnreadTest'");
  });
});
