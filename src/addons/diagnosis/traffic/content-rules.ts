/** The rules that ask whether consumers and compaction can use the keys and values. */

import { CAUSES } from '../causes/all.ts';
import type { Format, Part } from '../evidence.ts';
import type { SampledRecord } from '../flows/sample.ts';
import { byKey, byTime, MIN_RECORDS, type Rule } from './rule.ts';

const MIN_PLACEHOLDERS = 3;
const KEYS = CAUSES['keys-unsuitable'].thresholds;
const MIN_UNIQUE_KEYS = 200;

const placeholders =
  (part: Part): Rule =>
  ({ records }, { isCompacted, partitionCount }) => {
    const found = { pattern: { cause: 'placeholders-written', part }, advice: 'fix-serializer' } as const;
    const unserialized = records.filter((record) => record[part]?.format === 'unserialized');
    if (unserialized.length >= MIN_PLACEHOLDERS) return { ...found, entries: unserialized, isFault: true };
    if (part === 'value') {
      // The `deletes` rule covers the empty values of a compacted topic.
      const entries = isCompacted === false ? records.filter(carriesNothing) : [];
      return entries.length >= MIN_RECORDS ? { ...found, entries, isFault: false } : undefined;
    }
    const entries = records.filter(({ key }) => key?.format === 'nothing');
    // librdkafka spreads empty keys as it does missing ones.
    const isPinned = partitionCount > 1 && new Set(entries.map(({ partition }) => partition)).size === 1;
    const isHarmful = isCompacted === true || isPinned;
    return entries.length >= MIN_RECORDS && isHarmful ? { ...found, entries, isFault: true } : undefined;
  };

/** A null value is a tombstone if the record has a key. */
function carriesNothing({ key, value }: SampledRecord): boolean {
  return value ? value.format === 'nothing' : !key;
}

const formats =
  (part: Part): Rule =>
  ({ records }) => {
    const byFormat = Map.groupBy(byTime(records), (record) => record[part]?.format);
    const framed = byFormat.get('schema') ?? [];
    const ids = new Set(framed.map((record) => record[part]?.schemaId));
    const usesRegistry = !ids.has(undefined) && ids.size > 0 && framed.length >= MIN_RECORDS * ids.size;
    // Some values of a binary encoding, such as Protobuf or a number, look like another format.
    const distinct: readonly Format[] =
      byFormat.has('binary') && !usesRegistry ? ['json', 'binary'] : ['json', 'quoted', 'schema', 'text', 'binary'];
    const [earlierFormat, format] = byFormat.keys().flatMap((seen) => distinct.filter((known) => known === seen));
    if (earlierFormat === undefined || format === undefined) return undefined;
    const entries = byFormat.get(format) ?? [];
    // Log shippers mix JSON with text, and a migration ends the earlier format.
    const isIncompatible =
      (usesRegistry && !byFormat.has('binary')) || records.some((record) => record[part]?.isEncodedTwice);
    const isConcurrent = byFormat.get(earlierFormat)?.some(({ isNew }) => isNew) ?? false;
    const isLabelled = records.some(({ label }) => label !== 0);
    return {
      pattern: { cause: 'formats-mixed', part, format, earlierFormat },
      entries,
      isFault: isIncompatible && isConcurrent && !isLabelled,
      advice: 'fix-serializer',
    };
  };

/** Finds a field that every record had up to some time, and none has had since. */
const fields: Rule = ({ records }) => {
  const objects = byTime(records.filter(({ value }) => value?.fields));
  for (const field of objects[0]?.value?.fields ?? []) {
    const present = objects.map(({ value }) => value?.fields?.includes(field));
    const at = present.indexOf(false);
    const hasEnoughOnBothSides = at >= MIN_RECORDS && objects.length - at >= MIN_RECORDS;
    const hasReturned = present.includes(true, at);
    if (!hasEnoughOnBothSides || hasReturned) continue;
    return {
      pattern: { cause: 'fields-changed' },
      entries: objects.slice(at),
      isFault: false,
      advice: 'fix-serializer',
    };
  }
  return undefined;
};

const deletes: Rule = ({ records }, { isCompacted }) => {
  if (isCompacted === undefined) return undefined;
  const pattern = { cause: 'deletes-ineffective', isCompacted } as const;
  const tombstones = records.filter(({ key, value }) => key && !value);
  if (!isCompacted) {
    const entries = tombstones.filter(({ isNew }) => isNew);
    return entries.length < MIN_RECORDS
      ? undefined
      : { pattern, entries, isFault: false, advice: 'review-cleanup-policy' };
  }
  const entries = byKey(records)
    .flatMap((versions) => versions.slice(-1))
    .filter(({ value }) => value?.format === 'nothing');
  // A topic that stores a set has no other values, and an empty value is a valid Protobuf message or string.
  const others = new Set(records.flatMap(({ value }) => (value && value.format !== 'nothing' ? value.format : [])));
  if (entries.length < MIN_PLACEHOLDERS || others.size === 0) return undefined;
  const isFault = tombstones.length === 0 && (others.has('json') || others.has('schema'));
  return { pattern, entries, isFault, advice: 'send-tombstones' };
};

const keys: Rule = ({ records }, { isCompacted, partitionCount }) => {
  if (!records.some(({ isNew }) => isNew)) return undefined;
  const isKeyedValue = ({ key, value }: SampledRecord) =>
    value && key && !['nothing', 'unserialized'].includes(key.format);
  if (!records.every(isKeyedValue)) return undefined;
  const distinct = (part: Part) => new Set(records.map((record) => record[part]?.hash)).size;
  const keysMatter = isCompacted || partitionCount > 1;
  const isConstant = keysMatter && distinct('key') === 1 && distinct('value') >= KEYS.minValues;
  // A gap in the offsets may be a repeated key that compaction has removed.
  const hasGaps = records.some(
    ({ partition, offset }, at) => records[at - 1]?.partition === partition && records[at - 1]?.offset !== offset - 1,
  );
  const isUnique = isCompacted && !hasGaps && distinct('key') >= Math.max(MIN_UNIQUE_KEYS, records.length);
  if (!isConstant && !isUnique) return undefined;
  return { pattern: { cause: 'keys-unsuitable', isConstant }, entries: records, isFault: false, advice: 'choose-key' };
};

export const CONTENT_RULES: readonly Rule[] = [
  placeholders('value'),
  placeholders('key'),
  formats('value'),
  formats('key'),
  fields,
  deletes,
  keys,
];
