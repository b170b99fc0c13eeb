/**
 * The last hour of rates and lag, in memory. Memory is bounded: there is one point per interval, and a point holds only
 * the busiest topics and the groups that are furthest behind.
 */
import type { Snapshot } from './snapshot.ts';

const RETENTION_MS = 3_600_000;
const INTERVAL_MS = 4_000;
const MAX_SERIES = 100;
/** Points that are further apart than this are separated by a gap. */
const GAP_MS = 75_000;

export interface HistoryPoint {
  readonly atMs: number;
  /** The produce rate of all topics that are not internal. */
  readonly messagesPerSecond: number;
  readonly topics: ReadonlyMap<string, { readonly messages: number; readonly bytes: number }>;
  readonly groups: ReadonlyMap<string, { readonly lag: number; readonly behindMs: number }>;
  /** The value of a topic or group that is not listed: 0, or null if the list was cut off. */
  readonly otherTopics: 0 | null;
  readonly otherGroups: 0 | null;
}

export class History {
  #points: HistoryPoint[] = [];

  add({ atMs, topics, groups }: Snapshot): void {
    if (atMs - (this.#points.at(-1)?.atMs ?? 0) < INTERVAL_MS) return;
    const measured = [...topics.values()].filter(({ isInternal }) => !isInternal);
    // The first snapshot has no rates.
    if (measured.length > 0 && measured.every(({ messagesPerSecond }) => messagesPerSecond === null)) return;
    const busy = measured
      .flatMap(({ name, messagesPerSecond: messages, bytesPerSecond }) =>
        messages ? [[name, { messages, bytes: bytesPerSecond ?? 0 }] as const] : [],
      )
      .sort(([, a], [, b]) => b.messages - a.messages);
    const behind = [...groups.values()]
      .flatMap(({ id, delay }) =>
        delay?.lag ? [[id, { lag: delay.lag, behindMs: delay.behindMs ?? 0 }] as const] : [],
      )
      .sort(([, a], [, b]) => b.behindMs - a.behindMs);
    this.#points = this.#points.filter((point) => point.atMs > atMs - RETENTION_MS);
    this.#points.push({
      atMs,
      messagesPerSecond: busy.reduce((sum, [, { messages }]) => sum + messages, 0),
      topics: new Map(busy.slice(0, MAX_SERIES)),
      groups: new Map(behind.slice(0, MAX_SERIES)),
      otherTopics: busy.length > MAX_SERIES ? null : 0,
      otherGroups: behind.length > MAX_SERIES ? null : 0,
    });
  }

  /** Returns `[time, value]` pairs in time order, with a null value where samples are missing. */
  series(valueAt: (point: HistoryPoint) => number | null): [number, number | null][] {
    return this.#points.flatMap((point, index): [number, number | null][] => {
      const previousMs = this.#points[index - 1]?.atMs ?? point.atMs;
      const pair: [number, number | null] = [point.atMs, valueAt(point)];
      return point.atMs - previousMs > GAP_MS ? [[previousMs + 1, null], pair] : [pair];
    });
  }
}
