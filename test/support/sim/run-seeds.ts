/** Runs a scenario's seeds from the command line: `FIRST LAST`. With only FIRST, it prints that seed's trace. */
import process from 'node:process';
import { outside } from './outside.ts';
import type { Trace } from './world.ts';

export async function runSeeds(run: (seed: string, options: { trace?: Trace }) => { failure: string | null }) {
  const [first = 1, last] = process.argv.slice(2).map(Number);
  for (let seed = first; seed <= (last ?? first); seed++) {
    await outside(() => {
      const { failure, ...counts } = run(String(seed), last === undefined ? { trace: console.log } : {});
      console.log(`seed ${seed}: ${failure ?? 'ok'} ${JSON.stringify(counts)}`);
      if (failure !== null) process.exitCode = 1;
    });
  }
}
