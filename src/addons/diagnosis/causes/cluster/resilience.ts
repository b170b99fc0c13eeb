/** The causes that concern whether a cluster would survive a failure. */
import { counted } from '../../../../base/plural.ts';
import type { AffectedPartitions, AffectedTopics } from '../../evidence.ts';
import { brokers, partitions, partitionsInChinese, topics, topicsInChinese } from '../../wording/phrases.ts';
import { define } from '../definition.ts';

export const RESILIENCE_CAUSES = {
  'single-replica': define<{ isInternal: boolean } & AffectedTopics>('redundancy', 870).as({
    sumsUpTopics: true,
    title: ['Partitions have only one replica', '部分分区只有一个副本'],
    en: (finding, say) => [
      `the replication factor of ${topics(finding)} is 1`,
      finding.isInternal
        ? 'While one broker is down, the groups, transactions or services that keep their state there stop, even if their topics are replicated.'
        : `The ${say.record}s are unavailable while one broker is down, and lost if its disk fails.`,
    ],
    zh: (finding) => [
      `${topicsInChinese(finding)}只有一个副本`,
      finding.isInternal
        ? '只要一个 Broker 离线，在其中保存状态的消费者组、事务或服务就会停止，即使业务主题有多个副本。'
        : '一个 Broker 离线时消息不可用，其磁盘损坏时消息会丢失。',
    ],
    reference: ['A topic has one replica in a cluster of several brokers.', 'Add replicas.'],
  }),
  /** The figures are those of the first topic. */
  'no-spare-replica': define<{ minIsr: number; replicationFactor: number } & AffectedTopics>('redundancy', 880).as({
    sumsUpTopics: true,
    title: ['Writes fail if one broker stops', '一个 Broker 停止就会导致写入失败'],
    en: (finding) => [
      `min.insync.replicas leaves no spare replica in ${topics(finding)}`,
      `${finding.topics[0]} has min.insync.replicas=${finding.minIsr} and a replication factor of ${finding.replicationFactor}. ` +
        (finding.minIsr > finding.replicationFactor
          ? "Depending on the broker's version, writes with acks=all fail or get fewer copies than required."
          : 'Writes with acks=all fail whenever one of its brokers is down, even for a restart.'),
    ],
    zh: (finding) => [
      `${topicsInChinese(finding)}的 min.insync.replicas 没有留出冗余副本`,
      `${finding.topics[0]} 的 min.insync.replicas 为 ${finding.minIsr}，副本数为 ${finding.replicationFactor}。${finding.minIsr > finding.replicationFactor ? '视 Broker 版本而定，acks=all 的写入会失败，或得到的副本少于要求。' : '只要其中一个 Broker 离线（包括重启），acks=all 的写入就会失败。'}`,
    ],
    reference: [
      '`min.insync.replicas` is above 1, and is equal to or higher than the replication factor.',
      'Add replicas.',
    ],
  }),
  'shared-host': define<AffectedPartitions>('redundancy', 890).as({
    sumsUpTopics: true,
    title: ['Replicas of a partition share a host', '分区的多个副本位于同一主机'],
    en: (finding) => [
      `replicas of ${partitions(finding)} share a host`,
      'If that host fails, several replicas are lost at once.',
    ],
    zh: (finding) => [
      `${partitionsInChinese(finding)}有多个副本位于同一台主机`,
      '该主机发生故障时，会同时失去多个副本。',
    ],
    reference: [
      'The cluster has several [hosts](hosts.md), and one holds two replicas of a partition.',
      'Run `kts balance`.',
    ],
  }),
  'single-rack': define<AffectedPartitions>('redundancy', 900).as({
    sumsUpTopics: true,
    title: ['All replicas of a partition share a rack', '分区的所有副本位于同一机架'],
    en: (finding, say) => [
      `all replicas of ${partitions(finding)} are in one rack`,
      `The ${say.record}s are unavailable if that rack fails.`,
    ],
    zh: (finding) => [
      `${partitionsInChinese(finding)}的所有副本都在同一个机架`,
      '该机架发生故障时，这些消息将不可用。',
    ],
    reference: ["The cluster has several racks, but a partition's replicas are in one.", 'Reassign the partition.'],
  }),
  'quorum-fragile': define<{ voters: readonly number[] }>('brokers', 910).as({
    thresholds: { minHosts: 3 },
    title: ['The quorum cannot lose a node', '控制器仲裁无法承受节点故障'],
    en: (finding) => [
      `the metadata quorum has only ${counted(finding.voters.length, 'voter')}`,
      `If controller ${finding.voters.join(' or ')} fails, no leader can be elected and no topic changed.`,
    ],
    zh: (finding) => [
      `控制器仲裁只有 ${finding.voters.length} 个投票者`,
      `如果控制器 ${finding.voters.join(' 或 ')} 发生故障，将无法选举 Leader，也无法更改主题。`,
    ],
    reference: ({ minHosts }, say) => [
      `The quorum has two voters. A single voter is also reported if ${say.count(minHosts)} or more brokers have addresses other than loopback addresses.`,
      'Run three controllers.',
    ],
  }),
  'unclean-election-enabled': define<AffectedTopics>('redundancy', 920).as({
    sumsUpTopics: true,
    title: ['Unclean leader election is enabled', '已启用 unclean Leader 选举'],
    en: (finding, say) => [
      `unclean leader election is enabled for ${topics(finding)}`,
      `After a failure, a replica that lacks acknowledged ${say.record}s can become the leader. Those ${say.record}s are then lost.`,
    ],
    zh: (finding) => [
      `${topicsInChinese(finding)}允许未同步的副本当选 Leader`,
      '发生故障后，缺少已确认消息的副本可能成为 Leader，这些消息随之丢失。',
    ],
    reference: ['A replicated topic allows unclean elections.', 'Disable them.'],
  }),
  /** `topic` contributes most. It `isUnlimited` if no retention limits it. */
  'disk-filling': define<{
    broker: number;
    path: string;
    usableBytes: number;
    fullInMs: number;
    topic: string;
    bytesPerSecond: number;
    isUnlimited: boolean;
  }>('disk-growth', 840).as({
    needsGrace: true,
    fault: (finding) => `disk ${finding.broker} ${finding.path}`,
    title: ['Disk {name} of broker {broker} is filling up', 'Broker {broker} 的磁盘 {name} 即将写满'],
    en: (finding, say) => [
      `the disk of ${finding.path} on broker ${finding.broker} will be full in ${say.span(finding.fullInMs)} at the current rate`,
      `${say.bytes(finding.usableBytes)} are free. Topic ${finding.topic} grows there by ${say.bytes(finding.bytesPerSecond)}/s, and its retention ${finding.isUnlimited ? 'is unlimited' : 'does not stop that in time'}.`,
    ],
    zh: (finding, say) => [
      `按当前速度，Broker ${finding.broker} 的磁盘将在 ${say.span(finding.fullInMs)}后写满`,
      `${finding.path} 剩余 ${say.bytes(finding.usableBytes)}。主题 ${finding.topic} 在其中每秒增长 ${say.bytes(finding.bytesPerSecond)}，${finding.isUnlimited ? '且没有保留上限' : '其保留策略来不及释放空间'}。`,
    ],
    reference: ['The topics will fill a disk before retention stops their growth.', 'Add space, or move replicas.'],
  }),
  /** `inMs` is negative after the expiry. `listener` is null if it is known only as the one that the diagnosis uses. */
  'certificate-expiring': define<{ broker: number; listener: string | null; inMs: number }>('certificates', 850).as({
    thresholds: { horizonMs: 30 * 86_400_000 },
    title: ['Broker {broker} needs a new certificate', 'Broker {broker} 需要更新证书'],
    en: (finding, say) => [
      `a TLS certificate of broker ${finding.broker} ${finding.inMs > 0 ? `expires in ${say.span(finding.inMs)}` : 'has expired'}`,
      `New connections${finding.listener === null ? '' : ` to listener ${finding.listener}`} fail after the expiry.`,
    ],
    zh: (finding, say) => [
      `Broker ${finding.broker} 的 TLS 证书${finding.inMs > 0 ? `将在 ${say.span(finding.inMs)}后过期` : '已过期'}`,
      `过期后，${finding.listener === null ? '' : `监听器 ${finding.listener} 的`}新连接都会失败。`,
    ],
    reference: ({ horizonMs }, say) => [`A listener's certificate expires within ${say.span(horizonMs)}.`, 'Renew it.'],
  }),
  /** `aheadMs` is negative if the clock is behind that of the machine that runs the diagnosis. */
  'clock-skewed': define<{ broker: number; aheadMs: number }>('clocks', 860).as({
    thresholds: { minSkewMs: 30_000 },
    title: ['The clock of broker {broker} is off', 'Broker {broker} 的时钟有偏差'],
    en: (finding, say) => [
      `the clock of broker ${finding.broker} is ${say.span(Math.abs(finding.aheadMs))} ${finding.aheadMs > 0 ? 'ahead' : 'behind'}`,
      'It was compared with the machine that runs this diagnosis. Retention, timestamps, tokens and certificates depend on it.',
    ],
    zh: (finding, say) => [
      `Broker ${finding.broker} 的时钟${finding.aheadMs > 0 ? '快' : '慢'}了 ${say.span(Math.abs(finding.aheadMs))}`,
      '比较的基准是运行诊断的机器。保留策略、时间戳、令牌和证书都依赖时钟。',
    ],
    reference: ({ minSkewMs }, say) => [
      `A broker's clock differs by ${say.span(minSkewMs)} from the clock of the machine that runs the diagnosis.`,
      'Synchronize the clocks.',
    ],
  }),
  'configs-differ': define<{
    config: string;
    values: readonly { readonly value: string; readonly brokers: readonly number[] }[];
  }>('broker-configs', 930).as({
    title: ['The brokers differ in {name}', '各 Broker 的 {name} 不一致'],
    en: (finding) => [
      `the brokers have different values of ${finding.config}`,
      `It is ${finding.values.map((entry) => `${entry.value || 'not set'} on ${brokers(entry.brokers)}`).join('; ')}. The result for a client depends on the broker that serves it.`,
    ],
    zh: (finding) => [
      `各 Broker 的 ${finding.config} 不一致`,
      `${finding.values.map(({ value, brokers }) => `Broker ${brokers.join('、')}：${value || '未设置'}`).join('；')}。客户端得到的结果取决于由哪个 Broker 处理。`,
    ],
    reference: [
      'Brokers differ in a config such as the retention, `message.max.bytes` or the authorizer.',
      'Set the same value.',
    ],
  }),
};
