/**
 * Writes the records of a restore with an idempotent producer and without transactions, so that the logs have no markers
 * and no aborted records. The first failure stops all writes, which leaves each partition with a prefix of its records.
 */
import { BatchForwarder } from '../../admin/records/copy/batch-forwarder.ts';
import { BATCH_BYTES } from '../../admin/records/copy/plan.ts';
import { KtsError } from '../../base/kts-error.ts';
import type { ClusterClient } from '../../client/cluster/cluster-client.ts';
import { partitionKey } from '../../client/offsets.ts';
import { Producer } from '../../client/producer/producer.ts';
import type { BulkResult } from '../../client/producer/record.ts';
import type { TimerHandle } from '../../runtime/runtime.ts';
import { isDenied, reasonOf } from '../mirror/problems.ts';
import type { Run } from './run.ts';

const SETTINGS = { bufferBytes: 16 << 20, batchBytes: BATCH_BYTES, lingerMs: 0, allowAutoCreate: false };
/** How long a stop waits for the batches in flight. */
const STOP_MS = 3_000;

export interface RestoreWriter {
  /** `present` holds the end offset of each partition. The caller flushes the forwarder. */
  open(topic: string, present: readonly number[], maxMergedBytes: number): Promise<BatchForwarder>;
  /** Must be called before each batch. */
  throwIfFailed(): void;
}

/** Resolves once the cluster has acknowledged all that `write` has forwarded. */
export async function withRestoreWriter(
  cluster: ClusterClient,
  run: Run,
  write: (writer: RestoreWriter) => Promise<void>,
): Promise<void> {
  const producer = new Producer(cluster, SETTINGS);
  let failure: KtsError | undefined;
  const throwIfFailed = (): void => {
    if (failure !== undefined) throw failure;
  };

  const open: RestoreWriter['open'] = async (topic, present, maxMergedBytes) => {
    const ends = [...present];
    const onResult = ({ partition, baseOffset, count, error }: BulkResult): void => {
      if (error === null && baseOffset + count <= (ends[partition] as number)) return void run.addRecords(count);
      if (failure !== undefined) return;
      const key = partitionKey(topic, partition);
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
    const forwarder = new BatchForwarder(await producer.bulk(topic, onResult), { onForwarded });
    forwarder.maxMergedBytes = maxMergedBytes;
    return forwarder;
  };

  let timer: TimerHandle | undefined;
  const onStop = (): void => {
    timer = cluster.runtime.timers.after(STOP_MS, () => {
      failure ??= new KtsError('stopped while the cluster did not acknowledge the records');
      producer.abort(failure);
    });
  };
  run.signal?.addEventListener('abort', onStop);
  try {
    await write({ open, throwIfFailed });
    await producer.flush();
    throwIfFailed();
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
