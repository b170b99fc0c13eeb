/** Limits the memory that V8 leaves to garbage, for a long-running command whose live data is small. */
import process from 'node:process';
import v8 from 'node:v8';

/**
 * By default the old generation grows to four times its live data before it is collected. The young generation is left
 * alone, because a small one costs a mirror a third more CPU time.
 */
export function keepHeapSmall(): void {
  if (process.versions['bun'] === undefined && process.versions['deno'] === undefined)
    v8.setFlagsFromString('--heap-growing-percent=30');
}
