/** Limits the memory that V8 leaves to garbage, for a long-running command whose live data is small. */
import process from 'node:process';
import v8 from 'node:v8';

/** By default the young generation grows to 64 MB, and the old one to four times its live data. */
const FLAGS = ['--semi-space-growth-factor=1', '--heap-growing-percent=50'];

export function keepHeapSmall(): void {
  if (process.versions['bun'] !== undefined || process.versions['deno'] !== undefined) return;
  for (const flag of FLAGS) v8.setFlagsFromString(flag);
}
