/**
 * What the broker's handlers share. The node creates one instance; handlers read it and keep no state of their own.
 */
import type { Logger } from '../base/logger.ts';
import type { BrokerConfig } from '../config/broker-config.ts';
import type { MetadataImage } from '../metadata/image.ts';
import type { ClientQuotas } from '../network/quotas/client-quotas.ts';
import type { RequestContext } from '../network/server/handler.ts';
import type { Decoded, Encodable, Message } from '../protocol/schema.ts';
import type { Runtime } from '../runtime/runtime.ts';
import type { Authorization } from '../security/authorizer/authorization.ts';
import type { LogManager } from '../storage/directories/log-manager.ts';
import type { FetchSessionCache } from './fetch/fetch-session.ts';
import type { ReplicaManager } from './partition/replica-manager.ts';
import type { TurnAppends } from './produce/turn-appends.ts';
import type { DirectoryMoves } from './replication/directory-moves.ts';
import type { ReplicationQuota } from './replication/replication-quota.ts';
import type { SharePartitions } from './share/share-partitions.ts';
import type { ClientMetricsManager } from './telemetry/client-metrics-manager.ts';
import type { TransactionVerifier } from './transactions/transaction-verifier.ts';
import type { TxnMarkers } from './transactions/txn-markers.ts';

/**
 * The connection to the active controller. Answers are the controller's own. An unreachable controller leads to a
 * KafkaError that clients retry.
 */
export interface ControllerChannel {
  /** Sends a request of this broker. It is given up and refused once `isWanted` returns false. */
  send<Req extends Message, Res extends Message>(
    request: Req,
    response: Res,
    version: number,
    value: Encodable<Req>,
    isWanted?: () => boolean,
  ): Promise<Decoded<Res>>;
  /** Passes a client's request on in an Envelope (KIP-590), with its principal and address. */
  forward<Res extends Message>(context: RequestContext, response: Res): Promise<Decoded<Res>>;
}

/** The group coordinator writes its own markers: the offsets of a transaction take effect with them. */
export interface TransactionalGroups {
  completeTransaction(partition: number, marker: Omit<TxnMarkers, 'partitions'>): Promise<void>;
}

export interface BrokerServices {
  readonly nodeId: number;
  readonly clusterId: string;
  readonly config: BrokerConfig;
  readonly runtime: Runtime;
  readonly logger: Logger;
  /** Who may do what. Handlers ask it before they do anything. */
  readonly authorization: Authorization;
  readonly replicas: ReplicaManager;
  readonly appends: TurnAppends;
  readonly logs: LogManager;
  /** Moves of replicas between this broker's log directories. */
  readonly moves: DirectoryMoves;
  readonly controller: ControllerChannel;
  /** Left out where no group coordinator takes part in transactions. */
  readonly groups?: TransactionalGroups;
  /** Asks the coordinators of transactions. */
  readonly transactions: Pick<TransactionVerifier, 'verifyOrAdd'>;
  readonly fetchSessions: FetchSessionCache;
  /** What share groups read of the partitions that this broker leads. */
  readonly shares: SharePartitions;
  /** The quota for what this broker sends to throttled followers (`leader.replication.throttled.rate`). */
  readonly leaderQuota: ReplicationQuota;
  readonly clientQuotas: ClientQuotas;
  /** Null where the metrics of clients are not received. */
  readonly clientMetrics: ClientMetricsManager | null;
  /** The committed metadata as of now. */
  image(): MetadataImage;
  /** The wire error code for a partition that is not hosted here: it is unknown, or led by another broker. */
  absentPartitionError(topic: string, partition: number): number;
  /** How many bytes of answers still fit into memory. Beyond it they are cut to a small size, but to no less than one batch. */
  responseBytesLeft(): number;
  /** Creates missing topics that the configuration allows. Resolves when they are usable or refused. */
  autoCreateTopics(names: readonly string[], context: RequestContext | null): Promise<ReadonlyMap<string, number>>;
}
