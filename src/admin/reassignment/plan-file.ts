/** Converts plans to the JSON format of `kafka-reassign-partitions.sh`. */
import { inOrder } from '../topics/partition-list.ts';
import { type PlacedPartition, type ReassignmentPlan, replicaText } from './plan.ts';

export const PLAN_VERSION = 1;
/** Leaves the choice of the directory to the broker. */
export const ANY_DIRECTORY = 'any';

export interface PlanFile {
  readonly version: typeof PLAN_VERSION;
  readonly partitions: readonly (PlacedPartition & { readonly log_dirs: readonly string[] })[];
}

/** The partitions in the order of the plan. */
export function toPlanFilePartitions({ partitions, moves }: ReassignmentPlan): PlanFile['partitions'] {
  const directories = new Map(moves.map((move) => [replicaText(move), move.directory]));
  return partitions.map(({ topic, partition, replicas }) => ({
    topic,
    partition,
    replicas,
    log_dirs: replicas.map((brokerId) => directories.get(replicaText({ topic, partition, brokerId })) ?? ANY_DIRECTORY),
  }));
}

export function planFile({ partitions, moves }: ReassignmentPlan): PlanFile {
  return { version: PLAN_VERSION, partitions: toPlanFilePartitions({ partitions: inOrder(partitions), moves }) };
}
