/** AlterPartitionReassignments and ListPartitionReassignments (KIP-455). */
import { COSTLY_ITEMS_PER_STEP, mapInSteps, mapNestedInSteps } from '../../base/steps.ts';
import type { MetadataImage, PartitionImage, TopicImage } from '../../metadata/image.ts';
import { isReassigning } from '../../metadata/partition.ts';
import type { MetadataRecord } from '../../metadata/records.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { KafkaError } from '../../protocol/kafka-error.ts';
import type { AlterPartitionReassignmentsRequest } from '../../protocol/messages/alter-partition-reassignments.ts';
import type { ListPartitionReassignmentsRequest } from '../../protocol/messages/list-partition-reassignments.ts';
import type { OperationContext, OperationSteps } from '../operation.ts';
import { checkManualAssignment } from '../topics/new-partitions.ts';
import { buildPartitionChange } from './change-builder.ts';
import { changeOptions, permittedElection } from './leadership.ts';

export interface ReassignedTopic {
  readonly name: string;
  readonly partitions: readonly {
    readonly partitionIndex: number;
    readonly errorCode: number;
    readonly errorMessage: string | null;
  }[];
}

interface Change {
  readonly context: OperationContext;
  readonly topic: TopicImage;
  readonly partition: PartitionImage;
}

/** Cancels a reassignment: replicas that were being added are removed, and replicas that were being removed stay. */
function cancel({ context, topic, partition }: Change): MetadataRecord | null {
  const { image, config } = context;
  if (!isReassigning(partition)) {
    throw new KafkaError(ErrorCode.NO_REASSIGNMENT_IN_PROGRESS, '');
  }
  const replicas = partition.replicas.filter((id) => !partition.adding.includes(id));
  const [first] = replicas;
  if (first === undefined) {
    throw new KafkaError(
      ErrorCode.INVALID_REPLICA_ASSIGNMENT,
      'Invalid replica assignment: addingReplicas contains all replicas.',
    );
  }
  const isr = partition.isr.filter((id) => !partition.adding.includes(id));
  const election = permittedElection(image, config, topic);
  if (isr.length === 0 && election !== 'unclean') {
    throw new KafkaError(
      ErrorCode.INVALID_REPLICA_ASSIGNMENT,
      `Unable to revert partition assignment for ${topic.name}:${partition.partitionId} because it would require an ` +
        'unclean leader election.',
    );
  }
  return buildPartitionChange({
    ...changeOptions(context, { topic, partition }),
    election,
    targetReplicas: replicas,
    targetIsr: isr.length === 0 ? [first] : isr,
    targetAdding: [],
    targetRemoving: [],
  });
}

const ascending = (ids: readonly number[]): number[] => [...ids].sort((a, b) => a - b);

/**
 * Starts a reassignment, even if another is in progress; the current replicas from both plans are then the starting
 * point. Replicas that the old plan was adding stay only if the new plan includes them. Kafka keeps all of them if the
 * new plan adds no replica, and then waits for them forever.
 */
function begin({ context, topic, partition }: Change, target: readonly number[]): MetadataRecord | null {
  const removing = ascending(partition.replicas.filter((id) => !target.includes(id)));
  const adding = ascending(target.filter((id) => !partition.replicas.includes(id)));
  return buildPartitionChange({
    ...changeOptions(context, { topic, partition }),
    targetReplicas: [...target, ...removing],
    targetAdding: adding.length > 0 ? adding : partition.adding.filter((id) => target.includes(id)),
    targetRemoving: removing,
  });
}

/** Returns the number of replicas that the partition has, or will have after the reassignment in progress. */
function replicationFactorOf(partition: PartitionImage): number {
  return partition.replicas.filter((id) => !partition.removing.includes(id)).length;
}

function reassign(
  context: OperationContext,
  name: string,
  partitionId: number,
  replicas: readonly number[] | null,
  allowRfChange: boolean,
): MetadataRecord | null {
  const topic = context.image.topics.byName(name);
  const partition = topic?.partitions[partitionId];
  if (topic === undefined || partition === undefined) {
    const message =
      topic === undefined
        ? `Unable to find a topic named ${name}.`
        : `Unable to find partition ${name}:${partitionId}.`;
    throw new KafkaError(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, message);
  }
  const change = { context, topic, partition };
  if (replicas === null) return cancel(change);
  checkManualAssignment(context.image, replicas, null);
  const current = replicationFactorOf(partition);
  if (!allowRfChange && replicas.length !== current) {
    throw new KafkaError(
      ErrorCode.INVALID_REPLICATION_FACTOR,
      `The replication factor is changed from ${current} to ${replicas.length}`,
    );
  }
  return begin(change, replicas);
}

/**
 * All changes in a request start from the same state, so two changes to one partition would produce a state that
 * neither requested.
 */
function checkNamedOnce(named: Set<string>, partition: string): void {
  if (named.has(partition)) {
    throw new KafkaError(ErrorCode.INVALID_REQUEST, `The request names partition ${partition} more than once.`);
  }
  named.add(partition);
}

export function* alterPartitionReassignments(
  context: OperationContext,
  request: AlterPartitionReassignmentsRequest,
): OperationSteps<ReassignedTopic[]> {
  const records: MetadataRecord[] = [];
  const named = new Set<string>();
  const response = yield* mapNestedInSteps(request.topics, function* ({ name, partitions }) {
    const results = yield* mapInSteps(
      partitions,
      ({ partitionIndex, replicas }) => {
        try {
          checkNamedOnce(named, `${name}-${partitionIndex}`);
          const record = reassign(context, name, partitionIndex, replicas, request.allowReplicationFactorChange);
          if (record !== null) records.push(record);
          return { partitionIndex, errorCode: ErrorCode.NONE, errorMessage: null };
        } catch (error) {
          if (!(error instanceof KafkaError)) throw error;
          return { partitionIndex, errorCode: error.code, errorMessage: error.message || null };
        }
      },
      COSTLY_ITEMS_PER_STEP,
    );
    return { name, partitions: results };
  });
  return { records, response };
}

export interface OngoingTopic {
  readonly name: string;
  readonly partitions: {
    readonly partitionIndex: number;
    readonly replicas: readonly number[];
    readonly addingReplicas: readonly number[];
    readonly removingReplicas: readonly number[];
  }[];
}

export function listPartitionReassignments(
  image: MetadataImage,
  request: ListPartitionReassignmentsRequest,
): OngoingTopic[] {
  const requested =
    request.topics ??
    [...image.topics.values()].map((topic) => ({
      name: topic.name,
      partitionIndexes: topic.partitions.map((partition) => partition.partitionId),
    }));
  const found: OngoingTopic[] = [];
  for (const { name, partitionIndexes } of requested) {
    const partitions = partitionIndexes
      .map((index) => image.topics.partition(name, index))
      .filter((partition) => partition !== undefined && isReassigning(partition))
      .map((partition) => ({
        partitionIndex: (partition as PartitionImage).partitionId,
        replicas: (partition as PartitionImage).replicas,
        addingReplicas: (partition as PartitionImage).adding,
        removingReplicas: (partition as PartitionImage).removing,
      }));
    if (partitions.length > 0) found.push({ name, partitions });
  }
  return found;
}
