/** The causes that concern what producers write. A finding never quotes a record. */
import { counted, countText } from '../../../../base/plural.ts';
import type { Format, Part, Sampled } from '../../evidence.ts';
import type { Style } from '../../wording/style.ts';
import { define } from '../definition.ts';

const FORMATS: Readonly<Record<Format, string>> = {
  json: 'JSON',
  quoted: 'a quoted JSON string',
  schema: "a schema registry's format",
  text: 'plain text or invalid JSON',
  binary: 'binary data',
};

const seen = ({ count, sampled, partition, offset }: Sampled, say: Style) =>
  `This affects ${countText(count)} of ${countText(sampled)} sampled ${say.record}s, such as offset ${offset} of partition ${partition}.`;
const PARTS_IN_CHINESE = { key: '键', value: '值' };

const FORMATS_IN_CHINESE = {
  json: 'JSON',
  quoted: '带引号的 JSON 字符串',
  schema: 'Schema Registry 格式',
  text: '纯文本或无效的 JSON',
  binary: '二进制数据',
};

const seenInChinese = ({ count, sampled, partition, offset }: Sampled) =>
  `抽样的 ${countText(sampled)} 条消息中有 ${countText(count)} 条如此，例如分区 ${partition} 的位移 ${offset}。`;

export const PAYLOAD_CAUSES = {
  'placeholders-written': define<{ part: Part } & Sampled>('record-samples', 420).as({
    title: ['{topic} receives placeholders', '{topic} 收到占位内容'],
    en: (finding, say) => [
      `producers write placeholders instead of ${finding.part}s to ${finding.topic}`,
      `The ${finding.part}s are empty, or text such as "null", "undefined" or "[object Object]".`,
      finding.part === 'key' && 'Such a key selects one partition, and compaction keeps only its last value.',
      seen(finding, say),
    ],
    zh: (finding) => [
      `写入 ${finding.topic} 的${PARTS_IN_CHINESE[finding.part]}只是占位内容`,
      '内容为空，或是“null”“undefined”“[object Object]”之类的文本。',
      finding.part === 'key' ? '这样的键只对应一个分区，压实也只保留它的最后一个值。' : '',
      seenInChinese(finding),
    ],
    reference: ['Keys or values are text such as `undefined`, `null` or `[object Object]`.'],
  }),
  'formats-mixed': define<{ part: Part; format: Format; earlierFormat: Format } & Sampled>('record-samples', 410).as({
    title: ['{topic} has messages in different formats', '{topic} 的消息格式不一致'],
    en: (finding, say) => [
      `the ${finding.part}s of ${finding.topic} have different formats`,
      `Consumers that expect ${FORMATS[finding.earlierFormat]} also get ${FORMATS[finding.format]}.`,
      seen(finding, say),
    ],
    zh: (finding) => [
      `${finding.topic} 的${PARTS_IN_CHINESE[finding.part]}格式不一致`,
      `原有格式为“${FORMATS_IN_CHINESE[finding.earlierFormat]}”，后来又出现了“${FORMATS_IN_CHINESE[finding.format]}”。`,
      seenInChinese(finding),
    ],
    reference: ["Keys or values mix JSON, quoted strings, a registry's format, text and binary data."],
  }),
  'fields-changed': define<Sampled>('record-samples', 430).as({
    title: ['The fields of {topic} have changed', '{topic} 的字段已变化'],
    en: (finding, say) => [`a JSON field of ${finding.topic} has disappeared or changed its type`, seen(finding, say)],
    zh: (finding) => [`${finding.topic} 有 JSON 字段消失或改变了类型`, seenInChinese(finding)],
    reference: ['From some point on, a top-level JSON field is missing or has another type in every record.'],
  }),
  'schema-unknown': define<{ topic: string; schemaId: number }>('schema-ids', 400).as({
    title: ['{topic} uses an unknown schema', '{topic} 使用了未知的 Schema'],
    en: ({ topic, schemaId }) => [
      `values of ${topic} use schema ID ${schemaId}, which this cluster's registry does not have`,
      'Consumers that use this registry cannot decode them.',
    ],
    zh: ({ topic, schemaId }) => [
      `${topic} 使用的 Schema ID ${schemaId} 不在本集群的 Schema Registry 中`,
      '使用该 Schema Registry 的消费者无法解码这些消息。',
    ],
    reference: ["A value's schema ID is not in `_schemas`."],
  }),
  'deletes-ineffective': define<{ isCompacted: boolean } & Sampled>('record-samples', 450).as({
    title: ['Deletes in {topic} remove no keys', '{topic} 中的删除不会移除键'],
    en: (finding, say) => [
      `deletes in ${finding.topic} remove no keys`,
      finding.isCompacted
        ? 'Keys end with an empty value or the text "null". That is not a tombstone, so compaction keeps them.'
        : 'The topic receives tombstones (null values), but is not compacted.',
      seen(finding, say),
    ],
    zh: (finding) => [
      `${finding.topic} 中的删除不会移除键`,
      finding.isCompacted
        ? '这些键的最新值是空字符串或文本“null”，而不是墓碑消息，因此压实会保留它们。'
        : '该主题收到了墓碑消息（值为 null），但未启用压实。',
      seenInChinese(finding),
    ],
    reference: [
      'A compacted topic gets empty values instead of tombstones, or a topic without compaction gets tombstones.',
    ],
  }),
  'keys-unsuitable': define<{ isConstant: boolean } & Sampled>('record-samples', 990).as({
    thresholds: { minValues: 100 },
    title: ['The keys of {topic} may be unsuitable', '{topic} 的键可能不合适'],
    en: ({ topic, isConstant, sampled }, say) =>
      isConstant
        ? [
            `all ${countText(sampled)} sampled ${say.record}s of ${topic} have the same key`,
            'One key selects one partition, and compaction would keep only its last value.',
          ]
        : [
            `no key repeats in ${countText(sampled)} sampled ${say.record}s of the compacted topic ${topic}`,
            'That is normal for a large table. If keys never repeat, compaction frees no space.',
          ],
    zh: ({ topic, isConstant, sampled }) =>
      isConstant
        ? [
            `${topic} 抽样的 ${countText(sampled)} 条消息使用同一个键`,
            '一个键只对应一个分区，压实也只保留它的最后一个值。',
          ]
        : [
            `压实主题 ${topic} 抽样的 ${countText(sampled)} 条消息中没有重复的键`,
            '这对大表是正常的。如果键从不重复，压实就无法释放空间。',
          ],
    reference: ({ minValues }, say) => [
      `${say.count(minValues)} different values have the same key, or no key repeats in a compacted topic.`,
    ],
  }),
};

export const PRODUCER_CAUSES = {
  'records-repeated': define<Sampled>('record-samples', 440).as({
    thresholds: {
      /** More attempts than a finite retry policy usually allows. */
      minCopies: 25,
      oneIn: 10,
    },
    title: ['{topic} receives duplicates', '{topic} 收到重复消息'],
    en: (finding, say) => [`the same ${say.record}s are written to ${finding.topic} repeatedly`, seen(finding, say)],
    zh: (finding) => [`相同的消息被重复写入 ${finding.topic}`, seenInChinese(finding)],
    reference: ({ minCopies, oneIn }, say) => [
      `A record has ${say.count(minCopies)} copies, a retry counter keeps rising, or ${say.fraction(1 / oneIn)} of the records have copies.`,
    ],
  }),
  'records-unordered': define<Sampled>('record-samples', 1010).as({
    thresholds: { minRecords: 10 },
    title: ['Messages of {topic} are out of order', '{topic} 的消息乱序'],
    en: (finding, say) => [
      `older ${say.record}s follow newer ones with the same key in ${finding.topic}`,
      seen(finding, say),
    ],
    zh: (finding) => [`${finding.topic} 中同一个键的旧消息排在新消息之后`, seenInChinese(finding)],
    reference: ({ minRecords }, say) => [
      `${say.count(minRecords)} records each have an earlier timestamp than the previous record with the same key.`,
    ],
  }),
  'ids-churning': define<{ kind: 'producer' | 'schema' } & Sampled>('record-samples', 460).as({
    thresholds: { notice: 10, warning: 50, minRising: 0.8, maxSchemaStep: 100 },
    title: ['{topic} keeps getting new producers or schemas', '{topic} 不断出现新的生产者或 Schema'],
    en: ({ topic, kind, count, sampled }, say) => [
      `clients keep creating new ${kind}s for ${topic}`,
      `A sample of ${counted(sampled, say.record)} has ${countText(count)} new ${kind} IDs. Each takes memory in ${kind === 'producer' ? 'the brokers until it expires' : 'the registry and in every consumer'}.`,
    ],
    zh: ({ topic, kind, count, sampled }) => [
      `客户端不断为 ${topic} 创建新的${kind === 'producer' ? '生产者' : ' Schema'}`,
      `抽样的 ${countText(sampled)} 条消息中有 ${countText(count)} 个新 ID，每个都会占用${kind === 'producer' ? ' Broker 的内存，直到过期' : ' Schema Registry 和消费者的内存'}。`,
    ],
    reference: ({ notice }, say) => [`${say.count(notice)} new producer IDs or schema IDs appear one after another.`],
  }),
  'transactions-aborting': define<Sampled>('record-samples', 390).as({
    thresholds: { minCount: 3, noticeShare: 0.5, warningShare: 0.9 },
    title: ['Most transactions in {topic} abort', '{topic} 的多数事务被中止'],
    en: ({ topic, count, sampled }, say) => [
      `most transactions in ${topic} are aborted`,
      `${countText(count)} of ${countText(sampled)} new transaction markers are aborts, so read_committed consumers never get those ${say.record}s.`,
      'The producer aborts them, restarts before it commits, or exceeds transaction.timeout.ms.',
    ],
    zh: ({ topic, count, sampled }) => [
      `${topic} 的多数事务被中止`,
      `${countText(sampled)} 个新事务标记中有 ${countText(count)} 个是中止标记，read_committed 消费者不会收到这些消息。`,
      '生产者可能主动中止、在提交前重启，或超过了 transaction.timeout.ms。',
    ],
    reference: ({ minCount, noticeShare }, say) => [
      `At least ${say.count(minCount)} new transactions are aborted, and they are more than ${say.fraction(noticeShare)} of all new transactions.`,
    ],
  }),
  'partitions-unused': define<{ topic: string; count: number; partitionCount: number }>('record-samples', 1000).as({
    thresholds: {
      /** With this many keys per partition, hashing leaves no partition out. */
      keysPerPartition: 12,
    },
    title: ['Partitions of {topic} receive nothing', '{topic} 的部分分区没有写入'],
    en: ({ topic, count, partitionCount }) => [
      `producers skip ${countText(count)} of the ${countText(partitionCount)} partitions of ${topic}`,
      'They write enough different keys to reach all partitions.',
    ],
    zh: ({ topic, count, partitionCount }) => [
      `${topic} 的 ${countText(partitionCount)} 个分区中有 ${countText(count)} 个没有写入`,
      '写入的键足够多，本应覆盖所有分区。',
    ],
    reference: ({ keysPerPartition }, say) => [
      `A partition gets no records, although the topic gets ${say.count(keysPerPartition)} keys per partition.`,
    ],
  }),
  'traffic-stopped': define<{ topic: string; silentForMs: number }>('record-samples', 970).as({
    thresholds: { minSteadyMs: 5_000, minPauses: 10, maxMs: 3_600_000 },
    duration: 'silentForMs',
    title: ['{topic} no longer receives messages', '{topic} 不再收到消息'],
    en: ({ topic, silentForMs }, say) => [
      `producers have stopped writing to ${topic}`,
      `Its steady traffic ended ${say.span(silentForMs)} ago, and consumers are still waiting.`,
    ],
    zh: ({ topic, silentForMs }, say) => [
      `生产者已停止写入 ${topic}`,
      `原本稳定的流量已中断 ${say.span(silentForMs)}，消费者仍在等待。`,
    ],
    reference: ({ minPauses }, say) => [
      `A topic with a running group has been silent for ${say.times(minPauses)} its longest pause.`,
    ],
  }),
};
