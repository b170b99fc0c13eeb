/** The round-robin assigner, and the adapter through which the client runs any kafkajs assigner. */
import { groupByTopic } from '../../../client/admin/committed-offsets.ts';
import { type GroupAssignor, roundrobin } from '../../../client/consumer/group/assignors.ts';
import type { TopicPartition } from '../../../client/offsets.ts';
import type { Assigner, Assignment, PartitionAssigner } from '../types/cluster.ts';
import { AssignerProtocol } from './assigner-protocol.ts';

const { MemberMetadata, MemberAssignment } = AssignerProtocol;
const NO_USER_DATA = Buffer.alloc(0);

export function assignmentOf(partitions: readonly TopicPartition[]): Assignment {
  return Object.fromEntries(
    groupByTopic(partitions).map(([topic, list]) => [topic, list.map(({ partition }) => partition)]),
  );
}

const roundRobin: PartitionAssigner = ({ cluster }) => ({
  name: 'RoundRobinAssigner',
  version: 0,
  protocol({ topics }) {
    return {
      name: this.name,
      metadata: MemberMetadata.encode({ version: this.version, topics, userData: NO_USER_DATA }),
    };
  },
  async assign({ members, topics }) {
    const subscribers = members
      .toSorted((a, b) => (a.memberId < b.memberId ? -1 : 1))
      .map(({ memberId, memberMetadata }) => {
        const subscribed = memberMetadata ? MemberMetadata.decode(memberMetadata)?.topics : undefined;
        return { memberId, topics: new Set(subscribed ?? topics), partitions: [] as TopicPartition[] };
      });
    let turn = 0;
    for (const topic of new Set([...topics, ...subscribers.flatMap((member) => [...member.topics])])) {
      const readers = subscribers.filter((member) => member.topics.has(topic));
      for (const { partitionId } of cluster.findTopicPartitionMetadata(topic)) {
        readers[turn++ % readers.length]?.partitions.push({ topic, partition: partitionId });
      }
    }
    return subscribers.map(({ memberId, partitions }) => ({
      memberId,
      memberAssignment: MemberAssignment.encode({
        version: this.version,
        assignment: assignmentOf(partitions),
        userData: NO_USER_DATA,
      }),
    }));
  },
});

/** The built-in assigner, which deals each topic's partitions to the members that have subscribed to it. */
export const PartitionAssigners: { roundRobin: PartitionAssigner } = { roundRobin };

export function toAssignor(assigner: Assigner): GroupAssignor {
  let topics: string[] = [];
  return {
    name: assigner.name,
    isCooperative: false,
    assign: roundrobin,
    encoded: {
      subscription(current) {
        topics = [...current];
        return assigner.protocol({ topics }).metadata;
      },
      async assign(joined) {
        const members = joined.map(({ memberId, metadata }) => ({ memberId, memberMetadata: metadata }));
        const plan = await assigner.assign({ members, topics });
        return plan.map(({ memberId, memberAssignment }) => ({ memberId, assignment: memberAssignment }));
      },
    },
  };
}
