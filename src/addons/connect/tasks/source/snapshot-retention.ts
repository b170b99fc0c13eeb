/** Finds out whether a change topic will delete its snapshot, which a consumer needs to see the rows that never change. */
import { describeTopicConfigs } from '../../../../admin/records/topic-settings.ts';
import { durationText, UNIT_MS } from '../../../../base/duration.ts';
import { ConfigSource } from '../../../../client/admin/configs.ts';
import type { ClusterClient } from '../../../../client/cluster/cluster-client.ts';

/** Operators also write "forever" as a huge number, such as log.retention.hours=2147483647. */
const FOREVER_MS = 100 * 365 * UNIT_MS.d;

/** A retention that is set on the topic itself is the operator's choice. A topic that cannot be described gets no warning. */
export async function retentionWarning(cluster: ClusterClient, topic: string): Promise<string | undefined> {
  const configs = await describeTopicConfigs(cluster, topic).catch(() => []);
  const policy = configs.find(({ name }) => name === 'cleanup.policy');
  const retention = configs.find(({ name }) => name === 'retention.ms');
  const retentionMs = Number(retention?.value ?? -1);
  if (retentionMs < 0 || retentionMs >= FOREVER_MS) return;
  if (retention?.source === ConfigSource.topic || !policy?.value?.includes('delete')) return;
  return (
    `topic ${topic} deletes its snapshot after ${durationText(retentionMs, 'en')}, so a later consumer will miss rows; ` +
    "set retention.ms=-1 on each of the connector's topics; for new topics, give the connector topic.creation.default.retention.ms=-1, " +
    'which also needs topic.creation.default.partitions=-1 and topic.creation.default.replication.factor=-1 unless it has those keys'
  );
}
