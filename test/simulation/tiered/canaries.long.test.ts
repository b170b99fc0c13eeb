/** Planted bugs in tiered storage. */

import { KeptSegments } from '../../../src/broker/tiered/kept-segments.ts';
import { TieredPartition } from '../../../src/broker/tiered/tiered-partition.ts';
import { UploadRemains } from '../../../src/broker/tiered/upload-remains.ts';
import { UnifiedLog } from '../../../src/storage/log/unified-log.ts';
import { encodeProducerSnapshot } from '../../../src/storage/producers/producer-snapshot.ts';
import { RemoteFiles } from '../../../src/storage/remote/remote-files.ts';
import { expectCaught } from '../expect-caught.ts';
import { alwaysPick, type Canary, replace } from '../planted-bug.ts';
import { observe } from './probes.ts';

// Removing a bug restores the methods that it found, which must already have their probes.
observe(null);

/** Runs `before` whenever a tiered partition starts its periodic tasks. */
function beforeMaintenance(before: (tiered: TieredPartition) => void): () => void {
  const { maintain } = TieredPartition.prototype;
  return replace(TieredPartition.prototype, 'maintain', {
    value(this: TieredPartition) {
      before(this);
      return maintain.call(this);
    },
  });
}

const CANARIES: readonly Omit<Canary, 'tiered'>[] = [
  {
    name: 'a replica that deletes a segment once its upload has started',
    shape: 'one',
    says: /has deleted offset \d+ locally, and it has no complete copy/,
    plant: () =>
      beforeMaintenance(({ log, segments }) => {
        for (const { endOffset } of segments.unsettled) log.offloadedEnd = endOffset + 1;
        log.deleteOldSegments();
      }),
  },
  {
    name: 'a leader that takes its local start for the log start offset',
    shape: 'one',
    says: /moved to \d+ without a cause/,
    plant: () => beforeMaintenance(({ log }) => log.deleteRecordsBefore(log.localStartOffset)),
  },
  {
    name: 'a remote read that does not search later segments for aborted transactions',
    shape: 'one',
    says: /which is not visible/,
    plant: () => {
      const { transactionIndex } = RemoteFiles.prototype;
      return replace(RemoteFiles.prototype, 'transactionIndex', {
        async value(this: RemoteFiles, ...[segment]: Parameters<typeof transactionIndex>) {
          const aborts = await transactionIndex.call(this, segment);
          return aborts.filter(({ firstOffset }) => firstOffset >= segment.startOffset);
        },
      });
    },
  },
  {
    name: 'a search by time that skips remote segments',
    shape: 'one',
    says: /the search for \d+ found/,
    plant: () =>
      replace(TieredPartition.prototype, 'findOffset', {
        async value(this: TieredPartition, timestamp: number | null) {
          return this.log.offsetForTimestamp(timestamp ?? 0);
        },
      }),
  },
  {
    name: 'a follower that is restored without its producers',
    shape: 'oneController',
    says: /after a restore, .* producer/,
    plant: () => {
      const { restartAfterRemote } = UnifiedLog.prototype;
      return replace(UnifiedLog.prototype, 'restartAfterRemote', {
        value(this: UnifiedLog, ...[start]: Parameters<typeof restartAfterRemote>) {
          restartAfterRemote.call(this, { ...start, snapshot: encodeProducerSnapshot([], 0) });
        },
      });
    },
  },
  {
    name: 'a broker that leaves the remains of its failed uploads',
    shape: 'one',
    says: /(the object|an unfinished upload of) .* remains/,
    plant: () => replace(UploadRemains.prototype, 'run', { value: async () => {} }),
  },
  {
    name: 'a leader that keeps the segments although it has seen the request to delete them',
    shape: 'one',
    force: () => [alwaysPick('disable')],
    says: /the object .* remains/,
    plant: () => replace(KeptSegments.prototype, 'isDisabledByUser', { value: async () => false }),
  },
];

expectCaught(CANARIES.map((canary) => ({ ...canary, tiered: true })));
