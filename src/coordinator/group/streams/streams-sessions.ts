/**
 * Removes streams members that leave, whose session expires, or that fail to revoke tasks in time. Their tasks are
 * reassigned in the group's next epoch.
 */
import { type ExpiredMember, FENCE_RETRY_MS, MemberTimers } from '../consumer/member-timers.ts';
import { type GroupContext, type GroupResult, NOTHING } from '../group-context.ts';
import type { GroupRecord } from '../group-records.ts';
import { timeoutsOf } from '../group-timeouts.ts';
import { StreamsGroup } from './streams-group.ts';
import { MemberState, type StreamsMember } from './streams-member.ts';
import { removal } from './streams-members.ts';

export class StreamsSessions {
  readonly #context: GroupContext;
  readonly #timers: MemberTimers;

  constructor(context: GroupContext) {
    this.#context = context;
    this.#timers = new MemberTimers(context.deadlines);
  }

  /** Returns the records that remove the member, and stops its timers once they are in the log. */
  remove({ groupId, latest }: StreamsGroup, memberId: string): Pick<GroupResult, 'records' | 'onWritten'> {
    const epoch = latest.metadata.epoch + 1;
    const records: GroupRecord[] = [
      ...removal(groupId, memberId),
      { kind: 'streams-epoch', groupId, value: { ...latest.metadata, epoch } },
    ];
    if (latest.members.size === 1) {
      const value = { assignmentEpoch: epoch, assignmentTimestamp: 0 };
      records.push({ kind: 'streams-target-epoch', groupId, value });
    }
    return { records, onWritten: () => this.#timers.cancelAll(groupId, memberId) };
  }

  /** Starts or extends the member's session. */
  keepAlive(group: StreamsGroup, memberId: string): void {
    const { groupId } = group;
    const { config, image } = this.#context;
    const { sessionTimeoutMs } = timeoutsOf(image(), group, config.streams);
    this.#timers.schedule('session', { groupId, memberId }, sessionTimeoutMs, () =>
      this.#submit({ timer: 'session', groupId, memberId, reason: 'the member session expired.' }),
    );
  }

  /** The member must revoke its tasks within its rebalance timeout. */
  awaitRevocation(groupId: string, { memberId, epoch, state, metadata }: StreamsMember): void {
    if (state !== MemberState.UNREVOKED_TASKS) {
      this.#timers.cancel('rebalance', groupId, memberId);
      return;
    }
    const { rebalanceTimeoutMs } = metadata;
    const reason = `it failed to transition from epoch ${epoch} within ${rebalanceTimeoutMs}ms.`;
    this.#timers.schedule('rebalance', { groupId, memberId }, rebalanceTimeoutMs, () =>
      this.#submit({ timer: 'rebalance', groupId, memberId, epoch, reason }),
    );
  }

  /** Starts the timers of members that were loaded from the log. */
  onLoaded(): void {
    for (const group of this.#context.groups.committed()) {
      if (!(group instanceof StreamsGroup)) continue;
      for (const member of group.latest.members.values()) {
        this.keepAlive(group, member.memberId);
        this.awaitRevocation(group.groupId, member);
      }
    }
  }

  #submit(late: ExpiredMember): void {
    this.#timers.schedule(late.timer, late, FENCE_RETRY_MS, () => this.#submit(late));
    this.#context.submit('streams-group-fencing', () => this.#fence(late));
  }

  #fence({ timer, groupId, memberId, reason, epoch }: ExpiredMember): GroupResult {
    const group = this.#context.groups.get(groupId);
    const member = group instanceof StreamsGroup ? group.latest.members.get(memberId) : undefined;
    if (!(group instanceof StreamsGroup) || member === undefined || (epoch ?? member.epoch) !== member.epoch) {
      this.#timers.cancel(timer, groupId, memberId);
      return NOTHING;
    }
    this.#context.logger.info(
      `[GroupId ${groupId}] Streams member ${memberId} fenced from the group because ${reason}`,
    );
    return { ...NOTHING, replay: true, ...this.remove(group, memberId) };
  }
}
