/** Runs seeds of the memory budget's simulation: `node run.ts FIRST LAST`. With only FIRST, it prints that seed's trace. */
import { runSeeds } from '../../support/sim/run-seeds.ts';
import { runMemorySeed } from './scenario.ts';

await runSeeds(runMemorySeed);
