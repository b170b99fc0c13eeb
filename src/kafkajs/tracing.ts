/** Traces sends and handlers with the client's tracing, unless a tracer's kafkajs instrumentation does. */
import type { Header } from '../client/producer/record.ts';
import type { ConsumerTracing, ReceivedRecord } from '../client/tracing/consumer-tracing.ts';
import type { Context } from '../client/tracing/open-telemetry.ts';
import type { Tracing } from '../client/tracing/tracing.ts';
import type { EachBatchHandler, EachMessageHandler, KafkaMessage } from './types/consumer.ts';
import type { IHeaders, Message, RecordMetadata, TopicMessages } from './types/producer.ts';

type Send = (sets: readonly TopicMessages[]) => Promise<RecordMetadata[]>;

function listOf(headers: IHeaders | undefined): Header[] {
  return Object.entries(headers ?? {}).map(([key, value]) => ({
    key,
    value: (Array.isArray(value) ? value.at(-1) : value) ?? null,
  }));
}

function withHeaders(message: Message, added: readonly Header[]): Message {
  // The fields are named, because a class may define them as getters.
  const { key, value, partition, timestamp } = message;
  const headers = { ...message.headers, ...Object.fromEntries(added.map((header) => [header.key, header.value])) };
  return { ...message, key, value, partition, timestamp, headers } as Message;
}

/** Calls `send` with copies of the messages that carry the trace context. Each topic gets one span. */
export async function tracedSend(
  tracing: Tracing,
  sets: readonly TopicMessages[],
  send: Send,
  parent?: Context,
): Promise<RecordMetadata[]> {
  const filled = sets.filter(({ messages }) => messages.length > 0);
  const traced = [...Map.groupBy(filled, ({ topic }) => topic)].map(([topic, list]) => {
    const messages = list.flatMap((set) => set.messages);
    const records = messages.map(({ key, value, headers }) => ({ key, value, headers: listOf(headers) }));
    const { added, end } = tracing.producer.send(topic, records, parent);
    return { topic, messages: messages.map((message, index) => withHeaders(message, added[index]!)), end };
  });
  try {
    const results = await send(traced);
    for (const { topic, end } of traced) {
      const [first, second] = results.filter(({ topicName }) => topicName === topic);
      const place = first && !second && { partition: first.partition, offset: Number(first.baseOffset) };
      end({ ...place, failedRecords: 0 });
    }
    return results;
  } catch (error) {
    for (const { messages, end } of traced) end({ error: error as Error, failedRecords: messages.length });
    throw error;
  }
}

function received({ topic, partition }: { topic: string; partition: number }, message: KafkaMessage): ReceivedRecord {
  const { key, value, offset, headers } = message;
  return { topic, partition, key, value, offset: Number(offset), headers: listOf(headers) };
}

export function tracedEachMessage(
  tracing: ConsumerTracing | undefined,
  handler: EachMessageHandler,
): EachMessageHandler {
  if (tracing === undefined) return handler;
  return (payload) => tracing.handle(received(payload, payload.message), () => handler(payload));
}

export function tracedEachBatch(tracing: ConsumerTracing | undefined, handler: EachBatchHandler): EachBatchHandler {
  if (tracing === undefined) return handler;
  return (payload) => {
    const records = payload.batch.messages.map((message) => received(payload.batch, message));
    return tracing.handleBatch(records, () => handler(payload));
  };
}
