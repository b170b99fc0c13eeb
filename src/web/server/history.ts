/**
 * The last hour of rates and lag, in memory. Memory is bounded: there is one point per interval, and a point holds only
 * the busiest topics and the groups that are furthest behind.
 */
import { exactValue, gapsOf, type Measured, rankOf, sumOf } from '../../admin/completeness/measured.ts';
import type { Snapshot } from './snapshot.ts';

const RETENTION_MS = 3_600_000;
const INTERVAL_MS = 4_000;
const MAX_SERIES = 100;
/** Points that are further apart than this are separated by a gap. */
const GAP_MS = 75_000;

/** A `Measured` without its reasons: the exact value, a lower bound, or null if the value was unknown. */
export type Reading = number | { readonly atLeast: number } | null;
export type Point = [atMs: number, reading: Reading];

export function readingOf(quantity: Measured): Reading {
  return quantity.state === 'partial' ? { atLeast: quantity.atLeast } : exactValue(quantity);
}

function sumOfReadings(readings: readonly Reading[]): Reading {
  const sum = readings.reduce<number>((all, one) => all + (typeof one === 'number' ? one : (one?.atLeast ?? 0)), 0);
  if (readings.every((one) => typeof one === 'number')) return sum;
  return sum > 0 ? { atLeast: sum } : null;
}

interface Readings<Field extends string> {
  readonly byName: ReadonlyMap<string, Readonly<Record<Field, Reading>>>;
  /** The value for other names: 0 if only zeros were cut off, and otherwise null. */
  readonly others: 0 | null;
}

interface HistoryPoint {
  readonly atMs: number;
  /** The produce rate of all topics that are not internal. */
  readonly messagesPerSecond: Reading;
  readonly topics: Readings<'messages' | 'bytes'>;
  readonly groups: Readings<'lag' | 'behindMs'>;
}

/** Keeps the entries with the highest `rankedBy`. `isComplete` is false if entries may be missing. */
function topReadings<Field extends string>(
  entries: readonly (readonly [name: string, quantities: Record<Field, Measured>])[],
  rankedBy: NoInfer<Field>,
  isComplete: boolean,
): Readings<Field> {
  const sorted = entries.toSorted(([, a], [, b]) => rankOf(b[rankedBy]) - rankOf(a[rankedBy]));
  const readings = (quantities: Record<Field, Measured>) =>
    Object.fromEntries(Object.entries<Measured>(quantities).map(([field, one]) => [field, readingOf(one)])) as Record<
      Field,
      Reading
    >;
  const cut = sorted.slice(MAX_SERIES);
  const areZero = cut.every(([, quantities]) =>
    Object.values<Measured>(quantities).every((one) => exactValue(one) === 0),
  );
  return {
    byName: new Map(sorted.slice(0, MAX_SERIES).map(([name, quantities]) => [name, readings(quantities)])),
    others: isComplete && cut.length > 0 && areZero ? 0 : null,
  };
}

function readingIn<Field extends string>({ byName, others }: Readings<Field>, name: string, field: Field): Reading {
  const entry = byName.get(name);
  return entry === undefined ? others : entry[field];
}

export class History {
  #points: HistoryPoint[] = [];

  add({ atMs, topics, groups, groupGaps }: Snapshot): void {
    if (atMs - (this.#points.at(-1)?.atMs ?? 0) < INTERVAL_MS) return;
    const visible = [...topics.values()].filter(({ isInternal }) => !isInternal);
    const total = sumOf(visible.map(({ messagesPerSecond }) => messagesPerSecond));
    // The first snapshot has no rates.
    if (this.#points.length === 0 && total.state === 'unknown' && gapsOf(total).length === 0) return;
    const rates = visible.map(
      (topic) => [topic.name, { messages: topic.messagesPerSecond, bytes: topic.bytesPerSecond }] as const,
    );
    const lags = [...groups.values()].map(({ id, lag, behindMs }) => [id, { lag, behindMs }] as const);
    this.#points = this.#points.filter((point) => point.atMs > atMs - RETENTION_MS);
    this.#points.push({
      atMs,
      messagesPerSecond: readingOf(total),
      topics: topReadings(rates, 'messages', true),
      groups: topReadings(lags, 'behindMs', groupGaps.length === 0),
    });
  }

  ofTopic(name: string, field: 'messages' | 'bytes'): Point[] {
    return this.#series(({ topics }) => readingIn(topics, name, field));
  }

  ofGroup(name: string, field: 'lag' | 'behindMs'): Point[] {
    return this.#series(({ groups }) => readingIn(groups, name, field));
  }

  /** The produce rate of the selected topics, by default of all that are not internal. */
  throughput(isSelected?: (topic: string) => boolean): Point[] {
    return this.#series(({ messagesPerSecond, topics: { byName, others } }) => {
      if (isSelected === undefined) return messagesPerSecond;
      const rates = [...byName].flatMap(([name, { messages }]) => (isSelected(name) ? [messages] : []));
      return sumOfReadings(byName.size < MAX_SERIES ? rates : [...rates, others]);
    });
  }

  /** Returns the points in time order, with a null reading where samples are missing. */
  #series(readingAt: (point: HistoryPoint) => Reading): Point[] {
    return this.#points.flatMap((point, index): Point[] => {
      const previousMs = this.#points[index - 1]?.atMs ?? point.atMs;
      const pair: Point = [point.atMs, readingAt(point)];
      return point.atMs - previousMs > GAP_MS ? [[previousMs + 1, null], pair] : [pair];
    });
  }
}
