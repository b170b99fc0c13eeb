/** Services shared by the broker's handlers. The node creates one instance; handlers keep no state of their own. */

import type { Logger } from '../base/logger.ts';
import type { BrokerConfig } from '../config/broker-config.ts';
import type { MemoryShares } from '../config/memory-budget.ts';
import type { Validity } from '../config/status-keys.ts';
import type { MetadataImage } from '../metadata/image.ts';
import type { ClientQuotas } from '../network/quotas/client-quotas.ts';
import type { ClientTraffic } from '../network/server/client-traffic.ts';
import type { RequestMemory } from '../network/server/connection-shared.ts';
import type { RequestContext } from '../network/server/handler.ts';
import type { OldClients } from '../network/server/old-clients.ts';
import type { RejectionLog } from '../network/server/rejection-log.ts';
import type { ServerConnection } from '../network/server/server-connection.ts';
import type { Decoded, Encodable, Message } from '../protocol/schema.ts';
import type { Runtime } from '../runtime/runtime.ts';
import type { Authorization } from '../security/authorizer/authorization.ts';
import type { LogManager } from '../storage/directories/log-manager.ts';
import type { ClientWatch } from './clients/client-watch.ts';
import type { FetchSessionCache } from './fetch/fetch-session-cache.ts';
import type { ReplicaManager } from './partition/replica-manager.ts';
import type { AppendBacklog } from './produce/append-backlog.ts';
import type { PooledValidation } from './produce/pooled-validation.ts';
import type { RejectedBatches } from './produce/rejected-batches.ts';
import type { WriteBatcher } from './produce/write-batcher.ts';
import type { DirectoryMoves } from './replication/directory-moves.ts';
import type { ReplicationQuota } from './replication/replication-quota.ts';
import type { SharePartitions } from './share/share-partitions.ts';
import type { StatePool } from './state-pool/state-pool.ts';
import type { ClientMetricsManager } from './telemetry/client-metrics-manager.ts';
import type { TransactionVerifier } from './transactions/transaction-verifier.ts';
import type { TxnMarkers } from './transactions/txn-markers.ts';

/**
 * The channel to the active controller, which returns its responses unchanged. An unreachable controller causes a
 * retriable KafkaError.
 */
export interface ControllerChannel {
  /** Sends one of this broker's own requests. It is abandoned and rejected once `isWanted` returns false. */
  send<Req extends Message, Res extends Message>(
    request: Req,
    response: Res,
    version: number,
    value: Encodable<Req>,
    isWanted?: () => boolean,
  ): Promise<Decoded<Res>>;
  /** Forwards a client's request in an Envelope (KIP-590), with the client's principal and address. */
  forward<Res extends Message>(context: RequestContext, response: Res): Promise<Decoded<Res>>;
}

/** The group coordinator writes its own markers, because a transaction's offsets take effect with them. */
export interface TransactionalGroups {
  completeTransaction(partition: number, marker: Omit<TxnMarkers, 'partitions'>): Promise<void>;
}

/** What the listeners contribute to the status keys, and to the limits of responses. */
export interface ListenerStatus {
  /** The number of responses whose records are still being sent from their files. */
  readonly splitResponses: number;
  readonly rejections: RejectionLog;
  readonly oldClients: OldClients;
  readonly traffic: ClientTraffic;
  readonly requestMemory: RequestMemory;
  readonly brokerConnections: ReadonlySet<ServerConnection>;
  /** Set by the broker. Returns the memory that arriving requests may borrow. */
  spareBytes: () => number;
  certificates(): Record<string, Validity[]>;
}

export interface BrokerServices {
  readonly nodeId: number;
  readonly clusterId: string;
  readonly config: BrokerConfig;
  readonly runtime: Runtime;
  readonly logger: Logger;
  /** Handlers check authorization before doing anything else. */
  readonly authorization: Authorization;
  readonly replicas: ReplicaManager;
  readonly appends: WriteBatcher;
  readonly backlog: AppendBacklog;
  readonly rejectedBatches: RejectedBatches;
  /** The cost, in appends, from which a Produce request waits in the backlog. */
  readonly minWideCost: number;
  /** Null until its code has been loaded. Meanwhile all batches are validated on the event loop. */
  readonly validation: PooledValidation | null;
  readonly logs: LogManager;
  /** Moves replicas between this broker's log directories. */
  readonly moves: DirectoryMoves;
  readonly controller: ControllerChannel;
  /** Omitted if no group coordinator takes part in transactions. */
  readonly groups?: TransactionalGroups;
  /** Verifies transactions with their coordinators. */
  readonly transactions: Pick<TransactionVerifier, 'verifyOrAdd'>;
  readonly fetchSessions: FetchSessionCache;
  /** Share group state for the partitions that this broker leads. */
  readonly shares: SharePartitions;
  /** The quota for data sent to throttled followers (`leader.replication.throttled.rate`). */
  readonly leaderQuota: ReplicationQuota;
  /** Omitted if requests do not come over the network. */
  readonly listeners?: ListenerStatus;
  /** Omitted if requests do not come over the network. */
  readonly clientWatch?: ClientWatch;
  readonly clientQuotas: ClientQuotas;
  /** Null unless the node receives client metrics. */
  readonly clientMetrics: ClientMetricsManager | null;
  readonly memory: Pick<MemoryShares, 'compressionThreads' | 'remoteCacheBytes' | 'stateBytes' | 'listedEntries'>;
  /** Omitted if the state that clients create is not limited. */
  readonly statePool?: StatePool;
  /** Returns the current committed metadata. */
  image(): MetadataImage;
  /**
   * Returns the error code for a partition that is not hosted here because it is unknown or assigned to other brokers.
   */
  absentPartitionError(topic: string, partition: number): number;
  /** Returns the memory left for responses, in bytes. When it runs out, responses shrink, but never below one batch. */
  responseBytesLeft(): number;
  /** Creates missing topics if the configuration allows it. Resolves when they are usable or creation has failed. */
  autoCreateTopics(names: readonly string[], context: RequestContext | null): Promise<ReadonlyMap<string, number>>;
}
