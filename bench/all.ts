/**
 * Measures every table of the manual, one benchmark after the other, and then writes the tables.
 * Run: npm run bench:all -- [--list] [--only NUMBER,...]
 */
import { spawnSync } from 'node:child_process';
import fs from 'node:fs';
import path from 'node:path';
import process from 'node:process';
import { parseArgs } from 'node:util';
import { RESULT_FILE } from './harness/pages.ts';

const ROOT = path.resolve(import.meta.dirname, '..');

/** The loads that create many files come first, because ext4 creates files slowly after many deletions. */
const BENCHMARKS = [
  'run.ts --only start,perf-1k,memory',
  'run.ts --only partitions --engine kts --partitions 2000',
  'run.ts --only partitions --engine kts --partitions 20000',
  'run.ts --only beside-none,beside-slow-disk,beside-zstd,beside-backlog,beside-elsewhere,beside-backlog-8,beside-threads',
  'run.ts --only beside-admin,beside-partitions,beside-keyed,beside-keyed-lz4,beside-keyed-kcat',
  'run.ts --only perf-latency,consume-1k,keyed,drain',
  'run.ts --only cpu-produce,cpu-zstd,cpu-gzip,cpu-snappy,cpu-lz4,cpu-fetch,cpu-perf,cpu-request,cpu-paced,cpu-tls,cpu-threads',
  'run.ts --only peak-memory --runs 1',
  'run.ts --only client-state',
  'run.ts --only tls,tls-kcat,log-ins,kerberos',
  'run.ts --only old-consumer',
  'run.ts --only acls --engine kts --runs 15',
  'run.ts --only schema-registry,schema-codecs,decode,short,added-brokers --engine kts',
  'run.ts --only tail-source,queries,files --engine kts',
  'cluster.ts --only leader,tls,failover',
  'cluster.ts --only light,everyday',
  'cluster.ts --only idle --engine kts',
  'cluster.ts --only sustained',
  'codec.ts',
  'testing.ts',
  'library.ts',
  'worker.ts --runs 3',
  'state.ts --records 2000000 --limit 45',
  'mirror.ts',
  'tiered.ts',
  'connect.ts',
  'connect.ts --mysql --only capture,large',
  'dashboard.ts',
  'round-trips.ts',
  'large-cluster.ts',
  'top.ts',
  'tunnel.ts',
  'run.ts --only retention',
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
  // A load that fails must leave a gap in its table, and not the figure of an earlier version.
  if (wanted === undefined) fs.writeFileSync(path.join(ROOT, RESULT_FILE), '[]\n');
  const failed: string[] = [];
  for (const { number, command } of chosen) {
    console.log(`\n== ${number}: ${command} (at ${Math.round(process.uptime())} s)`);
    if (!runScript(`${command} --record ${RESULT_FILE}`)) failed.push(number);
  }
  const isPublished = runScript('publish.ts');
  if (failed.length > 0) console.error(`some benchmarks failed; repeat them with --only ${failed}`);
  if (failed.length > 0 || !isPublished) process.exitCode = 1;
}

main();
