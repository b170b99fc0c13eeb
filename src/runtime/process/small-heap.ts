/** Limits the memory that V8 leaves to garbage, for a long-running command whose live data is small. */
import process from 'node:process';
import { nodeTimers } from '../node/node-timers.ts';

/**
 * Once a flag has changed, V8 rejects all cached code, including that of Node's own modules. Node then overwrites the
 * compile cache, which also slows the next command. The flags therefore wait until the process has loaded its code.
 */
const FLAG_DELAY_MS = 300;

/**
 * By default the old generation grows to four times its live data before it is collected. The young generation is left
 * alone, because a small one costs a mirror a third more CPU time.
 */
export function keepHeapSmall(): void {
  setFlag('--heap-growing-percent=30');
}

/** Also keeps the young generation at its current size, for a process in which hardly any object survives. */
export function keepHeapMinimal(): void {
  keepHeapSmall();
  setFlag('--semi-space-growth-factor=1');
}

const pendingFlags: string[] = [];

/** Applies the pending limits now. A command calls it once it has loaded its code, before it allocates much. */
export function applyHeapLimits(): void {
  for (const flag of pendingFlags.splice(0)) process.getBuiltinModule('node:v8').setFlagsFromString(flag);
}

function setFlag(flag: string): void {
  if (process.versions['bun'] !== undefined || process.versions['deno'] !== undefined) return;
  pendingFlags.push(flag);
  nodeTimers.after(FLAG_DELAY_MS, applyHeapLimits, { unref: true });
}
