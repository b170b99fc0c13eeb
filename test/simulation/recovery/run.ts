/** Runs seeds of the recovery simulation: `node run.ts FIRST LAST`. With only FIRST, it prints that seed's trace. */
import { runSeeds } from '../../support/sim/run-seeds.ts';
import { runRecoverySeed } from './scenario.ts';

await runSeeds(runRecoverySeed);
