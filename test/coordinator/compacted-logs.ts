/** The logs that a coordinator may find after compaction. */
import type { Seeded } from '../../src/base/seeded.ts';
import type { RecordBytes } from '../../src/coordinator/coordinator-shard.ts';
import { buildRecordBatch } from '../../src/coordinator/record-batches.ts';
import { MemoryLogs, SimulatedTime } from './group/harness.ts';

export function logsOf(records: readonly RecordBytes[], partition = 0): MemoryLogs {
  const logs = new MemoryLogs();
  const options = { baseSequence: 0, compression: 0, partitionLeaderEpoch: 0 };
  if (records.length > 0) logs.append(partition, buildRecordBatch(records, new SimulatedTime().now, options), 0);
  return logs;
}

/**
 * Removes overwritten records from a random range, as a load sees the log when the cleaner overtakes it. Any tombstone
 * is also lost with the given probability.
 */
export function compacted(records: readonly RecordBytes[], random: Seeded, tombstoneLoss = 0): RecordBytes[] {
  const from = random.chance(0.3) ? 0 : random.int(records.length);
  const to = random.chance(0.5) ? records.length : from + random.int(records.length - from);
  const lastIndexes = new Map(records.slice(0, to).map(({ key }, index) => [key.toString('latin1'), index]));
  return records.filter(({ key, value }, index) => {
    if (value === null && random.chance(tombstoneLoss)) return false;
    return index < from || index >= to || lastIndexes.get(key.toString('latin1')) === index;
  });
}
