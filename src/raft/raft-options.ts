/** The options of a RaftNode. */
import type { Logger } from '../base/logger.ts';
import type { Uuid } from '../base/uuid.ts';
import type { Clock, Files, Random, Timers } from '../runtime/runtime.ts';
import type { QuorumTimeouts } from './quorum-options.ts';
import type { RaftLog, RaftTransport } from './raft-log.ts';
import type { Voter, VoterEndpoint } from './voters.ts';

export interface RaftNodeOptions {
  readonly nodeId: number;
  /** `directory.id` of the metadata directory's meta.properties. */
  readonly directoryId: Uuid;
  readonly clusterId: string;
  readonly log: RaftLog;
  /** The directory `__cluster_metadata-0`, which holds snapshots and quorum-state. It must exist. */
  readonly directory: string;
  /** controller.quorum.voters; null in a dynamic quorum, whose voters are in the log. */
  readonly staticVoters: readonly Voter[] | null;
  /** The endpoints of this controller, in the order of controller.listener.names. */
  readonly localEndpoints: readonly VoterEndpoint[];
  /** metadata.max.retention.bytes and .ms; -1 keeps all. */
  readonly retentionBytes: number;
  readonly retentionMs: number;
  /** Null or absent for a node without connections to others. */
  readonly transport?: RaftTransport | null;
  /** controller.quorum.bootstrap.servers. */
  readonly bootstrapServers?: readonly { readonly host: string; readonly port: number }[];
  /** controller.listener.names: the listeners at which the voters are reached. */
  readonly listenerNames?: readonly string[];
  /** False for a node that is only a broker: it follows, and never votes. */
  readonly canVote?: boolean;
  readonly timeouts?: QuorumTimeouts;
  /** See QuorumOptions.prompt; false is Kafka's behaviour. */
  readonly prompt?: boolean;
  /** controller.quorum.auto.join.enable. */
  readonly autoJoin?: boolean;
  /** controller.quorum.fetch.max.bytes, controller.quorum.fetch.snapshot.max.bytes. */
  readonly fetchMaxBytes?: number;
  readonly snapshotMaxBytes?: number;
  readonly random?: Random;
  readonly files: Files;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly logger: Logger;
  /** Hears how far the leader has committed, also while this node's log does not reach that far. */
  readonly onLeaderCommitted?: (highWatermark: number) => void;
  /** The log or the disk has failed: the node must stop. */
  readonly onFatal: (cause: unknown) => void;
}
