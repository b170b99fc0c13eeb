/** The settings of a consumer, with Kafka's defaults. */
import type { Deserializer } from '../serdes.ts';
import type { GroupAssignor } from './group/assignors.ts';
import type { ConsumerInterceptor } from './record.ts';

export type OffsetReset = 'earliest' | 'latest' | 'none' | { readonly durationMs: number };

export interface ConsumerSettings {
  readonly groupId: string | undefined;
  readonly groupInstanceId: string | undefined;
  /** `classic`: one of the members assigns the partitions. `consumer`: the coordinator does (KIP-848). */
  readonly groupProtocol: 'classic' | 'consumer';
  /** The coordinator's assignor, with the protocol `consumer`; by default its first one. */
  readonly remoteAssignor: string | undefined;
  /** The group has no other members and no offsets, so that reading begins while the group is still being joined. */
  readonly isAlone: boolean;
  /** Names (see assignors.ts) or assignors, the preferred one first. */
  readonly assignors: readonly (string | GroupAssignor)[];
  readonly sessionTimeoutMs: number;
  readonly heartbeatIntervalMs: number;
  /**
   * A member that does not poll for this long leaves the group. The other members wait for up to this time in a
   * rebalance.
   */
  readonly maxPollIntervalMs: number;
  /** How long a rebalance waits for this member, if not maxPollIntervalMs. */
  readonly rebalanceTimeoutMs: number | undefined;
  readonly autoCommit: boolean;
  readonly autoCommitIntervalMs: number;
  readonly offsetReset: OffsetReset;
  readonly readCommitted: boolean;
  readonly maxPollRecords: number;
  readonly fetchMinBytes: number;
  readonly fetchMaxBytes: number;
  readonly partitionMaxBytes: number;
  readonly fetchMaxWaitMs: number;
  readonly checkCrcs: boolean;
  /** Whether brokers may create topics that do not exist. */
  readonly allowAutoCreate: boolean;
  /** Whether a pattern leaves out topics such as __consumer_offsets. */
  readonly excludeInternalTopics: boolean;
  /** The rack of this consumer. A nearby replica is read instead of the leader if the brokers support that. */
  readonly rack: string;
  readonly interceptors: readonly ConsumerInterceptor[];
  readonly keyDeserializer: Deserializer<unknown> | undefined;
  readonly valueDeserializer: Deserializer<unknown> | undefined;
}

export const DEFAULT_CONSUMER_SETTINGS: ConsumerSettings = {
  groupId: undefined,
  groupInstanceId: undefined,
  groupProtocol: 'classic',
  remoteAssignor: undefined,
  isAlone: false,
  assignors: ['range', 'cooperative-sticky'],
  sessionTimeoutMs: 45_000,
  heartbeatIntervalMs: 3_000,
  maxPollIntervalMs: 300_000,
  rebalanceTimeoutMs: undefined,
  autoCommit: true,
  autoCommitIntervalMs: 5_000,
  offsetReset: 'latest',
  readCommitted: false,
  maxPollRecords: 500,
  fetchMinBytes: 1,
  fetchMaxBytes: 52_428_800,
  partitionMaxBytes: 1_048_576,
  fetchMaxWaitMs: 500,
  checkCrcs: true,
  allowAutoCreate: true,
  excludeInternalTopics: true,
  rack: '',
  interceptors: [],
  keyDeserializer: undefined,
  valueDeserializer: undefined,
};

/** What a consumer says of itself with its metrics, under the names of Kafka's clients. */
export function consumerLabels({ groupId, groupInstanceId, rack }: ConsumerSettings) {
  return { group_id: groupId, group_instance_id: groupInstanceId, client_rack: rack || undefined };
}
