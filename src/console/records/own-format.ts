/** How the commands that read many topics print records: a line for each, or what --output and --values name. */
import type { CommandContext } from '../command.ts';
import { usageError } from '../command-error.ts';
import type { BulkOutput } from '../consumer/bulk-output.ts';
import { type RecordFormat, recordFormat } from '../consumer/record-formats.ts';
import type { ParsedOptions } from '../parser/parsed-options.ts';
import { formatOf } from '../show/format.ts';
import { paints } from '../show/paint.ts';
import { lineFormat, valueFormat } from './line-format.ts';

export async function ownFormat(
  context: CommandContext,
  options: ParsedOptions,
  output: BulkOutput,
  { withTopic, found }: { readonly withTopic: boolean; readonly found?: RegExp | undefined },
): Promise<RecordFormat> {
  const format = options.has('output') ? formatOf(context, options) : 'text';
  if (options.has('values')) {
    if (options.has('output')) throw usageError('--values and --output do not go together', 'give one of them');
    return valueFormat(output, context.output.outIsTerminal);
  }
  const paint = await paints(context.output.colour);
  if (format === 'text') return lineFormat(output, { paint, found: context.output.colour ? found : undefined });
  const columns = context.output.outIsTerminal ? context.terminal?.columns : undefined;
  return recordFormat(format, output, { paint, columns, withTopic, isRawCsv: options.has('raw-csv') });
}
