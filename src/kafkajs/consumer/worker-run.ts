/** Adapts a run with the `worker` option to the client's worker, which then schedules, retries and commits. */
import { asError } from '../../base/as-error.ts';
import type { ConsumerRecord } from '../../client/consumer/record.ts';
import type { ConsumerSettings } from '../../client/consumer/settings.ts';
import { processingConfigOf } from '../../client/options/worker-options.ts';
import type { Handler, HandlerContext } from '../../client/worker/settings.ts';
import type { Worker } from '../../client/worker/worker.ts';
import { ensure } from '../convert-error.ts';
import { KafkaJSNonRetriableError } from '../errors.ts';
import { checkMessages, recordOf } from '../producer/records.ts';
import type { ConsumerRunConfig, KafkaMessage, WorkerMessagePayload, WorkerRunConfig } from '../types/consumer.ts';
import { headersOf } from './batch.ts';
import type { PartitionClient } from './partitions.ts';

/** The options of `run` that have no meaning for a worker, and what to use instead. */
const REPLACED = {
  eachBatch: 'eachMessage',
  partitionsConsumedConcurrently: 'worker.concurrency',
  autoCommitInterval: 'worker.commitIntervalMs',
  autoCommitThreshold: 'worker.commitIntervalMs',
} as const;

type SetPaused = (topic: string, partitions: number[], isPaused: boolean) => void;
export type WorkerPlan = ReturnType<typeof processingConfigOf> & { readonly handler: Handler<unknown, unknown> };

/** Returns undefined if the run does not have the option. Throws if it is invalid. */
export function planWorker(
  config: ConsumerRunConfig,
  settings: Partial<ConsumerSettings>,
  setPaused: SetPaused,
): WorkerPlan | undefined {
  const { worker, eachMessage } = config as Partial<WorkerRunConfig>;
  if (worker == null) return undefined;
  for (const [name, instead] of Object.entries(REPLACED)) {
    ensure(config[name as keyof typeof REPLACED] == null, `${name} cannot be combined with worker; use ${instead}`);
  }
  ensure(config.autoCommit !== false, 'autoCommit: false cannot be combined with worker, which commits by itself');
  ensure(typeof eachMessage === 'function', 'A run with worker needs eachMessage');
  const handler: Handler = (record, context) => eachMessage(payloadOf(record, context, setPaused));
  try {
    const plan = processingConfigOf(worker, settings);
    const { isRetriable = (error: Error & { retriable?: boolean }) => error.retriable !== false } = plan.settings;
    return { ...plan, settings: { ...plan.settings, isRetriable }, handler: handler as WorkerPlan['handler'] };
  } catch (error) {
    throw new KafkaJSNonRetriableError(asError(error));
  }
}

const heartbeat = async (): Promise<void> => {};

/** All fields are the object's own, because frameworks and tracers copy the payload. */
function payloadOf(record: ConsumerRecord, context: HandlerContext, setPaused: SetPaused): WorkerMessagePayload {
  const { topic, partition, key, value } = record;
  const [offset, timestamp, headers] = [String(record.offset), String(record.timestamp), headersOf(record.headers)];
  return {
    topic,
    partition,
    message: { key, value, offset, timestamp, headers, attributes: 0 } as KafkaMessage,
    attempt: context.attempt,
    retryTopic: context.retryTopic,
    heartbeat,
    get signal() {
      return context.signal;
    },
    pause: () => {
      setPaused(topic, [partition], true);
      return () => setPaused(topic, [partition], false);
    },
    send: (output) => {
      checkMessages([output]);
      for (const one of output.messages) {
        context.send({ ...recordOf(one, one.partition ?? undefined), topic: output.topic });
      }
    },
  };
}

export function partitionClientOf(worker: Worker): PartitionClient {
  const { consumer } = worker;
  return {
    settings: consumer.settings,
    pause: (partitions) => worker.pause(partitions),
    resume: (partitions) => worker.resume(partitions),
    close: (options) => worker.close(options),
    seek: (topic, partition, offset) => {
      consumer.seek(topic, partition, offset);
      worker.restart({ topic, partition });
    },
    seekToBeginning: (partitions = []) => {
      consumer.seekToBeginning(partitions);
      for (const partition of partitions) worker.restart(partition);
    },
    commit: () =>
      Promise.reject(new KafkaJSNonRetriableError('A run with worker commits by itself; remove commitOffsets')),
  };
}
