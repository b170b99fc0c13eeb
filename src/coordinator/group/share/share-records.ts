/** The records of share groups in `__consumer_offsets`. */
import {
  type ShareGroupCurrentMemberAssignmentValue,
  type ShareGroupMemberMetadataValue,
  type ShareGroupMetadataValue,
  type ShareGroupStatePartitionMetadataValue,
  type ShareGroupTargetAssignmentMemberValue,
  type ShareGroupTargetAssignmentMetadataValue,
  shareGroupCurrentMemberAssignmentKey,
  shareGroupCurrentMemberAssignmentValue,
  shareGroupMemberMetadataKey,
  shareGroupMemberMetadataValue,
  shareGroupMetadataKey,
  shareGroupMetadataValue,
  shareGroupStatePartitionMetadataKey,
  shareGroupStatePartitionMetadataValue,
  shareGroupTargetAssignmentMemberKey,
  shareGroupTargetAssignmentMemberValue,
  shareGroupTargetAssignmentMetadataKey,
  shareGroupTargetAssignmentMetadataValue,
} from '../../../protocol/records/share-group.ts';
import { type GroupKeyedRecord, type MemberKeyedRecord, RecordRows, recordRow } from '../record-rows.ts';

export type ShareRecord =
  | MemberKeyedRecord<'share-member', ShareGroupMemberMetadataValue>
  | GroupKeyedRecord<'share-epoch', ShareGroupMetadataValue>
  | GroupKeyedRecord<'share-target-epoch', ShareGroupTargetAssignmentMetadataValue>
  | MemberKeyedRecord<'share-target', ShareGroupTargetAssignmentMemberValue>
  | MemberKeyedRecord<'share-assignment', ShareGroupCurrentMemberAssignmentValue>
  /** The partitions that have state at the share coordinator, or are being initialized or deleted. */
  | GroupKeyedRecord<'share-partitions', ShareGroupStatePartitionMetadataValue>;

export const SHARE_RECORDS = new RecordRows<ShareRecord>({
  'share-member': recordRow(10, shareGroupMemberMetadataKey, shareGroupMemberMetadataValue),
  'share-epoch': recordRow(11, shareGroupMetadataKey, shareGroupMetadataValue),
  'share-target-epoch': recordRow(12, shareGroupTargetAssignmentMetadataKey, shareGroupTargetAssignmentMetadataValue),
  'share-target': recordRow(13, shareGroupTargetAssignmentMemberKey, shareGroupTargetAssignmentMemberValue),
  'share-assignment': recordRow(14, shareGroupCurrentMemberAssignmentKey, shareGroupCurrentMemberAssignmentValue),
  'share-partitions': recordRow(15, shareGroupStatePartitionMetadataKey, shareGroupStatePartitionMetadataValue),
});
