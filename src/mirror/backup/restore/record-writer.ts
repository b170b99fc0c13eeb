/**
 * Writes the records of a restore with an idempotent producer and without transactions, so that the logs have no markers
 * and no aborted records. The first failure stops all writes, which leaves each partition with a prefix of its records.
 */
import { BatchForwarder } from '../../../admin/records/copy/batch-forwarder.ts';
import { BATCH_BYTES } from '../../../admin/records/copy/plan.ts';
import { KtsError } from '../../../base/kts-error.ts';
import type { ClusterClient } from '../../../client/cluster/cluster-client.ts';
import { partitionKey } from '../../../client/offsets.ts';
import { Producer } from '../../../client/producer/producer.ts';
import type { BulkResult } from '../../../client/producer/record.ts';
import { batchSizeAt, nextOffsetAt } from '../../../protocol/batch/batch.ts';
import type { TimerHandle } from '../../../runtime/runtime.ts';
import { isDenied, reasonOf } from '../../problems.ts';
import { findBounds, offsetIn } from '../../read-range.ts';
import { type ChunkSource, readChunks } from './chunks.ts';
import { type ScannedPartition, type ScannedTopic, sourceKey } from './scan.ts';

const SETTINGS = { bufferBytes: 16 << 20, batchBytes: BATCH_BYTES, lingerMs: 0, allowAutoCreate: false };
/** How long a stop waits for the batches in flight. */
const STOP_MS = 3_000;

export const isUnfinished = ({ present, scan }: ScannedPartition): boolean => present < scan.records;

function remainderOf(one: ScannedPartition): ScannedPartition {
  const { range, scan } = one;
  const start = scan.lastPresent === undefined ? range.start : scan.lastPresent.offset + 1;
  return { ...one, range: { ...range, start, end: Math.min(range.end, scan.cut) } };
}

export async function writeRecords(
  cluster: ClusterClient,
  source: ChunkSource,
  topics: readonly ScannedTopic[],
): Promise<void> {
  const { run } = source;
  const producer = new Producer(cluster, SETTINGS);
  let failure: KtsError | undefined;

  async function openForwarder(topic: ScannedTopic): Promise<BatchForwarder> {
    const ends = topic.partitions.map(({ present }) => present);
    const onResult = ({ partition, baseOffset, count, error }: BulkResult): void => {
      if (error === null && baseOffset + count <= (ends[partition] as number)) return void run.addRecords(count);
      if (failure !== undefined) return;
      const key = partitionKey(topic.name, partition);
      failure =
        error === null
          ? new KtsError(`another producer has written to ${key}; stop it, and delete the topic`)
          : new KtsError(`cannot write ${key}: ${isDenied(error) ? 'allow Write on the topic' : reasonOf(error)}`, {
              cause: error,
            });
      producer.abort(failure);
    };
    const onForwarded = (partition: number, _: number, count: number): void => {
      (ends[partition] as number) += count;
    };
    const forwarder = new BatchForwarder(await producer.bulk(topic.name, onResult), { onForwarded });
    forwarder.maxMergedBytes = topic.neededBytes;
    return forwarder;
  }

  const unfinished = topics.flatMap(({ partitions }) => partitions.filter(isUnfinished));
  const remainders = new Map(unfinished.map((one) => [sourceKey(one), remainderOf(one)]));
  const forwarders = new Map<ScannedTopic, BatchForwarder>();
  let timer: TimerHandle | undefined;
  const onStop = (): void => {
    timer = cluster.runtime.timers.after(STOP_MS, () => {
      failure ??= new KtsError('stopped while the cluster did not acknowledge the records');
      producer.abort(failure);
    });
  };
  run.signal?.addEventListener('abort', onStop);
  try {
    for await (const { partition: one, batches, start, end } of readChunks(source, remainders)) {
      const forwarder = forwarders.get(one.topic) ?? (await openForwarder(one.topic));
      forwarders.set(one.topic, forwarder);
      const range = { partition: one.partition, start, end };
      for (let at = 0; at < batches.length && failure === undefined; at += batchSizeAt(batches, at))
        if (nextOffsetAt(batches, at) > start) await forwarder.forward(batches, at, range);
      if (failure !== undefined) throw failure;
      forwarder.flush();
    }
    await producer.flush();
    if (failure !== undefined) throw failure;
  } catch (error) {
    // Batches in flight must have arrived before another attempt reads the end offsets.
    const first = failure ?? error;
    if (failure === undefined) await producer.flush().catch(() => {});
    throw first;
  } finally {
    run.signal?.removeEventListener('abort', onStop);
    timer?.cancel();
    producer.abort(new KtsError('the restore has ended'));
  }
}

/**
 * Throws if a log has lost records that it had acknowledged, for example in an unclean leader election. The producer
 * continues after such a loss, and the groups' offsets would then skip records.
 */
export async function checkEndOffsets(cluster: ClusterClient, topics: readonly ScannedTopic[]): Promise<void> {
  const places = topics.flatMap(({ name, partitions }) =>
    partitions.map(({ partition, scan }) => ({ topic: name, partition, expected: scan.records })),
  );
  const ends = await findBounds(cluster, places, 'end');
  const short = places.find((place) => offsetIn(ends, place) < place.expected);
  if (short === undefined) return;
  const end = `ends at offset ${offsetIn(ends, short)} instead of ${short.expected}`;
  throw new KtsError(`${partitionKey(short.topic, short.partition)} has lost records, and ${end}`);
}
