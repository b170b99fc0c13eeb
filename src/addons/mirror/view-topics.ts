/** Lists a cluster's topics with their partitions, without mistaking a topic that has an error for a deleted one. */
import { KtsError } from '../../base/kts-error.ts';
import { mapConcurrently } from '../../base/map-concurrently.ts';
import { ZERO_UUID } from '../../base/uuid.ts';
import { askById } from '../../client/admin/topics.ts';
import type { ClusterClient } from '../../client/cluster/cluster-client.ts';
import type { TopicView } from '../../client/cluster/metadata.ts';
import { toKafkaError } from '../../client/error-text.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { reasonOf } from './problems.ts';

/** Throws if a required topic cannot be described. Other topics with an error are left out. */
export async function viewTopics(
  cluster: ClusterClient,
  isRequired: (name: string) => boolean = () => false,
  beforeRetry?: () => void,
): Promise<Map<string, TopicView>> {
  const deadline = cluster.deadline();
  for (let attempt = 0; ; attempt++) {
    const { topics } = await cluster.refresh(null, { operation: 'listTopics' });
    const failed = topics.find(
      ({ name, errorCode }) =>
        errorCode !== ErrorCode.NONE && errorCode !== ErrorCode.UNKNOWN_TOPIC_OR_PARTITION && isRequired(name ?? ''),
    );
    if (failed === undefined) {
      const listed = topics.filter(({ errorCode }) => errorCode === ErrorCode.NONE);
      return new Map(
        listed.flatMap(({ name }) => cluster.metadata.topic(name ?? '') ?? []).map((view) => [view.name, view]),
      );
    }
    const cause = toKafkaError(failed.errorCode);
    if (!cause.retriable || deadline.passed) {
      const hint = 'try again, or leave the topic out with --exclude-topic';
      throw new KtsError(`cannot describe topic ${failed.name}: ${reasonOf(cause)}`, { hint, cause });
    }
    await cluster.pause(attempt, deadline);
    beforeRetry?.();
  }
}

/**
 * Returns those of the unlisted topics that still exist, which the client was not allowed to describe. The denial may have
 * ended since the listing. A request by name is also denied for a topic that was deleted together with its ACL, but the
 * broker then reports the topic's id as unknown.
 */
export async function findHidden<Topic extends { readonly name: string; readonly id: string | undefined }>(
  cluster: ClusterClient,
  unlisted: readonly Topic[],
): Promise<Topic[]> {
  if (unlisted.length === 0) return [];
  const { topics } = await cluster.refresh(unlisted.map(({ name }) => name));
  const byName = new Map(topics.map((topic) => [topic.name, topic]));
  const exists = await mapConcurrently(unlisted, async ({ name, id = ZERO_UUID }) => {
    const found = byName.get(name);
    if (found === undefined || found.errorCode === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) return false;
    if (found.errorCode !== ErrorCode.TOPIC_AUTHORIZATION_FAILED) return found.topicId === id;
    const response = id === ZERO_UUID ? undefined : await askById(cluster, id).catch(() => undefined);
    return response?.topics[0]?.errorCode !== ErrorCode.UNKNOWN_TOPIC_ID;
  });
  return unlisted.filter((_, at) => exists[at]);
}
