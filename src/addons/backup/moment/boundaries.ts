/**
 * Finds where one transaction of a producer ends and the next begins. A coordinator writes all markers of a transaction
 * before the next one may start, so the parts of a transaction are adjacent in the order of epochs and marker times.
 * Each marker has the time of its partition's leader, so that order is only as reliable as the brokers' clocks.
 */
import { OFFSETS_TOPIC } from '../../../admin/topics/internal-topic.ts';
import { type Part, topicOfLog } from './events.ts';

/** The markers of one transaction are written in parallel, and the next transaction needs several round trips. */
const BURST_SHARE = 1 / 3;
const MAX_BURST_GAP_MS = 100;
/** A smaller gap may be the rounding of two timestamps. */
const MIN_GAP_MS = 2;
const CLOCK_SKEW_MS = 100;
/** Synchronized clocks differ by less. */
const TOLERATED_SKEW_MS = 20;

/** Whether the marker times contradict the fact that all of `earlier` were written before any of `later`. */
export function showsSkew(earlier: readonly Part[], later: readonly Part[]): boolean {
  const newestMs = earlier.reduce((newest, { atMs }) => Math.max(newest, atMs), 0);
  return later.some(({ atMs }) => atMs <= newestMs - TOLERATED_SKEW_MS);
}

export const inCommitOrder = (a: Part, b: Part): number => a.epoch - b.epoch || a.atMs - b.atMs || a.at - b.at;

/** Returns the markers that follow each other closely, by log, or undefined if a log repeats among them. */
function burstAt(parts: readonly Part[], index: number, step: number, gapMs: number): Map<string, Part> | undefined {
  const burst = new Map<string, Part>();
  for (let at = index; ; at += step) {
    const part = parts[at] as Part;
    const next = parts[at + step];
    if (burst.has(part.log)) return undefined;
    burst.set(part.log, part);
    if (next === undefined || Math.abs(next.atMs - part.atMs) > gapMs) return burst;
  }
}

/** Whether no transaction has parts both before and from `index`, whatever the clocks say. */
export function isProvenBoundary(parts: readonly Part[], index: number): boolean {
  const last = parts[index - 1];
  const next = parts[index];
  if (last === undefined || next === undefined || last.epoch !== next.epoch) return true;
  return !last.hasOwnEpoch && parts.every(({ log }) => log === last.log);
}

/**
 * In the first transaction protocol nothing in the logs identifies a transaction. The evidence for a boundary within an
 * epoch is then a pause between two bursts of markers that cannot be one transaction.
 */
export function isTimedBoundary(parts: readonly Part[], index: number): boolean {
  const last = parts[index - 1];
  const next = parts[index];
  if (last === undefined || next === undefined || last.hasOwnEpoch) return false;
  const gapMs = next.atMs - last.atMs;
  if (gapMs < MIN_GAP_MS) return false;
  if (last.log === next.log) return true;
  const isWrittenInPause = ({ writtenMs }: Part) => writtenMs > last.atMs + CLOCK_SKEW_MS && writtenMs <= next.atMs;
  if (isWrittenInPause(next)) return true;
  const burstGapMs = Math.min(gapMs * BURST_SHARE, MAX_BURST_GAP_MS);
  const before = burstAt(parts, index - 1, -1, burstGapMs);
  const after = burstAt(parts, index, 1, burstGapMs);
  if (after === undefined) return false;
  // A producer writes only after all markers of its previous transaction. Unlike its records, which may carry event
  // times, its offset commit always has the broker's time.
  const commits = [...after.values()].filter(({ log }) => topicOfLog(log) === OFFSETS_TOPIC);
  if (commits.some(isWrittenInPause)) return true;
  if (before === undefined) return false;
  const shared = [...after.keys()].filter((log) => before.has(log)).length;
  if (shared === before.size && shared === after.size) return true;
  // A marker that is older than the offset commit of its burst is a delayed marker of the previous transaction.
  const isDelayed = commits.some(({ writtenMs }) => writtenMs > next.atMs);
  return shared > 0 && !isDelayed;
}
