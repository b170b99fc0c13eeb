/**
 * The timers of consumer group members: the session, and the deadlines to revoke partitions, rejoin or sync. They are
 * keyed by id, because members are immutable values that records replace. A timer's callback looks the member up.
 */

import { getOrCreate } from '../../../base/maps.ts';
import { Deadline, type DeadlineQueue } from '../../deadlines.ts';

export type MemberTimer = 'session' | 'rebalance' | 'join' | 'sync';

export class MemberTimers {
  readonly #deadlines: DeadlineQueue;
  readonly #timers = new Map<string, Map<string, Deadline>>();

  constructor(deadlines: DeadlineQueue) {
    this.#deadlines = deadlines;
  }

  isRunning(timer: MemberTimer, groupId: string, memberId: string): boolean {
    return this.#timers.get(groupId)?.get(keyOf(timer, memberId))?.isRunning === true;
  }

  /** Starts or restarts the timer. */
  schedule(timer: MemberTimer, { groupId, memberId }: MemberKey, delayMs: number, run: () => void): void {
    const ofGroup = getOrCreate(this.#timers, groupId, () => new Map());
    const key = keyOf(timer, memberId);
    const deadline = getOrCreate(ofGroup, key, () => new Deadline(run));
    deadline.run = () => {
      this.cancel(timer, groupId, memberId);
      run();
    };
    this.#deadlines.schedule(deadline, delayMs);
  }

  cancel(timer: MemberTimer, groupId: string, memberId: string): void {
    const ofGroup = this.#timers.get(groupId);
    const key = keyOf(timer, memberId);
    const deadline = ofGroup?.get(key);
    if (ofGroup === undefined || deadline === undefined) return;
    this.#deadlines.cancel(deadline);
    ofGroup.delete(key);
    if (ofGroup.size === 0) this.#timers.delete(groupId);
  }

  cancelAll(groupId: string, memberId: string): void {
    for (const timer of ['session', 'rebalance', 'join', 'sync'] as const) this.cancel(timer, groupId, memberId);
  }
}

export interface MemberKey {
  readonly groupId: string;
  readonly memberId: string;
}

/** A member whose timer has expired. If an epoch is given, the member is fenced only if it is still in that epoch. */
export interface ExpiredMember extends MemberKey {
  readonly timer: MemberTimer;
  readonly reason: string;
  readonly epoch?: number;
}

/** Fencing is retried after this delay if the log rejected the records. */
export const FENCE_RETRY_MS = 5_000;

function keyOf(timer: MemberTimer, memberId: string): string {
  return `${timer} ${memberId}`;
}
