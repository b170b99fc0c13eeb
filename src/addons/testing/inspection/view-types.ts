/** The views of a test cluster's inside. They are plain JSON of bounded size, and a browser can import this file. */

export interface PartitionName {
  readonly topic: string;
  readonly partition: number;
}

/** A part of a list of `total` items, which starts at index `from`. */
export interface Page<T> {
  readonly items: readonly T[];
  readonly from: number;
  readonly total: number;
}

/** The views show a stopped node as it was when it stopped. */
export type NodeState = 'running' | 'frozen' | 'stopped' | 'starting' | 'stopping';

export interface NodeView {
  readonly id: number;
  readonly state: NodeState;
  readonly isBroker: boolean;
  readonly isController: boolean;
  readonly isFenced: boolean;
  readonly cutFrom: readonly (number | 'clients')[];
}

/** The open connections with one client id. */
export interface ClientView {
  readonly clientId: string;
  /** The library and its version, if the client reports them. */
  readonly software: string | null;
  readonly brokers: readonly number[];
  readonly producesTo: readonly string[];
  readonly groups: readonly string[];
  /** The offset of the latest fetch from each partition. */
  readonly fetches: readonly (PartitionName & { readonly offset: number })[];
}

export interface Overview {
  readonly nodes: readonly NodeView[];
  /** Internal topics come last. */
  readonly topics: Page<{ readonly name: string; readonly partitions: number; readonly isInternal: boolean }>;
  readonly groups: Page<string>;
  readonly clients: Page<ClientView>;
}

/** The committed metadata of a partition. */
export interface PartitionState extends PartitionName {
  readonly leader: number | null;
  readonly leaderEpoch: number;
  readonly isr: readonly number[];
  /** The eligible leader replicas (KIP-966). */
  readonly elr: readonly number[];
  /** The leader's offsets. They are null without a leader. */
  readonly logStartOffset: number | null;
  readonly logEndOffset: number | null;
  readonly highWatermark: number | null;
  readonly lastStableOffset: number | null;
}

export interface RecordView {
  readonly offset: number;
  readonly leaderEpoch: number;
  readonly timestamp: number;
  /** `commit` and `abort` are transaction markers. An `unread` record is in a batch that is too large to decode. */
  readonly kind: 'data' | 'commit' | 'abort' | 'unread';
  /** Keys and values end in `…` if they are shortened. Binary data is hexadecimal, after `0x`. */
  readonly key: string | null;
  readonly value: string | null;
  /** The base offset of the record's batch. */
  readonly batchOffset: number;
  readonly producerId: number | null;
  readonly sequence: number | null;
  readonly transaction: 'open' | 'committed' | 'aborted' | null;
}

export interface ReplicaView {
  readonly broker: number;
  readonly state: NodeState;
  /** According to the controller. */
  readonly isLeader: boolean;
  /** According to the broker, which may not have heard of a new leader. False if it is stopped. */
  readonly actsAsLeader: boolean;
  readonly isInSync: boolean;
  readonly logStartOffset: number;
  readonly logEndOffset: number;
  readonly highWatermark: number;
  readonly lastStableOffset: number;
  readonly epochs: readonly { readonly epoch: number; readonly startOffset: number }[];
  /** The records in the window. Compaction leaves offsets without a record. */
  readonly records: readonly RecordView[];
}

export interface ReplicasQuery extends PartitionName {
  /** By default, the window ends with the longest log. */
  readonly fromOffset?: number | undefined;
  /** The number of offsets: 12 by default, and at most 200. */
  readonly count?: number | undefined;
}

export interface ReplicasView extends PartitionState {
  readonly minInsyncReplicas: number;
  /** The window, without `toOffset`. */
  readonly fromOffset: number;
  readonly toOffset: number;
  /** In the order of the brokers' ids. */
  readonly replicas: readonly ReplicaView[];
  readonly commits: readonly { readonly group: string; readonly offset: number }[];
}

export interface SegmentView {
  readonly baseOffset: number;
  /** The file name without its suffix. */
  readonly name: string;
  readonly bytes: number;
  readonly isActive: boolean;
}

export interface BatchView {
  readonly position: number;
  readonly bytes: number;
  readonly baseOffset: number;
  readonly lastOffset: number;
  readonly recordCount: number;
  readonly leaderEpoch: number;
  readonly maxTimestamp: number;
  readonly compression: string;
  readonly producerId: number | null;
  readonly producerEpoch: number | null;
  readonly baseSequence: number | null;
  readonly isTransactional: boolean;
  readonly isControl: boolean;
}

export interface OffsetEntry {
  readonly offset: number;
  readonly position: number;
}

export interface TimeEntry {
  readonly timestamp: number;
  readonly offset: number;
}

/** An `entry` is null if the index has none that is low enough, so the search starts at the beginning of the segment. */
export type LookupStep =
  | { readonly kind: 'segment'; readonly baseOffset: number }
  | { readonly kind: 'time-index'; readonly entry: TimeEntry | null }
  | { readonly kind: 'offset-index'; readonly entry: OffsetEntry | null }
  | {
      readonly kind: 'scan';
      readonly fromPosition: number;
      readonly toPosition: number;
      readonly skippedBatches: number;
    }
  | { readonly kind: 'found'; readonly offset: number; readonly batch: BatchView }
  | { readonly kind: 'not-found'; readonly reason: 'before-start' | 'after-end' };

export interface FilesQuery extends PartitionName {
  /** By default the leader, or else the first replica. */
  readonly broker?: number | undefined;
  /** Selects the segment and its first listed batch. By default, they follow the lookup or the end of the log. */
  readonly fromOffset?: number | undefined;
  readonly lookupOffset?: number | undefined;
  readonly lookupTimestamp?: number | undefined;
}

export interface FilesView extends PartitionName {
  readonly broker: number;
  readonly state: NodeState;
  readonly directory: string;
  readonly indexIntervalBytes: number;
  /** The offset up to which the broker has flushed the log. */
  readonly recoveryPoint: number;
  /** The bytes of all logs that the broker has sent with `sendfile` since its start. */
  readonly zeroCopyBytes: number;
  readonly segments: Page<SegmentView>;
  /** The selected segment, to which the batches and indexes belong. */
  readonly segment: SegmentView;
  readonly batches: readonly BatchView[];
  /** The `fromOffset` of the segment's next batches, if it has more. */
  readonly nextOffset: number | null;
  readonly offsetIndex: Page<OffsetEntry>;
  readonly timeIndex: Page<TimeEntry>;
  /** Empty without a lookup. */
  readonly lookup: readonly LookupStep[];
}

export interface MemberView {
  readonly memberId: string;
  readonly clientId: string;
  /** Only a classic group has a leader. */
  readonly isLeader: boolean;
  /** `epoch` and `target` are null in a classic group. */
  readonly epoch: number | null;
  readonly assignment: readonly PartitionName[];
  readonly target: readonly PartitionName[] | null;
}

export interface GroupPartitionView extends PartitionName {
  readonly memberId: string | null;
  readonly committedOffset: number | null;
  readonly highWatermark: number | null;
}

export interface GroupView {
  readonly group: string;
  /** `classic`, `consumer`, `share` or `streams`. */
  readonly protocol: string;
  /** As Kafka names it, such as `PreparingRebalance` or `Stable`. */
  readonly state: string;
  /** The generation of a classic group, or else the group epoch. */
  readonly epoch: number;
  readonly assignor: string | null;
  readonly coordinator: number;
  /** The partition of `__consumer_offsets` whose leader is the coordinator. */
  readonly offsetsPartition: number;
  readonly members: Page<MemberView>;
  /** The partitions that are assigned or have a commit. */
  readonly partitions: Page<GroupPartitionView>;
}

/** A node's own belief about the quorum. */
export interface QuorumNodeView {
  readonly id: number;
  readonly state: NodeState;
  readonly isVoter: boolean;
  /** `leader`, `follower`, `candidate`, `prospective`, `unattached`, `resigned` or `observer`. */
  readonly role: string;
  readonly epoch: number;
  readonly leader: number | null;
  readonly votedFor: number | null;
  readonly logEndOffset: number;
  readonly highWatermark: number | null;
}

export interface MetadataRecordView {
  readonly offset: number;
  readonly epoch: number;
  readonly type: string;
  /** The fields as JSON, which may be shortened. */
  readonly text: string;
  readonly isCommitted: boolean;
}

export interface QuorumQuery {
  /** Whose log to show. By default the leader's, or else the most advanced controller's. */
  readonly node?: number | undefined;
  readonly fromOffset?: number | undefined;
}

export interface QuorumView {
  /** The running leader of the highest epoch. */
  readonly leader: number | null;
  readonly epoch: number;
  readonly nodes: readonly QuorumNodeView[];
  /** The node from which `records` were read. */
  readonly node: number;
  readonly records: readonly MetadataRecordView[];
}

/** Reads the nodes without changing them. A method returns null if its subject does not exist at the moment. */
export interface ClusterViews {
  overview(): Overview;
  partitions(topic: string, from?: number): Page<PartitionState> | null;
  replicas(query: ReplicasQuery): ReplicasView | null;
  files(query: FilesQuery): FilesView | null;
  /** `from` is the start of the page of partitions. */
  group(group: string, from?: number): GroupView | null;
  quorum(query?: QuorumQuery): QuorumView;
}
