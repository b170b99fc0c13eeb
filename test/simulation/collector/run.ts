/** Runs seeds of the collector's simulation: `node run.ts FIRST LAST`. With only FIRST, it prints that seed's trace. */
import { runSeeds } from '../../support/sim/run-seeds.ts';
import { runCollectorSeed } from './scenario.ts';

await runSeeds(runCollectorSeed);
