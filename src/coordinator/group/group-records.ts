/**
 * Encodes and decodes the records of `__consumer_offsets`. A key starts with a two-byte type and a value with a
 * two-byte version. Offsets are written as OffsetCommitValue 4 (1 with an expire timestamp) and groups as
 * GroupMetadataValue 3, as Kafka does from metadata.version 4.3 on. All versions can be read.
 */
import { ZERO_UUID } from '../../base/uuid.ts';
import { int16At } from '../../protocol/batch/batch.ts';
import { decodeMessage, encodeMessage, prefixed } from '../../protocol/codec.ts';
import {
  groupMetadataKey,
  groupMetadataValue,
  legacyOffsetCommitKey,
  legacyOffsetCommitValue,
  offsetCommitKey,
  offsetCommitValue,
} from '../../protocol/records/group.ts';
import type { Message } from '../../protocol/schema.ts';
import type { RecordBytes, RecordSerde } from '../coordinator-shard.ts';
import { CONSUMER_RECORDS, type ConsumerRecord } from './consumer/consumer-records.ts';
import type { OffsetAndMetadata, OffsetKey } from './offsets/committed-offset.ts';
import type { RecordRow } from './record-rows.ts';
import { SHARE_RECORDS, type ShareRecord } from './share/share-records.ts';
import { STREAMS_RECORDS, type StreamsRecord } from './streams/streams-records.ts';

const LEGACY_OFFSET_COMMIT = 0;
const OFFSET_COMMIT = 1;
const GROUP_METADATA = 2;
const GROUP_METADATA_VERSION = 3;
const OFFSET_COMMIT_VERSION = 4;
/** The only version that has an expire timestamp. */
const OFFSET_COMMIT_EXPIRING_VERSION = 1;

export interface OffsetCommitRecord extends OffsetKey {
  readonly kind: 'offset-commit';
  /** Null for a tombstone. */
  readonly value: OffsetAndMetadata | null;
}

/** The value of a classic group's record, independent of its version. */
export interface GroupMetadataValue {
  readonly protocolType: string;
  readonly generation: number;
  readonly protocol: string | null;
  readonly leader: string | null;
  readonly currentStateTimestamp: number;
  readonly members: readonly GroupMetadataMember[];
}

export interface GroupMetadataMember {
  readonly memberId: string;
  readonly groupInstanceId: string | null;
  readonly clientId: string;
  readonly clientHost: string;
  readonly rebalanceTimeout: number;
  readonly sessionTimeout: number;
  readonly subscription: Uint8Array;
  readonly assignment: Uint8Array;
}

export interface GroupMetadataRecord {
  readonly kind: 'group-metadata';
  readonly group: string;
  readonly value: GroupMetadataValue | null;
}

export type GroupRecord = OffsetCommitRecord | GroupMetadataRecord | ConsumerRecord | StreamsRecord | ShareRecord;

export const GROUP_RECORD_SERDE: RecordSerde<GroupRecord> = { encode: encodeRecord, decode: decodeRecord };

export function encodeRecord(record: GroupRecord): RecordBytes {
  if (CONSUMER_RECORDS.has(record)) {
    const { type, key, value } = CONSUMER_RECORDS.row(record.kind);
    const bytes = record.value === null ? null : versioned(value, 0, 0, record.value as never);
    const isNewMember = record.kind === 'consumer-member' && record.value?.classicMemberMetadata === null;
    return {
      key: versioned(key, type, 0, record as never),
      value: bytes !== null && isNewMember ? withoutClassicMetadata(bytes) : bytes,
    };
  }
  if (STREAMS_RECORDS.has(record)) return encodeInRow(STREAMS_RECORDS.row(record.kind), record);
  if (SHARE_RECORDS.has(record)) return encodeInRow(SHARE_RECORDS.row(record.kind), record);
  switch (record.kind) {
    case 'offset-commit':
      return {
        key: versioned(offsetCommitKey, OFFSET_COMMIT, 0, record),
        value: record.value === null ? null : encodeOffset(record.value),
      };
    case 'group-metadata':
      return {
        key: versioned(groupMetadataKey, GROUP_METADATA, 0, { group: record.group }),
        value:
          record.value === null
            ? null
            : versioned(groupMetadataValue, GROUP_METADATA_VERSION, GROUP_METADATA_VERSION, record.value),
      };
  }
}

function encodeInRow({ type, key, value }: RecordRow, record: { readonly value: unknown }): RecordBytes {
  return {
    key: versioned(key, type, 0, record as never),
    value: record.value === null ? null : versioned(value, 0, 0, record.value as never),
  };
}

/**
 * Kafka treats a member whose record lacks the tagged field classicMemberMetadata as a classic member, so null must be
 * written explicitly: one tagged field, tag 0, length 1, value 0.
 */
function withoutClassicMetadata(value: Buffer): Buffer {
  return Buffer.concat([value.subarray(0, -1), Buffer.from([1, 0, 1, 0])]);
}

function encodeOffset(value: OffsetAndMetadata): Buffer {
  const version = value.expireTimestampMs === -1 ? OFFSET_COMMIT_VERSION : OFFSET_COMMIT_EXPIRING_VERSION;
  return versioned(offsetCommitValue, version, version, {
    offset: value.offset,
    leaderEpoch: value.leaderEpoch,
    metadata: value.metadata,
    commitTimestamp: value.commitTimestampMs,
    expireTimestamp: value.expireTimestampMs,
    topicId: value.topicId,
  });
}

/** `prefix` is the type for a key and the version for a value. */
function versioned<Out, In>(message: Message<Out, In>, prefix: number, version: number, value: NoInfer<In>): Buffer {
  return prefixed(prefix, encodeMessage(message, version, value));
}

/** Returns null for unknown record types. Throws a ProtocolError if the bytes are not a valid record. */
export function decodeRecord(key: Uint8Array, value: Uint8Array | null): GroupRecord | null {
  const type = int16At(key, 0);
  switch (type) {
    case LEGACY_OFFSET_COMMIT: {
      const decoded = decodeMessage(legacyOffsetCommitKey, 0, key, 2);
      return { kind: 'offset-commit', ...decoded, value: value === null ? null : decodeLegacy(value) };
    }
    case OFFSET_COMMIT: {
      const decoded = decodeMessage(offsetCommitKey, 0, key, 2);
      return { kind: 'offset-commit', ...decoded, value: value === null ? null : decodeOffset(value) };
    }
    case GROUP_METADATA: {
      const { group } = decodeMessage(groupMetadataKey, 0, key, 2);
      const decoded = value === null ? null : decodeMessage(groupMetadataValue, int16At(value, 0), value, 2);
      return { kind: 'group-metadata', group, value: decoded };
    }
    default:
      return (
        CONSUMER_RECORDS.decode(type, key, value) ??
        STREAMS_RECORDS.decode(type, key, value) ??
        SHARE_RECORDS.decode(type, key, value)
      );
  }
}

function decodeOffset(bytes: Uint8Array): OffsetAndMetadata {
  const value = decodeMessage(offsetCommitValue, int16At(bytes, 0), bytes, 2);
  return {
    offset: value.offset,
    leaderEpoch: value.leaderEpoch,
    metadata: value.metadata,
    commitTimestampMs: value.commitTimestamp,
    expireTimestampMs: value.expireTimestamp,
    topicId: value.topicId,
  };
}

function decodeLegacy(bytes: Uint8Array): OffsetAndMetadata {
  const value = decodeMessage(legacyOffsetCommitValue, int16At(bytes, 0), bytes, 2);
  return {
    offset: value.offset,
    leaderEpoch: -1,
    metadata: value.metadata,
    commitTimestampMs: value.commitTimestamp,
    expireTimestampMs: -1,
    topicId: ZERO_UUID,
  };
}
