/**
 * The timers of consumer, share and streams group members: the session, and the deadlines to revoke partitions, rejoin
 * or sync. They are keyed by id, because members are immutable values that records replace. When a timer expires, its
 * member is looked up and fenced.
 */

import { getOrCreate } from '../../base/maps.ts';
import { Deadline } from '../deadlines.ts';
import type { Group, GroupType } from './group.ts';
import { type GroupContext, type GroupResult, NOTHING } from './group-context.ts';

export type MemberTimer = 'session' | 'rebalance' | 'join' | 'sync';

/** Fencing is retried after this delay if the log rejected the records. */
const FENCE_RETRY_MS = 5_000;

interface MemberKey {
  readonly groupId: string;
  readonly memberId: string;
}

/** A member whose timer has expired. If an epoch is given, the member is fenced only if it is still in that epoch. */
interface ExpiredMember extends MemberKey {
  readonly timer: MemberTimer;
  readonly reason: string;
  readonly epoch?: number;
}

interface TimedGroup extends Group {
  readonly latest: { readonly members: ReadonlyMap<string, { readonly epoch: number }> };
}

interface GroupKind<Kind> {
  readonly type: GroupType;
  readonly Class: new (groupId: string) => Kind;
  readonly remove: (group: Kind, memberId: string) => Pick<GroupResult, 'records' | 'onWritten'>;
}

export class MemberTimers<Kind extends TimedGroup> {
  readonly #context: GroupContext;
  readonly #kind: GroupKind<Kind>;
  readonly #timers = new Map<string, Map<string, Deadline>>();

  constructor(context: GroupContext, kind: GroupKind<Kind>) {
    this.#context = context;
    this.#kind = kind;
  }

  isRunning(timer: MemberTimer, groupId: string, memberId: string): boolean {
    return this.#timers.get(groupId)?.get(keyOf(timer, memberId))?.isRunning === true;
  }

  startSession(groupId: string, memberId: string, timeoutMs: number): void {
    this.fenceAfter(timeoutMs, { timer: 'session', groupId, memberId, reason: 'the member session expired.' });
  }

  startRevocation(groupId: string, memberId: string, epoch: number, timeoutMs: number): void {
    const reason = `it failed to transition from epoch ${epoch} within ${timeoutMs}ms.`;
    this.fenceAfter(timeoutMs, { timer: 'rebalance', groupId, memberId, epoch, reason });
  }

  /** Starts or restarts the timer. */
  fenceAfter(delayMs: number, late: ExpiredMember): void {
    const { timer, groupId, memberId } = late;
    const run = () => {
      this.cancel(timer, groupId, memberId);
      this.fenceAfter(FENCE_RETRY_MS, late);
      this.#context.submit(`${this.#kind.type}-group-fencing`, () => this.#fence(late));
    };
    const ofGroup = getOrCreate(this.#timers, groupId, () => new Map());
    const deadline = getOrCreate(ofGroup, keyOf(timer, memberId), () => new Deadline(run));
    deadline.run = run;
    this.#context.deadlines.schedule(deadline, delayMs);
  }

  #fence({ timer, groupId, memberId, reason, epoch }: ExpiredMember): GroupResult {
    const { type, Class, remove } = this.#kind;
    const group = this.#context.groups.get(groupId);
    const member = group instanceof Class ? group.latest.members.get(memberId) : undefined;
    if (!(group instanceof Class) || member === undefined || (epoch ?? member.epoch) !== member.epoch) {
      this.cancel(timer, groupId, memberId);
      return NOTHING;
    }
    const noun = type === 'streams' ? 'Streams member' : 'Member';
    this.#context.logger.info(`[GroupId ${groupId}] ${noun} ${memberId} fenced from the group because ${reason}`);
    return { ...NOTHING, replay: true, ...remove(group, memberId) };
  }

  cancel(timer: MemberTimer, groupId: string, memberId: string): void {
    const ofGroup = this.#timers.get(groupId);
    const key = keyOf(timer, memberId);
    const deadline = ofGroup?.get(key);
    if (ofGroup === undefined || deadline === undefined) return;
    this.#context.deadlines.cancel(deadline);
    ofGroup.delete(key);
    if (ofGroup.size === 0) this.#timers.delete(groupId);
  }

  cancelAll(groupId: string, memberId: string): void {
    for (const timer of ['session', 'rebalance', 'join', 'sync'] as const) this.cancel(timer, groupId, memberId);
  }
}

function keyOf(timer: MemberTimer, memberId: string): string {
  return `${timer} ${memberId}`;
}
