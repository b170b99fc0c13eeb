/** Topics with their configs, finds partitions with problems, and adds partitions. */

import { type ConfigEntry, ConfigSource, describeConfigs, ResourceType } from '../client/admin/configs.ts';
import { listReassignments, type OngoingReassignment } from '../client/admin/partitions.ts';
import {
  createPartitions,
  describeTopics,
  listTopics,
  type Outcomes,
  type PartitionDescription,
  type TopicDescription,
} from '../client/admin/topics.ts';
import type { ClusterClient } from '../client/cluster/cluster-client.ts';
import { checkFields } from '../client/options/check-options.ts';
import { custom, flag, listOf, type OptionTable } from '../client/options/option.ts';
import { isUnreachable } from '../client/unreachable-error.ts';
import { KafkaError } from '../protocol/kafka-error.ts';
import type { AdminClient } from './admin-client.ts';
import { requireOption } from './option-checks.ts';
import { partitionText } from './partition-list.ts';

/**
 * `under-replicated`: a replica is not in sync, except for those that a reassignment adds. `unavailable`: no live broker
 * leads. `under-min-isr` and `at-min-isr`: the number of replicas in sync is below `min.insync.replicas`, or equal to it;
 * without a leader it is always below.
 */
export type PartitionTrouble = 'under-replicated' | 'unavailable' | 'under-min-isr' | 'at-min-isr';

export interface PartitionStatus extends PartitionDescription {
  /** The reassignment that is under way. */
  readonly reassignment?: OngoingReassignment;
}

export interface TopicStatus extends TopicDescription {
  readonly partitions: readonly PartitionStatus[];
  /** All configs with their sources. */
  readonly configs: readonly ConfigEntry[];
  readonly minInsyncReplicas: number;
}

export function hasOverrides({ configs }: TopicStatus): boolean {
  return configs.some(({ source }) => source !== ConfigSource.default);
}

/** The number of replicas without those that a reassignment adds. */
export function replicationFactor({ replicas, reassignment }: PartitionStatus): number {
  const { adding = [], removing = [] } = reassignment ?? {};
  // The reassignment may have ended since its state was asked for.
  const isUnderWay = replicas.some((id) => adding.includes(id) || removing.includes(id));
  return isUnderWay ? (reassignment?.replicas.length ?? 0) - adding.length : replicas.length;
}

function hasTrouble(
  trouble: PartitionTrouble,
  partition: PartitionStatus,
  { minInsyncReplicas, live }: { readonly minInsyncReplicas: number; readonly live: ReadonlySet<number> },
): boolean {
  const { leader, isr } = partition;
  switch (trouble) {
    case 'under-replicated':
      return isr.length < replicationFactor(partition);
    case 'unavailable':
      return !live.has(leader);
    case 'under-min-isr':
      return isr.length < minInsyncReplicas || !live.has(leader);
    case 'at-min-isr':
      return isr.length === minInsyncReplicas;
  }
}

/** Brokers describe topics without the controller. */
const CONTROLLER_MS = 3_000;

/** None where the client may not see them, where brokers are too old, and while there is no controller. */
async function reassignments(cluster: ClusterClient): Promise<ReadonlyMap<string, OngoingReassignment>> {
  const options = { node: 'any', deadline: cluster.deadline(CONTROLLER_MS) } as const;
  const found = await listReassignments(cluster, null, options).catch((error: unknown) => {
    if (error instanceof KafkaError || isUnreachable(error)) return [];
    throw error;
  });
  return new Map(found.map((one) => [partitionText(one), one]));
}

/** The topics with their configs, and with what is under way. */
export async function withConfigs(
  { cluster }: AdminClient,
  topics: readonly TopicDescription[],
): Promise<TopicStatus[]> {
  if (topics.length === 0) return [];
  const resources = topics.map(({ name }) => ({ type: ResourceType.topic, name }));
  const described = await describeConfigs(cluster, resources);
  const entriesOf = new Map(described.map(({ resource, entries }) => [resource.name, entries]));
  const underWay = await reassignments(cluster);
  return topics.map((topic) => {
    const configs = entriesOf.get(topic.name) ?? [];
    const least = configs.find(({ name }) => name === 'min.insync.replicas')?.value;
    const partitions = topic.partitions.map((one) => {
      const reassignment = underWay.get(partitionText({ topic: topic.name, partition: one.partition }));
      return reassignment === undefined ? one : { ...one, reassignment };
    });
    return { ...topic, partitions, configs, minInsyncReplicas: Number(least ?? 1) };
  });
}

/** The topics, each with only those partitions that have one of the problems. */
export async function inTrouble(
  { cluster }: AdminClient,
  topics: readonly TopicStatus[],
  troubles: readonly PartitionTrouble[],
): Promise<TopicStatus[]> {
  if (cluster.metadata.brokers.length === 0) await cluster.refresh([]);
  const live = new Set(cluster.metadata.brokers.map(({ id }) => id));
  return topics.map((topic) => {
    const facts = { minInsyncReplicas: topic.minInsyncReplicas, live };
    const isMeant = (partition: PartitionStatus) => troubles.some((one) => hasTrouble(one, partition, facts));
    return { ...topic, partitions: topic.partitions.filter(isMeant) };
  });
}

/** The partitions with problems, of the whole cluster or of some topics. Topics without one are left out. */
export async function topicsInTrouble(
  client: AdminClient,
  troubles: readonly PartitionTrouble[] = ['under-replicated', 'unavailable', 'under-min-isr'],
  names?: readonly string[],
): Promise<TopicStatus[]> {
  const wanted = names ?? (await listTopics(client.cluster)).map(({ name }) => name);
  const described = [...(await describeTopics(client.cluster, wanted)).values()];
  const refusal = described.find((topic) => topic instanceof KafkaError);
  if (names !== undefined && refusal !== undefined) throw refusal;
  const topics = described.flatMap((topic) => (topic instanceof KafkaError ? [] : [topic]));
  const found = await inTrouble(client, await withConfigs(client, topics), troubles);
  return found.filter(({ partitions }) => partitions.length > 0);
}

export interface PartitionCount {
  /** The new total number of partitions of each topic. */
  readonly count: number;
  /** Broker ids by partition, from partition 0 on. Those of existing partitions are ignored. */
  readonly assignment?: readonly (readonly number[])[] | undefined;
  readonly validateOnly?: boolean;
}

export async function addPartitions(
  { cluster }: AdminClient,
  names: readonly string[],
  options: PartitionCount,
): Promise<Outcomes> {
  checkPartitionCount(options);
  const { count, assignment, validateOnly = false } = options;
  if (assignment === undefined) {
    return createPartitions(
      cluster,
      names.map((name) => ({ name, count })),
      { validateOnly },
    );
  }
  const topics = await describeTopics(cluster, names);
  const changes = names.map((name) => {
    const topic = topics.get(name);
    const present = topic === undefined || topic instanceof KafkaError ? 0 : topic.partitions.length;
    return { name, count, assignment: assignment.slice(present) };
  });
  return createPartitions(cluster, changes, { validateOnly });
}

const PARTITION_COUNT: OptionTable<PartitionCount> = {
  count: custom('a whole number', Number.isInteger, 'totalCount', 'partitions'),
  assignment: listOf('a list of broker ids for each partition', Array.isArray, 'replicaAssignment', 'assignments'),
  validateOnly: flag('dryRun'),
};

function checkPartitionCount(options: PartitionCount): void {
  requireOption('addPartitions()', checkFields('addPartitions()', PARTITION_COUNT, options), 'count');
}
