/** Traces sends and handlers with the client's tracing, unless a tracer's kafkajs instrumentation does. */
import type { Header } from '../../client/producer/record.ts';
import type { ConsumerTracing, ReceivedRecord } from '../../client/tracing/consumer-tracing.ts';
import type { Context } from '../../client/tracing/open-telemetry.ts';
import type { Tracing } from '../../client/tracing/tracing.ts';
import type { EachBatchHandler, EachMessageHandler, KafkaMessage } from './types/consumer.ts';
import type { IHeaders, RecordMetadata, TopicMessages } from './types/producer.ts';

export const TRACE = Symbol('trace');

export interface SendTrace {
  /** The headers to add to each message's record. The partitioner still gets the program's own message. */
  readonly added: readonly (readonly Header[])[];
  /** The number of acknowledged records. */
  stored: number;
}

export type TracedMessages = TopicMessages & { readonly [TRACE]?: SendTrace | undefined };

type Send = (sets: readonly TracedMessages[]) => Promise<RecordMetadata[]>;

function listOf(headers: IHeaders | undefined): Header[] {
  return Object.entries(headers ?? {}).map(([key, value]) => ({
    key,
    value: (Array.isArray(value) ? value.at(-1) : value) ?? null,
  }));
}

/** Calls `send` with the trace headers of the messages. Each topic gets one span. */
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
    return { topic, messages, end, [TRACE]: { added, stored: 0 } };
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
    for (const { messages, end, [TRACE]: trace } of traced) {
      const failedRecords = messages.length - trace.stored;
      end({ error: failedRecords > 0 ? (error as Error) : undefined, failedRecords });
    }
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
