/** `console-consumer --output`: prints records in another form than Kafka's lines. */
import type { CommandContext } from '../command.ts';
import { usageError } from '../command-error.ts';
import type { ParsedOptions } from '../parser/parsed-options.ts';
import { formatOf } from '../show/format.ts';
import { paints } from '../show/paint.ts';
import type { BulkOutput } from './bulk-output.ts';
import { type RecordFormat, recordFormat } from './record-formats.ts';

/** Options that only affect Kafka's lines. */
const OF_LINES = [
  'formatter',
  'formatter-property',
  'formatter-config',
  'property',
  'key-deserializer',
  'value-deserializer',
];

/** Undefined for Kafka's lines. */
export async function makeRecordFormat(
  context: CommandContext,
  options: ParsedOptions,
  output: BulkOutput,
): Promise<RecordFormat | undefined> {
  const format = formatOf(context, options);
  if (format === 'text') return undefined;
  const other = OF_LINES.find((name) => options.has(name));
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
