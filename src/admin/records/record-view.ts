/** The fields of a consumed record, and their JSON form. */
import { isUtf8 } from 'node:buffer';
import type { RecordCursor } from '../../protocol/batch/record.ts';

/** A record from a broker or a log file. Its buffers are valid only during the callback that receives it. */
export type RecordView = Pick<RecordCursor, 'offset' | 'timestamp' | 'isLogAppendTime' | 'headers' | 'key' | 'value'>;

export type RecordVisitor = (record: RecordView, partition: number, topic: string) => void;

/** Copies a record out of the fetch buffer, which the consumer reuses. */
export function copyRecord({ offset, timestamp, isLogAppendTime, headers, key, value }: RecordView): RecordView {
  const copy = (bytes: Buffer | null) => (bytes === null ? null : Buffer.from(bytes));
  const copiedHeaders = headers.map((header) => ({ key: header.key, value: copy(header.value) }));
  return { offset, timestamp, isLogAppendTime, headers: copiedHeaders, key: copy(key), value: copy(value) };
}

/** A key or value in JSON: a string if the bytes are valid UTF-8, and Base64 otherwise. */
export type JsonBytes = string | null | { readonly base64: string };

export interface RecordJson {
  readonly topic: string;
  readonly partition: number;
  readonly offset: number;
  /** An ISO 8601 string, a number if the time is outside the range of `Date`, or null if the record has none. */
  readonly timestamp: string | number | null;
  readonly timestampType: 'CreateTime' | 'LogAppendTime';
  readonly headers: readonly { readonly key: string; readonly value: JsonBytes }[];
  readonly key: JsonBytes;
  readonly value: JsonBytes;
}

const MAX_DATE_MS = 8.64e15;

function jsonBytes(bytes: Buffer | null): JsonBytes {
  if (bytes === null) return null;
  return isUtf8(bytes) ? bytes.toString() : { base64: bytes.toString('base64') };
}

function jsonTimestamp(ms: number): RecordJson['timestamp'] {
  if (ms < 0) return null;
  return ms > MAX_DATE_MS ? ms : new Date(ms).toISOString();
}

/** Converts a record to the object that `--output json` and `kts export` print. No bytes are lost. */
export function recordData(record: RecordView, partition: number, topic: string): RecordJson {
  return {
    topic,
    partition,
    offset: record.offset,
    timestamp: jsonTimestamp(record.timestamp),
    timestampType: record.isLogAppendTime ? 'LogAppendTime' : 'CreateTime',
    headers: record.headers.map((header) => ({ key: header.key, value: jsonBytes(header.value) })),
    key: jsonBytes(record.key),
    value: jsonBytes(record.value),
  };
}
