/**
 * The records of `__transaction_state`. A key starts with a two-byte type and a value with a two-byte version. As in
 * Kafka, values use version 0 until `transaction.version` is 1, because older releases can read nothing else.
 */
import { assert } from '../../base/assert.ts';
import { int16At } from '../../protocol/batch/batch.ts';
import { decodeMessage, encodeMessage, prefixed } from '../../protocol/codec.ts';
import { ProtocolError } from '../../protocol/kafka-error.ts';
import {
  type TransactionLogValue,
  transactionLogKey,
  transactionLogValue,
} from '../../protocol/records/transaction.ts';
import type { RecordBytes, RecordSerde } from '../coordinator-shard.ts';
import {
  NO_PARTITIONS,
  NO_PRODUCER_EPOCH,
  type TopicPartitions,
  TRANSACTION_STATES,
  type TransactionMetadata,
} from './transaction-metadata.ts';

const TRANSACTION_KEY = 0;

export interface TransactionRecord {
  readonly transactionalId: string;
  /** Null for a tombstone: the transactional id has expired. */
  readonly metadata: TransactionMetadata | null;
  /** The version in which to write the value. It is not used for records that were read. */
  readonly valueVersion: number;
}

export const TRANSACTION_RECORD_SERDE: RecordSerde<TransactionRecord> = { encode: encodeRecord, decode: decodeRecord };

export function encodeRecord({ transactionalId, metadata, valueVersion }: TransactionRecord): RecordBytes {
  const key = prefixed(TRANSACTION_KEY, encodeMessage(transactionLogKey, 0, { transactionalId }));
  if (metadata === null) return { key, value: null };
  const { state, partitions } = metadata;
  assert(state !== 'Empty' || partitions.size === 0, `the empty transaction ${transactionalId} has partitions`);
  const value = encodeMessage(transactionLogValue, valueVersion, {
    producerId: metadata.producerId,
    previousProducerId: valueVersion >= 1 ? metadata.previousProducerId : -1,
    nextProducerId: valueVersion >= 1 ? metadata.nextProducerId : -1,
    producerEpoch: metadata.producerEpoch,
    transactionTimeoutMs: metadata.timeoutMs,
    transactionStatus: TRANSACTION_STATES.indexOf(state),
    transactionPartitions: state === 'Empty' ? null : encodePartitions(partitions),
    transactionLastUpdateTimestampMs: metadata.lastUpdateTimestampMs,
    transactionStartTimestampMs: metadata.startTimestampMs,
    clientTransactionVersion: valueVersion >= 1 ? metadata.clientTransactionVersion : 0,
  });
  return { key, value: prefixed(valueVersion, value) };
}

function encodePartitions(partitions: TopicPartitions) {
  return Array.from(partitions, ([topic, indexes]) => ({ topic, partitionIds: [...indexes] }));
}

/** Returns null for unknown kinds of records. Throws a ProtocolError when the bytes are no record of Kafka. */
export function decodeRecord(key: Uint8Array, value: Uint8Array | null): TransactionRecord | null {
  if (int16At(key, 0) !== TRANSACTION_KEY) return null;
  const { transactionalId } = decodeMessage(transactionLogKey, 0, key, 2);
  if (value === null) return { transactionalId, metadata: null, valueVersion: 0 };
  const valueVersion = int16At(value, 0);
  const decoded = decodeMessage(transactionLogValue, valueVersion, value, 2);
  return { transactionalId, metadata: decodeMetadata(decoded), valueVersion };
}

function decodeMetadata(value: TransactionLogValue): TransactionMetadata {
  const state = TRANSACTION_STATES[value.transactionStatus];
  if (state === undefined || state === 'Dead' || state === 'PrepareEpochFence') {
    throw new ProtocolError(`a transaction cannot be in state ${value.transactionStatus}`);
  }
  const partitions = value.transactionPartitions ?? [];
  return {
    producerId: value.producerId,
    previousProducerId: value.previousProducerId,
    nextProducerId: value.nextProducerId,
    producerEpoch: value.producerEpoch,
    lastProducerEpoch: NO_PRODUCER_EPOCH,
    timeoutMs: value.transactionTimeoutMs,
    state,
    partitions:
      partitions.length === 0
        ? NO_PARTITIONS
        : new Map(partitions.map(({ topic, partitionIds }) => [topic, new Set(partitionIds)])),
    startTimestampMs: value.transactionStartTimestampMs,
    lastUpdateTimestampMs: value.transactionLastUpdateTimestampMs,
    clientTransactionVersion: value.clientTransactionVersion,
  };
}
