/**
 * Finds aborted records among those that a `read_uncommitted` reader has shown. It makes requests only for partitions
 * in which the reader has fetched an abort marker, so it must see the fetched batches before the records.
 */
import type { ClusterClient } from '../../client/cluster/cluster-client.ts';
import { type FetchedPartition, isAbortMarker } from '../../client/consumer/fetch/fetched-partition.ts';
import { partitionKey } from '../../client/offsets.ts';
import { crcMatches, isControlAt, wholeBatchSize } from '../../protocol/batch/batch.ts';
import type { PartitionOffset } from './range.ts';
import type { RecordVisitor } from './record-view.ts';
import { transactionOutcomes } from './transaction-outcomes.ts';

const MAX_CHECKED_RECORDS = 1_000;
const TIMEOUT_MS = 2_000;

export class AbortedWatch {
  readonly #partitionsWithAborts = new Set<string>();
  readonly #shown: PartitionOffset[] = [];

  readonly onFetched = ({ topic, partition, records }: FetchedPartition): void => {
    for (let at = 0; ; ) {
      const size = wholeBatchSize(records, at, records.length);
      if (size <= 0) return;
      if (isControlAt(records, at) && crcMatches(records, at) && isAbortMarker(records, at)) {
        this.#partitionsWithAborts.add(partitionKey(topic, partition));
        return;
      }
      at += size;
    }
  };

  readonly onShown: RecordVisitor = ({ offset }, partition, topic) => {
    if (this.#partitionsWithAborts.size === 0 || this.#shown.length >= MAX_CHECKED_RECORDS) return;
    if (this.#partitionsWithAborts.has(partitionKey(topic, partition))) this.#shown.push({ topic, partition, offset });
  };

  /** Needs no producer ids, because it looks only for records before the last stable offset. */
  async findAborted(cluster: ClusterClient): Promise<PartitionOffset | undefined> {
    for (const [topic, shown] of Map.groupBy(this.#shown, (record) => record.topic)) {
      const records = shown.map((record) => ({ ...record, producerId: -1 }));
      const aborted = shown[(await transactionOutcomes(cluster, topic, records, TIMEOUT_MS)).lastIndexOf('aborted')];
      if (aborted !== undefined) return aborted;
    }
    return undefined;
  }
}
