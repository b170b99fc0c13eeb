/** The causes that concern how clients use topics, and what they leak. */
import { counted, countText } from '../../../../base/plural.ts';
import type { ClientLoad } from '../../../../config/status-keys.ts';
import { define } from '../definition.ts';

const piledUp = (noun: string) => (finding: { pattern: string; count: number; added: number }) =>
  [
    `${noun} named ${finding.pattern} are piling up`,
    `There are ${countText(finding.count)}, including ${countText(finding.added)} created during the observation.`,
  ] as const;
const piledUpInChinese = (noun: string) => (finding: { pattern: string; count: number; added: number }) =>
  [
    `名为 ${finding.pattern} 的${noun}不断累积`,
    `现有 ${countText(finding.count)} 个，其中 ${countText(finding.added)} 个是观察期间创建的。`,
  ] as const;

export const TOPIC_CAUSES = {
  /** `group` waits for `other`. */
  'topic-misnamed': define<{ topic: string; group: string; other: string }>('assignments', 370).as({
    title: ['The name {topic} may be a mistake', '主题名 {topic} 可能有误'],
    en: ({ topic, group, other }) => [
      `producers write to ${topic}, but group ${group} waits for ${other}`,
      'No group reads the first topic, and nothing arrives in the second.',
    ],
    zh: ({ topic, group, other }) => [
      `生产者写入 ${topic}，而 ${group} 在等待 ${other}`,
      '前一个主题没有消费者组读取，后一个主题没有新消息。',
    ],
    reference: ['No group reads a busy topic, while a group waits for a quiet topic with a similar name.'],
  }),
  /** `group` also reads `other`, which has the same keys in other partitions. */
  'keys-misaligned': define<{ topic: string; group: string; other: string }>('record-samples', 980).as({
    thresholds: { minKeys: 10 },
    title: ['{topic} is not co-partitioned', '{topic} 与其他主题的分区方式不一致'],
    en: ({ topic, group, other }) => [
      `the same keys are in different partitions of ${topic} and ${other}`,
      `Group ${group} reads both. If it joins them without repartitioning, it misses matches.`,
    ],
    zh: ({ topic, group, other }) => [
      `相同的键位于 ${topic} 和 ${other} 的不同分区`,
      `${group} 同时读取这两个主题。如果不重新分区就做关联，会漏掉匹配。`,
    ],
    reference: ({ minKeys }, say) => [
      `A group reads two topics, and ${say.count(minKeys)} keys have a different partition number in each topic.`,
    ],
  }),
  'dead-letter-partitions': define<{
    topic: string;
    source: string;
    count: number;
    needed: number;
  }>('consumers', 380).as({
    title: ['{topic} has fewer partitions than its source', '{topic} 的分区少于源主题'],
    en: ({ topic, source, count, needed }) => [
      `topic ${topic} has ${counted(count, 'partition')}, but its source ${source} has ${countText(needed)}`,
      'A group is stuck in a partition that only the source has. An error handler that keeps the partition number fails there.',
    ],
    zh: ({ topic, source, count, needed }) => [
      `${topic} 有 ${countText(count)} 个分区，而源主题 ${source} 有 ${countText(needed)} 个`,
      '有消费者组卡在只有源主题才有的分区上。沿用分区号的错误处理器在此会写入失败。',
    ],
    reference: ["A group is stuck in a partition that the topic's retry or dead-letter topic lacks."],
  }),
  'tombstones-expiring': define<{ topic: string; group: string; retentionMs: number }>('consumers', 940).as({
    title: ['A group may miss deletes in {topic}', '消费者组可能错过 {topic} 中的删除'],
    en: ({ topic, group, retentionMs }, say) => [
      `group ${group} may miss deletes in ${topic}`,
      `It is further behind than delete.retention.ms (${say.span(retentionMs)}), after which compaction removes tombstones.`,
    ],
    zh: ({ topic, group, retentionMs }, say) => [
      `${group} 可能错过 ${topic} 中的删除`,
      `它落后的时间超过了 delete.retention.ms（${say.span(retentionMs)}），压实会在此之后清除墓碑消息。`,
    ],
    reference: ['A group is further behind in a compacted topic than `delete.retention.ms`.'],
  }),
  'segments-too-small': define<{ topic: string; segmentMs: number }>('leaks', 960).as({
    thresholds: {
      /** Each segment needs several file descriptors and memory maps. */
      maxCount: 10_000,
      minMs: 60_000,
    },
    title: ['{topic} creates too many segments', '{topic} 产生过多日志段'],
    en: ({ topic, segmentMs }, say) => [
      `topic ${topic} starts a new segment every ${say.span(segmentMs)}`,
      'Its retention allows more than 10,000 segments per partition, so brokers may run out of open files or memory.',
    ],
    zh: ({ topic, segmentMs }, say) => [
      `${topic} 每隔 ${say.span(segmentMs)}就新建一个日志段`,
      '按其保留期限，每个分区可能超过 10,000 个日志段，从而耗尽 Broker 的文件句柄或内存。',
    ],
    reference: ({ minMs, maxCount }, say) => [
      `\`segment.ms\` of a busy topic is below ${say.span(minMs)}, and its retention allows ${say.count(maxCount)} segments.`,
    ],
  }),
};

export const LEAK_CAUSES = {
  /** `count` names match `pattern`, and `added` of them are new. */
  'groups-leaking': define<{ pattern: string; count: number; added: number }>('leaks', 500).as({
    thresholds: { minEmpty: 100 },
    title: ['Groups named {name} pile up', '名为 {name} 的消费者组不断累积'],
    en: piledUp('groups'),
    zh: piledUpInChinese('消费者组'),
    reference: ({ minEmpty }, say) => [
      `The number of groups with similar names keeps growing, or ${say.count(minEmpty)} of them are empty.`,
    ],
  }),
  /** `count` names match `pattern`, and `added` of them are new. */
  'topics-leaking': define<{ pattern: string; count: number; added: number }>('leaks', 510).as({
    title: ['Topics named {name} pile up', '名为 {name} 的主题不断累积'],
    en: piledUp('topics'),
    zh: piledUpInChinese('主题'),
    reference: ['The number of topics with similar names keeps growing.'],
  }),
  'members-leaking': define<{ group: string; count: number; added: number }>('leaks', 470).as({
    thresholds: { minMembers: 10, factor: 2 },
    title: ['Group {group} keeps gaining members', '消费者组 {group} 的成员不断增加'],
    en: ({ group, count, added }) => [
      `group ${group} keeps gaining members`,
      `It has ${countText(count)}, which is more than twice its partitions. ${countText(added)} have joined recently, and none has left.`,
    ],
    zh: ({ group, count, added }) => [
      `${group} 的成员不断增加`,
      `现有 ${countText(count)} 个成员，超过分区数的两倍。最近加入了 ${countText(added)} 个，且没有成员离开。`,
    ],
    reference: ({ minMembers, factor }, say) => [
      `A group keeps growing. It has at least ${say.count(minMembers)} members, and more than ${say.times(factor)} as many members as partitions.`,
    ],
  }),
  /** `groups` has the first ten that commit to this partition of the offsets topic. */
  'commits-flooding': define<{ groups: readonly string[]; perSecond: number }>('leaks', 950).as({
    thresholds: { minPerSecond: 100, minPerPartition: 20 },
    title: ['Groups commit very often', '位移提交过于频繁'],
    en: ({ groups, perSecond }) => [
      `consumers commit ${countText(perSecond)} offsets per second to one partition of the offsets topic`,
      `Groups that use this partition: ${groups.join(', ')}.`,
    ],
    zh: ({ groups, perSecond }) => [
      `消费者每秒向位移主题的一个分区提交 ${countText(perSecond)} 个位移`,
      `使用该分区的消费者组：${groups.join('、')}。`,
    ],
    reference: ({ minPerSecond, minPerPartition }, say) => [
      `A partition of \`__consumer_offsets\` gets at least ${say.count(minPerSecond)} commits per second, and at least ${say.count(minPerPartition)} per second for each partition that the committing groups read.`,
    ],
  }),
  'connections-leaking': define<
    {
      broker: number;
    } & Omit<NonNullable<ClientLoad['connections']>, 'ageSeconds'>
  >('client-load', 480).as({
    thresholds: {
      notice: 100,
      warning: 200,
      /** Many clients behind one address have idle connections too, but about as many busy ones. */
      minShare: 0.8,
    },
    title: ['Broker {broker} has many idle connections', 'Broker {broker} 有大量空闲连接'],
    en: ({ broker, address = 'one address', clientId, count, idle }) => [
      `broker ${broker} has ${countText(count)} connections from ${address}${clientId ? `, most often of client '${clientId}'` : ''}`,
      `${countText(idle)} of them are idle. An application may be creating clients without closing them, or many quiet clients share this address.`,
    ],
    zh: ({ broker, address, clientId, count, idle }) => [
      `Broker ${broker} 有 ${countText(count)} 个连接来自${address ? ` ${address}` : '同一地址'}`,
      `其中 ${countText(idle)} 个处于空闲状态。可能是应用创建客户端后没有关闭，也可能是大量低流量客户端共用该地址。`,
      clientId && `其中最常见的客户端 ID 是“${clientId}”。`,
    ],
    reference: ({ notice, minShare }, say) => [
      `At least ${say.count(notice)} connections from one address are idle, and they are at least ${say.percent(minShare)} of the connections from that address. This needs kts brokers.`,
    ],
  }),
  'requests-flooding': define<{ broker: number } & NonNullable<ClientLoad['lookups']>>('client-load', 490).as({
    thresholds: { notice: 100, warning: 500 },
    title: ['A client floods broker {broker} with requests', '有客户端向 Broker {broker} 发送大量请求'],
    en: ({ broker, address, clientId, api, perSecond }) => [
      `a client sends broker ${broker} ${countText(perSecond)} requests per second for metadata or offsets`,
      `The latest request was ${api}${address ? `, from client '${clientId}' at ${address}` : ''}.`,
    ],
    zh: ({ broker, address, clientId, api, perSecond }) => [
      `有客户端每秒向 Broker ${broker} 发送 ${countText(perSecond)} 个元数据或位移查询`,
      `最近一次请求是 ${api}${address ? `，来自 ${address} 上的客户端“${clientId}”` : ''}。`,
    ],
    reference: ({ notice }, say) => [
      `A client sends ${say.count(notice)} requests per second for metadata or offsets. This needs kts brokers.`,
    ],
  }),
};
