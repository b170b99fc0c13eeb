/** Offset resets for streams groups. A group's input topics are the topics for which it has committed offsets. */
import { fetchOffsets } from '../../client/admin/committed-offsets.ts';
import { partitionKey } from '../../client/offsets.ts';
import type { GroupsClient, TopicSelection } from './groups.ts';
import { planOffsetReset, type ResetOptions, type ResetPlan } from './offset-reset.ts';
import { STREAMS_GROUPS } from './streams-groups.ts';
import { isInternalTopic } from './streams-reset.ts';

export async function inputTopics({ cluster, coordinators }: GroupsClient, group: string): Promise<TopicSelection[]> {
  const committed = await fetchOffsets(cluster, coordinators, group);
  const byTopic = Map.groupBy(committed.values(), ({ topic }) => topic);
  return [...byTopic]
    .filter(([topic]) => !isInternalTopic(group, topic))
    .map(([topic, list]) => ({ topic, partitions: list.map(({ partition }) => partition) }));
}

/**
 * Returns `foreign topics` if a selected partition has no committed offset, which means that the group does not read
 * it.
 */
export async function planStreamsGroupReset(
  client: GroupsClient,
  group: string,
  options: ResetOptions,
): Promise<ResetPlan | 'foreign topics'> {
  const topics = 'to' in options ? (options.topics ?? (await inputTopics(client, group))) : undefined;
  const plan = await planOffsetReset(
    client,
    group,
    topics === undefined ? options : { ...options, topics },
    STREAMS_GROUPS,
  );
  if (plan.outcome !== 'planned' || topics === undefined) return plan;
  const committed = await fetchOffsets(client.cluster, client.coordinators, group);
  const isOwn = plan.offsets.every(({ topic, partition }) => committed.has(partitionKey(topic, partition)));
  return isOwn ? plan : 'foreign topics';
}
