/** Prints the fields of records that --fields selects. Paths such as `value.items[0].id` are written as in --where. */
import { JsonDocument, parsePath, valuesAt } from '../../admin/records/json-path.ts';
import { type RecordJson, type RecordView, recordData } from '../../admin/records/record-view.ts';
import { csvLine } from '../../base/csv.ts';
import type { CommandContext } from '../command.ts';
import { usageError } from '../command-error.ts';
import type { BulkOutput } from '../consumer/bulk-output.ts';
import { type RecordFormat, streamedTable, textWriter } from '../consumer/record-formats.ts';
import type { ParsedOptions } from '../parser/parsed-options.ts';
import { tabbedLine, toCell } from '../show/cell-text.ts';
import { isSameField, requestedFields, unknownField } from '../show/field-names.ts';
import { formatOf } from '../show/format.ts';
import { paints } from '../show/paint.ts';
import { yamlText } from '../show/yaml.ts';
import { choosePrettyJson } from './pretty-json.ts';

const FIELDS = ['topic', 'partition', 'offset', 'timestamp', 'timestampType', 'key', 'value', 'headers'] as const;

type FieldReader = (data: RecordJson, record: RecordView) => unknown;
type Visited = Parameters<RecordFormat['format']>;

/** A part that was decoded with a schema is embedded as JSON, as it is without --fields. */
function partReader(part: 'key' | 'value'): FieldReader {
  return ({ [part]: text }, { decoding }) => {
    if (typeof text !== 'string' || decoding?.[part]?.schema === undefined) return text;
    return new JsonDocument(`[${text}]`).select((root) => valuesAt(root, [0]))[0] ?? text;
  };
}

function fieldReader(name: string): FieldReader {
  const field = FIELDS.find((known) => isSameField(known, name));
  if (field === 'key' || field === 'value') return partReader(field);
  if (field !== undefined) return (data) => data[field];
  const [root = ''] = /^(?:key|value|headers?)/.exec(name) ?? [];
  const { steps, end } = parsePath(name, root.length);
  if (root === '' || steps.length === 0 || end < name.length) {
    throw unknownField(name, [...FIELDS, 'key.PATH', 'value.PATH', 'header.NAME']);
  }
  if (root !== 'key' && root !== 'value') {
    const header = steps.join('.');
    return ({ headers }) => headers.findLast(({ key }) => key === header)?.value;
  }
  return ({ [root]: text }) => {
    const found = typeof text === 'string' ? new JsonDocument(text).select((json) => valuesAt(json, steps)) : [];
    return steps.includes(null) ? found : found[0];
  };
}

export async function fieldFormat(
  context: CommandContext,
  options: ParsedOptions,
  output: BulkOutput,
): Promise<RecordFormat> {
  const other = ['format', 'values'].find((name) => options.has(name));
  if (other !== undefined) throw usageError(`--fields cannot be combined with --${other}`);
  const names = requestedFields(options);
  const readers = names.map(fieldReader);
  const valuesOf = (...[record, partition, topic]: Visited) => {
    const data = recordData(record, partition, topic);
    return readers.map((read) => read(data, record) ?? null);
  };
  const put = textWriter(output);
  const format = formatOf(context, options);
  if (options.has('pretty') && format !== 'json') throw usageError('--pretty with --fields requires --json');
  if (format === 'table') {
    const heads = names.map((key) => ({
      head: key.toUpperCase(),
      key,
      right: key === 'partition' || key === 'offset',
    }));
    const columns = context.output.outIsTerminal ? context.terminal?.columns : undefined;
    const settings = { paint: await paints(context.output.colour), columns };
    return streamedTable(put, settings, heads, (...record) => valuesOf(...record).map(toCell));
  }
  const pretty = options.row('pretty') && (await choosePrettyJson(context, options));
  const lineOf = (values: readonly unknown[]): string => {
    if (format === 'text') return tabbedLine(values.map(toCell));
    if (format === 'csv') return csvLine(values.map(toCell), options.has('raw-csv'));
    const data = Object.fromEntries(names.map((name, at) => [name, values[at]]));
    if (format === 'yaml') return `---\n${yamlText(data)}`;
    const json = JSON.stringify(data);
    return `${pretty?.(json) ?? json}\n`;
  };
  let head = format === 'csv' ? lineOf(names) : '';
  return {
    format: (...record) => {
      put(head + lineOf(valuesOf(...record)));
      head = '';
    },
    flush: () => undefined,
  };
}
