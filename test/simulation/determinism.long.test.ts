/** A seed always produces the same run. Otherwise the command that is printed for a failure could not repeat it. */
import { afterAll, expect, test } from 'vitest';
import { type Run, SCENARIO_NAMES } from './scenarios.ts';
import { SEED_TIMEOUT_MS, SeedRunner } from './seed-runner.ts';

const RUNS: Omit<Run, 'seed'>[] = [
  ...SCENARIO_NAMES.map((scenario) => ({ scenario })),
  { scenario: 'cluster', options: { slowWrites: true, slowCpu: true, tiered: true } },
];

const usedRunner = new SeedRunner();
afterAll(() => usedRunner[Symbol.asyncDispose]());

test.each(RUNS)(
  'neither a trace nor earlier seeds change a run of %j',
  { timeout: 3 * SEED_TIMEOUT_MS },
  async (run) => {
    const earlier = await usedRunner.run({ ...run, seed: 2 });
    const untraced = await usedRunner.run({ ...run, seed: 1 });
    expect([earlier.failure, untraced.failure]).toEqual([null, null]);
    expect(untraced.hash).not.toBe(earlier.hash);

    await using newRunner = new SeedRunner();
    let lines = 0;
    expect(await newRunner.run({ ...run, seed: 1 }, () => lines++)).toEqual(untraced);
    expect(lines).toBeGreaterThan(100);
  },
);
