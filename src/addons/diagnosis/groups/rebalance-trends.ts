/**
 * The rebalances of one group across snapshots. A rolling deployment replaces each member once, whereas a fault recurs:
 * the new members leave again, or the group rebalances although its members stay the same.
 */
import type { GroupDelay } from '../../../admin/groups/group-delays.ts';
import { isRebalancing } from '../../../admin/groups/partition-lag.ts';
import { mayHaveMembers } from '../../../protocol/group-state.ts';
import { NEVER } from './position-trends.ts';

/** Rebalances are counted over this many grace periods. */
export const REBALANCE_PERIODS = 5;
/**
 * A member is new for this many grace periods, which by default is twice `max.poll.interval.ms`, and for as long as the
 * rebalances continue.
 */
const NEW_MEMBER_PERIODS = 10;
/** With cooperative assignment, one change of the members takes two rebalances. */
const MAX_FOLLOW_UPS = 1;

export interface RebalanceTrend {
  /** The times at which recent rebalances were first seen. */
  readonly startsAtMs: readonly number[];
  /** The first of the rebalances that have followed each other without a long pause. */
  readonly seriesSinceMs: number;
  /** When the rebalance in progress was first seen. */
  readonly sinceMs: number | undefined;
  /** When each member was first seen to be new. Undefined until the members are known. */
  readonly joinedAtMs: ReadonlyMap<number, number> | undefined;
  /** Whether the members differ from those of the previous snapshot. */
  readonly haveMembersChanged: boolean;
  /** The number of members when one last left, or when they were first known. */
  readonly fewestMembers: number | undefined;
  /** The number of rebalances since the members last changed. */
  readonly followUps: number;
  /** When the group last did something that a deployment does not explain. */
  readonly recurredAtMs: number;
}

export function rebalanceTrend(
  group: GroupDelay,
  before: RebalanceTrend | undefined,
  { atMs, graceMs }: { readonly atMs: number; readonly graceMs: number },
): RebalanceTrend {
  const ids = mayHaveMembers(group) ? group.members?.idHashes : [];
  const known = before?.joinedAtMs;
  const isSame = ids === undefined || (ids.length === known?.size && ids.every((id) => known.has(id)));
  const joinedAtMs = isSame
    ? known
    : new Map(ids.map((id) => [id, known === undefined ? NEVER : (known.get(id) ?? atMs)]));
  const haveMembersChanged = !isSame && known !== undefined;
  // A rebalance usually ends between two samples, and then shows only in the members.
  const isReplaced = haveMembersChanged && known.size > 0 && ids.length > 0;
  const hasStarted = before?.sinceMs === undefined && (isRebalancing(group) || isReplaced);
  const followUps = haveMembersChanged ? 0 : (before?.followUps ?? 0) + Number(hasStarted);
  const recent = before?.startsAtMs.filter((ms) => atMs - ms <= REBALANCE_PERIODS * graceMs) ?? [];
  const seriesSinceMs = before !== undefined && recent.length > 0 ? before.seriesSinceMs : atMs;
  const newSinceMs = Math.min(seriesSinceMs, atMs - NEW_MEMBER_PERIODS * graceMs);
  const hasLostMember = haveMembersChanged && known.keys().some((id) => !joinedAtMs?.has(id));
  const hasRecurred = haveMembersChanged
    ? known.entries().some(([id, ms]) => ms >= newSinceMs && !joinedAtMs?.has(id))
    : hasStarted && followUps > MAX_FOLLOW_UPS;
  return {
    startsAtMs: hasStarted ? [...recent, atMs] : recent,
    seriesSinceMs,
    sinceMs: isRebalancing(group) ? (before?.sinceMs ?? atMs) : undefined,
    joinedAtMs,
    haveMembersChanged,
    fewestMembers: hasLostMember ? joinedAtMs?.size : (before?.fewestMembers ?? joinedAtMs?.size),
    followUps,
    recurredAtMs: hasRecurred ? atMs : (before?.recurredAtMs ?? NEVER),
  };
}
