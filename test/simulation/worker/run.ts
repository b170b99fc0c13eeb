/** Runs seeds of the worker's simulation: `node run.ts FIRST LAST`. With only FIRST, it prints that seed's trace. */
import { runSeeds } from '../../support/sim/run-seeds.ts';
import { runWorkerSeed } from './scenario.ts';

await runSeeds(runWorkerSeed);
