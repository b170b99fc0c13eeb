/** Finds the internal topics of Kafka Connect among the topics that a plan deletes. */
import { EXIT, KtsError } from '../../base/kts-error.ts';
import { mapConcurrently } from '../../base/map-concurrently.ts';
import type { ClusterClient } from '../../client/cluster/cluster-client.ts';
import { type InternalTopicKind, internalTopicKind } from '../connectors/internal-records.ts';
import { readTopicConfigs } from '../records/topic-settings.ts';
import { sampleHas } from '../warnings/record-sample.ts';
import type { ClusterFile } from './cluster-file.ts';
import type { Plan } from './plan.ts';

const CONTENTS = { config: 'configs', offset: 'source offsets', status: 'states' } as const;

/** A worker accepts only compacted topics, so no other topic is read. */
async function kindOf(cluster: ClusterClient, topic: string): Promise<InternalTopicKind | undefined> {
  const configs = await readTopicConfigs(cluster, topic);
  if (configs.some(({ name, value }) => name === 'cleanup.policy' && value !== 'compact')) return undefined;
  let kind: InternalTopicKind | undefined;
  await sampleHas(cluster, topic, (record) => {
    kind ??= internalTopicKind(record);
    return kind !== undefined;
  });
  return kind;
}

/** Returns a warning for each such topic. Throws if the file has connectors, because they would be lost with the topics. */
export async function checkConnectTopics(cluster: ClusterClient, file: ClusterFile, plan: Plan): Promise<string[]> {
  const deleted = plan.changes.flatMap((change) => (change.type === 'deleteTopic' ? [change.topic] : []));
  const kinds = await mapConcurrently(deleted, (topic) => kindOf(cluster, topic));
  const found = deleted.flatMap((topic, at) => (kinds[at] === undefined ? [] : [{ topic, kind: kinds[at] }]));
  if (found.length > 0 && file.connectors !== undefined) {
    const names = found.map(({ topic }) => topic).join(', ');
    throw new KtsError(`--prune topics would delete internal topics of Kafka Connect (${names}); nothing was changed`, {
      hint: `list the workers' config, offset and status topics in ${file.name}`,
      exitCode: EXIT.refused,
    });
  }
  return found.map(
    ({ topic, kind }) =>
      `topic ${topic} holds the ${CONTENTS[kind]} of Kafka Connect's connectors; to keep it, list it in ${file.name}`,
  );
}
