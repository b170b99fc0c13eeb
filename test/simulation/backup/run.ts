/** Runs seeds of the backups' simulation: `node run.ts FIRST LAST`. With only FIRST, it prints that seed's trace. */
import { runSeeds } from '../../support/sim/run-seeds.ts';
import { runBackupSeed } from './scenario.ts';

await runSeeds(runBackupSeed);
