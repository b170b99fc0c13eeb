/** What earlier snapshots say about replicas: how fast logs grow, and whether brokers catch up or keep dropping out. */
import type { Snapshot, TopicSnapshot } from '../../../admin/cluster/snapshot.ts';
import { numberOf } from '../../../admin/completeness/gap.ts';
import { keepEqual } from '../../../base/keep-equal.ts';
import { mapInSteps, type PureSteps } from '../../../base/steps.ts';
import { CAUSES } from '../causes/all.ts';

/** Growth is averaged over one to two such periods, once the samples cover them. */
const GROWTH_PERIOD_MS = 3_600_000;
const FLAPPING = CAUSES['broker-flapping'].thresholds;
/** Growth in fewer samples is a burst. */
const MIN_GROWING_SAMPLES = 3;

interface Mark<Value> {
  readonly atMs: number;
  readonly value: Value;
}

/** Keeps a value that is between one and two periods old, or else the first one. */
class Baseline<Value> {
  older: Mark<Value> | undefined;
  #newer: Mark<Value> | undefined;

  add(atMs: number, periodMs: number, value: Value): void {
    if (this.#newer !== undefined && atMs - this.#newer.atMs < periodMs) return;
    const mark = { atMs, value };
    this.older = this.#newer ?? mark;
    this.#newer = mark;
  }
}

interface Growth {
  readonly baseline: Baseline<readonly number[]>;
  /** By partition. NaN if the size is unknown. */
  readonly sizes: readonly number[];
  /** The times of the last few samples in which the topic grew. */
  readonly grewAtMs: readonly number[];
}

interface Backlog {
  readonly baseline: Baseline<number>;
  readonly bytes: number;
}

/** The bytes that each broker lacks in the replicas that are out of sync. */
function missingBytes({ brokers, topics }: Snapshot): Map<number, number> {
  const missing = new Map<number, number>();
  for (const { id, directories } of brokers) {
    for (const { topic, partition, sizeBytes, isFuture } of directories.flatMap(({ replicas }) => replicas)) {
      const view = topics.get(topic)?.partitions[partition];
      if (view === undefined || isFuture || view.isr.includes(id) || !view.replicas.includes(id)) continue;
      missing.set(id, (missing.get(id) ?? 0) + Math.max(0, (numberOf(view.sizeBytes) ?? Number.NaN) - sizeBytes));
    }
  }
  return missing;
}

export class ReplicaTrends {
  readonly #graceMs: number;
  #atMs = 0;
  /** By topic id. */
  #growth = new Map<string, Growth>();
  #backlogs = new Map<number, Backlog>();
  #outOfSync = new Set<number>();
  #dropouts: { readonly broker: number; readonly from: 'cluster' | 'isr'; readonly atMs: number }[] = [];
  /** When a leader last changed, or a replica was last out of sync. */
  changedAtMs: number = Number.NEGATIVE_INFINITY;

  constructor(graceMs: number) {
    this.#graceMs = graceMs;
  }

  *add(snapshot: Snapshot, previous: Snapshot | undefined): PureSteps<void> {
    const { atMs, topics } = snapshot;
    const growth = yield* mapInSteps(topics.values(), (topic) => [topic.id, this.#growthOf(topic, atMs)] as const);
    this.#growth = new Map(growth);
    this.#atMs = atMs;
    this.#addDropouts(snapshot, previous);
    const backlogs = new Map<number, Backlog>();
    for (const [id, bytes] of missingBytes(snapshot)) {
      const baseline = this.#backlogs.get(id)?.baseline ?? new Baseline();
      baseline.add(snapshot.atMs, this.#graceMs, bytes);
      backlogs.set(id, { baseline, bytes });
    }
    this.#backlogs = backlogs;
  }

  /** 0 unless the topic keeps growing. */
  bytesPerSecond(topicId: string, partition: number): number {
    const { baseline, sizes = [], grewAtMs = [] } = this.#growth.get(topicId) ?? {};
    const isGrowing =
      grewAtMs.length === MIN_GROWING_SAMPLES && this.#atMs - Math.max(...grewAtMs) <= this.#graceMs / 3;
    if (!isGrowing || baseline?.older === undefined) return 0;
    const { atMs, value } = baseline.older;
    return Math.max(0, (1000 * ((sizes[partition] ?? 0) - (value[partition] ?? 0))) / (this.#atMs - atMs) || 0);
  }

  missingBytes(broker: number): number {
    return this.#backlogs.get(broker)?.bytes ?? 0;
  }

  isCatchingUp(broker: number): boolean {
    return this.missingBytes(broker) < (this.#backlogs.get(broker)?.baseline.older?.value ?? 0);
  }

  /** When the broker has recently left the cluster or the ISRs, whichever it did more often. A restart does both. */
  dropoutsMs(broker: number): number[] {
    const own = this.#dropouts.filter((dropout) => dropout.broker === broker);
    const { cluster = [], isr = [] } = Object.groupBy(own, ({ from }) => from);
    return (cluster.length > isr.length ? cluster : isr).map(({ atMs }) => atMs);
  }

  #growthOf({ id, partitions }: TopicSnapshot, atMs: number): Growth {
    const known = this.#growth.get(id);
    const { baseline = new Baseline<readonly number[]>(), sizes: before = [], grewAtMs = [] } = known ?? {};
    const sizes = keepEqual(
      before,
      partitions.map(({ sizeBytes }) => numberOf(sizeBytes) ?? Number.NaN),
    );
    if (!sizes.includes(Number.NaN)) baseline.add(atMs, GROWTH_PERIOD_MS, sizes);
    if (known?.sizes === sizes) return known;
    const hasGrown = sizes.some((size, at) => size > (before[at] ?? size));
    return { baseline, sizes, grewAtMs: hasGrown ? [...grewAtMs, atMs].slice(-MIN_GROWING_SAMPLES) : grewAtMs };
  }

  #addDropouts({ atMs, brokers, topics }: Snapshot, previous: Snapshot | undefined): void {
    const outOfSync = new Set<number>();
    const removed = new Set<number>();
    for (const { name, partitions } of topics.values()) {
      const before = previous?.topics.get(name)?.partitions ?? partitions;
      for (const { partition, leader, replicas, isr } of partitions) {
        if (isr.length < replicas.length || leader !== before[partition]?.leader) this.changedAtMs = atMs;
        for (const id of replicas) {
          if (isr.includes(id)) continue;
          outOfSync.add(id);
          if (previous === undefined || before[partition]?.isr.includes(id)) removed.add(id);
        }
      }
    }
    this.#dropouts = this.#dropouts.filter((dropout) => atMs - dropout.atMs <= FLAPPING.periods * this.#graceMs);
    for (const broker of removed.difference(this.#outOfSync)) this.#dropouts.push({ broker, from: 'isr', atMs });
    for (const { id: broker } of brokers.filter(({ isOnline }) => !isOnline)) {
      const wasDown = previous?.brokers.some(({ id, isOnline }) => id === broker && !isOnline);
      if (!wasDown) this.#dropouts.push({ broker, from: 'cluster', atMs });
    }
    this.#outOfSync = outOfSync;
  }
}
