/** The rules that ask whether consumers and compaction can use the keys and values. */
import { CAUSES } from '../causes/all.ts';
import type { Format, Part } from '../evidence.ts';
import { byKey, byTime, MIN_RECORDS, type Rule } from './rule.ts';

const MIN_PLACEHOLDERS = 3;
const KEYS = CAUSES['keys-unsuitable'].thresholds;
const MIN_UNIQUE_KEYS = 200;

const placeholders =
  (part: Part): Rule =>
  ({ records }, { isCompacted, partitionCount }) => {
    const found = { pattern: { cause: 'placeholders-written', part }, advice: 'fix-serializer' } as const;
    const unserialized = records.filter((one) => one[part]?.format === 'unserialized');
    if (unserialized.length >= MIN_PLACEHOLDERS) return { ...found, entries: unserialized, isFault: true };
    const entries = records.filter(({ key, value }) =>
      part === 'key' ? key?.format === 'nothing' : isCompacted === false && (value ? value.format === 'nothing' : !key),
    );
    // librdkafka spreads empty keys as it does missing ones.
    const isPinned = partitionCount > 1 && new Set(entries.map(({ partition }) => partition)).size === 1;
    const isFault = part === 'key' && (isCompacted || isPinned);
    return entries.length >= MIN_RECORDS && (isFault || part === 'value') ? { ...found, entries, isFault } : undefined;
  };

const formats =
  (part: Part): Rule =>
  ({ records }) => {
    const byFormat = Map.groupBy(byTime(records), (one) => one[part]?.format);
    const framed = byFormat.get('schema') ?? [];
    const ids = new Set(framed.map((one) => one[part]?.schemaId));
    const usesRegistry = !ids.has(undefined) && ids.size > 0 && framed.length >= MIN_RECORDS * ids.size;
    // Some values of a binary encoding, such as Protobuf or a number, look like another format.
    const distinct: readonly Format[] =
      byFormat.has('binary') && !usesRegistry ? ['json', 'binary'] : ['json', 'quoted', 'schema', 'text', 'binary'];
    const [earlierFormat, format] = byFormat.keys().flatMap((one) => distinct.filter((known) => known === one));
    if (earlierFormat === undefined || format === undefined) return undefined;
    const entries = byFormat.get(format) ?? [];
    // Log shippers mix JSON with text, and a migration ends the earlier format.
    const isIncompatible =
      (usesRegistry && !byFormat.has('binary')) || records.some((one) => one[part]?.isEncodedTwice);
    const isConcurrent = byFormat.get(earlierFormat)?.some(({ isNew }) => isNew) ?? false;
    return {
      pattern: { cause: 'formats-mixed', part, format, earlierFormat },
      entries,
      isFault: isIncompatible && isConcurrent && !records.some(({ label }) => label !== 0),
      advice: 'fix-serializer',
    };
  };

/** Finds a field that every record had up to some time, and none has had since. */
const fields: Rule = ({ records }) => {
  const objects = byTime(records.filter(({ value }) => value?.fields));
  for (const field of objects[0]?.value?.fields ?? []) {
    const present = objects.map(({ value }) => value?.fields?.includes(field));
    const at = present.indexOf(false);
    if (at < MIN_RECORDS || objects.length - at < MIN_RECORDS || present.includes(true, at)) continue;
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
    .flatMap((own) => own.slice(-1))
    .filter(({ value }) => value?.format === 'nothing');
  // A topic that stores a set has no other values, and an empty value is a valid Protobuf message or string.
  const others = new Set(records.flatMap(({ value }) => (value && value.format !== 'nothing' ? value.format : [])));
  if (entries.length < MIN_PLACEHOLDERS || others.size === 0) return undefined;
  const isFault = tombstones.length === 0 && (others.has('json') || others.has('schema'));
  return { pattern, entries, isFault, advice: 'send-tombstones' };
};

const keys: Rule = ({ records }, { isCompacted, partitionCount }) => {
  if (!records.some(({ isNew }) => isNew)) return undefined;
  if (records.some(({ key, value }) => !value || !key || ['nothing', 'unserialized'].includes(key.format)))
    return undefined;
  const distinct = (part: Part) => new Set(records.map((one) => one[part]?.hash)).size;
  const isConstant =
    (isCompacted || partitionCount > 1) && distinct('key') === 1 && distinct('value') >= KEYS.minValues;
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
