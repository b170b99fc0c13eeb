/** Prepares a copy: works out where it resumes, and sets up its transactional producer. */
import { describeCluster } from '../../../client/admin/cluster.ts';
import type { ClusterClient } from '../../../client/cluster/cluster-client.ts';
import { listOffsets, OffsetSpec } from '../../../client/offsets.ts';
import { Producer } from '../../../client/producer/producer.ts';
import type { ProducerSettings } from '../../../client/producer/settings.ts';
import { offsetIn, type PlannedRange, type ResolvedRange } from '../range.ts';
import { readTopicConfigs } from '../topic-settings.ts';
import type { CopiedRanges } from './progress.ts';

const BUFFER_BYTES = 1 << 25;
/** A batch of this size fits into a request of 1 MiB, the default limit. */
export const BATCH_BYTES = 1_048_000;
/** The batch size if the target's limit cannot be read. */
const FALLBACK_BATCH_BYTES = 1 << 18;

export interface CopyPlan {
  /** The range of each source partition that counts as copied. The copy starts at the end of that range. */
  readonly copied: CopiedRanges;
  /** The end offset of each source partition, or undefined if the copy follows the source. */
  readonly ends: ReadonlyMap<number, number> | undefined;
  /** The number of requested offsets that an earlier copy has covered. */
  readonly alreadyCopied: number;
  /** The number of requested offsets before the start of the earlier copy. They are not copied. */
  readonly beforeEarlierCopy: number;
  /** The number of offsets between the end of the earlier copy and the requested start. They are not copied. */
  readonly gap: number;
  readonly late: PlannedRange['late'];
}

/** A range over whole logs omits the empty ones, although records that were never copied may have been deleted there. */
export function withEmptyPartitions(range: ResolvedRange): PlannedRange {
  const starts = new Map([...range.readableEnds, ...range.starts].map((position) => [position.partition, position]));
  return { ...range, starts: [...starts.values()] };
}

/** Combines the requested range with the progress of earlier copies. */
export function planCopy({ starts, ends, late }: PlannedRange, earlier: CopiedRanges): CopyPlan {
  const copied = new Map(earlier);
  let alreadyCopied = 0;
  let beforeEarlierCopy = 0;
  let gap = 0;
  for (const { partition, offset } of starts) {
    const { first, next } = earlier.get(partition) ?? { first: offset, next: offset };
    copied.set(partition, { first, next: Math.max(offset, next) });
    beforeEarlierCopy += Math.max(0, first - offset);
    alreadyCopied += Math.max(0, next - Math.max(offset, first));
    gap += Math.max(0, offset - next);
  }
  const endsByPartition = ends && new Map(starts.map((start) => [start.partition, offsetIn(ends, start)]));
  return { copied, ends: endsByPartition, alreadyCopied, beforeEarlierCopy, gap, late };
}

/** Creates a transactional producer with the largest batches that the target topic accepts. */
export async function createCopyProducer(
  cluster: ClusterClient,
  topic: string,
  settings: Partial<ProducerSettings>,
): Promise<Producer> {
  const limit = (await readTopicConfigs(cluster, topic)).find(({ name }) => name === 'max.message.bytes')?.value;
  const batchBytes = Math.min(BATCH_BYTES, limit ? Number(limit) : FALLBACK_BATCH_BYTES);
  return new Producer(cluster, { bufferBytes: BUFFER_BYTES, batchBytes, ...settings });
}

/** Returns whether any partition of the topic is not empty. */
export async function hasRecords(cluster: ClusterClient, topic: string, partitions: number): Promise<boolean> {
  const offsetsAt = (timestamp: number) =>
    listOffsets(
      cluster,
      Array.from({ length: partitions }, (_, partition) => ({ topic, partition, timestamp })),
    );
  const starts = await offsetsAt(OffsetSpec.earliest);
  const ends = await offsetsAt(OffsetSpec.latest);
  return ends.entries().some(([key, { offset }]) => offset > (starts.get(key)?.offset ?? 0));
}

export async function isSameCluster(a: ClusterClient, b: ClusterClient): Promise<boolean> {
  if (a === b) return true;
  const [first, second] = await Promise.all([a, b].map((cluster) => describeCluster(cluster)));
  return first?.clusterId === second?.clusterId;
}
