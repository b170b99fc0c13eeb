/** The causes that concern split keys, loops, dead letters and late records. A finding never quotes a record. */
import { counted, countText } from '../../../base/plural.ts';
import type { Loop, SplitKeys } from '../evidence.ts';
import { percent } from '../wording/phrases.ts';
import { define } from './definition.ts';

export const FLOW_CAUSES = {
  'keys-split': define<{ topic: string; isCompacted: boolean } & SplitKeys>('record-samples', 360).as({
    title: ['Keys of {topic} are split over partitions', '{topic} 的键分散在不同分区'],
    en: ({ topic, keys, sampledKeys, earlierPartitions, isCompacted }, say) => [
      `keys of ${topic} are split over partitions`,
      `${countText(keys)} of ${countText(sampledKeys)} sampled keys are in two partitions, because ${earlierPartitions === null ? 'producers have used different partitioners' : `the number of partitions was raised from ${earlierPartitions}`}.`,
      isCompacted
        ? 'Compaction keeps a value in each, so a reader can end up with the outdated one.'
        : `Consumers can get a key's ${say.record}s out of order.`,
    ],
    zh: ({ topic, keys, sampledKeys, earlierPartitions, isCompacted }) => [
      `${topic} 的键分散在不同分区`,
      `抽样的 ${countText(sampledKeys)} 个键中有 ${countText(keys)} 个位于两个分区，原因是${earlierPartitions === null ? '生产者使用了不同的分区器' : `增加过分区（原为 ${earlierPartitions} 个）`}。`,
      isCompacted ? '压实会在每个分区各保留一个值，读取方可能得到过期的值。' : '同一个键的消息可能被乱序消费。',
    ],
    reference: [
      'Keys are in two partitions, because producers use different partitioners or partitions were added.',
      "Use one partitioner. Move a compacted topic's current values to a new topic.",
    ],
  }),
  'records-looping': define<{ topic: string } & Loop>('record-samples', 340).as({
    thresholds: {
      minShare: 0.25,
      minCopies: 3,
      /** More attempts than a finite retry policy usually allows. */
      minFailedCopies: 25,
    },
    title: ['{topic} keeps receiving the same messages', '{topic} 反复收到相同的消息'],
    en: ({ topic, copies, hasFailed }, say) => [
      `the same ${say.record}s are written to ${topic} again and again`,
      `A sample has ${countText(copies)} copies of one ${say.record}, with the same key, value and ${hasFailed ? 'first failure' : 'timestamp'}.`,
    ],
    zh: ({ topic, copies, hasFailed }) => [
      `相同的消息被反复写入 ${topic}`,
      `样本中同一条消息出现了 ${countText(copies)} 次，键、值和${hasFailed ? '首次失败的位置' : '时间戳'}均相同。`,
    ],
    reference: ({ minShare, minCopies, minFailedCopies }, say) => [
      `${say.fraction(minShare)} of the new records occur at least ${say.times(minCopies)}, and have the key, value and timestamp of an earlier record. A loop is also reported if ${say.count(minFailedCopies)} retries or dead letters name the same record as their first failure.`,
      'Break the loop, or limit the attempts.',
    ],
  }),
  /** The names of `count` topics repeat `prefix`. `topic` is the shortest. */
  'topics-looping': define<{ topic: string; prefix: string; count: number }>('brokers', 330).as({
    thresholds: {
      /** Twice is common, as in Debezium's `shop.shop.orders`. */
      repeats: 3,
    },
    title: ['A mirror loop has created {topic}', '镜像循环创建了 {topic}'],
    en: ({ topic, prefix, count }) => [
      'a mirror has copied its own copies',
      `The prefix '${prefix}' repeats in ${counted(count, 'topic name')}, such as ${topic}.`,
    ],
    zh: ({ topic, prefix, count }) => [
      '镜像复制了自己生成的主题',
      `前缀“${prefix}”在 ${countText(count)} 个主题名中重复出现，例如 ${topic}。`,
    ],
    reference: ({ repeats }, say) => [
      `A topic's name repeats a prefix ${say.times(repeats)}, as in \`east.east.east.orders\`, and a topic with one repetition fewer also exists.`,
      "Correct the mirror's clusters or topics.",
    ],
  }),
  /** `share` is an estimate. */
  'dead-letter-flood': define<{ topic: string; source: string; share: number }>('record-samples', 350).as({
    thresholds: { minRecords: 20, minShare: 0.25 },
    title: ['{topic} receives many dead letters', '{topic} 收到大量死信'],
    en: ({ topic, source, share }, say) => [
      `about ${percent(share)} of the ${say.record}s of ${source} end up in ${topic}`,
      'A consumer advances, but fails to process them.',
    ],
    zh: ({ topic, source, share }) => [
      `${source} 约 ${Math.round(100 * share)}% 的消息进入了 ${topic}`,
      '消费者仍在前进，但未能处理这些消息。',
    ],
    reference: ({ minRecords, minShare }, say) => [
      `A dead-letter topic has at least ${say.count(minRecords)} new records, and gets at least ${say.fraction(minShare)} as many records as its source topic.`,
      'Fix the error, and [replay the records](../records/dead-letters.md).',
    ],
  }),
  /** `share` is an estimate. */
  'records-late': define<{ topic: string; source: string; share: number }>('record-samples', 355).as({
    thresholds: { minRecords: 10, minShare: 0.01 },
    title: ['{topic} receives late messages', '{topic} 收到迟到的消息'],
    en: ({ topic, source, share }, say) => [
      `about ${percent(share)} of the ${say.record}s of ${source} are late`,
      `Their windows had closed, so the worker's results lack them. They are copied to ${topic}.`,
    ],
    zh: ({ topic, source, share }) => [
      `${source} 约 ${Math.round(100 * share)}% 的消息迟到`,
      `这些消息所属的窗口已经关闭，因此未计入结果。它们已被复制到 ${topic}。`,
    ],
    reference: ({ minRecords, minShare }, say) => [
      `A worker's topic for [late records](../../guides/develop/state.md#choose-a-window) has at least ${say.count(minRecords)} new records, and gets at least ${Math.round(100 * minShare)}% as many records as its source topic.`,
      "Check the producers' clocks, or raise `graceMs`.",
    ],
  }),
};
