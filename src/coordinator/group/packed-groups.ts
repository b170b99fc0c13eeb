/**
 * Stores the empty classic and consumer groups of a shard compactly, with their offsets. An application that picks a random group id
 * leaves millions of them. `GroupTable` and `OffsetStore` unpack a group when it is asked for, so operations never see the difference.
 *
 * Invariants: a group is either packed or in the tables. Groups are packed only between operations, which may hold their objects.
 */
import type { Uuid } from '../../base/uuid.ts';
import type { ShardContext } from '../coordinator-shard.ts';
import { Deadline } from '../deadlines.ts';
import { PackedMap } from '../packing/packed-map.ts';
import type { TimelineState } from '../timeline.ts';
import { ClassicGroup } from './classic/classic-group.ts';
import { loadGroup } from './classic/classic-groups.ts';
import { ConsumerGroup, type ConsumerGroupData } from './consumer/consumer-group.ts';
import type { Group } from './group.ts';
import { GROUP_BYTES } from './group-memory.ts';
import type { GroupMetadataValue, GroupRecord } from './group-records.ts';
import type { GroupTable } from './group-table.ts';
import type { CommittedOffset } from './offsets/committed-offset.ts';
import type { OffsetStore, OffsetsByTopic } from './offsets/offset-store.ts';

/** The newest groups stay objects, so that a large one that keeps committing without members is not packed after each commit. */
const KEPT_GROUPS = 8;

type PackedClassic = readonly [type: 'classic', protocolType: string, generation: number, stateTimestampMs: number];
type PackedConsumer = readonly [
  type: 'consumer',
  epoch: number,
  metadataHash: string,
  epochTimestampMs: number,
  assignmentEpoch: number,
  assignmentTimestampMs: number,
  hasPartitionMetadata: boolean,
];
type PackedOffset = readonly [
  partition: number,
  offset: number,
  leaderEpoch: number,
  metadata: string,
  commitTimestampMs: number,
  expireTimestampMs: number,
  topicId: Uuid,
  recordOffset: number,
];
type PackedTopic = readonly [name: string, offsets: readonly PackedOffset[]];
type PackedGroup = readonly [group: PackedClassic | PackedConsumer, topics: readonly PackedTopic[]];

/** A group with its offsets. It may be a copy. */
export interface StoredGroup {
  readonly group: Group;
  offsets(): OffsetsByTopic;
}

export class PackedGroups implements TimelineState {
  /** Includes every topic for which a packed group has offsets. */
  readonly topics = new Set<string>();
  readonly #context: ShardContext<GroupRecord>;
  readonly #groups: GroupTable;
  readonly #offsets: OffsetStore;
  readonly #packed: PackedMap<PackedGroup>;
  /** Queries unpack groups too, and no commit follows them. */
  readonly #afterQueries = new Deadline(() => this.#packIfGrown());
  /** The size of the objects that the last pass left. */
  #keptBytes = 0;

  constructor(context: ShardContext<GroupRecord>, groups: GroupTable, offsets: OffsetStore) {
    this.#context = context;
    this.#groups = groups;
    this.#offsets = offsets;
    this.#packed = new PackedMap(context.random);
    context.timeline.register(this);
  }

  get size(): number {
    return this.#packed.size;
  }

  /** The memory of all of the shard's groups, packed or not. */
  get shardBytes(): number {
    return this.#objectBytes + this.#packed.allocatedBytes;
  }

  get #objectBytes(): number {
    return this.#groups.size * GROUP_BYTES + this.#offsets.estimatedBytes;
  }

  /** Returns copies of the groups that are packed now, one page at a time. */
  snapshot(): IteratorObject<StoredGroup[]> {
    return this.#packed.snapshot().map((page) =>
      page.map(([groupId, [group, topics]]) => ({
        group: unpackGroup(groupId, group),
        offsets: () => unpackOffsets(topics),
      })),
    );
  }

  /** Moves the group to the tables. Returns false if it is not packed. */
  unpack(groupId: string): boolean {
    const packed = this.#packed.take(groupId);
    if (packed === undefined) return false;
    const [group, topics] = packed;
    this.#groups.replaceCommitted(groupId, unpackGroup(groupId, group));
    this.#offsets.replaceCommitted(groupId, unpackOffsets(topics));
    if (!this.#afterQueries.isRunning) this.#context.deadlines.schedule(this.#afterQueries, 0);
    return true;
  }

  commit(): void {
    this.#packIfGrown();
  }

  #packIfGrown(): void {
    const bytes = this.#objectBytes;
    this.#keptBytes = Math.min(this.#keptBytes, bytes);
    if (bytes <= this.#keptBytes + this.#context.unpackedBytes) return;
    const empty = [...this.#groups.committed()].filter(({ endsWithItsOffsets }) => endsWithItsOffsets);
    for (const group of empty.slice(0, -KEPT_GROUPS)) this.#pack(group);
    this.#keptBytes = this.#objectBytes;
  }

  #pack(group: Group): void {
    const { groupId } = group;
    const packed = this.#groups.hasPendingWrite(groupId) ? null : packGroup(group);
    if (packed === null) return;
    const offsets = this.#offsets.ofGroup(groupId, 'committed');
    for (const topic of offsets.keys()) this.topics.add(topic);
    this.#packed.add(groupId, [packed, packOffsets(offsets)]);
    this.#groups.replaceCommitted(groupId, null);
    this.#offsets.replaceCommitted(groupId, new Map());
  }
}

/** Returns null unless the packed form holds everything about the empty group. */
function packGroup(group: Group): PackedGroup[0] | null {
  if (group instanceof ClassicGroup) {
    if (group.pendingJoinCount > 0 || group.joinTimer?.isRunning || group.syncTimer?.isRunning) return null;
    return ['classic', group.protocolType ?? '', group.generationId, group.stateTimestampMs];
  }
  if (!(group instanceof ConsumerGroup && isSettled(group.latest, group.committed))) return null;
  const { epoch, metadataHash, epochTimestampMs, assignmentEpoch, assignmentTimestampMs } = group.latest;
  const hash = String(metadataHash);
  return [
    'consumer',
    epoch,
    hash,
    epochTimestampMs,
    assignmentEpoch,
    assignmentTimestampMs,
    group.hasPartitionMetadata,
  ];
}

/** Whether a consumer group has only its epochs, which are committed and need no repair. */
function isSettled(latest: ConsumerGroupData, committed: ConsumerGroupData): boolean {
  const { epoch, assignmentEpoch } = latest;
  return (
    [latest, committed].every(({ members, targets, regexes }) => members.size + targets.size + regexes.size === 0) &&
    committed.epoch === epoch &&
    committed.assignmentEpoch === assignmentEpoch &&
    assignmentEpoch >= 0 &&
    assignmentEpoch <= epoch
  );
}

function unpackGroup(groupId: string, packed: PackedGroup[0]): Group {
  if (packed[0] === 'classic') {
    const [, protocolType, generation, currentStateTimestamp] = packed;
    const value: GroupMetadataValue = {
      protocolType,
      generation,
      currentStateTimestamp,
      protocol: null,
      leader: null,
      members: [],
    };
    return loadGroup(groupId, value);
  }
  const [, epoch, hash, epochTimestampMs, assignmentEpoch, assignmentTimestampMs, hasPartitionMetadata] = packed;
  const group = new ConsumerGroup(groupId);
  const data = { epoch, metadataHash: BigInt(hash), assignmentEpoch, assignmentTimestampMs };
  Object.assign(group.latest, data, { epochTimestampMs });
  Object.assign(group.committed, data);
  group.hasPartitionMetadata = hasPartitionMetadata;
  return group;
}

function packOffsets(topics: OffsetsByTopic): PackedTopic[] {
  return Array.from(topics, ([name, partitions]) => [name, Array.from(partitions, packOffset)]);
}

function packOffset([partition, committed]: [number, CommittedOffset]): PackedOffset {
  const { offset, leaderEpoch, metadata, commitTimestampMs, expireTimestampMs, topicId, recordOffset } = committed;
  return [partition, offset, leaderEpoch, metadata, commitTimestampMs, expireTimestampMs, topicId, recordOffset];
}

function unpackOffsets(topics: readonly PackedTopic[]): Map<string, Map<number, CommittedOffset>> {
  return new Map(topics.map(([name, offsets]) => [name, new Map(offsets.map(unpackOffset))]));
}

function unpackOffset(packed: PackedOffset): [number, CommittedOffset] {
  const [partition, offset, leaderEpoch, metadata, commitTimestampMs, expireTimestampMs, topicId, recordOffset] =
    packed;
  return [partition, { offset, leaderEpoch, metadata, commitTimestampMs, expireTimestampMs, topicId, recordOffset }];
}
