/** Finds the internal topics of Kafka Connect among the topics that a plan deletes. */
import { EXIT, KtsError } from '../../base/kts-error.ts';
import { mapConcurrently } from '../../base/map-concurrently.ts';
import type { ClusterClient } from '../../client/cluster/cluster-client.ts';
import { type InternalTopicKind, internalTopicKind } from '../connectors/internal-records.ts';
import { readTopicConfigs } from '../records/topic-settings.ts';
import { searchSample } from '../warnings/record-sample.ts';
import type { ClusterFile } from './cluster-file.ts';
import type { Plan } from './plan.ts';

const CONTENTS = { config: 'configs', offset: 'source offsets', status: 'states' } as const;
const UNREADABLE = 'cannot be read and may belong to Kafka Connect';

/** A worker accepts only compacted topics, so no other topic is read. */
async function kindOf(
  cluster: ClusterClient,
  topic: string,
): Promise<InternalTopicKind | 'denied' | 'failed' | undefined> {
  const configs = await readTopicConfigs(cluster, topic);
  if (configs.some(({ name, value }) => name === 'cleanup.policy' && value !== 'compact')) return undefined;
  let kind: InternalTopicKind | undefined;
  const outcome = await searchSample(cluster, topic, (record) => {
    kind ??= internalTopicKind(record);
    return kind !== undefined;
  });
  return outcome === 'denied' || outcome === 'failed' ? outcome : kind;
}

/**
 * Returns a warning for each such topic, and for each that cannot be checked. Throws if the file has connectors, because
 * they would be lost with the topics. A denied read only gets the warning, because deleting a topic needs no Read permission.
 */
export async function checkConnectTopics(cluster: ClusterClient, file: ClusterFile, plan: Plan): Promise<string[]> {
  const deleted = plan.changes.flatMap((change) => (change.type === 'deleteTopic' ? [change.topic] : []));
  const kinds = await mapConcurrently(deleted, (topic) => kindOf(cluster, topic));
  const found = deleted.flatMap((topic, at) => (kinds[at] === undefined ? [] : [{ topic, kind: kinds[at] }]));
  const blocking = found.filter(({ kind }) => kind !== 'denied');
  if (blocking.length > 0 && file.connectors !== undefined) {
    const known = blocking.filter(({ kind }) => kind !== 'failed');
    const names = (known.length > 0 ? known : blocking).map(({ topic }) => topic).join(', ');
    const what = known.length > 0 ? 'internal topics of Kafka Connect' : `topics that ${UNREADABLE}`;
    const others = known.length > 0 ? '' : ', and delete the others with kts topics --delete';
    throw new KtsError(`--prune topics would delete ${what} (${names}); nothing was changed`, {
      hint: `list the workers' config, offset and status topics in ${file.name}${others}`,
      exitCode: EXIT.refused,
    });
  }
  return found.map(({ topic, kind }) => {
    const finding =
      kind === 'denied' || kind === 'failed' ? UNREADABLE : `holds the ${CONTENTS[kind]} of Kafka Connect's connectors`;
    return `topic ${topic} ${finding}; to keep it, list it in ${file.name}`;
  });
}
