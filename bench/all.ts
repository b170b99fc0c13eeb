/**
 * Measures every table of the manual within an hour, and then writes the tables.
 * Run: npm run bench:all -- [--list] [--only NUMBER,...]
 */
import { spawnSync } from 'node:child_process';
import fs from 'node:fs';
import path from 'node:path';
import process from 'node:process';
import { parseArgs } from 'node:util';
import { RESULT_FILE } from './harness/pages.ts';

const ROOT = path.resolve(import.meta.dirname, '..');

const BENCHMARKS = [
  'run.ts --only start,beside-none,beside-slow-disk,beside-backlog',
  'run.ts --only cpu-produce,cpu-zstd,cpu-lz4,cpu-fetch,cpu-request,perf-1k,memory',
  'run.ts --only peak-memory --runs 1',
  'cluster.ts --only sustained',
  'library.ts --only produce-100,consume-100',
  'run.ts --only commands,short,queries --engine kts',
  'round-trips.ts --only tail,member,consume,produce --engine kts',
];

/** Reports whether the script has succeeded. */
function runScript(command: string): boolean {
  const args = `bench/${command}`.split(' ');
  return spawnSync(process.execPath, args, { cwd: ROOT, stdio: 'inherit' }).status === 0;
}

function main(): void {
  const { values } = parseArgs({ options: { list: { type: 'boolean' }, only: { type: 'string' } } });
  const wanted = values.only?.split(',');
  const chosen = BENCHMARKS.map((command, at) => ({ command, number: String(at + 1) })).filter(
    ({ number }) => wanted?.includes(number) ?? true,
  );
  if (values.list) {
    for (const { number, command } of chosen) console.log(`${number}: ${command}`);
    return;
  }
  // A load that fails must not leave the figure of an earlier run.
  if (wanted === undefined) fs.rmSync(path.join(ROOT, RESULT_FILE), { force: true });
  const failed: string[] = [];
  for (const { number, command } of chosen) {
    console.log(`\n== ${number}: ${command} (at ${Math.round(process.uptime())} s)`);
    if (!runScript(`${command} --record ${RESULT_FILE}`)) failed.push(number);
  }
  const isPublished = runScript('publish.ts');
  console.log(`\nThe benchmarks took ${Math.round(process.uptime() / 60)} minutes.`);
  if (failed.length > 0) console.error(`some benchmarks failed; repeat them with --only ${failed}`);
  if (failed.length > 0 || !isPublished) process.exitCode = 1;
}

main();
