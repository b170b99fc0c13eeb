/** Names what a backup leaves out: by default, or although the previous backup had it. */
import { causeOfError } from '../../../admin/completeness/gap.ts';
import { MARKS_TOPIC } from '../../../admin/records/dead-letters/marks-topic.ts';
import { isInternalTopic } from '../../../admin/topics/internal-topic.ts';
import { describeAcls } from '../../../client/admin/acls.ts';
import type { ClusterClient } from '../../../client/cluster/cluster-client.ts';
import type { TopicView } from '../../../client/cluster/metadata.ts';
import { findBounds, readRange } from '../../mirror/read-range.ts';
import { MARKS_LEFT_OUT, SCHEMAS_TOPIC, topicSelector } from '../../mirror/settings.ts';
import { findHidden } from '../../mirror/view-topics.ts';
import type { Run } from '../run.ts';
import type { Manifest, Omission } from '../store/manifest.ts';

type Views = ReadonlyMap<string, TopicView>;

/**
 * Returns the topics that the client may no longer describe. Each backup passes them on to the next, until they are
 * deleted, the permission returns or the user excludes them.
 */
export async function checkTopics(
  cluster: ClusterClient,
  run: Run,
  all: Views,
  previous?: Manifest,
): Promise<Omission[]> {
  const isSelected = topicSelector(run.selection);
  const skipped = [...all.values()].filter((view) => !isInternalTopic(view) && view.name !== SCHEMAS_TOPIC);
  run.warnOfSkipped(
    skipped.map(({ name }) => name),
    'topic',
  );
  if (all.has(MARKS_TOPIC)) run.warn(MARKS_LEFT_OUT);
  if (previous === undefined) return [];
  const known = [
    ...previous.topics,
    ...previous.omissions.flatMap(({ kind, topic: name = '', topicId: id }) => (kind === 'hidden' ? { name, id } : [])),
  ];
  const absent = known.filter(({ name }) => !all.has(name) && isSelected(name));
  const hidden = await findHidden(cluster, absent);
  const changes = Object.groupBy(previous.topics, ({ name, id }) => {
    if (!all.has(name)) return hidden.some((one) => one.name === name) ? 'hidden' : 'deleted';
    return !isSelected(name) ? 'deselected' : all.get(name)?.id === id ? 'same' : 'recreated';
  });
  const texts = {
    deleted: (names: string) => `the cluster no longer lists ${names}`,
    deselected: (names: string) => `this backup does not select ${names}`,
    recreated: (names: string) => `the cluster has deleted and recreated ${names}`,
  };
  for (const change of ['deleted', 'deselected', 'recreated'] as const) {
    const topics = changes[change]?.map(({ name }) => name) ?? [];
    run.warnOf(topics, 'topic', (names) => `${texts[change](names)}; backup ${previous.id} has the previous records`);
  }
  return hidden.map(({ name: topic, id: topicId }) => ({
    topic,
    topicId,
    kind: 'hidden',
    text: `topic ${topic} was not read, because the client may no longer describe it; allow Read on it, or add --exclude-topic`,
  }));
}

/** A registry also writes records that are no schemas, for example when it starts. */
async function mayHaveSchemas(cluster: ClusterClient): Promise<boolean> {
  const place = { topic: SCHEMAS_TOPIC, partition: 0 };
  const [end] = (await findBounds(cluster, [place], 'stable')).values();
  if (typeof end !== 'number') return true;
  for await (const records of readRange(cluster, place, 0, end))
    if (records.some(({ key }) => String(key).includes('"SCHEMA"'))) return true;
  return false;
}

export async function warnOfSchemas(cluster: ClusterClient, run: Run, all: Views, previous?: Manifest): Promise<void> {
  const isLeftOut = all.has(SCHEMAS_TOPIC) && !topicSelector(run.selection)(SCHEMAS_TOPIC);
  if (isLeftOut && (await mayHaveSchemas(cluster).catch(causeOfError)))
    run.warn('the cluster has schemas, which are not backed up; add --schema-registry URL');
  else if (previous?.schemas)
    run.warn(`unlike backup ${previous.id}, this one has no schemas; add --schema-registry URL`);
}

export async function warnOfAcls(cluster: ClusterClient, run: Run, previous?: Manifest): Promise<void> {
  const acls = await describeAcls(cluster).catch((error: unknown) => void causeOfError(error));
  if ((acls ?? previous?.acls)?.length) run.warn('the cluster has ACLs, which are not backed up; add --acls');
}
