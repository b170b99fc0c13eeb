import { expect, it } from 'vitest';
import { SeedRunner } from './seed-runner.ts';

/** Seed 1 passes, seed 2 throws, and seed 3 hangs. */
const SOURCE = `
  import { parentPort } from 'node:worker_threads';
  parentPort.on('message', ({ seed }) => {
    if (seed === 2) throw new Error('a broken checker');
    while (seed === 3);
    parentPort.postMessage({ failure: null, hash: 'abc' });
  });`;
const script = new URL(`data:text/javascript,${encodeURIComponent(SOURCE)}`);

it('reports an exception as a failure, and runs the next seed', async () => {
  await using runner = new SeedRunner({ script });
  expect((await runner.run({ scenario: 'worker', seed: 2 })).failure).toMatch(/^uncaught Error: a broken checker/);
  expect(await runner.run({ scenario: 'worker', seed: 1 })).toEqual({ failure: null, hash: 'abc' });
});

it('ends a seed that hangs', async () => {
  await using runner = new SeedRunner({ script, timeoutMs: 200 });
  expect((await runner.run({ scenario: 'worker', seed: 3 })).failure).toBe('the seed did not end within 0.2 s');
});
