/** The rules for offsets and deletion that consumer groups and streams groups share. Their members have epochs. */
import { ErrorCode } from '../../protocol/error-codes.ts';
import type { View } from '../timeline.ts';
import type { Committer, FetchingMember } from './group.ts';
import type { CommittedOffset } from './offsets/committed-offset.ts';

/** The first version of OffsetCommit that has member epochs. */
const MEMBER_EPOCHS_FROM = 9;

interface GroupData<Member> {
  readonly epochTimestampMs: number;
  readonly members: ReadonlyMap<string, Member>;
}

export abstract class EpochGroup<Member extends { readonly epoch: number }> {
  readonly groupId: string;
  abstract readonly latest: GroupData<Member>;
  abstract readonly committed: GroupData<Member>;

  constructor(groupId: string) {
    this.groupId = groupId;
  }

  protected abstract ownedSinceEpoch(member: Member, committer: Committer): boolean;

  protected abstract isClassic(member: Member): boolean;

  get endsWithItsOffsets(): boolean {
    return this.latest.members.size === 0;
  }

  commitError(committer: Committer): number {
    const { memberId, groupInstanceId, generationId, isTransactional = false, apiVersion } = committer;
    if (generationId < 0 && this.latest.members.size === 0) return ErrorCode.NONE;
    // Transactional producers before Kafka 2.5 send no member id.
    if (isTransactional && generationId === -1 && memberId === '' && groupInstanceId === null) return ErrorCode.NONE;
    const member = this.latest.members.get(memberId);
    if (member === undefined) return ErrorCode.UNKNOWN_MEMBER_ID;
    const isClassic = this.isClassic(member);
    if (!isTransactional && !isClassic && apiVersion !== undefined && apiVersion < MEMBER_EPOCHS_FROM)
      return ErrorCode.UNSUPPORTED_VERSION;
    if (generationId === member.epoch || (generationId < member.epoch && this.ownedSinceEpoch(member, committer)))
      return ErrorCode.NONE;
    return isClassic ? ErrorCode.ILLEGAL_GENERATION : ErrorCode.STALE_MEMBER_EPOCH;
  }

  /** Members identify themselves when they fetch committed offsets, and so learn when their epoch is stale. */
  fetchError({ memberId, memberEpoch }: FetchingMember, view: View): number {
    if (memberId === null && memberEpoch < 0) return ErrorCode.NONE;
    const member = this[view].members.get(memberId ?? '');
    if (member === undefined) return ErrorCode.UNKNOWN_MEMBER_ID;
    if (member.epoch === memberEpoch) return ErrorCode.NONE;
    return this.isClassic(member) ? ErrorCode.ILLEGAL_GENERATION : ErrorCode.STALE_MEMBER_EPOCH;
  }

  offsetDeleteError(): number {
    return ErrorCode.NONE;
  }

  deleteError(): number {
    return this.latest.members.size === 0 ? ErrorCode.NONE : ErrorCode.NON_EMPTY_GROUP;
  }

  /**
   * An empty group's offsets are retained from the time its last member left, which is when its last epoch was written.
   */
  retentionStart(): (offset: Pick<CommittedOffset, 'commitTimestampMs'>) => number {
    const emptySinceMs = this.latest.members.size === 0 ? this.latest.epochTimestampMs : 0;
    return (offset) => Math.max(offset.commitTimestampMs, emptySinceMs);
  }
}
