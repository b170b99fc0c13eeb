/** Writes the records of a backup that the target does not have yet. */
import type { BatchForwarder } from '../../../admin/records/copy/batch-forwarder.ts';
import { KtsError } from '../../../base/kts-error.ts';
import type { ClusterClient } from '../../../client/cluster/cluster-client.ts';
import { partitionKey } from '../../../client/offsets.ts';
import { batchSizeAt, nextOffsetAt } from '../../../protocol/batch/batch.ts';
import { findBounds, offsetIn } from '../../mirror/read-range.ts';
import { withRestoreWriter } from '../restore-writer.ts';
import { type ChunkSource, readChunks } from './chunks.ts';
import { type ScannedPartition, type ScannedTopic, sourceKey } from './scan.ts';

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
  const unfinished = topics.flatMap(({ partitions }) => partitions.filter(isUnfinished));
  const remainders = new Map(unfinished.map((one) => [sourceKey(one), remainderOf(one)]));
  const forwarders = new Map<ScannedTopic, BatchForwarder>();
  await withRestoreWriter(cluster, source.run, async (writer) => {
    const openForwarder = ({ name, partitions, neededBytes }: ScannedTopic) =>
      writer.open(
        name,
        partitions.map(({ present }) => present),
        neededBytes,
      );
    for await (const { partition: one, batches, start, end } of readChunks(source, remainders)) {
      const forwarder = forwarders.get(one.topic) ?? (await openForwarder(one.topic));
      forwarders.set(one.topic, forwarder);
      const range = { partition: one.partition, start, end };
      for (let at = 0; at < batches.length; at += batchSizeAt(batches, at)) {
        writer.throwIfFailed();
        if (nextOffsetAt(batches, at) > start) await forwarder.forward(batches, at, range);
      }
      writer.throwIfFailed();
      forwarder.flush();
    }
  });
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
