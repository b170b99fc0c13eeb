/**
 * Kafka's messages with the tagged fields that kts nodes send to each other. Kafka skips unknown tags, so the messages
 * work in a mixed cluster, where an absent field shows that the peer lacks the feature. Tags start at 10,000.
 */
import { extended } from '../api-message.ts';
import { allocateProducerIdsRequest } from '../messages/allocate-producer-ids.ts';
import { brokerHeartbeatRequest, brokerHeartbeatResponse } from '../messages/broker-heartbeat.ts';
import { brokerRegistrationRequest, brokerRegistrationResponse } from '../messages/broker-registration.ts';
import { fetchResponseWith } from '../messages/fetch.ts';
import { array, bool, type Decoded, int32, int64, string, struct, uuid } from '../schema.ts';

export const extendedRegistrationRequest = extended(brokerRegistrationRequest, {
  /** The broker's heartbeats will have `replicaLogs`. */
  reportsLogs: bool('0+', { tagged: '0+', tag: 10_000, default: false }),
});
export type ExtendedRegistrationRequest = Decoded<typeof extendedRegistrationRequest>;

export const extendedRegistrationResponse = extended(brokerRegistrationResponse, {
  /** Why the registration was rejected. */
  errorMessage: string('0+', { nullable: '0+', tagged: '0+', tag: 10_000, default: null }),
});

export const extendedHeartbeatRequest = extended(brokerHeartbeatRequest, {
  /** The broker's logs of all replicated partitions that have no leader. */
  replicaLogs: array(
    struct('ReplicaLog', {
      topicId: uuid('0+'),
      partitionId: int32('0+'),
      /** The leaderless epoch to which the report applies. No log is appended to or truncated during that epoch. */
      currentLeaderEpoch: int32('0+'),
      startOffset: int64('0+'),
      /** The offset up to which no record is missing, or -1 if the log is offline. */
      endOffset: int64('0+'),
      /** The leader epoch of the record before `endOffset`, or -1 if the log has no records. */
      lastEpoch: int32('0+'),
      /** A past state of the partition whose committed records the log still has. The epochs are -1 if none is known. */
      provenPartitionEpoch: int32('0+'),
      provenLeaderEpoch: int32('0+'),
      provenIsr: array('int32', '0+'),
      /** If the oldest segments were removed by hand, the high watermark and the epoch of the record before it. */
      damagedCommittedEnd: int64('0+', { tagged: '0+', tag: 10_000, default: -1 }),
      damagedCommittedEpoch: int32('0+', { tagged: '0+', tag: 10_001, default: -1 }),
    }),
    '0+',
    { nullable: '0+', tagged: '0+', tag: 10_000, default: null },
  ),
  /** The replicas that a starting broker found missing or shortened, although the controller trusts them. */
  incompleteReplicas: array(struct('IncompleteReplica', { topicId: uuid('0+'), partitionId: int32('0+') }), '0+', {
    tagged: '0+',
    tag: 10_001,
    default: [],
  }),
  /** The broker's wall-clock time. */
  timeMs: int64('0+', { tagged: '0+', tag: 10_002, default: -1 }),
});
export type ExtendedHeartbeatRequest = Decoded<typeof extendedHeartbeatRequest>;
export type ReplicaLog = NonNullable<ExtendedHeartbeatRequest['replicaLogs']>[number];
export type IncompleteReplica = ExtendedHeartbeatRequest['incompleteReplicas'][number];

export const extendedHeartbeatResponse = extended(brokerHeartbeatResponse, {
  /** The median of the clocks of the brokers and the active controller. */
  clusterTimeMs: int64('0+', { tagged: '0+', tag: 10_000, default: -1 }),
});

export const extendedProducerIdsRequest = extended(allocateProducerIdsRequest, {
  /** The lowest id at which the block may start. Set if the controllers have forgotten earlier grants. */
  minProducerId: int64('0+', { tagged: '0+', tag: 10_000, default: 0 }),
});

/** Only followers get these fields. */
export const extendedFetchResponse = fetchResponseWith({
  /** Every assigned replica of this compacted partition has the records below this offset. */
  replicatedEnd: int64('12+', { tagged: '12+', tag: 10_000, default: -1, ignorable: true }),
  /** Set if the leader has removed a tombstone or marker at or after the fetch offset: the offset after the last one. */
  removedEnd: int64('12+', { tagged: '12+', tag: 10_001, default: -1, ignorable: true }),
});
