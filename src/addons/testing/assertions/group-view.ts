/** The state and members of a group, in one form for all four group types. */

import { counted } from '../../../base/plural.ts';
import { describeGroup, listGroups } from '../../../client/admin/groups.ts';
import { describeShareGroup } from '../../../client/admin/share-groups.ts';
import { assignedPartitions, describeStreamsGroup } from '../../../client/admin/streams-groups.ts';
import type { ClusterClient } from '../../../client/cluster/cluster-client.ts';
import { Coordinators } from '../../../client/cluster/coordinator.ts';
import { partitionKey } from '../../../client/offsets.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import { KafkaError } from '../../../protocol/kafka-error.ts';
import type { Member } from '../api/cluster-types.ts';
import { listText } from '../errors.ts';

export interface GroupView {
  readonly type: 'Classic' | 'Consumer' | 'Share' | 'Streams';
  readonly state: string;
  /** False for groups such as Connect's, whose assignments are not partitions. */
  readonly hasPartitions: boolean;
  readonly members: readonly Member[];
}

const memberOf = ({ memberId, clientId, assignment }: Member): Member => ({ memberId, clientId, assignment });

/** Returns null if the group does not exist. */
export async function viewGroup(client: ClusterClient, id: string): Promise<GroupView | null> {
  const coordinators = new Coordinators(client);
  const readers: (() => Promise<GroupView>)[] = [
    async () => {
      const { type, state, protocolType, members } = await describeGroup(client, coordinators, id);
      return { type, state, hasPartitions: protocolType === 'consumer', members: members.map(memberOf) };
    },
    async () => {
      const { state, members } = await describeShareGroup(client, coordinators, id);
      return { type: 'Share', state, hasPartitions: true, members: members.map(memberOf) };
    },
    async () => {
      const group = await describeStreamsGroup(client, coordinators, id);
      const members = group.members.map((member) =>
        memberOf({ ...member, assignment: assignedPartitions({ ...group, members: [member] }) }),
      );
      return { type: 'Streams', state: group.groupState, hasPartitions: true, members };
    },
  ];
  for (const read of readers) {
    try {
      return await read();
    } catch (error) {
      if (!(error instanceof KafkaError) || error.code !== ErrorCode.GROUP_ID_NOT_FOUND) throw error;
    }
  }
  return null;
}

export async function missingGroupText(client: ClusterClient, id: string): Promise<string> {
  return `there is no group '${id}'; existing groups: ${listText((await listGroups(client)).map((group) => group.id))}`;
}

export function membersText(members: readonly Member[]): string {
  const text = ({ clientId, assignment }: Member): string =>
    `${clientId} [${listText(assignment.map(({ topic, partition }) => partitionKey(topic, partition)))}]`;
  return members.length === 0 ? 'no members' : `${counted(members.length, 'member')}: ${listText(members.map(text))}`;
}
