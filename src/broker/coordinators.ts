/**
 * This broker's coordinators. Each runs on the partitions of one internal topic that this broker leads, and is notified
 * when leadership of a partition begins or ends.
 */
import type { BrokerConfig } from '../config/broker-config.ts';
import type { Coordinator, CoordinatorOptions, StartCoordinator } from '../coordinator/coordinator.ts';
import type { GroupCoordinator } from '../coordinator/group/group-coordinator.ts';
import {
  CONSUMER_OFFSETS,
  INTERNAL_TOPICS,
  type InternalTopic,
  SHARE_GROUP_STATE,
  TRANSACTION_STATE,
} from '../coordinator/internal-topics.ts';
import type { ShareCoordinator } from '../coordinator/share/share-coordinator.ts';
import {
  startGroupCoordinator,
  startShareCoordinator,
  startTransactionCoordinator,
} from '../coordinator/start-coordinators.ts';
import type { ProducerIdSource } from '../coordinator/transaction/marker-sender.ts';
import type { TransactionCoordinator } from '../coordinator/transaction/transaction-coordinator.ts';
import { MetadataDelta } from '../metadata/delta.ts';
import type { MetadataImage } from '../metadata/image.ts';
import type { CoordinatorLeadership } from './broker-metadata-publisher.ts';
import type { BrokerRequests } from './broker-requests.ts';
import { CoordinatorPartitions } from './coordinator-partitions.ts';
import { EndOffsets } from './end-offsets.ts';
import type { ReplicaManager } from './partition/replica-manager.ts';
import { ShareStatePersister } from './share/share-state-persister.ts';
import { TransactionVerifier } from './transactions/transaction-verifier.ts';
import { TxnMarkerSender, type TxnMarkerSenderOptions } from './transactions/txn-marker-sender.ts';

/** The part of the state pool that a coordinator's idle entries may take before they are packed. */
const UNPACKED_PART = 1 / 16;
/** Packing this much of one shard holds the event loop for about 10 ms. */
const MAX_UNPACKED_BYTES = 2 * 1024 * 1024;

export interface CoordinatorsOptions extends Omit<CoordinatorOptions, 'writer' | 'partitionOf' | 'unpackedBytes'> {
  /** The size of the broker's state pool. */
  readonly stateBytes?: number;
  readonly replicas: ReplicaManager;
  /** Returns the current committed metadata. */
  readonly image: () => MetadataImage;
  /** Returns the current configuration. */
  readonly config: () => BrokerConfig;
  readonly producerIds: ProducerIdSource;
  /** Sends requests to other brokers. */
  readonly requests: Pick<BrokerRequests, 'send'>;
  /** Writes transaction markers to partitions that this broker leads. */
  readonly writeMarkers: TxnMarkerSenderOptions['writeHere'];
  /** Starts creating an internal topic. */
  readonly createInternalTopic: (name: string) => Promise<unknown>;
}

interface Running {
  readonly coordinator: Coordinator;
  readonly partitions: CoordinatorPartitions;
}

export class Coordinators implements CoordinatorLeadership {
  readonly #options: CoordinatorsOptions;
  readonly #markers: TxnMarkerSender;
  readonly #ends: EndOffsets;
  readonly #byTopic = new Map<string, Running>();
  readonly group: GroupCoordinator;
  readonly transaction: TransactionCoordinator;
  readonly share: ShareCoordinator;
  /** Persists share partition state with the responsible share coordinator, local or remote. */
  readonly sharePersister: ShareStatePersister;
  /** Verifies transactions with the responsible transaction coordinator, local or remote. */
  readonly verifier: TransactionVerifier;

  constructor(options: CoordinatorsOptions) {
    this.#options = options;
    this.#markers = new TxnMarkerSender({ ...options, writeHere: options.writeMarkers });
    this.sharePersister = new ShareStatePersister({
      ...options,
      coordinator: () => this.share,
      coordinatorOf: (name) => this.#leaderOf(SHARE_GROUP_STATE, name),
      coordinates: (groupId) => this.#leaderOf(CONSUMER_OFFSETS, groupId) === options.nodeId,
      onMissing: () => this.#createTopic(SHARE_GROUP_STATE),
    });
    this.#ends = new EndOffsets(options);
    this.group = this.#start(CONSUMER_OFFSETS, startGroupCoordinator);
    this.transaction = this.#start(TRANSACTION_STATE, startTransactionCoordinator);
    this.verifier = new TransactionVerifier({
      ...options,
      coordinator: this.transaction,
      coordinatorOf: (transactionalId) => this.#leaderOf(TRANSACTION_STATE, transactionalId),
    });
    this.share = this.#start(SHARE_GROUP_STATE, startShareCoordinator);
  }

  /** Starts the coordinators on the partitions that this broker already leads. */
  begin(): void {
    const image = this.#options.image();
    this.onMetadataUpdate(new MetadataDelta(image), image);
    for (const { name } of INTERNAL_TOPICS) {
      for (const { id, isLeader, leaderEpoch } of this.#options.replicas.partitionsOf(name)) {
        if (isLeader) this.onElected(name, id, leaderEpoch);
      }
    }
  }

  onElected(topic: string, partition: number, leaderEpoch: number): void {
    const running = this.#byTopic.get(topic);
    running?.coordinator.onElected(partition, leaderEpoch, running.partitions.loader(partition));
  }

  onResigned(topic: string, partition: number): void {
    this.#byTopic.get(topic)?.coordinator.onResigned(partition);
  }

  onMetadataUpdate(delta: MetadataDelta, image: MetadataImage): void {
    for (const { coordinator } of this.#byTopic.values()) coordinator.onMetadataUpdate(delta, image);
  }

  shutdown(): void {
    this.sharePersister.close();
    for (const { coordinator } of this.#byTopic.values()) coordinator.shutdown();
  }

  /** Returns a group's partition of `__consumer_offsets`, even if the topic does not exist yet. */
  groupPartitionOf(groupId: string): number {
    return this.#partitionOf(CONSUMER_OFFSETS, groupId);
  }

  /** Returns the broker that coordinates a key, or undefined if there is none. */
  #leaderOf(internal: InternalTopic, key: string): number | undefined {
    const topic = this.#options.image().topics.byName(internal.name);
    const leader = topic?.partitions[this.#partitionOf(internal, key)]?.leader;
    return leader === -1 ? undefined : leader;
  }

  #createTopic({ name }: InternalTopic): void {
    const { image, createInternalTopic } = this.#options;
    if (image().topics.byName(name) === undefined) void createInternalTopic(name);
  }

  #partitionOf(topic: InternalTopic, key: string): number {
    const { image, config } = this.#options;
    const existing = image().topics.byName(topic.name);
    return topic.partitionFor(key, existing?.partitions.length ?? config()[topic.partitionsKey]);
  }

  #start<Started extends Coordinator>(topic: InternalTopic, start: StartCoordinator<Started>): Started {
    const { replicas, config, timers, stateBytes = Number.POSITIVE_INFINITY } = this.#options;
    const { endOffsetOf } = this.#ends;
    const services = { markers: this.#markers, sharePersister: this.sharePersister, endOffsetOf };
    const partitions = new CoordinatorPartitions(topic.name, {
      replicas,
      timers,
      loadBytes: () => config()[topic.loadBufferKey],
    });
    const partitionOf = (key: string) => this.#partitionOf(topic, key);
    const unpackedBytes = Math.min(MAX_UNPACKED_BYTES, (stateBytes * UNPACKED_PART) / config()[topic.partitionsKey]);
    const coordinator = start(
      { ...this.#options, ...services, writer: partitions, partitionOf, unpackedBytes },
      config,
    );
    this.#byTopic.set(topic.name, { coordinator, partitions });
    return coordinator;
  }
}
