/** The records of consumer groups in `__consumer_offsets`. */
import {
  type ConsumerGroupCurrentMemberAssignmentValue,
  type ConsumerGroupMemberMetadataValue,
  type ConsumerGroupMetadataValue,
  type ConsumerGroupPartitionMetadataValue,
  type ConsumerGroupRegularExpressionValue,
  type ConsumerGroupTargetAssignmentMemberValue,
  type ConsumerGroupTargetAssignmentMetadataValue,
  consumerGroupCurrentMemberAssignmentKey,
  consumerGroupCurrentMemberAssignmentValue,
  consumerGroupMemberMetadataKey,
  consumerGroupMemberMetadataValue,
  consumerGroupMetadataKey,
  consumerGroupMetadataValue,
  consumerGroupPartitionMetadataKey,
  consumerGroupPartitionMetadataValue,
  consumerGroupRegularExpressionKey,
  consumerGroupRegularExpressionValue,
  consumerGroupTargetAssignmentMemberKey,
  consumerGroupTargetAssignmentMemberValue,
  consumerGroupTargetAssignmentMetadataKey,
  consumerGroupTargetAssignmentMetadataValue,
} from '../../../protocol/records/group.ts';
import { type GroupKeyedRecord, type MemberKeyedRecord, RecordRows, recordRow } from '../record-rows.ts';

export type ConsumerRecord =
  | GroupKeyedRecord<'consumer-epoch', ConsumerGroupMetadataValue>
  /** Written by Kafka before 4.1. Later versions only delete it. */
  | GroupKeyedRecord<'consumer-partition-metadata', ConsumerGroupPartitionMetadataValue>
  | MemberKeyedRecord<'consumer-member', ConsumerGroupMemberMetadataValue>
  | GroupKeyedRecord<'consumer-target-epoch', ConsumerGroupTargetAssignmentMetadataValue>
  | MemberKeyedRecord<'consumer-target', ConsumerGroupTargetAssignmentMemberValue>
  | MemberKeyedRecord<'consumer-assignment', ConsumerGroupCurrentMemberAssignmentValue>
  | (GroupKeyedRecord<'consumer-regex', ConsumerGroupRegularExpressionValue> & { readonly regularExpression: string });

export const CONSUMER_RECORDS = new RecordRows<ConsumerRecord>({
  'consumer-epoch': recordRow(3, consumerGroupMetadataKey, consumerGroupMetadataValue),
  'consumer-partition-metadata': recordRow(4, consumerGroupPartitionMetadataKey, consumerGroupPartitionMetadataValue),
  'consumer-member': recordRow(5, consumerGroupMemberMetadataKey, consumerGroupMemberMetadataValue),
  'consumer-target-epoch': recordRow(
    6,
    consumerGroupTargetAssignmentMetadataKey,
    consumerGroupTargetAssignmentMetadataValue,
  ),
  'consumer-target': recordRow(7, consumerGroupTargetAssignmentMemberKey, consumerGroupTargetAssignmentMemberValue),
  'consumer-assignment': recordRow(
    8,
    consumerGroupCurrentMemberAssignmentKey,
    consumerGroupCurrentMemberAssignmentValue,
  ),
  'consumer-regex': recordRow(16, consumerGroupRegularExpressionKey, consumerGroupRegularExpressionValue),
});
