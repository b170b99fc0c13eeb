/**
 * The history of rates, sizes and lag in the data file. Snapshots are aggregated into buckets at two resolutions. A
 * bucket holds a bounded number of series and old buckets are deleted, so the file is bounded too. A period without
 * snapshots has no bucket and is returned as a gap.
 */

import { exactValue, type Measured, sumOf } from '../../admin/completeness/measured.ts';
import type { Database } from './database.ts';
import type { Point } from './history.ts';
import type { Snapshot } from './snapshot.ts';

const MINUTE_MS = 60_000;
const DAY_MS = 86_400_000;
const FINE_STEP_MS = MINUTE_MS;
const COARSE_STEP_MS = 10 * MINUTE_MS;
export const MAX_SERIES_PER_KIND = 200;
const MAX_NAME_LENGTH = 255;
export const MAX_BYTES = 256 * 1024 * 1024;
/** A large cluster's samples can be more than a minute apart, so one missing bucket is not yet a gap. */
const TOLERANCE_MS = MINUTE_MS;

/** `a`, `b` and `c` are the metrics of the series' kind, in the order of METRICS. */
const MIGRATIONS = [
  `CREATE TABLE history_buckets (
     id INTEGER PRIMARY KEY, cluster TEXT NOT NULL, step_ms INTEGER NOT NULL, at_ms INTEGER NOT NULL,
     UNIQUE (cluster, step_ms, at_ms));
   CREATE TABLE history_series (
     id INTEGER PRIMARY KEY AUTOINCREMENT, kind TEXT NOT NULL, name TEXT NOT NULL, seen_ms INTEGER NOT NULL,
     UNIQUE (kind, name));
   CREATE TABLE history_points (
     bucket INTEGER NOT NULL REFERENCES history_buckets ON DELETE CASCADE, series INTEGER NOT NULL,
     a REAL, b REAL, c REAL, PRIMARY KEY (bucket, series)) WITHOUT ROWID;`,
];

const METRICS = {
  messages: { kind: 'topic', column: 'a' },
  bytes: { kind: 'topic', column: 'b' },
  size: { kind: 'topic', column: 'c' },
  lag: { kind: 'group', column: 'a' },
  behindMs: { kind: 'group', column: 'b' },
} as const;

export type Metric = keyof typeof METRICS;
/** The name of the series that sums all topics. No topic has an empty name. */
export const ALL_TOPICS = '';

/** Lower bounds are stored apart from exact values, under a kind with this suffix. */
const BOUND = '-at-least';

type Values = readonly [a: number | null, b: number | null, c: number | null];

class Mean {
  #sum = 0;
  #weight = 0;

  add(value: number | null, weight: number): void {
    if (value === null) return;
    this.#sum += value * weight;
    this.#weight += weight;
  }

  get value(): number | null {
    return this.#weight === 0 ? null : this.#sum / this.#weight;
  }
}

/** Keeps the mean of rates, the last size, and the maximum of lag, so that a spike stays visible. */
class Aggregates {
  readonly #numberOf: (quantity: Measured) => number | null;
  readonly #topics = new Map<string, { messages: Mean; bytes: Mean; size: number | null }>();
  readonly #groups = new Map<string, Values>();

  /** `numberOf` returns null for a quantity that does not count. */
  constructor(numberOf: (quantity: Measured) => number | null) {
    this.#numberOf = numberOf;
  }

  /** `weight` is the time that the snapshot's rates cover. */
  add({ topics, groups }: Snapshot, weight: number): void {
    const visible = [...topics.values()].filter(({ isInternal }) => !isInternal);
    const total = {
      name: ALL_TOPICS,
      messagesPerSecond: sumOf(visible.map((topic) => topic.messagesPerSecond)),
      bytesPerSecond: sumOf(visible.map((topic) => topic.bytesPerSecond)),
      sizeBytes: sumOf(visible.map((topic) => topic.sizeBytes)),
    };
    for (const { name, messagesPerSecond, bytesPerSecond, sizeBytes } of [total, ...topics.values()]) {
      const entry = this.#topics.get(name) ?? { messages: new Mean(), bytes: new Mean(), size: null };
      entry.messages.add(this.#numberOf(messagesPerSecond), weight);
      entry.bytes.add(this.#numberOf(bytesPerSecond), weight);
      entry.size = this.#numberOf(sizeBytes) ?? entry.size;
      this.#topics.set(name, entry);
    }
    const peak = (before: number | null, now: number | null) => (now === null ? before : Math.max(before ?? 0, now));
    for (const { id, lag, behindMs } of groups.values()) {
      if (id.length > MAX_NAME_LENGTH) continue;
      const [peakLag = null, peakMs = null] = this.#groups.get(id) ?? [];
      this.#groups.set(id, [peak(peakLag, this.#numberOf(lag)), peak(peakMs, this.#numberOf(behindMs)), null]);
    }
  }

  /** The total, the busiest and largest topics, and the groups with the most lag. */
  series(): { kind: string; name: string; values: Values }[] {
    const topics = [...this.#topics].map(([name, { messages, bytes, size }]): [string, Values] => [
      name,
      [messages.value, bytes.value, size],
    ]);
    const top = (kind: string, entries: [string, Values][]) =>
      entries
        .filter(([, values]) => values.some((value) => value !== null))
        .sort(([, x], [, y]) => (y[0] ?? 0) - (x[0] ?? 0) || (y[2] ?? 0) - (x[2] ?? 0))
        .slice(0, MAX_SERIES_PER_KIND)
        .map(([name, values]) => ({ kind, name, values }));
    return [...top('topic', topics.slice(0, 1)), ...top('topic', topics.slice(1)), ...top('group', [...this.#groups])];
  }
}

class Bucket {
  readonly stepMs: number;
  readonly atMs: number;
  readonly #exact = new Aggregates(exactValue);
  readonly #bounds = new Aggregates((quantity) => (quantity.state === 'partial' ? quantity.atLeast : null));

  constructor(stepMs: number, nowMs: number) {
    this.stepMs = stepMs;
    this.atMs = nowMs - (nowMs % stepMs);
  }

  add(snapshot: Snapshot, weight: number): void {
    this.#exact.add(snapshot, weight);
    this.#bounds.add(snapshot, weight);
  }

  series(): ReturnType<Aggregates['series']> {
    return [
      ...this.#exact.series(),
      ...this.#bounds.series().map((series) => ({ ...series, kind: series.kind + BOUND })),
    ];
  }
}

export class StoredHistory {
  readonly retentionMs: number;
  readonly #database: Database;
  readonly #maxBytes: number;
  /** The buckets that are still being filled, by cluster. The first has the finest resolution. */
  readonly #open = new Map<string, { readonly lastMs: number; readonly buckets: readonly Bucket[] }>();

  constructor(database: Database, retentionDays = 15, maxBytes = MAX_BYTES) {
    database.migrate('history', MIGRATIONS);
    this.#database = database;
    this.retentionMs = retentionDays * DAY_MS;
    this.#maxBytes = maxBytes;
  }

  add(cluster: string, snapshot: Snapshot): void {
    const { atMs } = snapshot;
    const previous = this.#open.get(cluster);
    const buckets = [FINE_STEP_MS, COARSE_STEP_MS].map((stepMs, index) => {
      const [open, fresh] = [previous?.buckets[index], new Bucket(stepMs, atMs)];
      return open?.atMs === fresh.atMs ? open : fresh;
    });
    const weight = Math.min(MINUTE_MS, Math.max(1, atMs - (previous?.lastMs ?? atMs)));
    for (const bucket of buckets) bucket.add(snapshot, weight);
    this.#open.set(cluster, { lastMs: atMs, buckets });
    if (previous === undefined || previous.buckets[0] === buckets[0]) return;
    this.#database.transaction(() => {
      this.#prune(atMs);
      for (const bucket of previous.buckets) this.#write(cluster, bucket);
    });
  }

  /** Writes the unfinished buckets, before the file is closed. */
  flush(): void {
    this.#database.transaction(() => {
      for (const [cluster, { buckets }] of this.#open) for (const bucket of buckets) this.#write(cluster, bucket);
    });
  }

  #write(cluster: string, bucket: Bucket): void {
    const database = this.#database;
    const key = [cluster, bucket.stepMs, bucket.atMs];
    database.run('DELETE FROM history_buckets WHERE cluster = ? AND step_ms = ? AND at_ms = ?', ...key);
    const id = database.run('INSERT INTO history_buckets VALUES (NULL, ?, ?, ?)', ...key);
    for (const { kind, name, values } of bucket.series()) {
      const [series] = database.all<{ id: number }>(
        `INSERT INTO history_series VALUES (NULL, ?, ?, ?)
         ON CONFLICT DO UPDATE SET seen_ms = max(seen_ms, excluded.seen_ms) RETURNING id`,
        kind,
        name,
        bucket.atMs,
      );
      database.run('INSERT INTO history_points VALUES (?, ?, ?, ?, ?)', id, series?.id ?? null, ...values);
    }
  }

  #prune(nowMs: number): void {
    const database = this.#database;
    const expired = 'DELETE FROM history_buckets WHERE at_ms < ? OR (step_ms = ? AND at_ms < ?)';
    database.run(expired, nowMs - this.retentionMs, FINE_STEP_MS, nowMs - DAY_MS - MINUTE_MS);
    const oldest = 'DELETE FROM history_buckets WHERE id IN (SELECT id FROM history_buckets ORDER BY at_ms LIMIT 20)';
    if (database.usedBytes() > this.#maxBytes) database.run(oldest);
    database.run('DELETE FROM history_series WHERE seen_ms < (SELECT min(at_ms) FROM history_buckets)');
  }

  /**
   * Returns the points of the last `rangeMs` in time order, with a null value where nothing is known. The finer points
   * in `recent` replace the stored ones from their first point on.
   */
  series(cluster: string, metric: Metric, name: string, nowMs: number, rangeMs: number, recent: Point[] = []): Point[] {
    const { kind, column } = METRICS[metric];
    const stepMs = rangeMs <= DAY_MS ? FINE_STEP_MS : COARSE_STEP_MS;
    const [first] = recent;
    const valueOfKind = `(SELECT ${column} FROM history_points
      WHERE bucket = history_buckets.id AND series = (SELECT id FROM history_series WHERE kind = ? AND name = ?))`;
    const rows = this.#database.all<{ atMs: number; value: number | null; atLeast: number | null }>(
      `SELECT at_ms AS atMs, ${valueOfKind} AS value, ${valueOfKind} AS atLeast FROM history_buckets
       WHERE cluster = ? AND step_ms = ? AND at_ms BETWEEN ? AND ? ORDER BY at_ms`,
      ...[kind, name, kind + BOUND, name],
      ...[cluster, stepMs, nowMs - rangeMs, first === undefined ? nowMs : first[0] - stepMs],
    );
    const stored = rows.map(({ atMs, value, atLeast }): Point => {
      // The peak lag of a step may have been reached while only a lower bound was known.
      const isBound = atLeast !== null && (value === null || (kind === 'group' && atLeast > value));
      return [atMs, isBound ? { atLeast } : value];
    });
    const points = [...stored, ...recent.slice(0, 1)];
    const withGaps = points.flatMap((point, index): Point[] => {
      const previousMs = points[index - 1]?.[0] ?? point[0];
      const isGap = point[0] - previousMs >= 2 * stepMs + (stepMs === FINE_STEP_MS ? TOLERANCE_MS : 0);
      return isGap ? [[previousMs + 1, null], point] : [point];
    });
    return [...withGaps, ...recent.slice(1)];
  }
}
