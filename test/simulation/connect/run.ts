/** Runs seeds of Connect's simulation: `node run.ts FIRST LAST`. With only FIRST, it prints that seed's trace. */
import { runSeeds } from '../../support/sim/run-seeds.ts';
import { runConnectSeed } from './scenario.ts';

await runSeeds(runConnectSeed);
