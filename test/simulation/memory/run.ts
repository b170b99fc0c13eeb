/**
 * Runs seeds of both scenarios of the memory budget: `node run.ts FIRST LAST`. With only FIRST, it prints that seed's traces.
 * KTS_TEST_SCENARIO selects `overload` or `mistakes`.
 */
import process from 'node:process';
import { runSeeds } from '../../support/sim/run-seeds.ts';
import { runMistakesSeed } from './mistakes-scenario.ts';
import { runMemorySeed } from './scenario.ts';

const scenario = process.env['KTS_TEST_SCENARIO'];
if (scenario !== 'mistakes') await runSeeds(runMemorySeed);
if (scenario !== 'overload') await runSeeds(runMistakesSeed);
