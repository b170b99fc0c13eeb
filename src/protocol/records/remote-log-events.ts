/** The values of `__remote_log_metadata`: their framing, their partition, and the states of a remote segment (KIP-405). */
import { murmur2 } from '../../base/murmur2.ts';
import { type Uuid, uuidToBytes } from '../../base/uuid.ts';
import { decodeExactly, encodeFrame, encodeInto } from '../codec.ts';
import { ProtocolError } from '../kafka-error.ts';
import type { Decoded } from '../schema.ts';
import {
  type RemoteLogSegmentMetadataRecord,
  type RemoteLogSegmentMetadataUpdateRecord,
  remoteLogSegmentMetadataRecord,
  remoteLogSegmentMetadataUpdateRecord,
  remotePartitionDeleteMetadataRecord,
} from './remote-log.ts';

export const REMOTE_LOG_METADATA_TOPIC = '__remote_log_metadata';

export const SegmentState = { COPY_STARTED: 0, COPY_FINISHED: 1, DELETE_STARTED: 2, DELETE_FINISHED: 3 } as const;

export type RemoteLogEvent =
  | { readonly type: 'segment'; readonly value: RemoteLogSegmentMetadataRecord }
  | { readonly type: 'update'; readonly value: RemoteLogSegmentMetadataUpdateRecord }
  | { readonly type: 'partitionDelete'; readonly value: Decoded<typeof remotePartitionDeleteMetadataRecord> };

const SCHEMAS = {
  segment: remoteLogSegmentMetadataRecord,
  update: remoteLogSegmentMetadataUpdateRecord,
  partitionDelete: remotePartitionDeleteMetadataRecord,
} as const;
const TYPES = ['segment', 'update', 'partitionDelete'] as const;

const FRAME_VERSION = 1;
const RECORD_VERSION = 0;
/** The frame version, the record type and the record version are varints of one byte each. */
const FRAME_BYTES = 3;

/** Throws a ProtocolError for a value that is corrupt, or of an unknown type or version. */
export function decodeRemoteLogEvent(bytes: Uint8Array): RemoteLogEvent {
  const [frameVersion, key = -1, version] = bytes;
  const type = TYPES[key];
  if (frameVersion !== FRAME_VERSION || type === undefined || version !== RECORD_VERSION) {
    throw new ProtocolError(`unknown record with frame version ${frameVersion}, type ${key} and version ${version}`);
  }
  const schema = SCHEMAS[type] as typeof SCHEMAS.segment;
  return { type, value: decodeExactly(schema, RECORD_VERSION, bytes, FRAME_BYTES) } as RemoteLogEvent;
}

export function encodeRemoteLogEvent({ type, value }: RemoteLogEvent): Buffer {
  const schema = SCHEMAS[type] as typeof SCHEMAS.segment;
  return encodeFrame((writer) => {
    for (const field of [FRAME_VERSION, schema.apiKey, RECORD_VERSION]) writer.varint(field);
    encodeInto(writer, schema, RECORD_VERSION, value as RemoteLogSegmentMetadataRecord);
  }, Buffer.allocUnsafe);
}

/** An update that makes any other transition is ignored. */
export function isValidTransition(from: number, to: number): boolean {
  return to === from || to === from + 1 || (from === SegmentState.COPY_STARTED && to === SegmentState.DELETE_STARTED);
}

/** Returns the partition of `__remote_log_metadata` that holds the events of a user's partition. */
export function metadataPartitionOf(topicId: Uuid, partition: number, partitionCount: number): number {
  const bytes = Buffer.alloc(16);
  uuidToBytes(topicId, bytes);
  const [high, low] = [0, 8].map((at) => bytes.readInt32BE(at) ^ bytes.readInt32BE(at + 4)) as [number, number];
  bytes.writeInt32BE([low, high, partition].reduce((hash, part) => (Math.imul(31, hash) + part) | 0, 1));
  return (murmur2(bytes, 0, 4) & 0x7fff_ffff) % partitionCount;
}
