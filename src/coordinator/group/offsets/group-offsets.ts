/**
 * OffsetCommit, OffsetFetch and OffsetDelete: groups' committed offsets and the rules for changing them. A group that
 * only commits and never joins (a simple consumer, or an administrator's reset) is an empty classic group.
 */
import { type Uuid, ZERO_UUID } from '../../../base/uuid.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import { KafkaError } from '../../../protocol/kafka-error.ts';
import type { View } from '../../timeline.ts';
import type { Rebalance } from '../classic/rebalance.ts';
import { type Committer, commitErrorWithoutMembers, type FetchingMember, type Group } from '../group.ts';
import { type GroupContext, type GroupResult, groupResult } from '../group-context.ts';
import type { GroupRecord } from '../group-records.ts';
import type { CommittedOffset, OffsetAndMetadata, OffsetKey } from './committed-offset.ts';

export interface CommitRequest extends Committer {
  readonly groupId: string;
  /** -1 means the broker's retention. */
  readonly retentionTimeMs: number;
  readonly topics: readonly CommitTopic[];
}

export interface CommitTopic {
  readonly name: string;
  readonly topicId: Uuid;
  readonly partitions: readonly {
    readonly partitionIndex: number;
    readonly committedOffset: number;
    readonly committedLeaderEpoch: number;
    readonly committedMetadata: string | null;
  }[];
}

export interface PartitionsResult {
  readonly name: string;
  readonly topicId: Uuid;
  readonly partitions: readonly { readonly partitionIndex: number; readonly errorCode: number }[];
}

export interface FetchTopic {
  readonly name: string;
  readonly topicId: Uuid;
  readonly partitionIndexes: readonly number[];
}

export interface FetchedTopic {
  readonly name: string;
  readonly topicId: Uuid;
  readonly partitions: readonly FetchedOffset[];
}

export interface FetchedOffset {
  readonly partitionIndex: number;
  readonly committedOffset: number;
  readonly committedLeaderEpoch: number;
  readonly metadata: string | null;
  readonly errorCode: number;
}

/** The first version that supports this error. Older clients get ILLEGAL_GENERATION for an unknown group. */
const GROUP_ID_NOT_FOUND_FROM = 9;

/** The first version of TxnOffsetCommit that has the same errors as OffsetCommit. */
const TRANSACTIONAL_ERRORS_UNMAPPED_FROM = 6;

/** Maps errors to one that older transactional clients understand: an unmatched member is treated as a zombie. */
const TRANSACTIONAL_ERRORS: ReadonlyMap<number, number> = new Map([
  [ErrorCode.GROUP_ID_NOT_FOUND, ErrorCode.ILLEGAL_GENERATION],
  [ErrorCode.STALE_MEMBER_EPOCH, ErrorCode.ILLEGAL_GENERATION],
]);

export class GroupOffsets {
  readonly #context: GroupContext;
  readonly #rebalance: Rebalance;

  constructor(context: GroupContext, rebalance: Rebalance) {
    this.#context = context;
    this.#rebalance = rebalance;
  }

  commit(apiVersion: number, request: CommitRequest): GroupResult<readonly PartitionsResult[]> {
    this.#admit(apiVersion, request);
    this.#keepAlive(request);
    const { retentionTimeMs } = request;
    if (retentionTimeMs === -1) return this.#records(request, -1);
    // Some clients request the maximum retention so that their offsets never expire, so clamp the sum.
    const expireTimestampMs = Math.min(this.#context.clock.nowMs() + retentionTimeMs, Number.MAX_SAFE_INTEGER);
    return this.#records(request, expireTimestampMs);
  }

  /** TxnOffsetCommit. The records belong to the transaction and take effect with its end marker. */
  commitInTransaction(apiVersion: number, request: CommitRequest): GroupResult<readonly PartitionsResult[]> {
    const errorCode = this.#commitError({ ...request, isTransactional: true });
    if (errorCode !== ErrorCode.NONE) {
      const mapped = apiVersion < TRANSACTIONAL_ERRORS_UNMAPPED_FROM ? TRANSACTIONAL_ERRORS.get(errorCode) : undefined;
      throw new KafkaError(mapped ?? errorCode, `transactional commit to group ${request.groupId} rejected`);
    }
    return this.#records(request, -1);
  }

  #records(request: CommitRequest, expireTimestampMs: number): GroupResult<readonly PartitionsResult[]> {
    const { clock, config } = this.#context;
    const nowMs = clock.nowMs();
    const records: GroupRecord[] = [];
    const response = request.topics.map(({ name, topicId, partitions }) => ({
      name,
      topicId,
      partitions: partitions.map((commit) => {
        const { partitionIndex } = commit;
        const metadata = commit.committedMetadata ?? '';
        if (metadata.length > config.offsetMetadataMaxBytes) {
          return { partitionIndex, errorCode: ErrorCode.OFFSET_METADATA_TOO_LARGE };
        }
        const value: OffsetAndMetadata = {
          offset: commit.committedOffset,
          leaderEpoch: commit.committedLeaderEpoch,
          metadata,
          commitTimestampMs: nowMs,
          expireTimestampMs,
          topicId,
        };
        records.push({ kind: 'offset-commit', group: request.groupId, topic: name, partition: partitionIndex, value });
        return { partitionIndex, errorCode: ErrorCode.NONE };
      }),
    }));
    return groupResult(response, records);
  }

  /** Throws unless the group accepts the commit. */
  #admit(apiVersion: number, request: CommitRequest): void {
    const { groupId } = request;
    const errorCode = this.#commitError({ ...request, apiVersion });
    if (apiVersion < GROUP_ID_NOT_FOUND_FROM && errorCode !== ErrorCode.NONE && !this.#context.groups.get(groupId)) {
      throw new KafkaError(ErrorCode.ILLEGAL_GENERATION, `Group ${groupId} not found.`);
    }
    if (errorCode !== ErrorCode.NONE) throw new KafkaError(errorCode, `commit to group ${groupId} rejected`);
  }

  /** An unknown group is created by its first offset record. */
  #commitError(request: CommitRequest): number {
    return this.#context.groups.get(request.groupId)?.commitError(request) ?? commitErrorWithoutMembers(request);
  }

  /** A commit extends the member's session. */
  #keepAlive({ groupId, memberId }: CommitRequest): void {
    const group = this.#context.groups.classic(groupId);
    const member = group?.member(memberId);
    if (group !== undefined && member !== undefined && group.isInState('Stable', 'PreparingRebalance'))
      this.#rebalance.keepAlive(group, member);
  }

  /** Throws if the member is unknown to the group or has a different epoch. */
  checkFetch(groupId: string, member: FetchingMember, requireStable: boolean): void {
    const view: View = requireStable ? 'latest' : 'committed';
    const errorCode = this.#context.groups.get(groupId, view)?.fetchError?.(member, view) ?? ErrorCode.NONE;
    if (errorCode === ErrorCode.NONE) return;
    throw new KafkaError(errorCode, `member ${member.memberId} of group ${groupId} may not fetch offsets`);
  }

  fetch(groupId: string, topics: readonly FetchTopic[], requireStable: boolean): readonly FetchedTopic[] {
    const view: View = requireStable ? 'latest' : 'committed';
    const exists = this.#context.groups.get(groupId, view) !== undefined;
    return topics.map(({ name, topicId, partitionIndexes }) => ({
      name,
      topicId,
      partitions: partitionIndexes.map((partition) => {
        const key = { group: groupId, topic: name, partition };
        const offset = exists ? this.#context.offsets.get(key, view) : undefined;
        const isOutdated = offset !== undefined && this.#isOutdated(offset, name, topicId);
        return this.#fetched(key, isOutdated ? undefined : offset, requireStable);
      }),
    }));
  }

  /**
   * Reports whether the topic was deleted and recreated since the commit. A coordinator that was offline or out of
   * space at the time could not delete the offset. If the client gives no topic id, the current topic with that name is
   * assumed.
   */
  #isOutdated({ topicId }: CommittedOffset, name: string, requested: Uuid): boolean {
    const current = requested === ZERO_UUID ? this.#context.image().topics.byName(name)?.id : requested;
    return current !== undefined && isOtherTopic(topicId, current);
  }

  /** Returns all of the group's committed offsets, with topics in the order of their first commit. */
  fetchAll(groupId: string, requireStable: boolean): readonly FetchedTopic[] {
    const view: View = requireStable ? 'latest' : 'committed';
    if (this.#context.groups.get(groupId, view) === undefined) return [];
    return Array.from(this.#context.offsets.ofGroup(groupId, view), ([topic, partitions]) => ({
      name: topic,
      topicId: ZERO_UUID,
      partitions: [...partitions]
        .filter(([, offset]) => !this.#isOutdated(offset, topic, ZERO_UUID))
        .map(([partition, offset]) => this.#fetched({ group: groupId, topic, partition }, offset, requireStable)),
    })).filter(({ partitions }) => partitions.length > 0);
  }

  #fetched(key: OffsetKey, offset: CommittedOffset | undefined, requireStable: boolean): FetchedOffset {
    const isUnstable = requireStable && this.#context.offsets.transactional.isOpen(key);
    if (isUnstable || offset === undefined) {
      return {
        partitionIndex: key.partition,
        committedOffset: -1,
        committedLeaderEpoch: -1,
        metadata: '',
        errorCode: isUnstable ? ErrorCode.UNSTABLE_OFFSET_COMMIT : ErrorCode.NONE,
      };
    }
    return {
      partitionIndex: key.partition,
      committedOffset: offset.offset,
      committedLeaderEpoch: offset.leaderEpoch,
      metadata: offset.metadata,
      errorCode: ErrorCode.NONE,
    };
  }

  delete(
    groupId: string,
    topics: readonly { readonly name: string; readonly partitions: readonly number[] }[],
  ): GroupResult<readonly PartitionsResult[]> {
    const group = this.#deletable(groupId);
    const records: GroupRecord[] = [];
    const response = topics.map(({ name, partitions }) => {
      const isSubscribed = group.isSubscribedTo(name);
      const errorCode = isSubscribed ? ErrorCode.GROUP_SUBSCRIBED_TO_TOPIC : ErrorCode.NONE;
      for (const partition of isSubscribed ? [] : partitions) {
        const key = { group: groupId, topic: name, partition };
        if (this.#holds(key)) records.push({ kind: 'offset-commit', ...key, value: null });
      }
      return {
        name,
        topicId: ZERO_UUID,
        partitions: partitions.map((partitionIndex) => ({ partitionIndex, errorCode })),
      };
    });
    return groupResult(response, records);
  }

  #deletable(groupId: string): Group {
    const group = this.#context.groups.get(groupId);
    const errorCode = group?.offsetDeleteError() ?? ErrorCode.GROUP_ID_NOT_FOUND;
    if (group !== undefined && errorCode === ErrorCode.NONE) return group;
    const reason = errorCode === ErrorCode.NON_EMPTY_GROUP ? 'is not empty' : 'not found';
    throw new KafkaError(errorCode, `Group ${groupId} ${reason}.`);
  }

  #holds(key: OffsetKey): boolean {
    const { offsets } = this.#context;
    return offsets.get(key, 'latest') !== undefined || offsets.transactional.isOpen(key);
  }

  /** Returns tombstones for all of the group's committed offsets. */
  tombstones(groupId: string): GroupRecord[] {
    const { offsets } = this.#context;
    const records: GroupRecord[] = [];
    for (const [topic, partitions] of offsets.ofGroup(groupId, 'latest')) {
      for (const partition of partitions.keys()) records.push(tombstone(groupId, topic, partition));
    }
    for (const key of offsets.transactional.openKeys(groupId)) {
      if (offsets.get(key, 'latest') === undefined) records.push(tombstone(groupId, key.topic, key.partition));
    }
    return records;
  }

  /**
   * Deletes the offsets of deleted topics, but not those of a newer topic with the same name. If the deletion is only
   * inferred, committed offsets stay. They get their topic's id, so that they never apply to a newer topic.
   */
  onTopicsDeleted(
    topics: readonly { readonly id: Uuid; readonly name: string }[],
    isInferred: boolean,
    groupIds: Iterable<string>,
  ): GroupResult {
    const records: GroupRecord[] = [];
    const mustChange = (topicId: Uuid, id: Uuid): boolean => topicId === ZERO_UUID || (topicId === id && !isInferred);
    const { offsets } = this.#context;
    for (const groupId of groupIds) {
      const ofGroup = offsets.ofGroup(groupId, 'latest');
      for (const { id, name } of topics) {
        for (const [partition, offset] of ofGroup.get(name) ?? []) {
          // A record with an expire timestamp has no field for the topic id.
          const stays = isInferred && offset.expireTimestampMs === -1;
          if (isOtherTopic(offset.topicId, id) || (stays && offset.topicId === id)) continue;
          const value = stays ? { ...offset, topicId: id } : null;
          records.push({ kind: 'offset-commit', group: groupId, topic: name, partition, value });
        }
      }
    }
    for (const [key, { topicId }] of offsets.transactional.all()) {
      if (offsets.get(key, 'latest') !== undefined) continue;
      const isDeleted = topics.some(({ id, name }) => name === key.topic && mustChange(topicId, id));
      if (isDeleted) records.push(tombstone(key.group, key.topic, key.partition));
    }
    return { records, response: undefined, replay: true, isAtomic: false };
  }
}

function tombstone(group: string, topic: string, partition: number): GroupRecord {
  return { kind: 'offset-commit', group, topic, partition, value: null };
}

function isOtherTopic(actual: Uuid, expected: Uuid): boolean {
  return actual !== ZERO_UUID && expected !== ZERO_UUID && actual !== expected;
}
