/** The admin methods that move replicas. */
import { groupByTopic } from '../../../client/admin/committed-offsets.ts';
import { alterReassignments, listReassignments } from '../../../client/admin/partitions.ts';
import { partitionKey } from '../../../client/offsets.ts';
import type { Connection } from '../connection/connection.ts';
import { ensure, protocolError } from '../convert-error.ts';
import { KafkaJSAggregateError, KafkaJSAlterPartitionReassignmentsError } from '../errors.ts';
import type { Admin, PartitionReassignment } from '../types/admin.ts';
import type { TopicPartitions } from '../types/cluster.ts';
import { checkTopicList } from './topics.ts';

const isIndex = (value: unknown) => typeof value === 'number' && value >= 0;

function movesOf({ topic, partitionAssignment }: PartitionReassignment) {
  ensure(Array.isArray(partitionAssignment), `Invalid partitions array: ${partitionAssignment} for topic: ${topic}`);
  return partitionAssignment.map(({ partition, replicas }) => {
    ensure(isIndex(partition), `Invalid partitions index: ${partition} for topic: ${topic}`);
    const invalid = `Invalid replica assignment: ${replicas} for topic: ${topic} on partition: ${partition}`;
    ensure(Array.isArray(replicas), invalid);
    ensure(replicas.every(isIndex), `${invalid}. Replicas must be a non negative number`);
    return { topic, partition, replicas };
  });
}

function selectionOf({ topic, partitions }: TopicPartitions) {
  const invalid = `Invalid partition array: ${partitions} for topic: ${topic}`;
  ensure(Array.isArray(partitions), invalid);
  ensure(partitions.every(isIndex), `${invalid}. The partition indices have to be a valid number greater than 0.`);
  return partitions.map((partition) => ({ topic, partition }));
}

export function reassignmentMethods(
  connection: Connection,
): Pick<Admin, 'alterPartitionReassignments' | 'listPartitionReassignments'> {
  return {
    async alterPartitionReassignments({ topics }) {
      checkTopicList(topics);
      const moves = topics.flatMap(movesOf);
      const outcomes = await connection.use((cluster) => alterReassignments(cluster, moves));
      const errors = moves.flatMap(({ topic, partition }) => {
        const error = outcomes.get(partitionKey(topic, partition));
        return error ? new KafkaJSAlterPartitionReassignmentsError(protocolError(error.code), topic, partition) : [];
      });
      if (errors.length > 0) throw new KafkaJSAggregateError('Errors altering partition reassignments', errors);
    },

    async listPartitionReassignments({ topics } = {}) {
      if (topics) checkTopicList(topics);
      const selection = topics?.flatMap(selectionOf) ?? null;
      const ongoing = await connection.use((cluster) => listReassignments(cluster, selection));
      // kafkajs returns `name` and `partition`, but declares `topic` and `partitionIndex`.
      return {
        topics: groupByTopic(ongoing).map(([topic, list]) => ({
          name: topic,
          topic,
          partitions: list.map(({ partition, replicas, adding, removing }) => ({
            partition,
            partitionIndex: partition,
            replicas: [...replicas],
            addingReplicas: [...adding],
            removingReplicas: [...removing],
          })),
        })),
      };
    },
  };
}
