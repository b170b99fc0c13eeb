/**
 * Removes streams members that leave, whose session expires, or that fail to revoke tasks in time. Their tasks are
 * reassigned in the group's next epoch.
 */

import type { GroupContext, GroupResult } from '../group-context.ts';
import type { GroupRecord } from '../group-records.ts';
import { timeoutsOf } from '../group-timeouts.ts';
import { MemberTimers } from '../member-timers.ts';
import { StreamsGroup } from './streams-group.ts';
import { MemberState, type StreamsMember } from './streams-member.ts';
import { removal } from './streams-members.ts';

export class StreamsSessions {
  readonly #context: GroupContext;
  readonly #timers: MemberTimers<StreamsGroup>;

  constructor(context: GroupContext) {
    this.#context = context;
    this.#timers = new MemberTimers(context, {
      type: 'streams',
      Class: StreamsGroup,
      remove: (group, memberId) => this.remove(group, memberId),
    });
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
    const { config, image } = this.#context;
    const { sessionTimeoutMs } = timeoutsOf(image(), group, config.streams);
    this.#timers.startSession(group.groupId, memberId, sessionTimeoutMs);
  }

  /** The member must revoke its tasks within its rebalance timeout. */
  awaitRevocation(groupId: string, { memberId, epoch, state, metadata }: StreamsMember): void {
    if (state !== MemberState.UNREVOKED_TASKS) {
      this.#timers.cancel('rebalance', groupId, memberId);
      return;
    }
    this.#timers.startRevocation(groupId, memberId, epoch, metadata.rebalanceTimeoutMs);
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
}
