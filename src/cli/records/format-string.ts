/** The `--format` option: prints records with a format string, as `kcat -f` does. */
import type { RecordView } from '../../admin/records/record-view.ts';
import { printable } from '../../base/printable.ts';
import type { CommandContext } from '../command.ts';
import { usageError } from '../command-error.ts';
import type { BulkOutput } from '../consumer/bulk-output.ts';
import type { RecordFormat } from '../consumer/record-formats.ts';
import type { ParsedOptions } from '../parser/parsed-options.ts';
import { unescapeBytes } from './escapes.ts';

type Field = (record: RecordView, partition: number, topic: string) => Buffer;

const EMPTY = Buffer.alloc(0);
const NULL_HEADER = Buffer.from('NULL');
const TOKEN = /%.?|\\x[\da-fA-F]{1,2}|\\.?|[^%\\]+/gsu;
const HINT = 'use %s value, %k key, %h headers, %t topic, %p partition, %o offset, %T timestamp, %S, %K, %R or %%';

const decimal = (number: number) => Buffer.from(String(number));

function int32(number: number): Buffer {
  const bytes = Buffer.alloc(4);
  bytes.writeInt32BE(number);
  return bytes;
}

function headerList({ headers }: RecordView): Buffer {
  return Buffer.concat(
    headers.flatMap(({ key, value }, i) => [Buffer.from(`${i === 0 ? '' : ','}${key}=`), value ?? NULL_HEADER]),
  );
}

const FIELDS: Readonly<Record<string, Field>> = {
  '%s': ({ value }) => value ?? EMPTY,
  '%S': ({ value }) => decimal(value?.length ?? -1),
  '%R': ({ value }) => int32(value?.length ?? -1),
  '%k': ({ key }) => key ?? EMPTY,
  '%K': ({ key }) => decimal(key?.length ?? -1),
  '%T': ({ timestamp }) => decimal(timestamp),
  '%h': headerList,
  '%t': (_record, _partition, topic) => Buffer.from(topic),
  '%p': (_record, partition) => decimal(partition),
  '%o': ({ offset }) => decimal(offset),
};

function literalOf(token: string): Buffer {
  if (token === '%%') return Buffer.from('%');
  if (token.startsWith('%')) throw usageError(`unknown placeholder '${token}' in --format`, HINT);
  return unescapeBytes(token);
}

function compileToken(token: string, isForTerminal: boolean): Field {
  const field = token.startsWith('%') ? FIELDS[token] : undefined;
  if (field !== undefined) {
    return isForTerminal ? (...record) => Buffer.from(printable(field(...record).toString())) : field;
  }
  const literal = literalOf(token);
  return () => literal;
}

/** On a terminal, control characters in record data are escaped. Elsewhere, the bytes are printed unchanged. */
export function stringFormat(text: string, output: Pick<BulkOutput, 'bytes'>, isForTerminal: boolean): RecordFormat {
  if (text === '') throw usageError('--format cannot be empty', String.raw`for example --format '%k %s\n'`);
  const fields = (text.match(TOKEN) ?? []).map((token) => compileToken(token, isForTerminal));
  return {
    format: (record, partition, topic) => {
      for (const field of fields) {
        const bytes = field(record, partition, topic);
        output.bytes(bytes, 0, bytes.length);
      }
    },
    flush: () => undefined,
  };
}

export function formatOption(context: CommandContext, options: ParsedOptions, output: BulkOutput): RecordFormat {
  const other = ['output', 'values', 'pretty'].find((name) => options.has(name));
  if (other !== undefined) throw usageError(`--format cannot be combined with --${other}`);
  const text = options.value('format') ?? '';
  if (/^(?:json|yaml|csv|table|text)$/i.test(text)) {
    throw usageError(`--format takes a format string, not '${text}'`, `use --output ${text}`);
  }
  return stringFormat(text, output, context.output.outIsTerminal);
}
