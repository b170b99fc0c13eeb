/** Reads the records of a restore from a chain of backups. A restore reads them twice: to check them, and to write them. */
import { partitionKey } from '../../../client/offsets.ts';
import type { Run } from '../run.ts';
import type { BackupStore } from '../store/backup-store.ts';
import type { PartitionSource } from './restore-point.ts';

/** Batches of a partition, of which the records from `start` up to `end` count. */
export interface Chunk<Partition> {
  readonly partition: Partition;
  readonly batches: Buffer;
  readonly start: number;
  readonly end: number;
}

/**
 * Yields the chunks of each partition in offset order, and each offset once. `partitions` is keyed by the source's
 * `partitionKey`. Only the blocks that are needed are read.
 */
export async function* readChunks<Partition extends { readonly range: PartitionSource }>(
  store: BackupStore,
  partitions: ReadonlyMap<string, Partition>,
  run: Run,
): AsyncGenerator<Chunk<Partition>> {
  const ranges = [...partitions.values()].map(({ range }) => range).filter(({ start, end }) => start < end);
  const first = ranges.reduce((least, { firstBackup }) => Math.min(least, firstBackup), Number.POSITIVE_INFINITY);
  const last = ranges.reduce((most, { lastBackup }) => Math.max(most, lastBackup), 0);
  const positions = new Map<Partition, number>();
  for (const link of await store.chain(first, last)) {
    for await (const block of store.blocks(link)) {
      run.throwIfStopped();
      const partition = partitions.get(partitionKey(block.topic, block.partition));
      if (partition === undefined) continue;
      const { range } = partition;
      const [start, end] = [
        Math.max(block.from, positions.get(partition) ?? range.start),
        Math.min(block.to, range.end),
      ];
      if (link.id < range.firstBackup || link.id > range.lastBackup || start >= end) continue;
      positions.set(partition, end);
      yield { partition, batches: await block.batches(), start, end };
    }
  }
}
