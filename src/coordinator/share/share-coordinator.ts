/**
 * A broker's share coordinator. It stores the state of the share partitions that map to the partitions of
 * `__share_group_state` led by this broker. Its timers run only while it leads at least one.
 */
import { Histogram } from '../../base/histogram.ts';
import { causeText, type Logger } from '../../base/logger.ts';
import type { MetadataDelta } from '../../metadata/delta.ts';
import type { MetadataImage } from '../../metadata/image.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { KafkaError } from '../../protocol/kafka-error.ts';
import type { TimerHandle } from '../../runtime/runtime.ts';
import type { Coordinator, CoordinatorOptions } from '../coordinator.ts';
import { notCoordinator } from '../coordinator-error.ts';
import { CoordinatorRuntime } from '../coordinator-runtime.ts';
import { withPrefix } from '../log-prefix.ts';
import type { PartitionLoader } from '../partition-writer.ts';
import { OperationBacklog } from './operation-backlog.ts';
import {
  type SharePartitionKey,
  type SharePartitionState,
  type SharePersister,
  type ShareStateChange,
  type ShareStateSummary,
  sharePartitionName,
} from './persister.ts';
import type { ShareCoordinatorConfig } from './share-coordinator-config.ts';
import { SHARE_RECORD_SERDE, type ShareRecord } from './share-records.ts';
import { type ShareResult, ShareShard } from './share-shard.ts';

export interface ShareCoordinatorOptions extends CoordinatorOptions {
  /** Read on each use. */
  readonly config: () => ShareCoordinatorConfig;
}

const TOPIC = '__share_group_state';

export class ShareCoordinator implements Coordinator, SharePersister {
  readonly #options: ShareCoordinatorOptions;
  readonly #logger: Logger;
  readonly #runtime: CoordinatorRuntime<ShareShard, ShareRecord>;
  /** How long writes take to commit. */
  readonly writeTimes = new Histogram();
  readonly #backlog: OperationBacklog;
  /** The leader epoch of each partition that this broker leads. */
  readonly #led = new Map<number, number>();
  readonly #timers = new Map<string, TimerHandle>();
  #isActive = true;

  constructor(options: ShareCoordinatorOptions) {
    this.#options = options;
    const { logger, nodeId } = options;
    this.#logger = withPrefix(
      logger.named('org.apache.kafka.coordinator.share.ShareCoordinatorService'),
      `[ShareCoordinator id=${nodeId}]`,
    );
    this.#runtime = this.#makeRuntime();
    this.#backlog = new OperationBacklog(options);
  }

  get loadTimes(): Histogram {
    return this.#runtime.loadTimes;
  }

  onElected(partition: number, leaderEpoch: number, loader: PartitionLoader): void {
    if (!this.#isActive) return;
    this.#runtime.onElected(partition, leaderEpoch, loader);
    this.#led.set(partition, leaderEpoch);
    if (this.#timers.size === 0) this.#startTimers();
  }

  onResigned(partition: number): void {
    this.#runtime.onResigned(partition);
    this.#led.delete(partition);
    if (this.#led.size === 0) this.#stopTimers();
  }

  onMetadataUpdate(delta: MetadataDelta, image: MetadataImage): void {
    this.#runtime.onMetadataUpdate(delta, image);
  }

  shutdown(): void {
    this.#isActive = false;
    this.#stopTimers();
    this.#runtime.close();
  }

  initialize(key: SharePartitionKey, state: Pick<SharePartitionState, 'stateEpoch' | 'startOffset'>): Promise<void> {
    return this.#writeInSlice(key, (shard) => shard.initialize(key, state));
  }

  read(key: SharePartitionKey, leaderEpoch: number): Promise<SharePartitionState> {
    return this.#write(key, (shard) => shard.read(key, leaderEpoch));
  }

  async write(key: SharePartitionKey, change: ShareStateChange): Promise<void> {
    const { clock } = this.#options;
    const startMs = clock.monotonicMs();
    await this.#write(key, (shard) => shard.write(key, change));
    this.writeTimes.record(Math.round((clock.monotonicMs() - startMs) * 1000));
  }

  summarize(key: SharePartitionKey): Promise<ShareStateSummary> {
    return this.#write(key, (shard) => shard.summarize(key));
  }

  delete(key: SharePartitionKey): Promise<void> {
    return this.#writeInSlice(key, (shard) => shard.delete(key));
  }

  /** Fails if the leader changes first, because the operation could undo progress made under another coordinator. */
  #writeInSlice(key: SharePartitionKey, operation: (shard: ShareShard) => ShareResult<void>): Promise<void> {
    const name = sharePartitionName(key);
    const partition = this.#options.partitionOf(name);
    const leaderEpoch = this.#led.get(partition);
    return this.#backlog.add(name, () =>
      this.#led.get(partition) === leaderEpoch ? this.#write(key, operation) : Promise.reject(notCoordinator()),
    );
  }

  async #write<Result>(key: SharePartitionKey, operation: (shard: ShareShard) => ShareResult<Result>): Promise<Result> {
    if (!this.#isActive) {
      throw new KafkaError(ErrorCode.COORDINATOR_NOT_AVAILABLE, 'Share coordinator is not available.');
    }
    const name = sharePartitionName(key);
    this.#backlog.flush(name);
    const partition = this.#options.partitionOf(name);
    const response = await this.#runtime.write(partition, operation);
    if (response instanceof KafkaError) throw response;
    return response;
  }

  #startTimers(): void {
    const { config } = this.#options;
    this.#repeat(
      'prune',
      () => config().pruneIntervalMs,
      () => this.#prune(),
    );
    this.#repeat(
      'snapshot-cold-partitions',
      () => config().coldSnapshotIntervalMs,
      () => this.#runtime.submitToAll('snapshot-cold-partitions', (shard) => shard.snapshotColdPartitions()),
    );
  }

  #stopTimers(): void {
    for (const timer of this.#timers.values()) timer.cancel();
    this.#timers.clear();
  }

  #repeat(name: string, intervalMs: () => number, run: () => void): void {
    const again = () => {
      this.#repeat(name, intervalMs, run);
      run();
    };
    this.#timers.set(name, this.#options.timers.after(intervalMs(), again, { unref: true }));
  }

  /** Deletes the records that later snapshots have made redundant. */
  #prune(): void {
    for (const partition of this.#led.keys()) {
      try {
        const offset = this.#runtime.read(partition, (shard) => shard.firstNeededOffset());
        this.#options.writer.deleteRecordsBefore(partition, offset);
      } catch (error) {
        if (!(error instanceof KafkaError)) throw error;
        this.#logger.warn(`Failed to prune redundant records of ${TOPIC}-${partition}: ${causeText(error)}`);
      }
    }
  }

  #makeRuntime(): CoordinatorRuntime<ShareShard, ShareRecord> {
    const { nodeId, logger, config } = this.#options;
    return new CoordinatorRuntime<ShareShard, ShareRecord>({
      ...this.#options,
      topic: TOPIC,
      partitionLogger: (partition) =>
        withPrefix(
          logger.named('org.apache.kafka.coordinator.share.ShareCoordinatorShard'),
          `[ShareCoordinator id=${nodeId} topic=${TOPIC} partition=${partition}]`,
        ),
      serde: SHARE_RECORD_SERDE,
      build: (context) => new ShareShard(context, config),
      commitTimeoutMs: () => config().writeTimeoutMs,
      baseSequence: 0,
      compressionCodec: () => config().compressionCodec,
    });
  }
}
