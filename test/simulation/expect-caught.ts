/** Tests that each of the simulation's checkers finds the bug that was planted for it. */
import { describe, test } from 'vitest';
import type { Canary } from './planted-bug.ts';
import { simulate } from './scenario.ts';
import { expectFound, SEARCH_TIMEOUT_MS } from './seed-search.ts';

export function expectCaught(canaries: readonly Canary[]): void {
  describe('planted bugs', () => {
    test.each(canaries.map((canary) => [canary.name, canary] as const))(
      '%s is caught',
      { timeout: SEARCH_TIMEOUT_MS },
      (_name, { shape, transactions, groups = [], tiered = false, force, says, plant }) =>
        expectFound(says, async (seed) => {
          const undos = [...(force?.() ?? []), plant()];
          const { failure } = await simulate(seed, {
            shape,
            transactions: groups.length === 0 ? transactions : false,
            groups,
            tiered: tiered && 'only',
            slowWrites: false,
            slowCpu: false,
          }).finally(() => {
            for (const undo of undos) undo();
          });
          return failure;
        }),
    );
  });
}
