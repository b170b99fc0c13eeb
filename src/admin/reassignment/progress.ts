/** Reports the progress of a plan's partition reassignments and log directory moves. */
import { sameList } from '../../base/lists.ts';
import { describeTopics } from '../../client/admin/topics.ts';
import type { TopicPartition } from '../../client/offsets.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { KafkaError } from '../../protocol/kafka-error.ts';
import { pause } from '../../runtime/scheduling/deadline.ts';
import type { AdminClient } from '../admin-client.ts';
import { eachOnce, inOrder, partitionText } from '../topics/partition-list.ts';
import { liveBrokers, ongoingReassignments } from './cluster-state.ts';
import { type MoveProgress, moveProgress } from './moves.ts';
import type { PlacedPartition, ReassignmentPlan } from './plan.ts';
import type { StepOptions } from './steps.ts';
import { checkStepOptions } from './steps.ts';

/**
 * Brokers learn that a reassignment has finished later than the controller. Replicas come from brokers and ongoing
 * reassignments from the controller, so a mismatch is checked again after this delay.
 */
const LAG_MS = 200;

export interface PartitionProgress extends TopicPartition {
  /** `differs` means that no reassignment is in progress and the replicas do not match the plan. */
  readonly state: 'complete' | 'in progress' | 'differs';
  /** Empty when the partition does not exist. */
  readonly replicas: readonly number[];
  readonly target: readonly number[];
  /** The topic's partition count, if the topic was described. */
  readonly partitionCount: number | undefined;
}

/** The result of `reassignmentProgress`. */
export interface ReassignmentProgress {
  readonly partitions: readonly PartitionProgress[];
  readonly moves: readonly MoveProgress[];
  /** Whether any reassignment in the cluster, or a log directory move of this plan, is in progress. */
  readonly anyInProgress: boolean;
}

async function describeExistingTopics({ cluster }: AdminClient, targets: readonly TopicPartition[]) {
  const topics = await describeTopics(cluster, [...new Set(targets.map(({ topic }) => topic))]);
  for (const topic of topics.values()) {
    if (topic instanceof KafkaError && topic.code !== ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) throw topic;
  }
  return (name: string) => {
    const topic = topics.get(name);
    return topic instanceof KafkaError ? undefined : topic?.partitions;
  };
}

async function partitionProgress(client: AdminClient, targets: readonly PlacedPartition[]) {
  const ongoing = await ongoingReassignments(client);
  const moving = new Map(ongoing.map((reassignment) => [partitionText(reassignment), reassignment.replicas]));
  const still = targets.filter((target) => !moving.has(partitionText(target)));
  const partitionsOf = await describeExistingTopics(client, still);
  const partitions = inOrder(eachOnce(targets)).map(({ topic, partition, replicas: target }): PartitionProgress => {
    const current = moving.get(partitionText({ topic, partition }));
    if (current !== undefined) {
      return { topic, partition, state: 'in progress', replicas: current, target, partitionCount: undefined };
    }
    const present = partitionsOf(topic);
    const replicas = present?.find((description) => description.partition === partition)?.replicas ?? [];
    const isComplete = sameList(replicas, target);
    const state = isComplete ? 'complete' : 'differs';
    return { topic, partition, state, replicas, target, partitionCount: present?.length };
  });
  return { partitions, anyReassigned: ongoing.length > 0 };
}

async function settledProgress(client: AdminClient, targets: readonly PlacedPartition[], { isStrict }: StepOptions) {
  const first = await partitionProgress(client, targets);
  if (isStrict || first.partitions.every(({ state }) => state !== 'differs')) return first;
  await pause(client.cluster.runtime, LAG_MS);
  return partitionProgress(client, targets);
}

/** Returns the state of each partition and log directory move of a plan. It changes nothing, so throttles remain. */
export async function reassignmentProgress(
  client: AdminClient,
  plan: ReassignmentPlan,
  options: StepOptions = {},
): Promise<ReassignmentProgress> {
  checkStepOptions('reassignmentProgress()', options);
  const { partitions, anyReassigned } = await settledProgress(client, plan.partitions, options);
  options.onStep?.({ step: 'partitions looked at', partitions });
  const { isStrict } = options;
  const moves =
    plan.moves.length === 0
      ? []
      : await moveProgress(client, plan.moves, { live: await liveBrokers(client), isStrict });
  const anyMoves = moves.some(({ state }) => state === 'in progress' || state === 'elsewhere');
  const anyInProgress = anyReassigned || anyMoves;
  return { partitions, moves, anyInProgress };
}
