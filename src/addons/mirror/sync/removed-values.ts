/**
 * Saves the values that the repair of a compacted topic is about to delete. To a client, a source that has lost a segment
 * looks exactly like one whose tombstones have expired, so the target may have the only copy of those values.
 */
import { fitNewTopic } from '../../../admin/target-topics/fit.ts';
import { createIfMissing } from '../../../admin/topics/create-if-missing.ts';
import { KtsError } from '../../../base/kts-error.ts';
import { describeAcls } from '../../../client/admin/acls.ts';
import type { ClusterClient } from '../../../client/cluster/cluster-client.ts';
import { Producer } from '../../../client/producer/producer.ts';
import { CODEC } from '../../../protocol/compression/compression.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import { hasErrorCode } from '../../../protocol/kafka-error.ts';
import { readRange } from '../read-range.ts';
import type { MirrorOptions } from '../settings.ts';
import type { MirroredPartition } from '../state/mirrored-partition.ts';
import { viewTopics } from '../view-topics.ts';

/** A record may fit into its topic only if it is compressed, so only the broker limits the size. */
const PRODUCER = { allowAutoCreate: false, compression: CODEC.gzip, maxRequestBytes: 32 << 20 };
const RETENTION_MS = 30 * 86_400_000;
const CONFIGS = {
  'cleanup.policy': 'delete',
  'retention.ms': String(RETENTION_MS),
  'retention.bytes': '-1',
};

/** With an authorizer, a new topic could be readable by principals that are denied the original. */
function hasAuthorizer(cluster: ClusterClient): Promise<boolean> {
  return describeAcls(cluster).then(
    () => true,
    (error: unknown) => !hasErrorCode(error, ErrorCode.SECURITY_DISABLED),
  );
}

/** `keys` has the source offset of each key's value. The copies get the current time, from which retention counts. */
export async function saveValues(
  { target }: MirrorOptions,
  stored: MirroredPartition,
  keys: ReadonlyMap<string, number>,
  maxBatchBytes: number,
  onProgress: () => void,
): Promise<void> {
  const { removedTopic: name, partition } = stored;
  const views = await viewTopics(target);
  const originals = views.get(stored.target.topic)?.partitions ?? [];
  const partitions = views.get(name)?.partitions.length ?? originals.length;
  if (!views.has(name)) {
    if (await hasAuthorizer(target))
      throw new KtsError(
        `the values must be saved first; in the target, create the topic ${name} and restrict it like ${stored.target.topic}`,
      );
    const topic = { name, partitions, replicationFactor: originals[0]?.replicas.length };
    const inherited = Number.isFinite(maxBatchBytes) ? { 'max.message.bytes': String(maxBatchBytes) } : undefined;
    const { configs } = await fitNewTopic(target, topic, { configs: {}, inherited, required: CONFIGS });
    await createIfMissing(target, { ...topic, configs });
  }
  await using producer = new Producer(target, PRODUCER);
  const toSource = stored.map.walk('target');
  for await (const records of readRange(target, stored.target, 0, stored.targetEnd)) {
    onProgress();
    const copies = records
      .filter(({ key, offset }) => key !== null && (keys.get(key.toString('latin1')) ?? -1) === toSource(offset))
      .map(({ key, value, headers }) => ({ key, value, headers, partition: partition % partitions }));
    if (copies.length > 0) await producer.sendAll(name, copies);
  }
}
