/**
 * Debezium's offsets. A position is either between transactions, or inside one. An LSN alone cannot describe the latter,
 * because transactions overlap in the WAL and COPY gives many rows one LSN (DBZ-6204).
 */
import { ConfigError } from '../../../../config/config-error.ts';
import type { SourcePosition } from '../../data/record.ts';

/**
 * One change can produce three records. All but the last carry the position before the change and, under this key, the
 * number of records already written. Debezium ignores the key and repeats the whole change.
 */
export const WRITTEN_RECORDS = 'kts_records_written';

export interface ResumePoint {
  /** Every transaction that committed before this LSN has been written. */
  readonly lsn: bigint;
  readonly isInSnapshot: boolean;
  /** The next transaction, if it has been written up to the change with this LSN and this ordinal within the LSN. */
  readonly partial: { readonly transactionId: bigint; readonly lsn: bigint; readonly ordinal: number } | null;
  readonly writtenRecords: number;
}

const LSN_KEYS = ['lsn', 'lsn_proc', 'lsn_commit'];
const CHANGE_TYPES = ['INSERT', 'UPDATE', 'DELETE', 'TRUNCATE'];
/** A message precedes the changes that share its LSN, and BEGIN precedes both. */
const ORDINALS: Readonly<Record<string, number>> = { BEGIN: -1, MESSAGE: 0 };

export function lsnText(lsn: bigint): string {
  return `${(lsn >> 32n).toString(16)}/${(lsn & 0xffff_ffffn).toString(16)}`.toUpperCase();
}

export function parseLsn(text: string): bigint {
  const [high, low] = text.split('/');
  return (BigInt(`0x${high}`) << 32n) | BigInt(`0x${low}`);
}

function integer(offset: SourcePosition, key: string): bigint | null {
  const value = offset[key] ?? null;
  if (value === null) return null;
  if ((typeof value === 'bigint' || Number.isSafeInteger(value)) && BigInt(value) >= 0n) return BigInt(value);
  throw new ConfigError(`invalid offset: '${key}' must be an integer of 0 or more, but is '${value}'`);
}

/** Throws a ConfigError for an offset that neither kts nor Debezium has written. */
export function resumePoint(offset: SourcePosition): ResumePoint {
  const [lsn = null, processed = null, commit = null] = LSN_KEYS.map((key) => integer(offset, key));
  const last = lsn ?? processed;
  if (last === null) throw new ConfigError("invalid offset: 'lsn' is missing");
  const isFinished = offset['snapshot_completed'] === true || offset['last_snapshot_record'] === true;
  // The stream continues during an incremental snapshot, so such an offset is a position in the stream.
  const isInSnapshot = !['false', 'INCREMENTAL'].includes(String(offset['snapshot'] || false)) && !isFinished;
  const transactionId = integer(offset, 'txId');
  const type = String(offset['messageType']);
  const ordinal = CHANGE_TYPES.includes(type) ? Number(integer(offset, 'lsn_events_processed') ?? 1) : ORDINALS[type];
  const partial = transactionId === null || ordinal === undefined ? null : { transactionId, lsn: last, ordinal };
  // A transaction commits after its changes, so starting at one of them does not skip the transaction.
  const start = commit !== null && commit > last ? commit : last;
  return { lsn: start, isInSnapshot, partial, writtenRecords: Number(integer(offset, WRITTEN_RECORDS) ?? 0) };
}

/** Returns the LSN to which the slot may advance once Kafka has this offset. */
export function confirmableLsn(offset: SourcePosition): bigint | null {
  return integer(offset, 'lsn_commit');
}

export function snapshotOffset(lsn: bigint, timeUs: bigint, txId: bigint | null = null): SourcePosition {
  return {
    last_snapshot_record: false,
    lsn,
    ...(txId !== null && { txId }),
    ts_usec: timeUs,
    snapshot: 'INITIAL',
    snapshot_completed: false,
  };
}

export function transactionIdOf(offset: SourcePosition): bigint | null {
  return integer(offset, 'txId');
}

/** `txId` is the latest transaction before the LSN, if it is known. */
export function commitOffset(lsn: bigint, timeUs: bigint, txId: bigint | null = null): SourcePosition {
  return {
    lsn_proc: lsn,
    messageType: 'COMMIT',
    lsn_commit: lsn,
    lsn,
    ...(txId !== null && { txId }),
    ts_usec: timeUs,
  };
}
