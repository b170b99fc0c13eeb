/** The context shared by operations on one partition's groups, and the type of their results. */
import type { CoordinatorResult, OperationOutcome, ShardContext } from '../coordinator-shard.ts';
import { CommittedChanges } from '../timeline.ts';
import type { TopicPatterns } from './consumer/topic-patterns.ts';
import type { GroupCoordinatorConfig } from './group-config.ts';
import type { GroupRecord } from './group-records.ts';
import { GroupTable } from './group-table.ts';
import { OffsetStore } from './offsets/offset-store.ts';
import { PackedGroups } from './packed-groups.ts';

export type GroupResult<Response = void> = CoordinatorResult<GroupRecord, Response>;
export type GroupOutcome<Response> = OperationOutcome<GroupRecord, Response>;

export const NOTHING: GroupResult = { records: [], response: undefined, replay: false, isAtomic: true };

export function groupResult<Response>(response: Response, records: readonly GroupRecord[] = []): GroupResult<Response> {
  return { records, response, replay: true, isAtomic: true };
}

export interface GroupContext extends ShardContext<GroupRecord> {
  readonly config: GroupCoordinatorConfig;
  readonly groups: GroupTable;
  readonly offsets: OffsetStore;
  readonly packed: PackedGroups;
  readonly patterns: TopicPatterns;
  /** Changes to committed state that wait for their offset to be committed. */
  readonly changes: CommittedChanges;
}

export function groupContext(
  context: ShardContext<GroupRecord>,
  config: () => GroupCoordinatorConfig,
  patterns: TopicPatterns,
): GroupContext {
  const unpack = (groupId: string): boolean => packed.unpack(groupId);
  const groups = new GroupTable(context.timeline, unpack);
  const offsets = new OffsetStore(context.timeline, unpack);
  const changes = new CommittedChanges(context.timeline);
  // The timeline commits its parts in the order of their creation, so groups are packed after their changes.
  const packed = new PackedGroups(context, groups, offsets);
  return {
    ...context,
    get config() {
      return config();
    },
    patterns,
    groups,
    offsets,
    changes,
    packed,
  };
}

/** The client that sends a request. */
export interface Requester {
  readonly apiVersion: number;
  readonly clientId: string;
  /** The client's address as Java prints it, with a leading slash. */
  readonly clientHost: string;
  /** Filters topics to those that the client may describe. If absent, it may describe all topics. */
  readonly describable?: (topics: readonly string[]) => { has(topic: string): boolean };
}
