/** Maps members' interactive query endpoints to the topic partitions of their tasks. */
import type { MetadataImage } from '../../../metadata/image.ts';
import type { StreamsGroupHeartbeatResponse } from '../../../protocol/messages/streams-group-heartbeat.ts';
import type { Assignment } from '../consumer/assignment.ts';
import type { StreamsMember } from './streams-member.ts';
import { TaskTable, tasksIn } from './tasks.ts';
import { inputsOf, type Topology } from './topology.ts';

export type EndpointPartitions = NonNullable<StreamsGroupHeartbeatResponse['partitionsByUserEndpoint']>[number];

export function endpointPartitions(
  image: MetadataImage,
  topology: Topology,
  members: Iterable<StreamsMember>,
): EndpointPartitions[] {
  return [...members].flatMap(({ metadata, assigned }) => {
    const { userEndpoint } = metadata;
    if (userEndpoint === null) return [];
    const replicas = new TaskTable();
    for (const tasks of [assigned.standby, assigned.warmup])
      for (const task of tasksIn(tasks)) replicas.add('standby', task);
    return {
      userEndpoint,
      activePartitions: partitionsOf(image, topology, assigned.active),
      standbyPartitions: partitionsOf(image, topology, replicas.tasks.standby),
    };
  });
}

/** An input of a subtopology may have fewer partitions than there are tasks. */
function partitionsOf(
  image: MetadataImage,
  { subtopologies }: Topology,
  tasks: Assignment | StreamsMember['assigned']['active'],
): EndpointPartitions['activePartitions'] {
  return [...tasks].flatMap(([subtopologyId, numbers]) => {
    const subtopology = subtopologies.find((one) => one.subtopologyId === subtopologyId);
    const topics = subtopology === undefined ? [] : [...new Set(inputsOf(subtopology))];
    return topics
      .map((topic) => {
        const count = image.topics.byName(topic)?.partitions.length ?? 0;
        return { topic, partitions: [...numbers.keys()].filter((n) => n < count).sort((a, b) => a - b) };
      })
      .filter(({ partitions }) => partitions.length > 0);
  });
}
