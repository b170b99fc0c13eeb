/** Writes a consumer's records to a stream. A record is consumed when its write and all earlier ones have completed. */
import { KtsError } from '../../base/kts-error.ts';
import { StreamWriter } from '../../runtime/modules/stream-writer.ts';
import type { DeliveredRecords } from './delivered-records.ts';
import { type LoopContext, LoopSteps } from './loop-steps.ts';
import type { ConsumerRecord } from './record.ts';
import { consumptionOf, StreamedRecords } from './streamed-records.ts';
import type { TopicPartitionState } from './topic-partition-state.ts';

export async function pipeRecords<K, V>(
  context: LoopContext<K, V>,
  delivered: DeliveredRecords,
  destination: NodeJS.WritableStream,
  convert: (record: ConsumerRecord<K, V>) => unknown = (record) => record,
): Promise<void> {
  checkDestination(destination);
  const steps = new LoopSteps({ ...context, delivered: new StreamedRecords(delivered, context.putBack) });
  const writer = new StreamWriter(destination);
  const hasFailed = (): boolean => writer.hasEnded;
  const latest = new WeakMap<TopicPartitionState, ConsumerRecord<K, V>>();
  // A close without a timeout waits as long as it may, because the stream can have many writes to complete.
  delivered.longestMs = Number.POSITIVE_INFINITY;
  delivered.retain();
  try {
    while (!writer.hasEnded) {
      const record = steps.take() ?? (await steps.wait(hasFailed));
      if (record === undefined) break;
      const state = context.reader.state as TopicPartitionState;
      const consume = consumptionOf(state);
      latest.set(state, record);
      // After the partition's latest record, the position may have passed transaction markers.
      const written = (): void => (latest.get(state) === record && !writer.hasEnded ? consumptionOf(state) : consume)();
      if (!writer.write(convert(record), written)) await writer.drained();
    }
  } finally {
    await writer.end().finally(() => {
      steps.leave();
      delivered.release();
    });
  }
}

function checkDestination(destination: NodeJS.WritableStream): void {
  if (typeof destination?.write !== 'function') throw new TypeError('pipeTo expects a writable stream of node:stream');
  if (!('_transform' in destination || ('readableObjectMode' in destination && destination.readableObjectMode))) return;
  throw new KtsError(
    'pipeTo needs the last stream of a pipeline, because a transform completes a write by buffering it',
    {
      hint: 'pass a function that converts each record as the second argument',
    },
  );
}
