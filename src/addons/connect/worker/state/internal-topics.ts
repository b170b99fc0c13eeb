/** Creates a worker's internal topic, or checks that an existing topic cannot lose or reorder its records. */
import { prepareStateTopic, type StateTopic } from '../../../../admin/state-topic/prepare.ts';
import { KtsError } from '../../../../base/kts-error.ts';
import type { ClusterClient } from '../../../../client/cluster/cluster-client.ts';
import { isRetriable } from '../../../../client/unreachable-error.ts';
import { ErrorCode } from '../../../../protocol/error-codes.ts';
import { KafkaError } from '../../../../protocol/kafka-error.ts';

export interface InternalTopic extends StateTopic {
  readonly kind: 'config' | 'offset' | 'status';
}

/** Resolves when a broker has registered. A broker that is starting responds before that. */
export async function waitForBroker(cluster: ClusterClient): Promise<void> {
  const deadline = cluster.deadline();
  for (let attempt = 0; (await cluster.refresh([], { deadline })).brokers.length === 0 && !deadline.passed; attempt++) {
    await cluster.pause(attempt, deadline);
  }
}

/** Returns the number of partitions. */
export function prepareInternalTopic(cluster: ClusterClient, { kind, ...topic }: InternalTopic): Promise<number> {
  const orderedTopicSetting = kind === 'config' ? 'config.storage.topic' : undefined;
  return prepareStateTopic(cluster, { ...topic, content: "the connectors' state", orderedTopicSetting }).catch(
    (cause) => {
      if (!(cause instanceof KafkaError) || isRetriable(cause)) throw cause;
      const hint =
        cause.code === ErrorCode.INVALID_REPLICATION_FACTOR
          ? `lower ${kind}.storage.replication.factor`
          : `set ${kind}.storage.topic to a topic with cleanup.policy=compact that the worker may read and write`;
      throw new KtsError(cause.message, { hint, cause });
    },
  );
}
