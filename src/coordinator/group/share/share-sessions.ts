/** Removes share group members that leave or whose session expires. */

import { metadataHash } from '../consumer/metadata-hash.ts';
import type { GroupContext, GroupResult } from '../group-context.ts';
import type { GroupRecord } from '../group-records.ts';
import { timeoutsOf } from '../group-timeouts.ts';
import { MemberTimers } from '../member-timers.ts';
import { ShareGroup, topicsOfAll } from './share-group.ts';

export class ShareSessions {
  readonly #context: GroupContext;
  readonly #timers: MemberTimers<ShareGroup>;

  constructor(context: GroupContext) {
    this.#context = context;
    this.#timers = new MemberTimers(context, {
      type: 'share',
      Class: ShareGroup,
      remove: (group, memberId) => this.remove(group, memberId),
    });
  }

  /** Starts or extends the member's session. */
  keepAlive(group: ShareGroup, memberId: string): void {
    const { config, image } = this.#context;
    const { sessionTimeoutMs } = timeoutsOf(image(), group, config.share);
    this.#timers.startSession(group.groupId, memberId, sessionTimeoutMs);
  }

  /** Starts the sessions of members that were loaded from the log. */
  onLoaded(): void {
    for (const group of this.#context.groups.committed()) {
      if (!(group instanceof ShareGroup)) continue;
      for (const memberId of group.latest.members.keys()) this.keepAlive(group, memberId);
    }
  }

  /** Returns the records that remove the member, and ends its session once they are in the log. */
  remove({ groupId, latest }: ShareGroup, memberId: string): Pick<GroupResult, 'records' | 'onWritten'> {
    const members = new Map(latest.members);
    members.delete(memberId);
    const epoch = latest.epoch + 1;
    const hash = metadataHash(this.#context.image(), topicsOfAll(members.values()));
    const records: GroupRecord[] = [
      { kind: 'share-assignment', groupId, memberId, value: null },
      { kind: 'share-target', groupId, memberId, value: null },
      { kind: 'share-member', groupId, memberId, value: null },
      { kind: 'share-epoch', groupId, value: { epoch, metadataHash: hash } },
    ];
    if (members.size === 0) {
      const value = { assignmentEpoch: epoch, assignmentTimestamp: 0 };
      records.push({ kind: 'share-target-epoch', groupId, value });
    }
    return {
      records,
      onWritten: () => this.#timers.cancel('session', groupId, memberId),
    };
  }
}
