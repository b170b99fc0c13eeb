/** The real clock and randomness. */
import { openSync, readSync } from 'node:fs';
import { tryOr } from '../../base/try-or.ts';
import { cryptoModule } from '../modules/builtin-modules.ts';
import type { Clock, Random } from '../runtime.ts';

/** `uptime` is slower than `performance.now`, but loading that costs as much as this many calls lose. */
let uptimeCallsLeft = 10_000;
/** Taken from its module, because fake timers replace the global `performance` with one that stands still. */
let realPerformance: { now(): number } | undefined;
let performanceOriginMs = 0;

function monotonicMs(): number {
  if (realPerformance !== undefined) return performanceOriginMs + realPerformance.now();
  if (--uptimeCallsLeft > 0) return process.uptime() * 1000;
  realPerformance = process.getBuiltinModule('node:perf_hooks').performance;
  // In this order, the change of clocks can only make the time step forward.
  const sinceOriginMs = realPerformance.now();
  const nowMs = process.uptime() * 1000;
  performanceOriginMs = nowMs - sinceOriginMs;
  return nowMs;
}

/** The wall clock follows `Date`, so that a test that sets the system time also sets record timestamps. */
export const nodeClock: Clock = { nowMs: () => Date.now(), monotonicMs };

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
