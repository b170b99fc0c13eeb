import { expect, it } from 'vitest';
import { MAX_WARM_UPS, warmUp } from '../../bench/harness/warm-up.ts';

it.each([
  ['repeats the load until the CPU time stops falling', [13, 9, 5, 3.4, 3, 2.95, 2.9, 2.9], 7, true],
  ['continues after a single slow run', [13, 14, 5, 5, 5], 5, true],
  ['needs three runs for a broker that is already warm', [2, 2.1, 2, 2], 3, true],
  ['stops at a failed run', [13, null, 5], 2, true],
  ['reports a broker that never settles', Array.from({ length: 20 }, (_, run) => 2 ** -run), MAX_WARM_UPS, false],
])('%s', async (_, cpuSeconds, runs, isWarm) => {
  let last = 0;
  const result = await warmUp(async (count) => {
    last = count;
    return cpuSeconds[count - 1] ?? null;
  });
  expect([last, result]).toEqual([runs, isWarm]);
});
