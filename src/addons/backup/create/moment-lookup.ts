/**
 * Looks up the offsets that define a backup's moment. No request reads several partitions atomically, so the lookups
 * rely on one rule: all records of a transaction are written before its first marker. Once the last stable offsets have
 * passed the high watermarks of some time, every transaction that had one marker by then has all of them.
 */
import { causeOfError, type Gap } from '../../../admin/completeness/gap.ts';
import { DEFAULT_WAITS } from '../../../admin/completeness/offset-lookup.ts';
import { LogBoundsLookup } from '../../../admin/records/log-bounds.ts';
import { mayHoldCommittedRecords } from '../../../admin/records/open-transactions.ts';
import { partitionText } from '../../../admin/topics/partition-list.ts';
import { mapConcurrently } from '../../../base/map-concurrently.ts';
import { describeProducers, listTransactions } from '../../../client/admin/transactions.ts';
import type { ClusterClient } from '../../../client/cluster/cluster-client.ts';
import { OffsetSpec, type TopicPartition } from '../../../client/offsets.ts';
import { pause } from '../../../runtime/scheduling/deadline.ts';
import type { UnfinishedPart } from '../moment/cut.ts';
import type { Run } from '../run.ts';

/** By `partitionKey`. */
export type Offsets = ReadonlyMap<string, number>;

const POLL_MS = 50;

export interface Moment {
  readonly atMs: number;
  /** Every transaction that had committed before the lookups has its markers before these offsets. */
  readonly settled: Offsets;
  /** The high watermarks at the moment. */
  readonly highs: Offsets;
  /** The next high watermarks. A transaction that has a marker before `highs` has all records before these. */
  readonly written: Offsets;
  /** Last stable offsets. A transaction that has a marker before `highs` has all markers before these, unless `stuck`. */
  readonly ends: Offsets;
  /** The logs that end at a transaction which stayed open, and the transactions that are open there. */
  readonly stuck: ReadonlySet<string>;
  readonly open: readonly UnfinishedPart[];
}

export class MomentLookup {
  readonly #cluster: ClusterClient;
  readonly #run: Run;
  readonly #lookup: LogBoundsLookup;
  readonly #expired: Map<string, number>;

  /** `expired` has the last stable offsets that did not move during a wait. Nothing waits for them again. */
  constructor(cluster: ClusterClient, run: Run, places: readonly TopicPartition[], expired: Map<string, number>) {
    this.#cluster = cluster;
    this.#run = run;
    this.#lookup = new LogBoundsLookup(cluster, places, DEFAULT_WAITS);
    this.#expired = expired;
  }

  get gaps(): readonly Gap[] {
    return this.#lookup.gaps;
  }

  starts(): Promise<Offsets> {
    return this.#lookup.offsetsAt(OffsetSpec.earliest);
  }

  async stables(isWanted: (place: TopicPartition) => boolean): Promise<Offsets> {
    const partitions = this.#lookup.available.filter(isWanted);
    if (partitions.length === 0) return new Map();
    return this.#lookup.offsetsAt(OffsetSpec.latest, { readCommitted: true, partitions });
  }

  #highs(): Promise<Offsets> {
    return this.#lookup.offsetsAt(OffsetSpec.latest);
  }

  /** Waits for the transactions that are open now. Returns the high watermarks that were not reached. */
  async #settle(highs?: Offsets): Promise<Offsets> {
    const pending = new Map(highs ?? (await this.#highs()));
    for (const deadline = this.#cluster.deadline(DEFAULT_WAITS.electionMs); ;) {
      let mustWait = false;
      for (const [log, stable] of await this.stables((place) => pending.has(partitionText(place)))) {
        if (stable >= (pending.get(log) ?? 0)) pending.delete(log);
        else if (deadline.passed) this.#expired.set(log, stable);
        else mustWait ||= this.#expired.get(log) !== stable;
      }
      if (!mustWait) return pending;
      await this.#pause(POLL_MS);
    }
  }

  async #pause(ms: number): Promise<void> {
    if (ms > 0) await pause(this.#cluster.runtime, ms);
    this.#run.throwIfStopped();
  }

  /** A transaction that looks open may have committed, if its coordinator failed between two markers. */
  async #openParts(places: readonly TopicPartition[]): Promise<UnfinishedPart[]> {
    if (places.length === 0) return [];
    // Brokers before Kafka 3.0 support neither request.
    const unknown = (error: unknown) => void causeOfError(error);
    const described = await describeProducers(this.#cluster, places).catch(unknown);
    const open = [...(described ?? [])].flatMap(([log, producers]) =>
      (producers instanceof Error ? [] : producers).flatMap(
        ({ producerId: producer, producerEpoch: epoch, transactionStartOffset: first }) =>
          first < 0 ? [] : { log, producer, epoch, first },
      ),
    );
    if (open.length === 0) return [];
    const producerIds = [...new Set(open.map(({ producer }) => producer))];
    const listed = await listTransactions(this.#cluster, { producerIds }).catch(unknown);
    const committing = new Set(
      listed?.flatMap(({ producerId, state }) => (state === 'PrepareCommit' ? producerId : [])),
    );
    return open.map((part) => ({ ...part, isCommitting: committing.has(part.producer) }));
  }

  /** `marginMs` separates the settled transactions from the moment, so that the cut has room to move back. */
  async take(marginMs: number, isCompacted: (place: TopicPartition) => boolean): Promise<Moment> {
    const cluster = this.#cluster;
    const first = await this.#highs();
    const unsettled = await this.#settle(first);
    const settledAtMs = cluster.runtime.clock.nowMs();
    const settled = await this.#highs();
    // No log has moved or had an open transaction at that time, so all further lookups would have found these offsets.
    if (marginMs === 0 && unsettled.size === 0 && [...first].every(([log, offset]) => settled.get(log) === offset))
      return {
        atMs: settledAtMs,
        settled,
        highs: settled,
        written: settled,
        ends: settled,
        stuck: new Set(),
        open: [],
      };
    await this.#pause(marginMs);
    const highs = await this.#highs();
    const atMs = cluster.runtime.clock.nowMs();
    const written = await this.#highs();
    // The first wait is for the markers. The second makes them readable, since another transaction may precede them.
    await this.#settle(written);
    const pending = await this.#settle();
    const waiting = this.#lookup.available.filter((place) => pending.has(partitionText(place)));
    const open = await this.#openParts(waiting);
    // Source connectors store their positions in a compacted topic, which must not be ahead of their records.
    const ends = new Map([
      ...(await this.stables(isCompacted)),
      ...(await this.stables((partition) => !isCompacted(partition))),
    ]);
    const stuck = new Set<string>();
    const deadline = cluster.deadline(DEFAULT_WAITS.failoverMs);
    await mapConcurrently(waiting, async ({ topic, partition }) => {
      const log = partitionText({ topic, partition });
      const offset = ends.get(log);
      const end = pending.get(log) ?? 0;
      if (offset === undefined || offset >= end) return;
      stuck.add(log);
      const range = { topic, partition, offset, end };
      if (await mayHoldCommittedRecords(cluster, range, deadline).catch(causeOfError))
        this.#lookup.gaps.push({
          what: 'records',
          reason: 'open-transaction',
          topic,
          partition,
          fromOffset: offset,
          toOffset: end,
        });
    });
    return { atMs, settled, highs, written, ends, stuck, open };
  }
}
