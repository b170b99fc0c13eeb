/** Planted bugs that prove that each checker can fail. They wrap methods of the product for the duration of one run. */
import { CachedPartition } from '../../src/broker/fetch/cached-partition.ts';
import { Partition } from '../../src/broker/partition/partition.ts';
import { RemoteReplica } from '../../src/broker/partition/remote-replica.ts';
import { ReplicaFetchers } from '../../src/broker/replication/replica-fetchers.ts';
import { TxnMarkerSender } from '../../src/broker/transactions/txn-marker-sender.ts';
import { PartitionQueue } from '../../src/client/producer/sender/partition-queue.ts';
import { OffsetStore } from '../../src/coordinator/group/offsets/offset-store.ts';
import { isInternalTopic } from '../../src/coordinator/internal-topics.ts';
import { baseOffsetAt, batchSizeAt } from '../../src/protocol/batch/batch.ts';
import { VoteTally } from '../../src/raft/election/vote-tally.ts';
import { METADATA_TOPIC, MetadataLog } from '../../src/server/quorum/metadata-log.ts';
import { LatestRecords } from '../../src/storage/cleaner/latest-records.ts';
import { UnifiedLog } from '../../src/storage/log/unified-log.ts';
import { ProducerState } from '../../src/storage/producers/producer-state.ts';
import { GROUP_CANARIES } from './group-canaries.ts';
import { NEWER_GROUP_CANARIES } from './groups/canaries.ts';
import { type Canary, replace } from './planted-bug.ts';

function noDuplicates(): () => void {
  return replace(ProducerState.prototype, 'check', { value: () => null });
}

/** `isKept` decides from the marker's offset and type whether the transaction's offsets are applied. */
function endOffsets(isKept: (offset: number, isCommit: boolean) => boolean): () => void {
  const { endTransaction } = OffsetStore.prototype;
  return replace(OffsetStore.prototype, 'endTransaction', {
    value(this: OffsetStore, ...[offset, producerId, isCommit]: Parameters<typeof endTransaction>) {
      endTransaction.call(this, offset, producerId, isKept(offset, isCommit));
    },
  });
}

export const CANARIES: readonly Canary[] = [
  ...GROUP_CANARIES,
  ...NEWER_GROUP_CANARIES,
  {
    name: 'a flush of a log that writes nothing to the disk',
    shape: 'one',
    says: /is lost|is gone|went back|had .* at offset/,
    plant: () => {
      const { flush } = UnifiedLog.prototype;
      return replace(UnifiedLog.prototype, 'flush', {
        value(this: UnifiedLog) {
          return this.topic === METADATA_TOPIC ? flush.call(this) : Promise.resolve();
        },
      });
    },
  },
  {
    name: 'a leader that answers before its followers have the record',
    shape: 'combined',
    says: /is lost|is gone|went back|had .* at offset/,
    plant: () => {
      const { isCommitted } = Partition.prototype;
      return replace(Partition.prototype, 'isCommitted', {
        // A loading coordinator keeps checking until the real high watermark arrives.
        value(this: Partition, offset: number) {
          return !isInternalTopic(this.topic) || isCommitted.call(this, offset);
        },
      });
    },
  },
  {
    name: 'a fetch session that does not wake its waiting fetch',
    shape: 'combined',
    says: /a fetch keeps waiting/,
    plant: () => replace(CachedPartition.prototype, 'isWaitingFor', { value: () => false }),
  },
  {
    name: 'a leader that counts an idle follower as caught up after its last fetch',
    shape: 'combined',
    says: /without fetching/,
    plant: () => {
      const { stayedAt } = RemoteReplica.prototype;
      return replace(RemoteReplica.prototype, 'stayedAt', {
        value(this: RemoteReplica, offset: number, lastFetchMs: number) {
          stayedAt.call(this, offset, lastFetchMs + 60_000);
        },
      });
    },
  },
  {
    name: 'a broker that does not know what was sent to it twice',
    shape: 'one',
    says: /stands at .* and again at|was acknowledged twice/,
    plant: noDuplicates,
  },
  {
    name: 'a producer that repeats a batch behind later ones',
    shape: 'one',
    says: /stands behind number/,
    plant: () => {
      const undo = [
        noDuplicates(),
        replace(PartitionQueue.prototype, 'putBack', {
          value(this: PartitionQueue, out: PartitionQueue['ready'][number]) {
            this.ready.push(out);
          },
        }),
      ];
      return () => {
        for (const one of undo) one();
      };
    },
  },
  {
    name: 'a candidate for whom its own vote is a majority',
    shape: 'combined',
    says: /has two leaders/,
    plant: () => replace(VoteTally.prototype, 'majority', { get: () => 1 }),
  },
  {
    name: 'a sync of the metadata log that writes nothing to the disk',
    shape: 'one',
    says: /committed metadata at offset/,
    plant: () => replace(MetadataLog.prototype, 'sync', { value: () => Promise.resolve() }),
  },
  {
    name: 'a follower that changes a record',
    shape: 'combined',
    says: /differs between/,
    plant: () => {
      const { appendAsFollower } = UnifiedLog.prototype;
      return replace(UnifiedLog.prototype, 'appendAsFollower', {
        value(this: UnifiedLog, bytes: Buffer) {
          // Flip one bit at the end of the first batch.
          const at = batchSizeAt(bytes, 0) - 1;
          if (this.topic === 'records' && baseOffsetAt(bytes, 0) > 20) bytes[at] = (bytes[at] as number) ^ 1;
          return appendAsFollower.call(this, bytes);
        },
      });
    },
  },
  {
    name: 'a follower that puts a replica where nobody looks for it',
    shape: 'oneController',
    says: /a replica of .* is missing/,
    plant: () => {
      const { appendAsFollower } = UnifiedLog.prototype;
      return replace(UnifiedLog.prototype, 'appendAsFollower', {
        value(this: UnifiedLog, bytes: Buffer) {
          if (this.topic === 'records' && !this.path.endsWith('-lost')) this.rename(`${this.path}-lost`);
          return appendAsFollower.call(this, bytes);
        },
      });
    },
  },
  {
    name: 'a new leader that tells its old high watermark',
    shape: 'combined',
    says: /the end of .* went back/,
    plant: () => replace(Partition.prototype, 'epochStartOffset', { get: () => null }),
  },
  {
    name: 'a coordinator that forgets a commit now and then',
    shape: 'one',
    says: /the group's offset of .* went back/,
    plant: () => {
      const { put } = OffsetStore.prototype;
      return replace(OffsetStore.prototype, 'put', {
        value(this: OffsetStore, ...[key, value, sequence]: Parameters<typeof put>) {
          if (value === null || value.offset % 5 !== 0) put.call(this, key, value, sequence);
        },
      });
    },
  },
  {
    name: 'a broker that follows nobody',
    shape: 'combined',
    says: /ms after the last fault/,
    plant: () => replace(ReplicaFetchers.prototype, 'follow', { value: () => {} }),
  },
  {
    name: 'a leader for which the records of an open transaction are stable',
    shape: 'one',
    transactions: true,
    says: /nobody asked to commit its transaction/,
    plant: () =>
      replace(UnifiedLog.prototype, 'lastStableOffset', {
        get(this: UnifiedLog) {
          return this.highWatermark;
        },
      }),
  },
  {
    name: 'a coordinator that aborts in one partition what it commits in the others',
    shape: 'combined',
    transactions: true,
    says: /of transaction .* records are there|was read at .* as committed and is gone/,
    plant: () => {
      const { send } = TxnMarkerSender.prototype;
      return replace(TxnMarkerSender.prototype, 'send', {
        async value(this: TxnMarkerSender, ...[marker, partitions]: Parameters<typeof send>) {
          const isTurned = (topic: string, index: number) => topic === 'transfers' && index === 0;
          const some = (wanted: boolean) =>
            new Map(
              [...partitions].map(([topic, indexes]) => {
                return [topic, new Set([...indexes].filter((index) => isTurned(topic, index) === wanted))] as const;
              }),
            );
          const responses = [
            send.call(this, { ...marker, isCommit: false }, some(true)),
            send.call(this, marker, some(false)),
          ];
          return (await Promise.all(responses)).flat();
        },
      });
    },
  },
  {
    name: 'a leader that takes committed transactions for aborted ones later',
    shape: 'one',
    transactions: true,
    says: /was read at .* as committed and is gone/,
    plant: () => {
      const { read } = UnifiedLog.prototype;
      return replace(UnifiedLog.prototype, 'read', {
        value(this: UnifiedLog, ...[offset, maxBytes, options]: Parameters<typeof read>) {
          const slice = read.call(this, offset, maxBytes, options);
          if (this.topic === 'copies' && this.highWatermark > 60) {
            for (let producerId = 0; producerId < 10; producerId++)
              options.aborted?.push({ producerId, firstOffset: 0 });
          }
          return slice;
        },
      });
    },
  },
  {
    name: 'a group that keeps the offsets of aborted transactions',
    shape: 'one',
    transactions: true,
    says: /was told, and nobody asked to commit|^copy |was copied, and the group's offset/,
    plant: () => endOffsets(() => true),
  },
  {
    name: 'a group that forgets the offsets of a transaction now and then',
    shape: 'one',
    transactions: true,
    says: /the copied offset of partition .* went back|^copy |stands at .* and again at/,
    plant: () => endOffsets((offset, isCommit) => isCommit && offset % 5 !== 0),
  },
  {
    name: 'a cleaner that takes the last value of a key for an old one',
    shape: 'one',
    transactions: true,
    says: /the last value of .* is/,
    plant: () => {
      const { isLatest } = LatestRecords.prototype;
      const undo = [
        replace(LatestRecords.prototype, 'verdictFor', { value: () => 'unknown' }),
        replace(LatestRecords.prototype, 'isLatest', {
          value(this: LatestRecords, ...record: Parameters<typeof isLatest>) {
            return record[0] > this.latestOffset || !isLatest.apply(this, record);
          },
        }),
      ];
      return () => {
        for (const one of undo) one();
      };
    },
  },
];
