/**
 * The records of `__share_group_state`. A snapshot holds a share partition's whole state, and an update holds the
 * changes since. A key starts with a two-byte type and a value with a two-byte version.
 */
import { int16At } from '../../protocol/batch/batch.ts';
import { decodeMessage, encodeMessage, prefixed } from '../../protocol/codec.ts';
import { ProtocolError } from '../../protocol/kafka-error.ts';
import {
  type ShareSnapshotValue,
  type ShareUpdateValue,
  shareSnapshotKey,
  shareSnapshotValue,
  shareUpdateKey,
  shareUpdateValue,
} from '../../protocol/records/share.ts';
import type { RecordBytes, RecordSerde } from '../coordinator-shard.ts';
import type { SharePartitionKey } from './persister.ts';

const SNAPSHOT = 0;
const UPDATE = 1;
const VALUE_VERSION = 0;

export type ShareRecord =
  /** Null is a tombstone: the state is deleted. */
  | { readonly key: SharePartitionKey; readonly snapshot: ShareSnapshotValue | null }
  | { readonly key: SharePartitionKey; readonly update: ShareUpdateValue };

export const SHARE_RECORD_SERDE: RecordSerde<ShareRecord> = { encode: encodeRecord, decode: decodeRecord };

export function encodeRecord(record: ShareRecord): RecordBytes {
  if ('update' in record) {
    const value = encodeMessage(shareUpdateValue, VALUE_VERSION, record.update);
    return {
      key: prefixed(UPDATE, encodeMessage(shareUpdateKey, 0, record.key)),
      value: prefixed(VALUE_VERSION, value),
    };
  }
  const key = prefixed(SNAPSHOT, encodeMessage(shareSnapshotKey, 0, record.key));
  if (record.snapshot === null) return { key, value: null };
  return { key, value: prefixed(VALUE_VERSION, encodeMessage(shareSnapshotValue, VALUE_VERSION, record.snapshot)) };
}

/** Returns null for unknown record types. Throws a ProtocolError if the bytes are not a valid record. */
export function decodeRecord(key: Uint8Array, value: Uint8Array | null): ShareRecord | null {
  const kind = int16At(key, 0);
  if (kind === SNAPSHOT) {
    const snapshot = value === null ? null : decodeMessage(shareSnapshotValue, int16At(value, 0), value, 2);
    return { key: decodeMessage(shareSnapshotKey, 0, key, 2), snapshot };
  }
  if (kind !== UPDATE) return null;
  if (value === null) throw new ProtocolError('a share partition update has no value');
  return {
    key: decodeMessage(shareUpdateKey, 0, key, 2),
    update: decodeMessage(shareUpdateValue, int16At(value, 0), value, 2),
  };
}
