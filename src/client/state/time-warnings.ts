/** Warns of what makes a worker's time unreliable: a fast clock, and a worker that writes its input without being listed. */
import { fetchOffsets } from '../admin/committed-offsets.ts';
import { isOfConsumers, listGroups } from '../admin/groups.ts';
import type { ClusterClient } from '../cluster/cluster-client.ts';
import { Coordinators } from '../cluster/coordinator.ts';
import { hashOf } from '../consumer/new-partitions.ts';
import type { ConsumerRecord } from '../consumer/record.ts';
import { positionText } from '../worker/errors.ts';
import { decodeNote } from '../worker/progress-note.ts';

/** A smaller difference between two clocks is ordinary. */
export const SKEW_MS = 60_000;
const REPEAT_MS = 3_600_000;
/** A worker without transactions commits its note after its output. */
const SEARCH_DELAY_MS = 2_000;
/** Each group costs a request. */
const MAX_GROUPS = 1_000;

export class TimeWarnings {
  /** Set once a window or a timer has used the time of a record. */
  isTimeUsed = false;
  readonly #cluster: ClusterClient;
  readonly #topics: readonly string[];
  /** The groups that are listed, or were reported. */
  readonly #knownGroups: Set<string>;
  #nextAheadMs = 0;
  #searchAtMs: number | undefined;
  #nextLateSearchMs = 0;

  constructor(cluster: ClusterClient, topics: readonly string[], knownGroups: readonly string[]) {
    this.#cluster = cluster;
    this.#topics = topics;
    this.#knownGroups = new Set(knownGroups);
  }

  ahead(record: ConsumerRecord, aheadMs: number): void {
    if (aheadMs < SKEW_MS || !this.isTimeUsed || this.#nowMs() < this.#nextAheadMs) return;
    this.#nextAheadMs = this.#nowMs() + REPEAT_MS;
    this.#cluster.reporter.warn(
      `${positionText(record)} is ${Math.round(aheadMs / 1_000)} s ahead of the clock, so it closes no window yet; ` +
        "check its producer's clock",
    );
  }

  /** Searches for unlisted groups again, because one may have started since the first search. */
  late(): void {
    if (this.#nowMs() < this.#nextLateSearchMs) return;
    this.#nextLateSearchMs = this.#nowMs() + REPEAT_MS;
    this.#searchAtMs = this.#nowMs() + SEARCH_DELAY_MS;
  }

  tick(): void {
    if (!this.isTimeUsed) return;
    this.#searchAtMs ??= this.#nowMs() + SEARCH_DELAY_MS;
    if (this.#nowMs() < this.#searchAtMs) return;
    this.#searchAtMs = Number.POSITIVE_INFINITY;
    void this.#search();
  }

  #nowMs(): number {
    return this.#cluster.runtime.clock.monotonicMs();
  }

  /** Skips the groups that the worker may not describe. */
  async #search(): Promise<void> {
    const cluster = this.#cluster;
    const coordinators = new Coordinators(cluster);
    const groups = await listGroups(cluster).catch(() => []);
    for (const { id } of groups.filter(isOfConsumers).slice(0, MAX_GROUPS)) {
      if (cluster.isClosed || this.#knownGroups.has(id)) continue;
      const offsets = await fetchOffsets(cluster, coordinators, id).catch(() => undefined);
      const outputs = new Set(offsets?.values().flatMap(({ metadata }) => decodeNote(metadata)?.outputs ?? []));
      const topic = this.#topics.find((name) => outputs.has(hashOf(name)));
      if (topic === undefined) continue;
      this.#knownGroups.add(id);
      cluster.reporter.warn(
        `group ${id} writes to ${topic}, and its records can be late whenever it is behind; ` +
          `add '${id}' to this worker's upstreamGroups`,
      );
    }
  }
}
