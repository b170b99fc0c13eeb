/** ListGroups, DescribeGroups and DeleteGroups. The first two return committed groups only. */
import { ErrorCode } from '../../protocol/error-codes.ts';
import type { ClassicGroup } from './classic/classic-group.ts';
import type { ClassicMember } from './classic/classic-member.ts';
import type { Group } from './group.ts';
import { type GroupContext, type GroupResult, groupResult } from './group-context.ts';
import type { GroupRecord } from './group-records.ts';
import type { GroupOffsets } from './offsets/group-offsets.ts';

export interface ListedGroup {
  readonly groupId: string;
  readonly protocolType: string;
  readonly groupState: string;
  readonly groupType: string;
}

export interface DescribedGroup {
  readonly errorCode: number;
  readonly errorMessage: string | null;
  readonly groupId: string;
  readonly groupState: string;
  readonly protocolType: string;
  readonly protocolData: string;
  readonly members: readonly DescribedMember[];
}

export interface DescribedMember {
  readonly memberId: string;
  readonly groupInstanceId: string | null;
  readonly clientId: string;
  readonly clientHost: string;
  readonly memberMetadata: Uint8Array;
  readonly memberAssignment: Uint8Array;
}

export interface GroupFilter {
  /** Lower-case state names. An empty set matches all states. */
  readonly states: ReadonlySet<string>;
  /** Lower-case type names. An empty set matches all types. */
  readonly types: ReadonlySet<string>;
}

/** From this version on, an unknown group is an error. Earlier versions describe it as dead. */
const GROUP_ID_NOT_FOUND_FROM = 6;
const NO_BYTES = new Uint8Array(0);

export class GroupQueries {
  readonly #context: GroupContext;
  readonly #offsets: GroupOffsets;

  constructor(context: GroupContext, offsets: GroupOffsets) {
    this.#context = context;
    this.#offsets = offsets;
  }

  /** Returns the matching groups as they are now, one page at a time. */
  list({ states, types }: GroupFilter): Iterable<ListedGroup[]> {
    const { groups, packed } = this.#context;
    const hasState = (state: string): boolean => states.size === 0 || states.has(state.toLowerCase());
    const listed = ({ groupId, protocolType, state, type }: Group): ListedGroup[] => {
      const isRequested = hasState(state) && (types.size === 0 || types.has(type));
      return isRequested ? [{ groupId, protocolType: protocolType ?? '', groupState: state, groupType: type }] : [];
    };
    const empty = hasState('Empty') ? packed.snapshot().map((page) => page.flatMap(({ group }) => listed(group))) : [];
    return Iterator.concat([[...groups.committed()].flatMap(listed)], empty);
  }

  describe(apiVersion: number, groupId: string): DescribedGroup {
    const { groups } = this.#context;
    const group = groups.classic(groupId, 'committed');
    if (group !== undefined) return describeGroup(group);
    const isOtherType = groups.get(groupId, 'committed') !== undefined;
    const isError = apiVersion >= GROUP_ID_NOT_FOUND_FROM;
    const message = isOtherType ? `Group ${groupId} is not a classic group.` : `Group ${groupId} not found.`;
    return {
      errorCode: isError ? ErrorCode.GROUP_ID_NOT_FOUND : ErrorCode.NONE,
      errorMessage: isError ? message : null,
      groupId,
      groupState: 'Dead',
      protocolType: '',
      protocolData: '',
      members: [],
    };
  }

  /** Returns an error code for each group. Groups without an error are deleted with their offsets. */
  delete(groupIds: readonly string[]): GroupResult<ReadonlyMap<string, number>> {
    const { groups, logger } = this.#context;
    const records: GroupRecord[] = [];
    const results = new Map<string, number>();
    const deleted: string[] = [];
    let offsetCount = 0;
    for (const groupId of groupIds) {
      const group = groups.get(groupId);
      const errorCode = group?.deleteError() ?? ErrorCode.GROUP_ID_NOT_FOUND;
      results.set(groupId, errorCode);
      if (group === undefined || errorCode !== ErrorCode.NONE) continue;
      const offsets = this.#offsets.tombstones(groupId);
      offsetCount += offsets.length;
      records.push(...offsets, ...group.tombstones());
      deleted.push(groupId);
    }
    if (deleted.length > 0)
      logger.info(
        `The following groups were deleted: ${deleted.join(', ')}. A total of ${offsetCount} offsets were removed.`,
      );
    // A group with many offsets may not fit in one batch. Its own tombstone follows those of its offsets.
    return { ...groupResult(results, records), isAtomic: false };
  }
}

function describeGroup(group: ClassicGroup): DescribedGroup {
  const { groupId, state } = group;
  // A group has no protocol between two generations.
  const protocolName = state === 'Stable' ? (group.protocolName ?? '') : '';
  return {
    errorCode: ErrorCode.NONE,
    errorMessage: null,
    groupId,
    groupState: state,
    protocolType: group.protocolType ?? '',
    protocolData: protocolName,
    members: Array.from(group.members(), (member) => describeMember(member, protocolName)),
  };
}

function describeMember(member: ClassicMember, protocolName: string): DescribedMember {
  const { memberId, groupInstanceId, clientId, clientHost, assignment } = member;
  const memberMetadata = member.metadata(protocolName) ?? NO_BYTES;
  return { memberId, groupInstanceId, clientId, clientHost, memberMetadata, memberAssignment: assignment };
}
