/**
 * Ranges of records, with bounds that are offsets, times or ages. Both bounds are resolved to offsets once, before
 * reading starts. The start is inclusive and the end is exclusive.
 */
import { EXIT, KtsError } from '../../base/kts-error.ts';
import type { Consumer } from '../../client/consumer/consumer.ts';
import { toKafkaError } from '../../client/error-text.ts';
import { listOffsets, OffsetSpec, partitionKey, type TopicPartition } from '../../client/offsets.ts';
import { looksLikeEpochMillis, looksLikeEpochSeconds, parseTime } from './time.ts';

export type Bound =
  | { readonly kind: 'offset'; readonly offset: number }
  /** The position `count` offsets before the end of each partition. */
  | { readonly kind: 'last'; readonly count: number }
  /** `mayBeOffset` marks a plain number. It is read as an offset if the offsets of a partition are that high. */
  | { readonly kind: 'time'; readonly ms: number; readonly mayBeOffset?: true }
  | { readonly kind: 'earliest' | 'latest' };

export interface Range {
  /** Defaults to the first record. */
  readonly from: Bound | undefined;
  /** If undefined, the range includes records that are produced later. */
  readonly to: Bound | undefined;
}

const KEYWORDS: ReadonlyMap<string, 'earliest' | 'latest'> = new Map([
  ['earliest', 'earliest'],
  ['beginning', 'earliest'],
  ['latest', 'latest'],
  ['end', 'latest'],
  ['now', 'latest'],
]);

/** Parses `120`, `offset:120`, `-10`, `earliest`, `latest`, or any form of `parseTime`. Returns undefined if invalid. */
export function parseBound(text: string, nowMs: number): Bound | undefined {
  const keyword = KEYWORDS.get(text.toLowerCase());
  if (keyword !== undefined) return { kind: keyword };
  const [, prefix, digits] = /^(-|offset:)?(\d+)$/.exec(text) ?? [];
  if (digits !== undefined) {
    const number = Number(digits);
    if (!Number.isSafeInteger(number)) return undefined;
    if (prefix === '-') return { kind: 'last', count: number };
    if (prefix === undefined && looksLikeEpochMillis(number)) return { kind: 'time', ms: number, mayBeOffset: true };
    return { kind: 'offset', offset: number };
  }
  const ms = parseTime(text, nowMs);
  return ms === undefined || ms < 0 ? undefined : { kind: 'time', ms };
}

export interface PartitionOffset extends TopicPartition {
  readonly offset: number;
}

/** Offsets by `partitionKey`. */
export type Offsets = ReadonlyMap<string, number>;

export interface LogBounds {
  readonly first: Offsets;
  readonly end: Offsets;
}

export interface PlannedRange {
  /** The first offset to read in each partition. Partitions in which the range is empty are omitted. */
  readonly starts: readonly PartitionOffset[];
  /** The end offset of each partition in `starts`, or undefined if the range has no end. */
  readonly ends: Offsets | undefined;
  /** The highest end offset of the partitions, if the range starts at an offset beyond it. */
  readonly exceededEnd?: number;
}

export function offsetIn(offsets: Offsets, { topic, partition }: TopicPartition): number {
  return offsets.get(partitionKey(topic, partition)) ?? 0;
}

async function offsetsAt(consumer: Consumer, partitions: readonly TopicPartition[], timestamp: number) {
  const { readCommitted } = consumer.settings;
  const queries = partitions.map((partition) => ({ ...partition, timestamp }));
  const results = await listOffsets(consumer.cluster, queries, { failFast: true, readCommitted });
  for (const { errorCode } of results.values()) if (errorCode !== 0) throw toKafkaError(errorCode);
  return new Map([...results].map(([key, { offset }]) => [key, offset]));
}

/** Resolves a bound to an offset within each log. A time after the last record resolves to the end of the log. */
async function resolve(
  consumer: Consumer,
  partitions: readonly TopicPartition[],
  bound: Bound,
  logs: LogBounds,
): Promise<Offsets> {
  const atTime = bound.kind === 'time' ? await offsetsAt(consumer, partitions, bound.ms) : undefined;
  return new Map(
    partitions.map((partition) => {
      const key = partitionKey(partition.topic, partition.partition);
      const [first, end] = [offsetIn(logs.first, partition), offsetIn(logs.end, partition)];
      const found = atTime?.get(key) ?? -1;
      let offset = bound.kind === 'earliest' ? first : end;
      if (bound.kind === 'offset') offset = bound.offset;
      else if (bound.kind === 'last') offset = end - bound.count;
      else if (found >= 0) offset = found;
      return [key, Math.min(end, Math.max(first, offset))];
    }),
  );
}

/** Uses the offsets that exist to decide whether a plain number is an offset or a time. */
function disambiguate(bound: Bound, highestEnd: number): Bound {
  if (bound.kind === 'time' && bound.mayBeOffset && bound.ms <= highestEnd) return { kind: 'offset', offset: bound.ms };
  // An end such as 1000000000 is a common way to say "no limit". Only numbers that are not round are suspect.
  const isTime = bound.kind === 'offset' && looksLikeEpochSeconds(bound.offset) && bound.offset % 1e9 !== 0;
  if (!isTime || looksLikeEpochSeconds(highestEnd * 2) || bound.offset <= highestEnd) return bound;
  throw new KtsError(`offset ${bound.offset} does not exist (the highest end offset is ${highestEnd})`, {
    exitCode: EXIT.usage,
    hint: `for a time in seconds since 1970, write @${bound.offset}`,
  });
}

/** Resolves a range to offsets, with the consumer's isolation level. */
export async function planRange(
  consumer: Consumer,
  partitions: readonly TopicPartition[],
  range: Range,
): Promise<PlannedRange> {
  const logs: LogBounds = {
    first: await offsetsAt(consumer, partitions, OffsetSpec.earliest),
    end: await offsetsAt(consumer, partitions, OffsetSpec.latest),
  };
  const highestEnd = logs.end.values().reduce((highest, end) => Math.max(highest, end), 0);
  const from = disambiguate(range.from ?? { kind: 'earliest' }, highestEnd);
  const starts = await resolve(consumer, partitions, from, logs);
  const ends = range.to && (await resolve(consumer, partitions, disambiguate(range.to, highestEnd), logs));
  const nonEmpty = partitions.filter((one) => ends === undefined || offsetIn(starts, one) < offsetIn(ends, one));
  return {
    starts: nonEmpty.map((one) => ({ ...one, offset: offsetIn(starts, one) })),
    ends: ends && new Map(nonEmpty.map((one) => [partitionKey(one.topic, one.partition), offsetIn(ends, one)])),
    ...(from.kind === 'offset' && from.offset > highestEnd ? { exceededEnd: highestEnd } : {}),
  };
}
