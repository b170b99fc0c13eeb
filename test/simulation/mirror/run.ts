/** Runs seeds of the mirror's simulation: `node run.ts FIRST LAST`. With only FIRST, it prints that seed's trace. */
import { runSeeds } from '../../support/sim/run-seeds.ts';
import { runMirrorSeed } from './scenario.ts';

await runSeeds(runMirrorSeed);
