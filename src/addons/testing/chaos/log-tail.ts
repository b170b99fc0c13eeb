/**
 * Reads what a `read_committed` consumer would get, straight from the leaders' logs. A read is synchronous, so it sees all
 * topics at one instant, works during a fault, and costs almost nothing if there is no new record.
 */

import { endOf, visitRecords } from '../../../client/consumer/fetch/fetched-partition.ts';
import { partitionKey, type TopicPartition } from '../../../client/offsets.ts';
import { CONSUMER_OFFSETS, isInternalTopic } from '../../../coordinator/internal-topics.ts';
import type { RecordData } from '../../../protocol/batch/record.ts';
import type { UnifiedLog } from '../../../storage/log/unified-log.ts';
import type { AbortedTransaction } from '../../../storage/segment/transaction-index.ts';
import type { TestNodes } from '../nodes/test-nodes.ts';

const READ_BYTES = 1 << 20;

export type TailedRecord = TopicPartition & Omit<RecordData, 'timestamp'>;
type PartitionLog = TopicPartition & { readonly log: UnifiedLog };

export class LogTail {
  readonly #nodes: TestNodes;
  readonly #positions: Map<string, number>;

  /** Starts after the records that exist now. */
  constructor(nodes: TestNodes) {
    this.#nodes = nodes;
    this.#positions = this.#ends();
  }

  read(visit: (record: TailedRecord) => void): void {
    for (const { topic, partition, log } of this.#logs()) {
      const name = partitionKey(topic, partition);
      let position = Math.max(this.#positions.get(name) ?? 0, log.localStartOffset);
      while (position < log.lastStableOffset) position = readSlice({ topic, partition, log }, position, visit);
      this.#positions.set(name, position);
    }
  }

  /** Returns a check for whether all that is written now has been read, including the transactions that are open. */
  mark(): () => boolean {
    const ends = [...this.#ends()];
    return () => ends.every(([name, end]) => (this.#positions.get(name) ?? 0) >= end);
  }

  /** Undefined while the partition has no working leader. */
  logOf({ topic, partition }: TopicPartition): UnifiedLog | undefined {
    const leader = this.#nodes.image.topics.byName(topic)?.partitions[partition]?.leader;
    const node = this.#nodes.brokers.find(({ id, state }) => id === leader && state === 'running');
    const replica = node?.broker.services.replicas.hosted(topic, partition);
    return replica?.isLeader && !replica.isClosed ? replica.log : undefined;
  }

  #ends(): Map<string, number> {
    return new Map(
      Array.from(this.#logs(), ({ topic, partition, log }) => [partitionKey(topic, partition), log.logEndOffset]),
    );
  }

  *#logs(): Iterable<PartitionLog> {
    for (const { name: topic, partitions } of this.#nodes.image.topics.values()) {
      if (isInternalTopic(topic) && topic !== CONSUMER_OFFSETS.name) continue;
      for (const { partitionId: partition } of partitions) {
        const log = this.logOf({ topic, partition });
        if (log !== undefined) yield { topic, partition, log };
      }
    }
  }
}

/** Returns the offset at which to continue. */
function readSlice(
  { topic, partition, log }: PartitionLog,
  start: number,
  visit: (record: TailedRecord) => void,
): number {
  const { lastStableOffset, highWatermark } = log;
  const aborted: AbortedTransaction[] = [];
  const records = log.read(start, READ_BYTES, { maxOffset: lastStableOffset, minOneBatch: true, aborted }).toBuffer();
  const { offset: nextOffset, leaderEpoch } = endOf(records, lastStableOffset);
  const fetched = { topic, partition, offset: start, nextOffset, highWatermark, records, leaderEpoch, aborted };
  visitRecords(fetched, false, ({ offset, key, value, headers }) => {
    visit({ topic, partition, offset, key, value, headers });
  });
  return nextOffset;
}
