/**
 * A record as a line of JSON, as `--output json` and `kts export` write it, read back byte for byte. Text is a string;
 * bytes that are not UTF-8 are `{"base64": "…"}`; null is null. Other JSON, which people write by hand, becomes its own
 * text, with numbers as they were typed.
 */
import type { Header } from '../../client/producer/record.ts';

export interface ImportedRecord {
  readonly topic: string | undefined;
  readonly partition: number | undefined;
  readonly timestamp: number | undefined;
  readonly key: Buffer | string | null;
  readonly value: Buffer | string | null;
  readonly headers: readonly Header[];
}

/** Why a line is no record. */
export class LineFault extends Error {}

/** Exported lines have these as well. They tell where a record was, which the new topic decides anew. */
const IGNORED = ['offset', 'timestampType'];
const KNOWN: ReadonlySet<string> = new Set(['topic', 'partition', 'timestamp', 'key', 'value', 'headers', ...IGNORED]);
const BASE64 = /^(?:[A-Za-z0-9+/]{4})*(?:[A-Za-z0-9+/]{2}==|[A-Za-z0-9+/]{3}=)?$/;

type Fields = Readonly<Record<string, unknown>>;

function isObject(value: unknown): value is Fields {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

function parse(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch (error) {
    throw new LineFault(`is not JSON: ${(error as Error).message.replace(/ \(line .*$/, '')}`);
  }
}

/** JSON.parse with numbers that are written again as they were typed: 1.0 and those of more than 53 bits. */
function parseExactly(text: string): Fields {
  const { rawJSON } = JSON as unknown as { readonly rawJSON: (source: string) => unknown };
  const keep = (_: string, value: unknown, context?: { readonly source?: string }) =>
    typeof value === 'number' && context?.source !== undefined ? rawJSON(context.source) : value;
  return JSON.parse(text, keep) as Fields;
}

function isEncoded(data: unknown): data is { readonly base64: string } {
  return isObject(data) && typeof data['base64'] === 'string' && Object.keys(data).length === 1;
}

function bytesOf(data: unknown, what: string, exact: () => unknown): Buffer | string | null {
  if (data === null || typeof data === 'string') return data;
  if (!isEncoded(data)) return JSON.stringify(exact());
  if (!BASE64.test(data.base64)) throw new LineFault(`has a ${what} whose base64 is damaged`);
  return Buffer.from(data.base64, 'base64');
}

function headersOf(data: unknown, exact: () => unknown): Header[] {
  if (data === undefined || data === null) return [];
  // {"name": "value"} is what people write.
  const list = isObject(data) ? Object.entries(data).map(([key, value]) => ({ key, value })) : data;
  if (!Array.isArray(list)) throw new LineFault('has headers that are no list of {"key", "value"}');
  return list.map((header: unknown, i) => {
    if (!isObject(header) || typeof header['key'] !== 'string') {
      throw new LineFault('has headers that are no list of {"key", "value"}');
    }
    const { key, value = null } = header;
    const exactly = () => {
      const all = exact();
      return isObject(all) ? all[key] : (all as Fields[])[i]?.['value'];
    };
    return { key, value: bytesOf(value, 'header', exactly) };
  });
}

/** Spreadsheets and some programs write numbers as text. */
function numberOf(data: unknown): unknown {
  return typeof data === 'string' && /^\d+$/.test(data) ? Number(data) : data;
}

function timestampOf(data: unknown): number | undefined {
  if (data === undefined || data === null) return undefined;
  const given = numberOf(data);
  const ms = typeof given === 'string' ? Date.parse(given) : given;
  if (typeof ms === 'number' && Number.isSafeInteger(ms) && ms >= 0) return ms;
  throw new LineFault(`has the timestamp ${JSON.stringify(data)}; it takes "2026-01-31T12:00:00Z", or ms since 1970`);
}

function placeOf({ topic, partition: given }: Fields): Pick<ImportedRecord, 'topic' | 'partition'> {
  if (topic !== undefined && (typeof topic !== 'string' || topic === '')) {
    throw new LineFault('has no text as its topic');
  }
  const partition = numberOf(given ?? undefined);
  if (partition === undefined) return { topic, partition };
  if (typeof partition === 'number' && Number.isInteger(partition) && partition >= 0) return { topic, partition };
  throw new LineFault(`has the partition ${JSON.stringify(given)}`);
}

/** Throws a LineFault whose message goes on behind "line 17". */
export function recordOfLine(text: string): ImportedRecord {
  const fields = parse(text);
  if (Array.isArray(fields)) throw new LineFault("is a list, not a record; jq -c '.[]' FILE makes lines of it");
  if (!isObject(fields)) throw new LineFault('is no record: {"key": …, "value": …}');
  if (!Object.hasOwn(fields, 'value')) throw new LineFault('has no "value"');
  const unknown = Object.keys(fields).find((name) => !KNOWN.has(name));
  if (unknown !== undefined) throw new LineFault(`has ${JSON.stringify(unknown)}, which records do not have`);
  const exact = (name: string) => () => parseExactly(text)[name];
  return {
    ...placeOf(fields),
    timestamp: timestampOf(fields['timestamp']),
    key: bytesOf(fields['key'] ?? null, 'key', exact('key')),
    value: bytesOf(fields['value'], 'value', exact('value')),
    headers: headersOf(fields['headers'], exact('headers')),
  };
}
