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
 * Returns those of the unlisted topics that the client may no longer describe. A request by name is also denied for a
 * topic that was deleted together with its ACL, but the broker then reports the topic's id as unknown.
 */
export async function findHidden<Topic extends { readonly name: string; readonly id: string | undefined }>(
  cluster: ClusterClient,
  unlisted: readonly Topic[],
): Promise<Topic[]> {
  if (unlisted.length === 0) return [];
  const { topics } = await cluster.refresh(unlisted.map(({ name }) => name));
  const codes = new Map(topics.map(({ name, errorCode }) => [name, errorCode]));
  const denied = unlisted.filter(({ name }) => codes.get(name) === ErrorCode.TOPIC_AUTHORIZATION_FAILED);
  const deleted = await mapConcurrently(denied, async ({ id = ZERO_UUID }) => {
    const response = id === ZERO_UUID ? undefined : await askById(cluster, id).catch(() => undefined);
    return response?.topics[0]?.errorCode === ErrorCode.UNKNOWN_TOPIC_ID;
  });
  return denied.filter((_, at) => !deleted[at]);
}
