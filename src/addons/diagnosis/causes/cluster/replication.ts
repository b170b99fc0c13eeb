/** The causes that concern replication and balance. */
import { partitionText } from '../../../../admin/topics/partition-list.ts';
import { counted, countText } from '../../../../base/plural.ts';
import type { AffectedPartitions, AffectedTopics, BrokerShare, Place } from '../../evidence.ts';
import {
  partitions,
  partitionsInChinese,
  partitionsText,
  percent,
  rateInChinese,
  spacedPercent,
  topics,
  topicsInChinese,
} from '../../wording/phrases.ts';
import { define, type Figures } from '../definition.ts';

function sharesText(shares: readonly BrokerShare[], format: (value: number) => string): string {
  return shares.map(({ broker, value }) => `${format(value)} on broker ${broker}`).join(', ');
}

const MAX_SPLIT_BROKERS = 6;
const unbroken = (text: string) => text.replaceAll(' ', '\u00a0');

/** Such as `97 / 2 / 1`, or the range if there are many brokers. */
function split(shares: readonly BrokerShare[], format: (value: number) => string = countText): string {
  const values = shares.map(({ value }) => value);
  // Counts are short enough to stay on one line.
  const separator = format === countText ? unbroken(' / ') : ' / ';
  if (values.length <= MAX_SPLIT_BROKERS) return values.map((value) => unbroken(format(value))).join(separator);
  return `${format(Math.min(...values))} – ${format(Math.max(...values))}`;
}

/** A broker stands out if it is this far from the mean, relative to the mean. */
const SKEW = { minDeviation: 0.5 };

const skewReference = ({ minDeviation }: typeof SKEW, say: Figures) => [
  `A broker's number of leaders, number of replicas or disk usage is ${say.percent(minDeviation)} above or below the mean.`,
  'Elect preferred leaders, or run `kts balance`.',
];

export const REPLICATION_CAUSES = {
  /** The partitions have no leader, although none of their brokers is down. */
  'partitions-offline': define<AffectedPartitions>('brokers', 90).as({
    sumsUpTopics: true,
    title: ['Partitions have no leader', '部分分区没有 Leader'],
    en: (finding) => [
      partitionsText(finding, 'without a leader'),
      'Their brokers are up, so no replica may be in sync.',
    ],
    zh: ({ count, partitions }) => [
      `${countText(count)} 个分区没有 Leader`,
      `${partitions.slice(0, 3).map(partitionText).join('、')} ${count > 3 ? '等分区' : ''}所在的 Broker 均在线，但没有副本当选。客户端无法读写这些分区，原因请查看控制器的日志。`,
    ],
    reference: ['Partitions have no leader, although their brokers are up.', "Check the brokers' logs."],
  }),
  /** The broker responds, but its replicas stay out of the ISR. */
  'follower-behind': define<{ broker: number; behindForMs: number; isCatchingUp?: boolean }>('brokers', 130).as({
    needsGrace: true,
    duration: 'behindForMs',
    title: ['Broker {broker} is out of sync', 'Broker {broker} 的副本不同步'],
    en: (finding) => [
      `the replicas of broker ${finding.broker} are out of sync${finding.isCatchingUp ? ', but catching up' : ''}`,
    ],
    dashboard: ({ broker, behindForMs, isCatchingUp }, say) => [
      `Broker ${broker} ${isCatchingUp ? 'is catching up' : 'cannot keep up'} with replication`,
      `It responds, but its replicas have been out of sync for at least ${say.span(behindForMs)}.`,
    ],
    zh: ({ broker, behindForMs, isCatchingUp }, say) => [
      `Broker ${broker} 的副本${isCatchingUp ? '正在追赶' : '同步跟不上'}`,
      `它能够响应，但其副本已至少 ${say.span(behindForMs)}未同步。`,
    ],
    reference: ['A running broker stays out of ISRs.', 'Check the broker.'],
  }),
  /** The throttle keeps `broker` out of sync, or no broker yet if that is null. Kafka may hide the rate. */
  'replication-throttled': define<
    {
      broker: number | null;
      bytesPerSecond: number | null;
    } & AffectedTopics
  >('broker-configs', 120).as({
    needsGrace: true,
    sumsUpTopics: true,
    title: ['Replication is throttled', '副本复制被限流'],
    en: (finding, say) => [
      finding.broker === null
        ? 'a replication throttle is set, although no reassignment is running'
        : `a replication throttle keeps broker ${finding.broker} out of sync`,
      `It limits every replica of ${topics(finding)} that has to catch up${finding.bytesPerSecond === null ? '' : ` to ${say.bytes(finding.bytesPerSecond)}/s`}. A reassignment leaves its throttle behind until it is verified.`,
    ],
    zh: (finding, say) => [
      finding.broker === null
        ? '没有进行中的重分配，但仍设有副本同步限流'
        : `副本同步限流使 Broker ${finding.broker} 无法同步`,
      `${topicsInChinese(finding)}中需要追赶的副本都会被限速${finding.bytesPerSecond === null ? '' : `为 ${say.bytes(finding.bytesPerSecond)}/s`}。重分配的限流会一直保留，直到执行验证。`,
    ],
    reference: [
      'A replication throttle applies to a replica that is out of sync and not being added.',
      'Remove the throttle.',
    ],
  }),
  /** The new replicas on `broker` do not catch up. */
  'reassignment-stuck': define<
    {
      broker: number;
      isBrokerDown: boolean;
      throttleBytesPerSecond: number | null;
    } & AffectedPartitions
  >('brokers', 140).as({
    needsGrace: true,
    title: ['A reassignment waits for broker {broker}', '分区重分配在等待 Broker {broker}'],
    en: (finding, say) => [
      `the reassignment of ${partitions(finding)} to broker ${finding.broker} is stuck`,
      finding.isBrokerDown
        ? 'The broker is down.'
        : `The new replicas are not catching up${finding.throttleBytesPerSecond === null ? '' : ` under the throttle of ${say.bytes(finding.throttleBytesPerSecond)}/s`}.`,
    ],
    zh: (finding, say) => [
      `${partitionsInChinese(finding)}迁往 Broker ${finding.broker} 的重分配已停滞`,
      finding.isBrokerDown
        ? '该 Broker 已离线。'
        : `新副本${finding.throttleBytesPerSecond === null ? '' : `在 ${say.bytes(finding.throttleBytesPerSecond)}/s 的限流下`}追不上 Leader。`,
    ],
    reference: [
      'New replicas are not catching up with their leaders, or their broker is down.',
      'Raise the throttle, or check the broker.',
    ],
  }),
  'broker-flapping': define<{ broker: number; times: number; withinMs: number }>('brokers', 110).as({
    thresholds: { minDropouts: 3, periods: 10 },
    fault: (finding) => `absence ${finding.broker}`,
    title: ['Broker {broker} keeps dropping out', 'Broker {broker} 反复掉线'],
    en: (finding, say) => [
      `broker ${finding.broker} keeps dropping out of the ISR or the cluster`,
      `This happened at least ${finding.times} times in ${say.span(finding.withinMs)}. Each time, writes with acks=all may stall.`,
    ],
    zh: (finding, say) => [
      `Broker ${finding.broker} 反复退出 ISR 或集群`,
      `${say.span(finding.withinMs)}内至少发生 ${finding.times} 次，每次都可能使 acks=all 的写入停顿。`,
    ],
    reference: ({ minDropouts, periods }, say) => [
      `A broker has left ISRs or the cluster ${say.times(minDropouts)} in ${say.count(periods)} grace periods.`,
      'Check the broker.',
    ],
  }),
  'hot-partition': define<
    {
      /** The partition's share of the topic's new records, from 0 to 1. */
      share: number;
      partitionCount: number;
      messagesPerSecond: number;
      /** The most frequent key of the newest records. Null if no key dominates, or the records were not read. */
      key: { readonly text: string; readonly share: number } | null;
    } & Place
  >('brokers', 800).as({
    needsGrace: true,
    thresholds: {
      /** A hot partition has this multiple of an even share, within the two bounds. */
      factor: 3,
      minShare: 0.25,
      maxShare: 0.9,
    },
    title: ['Partition {name} gets most of the writes', '分区 {name} 承担了大部分写入'],
    en: (finding, say) => [
      `partition ${partitionText(finding)} gets ${percent(finding.share)} of the topic's ${say.record}s${finding.key ? `, because of the key '${finding.key.text}'` : ''}`,
      `That is ${countText(finding.messagesPerSecond)} ${say.record}s/s in one of ${finding.partitionCount} partitions.` +
        (finding.key === null ? '' : ` ${percent(finding.key.share)} of its newest ${say.record}s have that key.`),
    ],
    zh: ({ key, ...hot }) => [
      `${partitionText(hot)} 承担了该主题 ${spacedPercent(hot.share)} 的消息${key ? `，原因是键“${key.text}”` : ''}`,
      `该主题有 ${countText(hot.partitionCount)} 个分区，此分区每秒写入 ${rateInChinese(hot.messagesPerSecond)} 条消息。`,
      key && `其最新消息中有 ${spacedPercent(key.share)} 使用该键。`,
    ],
    reference: ({ factor }, say) => [
      `A partition gets ${say.times(factor)} its share of a topic's records.`,
      'Change the key.',
    ],
  }),
  /** `notPreferred` counts the partitions that an election would return to their preferred leader. */
  'leaders-skewed': define<{ shares: readonly BrokerShare[]; notPreferred: number }>('balance', 820).as({
    needsGrace: true,
    thresholds: SKEW,
    title: ['Leaders are unbalanced', 'Leader 分布不均'],
    en: (finding) => [
      `leaders are skewed: ${sharesText(finding.shares, countText)}`,
      finding.notPreferred > 0 &&
        `The leader is not the preferred replica in ${counted(finding.notPreferred, 'partition')}.`,
    ],
    dashboard: ({ shares, notPreferred }) => [
      `Leaders are uneven: ${split(shares)}`,
      'A leader handles the reads and writes of its partition.',
      notPreferred > 0
        ? `An election would return ${counted(notPreferred, 'partition')} to the preferred leader, without moving data.`
        : 'The preferred leaders are uneven too, so an election would not help.',
    ],
    zh: ({ shares, notPreferred }) => [
      `Leader 分布不均：${split(shares)}`,
      'Leader 负责其分区的读写。',
      notPreferred > 0
        ? `选举可让 ${countText(notPreferred)} 个分区回到首选 Leader，且无需迁移数据。`
        : '首选 Leader 的分布同样不均，因此选举无法解决。',
    ],
    reference: skewReference,
  }),
  'replicas-skewed': define<{ shares: readonly BrokerShare[] }>('balance', 810).as({
    needsGrace: true,
    thresholds: SKEW,
    title: ['Replicas are unbalanced', '副本分布不均'],
    en: (finding) => [`replicas are skewed: ${sharesText(finding.shares, countText)}`],
    dashboard: ({ shares }) => [
      `Replicas are uneven: ${split(shares)}`,
      'Kafka does not move replicas by itself, for example to a new broker.',
    ],
    zh: ({ shares }) => [`副本分布不均：${split(shares)}`, 'Kafka 不会自动迁移副本，即使加入了新的 Broker。'],
    reference: skewReference,
  }),
  'disk-skewed': define<{ shares: readonly BrokerShare[] }>('balance', 830).as({
    thresholds: SKEW,
    title: ['Disk use is unbalanced', '磁盘用量不均'],
    en: (finding, say) => [`disk use is skewed: ${sharesText(finding.shares, say.bytes)}`],
    dashboard: ({ shares }, say) => [
      `Disk use is uneven: ${split(shares, say.bytes)}`,
      'Some brokers store much more data than others.',
    ],
    zh: ({ shares }, say) => [`磁盘用量不均：${split(shares, say.bytes)}`, '部分 Broker 存储的数据远多于其他 Broker。'],
    reference: skewReference,
  }),
};
