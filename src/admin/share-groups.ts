/** Describes, resets and deletes share groups. */
import { deleteGroup, type ListedGroup } from '../client/admin/groups.ts';
import {
  alterShareGroupOffsets,
  describeShareGroup,
  type ShareGroupDescription,
  type ShareGroupOffset,
  shareGroupOffsets,
} from '../client/admin/share-groups.ts';
import { partitionKey } from '../client/offsets.ts';
import { ErrorCode } from '../protocol/error-codes.ts';
import { KafkaError } from '../protocol/kafka-error.ts';
import { listAllGroups } from './all-groups.ts';
import type { DeletedGroups, GroupsClient } from './groups.ts';
import type { GroupOffsetStore, PartitionOffset } from './offset-reset.ts';
import { inOrder } from './partition-list.ts';

export interface ShareGroup extends ShareGroupDescription {
  /** Undefined if only the members or the state were requested. */
  readonly offsets: readonly ShareGroupOffset[] | undefined;
}

export async function shareGroup(client: GroupsClient, id: string, withOffsets: boolean): Promise<ShareGroup> {
  const described = await describeShareGroup(client.cluster, client.coordinators, id);
  return { ...described, offsets: withOffsets ? inOrder(await shareGroupOffsets(client.coordinators, id)) : undefined };
}

/** Does not delete a group of another type that has the same name. */
async function deleteShareGroup(
  { coordinators }: GroupsClient,
  id: string,
  listed: ListedGroup | undefined,
): Promise<KafkaError | null> {
  if (listed === undefined) {
    return new KafkaError(ErrorCode.GROUP_ID_NOT_FOUND, `Group '${id}' is not a share group.`);
  }
  if (listed.state === 'Empty') return deleteGroup(coordinators, id);
  return new KafkaError(ErrorCode.NON_EMPTY_GROUP, `Share group '${id}' is not EMPTY.`);
}

/** Deletes the given share groups, or all of them if `ids` is undefined. */
export async function deleteShareGroups(
  client: GroupsClient,
  ids: readonly string[] | undefined,
): Promise<DeletedGroups> {
  const listed = new Map((await listAllGroups(client.cluster, { type: 'Share' })).map((group) => [group.id, group]));
  const deleted: string[] = [];
  const failed: { group: string; error: KafkaError }[] = [];
  for (const group of new Set(ids ?? listed.keys())) {
    const error = await deleteShareGroup(client, group, listed.get(group));
    if (error === null) deleted.push(group);
    else failed.push({ group, error });
  }
  return { deleted, failed };
}

/** For offset resets. The offsets of a share group are the start offsets of its partitions. */
export const SHARE_GROUPS: GroupOffsetStore = {
  stateOf: async ({ cluster, coordinators }, group) => (await describeShareGroup(cluster, coordinators, group)).state,
  offsetsOf: async ({ coordinators }, group) => {
    const found = new Map<string, PartitionOffset>();
    for (const { topic, partition, offset } of await shareGroupOffsets(coordinators, group)) {
      if (offset !== undefined) found.set(partitionKey(topic, partition), { topic, partition, offset });
    }
    return found;
  },
};

export function resetShareGroup(
  { coordinators }: GroupsClient,
  group: string,
  offsets: readonly PartitionOffset[],
): Promise<void> {
  return alterShareGroupOffsets(coordinators, group, offsets);
}
