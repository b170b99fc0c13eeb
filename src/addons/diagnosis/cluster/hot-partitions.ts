/** Finds the partitions that get most of their topic's records, and the key that causes it. */
import type { TopicSnapshot } from '../../../admin/cluster/snapshot.ts';
import { numberOf } from '../../../admin/completeness/gap.ts';
import { partitionText } from '../../../admin/topics/partition-list.ts';
import { CAUSES } from '../causes/all.ts';
import type { Examination } from '../examination.ts';

const HOT = CAUSES['hot-partition'].thresholds;
/** A producer fills a batch for one partition before it moves on, so a few batches say nothing. */
const MIN_BYTES = 128 * 1024;
const MIN_RECORDS = 500;
/** Applies if the growth in bytes is unknown. */
const MIN_RECORDS_WITHOUT_SIZE = 10_000;
const KEY_SAMPLE_RECORDS = 500;
const MIN_KEY_SHARE = 0.25;

function hotPartition({ name, id, partitions }: TopicSnapshot, before: TopicSnapshot | undefined) {
  if (partitions.length < 2 || before?.id !== id || before.partitions.length !== partitions.length) return undefined;
  const growth = (at: number, field: 'highWatermark' | 'sizeBytes') =>
    (numberOf(partitions[at]?.[field]) ?? Number.NaN) - (numberOf(before.partitions[at]?.[field]) ?? Number.NaN);
  const counts = partitions.map((_, at) => growth(at, 'highWatermark'));
  const records = counts.reduce((a, b) => Math.max(a, b));
  const share = records / counts.reduce((a, b) => a + b);
  const hotShare = Math.min(HOT.maxShare, Math.max(HOT.minShare, HOT.factor / partitions.length));
  if (!(records >= MIN_RECORDS && share >= hotShare)) return undefined;
  const partition = counts.indexOf(records);
  const bytes = growth(partition, 'sizeBytes');
  if (bytes > 0 ? bytes < MIN_BYTES : records < MIN_RECORDS_WITHOUT_SIZE) return undefined;
  const { highWatermark, startOffset } = partitions[partition] as TopicSnapshot['partitions'][number];
  const offset = Math.max((highWatermark as number) - KEY_SAMPLE_RECORDS, numberOf(startOffset) ?? 0);
  return { topic: name, partition, offset, share, records, partitionCount: partitions.length };
}

/** `unavailable` has the topics in which producers have to avoid some partitions. */
export async function checkHotPartitions(exam: Examination, unavailable: ReadonlySet<string>): Promise<void> {
  const { snapshot, viewer } = exam;
  const { baseline } = exam.trends;
  if (baseline === undefined) return;
  const hot = [...snapshot.topics.values()]
    .filter(({ name, isInternal }) => !isInternal && !unavailable.has(name))
    .flatMap((topic) => hotPartition(topic, baseline.topics.get(topic.name)) ?? [])
    .sort((a, b) => b.records - a.records);
  const mayRead = (topic: string) => viewer.mayReadKeys?.(topic) ?? true;
  const readable = hot.filter(({ topic }) => mayRead(topic));
  if (readable.length < hot.length) exam.skip('hot-key', 'denied');
  const keys = await exam.lookUp('topKey', 'hot-key', readable, partitionText);
  for (const { topic, partition, share, records, partitionCount } of hot) {
    const subject = partitionText({ topic, partition });
    const top = keys.get(subject);
    const isDenied = top?.origins.some((origin) => !mayRead(origin));
    if (isDenied) exam.skip('hot-key', 'denied');
    const key = top && !isDenied && top.share >= MIN_KEY_SHARE ? { text: top.text, share: top.share } : null;
    const messagesPerSecond = (1000 * records) / (snapshot.atMs - baseline.atMs);
    // Without keys, one large batch or a producer that chooses its partition looks the same, and no key can be changed.
    const isKeyless = top === null;
    exam.report(
      { cause: 'hot-partition', topic, partition, share, partitionCount, messagesPerSecond, key },
      {
        subject,
        severity: isKeyless ? 'notice' : 'warning',
        link: { to: 'topic', topic },
        actions: [{ action: isKeyless ? 'check-partitioner' : 'change-key', topic }],
      },
    );
  }
}
