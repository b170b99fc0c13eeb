/**
 * A group of the consumer protocol (KIP-848): its epoch, its target assignment, and the members on their way to it. The
 * state exists twice. Operations see the latest, clients the one that is committed; both change by the same replays.
 *
 * Invariant: a partition is assigned to one member at most, or is pending its revocation.
 */
import type { Uuid } from '../../../base/uuid.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import type { ConsumerGroupRegularExpressionValue } from '../../../protocol/records/group.ts';
import type { View } from '../../timeline.ts';
import { CONSUMER_PROTOCOL_TYPE } from '../classic/consumer-protocol.ts';
import type { Committer, FetchingMember, Group } from '../group.ts';
import type { GroupRecord } from '../group-records.ts';
import { MemberTable } from '../member-order.ts';
import type { CommittedOffset } from '../offsets/committed-offset.ts';
import type { Assignment } from './assignment.ts';
import { type ConsumerMember, isReconciledTo, usesClassicProtocol } from './consumer-member.ts';

export type ConsumerGroupState = 'Empty' | 'Assigning' | 'Reconciling' | 'Stable';

export interface ConsumerGroupData {
  epoch: number;
  metadataHash: bigint;
  /** When the last epoch was written, on the wall clock. Kept in the latest state only. */
  epochTimestampMs: number;
  /** The epoch of the target assignment; -1 when there is none. */
  assignmentEpoch: number;
  assignmentTimestampMs: number;
  readonly members: MemberTable<ConsumerMember>;
  readonly targets: Map<string, Assignment>;
  /** The topics that match each regular expression. */
  readonly expressions: Map<string, ConsumerGroupRegularExpressionValue>;
  /** The topics of all members, once they were asked for; null after a change. */
  topics: ReadonlySet<string> | null;
}

const newData = (): ConsumerGroupData => ({
  // The first target assignment needs an epoch above that of no assignment.
  epoch: 1,
  metadataHash: 0n,
  epochTimestampMs: 0,
  assignmentEpoch: 1,
  assignmentTimestampMs: 0,
  members: new MemberTable(),
  targets: new Map(),
  expressions: new Map(),
  topics: null,
});

/** The first version of OffsetCommit that has member epochs. */
const MEMBER_EPOCHS_FROM = 9;

export class ConsumerGroup implements Group {
  readonly groupId: string;
  readonly type = 'consumer';
  readonly protocolType = CONSUMER_PROTOCOL_TYPE;
  readonly latest: ConsumerGroupData = newData();
  readonly committed: ConsumerGroupData = newData();
  /** Kafka before 4.1 has written the metadata of partitions, which the next change deletes. */
  hasPartitionMetadata = false;
  /** The epoch for which the topics were last compared with the metadata; -1 when they have to be compared again. */
  comparedEpoch = -1;
  /** The member that has each partition, by the topic's id. */
  readonly #owners = new Map<Uuid, Map<number, string>>();
  readonly #staticMembers = new Map<string, string>();

  constructor(groupId: string) {
    this.groupId = groupId;
  }

  /** The committed state, as ListGroups names it. */
  get state(): ConsumerGroupState {
    return stateOf(this.committed);
  }

  get endsWithItsOffsets(): boolean {
    return this.latest.members.size === 0;
  }

  // Members

  staticMember(instanceId: string): ConsumerMember | undefined {
    const memberId = this.#staticMembers.get(instanceId);
    return memberId === undefined ? undefined : this.latest.members.get(memberId);
  }

  /** The target of a member, or of the static member whose place it takes. */
  targetOf({ memberId, subscription }: ConsumerMember): Assignment | undefined {
    const { instanceId } = subscription;
    const id = instanceId === null ? memberId : this.#staticMembers.get(instanceId);
    return id === undefined ? undefined : this.latest.targets.get(id);
  }

  isOwned(topicId: Uuid, partition: number): boolean {
    return this.#owners.get(topicId)?.has(partition) === true;
  }

  /** Keeps the indexes in step with a member that is added, changed or, with null, removed. */
  index(memberId: string, former: ConsumerMember | undefined, member: ConsumerMember | null): void {
    if (former !== undefined) this.#release(former);
    if (member !== null) this.#own(member);
    const [before, instanceId] = [former?.subscription.instanceId ?? null, member?.subscription.instanceId ?? null];
    if (before !== null && before !== instanceId && this.#staticMembers.get(before) === memberId)
      this.#staticMembers.delete(before);
    if (instanceId !== null) this.#staticMembers.set(instanceId, memberId);
  }

  #release({ memberId, assigned, pendingRevocation }: ConsumerMember): void {
    for (const [topicId, partitions] of [...assigned, ...pendingRevocation]) {
      const owners = this.#owners.get(topicId);
      for (const partition of partitions.keys()) {
        // A log that was cleaned while it was loaded may tell of the next owner before the former one gives up.
        if (owners?.get(partition) === memberId) owners.delete(partition);
      }
      if (owners?.size === 0) this.#owners.delete(topicId);
    }
  }

  #own({ memberId, assigned, pendingRevocation }: ConsumerMember): void {
    for (const [topicId, partitions] of [...assigned, ...pendingRevocation]) {
      let owners = this.#owners.get(topicId);
      if (owners === undefined) {
        owners = new Map();
        this.#owners.set(topicId, owners);
      }
      for (const partition of partitions.keys()) owners.set(partition, memberId);
    }
  }

  // What every kind of group answers

  commitError(committer: Committer): number {
    const { memberId, groupInstanceId, generationId, isTransactional = false, apiVersion } = committer;
    if (generationId < 0 && this.latest.members.size === 0) return ErrorCode.NONE;
    // Transactional producers before Kafka 2.5 do not tell their member.
    if (isTransactional && generationId === -1 && memberId === '' && groupInstanceId === null) return ErrorCode.NONE;
    const member = this.latest.members.get(memberId);
    if (member === undefined) return ErrorCode.UNKNOWN_MEMBER_ID;
    const isClassic = usesClassicProtocol(member);
    if (!isTransactional && !isClassic && apiVersion !== undefined && apiVersion < MEMBER_EPOCHS_FROM)
      return ErrorCode.UNSUPPORTED_VERSION;
    if (generationId === member.epoch || (generationId < member.epoch && hadThen(member, committer)))
      return ErrorCode.NONE;
    return isClassic ? ErrorCode.ILLEGAL_GENERATION : ErrorCode.STALE_MEMBER_EPOCH;
  }

  /** Members tell who they are when they ask for committed offsets, and learn in this way that their epoch is over. */
  fetchError({ memberId, memberEpoch }: FetchingMember, view: View): number {
    if (memberId === null && memberEpoch < 0) return ErrorCode.NONE;
    const member = this[view].members.get(memberId ?? '');
    if (member === undefined) return ErrorCode.UNKNOWN_MEMBER_ID;
    if (member.epoch === memberEpoch) return ErrorCode.NONE;
    return usesClassicProtocol(member) ? ErrorCode.ILLEGAL_GENERATION : ErrorCode.STALE_MEMBER_EPOCH;
  }

  offsetDeleteError(): number {
    return ErrorCode.NONE;
  }

  deleteError(): number {
    return this.latest.members.size === 0 ? ErrorCode.NONE : ErrorCode.NON_EMPTY_GROUP;
  }

  /** Asked for each changed topic of the cluster. */
  isSubscribedTo(topic: string): boolean {
    const { latest } = this;
    latest.topics ??= topicsOfAll(latest, latest.members);
    return latest.topics.has(topic);
  }

  /** The offsets of a group without members are kept from when the last one left, which has brought its last epoch. */
  retentionStart(): (offset: CommittedOffset) => number {
    const emptySinceMs = this.latest.members.size === 0 ? this.latest.epochTimestampMs : 0;
    return (offset) => Math.max(offset.commitTimestampMs, emptySinceMs);
  }

  tombstones(): GroupRecord[] {
    const { groupId, latest } = this;
    const members = [...latest.members.keys()];
    return [
      ...members.map((memberId) => ({ kind: 'consumer-assignment' as const, groupId, memberId, value: null })),
      ...members.map((memberId) => ({ kind: 'consumer-target' as const, groupId, memberId, value: null })),
      { kind: 'consumer-target-epoch', groupId, value: null },
      ...members.map((memberId) => ({ kind: 'consumer-member' as const, groupId, memberId, value: null })),
      ...Array.from(latest.expressions.keys(), (regularExpression) => {
        return { kind: 'consumer-regex' as const, groupId, regularExpression, value: null };
      }),
      { kind: 'consumer-partition-metadata', groupId, value: null },
      { kind: 'consumer-epoch', groupId, value: null },
    ];
  }
}

/** A member may still commit with an epoch of before, for partitions that it has had since then. */
function hadThen({ assigned, pendingRevocation }: ConsumerMember, { generationId, topics = [] }: Committer): boolean {
  return topics.every(({ topicId, partitions }) =>
    partitions.every(({ partitionIndex }) => {
      const epoch = assigned.get(topicId)?.get(partitionIndex) ?? pendingRevocation.get(topicId)?.get(partitionIndex);
      return epoch !== undefined && epoch <= generationId;
    }),
  );
}

export function stateOf({ members, epoch, assignmentEpoch }: ConsumerGroupData): ConsumerGroupState {
  if (members.size === 0) return 'Empty';
  if (epoch > assignmentEpoch) return 'Assigning';
  for (const member of members.values()) if (!isReconciledTo(member, assignmentEpoch)) return 'Reconciling';
  return 'Stable';
}

/** The names of the topics that a member is subscribed to, by name or by its regular expression. */
export function topicsOf(
  { expressions }: Pick<ConsumerGroupData, 'expressions'>,
  { subscription }: ConsumerMember,
): ReadonlySet<string> {
  const { subscribedTopicNames, subscribedTopicRegex } = subscription;
  const matching = subscribedTopicRegex ? (expressions.get(subscribedTopicRegex)?.topics ?? []) : [];
  return new Set([...subscribedTopicNames, ...matching]);
}

export function topicsOfAll(
  group: Pick<ConsumerGroupData, 'expressions'>,
  members: ReadonlyMap<string, ConsumerMember>,
): Set<string> {
  const names = new Set<string>();
  for (const member of members.values()) for (const name of topicsOf(group, member)) names.add(name);
  return names;
}
