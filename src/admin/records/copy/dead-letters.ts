/** Reads the original topic of a dead letter from its headers. */
import type { RecordView } from '../record-view.ts';

const ORIGINAL_TOPIC_HEADERS: ReadonlySet<string> = new Set([
  // Spring Kafka: DeadLetterPublishingRecoverer, and retry topics
  'kafka_dlt-original-topic',
  'kafka_original-topic',
  // Spring Cloud Stream
  'x-original-topic',
  // Kafka Streams (KIP-1034)
  '__streams.errors.topic',
  // Kafka Connect, with errors.deadletterqueue.context.headers.enable
  '__connect.errors.topic',
  // Share groups (KIP-1191)
  '__dlq.errors.topic',
]);

/**
 * Returns the distinct values of the headers that name the original topic. A record that has failed in several topics
 * names each of them, and nothing says to which one it belongs.
 */
export function originalTopicsOf({ headers }: Pick<RecordView, 'headers'>): string[] {
  const named = headers.filter(({ key, value }) => ORIGINAL_TOPIC_HEADERS.has(key) && value?.length);
  return [...new Set(named.map(({ value }) => String(value)))];
}
