/** What the rules for a sample have in common. */
import type { Without } from '../causes/definition.ts';
import type { Sampled } from '../evidence.ts';
import type { Cause, PossibleCause } from '../finding.ts';
import type { FlowProbe } from '../flows/lookups.ts';
import type { Entry, Sample, SampledRecord } from '../flows/sample.ts';
import type { PlainAdvice } from '../wording/words.ts';

export type SampleCause = Extract<Cause, Sampled>;

/** Fewer records are no pattern. */
export const MIN_RECORDS: number = 10;

export interface Match {
  readonly pattern: Without<SampleCause, Sampled>;
  /** The entries that show the pattern, of `sampled` entries or else of all records. The first one is the example. */
  readonly entries: readonly Entry[];
  readonly sampled?: number;
  /** No usual design explains the pattern. Only then is it a warning, and only while it continues. */
  readonly isFault: boolean;
  readonly advice: PlainAdvice;
  readonly possibleCauses?: readonly PossibleCause[];
}

export type Rule = (sample: Sample, flow: FlowProbe) => Match | undefined;

export function byTime(records: readonly SampledRecord[]): SampledRecord[] {
  return records.toSorted((a, b) => a.timestamp - b.timestamp);
}

export function spanMs(records: readonly SampledRecord[]): number {
  const times = records.map(({ timestamp }) => timestamp);
  return Math.max(...times) - Math.min(...times);
}

/** Groups the records that have a key by that key and their partition. */
export function byKey(records: readonly SampledRecord[]): SampledRecord[][] {
  return [
    ...Map.groupBy(
      records.filter(({ key }) => key),
      ({ key, partition }) => `${partition} ${key?.hash}`,
    ).values(),
  ];
}
