/** The real clock and randomness. */
import { openSync, readSync } from 'node:fs';
import { tryOr } from '../../base/try-or.ts';
import { cryptoModule } from '../modules/builtin-modules.ts';
import type { Clock, Random } from '../runtime.ts';

/** Set by the build for short commands. */
declare const __KTS_QUICK__: boolean | undefined;

/** Taken from its module, because fake timers replace the global `performance` with one that stands still. */
let realPerformance: { now(): number } | undefined;

/** The wall clock follows `Date`, so that a test that sets the system time also sets record timestamps. */
export const nodeClock: Clock = {
  nowMs: () => Date.now(),
  monotonicMs: () => {
    // A call of `uptime` is slower, but loading perf_hooks would add several percent to a short command.
    if (typeof __KTS_QUICK__ !== 'undefined') return process.uptime() * 1000;
    realPerformance ??= process.getBuiltinModule('node:perf_hooks').performance;
    return realPerformance.now();
  },
};

/** Null if there is no random device (Windows), in which case crypto is loaded instead. */
let device: number | null | undefined;

/** Returns random bytes without loading crypto, which would add 5 ms to start-up. */
function randomBytes(size: number): Uint8Array {
  const bytes = new Uint8Array(size);
  if (device === undefined) device = openDevice();
  if (device === null) return cryptoModule().randomFillSync(bytes);
  let at = 0;
  while (at < size) at += readSync(device, bytes, at, size - at, null);
  return bytes;
}

function openDevice(): number | null {
  // On Windows this is an ordinary path, at which any user could create a file.
  if (process.platform === 'win32') return null;
  return tryOr(() => openSync('/dev/urandom', 'r'), null);
}

/** Uses rejection sampling, so that every value is equally likely. */
function randomInt(limit: number): number {
  const range = 2 ** 48;
  const usable = range - (range % limit);
  for (;;) {
    const bytes = randomBytes(6);
    let value = 0;
    for (const byte of bytes) value = value * 256 + byte;
    if (value < usable) return value % limit;
  }
}

export const nodeRandom: Random = { bytes: randomBytes, int: randomInt };
