/** The `--output`, `--fields`, `--format` and `--pretty` options of the console consumers, which replace Kafka's formatters. */
import { printable } from '../../base/printable.ts';
import type { CommandContext } from '../command.ts';
import { usageError } from '../command-error.ts';
import type { ParsedOptions } from '../parser/parsed-options.ts';
import { choosePrettyJson } from '../records/pretty-json.ts';
import { formatOf } from '../show/format.ts';
import { paints } from '../show/paint.ts';
import type { BulkOutput } from './bulk-output.ts';
import { type RecordFormat, recordFormat } from './record-formats.ts';

/** Options that apply only to Kafka's formatters. */
const FORMATTER_OPTIONS = [
  'formatter',
  'formatter-property',
  'formatter-config',
  'property',
  'key-deserializer',
  'value-deserializer',
];

/** Returns undefined for `--output text`, which uses Kafka's formatters. */
export async function makeRecordFormat(
  context: CommandContext,
  options: ParsedOptions,
  output: BulkOutput,
): Promise<RecordFormat | undefined> {
  const format = formatOf(context, options);
  const other = FORMATTER_OPTIONS.find((name) => options.has(name));
  if (options.has('fields')) {
    if (other !== undefined) throw usageError(`--fields cannot be combined with --${other}`);
    return (await import('../records/field-format.ts')).fieldFormat(context, options, output);
  }
  if (format === 'text') return undefined;
  if (other !== undefined) {
    throw usageError(`--${other} cannot be combined with --output ${format}`, 'formatters apply only to --output text');
  }
  const columns = context.output.outIsTerminal ? context.terminal?.columns : undefined;
  return recordFormat(format, output, {
    paint: await paints(context.output.colour),
    columns,
    pretty: options.row('pretty') && (await choosePrettyJson(context, options)),
    isRawCsv: options.has('raw-csv'),
  });
}

/** Returns the format of `--format`, or values with pretty JSON. Returns undefined if Kafka's formatters apply. */
export async function makeTextFormat(
  context: CommandContext,
  options: ParsedOptions,
  output: BulkOutput,
): Promise<RecordFormat | undefined> {
  if (options.has('fields')) return undefined;
  const own = ['format', 'pretty'].find((name) => options.has(name));
  const other = FORMATTER_OPTIONS.find((name) => options.has(name));
  if (own !== undefined && other !== undefined) throw usageError(`--${own} cannot be combined with --${other}`);
  if (own === 'format') return (await import('../records/format-string.ts')).formatOption(context, options, output);
  const isText = !options.has('output') || formatOf(context, options) === 'text';
  const pretty = other === undefined && isText ? await choosePrettyJson(context, options) : undefined;
  if (pretty === undefined) return undefined;
  return {
    format: ({ value, decoding }) => {
      const text = value?.toString() ?? 'null';
      // Without --pretty or a schema, a value that is not JSON is printed as Kafka's default formatter prints it.
      const isEscaped = context.output.outIsTerminal && (own === 'pretty' || decoding?.value !== undefined);
      const shown = pretty(text) ?? (isEscaped || value === null ? printable(text) : undefined);
      const bytes = shown === undefined ? (value as Buffer) : Buffer.from(shown);
      output.line(bytes, 0, bytes.length, 10);
    },
    flush: () => undefined,
  };
}
