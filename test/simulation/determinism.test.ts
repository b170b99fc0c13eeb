/** A seed always produces the same run. Otherwise no failure could be debugged. */
import { expect, test } from 'vitest';
import { simulate } from './scenario.ts';

/** Enough for two runs on a heavily loaded machine. */
const TIMEOUT_MS = 120_000;

test.each(['1', '2', '3'])('seed %s runs the same twice', { timeout: TIMEOUT_MS }, async (seed) => {
  const once = await simulate(seed);
  const again = await simulate(seed);
  expect(again).toEqual(once);
  expect(once.events).toBeGreaterThan(1_000);
});

test('different seeds produce different runs', { timeout: TIMEOUT_MS }, async () => {
  expect((await simulate('1')).hash).not.toBe((await simulate('2')).hash);
});

test('tracing does not change a run', { timeout: TIMEOUT_MS }, async () => {
  const lines: string[] = [];
  const traced = await simulate('3', { trace: (line) => lines.push(line) });
  expect(traced.hash).toBe((await simulate('3')).hash);
  expect(lines.length).toBeGreaterThan(traced.events);
});
