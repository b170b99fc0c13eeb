/** The interface between the broker and the coordinator of any internal topic. */
import type { AssertionFailure } from '../base/assert.ts';
import type { Logger } from '../base/logger.ts';
import type { Uuid } from '../base/uuid.ts';
import type { BrokerConfig } from '../config/broker-config.ts';
import type { MetadataDelta } from '../metadata/delta.ts';
import type { MetadataImage } from '../metadata/image.ts';
import type { Clock, Random, Runtime, Timers } from '../runtime/runtime.ts';
import type { PartitionLoader, PartitionWriter } from './partition-writer.ts';
import type { SharePersister } from './share/persister.ts';
import type { MarkerSender, ProducerIdSource } from './transaction/marker-sender.ts';

/** Notifications from the broker to a coordinator. */
export interface Coordinator {
  /** Called when this broker becomes the partition's leader at this epoch. */
  onElected(partition: number, leaderEpoch: number, loader: PartitionLoader): void;
  /** Called when this broker no longer leads the partition. */
  onResigned(partition: number): void;
  onMetadataUpdate(delta: MetadataDelta, image: MetadataImage): void;
  shutdown(): void;
}

/** How many groups or transactional ids a coordinator holds, and in how much memory. */
export interface StateSize {
  readonly count: number;
  readonly bytes: number;
}

/** The dependencies that the broker passes to a coordinator. */
export interface CoordinatorOptions {
  readonly nodeId: number;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly random: Random;
  readonly startThread?: Runtime['startThread'];
  readonly logger: Logger;
  readonly writer: PartitionWriter;
  /**
   * Returns the partition that coordinates a key. If the topic does not exist yet, uses its configured partition count.
   */
  readonly partitionOf: (key: string) => number;
  /** See `ShardContext`. If absent, nothing is packed. */
  readonly unpackedBytes?: number;
  /** The most entries in one listing. If absent, there is no limit. */
  readonly maxListed?: number;
  /** Called when an assertion fails outside of any request. */
  readonly onBug: (failure: AssertionFailure) => void;
}

/** Services that coordinators need beyond their own partitions. */
export interface CoordinatorServices {
  readonly markers: MarkerSender;
  readonly producerIds: ProducerIdSource;
  readonly sharePersister: SharePersister;
  /** Resolves with the high watermark of a local or remote partition, or rejects with a KafkaError. */
  readonly endOffsetOf: (topicId: Uuid, partition: number) => Promise<number>;
}

/** Starts a coordinator. The configuration is read on each use, so that dynamic changes take effect. */
export type StartCoordinator<Started extends Coordinator> = (
  options: CoordinatorOptions & CoordinatorServices,
  config: () => BrokerConfig,
) => Started;
