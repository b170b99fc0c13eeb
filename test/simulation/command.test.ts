import { afterEach, expect, it, vi } from 'vitest';
import { main } from './command.ts';
import { type Run, SCENARIO_NAMES } from './scenarios.ts';

afterEach(() => vi.restoreAllMocks());

/** A seed of the cluster takes 30 seconds, and any other takes 10. Seed 6 fails. */
async function simulate(...args: string[]) {
  let nowMs = 0;
  const runs: Run[] = [];
  const lines: string[] = [];
  for (const method of ['log', 'error'] as const)
    vi.spyOn(console, method).mockImplementation((line) => lines.push(line));
  vi.spyOn(performance, 'now').mockImplementation(() => nowMs);
  const run = async (next: Run) => {
    runs.push(next);
    nowMs += next.scenario === 'cluster' ? 30_000 : 10_000;
    return { failure: next.seed === 6 ? 'a record is lost' : null, hash: '' };
  };
  return { exitCode: await main(args, { run }), runs, output: lines.join('\n') };
}

it('runs one new seed of every scenario by default', async () => {
  const [first, second] = [await simulate(), await simulate()];
  expect(first.runs.map(({ scenario }) => scenario)).toEqual(SCENARIO_NAMES);
  expect(second.runs).not.toEqual(first.runs);
});

it('gives each scenario the same time', async () => {
  const { exitCode, output } = await simulate('cluster', 'worker', '--minutes', '2', '--seed', '10');
  expect(exitCode).toBe(0);
  expect(output).toMatch(/cluster +2 +0 +60\nworker +6 +0 +60$/);
});

it('continues after a failure, and prints the command that repeats it', async () => {
  const options = '{"features":{"batchSize":3}}';
  const { exitCode, output, runs } = await simulate('worker', '--seed', '5', '--runs', '3', '--options', options);
  expect(exitCode).toBe(1);
  expect(output).toContain(
    `worker seed 6 FAILED: a record is lost\n  npm run simulate -- worker --seed 6 --options '${options}' --trace`,
  );
  expect(output).toMatch(/failed-seeds\.ts.*worker +3 +1 +30$/s);
  expect((await simulate('worker', '--seed', '6', '--options', options, '--trace')).runs).toEqual([runs[1]]);
});

it.each([
  [['workers'], "unknown scenario 'workers'"],
  [['--seed', '1e3'], "invalid number '1e3' for --seed"],
  [['--minutes', 'ten'], "invalid number 'ten' for --minutes"],
  [['state', '--options', '{"shape":"one"}'], "the scenario state has no option 'shape'; it has topics"],
])('rejects %j', async (args, message) => {
  expect(await simulate(...args)).toEqual({ exitCode: 2, runs: [], output: expect.stringContaining(message) });
});
