/**
 * The interface that operations common to all group types use: offsets, ListGroups, DeleteGroups and expiration. It
 * corresponds to Kafka's Group interface. Type-specific operations, such as JoinGroup for classic groups, use the
 * concrete class.
 */
import type { Uuid } from '../../base/uuid.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import type { View } from '../timeline.ts';
import type { GroupRecord } from './group-records.ts';
import type { CommittedOffset } from './offsets/committed-offset.ts';

/** The group type, as reported by ListGroups. */
export type GroupType = 'classic' | 'consumer' | 'share' | 'streams';

/** The client that commits offsets, as described by its request. */
export interface Committer {
  readonly memberId: string;
  readonly groupInstanceId: string | null;
  /** -1 if the client is not a member. */
  readonly generationId: number;
  /** The OffsetCommit version, or undefined for a transactional commit. */
  readonly apiVersion?: number;
  /** The partitions being committed. */
  readonly topics?: readonly {
    readonly name: string;
    readonly topicId: Uuid;
    readonly partitions: readonly { readonly partitionIndex: number }[];
  }[];
  /** A transactional commit is accepted in any group state, as long as its member is not fenced (KIP-447). */
  readonly isTransactional?: boolean;
}

/** The member that fetches committed offsets. Non-members have no id and epoch -1. */
export interface FetchingMember {
  readonly memberId: string | null;
  readonly memberEpoch: number;
}

export interface Group {
  readonly groupId: string;
  readonly type: GroupType;
  /** Null until a member has specified one. */
  readonly protocolType: string | null;
  /** The state, as reported by ListGroups. */
  readonly state: string;
  /** Whether the group is deleted together with its last offset. */
  readonly endsWithItsOffsets: boolean;
  /** Returns NONE, or the error code for a commit by this client. */
  commitError(committer: Committer): number;
  /**
   * Returns NONE, or the error code for an offset fetch by this member. Absent if members do not identify themselves.
   */
  fetchError?(member: FetchingMember, view: View): number;
  /** Returns NONE, or the error code that prevents deleting offsets. */
  offsetDeleteError(): number;
  /** Returns NONE, or the error code that prevents deleting the group. */
  deleteError(): number;
  /**
   * The epoch at which the topics were last compared with the metadata, or -1 if they must be compared again. Absent if
   * the broker does not assign partitions.
   */
  comparedEpoch?: number;
  /** Offsets of subscribed topics are neither deleted nor expired. */
  isSubscribedTo(topic: string): boolean;
  /** Returns a function that gives the start of an offset's retention period, or null if no offset may expire now. */
  retentionStart(): ((offset: Pick<CommittedOffset, 'commitTimestampMs'>) => number) | null;
  /** Returns the records that delete the group. Its offsets have their own tombstones. */
  tombstones(): GroupRecord[];
}

/** Only a non-member may commit offsets to a group that has no members. */
export function commitErrorWithoutMembers({ generationId }: Committer): number {
  return generationId < 0 ? ErrorCode.NONE : ErrorCode.GROUP_ID_NOT_FOUND;
}
