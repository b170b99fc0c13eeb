/**
 * Replaces sensitive fields of messages. Records are masked before filters and SQL see them, so a query cannot probe for
 * a hidden value. A key or value whose fields cannot be read is replaced as a whole.
 */
import type { RecordRewriter } from '../../../admin/records/browser.ts';
import { decodedText } from '../../../admin/records/decode.ts';
import type { RecordView } from '../../../admin/records/record-view.ts';
import { rawJSON } from '../../../admin/records/values/number.ts';

const MASK = '***';

type Part = 'key' | 'value';

export interface MaskRule {
  readonly appliesTo: (topic: string) => boolean;
  readonly part: Part;
  /** Selects fields by name, at any depth. Without it, the whole key or value is replaced. */
  readonly isMasked?: ((field: string) => boolean) | undefined;
}

function maskedText(text: string, rules: readonly MaskRule[]): string {
  if (!/^\s*[{[]/.test(text) || rules.some(({ isMasked }) => isMasked === undefined)) return MASK;
  const revive = (field: string, value: unknown, context?: { readonly source?: string }) => {
    if (field !== '' && rules.some(({ isMasked }) => isMasked?.(field))) return MASK;
    // Numbers keep their digits.
    return typeof value === 'number' ? rawJSON(context?.source ?? String(value)) : value;
  };
  try {
    return JSON.stringify(JSON.parse(text, revive));
  } catch {
    return MASK;
  }
}

/** Returns undefined if no rule applies to the topic. */
export function recordMasker(all: readonly MaskRule[], topic: string): RecordRewriter | undefined {
  const rules = Map.groupBy(
    all.filter(({ appliesTo }) => appliesTo(topic)),
    ({ part }) => part,
  );
  if (rules.size === 0) return undefined;
  const masked = (record: RecordView, part: Part) => {
    const [bytes, ofPart] = [record[part], rules.get(part)];
    if (bytes === null || ofPart === undefined) return bytes;
    return Buffer.from(maskedText(decodedText(bytes, { topic, part, key: record.key }), ofPart));
  };
  return (record) => {
    const { offset, timestamp, isLogAppendTime, headers } = record;
    return { offset, timestamp, isLogAppendTime, headers, key: masked(record, 'key'), value: masked(record, 'value') };
  };
}
