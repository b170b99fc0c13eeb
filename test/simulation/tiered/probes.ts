/** Reports what logs and tiered storage do. The methods are wrapped once in this process, without support from product code. */
import { KeptSegments } from '../../../src/broker/tiered/kept-segments.ts';
import { TieredStorage } from '../../../src/broker/tiered/tiered-storage.ts';
import { partitionLeaderEpochAt } from '../../../src/protocol/batch/batch.ts';
import { UnifiedLog } from '../../../src/storage/log/unified-log.ts';

export interface Observer {
  onStarted(storage: TieredStorage): void;
  /** A broker has received its first cluster metadata, or has caught up from a snapshot. */
  onMetadataLoaded(): void;
  /** Also called if the write has failed, because the batches may have reached the disk. */
  onAppended(log: UnifiedLog, bytes: Buffer): void;
  /** The log start offset or the local start offset has changed. */
  onStartMoved(log: UnifiedLog): void;
  onRestored(log: UnifiedLog): void;
  onRemoteRead(log: UnifiedLog): void;
}

let observer: Observer | null = null;
let isInstalled = false;

/** Only one run can be observed at a time. */
export function observe(next: Observer | null): void {
  observer = next;
  if (!isInstalled) install();
  isInstalled = true;
}

const START_MOVERS = ['deleteOldSegments', 'deleteRecordsBefore', 'updateConfig', 'truncateFullyAndStartAt'] as const;

function install(): void {
  const { start, read } = TieredStorage.prototype;
  TieredStorage.prototype.start = function () {
    observer?.onStarted(this);
    start.call(this);
  };
  TieredStorage.prototype.read = function (partition, ...rest) {
    const slice = read.call(this, partition, ...rest);
    if (slice.sizeInBytes > 0) observer?.onRemoteRead(partition.log);
    return slice;
  };
  const { onMetadataUpdate } = KeptSegments.prototype;
  KeptSegments.prototype.onMetadataUpdate = function (delta, image) {
    if (delta.base.offset < 0 || delta.isInferred) observer?.onMetadataLoaded();
    onMetadataUpdate.call(this, delta, image);
  };
  const { appendAsLeader, restartAfterRemote } = UnifiedLog.prototype;
  UnifiedLog.prototype.appendAsLeader = function (bytes, leaderEpoch, ...rest) {
    try {
      return appendAsLeader.call(this, bytes, leaderEpoch, ...rest);
    } finally {
      // A rejected batch and a duplicate get no epoch.
      if (partitionLeaderEpochAt(bytes, 0) === leaderEpoch) observer?.onAppended(this, bytes);
    }
  };
  UnifiedLog.prototype.restartAfterRemote = function (remoteStart) {
    restartAfterRemote.call(this, remoteStart);
    observer?.onRestored(this);
  };
  for (const name of START_MOVERS) {
    const move = UnifiedLog.prototype[name] as (...args: unknown[]) => unknown;
    const observed = function (this: UnifiedLog, ...args: unknown[]): unknown {
      const { logStartOffset, localStartOffset } = this;
      const result = move.apply(this, args);
      const hasMoved = this.logStartOffset !== logStartOffset || this.localStartOffset !== localStartOffset;
      if (hasMoved) observer?.onStartMoved(this);
      return result;
    };
    Object.assign(UnifiedLog.prototype, { [name]: observed });
  }
}
