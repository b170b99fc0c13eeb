/**
 * Measures tiered storage: beside Apache Kafka with Aiven's plugin on a directory, on S3 with added latency, and with
 * many remote segments. The full size needs 30 GB of disk.
 * Run: node bench/tiered.ts [--only directory,s3,segments] [--megabytes 5120] [--segments 100000]
 */
import process from 'node:process';
import { parseArgs } from 'node:util';
import type { Figures } from './harness/results.ts';
import { measureManySegments } from './tiered/many-segments.ts';
import { measureDirectory, measureS3 } from './tiered/stores.ts';

const { values } = parseArgs({
  options: {
    only: { type: 'string' },
    megabytes: { type: 'string' },
    segments: { type: 'string' },
  },
});
const megabytes = Number(values.megabytes ?? 5_120);

/** `segments` comes last, because ext4 creates files slowly for minutes after its files are deleted. */
const LOADS: Readonly<Record<string, () => Promise<Figures>>> = {
  directory: () => measureDirectory(megabytes),
  s3: () => measureS3(Math.min(megabytes, 1_024)),
  segments: () => measureManySegments(Number(values.segments ?? 100_000)),
};

for (const signal of ['SIGINT', 'SIGTERM'] as const) process.once(signal, () => process.exit(130));
for (const name of values.only?.split(',') ?? Object.keys(LOADS)) {
  const load = LOADS[name];
  if (load === undefined) throw new Error(`there is no load '${name}'`);
  const figures = await load();
  console.table(figures);
}
