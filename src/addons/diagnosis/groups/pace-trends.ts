/**
 * Whether a group loses ground. The lag is compared only at commits, because it grows between commits in every group.
 * Partitions are added up, because a member works through a backlog one partition at a time.
 */
import { getOrCreate } from '../../../base/maps.ts';

/** A lag that has not reached a new peak for this many grace periods has stopped growing. */
const LEVEL_PERIODS = 5;

/** The state of a partition in one snapshot. */
export interface Reading {
  readonly topic: string;
  /** The hash of the ID of the only member that reads the partition. */
  readonly owner: number | undefined;
  readonly end: number;
  readonly lag: number;
  readonly ageMs: number;
  /** The group has just committed, without reaching what was the end of the log in the previous snapshot. */
  readonly hasFallenShort: boolean;
}

interface Mark {
  readonly atMs: number;
  /** The commit may be this much older than the snapshot. */
  readonly elapsedMs: number;
  partitions: number;
  end: number;
  lag: number;
  ageMs: number;
  hasFallenShort: boolean;
}

/** The lag has risen `rises` times from `first` to `peak`. Without a topic or an owner, it covers all of them. */
export interface Pace {
  readonly topic: string | undefined;
  readonly owner: number | undefined;
  readonly first: Readonly<Mark>;
  readonly peak: Readonly<Mark>;
  readonly rises: number;
}

type Times = Readonly<Record<'atMs' | 'elapsedMs' | 'graceMs', number>>;

export function paceTrends(
  readings: readonly Reading[],
  before: ReadonlyMap<string, Pace> | undefined,
  { atMs, elapsedMs, graceMs }: Times,
): Map<string, Pace> {
  const paces = new Map<string, Pace>();
  const add = (reading: Reading, topic?: string, owner?: number) => {
    const mark: Mark = getOrCreate(paces, paceKey(topic, owner), () => {
      const first = { atMs, elapsedMs, partitions: 0, end: 0, lag: 0, ageMs: 0, hasFallenShort: false };
      return { topic, owner, first, peak: first, rises: 0 };
    }).first;
    mark.partitions++;
    mark.end += reading.end;
    mark.lag += reading.lag;
    mark.ageMs = Math.max(mark.ageMs, reading.ageMs);
    mark.hasFallenShort ||= reading.hasFallenShort;
  };
  for (const reading of readings) {
    add(reading);
    add(reading, reading.topic);
    if (reading.owner !== undefined) add(reading, reading.topic, reading.owner);
  }
  for (const [key, fresh] of paces) {
    const known = before?.get(key);
    if (known !== undefined) paces.set(key, continued(known, fresh.first, graceMs) ?? fresh);
  }
  return paces;
}

/** Returns undefined if the lag has stopped growing. */
function continued(pace: Pace, now: Mark, graceMs: number): Pace | undefined {
  const { first, peak } = pace;
  if (now.partitions !== first.partitions || now.lag <= first.lag || now.end < peak.end) return undefined;
  const noise = ((now.end - first.end) / (now.atMs - first.atMs)) * now.elapsedMs;
  if (now.hasFallenShort && now.lag > peak.lag + noise) return { ...pace, peak: now, rises: pace.rises + 1 };
  const levelMs = now.atMs - peak.atMs;
  const allowedDrop = levelMs >= graceMs ? noise : Math.max(noise, (peak.lag - first.lag) / 3);
  return peak.lag - now.lag > allowedDrop || levelMs > LEVEL_PERIODS * graceMs ? undefined : pace;
}

export function paceKey(topic = '', owner?: number): string {
  return owner === undefined ? topic : `${topic} ${owner}`;
}

export function ratesOf({ first, peak }: Pace): Record<'producedPerSecond' | 'consumedPerSecond', number> {
  const seconds = (peak.atMs - first.atMs) / 1000;
  const produced = peak.end - first.end;
  return {
    producedPerSecond: produced / seconds,
    consumedPerSecond: Math.max(0, produced - (peak.lag - first.lag)) / seconds,
  };
}
