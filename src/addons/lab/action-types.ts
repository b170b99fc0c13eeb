// What a learner can do, and the state of the lab's own clients. This file has only types, so that the browser can import it.

export type Acks = 0 | 1 | 'all';
export type Strategy = 'range' | 'roundrobin' | 'sticky' | 'cooperative-sticky';
export type Isolation = 'read_uncommitted' | 'read_committed';

export interface LabRecord {
  readonly key?: string;
  /** Null is a tombstone. */
  readonly value: string | null;
  readonly partition?: number;
  /** In epoch milliseconds. */
  readonly timestamp?: number;
}

export interface SendAction {
  readonly type: 'send';
  readonly topic: string;
  readonly records: readonly LabRecord[];
  /** Defaults to `all`. */
  readonly acks?: Acks;
  /** Defaults to true with `acks=all`, which it requires. */
  readonly idempotent?: boolean;
  /** Collects the records in one batch per partition. By default each record has its own request. */
  readonly batched?: boolean;
  readonly compression?: 'none' | 'gzip' | 'snappy' | 'lz4' | 'zstd';
  /** Sends the records in the open transaction, and begins one if there is none. */
  readonly transactional?: boolean;
  /** Loses the response to the first request, so that the producer retries it. */
  readonly loseResponse?: boolean;
}

export interface AddConsumerAction {
  readonly type: 'addConsumer';
  /** The client id. Defaults to the first free `consumer-N`. */
  readonly name?: string;
  readonly group: string;
  readonly topic: string;
  /** Defaults to `classic`. */
  readonly protocol?: 'classic' | 'consumer';
  /** For the classic protocol. Defaults to `range`. */
  readonly strategy?: Strategy;
  readonly isolation?: Isolation;
}

/** The brokers are 1, 2 and 3, and the controllers are 1000, 1001 and 1002. A `node` can be either. */
export type LabAction =
  /** Replaces the cluster with an empty one on the same ports. */
  | { readonly type: 'reset' }
  /** Partition 0 is on the brokers 1, 2, 3, partition 1 on 2, 3, 1, and so on. */
  | {
      readonly type: 'createTopic';
      readonly topic: string;
      readonly partitions?: number;
      readonly replicationFactor?: number;
      readonly configs?: Readonly<Record<string, string>>;
    }
  /** `partitions` is the new total. */
  | { readonly type: 'addPartitions'; readonly topic: string; readonly partitions: number }
  | { readonly type: 'setConfig'; readonly topic: string; readonly key: string; readonly value: string }
  | SendAction
  /** Sends generated records in full batches. */
  | { readonly type: 'sendMany'; readonly topic: string; readonly count: number; readonly valueBytes?: number }
  | { readonly type: 'commitTransaction' | 'abortTransaction' }
  | AddConsumerAction
  /** Reads `max` records (500 by default), or as many as the consumer may see. A consumer reads and commits only when told to. */
  | { readonly type: 'poll'; readonly name: string; readonly max?: number }
  | { readonly type: 'commit' | 'removeConsumer' | 'crashConsumer'; readonly name: string }
  /** `cutOff` cuts a node from the other nodes and the lab's clients. Other clients can still reach it. */
  | { readonly type: 'kill' | 'start' | 'cutOff' | 'heal'; readonly node: number }
  /** Stops or continues a broker's replication of all topics but Kafka's internal ones. It stays in the ISR. */
  | { readonly type: 'pause' | 'resume'; readonly node: number }
  /** Acts as if `replica.lag.time.max.ms` had passed: followers that are behind leave the ISR. */
  | { readonly type: 'expireFollowers' }
  /** Elects the preferred leader, or with `unclean` any live replica of a partition without a leader. */
  | { readonly type: 'elect'; readonly topic: string; readonly partition?: number; readonly unclean?: boolean }
  /** Only `roll` closes the active segments. `compact` and `retention` run now, by their usual rules. */
  | { readonly type: 'roll' | 'compact' | 'retention'; readonly topic: string };

export type ActionOf<Type extends LabAction['type']> = LabAction & { readonly type: Type };

/** What has become of an acknowledged record. A number counts its copies while some replica lacks it. */
export type Fate = 'replicated' | number | 'lost' | 'compacted' | 'deleted';

export interface SentRecord {
  /** Increases with each record. */
  readonly id: number;
  readonly topic: string;
  readonly key: string | null;
  readonly value: string | null;
  readonly acks: Acks;
  /** `sent` is the outcome of `acks=0`. A `pending` record waits for its response. */
  readonly status: 'pending' | 'sent' | 'acknowledged' | 'failed';
  /** Null until the producer has learned it. */
  readonly partition: number | null;
  readonly offset: number | null;
  /** Null unless the record was acknowledged. */
  readonly fate: Fate | null;
  readonly isTransactional: boolean;
  /** The name of Kafka's error, such as `NOT_ENOUGH_REPLICAS`, or else a message. */
  readonly error: string | null;
}

export interface ProducerState {
  /** The last 100 records, oldest first. */
  readonly records: readonly SentRecord[];
  readonly isInTransaction: boolean;
}

export interface ConsumedRecord {
  readonly partition: number;
  readonly offset: number;
  readonly key: string | null;
  readonly value: string | null;
}

export interface ConsumerState {
  readonly name: string;
  readonly group: string;
  readonly topic: string;
  readonly protocol: 'classic' | 'consumer';
  /** Null with the consumer protocol, in which the coordinator assigns. */
  readonly strategy: Strategy | null;
  readonly isolation: Isolation;
  readonly partitions: readonly number[];
  /** The partitions that the consumer has given up since the lab last added or removed a member of its group. */
  readonly revoked: readonly number[];
  /** The last 100 records, oldest first. Long keys and values are shortened. */
  readonly records: readonly ConsumedRecord[];
  readonly readCount: number;
  /** The last few crashed consumers stay listed, to show what they had read. */
  readonly hasCrashed: boolean;
  readonly error: string | null;
}

export interface LabNode {
  readonly id: number;
  readonly role: 'broker' | 'controller';
  readonly isRunning: boolean;
  readonly isPaused: boolean;
  readonly isCutOff: boolean;
}

export interface PerformedAction {
  readonly id: number;
  /** In epoch milliseconds. */
  readonly timestamp: number;
  readonly action: LabAction;
  /** A shell command that does the same. */
  readonly command: string;
  readonly error: string | null;
}
