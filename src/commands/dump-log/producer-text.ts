/** Prints producer snapshots and transaction indexes in the format of Kafka's tool. */

import { javaError } from '../../cli/dump/java-error.ts';
import { crc32c } from '../../protocol/batch/crc32c.ts';
import { decodeMessage } from '../../protocol/codec.ts';
import { abortedTxn, producerSnapshot } from '../../protocol/records/storage-files.ts';

const SNAPSHOT_VERSION = 1;
const CRC_AT = 2;
const ENTRIES_AT = 6;
const ENTRY_BYTES = 46;
const ABORTED_BYTES = 34;

/** A producer snapshot is corrupt. The message is Kafka's. */
export class CorruptSnapshotError extends Error {
  override readonly name = 'CorruptSnapshotError';
}

const optionalLong = (value: number) => (value < 0 ? 'OptionalLong.empty' : `OptionalLong[${value}]`);

export function producerLines(bytes: Buffer): string[] {
  const { crc, producerEntries } = readSnapshot(bytes);
  const computed = crc32c(bytes, ENTRIES_AT);
  if (crc !== computed) {
    const message = `Stored crc: ${crc}. Computed crc: ${computed}`;
    throw new CorruptSnapshotError(`Snapshot is corrupt (CRC is no longer valid). ${message}`);
  }
  return producerEntries.map((entry) => {
    const { lastSequence, lastOffset, offsetDelta, timestamp } = entry;
    const first = lastSequence >= offsetDelta ? lastSequence - offsetDelta : lastSequence - offsetDelta + 2 ** 31;
    const state =
      `producerId: ${entry.producerId} producerEpoch: ${entry.epoch} coordinatorEpoch: ${entry.coordinatorEpoch}` +
      ` currentTxnFirstOffset: ${optionalLong(entry.currentTxnFirstOffset)} lastTimestamp: ${timestamp}`;
    if (lastOffset < 0) return state;
    return `${state} firstSequence: ${first} lastSequence: ${lastSequence} lastOffset: ${lastOffset} offsetDelta: ${offsetDelta} timestamp: ${timestamp}`;
  });
}

function readSnapshot(bytes: Buffer) {
  const invalid = (why: string) => new CorruptSnapshotError(`Snapshot failed schema validation: ${why}`);
  // Kafka's tool prints `null` when the file is too short.
  if (bytes.length < CRC_AT) throw invalid('null');
  const version = bytes.readInt16BE(0);
  if (version !== SNAPSHOT_VERSION) throw invalid(`Snapshot contained an unknown file version ${version}`);
  if (bytes.length < ENTRIES_AT + 4) throw invalid('null');
  const count = bytes.readInt32BE(ENTRIES_AT);
  const left = bytes.length - ENTRIES_AT - 4;
  if (count > left) {
    throw invalid(`Tried to allocate a collection of size ${count}, but there are only ${left} bytes remaining.`);
  }
  if (count * ENTRY_BYTES > left) throw invalid('null');
  return decodeMessage(producerSnapshot, SNAPSHOT_VERSION, bytes, CRC_AT);
}

export function abortedLines(path: string, bytes: Buffer): string[] {
  const lines: string[] = [];
  for (let at = 0; at + ABORTED_BYTES <= bytes.length; at += ABORTED_BYTES) {
    const version = bytes.readInt16BE(at);
    if (version !== 0) {
      throw javaError(`${path} has an entry with the unknown version ${version}`, {
        exception: 'org.apache.kafka.common.KafkaException',
        text: `Unexpected aborted transaction version ${version} in transaction index ${path}, supported version range is 0 to 0`,
      });
    }
    const { producerId, firstOffset, lastOffset, lastStableOffset } = decodeMessage(abortedTxn, 0, bytes, at + 2);
    lines.push(
      `version: 0 producerId: ${producerId} firstOffset: ${firstOffset} lastOffset: ${lastOffset} lastStableOffset: ${lastStableOffset}`,
    );
  }
  return lines;
}
