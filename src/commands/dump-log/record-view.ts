/**
 * Shows log records as a table, JSON, YAML, CSV or lines of text. JSON from a decoder is embedded as data, not as a
 * string.
 */

import { recordData } from '../../admin/records/record-view.ts';
import { tryJson } from '../../base/try-json.ts';
import type { BulkOutput } from '../../cli/consumer/bulk-output.ts';
import { type RecordFormat, recordFormat, type TableSettings, textWriter } from '../../cli/consumer/record-formats.ts';
import type { Format } from '../../cli/show/shown.ts';
import { yamlText } from '../../cli/show/yaml.ts';
import type { RecordHeader } from '../../protocol/batch/record.ts';
import type { RecordText, StoredRecord } from './decoder.ts';
import type { StoredPartition } from './find-files.ts';

export interface TimedRecord extends StoredRecord {
  readonly timestamp: number;
  readonly isLogAppendTime: boolean;
  readonly headers: readonly RecordHeader[];
}

export interface RecordView {
  /** `text` is the decoder's output. It is undefined if the topic has no decoder. */
  show(record: TimedRecord, place: StoredPartition, text: RecordText | undefined): void;
  flush(): void;
}

/** Parses JSON, turning unsafe integers into strings so that they stay exact. Other text is returned unchanged. */
function parsed(text: string | undefined): unknown {
  if (text === undefined) return null;
  if (!text.startsWith('{')) return text;
  const exact = (_: string, value: unknown, context?: { readonly source?: string }) =>
    typeof value === 'number' && Number.isInteger(value) && !Number.isSafeInteger(value) ? context?.source : value;
  return tryJson(text, exact) ?? text;
}

const asBytes = (text: string | undefined) => (text === undefined ? null : Buffer.from(text));

/** Returns the record with the decoder's output as its key and value. */
export function decodedRecord(record: TimedRecord, text: RecordText | undefined): TimedRecord {
  if (text === undefined) return record;
  const { offset, timestamp, isLogAppendTime, headers } = record;
  return { offset, timestamp, isLogAppendTime, headers, key: asBytes(text.key), value: asBytes(text.value) };
}

function line({ offset, timestamp, isLogAppendTime, key, value }: TimedRecord, text: RecordText | undefined): string {
  const shown = text ?? { key: key?.toString(), value: value?.toString() };
  const fields = [
    `offset: ${offset} ${isLogAppendTime ? 'LogAppendTime' : 'CreateTime'}: ${timestamp}`,
    ...(shown.key === undefined ? [] : [`key: ${shown.key}`]),
    ...(shown.value === undefined ? [] : [`payload: ${shown.value}`]),
  ];
  return fields.join(' ');
}

export interface RecordViewSettings extends TableSettings {
  /** The records belong to several topics. */
  readonly hasTitles: boolean;
  /** The format of --fields, which replaces the others. */
  readonly fields?: RecordFormat | undefined;
}

export function recordView(format: Format, output: BulkOutput, settings: RecordViewSettings): RecordView {
  const put = textWriter(output);
  const { fields } = settings;
  const flush = () => output.flush();
  if (fields !== undefined) {
    return {
      show: (record, { topic, partition }, text) => fields.format(decodedRecord(record, text), partition, topic),
      flush: () => {
        fields.flush();
        flush();
      },
    };
  }
  if (format === 'text') {
    return {
      show: (record, { topic, partition }, text) => put(`${topic}-${partition} ${line(record, text)}\n`),
      flush,
    };
  }
  if (format === 'table' || format === 'csv') {
    const rows = recordFormat(format, output, settings);
    let last: string | undefined;
    return {
      show: (record, { topic, partition }, text) => {
        // A table has no topic column, so the topic name is printed above its rows.
        if (format === 'table' && topic !== last && settings.hasTitles) {
          rows.flush();
          put(`${last === undefined ? '' : '\n'}${settings.paint('head', topic)}\n`);
        }
        last = topic;
        rows.format(decodedRecord(record, text), partition, topic);
      },
      flush: () => {
        rows.flush();
        flush();
      },
    };
  }
  return {
    show: (record, { topic, partition }, text) => {
      const plain = recordData(record, partition, topic);
      const data = text === undefined ? plain : { ...plain, key: parsed(text.key), value: parsed(text.value) };
      put(format === 'json' ? `${JSON.stringify(data)}\n` : `---\n${yamlText(data)}`);
    },
    flush,
  };
}
