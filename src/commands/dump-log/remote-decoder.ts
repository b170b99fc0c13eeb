/**
 * Decodes the records of __remote_log_metadata to the `toString` form of Kafka's classes, as Kafka's tool prints them.
 */
import * as remoteLog from '../../protocol/records/remote-log.ts';
import type { Decoded } from '../../protocol/schema.ts';
import type { Decoder } from './decoder.ts';
import { messagesByType, readFramed } from './framed-record.ts';

const MESSAGES = messagesByType(remoteLog);
const SEGMENT_STATES = [
  'COPY_SEGMENT_STARTED',
  'COPY_SEGMENT_FINISHED',
  'DELETE_SEGMENT_STARTED',
  'DELETE_SEGMENT_FINISHED',
];
const PARTITION_STATES = ['DELETE_PARTITION_MARKED', 'DELETE_PARTITION_STARTED', 'DELETE_PARTITION_FINISHED'];

type Segment = Decoded<typeof remoteLog.remoteLogSegmentMetadataRecord>;
type Update = Decoded<typeof remoteLog.remoteLogSegmentMetadataUpdateRecord>;
type Deletion = Decoded<typeof remoteLog.remotePartitionDeleteMetadataRecord>;
type Snapshot = Decoded<typeof remoteLog.remoteLogSegmentMetadataSnapshotRecord>;
type Values = Readonly<Record<string, unknown>>;

/** Returns the text that Java prints for an object with these fields. */
function objectText(name: string, fields: Values): string {
  return `${name}{${Object.entries(fields)
    .map(([field, value]) => `${field}=${value}`)
    .join(', ')}}`;
}

const partitionText = ({ id, name, partition }: Deletion['topicIdPartition']) => `${id}:${name}-${partition}`;

function segmentIdText({ id, topicIdPartition }: Segment['remoteLogSegmentId']): string {
  return objectText('RemoteLogSegmentId', { topicIdPartition: partitionText(topicIdPartition), id });
}

function customText(bytes: Buffer | null): string {
  return bytes === null ? 'Optional.empty' : `Optional[CustomMetadata{${bytes.length} bytes}]`;
}

function epochsText(epochs: Segment['segmentLeaderEpochs']): string {
  const sorted = epochs.toSorted((a, b) => a.leaderEpoch - b.leaderEpoch);
  return `{${sorted.map(({ leaderEpoch, offset }) => `${leaderEpoch}=${offset}`).join(', ')}}`;
}

const TEXTS: Readonly<Record<number, (value: never) => string>> = {
  0: (value: Segment) =>
    objectText('RemoteLogSegmentMetadata', {
      remoteLogSegmentId: segmentIdText(value.remoteLogSegmentId),
      startOffset: value.startOffset,
      endOffset: value.endOffset,
      brokerId: value.brokerId,
      maxTimestampMs: value.maxTimestampMs,
      eventTimestampMs: value.eventTimestampMs,
      segmentLeaderEpochs: epochsText(value.segmentLeaderEpochs),
      segmentSizeInBytes: value.segmentSizeInBytes,
      customMetadata: customText(value.customMetadata),
      state: SEGMENT_STATES[value.remoteLogSegmentState],
      txnIdxEmpty: value.txnIndexEmpty,
    }),
  1: (value: Update) =>
    objectText('RemoteLogSegmentMetadataUpdate', {
      remoteLogSegmentId: segmentIdText(value.remoteLogSegmentId),
      customMetadata: customText(value.customMetadata),
      state: SEGMENT_STATES[value.remoteLogSegmentState],
      eventTimestampMs: value.eventTimestampMs,
      brokerId: value.brokerId,
    }),
  2: (value: Deletion) =>
    objectText('RemotePartitionDeleteMetadata', {
      topicPartition: partitionText(value.topicIdPartition),
      state: PARTITION_STATES[value.remotePartitionDeleteState],
      eventTimestampMs: value.eventTimestampMs,
      brokerId: value.brokerId,
    }),
  3: (value: Snapshot) =>
    objectText('RemoteLogSegmentMetadataSnapshot', {
      segmentId: value.segmentId,
      startOffset: value.startOffset,
      endOffset: value.endOffset,
      maxTimestampMs: value.maxTimestampMs,
      segmentLeaderEpochs: epochsText(value.segmentLeaderEpochs),
      segmentSizeInBytes: value.segmentSizeInBytes,
      customMetadata: customText(value.customMetadata),
      state: SEGMENT_STATES[value.remoteLogSegmentState],
      txnIdxEmpty: value.txnIndexEmpty,
    }),
};

const NO_VALUE =
  'Cannot invoke "java.nio.ByteBuffer.remaining()" because the return value of "org.apache.kafka.common.record.internal.Record.value()" is null';

export const remoteLogMetadataDecoder: Decoder = ({ offset, value }) => {
  try {
    if (value === null) throw new TypeError(NO_VALUE);
    const { message, value: record } = readFramed(value, MESSAGES);
    return { key: undefined, value: TEXTS[message.apiKey as number]?.(record as never) };
  } catch (error) {
    return { key: undefined, value: `Error at offset ${offset}, skipping. ${(error as Error).message}` };
  }
};
