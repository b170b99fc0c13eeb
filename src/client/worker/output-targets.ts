/**
 * Checks that the topics and partitions of a worker's output exist. To a producer, a missing one is a temporary error, which
 * the worker would retry for ever.
 */
import { KtsError } from '../../base/kts-error.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { pollTopics } from '../cluster/wait-for-topics.ts';
import { toKafkaError } from '../error-text.ts';
import type { Producer } from '../producer/producer.ts';
import type { ProducerRecord } from '../producer/record.ts';

/** How long a topic that was just created may remain unknown to a broker. */
const NEW_TOPIC_MS = 5_000;

/** Sends a request only for a target that is not known yet. Rejects with a retriable error if no broker responds. */
export async function checkTargets({ cluster, settings }: Producer, records: readonly ProducerRecord[]): Promise<void> {
  for (const { topic, partition = 0 } of records) {
    const isMissing = (): boolean => cluster.metadata.partition(topic, partition) === undefined;
    if (!isMissing()) continue;
    const options = { timeoutMs: Math.min(NEW_TOPIC_MS, settings.maxBlockMs), create: settings.allowAutoCreate };
    if (await pollTopics(cluster, [topic], isMissing, options)) continue;
    const code = cluster.metadata.topic(topic)?.errorCode ?? ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
    if (code === ErrorCode.NONE) throw new KtsError(`topic ${topic} has no partition ${partition}`);
    if (code === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) throw new KtsError(`topic ${topic} does not exist; create it`);
    throw toKafkaError(code, `Topic ${topic}: ${toKafkaError(code).message}`, { topic });
  }
}
