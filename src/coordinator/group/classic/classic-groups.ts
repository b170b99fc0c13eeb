/** Replays the records of classic groups, and handles the loading and unloading of their partition. */
import { ErrorCode } from '../../../protocol/error-codes.ts';
import type { GroupContext } from '../group-context.ts';
import type { GroupMetadataRecord, GroupMetadataValue } from '../group-records.ts';
import { ClassicGroup } from './classic-group.ts';
import { ClassicMember, joinError, syncError } from './classic-member.ts';
import type { Rebalance } from './rebalance.ts';

export class ClassicGroups {
  readonly #context: GroupContext;
  readonly #rebalance: Rebalance;
  /** The offset of the last consumer group tombstone. A downgrade writes the classic group's record right after it. */
  #tombstoneOffset = Number.NEGATIVE_INFINITY;
  /** Replayed groups whose latest record was written by a downgrade. */
  readonly #downgraded = new WeakSet<ClassicGroup>();

  constructor(context: GroupContext, rebalance: Rebalance) {
    this.#context = context;
    this.#rebalance = rebalance;
  }

  /** Called when the last tombstone of a consumer group is replayed. */
  onConsumerGroupRemoved(offset: number): void {
    this.#tombstoneOffset = offset;
  }

  replay(offset: number, { group: groupId, value }: GroupMetadataRecord): void {
    const { groups } = this.#context;
    if (value !== null) {
      const loaded = loadGroup(groupId, value);
      const isDowngrade = offset === this.#tombstoneOffset + 1 || groups.get(groupId)?.type === 'consumer';
      if (isDowngrade && loaded.memberCount > 0) this.#downgraded.add(loaded);
      groups.put(groupId, loaded, offset);
      return;
    }
    const group = groups.classic(groupId);
    if (group === undefined) return;
    this.#rebalance.forget(group);
    groups.put(groupId, null, offset);
  }

  /**
   * Starts a session for every member that was loaded from the log. A group that has not rebalanced since its downgrade
   * does so now, because its record assigns the partitions of the departed members to nobody.
   */
  onLoaded(): void {
    const { config } = this.#context;
    for (const group of this.#context.groups.committed()) {
      if (!(group instanceof ClassicGroup)) continue;
      for (const member of group.members()) this.#rebalance.keepAlive(group, member);
      if (group.memberCount > config.maxSize) {
        const reason =
          `Freshly-loaded group ${group.groupId} (size ${group.memberCount}) is over capacity ${config.maxSize}. ` +
          'Rebalancing in order to give a chance for consumers to commit offsets';
        this.#context.submit('classic-group-rebalance', () => this.#rebalance.prepare(group, reason));
      } else if (this.#downgraded.has(group)) {
        const reason = `Freshly-loaded group ${group.groupId} has not rebalanced since its downgrade to classic.`;
        this.#context.submit('classic-group-rebalance', () => this.#rebalance.prepare(group, reason));
      }
    }
  }

  /**
   * Called when a consumer group has been downgraded to classic. If a rebalance is needed, members rejoin with all
   * their protocols.
   */
  onDowngraded(groupId: string, mustRebalance: boolean): void {
    const group = this.#context.groups.classic(groupId);
    if (group === undefined) return;
    for (const member of group.members()) this.#rebalance.keepAlive(group, member);
    if (!mustRebalance) return;
    const reason = `Downgrade group ${groupId} from consumer to classic for member leaving.`;
    this.#context.submit('classic-group-rebalance', () => this.#rebalance.prepare(group, reason));
  }

  /** Fails waiting requests, so that their members look for the new coordinator. */
  onUnloaded(): void {
    for (const group of this.#context.groups.all()) {
      if (!(group instanceof ClassicGroup)) continue;
      this.#rebalance.forget(group);
      for (const member of group.members()) {
        group.respondToJoin(member, joinError(ErrorCode.NOT_COORDINATOR, member.memberId));
        group.respondToSync(member, syncError(ErrorCode.NOT_COORDINATOR));
      }
      group.transitionTo('Dead', this.#context.clock.nowMs());
    }
  }
}

/** Builds a group from its record, either empty or with the members of its last generation. */
export function loadGroup(groupId: string, value: GroupMetadataValue): ClassicGroup {
  const group = new ClassicGroup(groupId, 0, {
    state: value.members.length === 0 ? 'Empty' : 'Stable',
    generationId: value.generation,
    protocolType: value.protocolType === '' ? null : value.protocolType,
    protocolName: value.protocol,
    leaderId: value.leader,
    stateTimestampMs: value.currentStateTimestamp,
  });
  for (const member of value.members) {
    group.add(
      new ClassicMember({
        memberId: member.memberId,
        groupInstanceId: member.groupInstanceId,
        clientId: member.clientId,
        clientHost: member.clientHost,
        protocolType: value.protocolType,
        rebalanceTimeoutMs: member.rebalanceTimeout === -1 ? member.sessionTimeout : member.rebalanceTimeout,
        sessionTimeoutMs: member.sessionTimeout,
        protocols: [{ name: value.protocol ?? '', metadata: Uint8Array.from(member.subscription) }],
        assignment: Uint8Array.from(member.assignment),
      }),
      null,
    );
  }
  group.updateSubscribedTopics();
  return group;
}
