/** The options of a RaftNode. */
import type { Logger } from '../base/logger.ts';
import type { Uuid } from '../base/uuid.ts';
import type { Clock, Files, Random, Timers } from '../runtime/runtime.ts';
import type { RaftLog, RaftTransport } from './log/raft-log.ts';
import type { QuorumTimeouts } from './quorum-options.ts';
import type { Voter, VoterEndpoint } from './voters/voters.ts';

export interface RaftNodeOptions {
  readonly nodeId: number;
  /** `directory.id` of the metadata directory's meta.properties. */
  readonly directoryId: Uuid;
  readonly clusterId: string;
  readonly log: RaftLog;
  /** The `__cluster_metadata-0` directory, which holds the snapshots and quorum-state. It must exist. */
  readonly directory: string;
  /** controller.quorum.voters; null in a dynamic quorum, whose voters are in the log. */
  readonly staticVoters: readonly Voter[] | null;
  /** The endpoints of this controller, in the order of controller.listener.names. */
  readonly localEndpoints: readonly VoterEndpoint[];
  /** metadata.max.retention.bytes and metadata.max.retention.ms; -1 means unlimited. */
  readonly retentionBytes: number;
  readonly retentionMs: number;
  /** Null or absent for a node that has no connections to other nodes. */
  readonly transport?: RaftTransport | null;
  /** controller.quorum.bootstrap.servers. */
  readonly bootstrapServers?: readonly { readonly host: string; readonly port: number }[];
  /** controller.listener.names: the listeners at which the voters are reached. */
  readonly listenerNames?: readonly string[];
  /** False for a broker-only node, which follows and never votes. */
  readonly canVote?: boolean;
  readonly timeouts?: QuorumTimeouts;
  /** See QuorumOptions.prompt. False gives Kafka's behaviour. */
  readonly prompt?: boolean;
  /** If set, a voter with an empty log waits for all other voters before it votes, and reports that here. */
  readonly onEmptyLogWait?: ((awaited: readonly number[]) => void) | undefined;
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
  /** Receives the leader's high watermark, even if this node's log has not reached it yet. */
  readonly onLeaderCommitted?: (highWatermark: number) => void;
  /** Called when the log or the disk has failed and the node must stop. */
  readonly onFatal: (cause: unknown) => void;
}
