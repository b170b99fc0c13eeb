/** A message as the API returns it: decoded for display, and shortened in lists. */

import { z } from 'zod';
import { decode, FORMATS } from '../../../admin/records/decode.ts';
import type { RecordView } from '../../../admin/records/record-view.ts';
import { matchesUnescaped, unescapeJson } from '../../../base/json-escapes.ts';

/** Lists hold this many characters of a key or value. */
const PREVIEW_LENGTH = 300;
/** A preview starts this many characters before the first search term. */
const LEAD_LENGTH = 24;

const SCHEMA_FORMATS = { AVRO: 'avro', PROTOBUF: 'protobuf', JSON: 'jsonSchema' } as const;

const payloadSchema = z.object({
  format: z.enum([...FORMATS, ...Object.values(SCHEMA_FORMATS)]),
  text: z.string(),
  sizeBytes: z.number(),
  schemaId: z.union([z.number(), z.string()]).optional().describe('The id or GUID of the schema'),
  schemaName: z.string().optional(),
  error: z.string().optional().describe('Why the bytes could not be decoded with their schema'),
});
const position = { partition: z.number(), offset: z.number(), timestamp: z.number() };
const fullPayloadSchema = payloadSchema.extend({ base64: z.string() }).nullable();

export const previewSchema = z.object({ ...position, key: payloadSchema.nullable(), value: payloadSchema.nullable() });

export const messageSchema = z.object({
  ...position,
  timestampType: z.enum(['CreateTime', 'LogAppendTime']),
  key: fullPayloadSchema,
  value: fullPayloadSchema,
  headers: z.array(z.object({ key: z.string(), value: fullPayloadSchema })),
});

type Payload = z.output<typeof payloadSchema>;

function payloadOf(record: RecordView, part: 'key' | 'value', topic: string): Payload | null {
  const bytes = record[part];
  if (bytes === null) return null;
  const sizeBytes = (record.stored?.[part] ?? bytes).length;
  const { schema, error } = record.decoding?.[part] ?? {};
  if (schema === undefined) return { ...decode(bytes, { topic, part, key: record.key }), sizeBytes, error };
  const format = SCHEMA_FORMATS[schema.type];
  return { format, text: bytes.toString(), sizeBytes, schemaId: schema.id, schemaName: schema.name };
}

function previewPayload(payload: Payload | null, terms: readonly string[]): Payload | null {
  if (payload === null) return null;
  const hasTerm = (candidate: string) => terms.some((term) => candidate.includes(term));
  // A match that JSON escapes hide is shown as it was searched for.
  const isHidden = terms.length > 0 && !hasTerm(payload.text) && matchesUnescaped(payload.text, hasTerm);
  const text = isHidden ? unescapeJson(payload.text) : payload.text;
  const found = terms.map((term) => text.indexOf(term)).find((at) => at >= 0) ?? 0;
  const start = found > 2 * LEAD_LENGTH ? found - LEAD_LENGTH : 0;
  const end = start + PREVIEW_LENGTH;
  const shortened = `${start > 0 ? '…' : ''}${text.slice(start, end)}${end < text.length ? '…' : ''}`;
  // The copy releases the whole text, which a slice would keep in memory.
  return { ...payload, text: Buffer.from(shortened).toString() };
}

/** Returns a function that converts a record to a list item. The item shows the first of `terms` that occurs. */
export function previewer(topic: string, terms: readonly string[] = []) {
  return (record: RecordView, partition: number): z.output<typeof previewSchema> => ({
    partition,
    offset: record.offset,
    timestamp: record.timestamp,
    key: previewPayload(payloadOf(record, 'key', topic), terms),
    value: previewPayload(payloadOf(record, 'value', topic), terms),
  });
}

export function fullMessage(record: RecordView, partition: number, topic: string): z.output<typeof messageSchema> {
  const { offset, timestamp, key } = record;
  const payload = (part: 'key' | 'value') => {
    const shown = payloadOf(record, part, topic);
    return shown && { ...shown, base64: (record.stored ?? record)[part]?.toString('base64') ?? '' };
  };
  const headerPayload = (bytes: Buffer | null) =>
    bytes && {
      ...decode(bytes, { topic, part: 'header', key }),
      sizeBytes: bytes.length,
      base64: bytes.toString('base64'),
    };
  return {
    partition,
    offset,
    timestamp,
    timestampType: record.isLogAppendTime ? 'LogAppendTime' : 'CreateTime',
    key: payload('key'),
    value: payload('value'),
    headers: record.headers.map((header) => ({ key: header.key, value: headerPayload(header.value) })),
  };
}

export const topicSchema = z.string().regex(/^[\w.-]{1,249}$/, 'not a topic name');
export const positionSchema = z.object({ partition: z.int().min(0), offset: z.int().min(0) });
