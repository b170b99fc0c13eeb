/** Recognizes a recreated topic in a source without topic ids, by comparing some of its records with their copies. */
import { boundOf, firstRecord } from './read-range.ts';
import { differenceOf } from './record-difference.ts';
import type { MirrorOptions } from './settings.ts';
import type { MirroredPartition } from './state/mirrored-partition.ts';

type Clusters = Pick<MirrorOptions, 'source' | 'target'>;

/** Compares the first record at or after `from`. Returns undefined if one side has no record to compare. */
async function differsFrom({ source, target }: Clusters, stored: MirroredPartition, from: number) {
  const { map } = stored;
  const record = await firstRecord(source, stored, Math.max(from, map.sourceStart), map.sourceEnd);
  if (record === undefined || record.offset < map.sourceStart) return undefined;
  const [run] = map.runs(record.offset);
  // A mirror in the opposite direction may have added tombstones.
  if (run === undefined || run.source > record.offset) return record.value === null ? undefined : true;
  const offset = map.translate(record.offset);
  const copy = await firstRecord(target, stored.target, offset, offset + 1);
  if (copy?.offset !== offset) return undefined;
  const timestamp = copy.timestampType === 'LogAppendTime' ? record.timestamp : copy.timestamp;
  return differenceOf(record, { key: copy.key, value: copy.value, headers: copy.headers, timestamp }) !== undefined;
}

/** The last copied record may already be from the new topic, so the record of the previous check comes first. */
export async function isRecreated(clusters: Clusters, partitions: readonly MirroredPartition[]): Promise<boolean> {
  for (const stored of partitions) {
    const { next, checked = 0 } = stored;
    if (next === 0 || stored.stop?.reason === 'truncated') continue;
    // A topic that has an error is listed without partitions.
    const count = clusters.source.metadata.topic(stored.topic)?.partitions.length || Number.POSITIVE_INFINITY;
    if (stored.partition >= count || (await boundOf(clusters.source, stored, 'end')) < next) return true;
    const last = stored.map.sourceEnd - 1;
    const differs = await differsFrom(clusters, stored, checked);
    if (differs || (last > checked && (await differsFrom(clusters, stored, last)))) return true;
    if (differs === false) return false;
  }
  // A running mirror first sees the new topic as a truncation, which would not stop the partitions that were empty.
  return partitions.some(({ stop }) => stop?.reason === 'truncated');
}
