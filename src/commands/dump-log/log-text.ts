/** Prints a log or a snapshot in the format of Kafka's tool: a line for each batch, and on request one for each record. */

import { javaError } from '../../console/dump/java-error.ts';
import type { LogBatch, LogFile } from '../../console/dump/log-file.ts';
import {
  addSequence,
  baseOffsetAt,
  baseSequenceAt,
  isControlAt,
  MAGIC_V2,
  magicAt,
} from '../../protocol/batch/batch.ts';
import { RecordCursor } from '../../protocol/batch/record.ts';
import { ProtocolError } from '../../protocol/kafka-error.ts';
import { printBatch, timestampType } from './batch-line.ts';
import { controlText } from './control-record.ts';
import type { Decoder, StoredRecord } from './decoder.ts';
import type { Findings } from './findings.ts';
import { legacyRecords } from './legacy-batch.ts';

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
  readonly findings: Findings;
}

const NOTHING = { key: undefined, value: undefined };

/** Converts errors about damaged records to the exceptions of Kafka's tool. */
function readableRecords({ position }: LogBatch, read: () => void): void {
  try {
    read();
  } catch (error) {
    if (!(error instanceof ProtocolError)) throw error;
    const isOfCodec = /^corrupt .* data/.test(error.message);
    throw javaError(`the records of the batch at position ${position} cannot be read: ${error.message}`, {
      exception: `org.apache.kafka.common.${isOfCodec ? 'KafkaException' : 'InvalidRecordException'}`,
      text: isOfCodec ? 'Failed to decompress record stream' : error.message,
      hint: 'without --print-data-log and --deep-iteration the batches alone are printed',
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

  /** Returns the position behind the last whole batch. */
  print(log: LogFile): number {
    let end = 0;
    for (const batch of log.batches()) {
      printBatch(batch, this.#output.out);
      if (this.#settings.isDeep) readableRecords(batch, () => this.#records(batch));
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
    const { out, path, findings } = this.#output;
    const { decoder, withoutMetadata } = this.#settings;
    if (record.offset !== this.#lastOffset + 1) findings.gap(path, this.#lastOffset, record.offset);
    this.#lastOffset = record.offset;
    // The metadata is printed before decoding, which may fail.
    if (!withoutMetadata) out(isControl ? `${metadata} ${controlText(record)}` : metadata);
    const { key, value } = decoder === undefined || isControl ? NOTHING : decoder(record);
    const keyText = key === undefined ? '' : ` key: ${key}`;
    const text = value === undefined ? keyText : `${keyText} payload: ${value}`;
    out(withoutMetadata && text !== '' ? `|${text}\n` : `${text}\n`);
  }
}
