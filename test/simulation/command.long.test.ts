import { afterEach, expect, it, vi } from 'vitest';
import { main } from './command.ts';
import { simulateDeployment } from './deployment/deployment.ts';

// Loading the simulations would load the whole engine.
vi.mock('./deployment/deployment.ts', () => ({ simulateDeployment: vi.fn() }));
vi.mock('./groups/workload.ts', () => ({}));
vi.mock('./scenario.ts', () => ({}));
vi.mock('./shapes.ts', () => ({ SHAPES: [] }));

afterEach(() => vi.restoreAllMocks());

it.each([
  [['--seconds', '3'], 3],
  [['--seconds', '3', '--runs', '2'], 2],
  [[], 1],
])('--deployment with %j runs %i seeds of one second each', async (args, expected) => {
  let runs = 0;
  vi.spyOn(console, 'log').mockImplementation(() => undefined);
  vi.spyOn(performance, 'now').mockImplementation(() => runs * 1_000);
  vi.mocked(simulateDeployment).mockImplementation(async (seed) => {
    if (++runs > 10) throw new Error('the simulation does not stop');
    return { seed, failure: null, counts: {} };
  });
  expect([await main(['--deployment', ...args]), runs]).toEqual([0, expected]);
});
