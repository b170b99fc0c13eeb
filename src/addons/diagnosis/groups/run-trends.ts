/** When the consumers of a group run, as far as snapshots show it. A run begins with a member or with a commit. */
import { NEVER, type Step } from './position-trends.ts';

export interface Run {
  /** When the group last had a member or committed another offset. */
  readonly activeAtMs: number;
  readonly advancedAtMs: number;
  /** The number of snapshots in which the run has advanced. */
  readonly advances: number;
  /** When the run was first seen to commit without being behind. */
  readonly caughtUpAtMs: number | undefined;
  /** The time between the previous run and this one. */
  readonly breakMs: number;
}

/** Returns the same object for as long as the group is inactive. */
export function runTrend(
  before: Run | undefined,
  {
    hasMembers,
    hadMembers,
    hasAdvanced,
    isBehind,
  }: Record<'hasMembers' | 'hadMembers' | 'hasAdvanced' | 'isBehind', boolean>,
  { atMs, elapsedMs, graceMs }: Step,
): Run {
  const run = before ?? {
    activeAtMs: NEVER,
    advancedAtMs: NEVER,
    advances: 0,
    caughtUpAtMs: undefined,
    breakMs: 0,
  };
  if (!hasMembers && !hasAdvanced) return run;
  const idleMs = atMs - run.activeAtMs;
  const isNew = before !== undefined && !hadMembers && (hasMembers || idleMs > graceMs + elapsedMs);
  return {
    activeAtMs: atMs,
    advancedAtMs: hasAdvanced ? atMs : run.advancedAtMs,
    advances: (isNew ? 0 : run.advances) + Number(hasAdvanced),
    caughtUpAtMs: (isNew ? undefined : run.caughtUpAtMs) ?? (hasAdvanced && !isBehind ? atMs : undefined),
    breakMs: isNew && Number.isFinite(idleMs) ? idleMs : run.breakMs,
  };
}
