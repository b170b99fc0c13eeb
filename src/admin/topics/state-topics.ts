/**
 * Finds the topics in which a service keeps its state. No API names them and brokers do not protect them, so they are
 * recognized by their names, or else by their records. Commands need --force to damage them, pruning keeps them, and
 * the dashboard does not damage them at all.
 */
import { EXIT, KtsError } from '../../base/kts-error.ts';
import { mapConcurrently } from '../../base/map-concurrently.ts';
import { configValues, ResourceType } from '../../client/admin/configs.ts';
import { listTopics } from '../../client/admin/topics.ts';
import type { ClusterClient } from '../../client/cluster/cluster-client.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { KafkaError } from '../../protocol/kafka-error.ts';
import { internalTopicKind } from '../connectors/internal-records.ts';
import { byUsualNames, connectTopicsAmong, usualNameOf } from '../connectors/topic-names.ts';
import type { RecordView } from '../records/record-view.ts';
import { reservedOwnerOf } from './internal-topic.ts';

const CONNECT = 'Kafka Connect';
const APPLICATION = 'a stream application';

export interface StateTopics {
  /** Maps each state topic to its service, such as `Kafka Connect`. */
  readonly owners: ReadonlyMap<string, string>;
  /** The topics that may be compacted, and whose records could not be read. */
  readonly unread: readonly string[];
}

function ownerOfRecord(record: RecordView): string | undefined {
  if (internalTopicKind(record) !== undefined) return CONNECT;
  const key = String(record.key);
  if (key === '__kts_checkpoint') return APPLICATION;
  if (/"keytype":"[A-Z_]+"/.test(key) && /"magic":\d/.test(key)) return 'a schema registry';
  const isPosition = key.includes('/') && /^\{"version":\d+,.*"run":"/s.test(String(record.value));
  return isPosition ? 'the log collector' : undefined;
}

async function ownersByName(cluster: ClusterClient, names: readonly string[]): Promise<Map<string, string>> {
  const all = names.some(usualNameOf) ? await listTopics(cluster) : [];
  const ofConnect = connectTopicsAmong(all.map(({ name }) => name));
  const owners = new Map<string, string>();
  for (const name of names) {
    const usualOwner = ofConnect.has(name) ? CONNECT : name.endsWith('-changelog') ? APPLICATION : undefined;
    const owner = reservedOwnerOf(name) ?? usualOwner;
    if (owner !== undefined) owners.set(name, owner);
  }
  return owners;
}

/** Services whose topics can have any name accept only compacted ones, so no other topic is read. */
async function mayBeCompacted(cluster: ClusterClient, names: readonly string[]): Promise<string[]> {
  if (names.length === 0) return [];
  const configs = await configValues(cluster, 'any', ResourceType.topic, names, ['cleanup.policy']);
  return names.filter((_, at) => {
    const config = configs[at];
    if (config instanceof Map) return config.get('cleanup.policy')?.includes('compact');
    return !(config instanceof KafkaError && config.code === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
  });
}

export async function findStateTopics(cluster: ClusterClient, names: readonly string[]): Promise<StateTopics> {
  const owners = await ownersByName(cluster, names);
  const candidates = await mayBeCompacted(cluster, [...new Set(names).difference(owners)]);
  const outcomes = await mapConcurrently(candidates, async (topic) => {
    const { searchSample } = await import('../warnings/record-sample.ts');
    return searchSample(cluster, topic, (record) => {
      const owner = ownerOfRecord(record);
      if (owner !== undefined) owners.set(topic, owner);
      return owner !== undefined;
    });
  });
  // A worker also needs those of its three topics that are still empty.
  const prefixes = new Set([...owners].map(([name, owner]) => owner === CONNECT && usualNameOf(name)?.prefix));
  for (const name of byUsualNames(candidates).keys())
    if (prefixes.has(usualNameOf(name)?.prefix)) owners.set(name, CONNECT);
  const isUnread = (topic: string, at: number) =>
    !owners.has(topic) && ['denied', 'failed'].includes(outcomes[at] ?? '');
  return { owners, unread: candidates.filter(isUnread) };
}

export const stateText = (topic: string, owner: string): string => `topic ${topic} holds the state of ${owner}`;

/**
 * Throws if one of the topics is a state topic. A topic that cannot be read is judged by its name alone, because the
 * user has selected it, and deleting it needs neither a leader nor the Read permission.
 */
export async function rejectStateTopics(cluster: ClusterClient, names: readonly string[], hint: string): Promise<void> {
  const [first] = (await findStateTopics(cluster, names)).owners;
  if (first === undefined) return;
  throw new KtsError(`${stateText(...first)}, which this change can destroy; nothing was changed`, {
    hint,
    exitCode: EXIT.usage,
  });
}
