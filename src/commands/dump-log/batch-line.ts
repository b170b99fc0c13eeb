/** Prints the line that Kafka's tool prints for a batch, in every message format. */

import type { LogBatch } from '../../cli/dump/log-file.ts';
import {
  attributesAt,
  BASE_TIMESTAMP_AT,
  BATCH_HEADER_BYTES,
  baseSequenceAt,
  codecAt,
  crcAt,
  crcMatches,
  int64At,
  isControlAt,
  isLogAppendTimeAt,
  isTransactionalAt,
  lastOffsetDeltaAt,
  lastSequenceAt,
  MAGIC_V2,
  MAX_TIMESTAMP_AT,
  magicAt,
  PRODUCER_ID_AT,
  partitionLeaderEpochAt,
  producerEpochAt,
  recordCountAt,
} from '../../protocol/batch/batch.ts';
import { knownCodec } from './codec-names.ts';
import { printLegacyBatch } from './legacy-batch.ts';

const DELETE_HORIZON_BIT = 0x40;

/** Formats a 64-bit integer exactly, because a corrupt file may contain values outside the safe integer range. */
export function int64Text(bytes: Buffer, at: number, plus = 0): string {
  const value = int64At(bytes, at) + plus;
  return Number.isSafeInteger(value)
    ? String(value)
    : String(BigInt.asIntN(64, bytes.readBigInt64BE(at) + BigInt(plus)));
}

export function timestampType(bytes: Buffer, at: number): 'CreateTime' | 'LogAppendTime' {
  return isLogAppendTimeAt(bytes, at) ? 'LogAppendTime' : 'CreateTime';
}

/**
 * Returns true if the batch's checksum is valid. In the legacy formats the records have checksums instead of the batch.
 */
export function isIntact({ bytes, at, size }: LogBatch): boolean {
  if (magicAt(bytes, at) < MAGIC_V2) return true;
  return size >= BATCH_HEADER_BYTES && crcMatches(bytes, at);
}

/** Prints in two parts, because Kafka's tool stops in the middle of the line when the codec is unknown. */
export function printBatch(batch: LogBatch, out: (text: string) => void): void {
  const { bytes, at, position, size } = batch;
  const magic = magicAt(bytes, at);
  if (magic < MAGIC_V2) {
    printLegacyBatch(batch, out);
    return;
  }
  const horizon =
    (attributesAt(bytes, at) & DELETE_HORIZON_BIT) === 0
      ? 'OptionalLong.empty'
      : `OptionalLong[${int64Text(bytes, at + BASE_TIMESTAMP_AT)}]`;
  out(
    `baseOffset: ${int64Text(bytes, at)} lastOffset: ${int64Text(bytes, at, lastOffsetDeltaAt(bytes, at))}` +
      ` count: ${recordCountAt(bytes, at)} baseSequence: ${baseSequenceAt(bytes, at)} lastSequence: ${lastSequenceAt(bytes, at)}` +
      ` producerId: ${int64Text(bytes, at + PRODUCER_ID_AT)} producerEpoch: ${producerEpochAt(bytes, at)}` +
      ` partitionLeaderEpoch: ${partitionLeaderEpochAt(bytes, at)} isTransactional: ${isTransactionalAt(bytes, at)}` +
      ` isControl: ${isControlAt(bytes, at)} deleteHorizonMs: ${horizon}`,
  );
  out(
    ` position: ${position} ${timestampType(bytes, at)}: ${int64Text(bytes, at + MAX_TIMESTAMP_AT)} size: ${size}` +
      ` magic: ${magic} compresscodec: ${knownCodec(codecAt(bytes, at))} crc: ${crcAt(bytes, at)} isvalid: ${isIntact(batch)}\n`,
  );
}
