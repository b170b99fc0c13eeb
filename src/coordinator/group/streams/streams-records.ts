/** The records of streams groups in `__consumer_offsets`. */
import {
  type StreamsGroupCurrentMemberAssignmentValue,
  type StreamsGroupMemberMetadataValue,
  type StreamsGroupMetadataValue,
  type StreamsGroupTargetAssignmentMemberValue,
  type StreamsGroupTargetAssignmentMetadataValue,
  type StreamsGroupTopologyValue,
  streamsGroupCurrentMemberAssignmentKey,
  streamsGroupCurrentMemberAssignmentValue,
  streamsGroupMemberMetadataKey,
  streamsGroupMemberMetadataValue,
  streamsGroupMetadataKey,
  streamsGroupMetadataValue,
  streamsGroupTargetAssignmentMemberKey,
  streamsGroupTargetAssignmentMemberValue,
  streamsGroupTargetAssignmentMetadataKey,
  streamsGroupTargetAssignmentMetadataValue,
  streamsGroupTopologyKey,
  streamsGroupTopologyValue,
} from '../../../protocol/records/streams-group.ts';
import { type GroupKeyedRecord, type MemberKeyedRecord, RecordRows, recordRow } from '../record-rows.ts';

export type StreamsRecord =
  | GroupKeyedRecord<'streams-epoch', StreamsGroupMetadataValue>
  | MemberKeyedRecord<'streams-member', StreamsGroupMemberMetadataValue>
  | GroupKeyedRecord<'streams-target-epoch', StreamsGroupTargetAssignmentMetadataValue>
  | MemberKeyedRecord<'streams-target', StreamsGroupTargetAssignmentMemberValue>
  | MemberKeyedRecord<'streams-assignment', StreamsGroupCurrentMemberAssignmentValue>
  | GroupKeyedRecord<'streams-topology', StreamsGroupTopologyValue>;

export const STREAMS_RECORDS = new RecordRows<StreamsRecord>({
  'streams-epoch': recordRow(17, streamsGroupMetadataKey, streamsGroupMetadataValue),
  'streams-member': recordRow(19, streamsGroupMemberMetadataKey, streamsGroupMemberMetadataValue),
  'streams-target-epoch': recordRow(
    20,
    streamsGroupTargetAssignmentMetadataKey,
    streamsGroupTargetAssignmentMetadataValue,
  ),
  'streams-target': recordRow(21, streamsGroupTargetAssignmentMemberKey, streamsGroupTargetAssignmentMemberValue),
  'streams-assignment': recordRow(22, streamsGroupCurrentMemberAssignmentKey, streamsGroupCurrentMemberAssignmentValue),
  'streams-topology': recordRow(23, streamsGroupTopologyKey, streamsGroupTopologyValue),
});
