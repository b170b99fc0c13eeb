/**
 * The interface to a share group's persisted progress in each partition. The share coordinator stores it, on this or
 * another broker. The group coordinator and the partition leaders call it one partition at a time; calls made in the
 * same event-loop turn are sent together.
 */
import { isUuid, type Uuid } from '../../base/uuid.ts';

export interface SharePartitionKey {
  readonly groupId: string;
  readonly topicId: Uuid;
  readonly partition: number;
}

/**
 * Returns Kafka's text form of the key, which FindCoordinator takes and which selects the partition of
 * `__share_group_state`.
 */
export function sharePartitionName({ groupId, topicId, partition }: SharePartitionKey): string {
  return `${groupId}:${topicId}:${partition}`;
}

export function isSharePartitionName(name: string): boolean {
  const [, topicId = '', partition = ''] = /^.+:([^:]*):([^:]*)$/s.exec(name) ?? [];
  return isUuid(topicId) && /^\d{1,10}$/.test(partition);
}

/** Records from `firstOffset` to `lastOffset` that share one state (Kafka's PersisterStateBatch). */
export interface ShareStateBatch {
  readonly firstOffset: number;
  readonly lastOffset: number;
  /** Kafka's RecordState: 0 available, 2 acknowledged, 4 archived. */
  readonly deliveryState: number;
  readonly deliveryCount: number;
}

export interface SharePartitionState {
  readonly stateEpoch: number;
  /** -1 if it has not been determined yet. */
  readonly startOffset: number;
  readonly stateBatches: readonly ShareStateBatch[];
}

export interface ShareStateChange extends SharePartitionState {
  readonly leaderEpoch: number;
  /** The number of records after the start offset that are already complete. */
  readonly deliveryCompleteCount: number;
}

export interface ShareStateSummary {
  readonly stateEpoch: number;
  readonly leaderEpoch: number;
  readonly startOffset: number;
  readonly deliveryCompleteCount: number;
}

/** Every method rejects with a KafkaError that carries the share coordinator's error code. */
export interface SharePersister {
  initialize(key: SharePartitionKey, state: Pick<SharePartitionState, 'stateEpoch' | 'startOffset'>): Promise<void>;
  read(key: SharePartitionKey, leaderEpoch: number): Promise<SharePartitionState>;
  write(key: SharePartitionKey, change: ShareStateChange): Promise<void>;
  summarize(key: SharePartitionKey, leaderEpoch: number): Promise<ShareStateSummary>;
  delete(key: SharePartitionKey): Promise<void>;
}
