/** The entry point for the broker's streams group handlers. */
import { ErrorCode } from '../../../protocol/error-codes.ts';
import { KafkaError } from '../../../protocol/kafka-error.ts';
import type { StreamsGroupHeartbeatRequest } from '../../../protocol/messages/streams-group-heartbeat.ts';
import type { StreamsGroupTopologyDescriptionUpdateRequest } from '../../../protocol/messages/streams-group-topology-description-update.ts';
import { unknownMember } from '../consumer/members.ts';
import type { GroupContext, GroupOutcome, Requester } from '../group-context.ts';
import { rejectIf } from '../reject-if.ts';
import { checkStreamsHeartbeat } from './streams-checks.ts';
import {
  type DescribedStreamsGroup,
  DescriptionStatus,
  describeStreamsGroup,
  rejectedStreamsGroup,
} from './streams-description.ts';
import { StreamsGroup } from './streams-group.ts';
import type { StreamsHeartbeat, StreamsHeartbeatResult } from './streams-heartbeat.ts';
import type { Topology } from './topology.ts';
import type { TopologyDescriptions } from './topology-descriptions.ts';

/** The first heartbeat version in which clients can be asked for their topology description. */
const DESCRIPTIONS_FROM = 1;

export interface StreamsGroupsOptions {
  /** Runs an operation on the group's shard. Rejects with a KafkaError. */
  readonly write: <Response>(
    groupId: string,
    operation: (heartbeats: StreamsHeartbeat) => GroupOutcome<Response>,
  ) => Promise<Response>;
  /** Queries the group's state. Throws a KafkaError. */
  readonly read: <Result>(groupId: string, query: (context: GroupContext) => Result) => Result;
  readonly describe: (
    groupIds: readonly string[],
    describe: (context: GroupContext, groupId: string) => DescribedStreamsGroup,
    reject: typeof rejectedStreamsGroup,
  ) => DescribedStreamsGroup[];
  /** Null unless the broker is configured to store topology descriptions. */
  readonly descriptions: TopologyDescriptions | null;
}

export class StreamsGroups {
  readonly #options: StreamsGroupsOptions;

  constructor(options: StreamsGroupsOptions) {
    this.#options = options;
  }

  /** Handles a member's heartbeat (KIP-1071). Throws a KafkaError if it is rejected. */
  async heartbeat(requester: Requester, request: StreamsGroupHeartbeatRequest): Promise<StreamsHeartbeatResult> {
    checkStreamsHeartbeat(request);
    const { groupId } = request;
    const result = await this.#options.write(groupId, (heartbeats) => heartbeats.heartbeat(requester, request));
    const { topology } = result;
    const mayRequest = topology !== null && requester.apiVersion >= DESCRIPTIONS_FROM;
    if (!mayRequest || !this.#options.descriptions?.shouldRequest(groupId, topology)) return result;
    return { ...result, response: { ...result.response, topologyDescriptionRequired: true } };
  }

  describe(groupIds: readonly string[], withDescription = false): DescribedStreamsGroup[] {
    const describe = (context: GroupContext, groupId: string) => {
      const described = describeStreamsGroup(context, groupId);
      const isRequested = withDescription && described.errorCode === ErrorCode.NONE;
      return isRequested ? { ...described, ...this.#description(context, groupId) } : described;
    };
    return this.#options.describe(groupIds, describe, rejectedStreamsGroup);
  }

  #description(
    { groups }: GroupContext,
    groupId: string,
  ): Pick<DescribedStreamsGroup, 'topologyDescription' | 'topologyDescriptionStatus'> {
    const group = groups.get(groupId, 'committed');
    const topology = group instanceof StreamsGroup ? group.committed.topology : null;
    const topologyDescription = this.#options.descriptions?.of(groupId, topology) ?? null;
    const { AVAILABLE, NOT_STORED } = DescriptionStatus;
    return {
      topologyDescription,
      topologyDescriptionStatus: topologyDescription === null ? NOT_STORED : AVAILABLE,
    };
  }

  /** Stores the topology description that a member sends. Throws a KafkaError if it is rejected. */
  updateTopologyDescription(request: StreamsGroupTopologyDescriptionUpdateRequest): void {
    const { descriptions } = this.#options;
    if (descriptions === null) {
      const message = 'The broker has no streams group topology description plugin configured.';
      throw new KafkaError(ErrorCode.UNSUPPORTED_VERSION, message);
    }
    rejectIf(request.memberId === '', "MemberId can't be empty.");
    rejectIf(request.groupId === '', "GroupId can't be empty.");
    const topology = this.#options.read(request.groupId, (context) => describedTopology(context, request));
    descriptions.store(request.groupId, topology, request.topologyDescription);
  }
}

function describedTopology(
  { groups }: GroupContext,
  { groupId, memberId, topologyEpoch }: StreamsGroupTopologyDescriptionUpdateRequest,
): Topology {
  const group = groups.get(groupId, 'committed');
  if (!(group instanceof StreamsGroup)) {
    const message = `Group ${groupId} ${group === undefined ? 'not found' : 'is not a streams group'}.`;
    throw new KafkaError(ErrorCode.GROUP_ID_NOT_FOUND, message);
  }
  const { members, topology } = group.committed;
  if (!members.has(memberId)) throw unknownMember(group, memberId);
  if (topology?.epoch === topologyEpoch) return topology;
  const message = `Topology epoch ${topologyEpoch} does not match the group's current topology epoch ${topology?.epoch ?? -1}.`;
  throw new KafkaError(ErrorCode.INVALID_REQUEST, message);
}
