/**
 * The interface of a group for operations that serve all kinds of groups: offsets, ListGroups, DeleteGroups and
 * expiration. Kafka has an interface of this name for the same purpose. Operations for only one kind, such as the
 * JoinGroup of classic groups, use the class of that kind.
 */
import type { Uuid } from '../../base/uuid.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import type { View } from '../timeline.ts';
import type { GroupRecord } from './group-records.ts';
import type { CommittedOffset } from './offsets/committed-offset.ts';

/** The type as ListGroups names it. */
export type GroupType = 'classic' | 'consumer' | 'share' | 'streams';

/** The client that commits offsets, as its request describes it. */
export interface Committer {
  readonly memberId: string;
  readonly groupInstanceId: string | null;
  /** -1 when the client is not a member. */
  readonly generationId: number;
  /** The version of OffsetCommit; undefined within a transaction. */
  readonly apiVersion?: number;
  /** What is committed. */
  readonly topics?: readonly {
    readonly name: string;
    readonly topicId: Uuid;
    readonly partitions: readonly { readonly partitionIndex: number }[];
  }[];
  /** A commit within a transaction is accepted in any state of the group, as long as its member is not fenced (KIP-447). */
  readonly isTransactional?: boolean;
}

/** The member that asks for committed offsets. Clients outside of the group have no id, and the epoch -1. */
export interface FetchingMember {
  readonly memberId: string | null;
  readonly memberEpoch: number;
}

export interface Group {
  readonly groupId: string;
  readonly type: GroupType;
  /** Null when no member has named one yet. */
  readonly protocolType: string | null;
  /** The state as ListGroups names it. */
  readonly state: string;
  /** Whether the group is deleted together with its last offset. */
  readonly endsWithItsOffsets: boolean;
  /** NONE, or the error code that refuses a commit by this client. */
  commitError(committer: Committer): number;
  /** NONE, or the error code that refuses a member that asks for committed offsets. Absent where members do not tell. */
  fetchError?(member: FetchingMember, view: View): number;
  /** NONE, or the error code that refuses the deletion of offsets. */
  offsetDeleteError(): number;
  /** NONE, or the error code that refuses the deletion of the group. */
  deleteError(): number;
  /**
   * The epoch for which the topics were last compared with the metadata; -1 when they have to be compared again. Absent
   * where the broker assigns no partitions.
   */
  comparedEpoch?: number;
  /** The offsets of a topic that the group is subscribed to are neither deleted nor expired. */
  isSubscribedTo(topic: string): boolean;
  /** Returns the time from which the retention of an offset counts. Null when no offset of the group may expire now. */
  retentionStart(): ((offset: CommittedOffset) => number) | null;
  /** The records that delete the group. Its offsets have tombstones of their own. */
  tombstones(): GroupRecord[];
}

/** Only a client that is not a member may commit offsets to a group without members. */
export function commitErrorWithoutMembers({ generationId }: Committer): number {
  return generationId < 0 ? ErrorCode.NONE : ErrorCode.GROUP_ID_NOT_FOUND;
}
