/** A broker's tiered storage (KIP-405; Kafka's RemoteLogManager): the shared parts, and the timer of the periodic work. */
import { REMOTE_READ_CACHE } from '../../config/keys/kts-keys.ts';
import type { ObjectStore } from '../../object-store/object-store.ts';
import type { TimerHandle } from '../../runtime/runtime.ts';
import { inSlices } from '../../runtime/scheduling/time-slicer.ts';
import { type FetchSlice, LOADING_SLICE } from '../../storage/log/fetch-slice.ts';
import type { TimestampedOffset } from '../../storage/log/offset-by-timestamp.ts';
import { whenLoaded } from '../../storage/remote/load-cache.ts';
import { RemoteFiles } from '../../storage/remote/remote-files.ts';
import type { ReadOptions } from '../../storage/segment/segment-read.ts';
import { BrokerRequests, type BrokerRequestsOptions } from '../broker-requests.ts';
import { wakeAll } from '../fetch/delayed-fetch.ts';
import type { Partition } from '../partition/partition.ts';
import type { RemoteTier, RestoredFollower } from '../partition/remote-tier.ts';
import { ReplicationQuota } from '../replication/replication-quota.ts';
import type { TieredContext, TieredServices } from './context.ts';
import { MetadataTopic } from './metadata-topic.ts';
import { type AllocateProducerIds, OrphanCleanup } from './orphan-cleanup.ts';
import { Problems } from './problems.ts';
import { RemoteMetadata } from './remote-metadata.ts';
import type { TieredSettings } from './settings.ts';
import { TieredPartition } from './tiered-partition.ts';
import { Turns } from './turns.ts';

/** What tiered storage needs from its broker. */
export interface TieredHost extends Pick<BrokerRequestsOptions, 'security' | 'endpointOf'> {
  readonly services: TieredServices;
  readonly allocateProducerIds: AllocateProducerIds;
  readonly onBug: (cause: unknown) => void;
}

export interface TieredStorageOptions extends TieredHost {
  /** Closed by `stop`. */
  readonly store: ObjectStore;
  readonly settings: TieredSettings;
  /** Checks the store. It is called periodically until it has succeeded once. */
  readonly check: () => Promise<void>;
}

export class TieredStorage implements RemoteTier {
  readonly context: TieredContext;
  readonly #options: TieredStorageOptions;
  readonly #requests: BrokerRequests;
  readonly #orphans: OrphanCleanup;
  readonly #partitions = new Map<Partition, TieredPartition>();
  #timer: TimerHandle | null = null;
  #needsCheck = true;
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
    this.#options = options;
    this.#requests = requests;
    this.context = {
      services,
      settings,
      logger,
      store,
      requests,
      isStopped,
      files: new RemoteFiles(store, runtime, services.config[REMOTE_READ_CACHE]),
      metadata: new RemoteMetadata(services, new MetadataTopic({ services, settings, requests })),
      problems: new Problems({ clock: runtime.clock, logger, isStopped, onBug }),
      copies: new Turns(() => services.config['remote.log.manager.copier.thread.pool.size']),
      deletions: new Turns(() => services.config['remote.log.manager.expiration.thread.pool.size']),
      copyQuota: quotaOf(services, 'copy'),
      fetchQuota: quotaOf(services, 'fetch'),
    };
    this.#orphans = new OrphanCleanup(this.context, options.allocateProducerIds);
  }

  /** The tiered partitions that this broker leads. */
  led(): TieredPartition[] {
    return [...this.#partitions.values()].filter(({ isLeading }) => isLeading);
  }

  start(): void {
    this.#schedule(0);
  }

  stop(): void {
    this.#isStopped = true;
    this.#timer?.cancel();
    this.#requests.close();
    this.context.store.close();
  }

  read(partition: Partition, offset: number, maxBytes: number, options: ReadOptions): FetchSlice {
    const slice = this.#tiered(partition).read(offset, maxBytes, options);
    if (!(slice instanceof Promise)) return slice;
    void slice.then(() => wakeAll(partition));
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

  restore(partition: Partition, follower: RestoredFollower): Promise<boolean> {
    return this.#tiered(partition).restore(follower);
  }

  #tiered(partition: Partition): TieredPartition {
    let tiered = this.#partitions.get(partition);
    if (tiered === undefined) {
      tiered = new TieredPartition(this.context, partition);
      this.#partitions.set(partition, tiered);
    }
    return tiered;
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
    if (this.#needsCheck) void this.#check();
    files.chunks.sweep();
    problems.sweep();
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
    if (!this.#isStopped) this.#orphans.run().catch(onBug);
  }

  async #check(): Promise<void> {
    const { problems, store } = this.context;
    this.#needsCheck = false;
    this.#needsCheck = !(await problems.attempt('check', `the remote store ${store.location}`, this.#options.check));
  }
}

const QUOTA_KEYS = {
  copy: {
    rate: 'remote.log.manager.copy.max.bytes.per.second',
    windows: 'remote.log.manager.copy.quota.window.num',
    windowSeconds: 'remote.log.manager.copy.quota.window.size.seconds',
  },
  fetch: {
    rate: 'remote.log.manager.fetch.max.bytes.per.second',
    windows: 'remote.log.manager.fetch.quota.window.num',
    windowSeconds: 'remote.log.manager.fetch.quota.window.size.seconds',
  },
} as const;

function quotaOf(services: TieredServices, kind: keyof typeof QUOTA_KEYS): ReplicationQuota {
  const keys = QUOTA_KEYS[kind];
  return new ReplicationQuota({
    clock: services.runtime.clock,
    limit: () => services.config[keys.rate],
    windows: services.config[keys.windows],
    windowMs: services.config[keys.windowSeconds] * 1000,
  });
}
