/**
 * Removes members that leave, whose session expires, or that fail to revoke partitions in time. Their partitions are
 * reassigned in the group's next epoch.
 */
import type { GroupContext, GroupResult } from '../group-context.ts';
import type { GroupRecord } from '../group-records.ts';
import { timeoutsOf } from '../group-timeouts.ts';
import { MemberTimers } from '../member-timers.ts';
import { ConsumerGroup } from './consumer-group.ts';
import { type ConsumerMember, MemberState, usesClassicProtocol } from './consumer-member.ts';
import { removal } from './members.ts';
import { downgraded, mayDowngrade, type NextGeneration } from './migration.ts';
import { hashOfTopics, type Members } from './subscriptions.ts';

export class Fencing {
  readonly #context: GroupContext;
  readonly timers: MemberTimers<ConsumerGroup>;

  readonly #onDowngraded: (groupId: string, mustRebalance: boolean) => void;

  /** `onDowngraded` is called for each group that is downgraded to classic. */
  constructor(context: GroupContext, onDowngraded: (groupId: string, mustRebalance: boolean) => void) {
    this.#context = context;
    this.#onDowngraded = onDowngraded;
    this.timers = new MemberTimers(context, {
      type: 'consumer',
      Class: ConsumerGroup,
      remove: (group, memberId) => this.remove(group, [group.latest.members.get(memberId) as ConsumerMember]),
    });
  }

  /** Returns the records that remove the members, and stops their timers once the records are in the log. */
  remove(group: ConsumerGroup, removed: readonly ConsumerMember[]): Pick<GroupResult, 'records' | 'onWritten'> {
    const { groupId, latest } = group;
    const members = new Map(latest.members);
    for (const { memberId } of removed) members.delete(memberId);
    if (mayDowngrade(this.#context, group, members)) return this.downgrade(group, members);
    const records = removed.flatMap(({ memberId }) => removal(groupId, memberId));
    records.push(...unusedRegexes(group, removed, members));
    const epoch = latest.epoch + 1;
    const metadataHash = hashOfTopics(this.#context.image(), group, members);
    records.push({ kind: 'consumer-epoch', groupId, value: { epoch, metadataHash } });
    this.#context.logger.info(
      `[GroupId ${groupId}] Bumped group epoch to ${epoch} with metadata hash ${metadataHash}.`,
    );
    if (members.size === 0) {
      const value = { assignmentEpoch: epoch, assignmentTimestamp: 0 };
      records.push({ kind: 'consumer-target-epoch', groupId, value });
    }
    return { records, onWritten: () => this.#stopTimers(groupId, removed) };
  }

  #stopTimers(groupId: string, members: Iterable<ConsumerMember>): void {
    for (const { memberId } of members) this.timers.cancelAll(groupId, memberId);
  }

  /** Converts the remaining members into a classic group. */
  downgrade(
    group: ConsumerGroup,
    left: Members,
    { generationId, mustRebalance }: NextGeneration = { generationId: group.latest.epoch, mustRebalance: true },
  ): Pick<GroupResult, 'records' | 'onWritten'> {
    const { groupId } = group;
    const members = [...group.latest.members.values()];
    const { records, classic } = downgraded(this.#context, group, left, generationId);
    const onWritten = (lastOffset: number) => {
      this.#stopTimers(groupId, members);
      this.#context.groups.put(groupId, classic, lastOffset);
      this.#onDowngraded(groupId, mustRebalance);
    };
    return { records, onWritten };
  }

  /** A classic-protocol member must join or sync within its rebalance timeout. */
  awaitRequest(timer: 'join' | 'sync', groupId: string, { memberId, subscription }: ConsumerMember): void {
    if (timer === 'join' && this.timers.isRunning(timer, groupId, memberId)) return;
    const reason = `the classic member failed to ${timer} within the rebalance timeout.`;
    this.timers.fenceAfter(subscription.rebalanceTimeoutMs, { timer, groupId, memberId, reason });
  }

  /** Starts or extends the member's session. */
  keepAlive(groupId: string, { memberId, subscription }: ConsumerMember): void {
    const own = subscription.classicMemberMetadata?.sessionTimeoutMs;
    this.timers.startSession(groupId, memberId, own ?? this.#sessionTimeoutMs(groupId));
  }

  /** Returns the group's session timeout. Classic-protocol members supply their own. */
  #sessionTimeoutMs(groupId: string): number {
    const { config, image } = this.#context;
    return timeoutsOf(image(), { groupId, type: 'consumer' }, config.consumer).sessionTimeoutMs;
  }

  /** The member must revoke its partitions within its rebalance timeout. */
  awaitRevocation(groupId: string, member: ConsumerMember): void {
    const { memberId, epoch, subscription, state } = member;
    if (usesClassicProtocol(member)) return;
    if (state !== MemberState.UNREVOKED_PARTITIONS) {
      this.timers.cancel('rebalance', groupId, memberId);
      return;
    }
    this.timers.startRevocation(groupId, memberId, epoch, subscription.rebalanceTimeoutMs);
  }

  /** Starts the timers of members that were loaded from the log. */
  onLoaded(): void {
    for (const group of this.#context.groups.committed()) {
      if (!(group instanceof ConsumerGroup)) continue;
      for (const member of group.latest.members.values()) {
        // As in Kafka, all members get the same time to find this coordinator.
        this.timers.startSession(group.groupId, member.memberId, this.#sessionTimeoutMs(group.groupId));
        if (member.epoch > 0) this.awaitRevocation(group.groupId, member);
      }
    }
  }
}

/** Returns tombstones for the regexes that only the removed members used. */
function unusedRegexes(
  { groupId }: ConsumerGroup,
  removed: readonly ConsumerMember[],
  members: ReadonlyMap<string, ConsumerMember>,
): GroupRecord[] {
  const used = new Set(Array.from(members.values(), ({ subscription }) => subscription.subscribedTopicRegex));
  const unused = new Set(
    removed.map(({ subscription }) => subscription.subscribedTopicRegex).filter((regex) => !!regex),
  );
  return [...unused.difference(used)].map((regularExpression) => {
    return { kind: 'consumer-regex', groupId, regularExpression: regularExpression as string, value: null };
  });
}
