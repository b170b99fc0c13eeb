/** The admin methods that list, describe and delete groups. */
import {
  DESCRIBE_GROUPS,
  deleteGroup,
  describeGroup as describeAnyGroup,
  listGroups,
} from '../../../client/admin/groups.ts';
import type { ClusterClient } from '../../../client/cluster/cluster-client.ts';
import { Coordinators } from '../../../client/cluster/coordinator.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import { hasErrorCode } from '../../../protocol/kafka-error.ts';
import type { Connection } from '../connection/connection.ts';
import { AssignerProtocol } from '../consumer/assigner-protocol.ts';
import { assignmentOf } from '../consumer/assigners.ts';
import { checkCodes, ensure, protocolError } from '../convert-error.ts';
import { KafkaJSDeleteGroupsError } from '../errors.ts';
import type { Admin, ConsumerGroupState, GroupDescription } from '../types/admin.ts';

/** Later versions return an error for an unknown group, instead of the state `Dead`. */
const LAST_VERSION_WITH_DEAD = 5;

/** Describes a group of the consumer protocol (KIP-848), which DescribeGroups reports as dead, like a classic group. */
async function describeConsumerGroup(cluster: ClusterClient, coordinators: Coordinators, groupId: string) {
  const group = await describeAnyGroup(cluster, coordinators, groupId).catch((error: unknown) => {
    if (!hasErrorCode(error, ErrorCode.GROUP_ID_NOT_FOUND)) throw error;
  });
  if (!group) return undefined;
  const common = { version: 0, userData: Buffer.alloc(0) };
  const members = group.members.map(({ memberId, clientId, host, assignment: partitions }) => {
    const assignment = assignmentOf(partitions);
    const memberMetadata = AssignerProtocol.MemberMetadata.encode({ ...common, topics: Object.keys(assignment) });
    const memberAssignment = AssignerProtocol.MemberAssignment.encode({ ...common, assignment });
    return { memberId, clientId, clientHost: host, memberMetadata, memberAssignment };
  });
  return {
    state: group.state as ConsumerGroupState,
    protocolType: group.protocolType,
    protocol: group.assignor,
    members,
  };
}

export async function describeGroup(cluster: ClusterClient, groupId: string): Promise<GroupDescription> {
  const coordinators = new Coordinators(cluster);
  const { groups } = await coordinators.call(
    groupId,
    DESCRIBE_GROUPS,
    { groups: [groupId] },
    {
      codeOf: (response) => response.groups[0]?.errorCode ?? 0,
      maxVersion: LAST_VERSION_WITH_DEAD,
      operation: 'describeGroups',
    },
  );
  checkCodes(groups);
  const { groupState, protocolType, protocolData, members } = groups[0]!;
  const description = {
    errorCode: 0,
    groupId,
    state: groupState as ConsumerGroupState,
    protocolType,
    protocol: protocolData,
    members: members.map(({ groupInstanceId: _, ...member }) => member),
  };
  return groupState === 'Dead'
    ? { ...description, ...(await describeConsumerGroup(cluster, coordinators, groupId)) }
    : description;
}

export function groupMethods(connection: Connection): Pick<Admin, 'listGroups' | 'describeGroups' | 'deleteGroups'> {
  return {
    async listGroups() {
      const groups = await connection.use((cluster) => listGroups(cluster));
      return { groups: groups.map(({ id, protocolType }) => ({ groupId: id, protocolType })) };
    },

    describeGroups: (groupIds) =>
      connection.use(
        async (cluster) => ({
          groups: await Promise.all(groupIds.map((id) => describeGroup(cluster, id))),
        }),
        'retriable',
      ),

    async deleteGroups(groupIds) {
      ensure(Array.isArray(groupIds), `Invalid groupIds array ${groupIds}`);
      for (const id of groupIds) ensure(typeof id === 'string', `Invalid groupId name: ${JSON.stringify(id)}`);
      const errors = await connection.use((cluster) =>
        Promise.all(groupIds.map((id) => deleteGroup(new Coordinators(cluster), id))),
      );
      const failed = groupIds.flatMap((groupId, index) => {
        const error = errors[index];
        return error ? { groupId, errorCode: error.code, error: protocolError(error.code, error) } : [];
      });
      if (failed.length > 0) throw new KafkaJSDeleteGroupsError('Error in DeleteGroups', failed);
      return groupIds.map((groupId) => ({ groupId, errorCode: 0 }));
    },
  };
}
