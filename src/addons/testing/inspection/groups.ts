/** The groups as their coordinators hold them, including the states that last only for a moment of a rebalance. */
import { partitionText } from '../../../admin/topics/partition-list.ts';
import { compareNames } from '../../../base/sorted.ts';
import { tryOr } from '../../../base/try-or.ts';
import { ClassicGroup } from '../../../coordinator/group/classic/classic-group.ts';
import { type TopicPartitions, toTopicPartitions } from '../../../coordinator/group/consumer/assignment.ts';
import { ConsumerGroup, stateOf } from '../../../coordinator/group/consumer/consumer-group.ts';
import { readAssignment } from '../../../coordinator/group/consumer/embedded-protocol.ts';
import { preferredAssignor } from '../../../coordinator/group/consumer/subscriptions.ts';
import type { Group } from '../../../coordinator/group/group.ts';
import type { GroupContext } from '../../../coordinator/group/group-context.ts';
import { ShareGroup } from '../../../coordinator/group/share/share-group.ts';
import type { StreamsGroup } from '../../../coordinator/group/streams/streams-group.ts';
import { CONSUMER_OFFSETS } from '../../../coordinator/internal-topics.ts';
import type { TestNodes } from '../nodes/test-nodes.ts';
import { mapPage, pageOf } from './page.ts';
import { isAlive, partitionState } from './replicas.ts';
import type { GroupPartitionView, GroupView, MemberView, PartitionName, ReplicasView } from './view-types.ts';

/** A whole group, of which a `GroupView` shows a page. */
export interface GroupState extends Omit<GroupView, 'members' | 'partitions'> {
  readonly members: readonly MemberView[];
  readonly commits: readonly (PartitionName & { readonly offset: number })[];
}

const byName = (a: PartitionName, b: PartitionName): number =>
  compareNames(a.topic, b.topic) || a.partition - b.partition;

/** Omits a coordinator that is still loading, or that has been replaced without knowing it. */
function shardsOf({ brokers, image }: TestNodes): { coordinator: number; context: GroupContext }[] {
  return brokers.filter(isAlive).flatMap(({ id, broker }) =>
    tryOr(() => broker.groups.shards, [])
      .filter(({ context }) => image.topics.partition(CONSUMER_OFFSETS.name, context.partition)?.leader === id)
      .map(({ context }) => ({ coordinator: id, context })),
  );
}

function groupIdsOf({ groups, packed }: GroupContext): string[] {
  const empty = [...packed.snapshot()].flat().map(({ group }) => group);
  return [...new Set([...groups.all(), ...empty].map(({ groupId }) => groupId))];
}

export function groupNames(nodes: TestNodes): string[] {
  return shardsOf(nodes)
    .flatMap(({ context }) => groupIdsOf(context))
    .sort(compareNames);
}

export function commitsOf(nodes: TestNodes, { topic, partition }: PartitionName): ReplicasView['commits'] {
  const commits = shardsOf(nodes).flatMap(({ context }) =>
    groupIdsOf(context).flatMap((group) => {
      const offset = context.offsets.get({ group, topic, partition }, 'committed')?.offset;
      return offset === undefined ? [] : [{ group, offset }];
    }),
  );
  return pageOf(commits.sort((a, b) => compareNames(a.group, b.group))).items;
}

export function groupState(nodes: TestNodes, name: string): GroupState | null {
  for (const { coordinator, context } of shardsOf(nodes)) {
    const group = context.groups.get(name);
    if (group === undefined) continue;
    const commits = [...context.offsets.ofGroup(name, 'committed')].flatMap(([topic, partitions]) =>
      Array.from(partitions, ([partition, { offset }]) => ({ topic, partition, offset })),
    );
    const place = { coordinator, offsetsPartition: context.partition };
    return { group: name, protocol: group.type, ...place, ...membershipOf(group, context), commits };
  }
  return null;
}

export function viewGroup(nodes: TestNodes, name: string, from = 0): GroupView | null {
  const found = groupState(nodes, name);
  if (found === null) return null;
  const { members, commits, ...rest } = found;
  const rows = new Map<string, Omit<GroupPartitionView, 'highWatermark'>>();
  for (const { offset, ...partition } of commits)
    rows.set(partitionText(partition), { ...partition, memberId: null, committedOffset: offset });
  for (const { memberId, assignment } of members) {
    for (const topicPartition of assignment) {
      const key = partitionText(topicPartition);
      rows.set(key, { ...topicPartition, memberId, committedOffset: rows.get(key)?.committedOffset ?? null });
    }
  }
  const partitions = mapPage(pageOf([...rows.values()].sort(byName), from), (row) => {
    const image = nodes.image.topics.partition(row.topic, row.partition);
    return { ...row, highWatermark: image ? partitionState(nodes, row.topic, image).highWatermark : null };
  });
  return { ...rest, members: pageOf(members.toSorted((a, b) => compareNames(a.clientId, b.clientId))), partitions };
}

function membershipOf(
  group: Group,
  context: GroupContext,
): Pick<GroupState, 'state' | 'epoch' | 'assignor' | 'members'> {
  const image = context.image();
  const named = (topics: readonly TopicPartitions[]): PartitionName[] =>
    topics
      .flatMap(({ topicId, partitions }) => {
        const topic = image.topics.byId(topicId)?.name;
        return topic === undefined ? [] : partitions.map((partition) => ({ topic, partition }));
      })
      .sort(byName);
  const { state } = group;
  if (group instanceof ClassicGroup) {
    const members = Array.from(group.members(), ({ memberId, clientId, assignment: bytes }) => {
      // The bytes come from the group's leader, and may be anything.
      const assignment = group.isConsumerGroup ? named(tryOr(() => readAssignment(image, bytes), [])) : [];
      return { memberId, clientId, isLeader: group.isLeader(memberId), epoch: null, assignment, target: null };
    });
    return { state, epoch: group.generationId, assignor: group.protocolName, members };
  }
  if (group instanceof ConsumerGroup || group instanceof ShareGroup) {
    const { epoch, targets } = group.latest;
    const members = [...group.latest.members.values()].map((member) => {
      const { memberId, subscription, assigned } = member;
      const owned = 'pendingRevocation' in member ? [assigned, member.pendingRevocation] : [assigned];
      const assignment = named(owned.flatMap(toTopicPartitions));
      const target = named(toTopicPartitions(targets.get(memberId) ?? new Map()));
      return { memberId, clientId: subscription.clientId, isLeader: false, epoch: member.epoch, assignment, target };
    });
    if (group instanceof ShareGroup) return { state, epoch, assignor: null, members };
    const assignor = preferredAssignor(group.latest.members, context.config.consumer.assignors);
    return { state: stateOf(group.latest), epoch, assignor, members };
  }
  // The members of a streams group own tasks instead of partitions.
  const { latest } = group as StreamsGroup;
  const members = Array.from(latest.members.values(), ({ memberId, metadata, epoch }) => {
    return { memberId, clientId: metadata.clientId, isLeader: false, epoch, assignment: [], target: null };
  });
  return { state, epoch: latest.metadata.epoch, assignor: null, members };
}
