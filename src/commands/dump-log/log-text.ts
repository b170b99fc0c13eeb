/** Prints a segment or a snapshot in the format of Kafka's tool: one line per batch, and optionally one per record. */

import { javaError } from '../../cli/dump/java-error.ts';
import type { LogBatch, LogFile } from '../../cli/dump/log-file.ts';
import {
  addSequence,
  baseOffsetAt,
  baseSequenceAt,
  isControlAt,
  MAGIC_V2,
  magicAt,
} from '../../protocol/batch/batch.ts';
import { RecordCursor } from '../../protocol/batch/record.ts';
import { decodeMessage } from '../../protocol/codec.ts';
import { ProtocolError } from '../../protocol/kafka-error.ts';
import { messageJson } from '../../protocol/message-json.ts';
import {
  kRaftVersionRecord,
  leaderChangeMessage,
  snapshotFooterRecord,
  snapshotHeaderRecord,
  votersRecord,
} from '../../protocol/records/control.ts';
import type { Message } from '../../protocol/schema.ts';
import { printBatch, timestampType } from './batch-line.ts';
import type { Decoder, StoredRecord } from './decoder.ts';
import { legacyRecords } from './legacy-batch.ts';
import type { Mismatches } from './mismatches.ts';

const MESSAGES: ReadonlyMap<number, readonly [string, Message]> = new Map([
  [2, ['LeaderChange:', leaderChangeMessage]],
  [3, ['SnapshotHeader', snapshotHeaderRecord]],
  [4, ['SnapshotFooter', snapshotFooterRecord]],
  [5, ['KRaftVersion', kRaftVersionRecord]],
  [6, ['KRaftVoters', votersRecord]],
]);

interface ControlRecord {
  readonly key: Buffer | null;
  readonly value: Buffer | null;
}

/** Returns the text that Kafka's tool prints after the metadata of a control record. */
function controlText({ key, value }: ControlRecord): string {
  if (key === null || key.length < 4) {
    const bytes = key?.length ?? 0;
    throw javaError(`the key of a control record has ${bytes} bytes, not 4`, {
      exception: 'org.apache.kafka.common.InvalidRecordException',
      text: `Invalid value size found for control record key. Must have at least 4 bytes, but found only ${bytes}`,
    });
  }
  const type = key.readInt16BE(2);
  const content = value ?? Buffer.alloc(0);
  if (type === 0 || type === 1) {
    return `endTxnMarker: ${type === 0 ? 'ABORT' : 'COMMIT'} coordinatorEpoch: ${content.readInt32BE(2)}`;
  }
  const known = MESSAGES.get(type);
  if (known === undefined) return `controlType: UNKNOWN(${type})`;
  const [name, message] = known;
  // Each of these messages begins with its version.
  const version = content.readInt16BE(0);
  return `${name} ${messageJson(message, version, decodeMessage(message, version, content))}`;
}

export interface LogTextSettings {
  /** Prints a line for each record. */
  readonly isDeep: boolean;
  /** Decodes the keys and values; undefined when they are not printed. */
  readonly decoder: Decoder | undefined;
  readonly withoutMetadata: boolean;
}

interface LogTextOutput {
  readonly path: string;
  readonly out: (text: string) => void;
  readonly mismatches: Mismatches;
}

const NOTHING = { key: undefined, value: undefined };

/** Converts errors about corrupt records to the exceptions that Kafka's tool throws. */
function withRecordErrors({ position }: LogBatch, read: () => void): void {
  try {
    read();
  } catch (error) {
    if (!(error instanceof ProtocolError)) throw error;
    const isCodecError = /^corrupt .* data/.test(error.message);
    throw javaError(`the records of the batch at position ${position} cannot be read: ${error.message}`, {
      exception: `org.apache.kafka.common.${isCodecError ? 'KafkaException' : 'InvalidRecordException'}`,
      text: isCodecError ? 'Failed to decompress record stream' : error.message,
      hint: 'omit --print-data-log and --deep-iteration to print only the batch headers',
    });
  }
}

export class LogText {
  readonly #settings: LogTextSettings;
  readonly #output: LogTextOutput;
  #lastOffset = -1;

  constructor(settings: LogTextSettings, output: LogTextOutput) {
    this.#settings = settings;
    this.#output = output;
  }

  /** Returns the position after the last complete batch. */
  print(log: LogFile): number {
    let end = 0;
    for (const batch of log.batches()) {
      printBatch(batch, this.#output.out);
      if (this.#settings.isDeep) withRecordErrors(batch, () => this.#records(batch));
      end = batch.position + batch.size;
    }
    return end;
  }

  #records(batch: LogBatch): void {
    const { bytes, at } = batch;
    if (magicAt(bytes, at) < MAGIC_V2) {
      for (const record of legacyRecords(batch)) {
        const { offset, timestamp, key, value, crc, isIntact } = record;
        const sizes = `keySize: ${key?.length ?? -1} valueSize: ${value?.length ?? -1}`;
        const metadata = `| offset: ${offset} ${record.timestampType}: ${timestamp} ${sizes} isValid: ${isIntact} crc: ${crc}`;
        this.#record(record, metadata, false);
      }
      return;
    }
    const isControl = isControlAt(bytes, at);
    const type = timestampType(bytes, at);
    const firstSequence = baseSequenceAt(bytes, at);
    const baseOffset = baseOffsetAt(bytes, at);
    const cursor = RecordCursor.open(bytes, at);
    while (cursor.next()) {
      const { offset, timestamp, keyLength, valueLength } = cursor;
      const sequence = firstSequence < 0 ? -1 : addSequence(firstSequence, offset - baseOffset);
      const headers = cursor.hasHeaders ? cursor.headers.map((header) => header.key).join() : '';
      const metadata =
        `| offset: ${offset} ${type}: ${timestamp} keySize: ${Math.max(-1, keyLength)} valueSize: ${Math.max(-1, valueLength)}` +
        ` sequence: ${sequence} headerKeys: [${headers}]`;
      this.#record(cursor, metadata, isControl);
    }
  }

  #record(record: StoredRecord, metadata: string, isControl: boolean): void {
    const { out, path, mismatches } = this.#output;
    const { decoder, withoutMetadata } = this.#settings;
    if (record.offset !== this.#lastOffset + 1) mismatches.gap(path, this.#lastOffset, record.offset);
    this.#lastOffset = record.offset;
    // The metadata is printed before decoding, which may fail.
    if (!withoutMetadata) out(isControl ? `${metadata} ${controlText(record)}` : metadata);
    const { key, value } = decoder === undefined || isControl ? NOTHING : decoder(record);
    const keyText = key === undefined ? '' : ` key: ${key}`;
    const text = value === undefined ? keyText : `${keyText} payload: ${value}`;
    out(withoutMetadata && text !== '' ? `|${text}\n` : `${text}\n`);
  }
}
