/** Searches seeds for a planted bug, in a range so large that the result does not depend on any single seed. */
import process from 'node:process';
import { expect } from 'vitest';

/** A search stops at its first hit, so only a bug that is no longer found pays for the whole range. */
const SEEDS = 600;
export const SEARCH_TIMEOUT_MS = 1_800_000;

/** To measure hit rates, set KTS_TEST_HITS to the number of hits after which each search stops and prints its rate. */
const HITS = Number(process.env['KTS_TEST_HITS'] ?? 1);

/** Expects a seed whose failure matches `says`. Other failures do not count: the product may notice the bug first. */
export async function expectFound(says: RegExp, failureOf: (seed: string) => Promise<string | null>): Promise<void> {
  let hits = 0;
  let seed = 0;
  while (hits < HITS && seed < SEEDS) {
    const failure = await failureOf(String(++seed));
    if (failure !== null && says.test(failure)) hits++;
  }
  if (HITS > 1) console.log(`${hits} of ${seed} seeds: ${expect.getState().currentTestName}`);
  expect(hits, `none of ${SEEDS} seeds failed with ${says}`).toBeGreaterThan(0);
}
