/** Warns before partitions are added to a topic whose records have keys. */
import type { ClusterClient } from '../../client/cluster/cluster-client.ts';
import { sampleHas } from './record-sample.ts';
import { type ChangeWarning, warning } from './warning.ts';

export async function addPartitionsWarnings(cluster: ClusterClient, topic: string): Promise<ChangeWarning[]> {
  const isKeyed = await sampleHas(cluster, topic, ({ key }) => key !== null);
  if (isKeyed === false) return [];
  const cause = isKeyed
    ? `the records of topic ${topic} have keys, and`
    : `if the records of topic ${topic} have keys,`;
  const message = `${cause} most keys will map to another partition, so their order is not kept across this change`;
  return [warning({ kind: 'keys-move', topic, isCertain: isKeyed === true }, message)];
}
