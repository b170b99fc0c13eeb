/** The interface between a run and the code that calls its handlers: `BatchRun` as in kafkajs, or `WorkerRun`. */
import type { ClusterClient } from '../../../client/cluster/cluster-client.ts';
import type { Consumer } from '../../../client/consumer/consumer.ts';
import type { OffsetToCommit } from '../../../client/consumer/record.ts';
import type { ConsumerSettings } from '../../../client/consumer/settings.ts';
import type { TopicPartition } from '../../../client/offsets.ts';
import type { Health } from '../../../client/worker/health.ts';
import type { Connection } from '../connection/connection.ts';
import type { Emitter } from '../events.ts';
import type { Logger } from '../types/config.ts';
import type { ConsumerRunConfig } from '../types/consumer.ts';
import type { GroupObserver } from './group-observer.ts';
import type { OwnedPartition, Partitions } from './partitions.ts';
import type { Subscriptions } from './subscriptions.ts';

/** What all runs of a consumer share. */
export interface ConsumerContext {
  readonly connection: Connection;
  readonly settings: Partial<ConsumerSettings> & { readonly groupId: string; readonly rebalanceTimeoutMs: number };
  /** If set, the consumer leaves its group while a handler has made no progress for this long. */
  readonly maxPollIntervalMs: number | undefined;
  readonly subscriptions: Subscriptions;
  readonly emitter: Emitter;
  readonly logger: Logger;
}

export interface RunContext extends ConsumerContext {
  readonly config: ConsumerRunConfig;
  readonly partitions: Partitions;
  readonly group: GroupObserver;
  readonly isRunning: () => boolean;
  readonly setPaused: (topic: string, partitions: number[], isPaused: boolean) => void;
  readonly onAssigned: (client: Consumer, added: readonly TopicPartition[]) => void;
  /** Marks those of the partitions that the run owns, and returns them. */
  readonly startRevoking: (partitions: readonly TopicPartition[]) => OwnedPartition[];
  readonly onCommitted: (offsets: readonly OffsetToCommit[]) => void;
  readonly onCrash: (error: unknown) => void;
}

export interface RunMode {
  /** Resolves when the run has stopped. */
  consume(cluster: ClusterClient): Promise<void>;
  /** Called when the patterns match other topics. */
  resubscribe(): void;
  /** Called after partitions were resumed. */
  resumed?(): void;
  /** Called after a seek. */
  repositioned?(): void;
  commit(offsets: readonly OffsetToCommit[]): Promise<void>;
  readonly isLive: boolean;
  /** Undefined before `consume`. */
  health(): Health | undefined;
  stop(): Promise<void>;
}
