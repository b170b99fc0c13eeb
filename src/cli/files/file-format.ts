/** Chooses the format that `export` and `sql` write, from `--format` or the name in `--file`. */
import { TABLE_FORMATS, type TableFormat, type TableWriter } from '../../admin/records/tables/table-writer.ts';
import { counted } from '../../base/plural.ts';
import type { Command } from '../command.ts';
import { usageError } from '../command-error.ts';

export type FileFormat = TableFormat | 'json';

const FORMATS: readonly FileFormat[] = ['json', ...TABLE_FORMATS];
const STANDARD_OUTPUT = ['/dev/stdout', '/dev/fd/1'];
const ALIASES: Readonly<Record<string, FileFormat>> = { jsonl: 'json', ndjson: 'json', tab: 'tsv', pq: 'parquet' };

/** Returns the path in `--file`, unless it means standard output. */
export function outputPath({ options }: Command<unknown>): string | undefined {
  const path = options.value('file');
  return path === undefined || STANDARD_OUTPUT.includes(path) ? undefined : path;
}

export function fileFormat(command: Command<unknown>): FileFormat {
  const { options, context } = command;
  const path = outputPath(command);
  const given = options.value('format');
  const extension = /\.(\w+)$/.exec(path?.replace(/\.(?:gz|zst)$/i, '') ?? '')?.[1];
  const name = (given ?? extension ?? 'json').toLowerCase();
  const format = FORMATS.find((known) => known === name || known === ALIASES[name]);
  if (format === 'parquet' && path === undefined && context.output.outIsTerminal)
    throw usageError('Parquet is a binary format', 'pass --file NAME.parquet, or redirect the output');
  if (format !== undefined) return format;
  if (given !== undefined) throw usageError(`invalid value '${given}' for --format`, `use ${FORMATS.join(', ')}`);
  command.report(`${path} gets JSON lines; for another format, end its name in .csv, .tsv or .parquet`);
  return 'json';
}

export function reportGuardedCells(command: Command<unknown>, { guardedCells = 0 }: TableWriter): void {
  if (guardedCells === 0) return;
  const cells = counted(guardedCells, 'cell');
  command.report(`added an apostrophe to ${cells} that a spreadsheet would evaluate; --raw-csv leaves text unchanged`);
}
