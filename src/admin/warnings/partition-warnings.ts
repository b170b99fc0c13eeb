/** Warns before partitions are added to a topic whose records have keys. */
import type { ClusterClient } from '../../client/cluster/cluster-client.ts';
import { searchSample } from './record-sample.ts';
import { type ChangeWarning, warning } from './warning.ts';

export async function addPartitionsWarnings(cluster: ClusterClient, topic: string): Promise<ChangeWarning[]> {
  const outcome = await searchSample(cluster, topic, ({ key }) => key !== null);
  if (outcome === 'no-match') return [];
  const isKeyed = outcome === 'match';
  const cause = isKeyed
    ? `the records of topic ${topic} have keys, and`
    : `if the records of topic ${topic} have keys,`;
  const message = `${cause} most keys will map to another partition, so their order is not kept across this change`;
  return [warning({ kind: 'keys-move', topic, isCertain: isKeyed }, message)];
}
