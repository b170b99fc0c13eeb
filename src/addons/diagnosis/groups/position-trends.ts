/** The history of a group's offset in a partition that has records after it, or whose log ends before it. */
import { exactValue } from '../../../admin/completeness/measured.ts';
import type { PartitionDelay } from '../../../admin/groups/group-delays.ts';

/** Consumers that have started this often at one offset are in a crash loop. */
const CRASH_LOOP_STARTS = 3;
export const NEVER: number = Number.NEGATIVE_INFINITY;

export interface Step {
  readonly atMs: number;
  /** The time since the previous snapshot. */
  readonly elapsedMs: number;
  /** The length of an outage that has just ended, or 0. */
  readonly outageMs: number;
  readonly graceMs: number;
}

/** What one snapshot shows. */
export interface Sighting {
  readonly delay: PartitionDelay;
  /** The committed offset, or else the start of the log. */
  readonly offset: number;
  readonly end: number;
  /** The hash of the ID of a member that holds the partition. */
  readonly owner: number | undefined;
}

export interface PositionTrend extends Sighting {
  /** When the offset was first seen, and how often the group has got its first member since then. */
  readonly sinceMs: number;
  readonly starts: number;
  /** How many members have held the partition, and left the group without committing another offset. */
  readonly failures: number;
  /** The member that last held the partition, while it is in the group. */
  readonly lastOwner: number | undefined;
  /** How long members have held the partition without committing another offset. */
  readonly stalledMs: number;
  /** When a member last held the partition. */
  readonly assignedAtMs: number;
  /** How many commits have ended one record before the end, since the group was last at the end or far from it. */
  readonly shortCommits: number;
  /** When the offset last changed. */
  readonly movedAtMs: number;
  /** When the partition's member last advanced in the backlog of any of its partitions. */
  readonly busyAtMs: number;
  /** The last snapshot before the log first grew while the group was at this offset. */
  readonly growingSinceMs: number | undefined;
  /** The end of the log at `atMs`, and `earlier` at least one grace period before that, or else at `sinceMs`. */
  readonly ends: { readonly earlier: number; readonly latest: number; readonly atMs: number };
  /** The age of the next record and the end of the log when the group last gained on the log, and the time of that. */
  readonly best: { readonly ageMs: number; readonly end: number; readonly atMs: number };
}

interface Members {
  readonly ids: ReadonlyMap<number, unknown> | undefined;
  /** Those that have just advanced in a backlog. Undefined stands for consumers that assign partitions themselves. */
  readonly busy: ReadonlySet<number | undefined>;
  readonly hasStarted: boolean;
}

export function positionTrend(
  now: Sighting,
  before: PositionTrend | undefined,
  { ids, busy, hasStarted }: Members,
  { atMs, elapsedMs, outageMs, graceMs }: Step,
): PositionTrend {
  const { delay, offset, end, owner } = now;
  const ageMs = exactValue(delay.behindMs) ?? 0;
  // A group that has passed the earlier end of the log keeps up, however old the timestamps of the records are.
  const hasGained = before === undefined || ageMs < before.best.ageMs || offset >= before.best.end;
  const hasMoved = before !== undefined && before.delay.committed !== delay.committed;
  // No group can commit during an outage, so only a stall that was reported before the outage continues.
  const isExcused = outageMs > 0 && (before?.stalledMs ?? 0) + elapsedMs < outageMs + graceMs;
  const same = hasMoved || isExcused ? undefined : before;
  const {
    sinceMs = atMs,
    assignedAtMs: heldAtMs = NEVER,
    lastOwner,
    ends = { earlier: end, latest: end, atMs },
  } = same ?? {};
  const hasFailed = lastOwner !== undefined && ids?.has(lastOwner) === false;
  const starts = same === undefined ? 0 : same.starts + Number(hasStarted);
  const assignedAtMs = owner === undefined ? heldAtMs : atMs;
  const isLooping = starts >= CRASH_LOOP_STARTS && atMs - assignedAtMs < graceMs;
  // A rebalance does not interrupt a stall.
  const heldMs = owner !== undefined && atMs - heldAtMs <= Math.max(elapsedMs, graceMs) ? atMs - heldAtMs : 0;
  return {
    delay,
    offset,
    end,
    owner,
    sinceMs,
    starts,
    failures: (same?.failures ?? 0) + Number(hasFailed),
    lastOwner: owner ?? (hasFailed ? undefined : lastOwner),
    stalledMs: isLooping ? atMs - sinceMs : (same?.stalledMs ?? 0) + heldMs,
    assignedAtMs,
    shortCommits: end - offset > 2 ? 0 : (before?.shortCommits ?? 0) + Number(hasMoved && end - offset === 1),
    movedAtMs: hasMoved ? atMs : (before?.movedAtMs ?? NEVER),
    busyAtMs: busy.has(owner) ? atMs : (before?.busyAtMs ?? NEVER),
    growingSinceMs: same?.growingSinceMs ?? (end > (same?.end ?? end) ? atMs - elapsedMs : undefined),
    ends: atMs - ends.atMs >= graceMs ? { earlier: ends.latest, latest: end, atMs } : ends,
    best: hasGained ? { ageMs, end, atMs } : before.best,
  };
}
