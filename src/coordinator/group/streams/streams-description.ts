/**
 * StreamsGroupDescribe: the committed state of groups, with their topology and their members' current and target tasks.
 */
import { ErrorCode } from '../../../protocol/error-codes.ts';
import type { StreamsGroupDescribeResponse } from '../../../protocol/messages/streams-group-describe.ts';
import type { GroupContext } from '../group-context.ts';
import { configureTopology } from './configured-topology.ts';
import { StreamsGroup, stateOf } from './streams-group.ts';
import type { StreamsMember } from './streams-member.ts';
import type { OffsetsOfTasks } from './task-offsets.ts';
import { NO_TARGET, type Tasks, toTaskIds } from './tasks.ts';
import { type InternalTopic, type Subtopology, type Topology, topicsOf } from './topology.ts';

export type DescribedStreamsGroup = Omit<StreamsGroupDescribeResponse['groups'][number], 'authorizedOperations'>;
type DescribedMember = DescribedStreamsGroup['members'][number];
type DescribedTopology = NonNullable<DescribedStreamsGroup['topology']>;

/** The values of `topologyDescriptionStatus`. */
export const DescriptionStatus = { NOT_REQUESTED: 0, NOT_STORED: 1, AVAILABLE: 3 } as const;

const NO_DESCRIPTION = { topologyDescription: null, topologyDescriptionStatus: DescriptionStatus.NOT_REQUESTED };

export function rejectedStreamsGroup(
  groupId: string,
  errorCode: number,
  errorMessage: string | null,
): DescribedStreamsGroup {
  return {
    ...{ errorCode, errorMessage, groupId, groupState: '', groupEpoch: 0, assignmentEpoch: 0 },
    ...{ topology: null, members: [], assignorName: null, ...NO_DESCRIPTION },
  };
}

export function describeStreamsGroup({ groups, config, image }: GroupContext, groupId: string): DescribedStreamsGroup {
  const group = groups.get(groupId, 'committed');
  if (!(group instanceof StreamsGroup)) {
    const message = `Group ${groupId} ${group === undefined ? 'not found' : 'is not a streams group'}.`;
    return rejectedStreamsGroup(groupId, ErrorCode.GROUP_ID_NOT_FOUND, message);
  }
  const { committed, taskOffsets } = group;
  const { topology, metadata, assignmentEpoch, members, targets } = committed;
  const partitionsOf = (topic: string) => image().topics.byName(topic)?.partitions.length;
  return {
    ...{ errorCode: ErrorCode.NONE, errorMessage: null, groupId, groupState: stateOf(committed) },
    ...{ groupEpoch: metadata.epoch, assignmentEpoch },
    topology: topology && describeTopology(topology, partitionsOf),
    members: Array.from(members.values(), (member) => {
      const { offsets, endOffsets } = taskOffsets.get(member.memberId) ?? { offsets: new Map(), endOffsets: new Map() };
      return {
        ...describeMember(member, targets.get(member.memberId) ?? NO_TARGET),
        taskOffsets: describeOffsets(offsets),
        taskEndOffsets: describeOffsets(endOffsets),
      };
    }),
    assignorName: config.streams.assignors[0] ?? null,
    ...NO_DESCRIPTION,
  };
}

/** Includes the partition counts of internal topics once all topics exist. */
function describeTopology(topology: Topology, partitionsOf: (topic: string) => number | undefined): DescribedTopology {
  const isComplete = [...topicsOf(topology)].every((topic) => partitionsOf(topic) !== undefined);
  const configured = isComplete ? configureTopology(topology, partitionsOf) : null;
  const subtopologies: readonly Subtopology[] =
    configured?.problem === null ? (configured.subtopologies ?? []) : topology.subtopologies;
  return {
    epoch: topology.epoch,
    subtopologies: subtopologies
      .map((subtopology) => ({
        subtopologyId: subtopology.subtopologyId,
        sourceTopics: subtopology.sourceTopics.toSorted(),
        repartitionSinkTopics: subtopology.repartitionSinkTopics.toSorted(),
        stateChangelogTopics: byName(subtopology.stateChangelogTopics),
        repartitionSourceTopics: byName(subtopology.repartitionSourceTopics),
      }))
      .sort((a, b) => (a.subtopologyId < b.subtopologyId ? -1 : 1)),
  };
}

function byName(topics: readonly InternalTopic[]): InternalTopic[] {
  return topics.toSorted((a, b) => (a.name < b.name ? -1 : 1));
}

function describeMember(
  { memberId, epoch, metadata, assigned }: StreamsMember,
  target: Tasks,
): Omit<DescribedMember, 'taskOffsets' | 'taskEndOffsets'> {
  const { rebalanceTimeoutMs: _, ...reported } = metadata;
  const describe = (tasks: Tasks | StreamsMember['assigned']) => ({
    activeTasks: toTaskIds(tasks.active),
    standbyTasks: toTaskIds(tasks.standby),
    warmupTasks: toTaskIds(tasks.warmup),
  });
  return {
    ...reported,
    ...{ memberId, memberEpoch: epoch },
    assignment: describe(assigned),
    targetAssignment: describe(target),
    isClassic: false,
  };
}

function describeOffsets(offsets: OffsetsOfTasks): DescribedMember['taskOffsets'] {
  return toTaskIds(offsets).flatMap(({ subtopologyId, partitions }) =>
    partitions.map((partition) => {
      return { subtopologyId, partition, offset: offsets.get(subtopologyId)?.get(partition) ?? 0 };
    }),
  );
}
