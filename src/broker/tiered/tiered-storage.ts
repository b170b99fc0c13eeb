/** A broker's tiered storage (KIP-405; Kafka's RemoteLogManager): the shared parts, and the timer of the periodic work. */

import { getOrCreate } from '../../base/maps.ts';
import { Turns } from '../../base/turns.ts';
import type { MetadataDelta } from '../../metadata/delta.ts';
import type { MetadataImage } from '../../metadata/image.ts';
import type { TieringHistory } from '../../metadata/tiering-history.ts';
import type { ObjectStore } from '../../object-store/object-store.ts';
import { REMOTE_LOG_METADATA_TOPIC } from '../../protocol/records/remote-log-events.ts';
import type { TimerHandle } from '../../runtime/runtime.ts';
import { inSlices } from '../../runtime/scheduling/time-slicer.ts';
import { type FetchSlice, LOADING_SLICE } from '../../storage/log/fetch-slice.ts';
import { GroupCommit } from '../../storage/log/group-commit.ts';
import type { TimestampedOffset } from '../../storage/log/offset-by-timestamp.ts';
import { whenLoaded } from '../../storage/remote/load-cache.ts';
import type { LostRead } from '../../storage/remote/lost-reads.ts';
import { RemoteFiles } from '../../storage/remote/remote-files.ts';
import type { ReadOptions } from '../../storage/segment/segment-read.ts';
import { BrokerRequests, type BrokerRequestsOptions } from '../broker-requests.ts';
import type { Partition } from '../partition/partition.ts';
import type { RemoteTier, RestoredFollower } from '../partition/remote-tier.ts';
import type { TieredContext, TieredServices } from './context.ts';
import { KeptSegments } from './kept-segments.ts';
import { LeaderRecovery } from './leader-recovery.ts';
import { MetadataTopic, REPLICATION_FACTOR } from './metadata-topic.ts';
import { type AllocateProducerIds, OrphanCleanup } from './orphan-cleanup.ts';
import { Problems } from './problems.ts';
import { RemoteMetadata } from './remote-metadata.ts';
import { warnOfRollback } from './rollback-check.ts';
import type { TieredSettings } from './settings.ts';
import { Throttle } from './throttle.ts';
import { TieredPartition } from './tiered-partition.ts';
import { UploadRemains } from './upload-remains.ts';

/** What tiered storage needs from its broker. */
export interface TieredHost extends Pick<BrokerRequestsOptions, 'security' | 'endpointOf'> {
  readonly services: TieredServices;
  readonly allocateProducerIds: AllocateProducerIds;
  readonly history: TieringHistory;
  readonly onBug: (cause: unknown) => void;
}

export interface TieredStorageOptions extends TieredHost {
  /** Closed by `stop`. */
  readonly store: ObjectStore;
  readonly settings: TieredSettings;
  /** Checks the store. Calls do not overlap. */
  readonly check: () => Promise<void>;
  /** The outcome of the check at start, if that has failed. */
  readonly startFailure: Error | null;
}

export class TieredStorage implements RemoteTier {
  readonly context: TieredContext;
  readonly #options: TieredStorageOptions;
  readonly #requests: BrokerRequests;
  readonly #orphans: OrphanCleanup;
  readonly #partitions = new Map<Partition, TieredPartition>();
  readonly #checkpoints = new Map<string, GroupCommit>();
  readonly #metadataTopic: MetadataTopic;
  #hasWarnedOfReplicas = false;
  #timer: TimerHandle | null = null;
  readonly #checks = new GroupCommit(() => this.#check());
  #isStopped = false;

  constructor(options: TieredStorageOptions) {
    const { services, store, settings, onBug } = options;
    const { nodeId, runtime } = services;
    const logger = services.logger.named('org.apache.kafka.server.log.remote.storage.RemoteLogManager');
    const requests = new BrokerRequests({
      ...options,
      nodeId,
      runtime,
      timeoutMs: () => services.config['request.timeout.ms'],
    });
    const isStopped = (): boolean => this.#isStopped;
    const checkStore = (): Promise<void> => this.#checks.run();
    const remains = new UploadRemains(services);
    this.#options = options;
    this.#requests = requests;
    this.#metadataTopic = new MetadataTopic({ services, settings, requests });
    this.context = {
      services,
      settings,
      logger,
      store,
      requests,
      isStopped,
      remains,
      removedTopics: options.history.removedTopics,
      checkStore,
      kept: new KeptSegments({ services, store, logger, checkStore, history: options.history }),
      checkpoint: (directory) => this.#checkpoint(directory),
      files: new RemoteFiles(store, runtime, services.memory.remoteCacheBytes),
      metadata: new RemoteMetadata(services, this.#metadataTopic, remains),
      problems: new Problems({ clock: runtime.clock, logger, isStopped, onBug }),
      copies: new Turns(() => services.config['remote.log.manager.copier.thread.pool.size']),
      deletions: new Turns(() => services.config['remote.log.manager.expiration.thread.pool.size']),
      copyQuota: new Throttle(services, 'copy'),
      fetchQuota: new Throttle(services, 'fetch'),
    };
    this.#orphans = new OrphanCleanup(this.context, options.allocateProducerIds);
  }

  /** The tiered partitions that this broker leads. */
  led(): TieredPartition[] {
    return [...this.#partitions.values()].filter(({ isLeading }) => isLeading);
  }

  start(): void {
    const { startFailure } = this.#options;
    if (startFailure !== null) this.context.problems.failed('check', this.#storeName, startFailure);
    this.#schedule(0);
  }

  stop(): void {
    this.#isStopped = true;
    this.#timer?.cancel();
    this.#requests.close();
    this.context.store.close();
  }

  read(partition: Partition, offset: number, maxBytes: number, options: ReadOptions): FetchSlice {
    const tiered = this.#tiered(partition);
    const slice = tiered.read(offset, maxBytes, options);
    if (!(slice instanceof Promise)) return slice;
    tiered.wakeAfter(slice);
    return LOADING_SLICE;
  }

  async load(partition: Partition, offset: number, maxBytes: number): Promise<Buffer> {
    const options = { maxOffset: partition.log.highWatermark, minOneBatch: true };
    return (await whenLoaded(() => this.#tiered(partition).read(offset, maxBytes, options))).toBuffer();
  }

  findOffset(partition: Partition, timestamp: number | null): Promise<TimestampedOffset | null> {
    return this.#tiered(partition).findOffset(timestamp);
  }

  copiedEnd(partition: Partition): Promise<number | null> {
    return this.#tiered(partition).remoteEnd();
  }

  lostReads(partition: Partition): readonly LostRead[] {
    return this.#partitions.get(partition)?.lostReads ?? [];
  }

  restore(partition: Partition, follower: RestoredFollower): Promise<boolean> {
    return this.#tiered(partition).restore(follower);
  }

  recoverLeader(partition: Partition, isUnclean: boolean, lead: () => void): boolean {
    // The controller assumes that the only replica is complete, even if the partition's directory is gone.
    const mayBeReplaced = partition.leaderEpoch > 0 && partition.isr.length === 1 && partition.log.logEndOffset === 0;
    if (!isUnclean && !mayBeReplaced) {
      const isNew = partition.leaderEpoch === 0 && partition.log.logEndOffset === 0;
      if (!isNew) warnOfRollback(this.#tiered(partition)).catch(this.#options.onBug);
      return false;
    }
    const tiered = this.#tiered(partition);
    const checkAndLead = (): void => {
      // The recovery does not recognize an old copy whose last segment has no counterpart in the store.
      warnOfRollback(tiered).catch(this.#options.onBug);
      lead();
    };
    new LeaderRecovery(tiered, isUnclean).run(checkAndLead).catch(this.#options.onBug);
    return true;
  }

  /** Records deletions without waiting for the timer, because a restart may forget them. */
  onMetadataUpdate(delta: MetadataDelta, image: MetadataImage): void {
    this.context.kept.onMetadataUpdate(delta, image);
    const isTiered = delta.deletedTopics.keys().some((id) => this.context.removedTopics.has(id));
    if (isTiered && !this.#isStopped) this.#orphans.recordDeletions().catch(this.#options.onBug);
  }

  #tiered(partition: Partition): TieredPartition {
    return getOrCreate(this.#partitions, partition, () => new TieredPartition(this.context, partition));
  }

  #schedule(delayMs: number): void {
    if (this.#isStopped) return;
    const { services } = this.context;
    const run = (): void =>
      void this.#runTasks()
        .catch(this.#options.onBug)
        .then(() => this.#schedule(services.config['remote.log.manager.task.interval.ms']));
    this.#timer = services.runtime.timers.after(delayMs, run, { unref: true });
  }

  /** Starts the work that is due, and does not wait for it. */
  async #runTasks(): Promise<void> {
    const { services, files, problems } = this.context;
    const { onBug } = this.#options;
    // The check reports its own failure.
    this.#checks.run().catch(() => {});
    files.chunks.sweep();
    problems.sweep();
    this.#warnOfFewReplicas();
    for (const [partition, tiered] of this.#partitions) {
      if (tiered.isActive) continue;
      this.#partitions.delete(partition);
      problems.forget(partition.name);
      if (partition.leader === services.nodeId) this.#orphans.ledLast(tiered.segments);
    }
    await inSlices(services.runtime, [...services.replicas.all()], (partition) => {
      if (partition.tier !== null && !partition.isClosed && !this.#isStopped)
        this.#tiered(partition).maintain().catch(onBug);
    });
    if (this.#isStopped) return;
    this.#orphans.run().catch(onBug);
    this.context.remains.run(this.context).catch(onBug);
  }

  #checkpoint(directory: string): Promise<void> {
    const { tasks } = this.context.services.logs;
    const write = async (): Promise<void> => {
      if (!(await tasks.checkpointOffsets(directory)))
        throw new Error(`the checkpoints of ${directory} cannot be written`);
    };
    const writes = getOrCreate(this.#checkpoints, directory, () => new GroupCommit(write));
    return writes.run();
  }

  /** The topic gets fewer replicas than usual if it is created in a small cluster. */
  #warnOfFewReplicas(): void {
    const replicas = this.#metadataTopic.replicationFactor;
    if (replicas === null || replicas >= REPLICATION_FACTOR || this.#hasWarnedOfReplicas) return;
    const exposed = this.led().find(({ partition }) => partition.isr.length > replicas);
    if (exposed === undefined) return;
    this.#hasWarnedOfReplicas = true;
    this.context.logger.warn(
      `${exposed.partition.name} has more replicas than ${REMOTE_LOG_METADATA_TOPIC}, which has ${replicas}. Remote records are unreadable without that topic; add replicas with kts reassign-partitions`,
    );
  }

  get #storeName(): string {
    return `the remote store ${this.context.store.location}`;
  }

  async #check(): Promise<void> {
    const { problems } = this.context;
    try {
      await this.#options.check();
    } catch (error) {
      problems.failed('check', this.#storeName, error);
      throw error;
    }
    problems.succeeded('check', this.#storeName);
  }
}
