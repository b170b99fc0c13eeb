/** A message as the API returns it: decoded for display, and shortened in lists. */
import { z } from 'zod';
import { decode, FORMATS, type Origin } from '../../../admin/records/decode.ts';
import type { RecordView } from '../../../admin/records/record-view.ts';

/** Lists hold this many characters of a key or value. */
const PREVIEW_LENGTH = 300;
/** A preview starts this many characters before the first search term. */
const LEAD_LENGTH = 24;

const payloadSchema = z.object({ format: z.enum(FORMATS), text: z.string(), sizeBytes: z.number() });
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

function previewPayload(bytes: Buffer | null, origin: Origin, terms: readonly string[]) {
  if (bytes === null) return null;
  const { format, text } = decode(bytes, origin);
  const found = terms.map((term) => text.indexOf(term)).find((at) => at >= 0) ?? 0;
  const start = found > 2 * LEAD_LENGTH ? found - LEAD_LENGTH : 0;
  const end = start + PREVIEW_LENGTH;
  const shortened = `${start > 0 ? '…' : ''}${text.slice(start, end)}${end < text.length ? '…' : ''}`;
  // The copy releases the whole text, which a slice would keep in memory.
  return { format, text: Buffer.from(shortened).toString(), sizeBytes: bytes.length };
}

/** Returns a function that converts a record to a list item. The item shows the first of `terms` that occurs. */
export function previewer(topic: string, terms: readonly string[] = []) {
  return ({ offset, timestamp, key, value }: RecordView, partition: number): z.output<typeof previewSchema> => ({
    partition,
    offset,
    timestamp,
    key: previewPayload(key, { topic, part: 'key', key }, terms),
    value: previewPayload(value, { topic, part: 'value', key }, terms),
  });
}

export function fullMessage(record: RecordView, partition: number, topic: string): z.output<typeof messageSchema> {
  const { offset, timestamp, key } = record;
  const payload = (bytes: Buffer | null, part: Origin['part']) =>
    bytes && { ...decode(bytes, { topic, part, key }), sizeBytes: bytes.length, base64: bytes.toString('base64') };
  return {
    partition,
    offset,
    timestamp,
    timestampType: record.isLogAppendTime ? 'LogAppendTime' : 'CreateTime',
    key: payload(key, 'key'),
    value: payload(record.value, 'value'),
    headers: record.headers.map((header) => ({ key: header.key, value: payload(header.value, 'header') })),
  };
}
