/** The `--output` option of the console consumers, which replaces Kafka's formatters with a structured format. */
import type { CommandContext } from '../command.ts';
import { usageError } from '../command-error.ts';
import type { ParsedOptions } from '../parser/parsed-options.ts';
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
  if (format === 'text') return undefined;
  const other = FORMATTER_OPTIONS.find((name) => options.has(name));
  if (other !== undefined) {
    throw usageError(`--${other} cannot be combined with --output ${format}`, 'formatters apply only to --output text');
  }
  const columns = context.output.outIsTerminal ? context.terminal?.columns : undefined;
  return recordFormat(format, output, {
    paint: await paints(context.output.colour),
    columns,
    isRawCsv: options.has('raw-csv'),
  });
}
