/** Runs every seed that has ever failed, in the same way as `npm run simulate`. */
import { afterAll, expect, it } from 'vitest';
import { FAILED_SEEDS } from './failed-seeds.ts';
import { commandOf } from './scenarios.ts';
import { SEED_TIMEOUT_MS, SeedRunner } from './seed-runner.ts';

const runner = new SeedRunner();
afterAll(() => runner[Symbol.asyncDispose]());

for (const run of FAILED_SEEDS)
  it(`${run.scenario} seed ${run.seed}, which found that ${run.found}`, { timeout: 2 * SEED_TIMEOUT_MS }, async () => {
    expect((await runner.run(run)).failure, commandOf(run)).toBeNull();
  });
