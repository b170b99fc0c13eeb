/**
 * Finds the workers that write a worker's input. A worker names a topic in its progress notes before it first writes to it,
 * so a search finds the writers of all earlier records. Only a producer that is new to a partition needs another search.
 */
import { baseOffsetAt, producerIdAt, wholeBatchSize } from '../../protocol/batch/batch.ts';
import type { Silence } from '../admin/all-brokers.ts';
import { fetchOffsets } from '../admin/committed-offsets.ts';
import { isOfConsumers, listGroups } from '../admin/groups.ts';
import type { ClusterClient } from '../cluster/cluster-client.ts';
import type { Coordinators } from '../cluster/coordinator.ts';
import type { FetchedPartition } from '../consumer/fetch/fetched-partition.ts';
import { hashOf } from '../consumer/new-partitions.ts';
import { isRetriable } from '../unreachable-error.ts';
import { decodeNote, NO_TIME } from './progress-note.ts';

const CONCURRENT_REQUESTS = 50;
/** A producer that is forgotten only causes another search. */
const MAX_PRODUCERS = 1_000;

/** The producers of one input partition. */
export class Writers {
  /** No search covers the records from this offset on. A newly assigned partition needs one even without records. */
  unknownFrom = -1;
  /** The time of the partition's output when the latest successful search began. */
  searchedMs: number = NO_TIME;
  readonly #producerIds = new Set<number>();
  #highWatermark = 0;
  #searchedTo = 0;
  /** The value that `unknownFrom` gets when the running search succeeds. */
  #nextUnknownFrom = Number.POSITIVE_INFINITY;

  get areKnown(): boolean {
    return this.unknownFrom === Number.POSITIVE_INFINITY;
  }

  observe({ records, highWatermark }: FetchedPartition): void {
    this.#highWatermark = highWatermark;
    const sizeAt = (at: number): number => wholeBatchSize(records, at, records.length);
    for (let at = 0; sizeAt(at) > 0; at += sizeAt(at)) {
      const producerId = producerIdAt(records, at);
      if (this.#producerIds.has(producerId)) continue;
      if (this.#producerIds.size >= MAX_PRODUCERS) this.#producerIds.clear();
      this.#producerIds.add(producerId);
      const offset = baseOffsetAt(records, at);
      if (offset < this.#searchedTo) continue;
      this.unknownFrom = Math.min(this.unknownFrom, offset);
      this.#nextUnknownFrom = Math.min(this.#nextUnknownFrom, offset);
    }
  }

  /** Returns the function to call if the search succeeds. */
  beginSearch(timeMs: number): () => void {
    const end = this.#highWatermark;
    this.#nextUnknownFrom = Number.POSITIVE_INFINITY;
    return () => {
      this.unknownFrom = Math.max(end, this.#nextUnknownFrom);
      this.#searchedTo = end;
      this.searchedMs = timeMs;
    };
  }
}

/** Returns the groups that write one of the topics. Skips those that the worker may not describe. */
export async function searchUpstream(
  cluster: ClusterClient,
  coordinators: Coordinators,
  topics: readonly string[],
): Promise<string[]> {
  const hashes = new Set(topics.map(hashOf));
  // If a broker has too many groups to list, the running workers are still found.
  const silence: Silence = { retryUntil: cluster.deadline(), leaveOut: (_broker, error) => unlessRetriable(error) };
  const groups = await listGroups(cluster, {}, silence).catch(unlessRetriable);
  const ids = groups?.filter(isOfConsumers).map(({ id }) => id) ?? [];
  const found: string[] = [];
  const inspect = async (id: string): Promise<void> => {
    const offsets = await fetchOffsets(cluster, coordinators, id).catch(unlessRetriable);
    const outputs = offsets?.values().flatMap(({ metadata }) => decodeNote(metadata)?.outputs ?? []);
    if (outputs?.some((hash) => hashes.has(hash))) found.push(id);
  };
  while (ids.length > 0) await Promise.all(ids.splice(0, CONCURRENT_REQUESTS).map(inspect));
  return found;
}

function unlessRetriable(error: unknown): undefined {
  if (isRetriable(error)) throw error;
}
