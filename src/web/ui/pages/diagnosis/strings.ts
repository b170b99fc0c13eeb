/** The strings of the diagnosis panel. The wording of the causes is in causes.ts. */
import type { Link, Severity, SkippedCheck } from '../../../../admin/diagnosis/finding.ts';
import { formatCount, formatCountOf } from '../../format.ts';
import { defineStrings } from '../../language.ts';

const are = (count: number, noun: string) => `${formatCountOf(count, noun)} ${count === 1 ? 'is' : 'are'}`;

export const text = defineStrings({
  en: {
    diagnosis: 'Diagnosis',
    checking: 'Checking the cluster…',
    noProblems: 'No problems found',
    noneInChecked: 'No problems found in what could be checked',
    needsAttention: 'Needs attention',
    severities: { critical: 'Critical', warning: 'Warning', notice: 'Notice' } satisfies Record<Severity, string>,
    more: (count: number) => `Show ${formatCount(count)} more`,
    fewer: 'Show fewer',
    omitted: (count: number) => `${formatCount(count)} more not shown`,
    list: (names: readonly (string | number)[], total: number = 0) =>
      `${names.join(', ')}${total > names.length ? ` and ${formatCount(total - names.length)} more` : ''}`,
    symptoms: {
      'brokers-down': (count: number, names: string) =>
        count === 1 ? `Broker ${names} is offline` : `Brokers ${names} are offline`,
      offline: (count: number) => `${are(count, 'partition')} without a leader and cannot be read or written`,
      'below-min-isr': (count: number) =>
        `${are(count, 'partition')} below min.insync.replicas, so writes with acks=all fail`,
      'under-replicated': (count: number) => `${are(count, 'partition')} under-replicated`,
      'groups-held-back': (count: number) => `${are(count, 'group')} held back`,
      'groups-unavailable': 'Some groups have no coordinator, so they cannot commit offsets',
    },
    links: {
      quorum: 'View quorum',
      brokers: 'View brokers',
      broker: 'View broker',
      topic: 'View topic',
      group: 'View group',
      record: 'View the message',
      transaction: 'View transactions',
    } satisfies Record<Link['to'], string>,
    repairs: {
      'skip-record': 'Skip the message',
      'reset-offsets': 'Reset offsets',
      'abort-transaction': 'Abort transaction',
      'terminate-transaction': 'Abort transaction',
      'elect-preferred': 'Elect preferred leaders',
      balance: 'Balance the cluster',
      drain: 'Drain broker',
      'change-retention': 'Change retention',
      'change-min-isr': 'Change min.insync.replicas',
      'add-partitions': 'Add partitions',
    },
    whatToDo: 'What to do:',
    startNodes: (count: number, nodes: string) =>
      count === 0
        ? 'Start the controllers that are down, or restore the network between them.'
        : `Start node${count === 1 ? '' : 's'} ${nodes} again, or restore the network to ${count === 1 ? 'it' : 'them'}.`,
    advice: {
      'check-disk': 'Check the disk and the log of this broker on its host.',
      'check-broker': 'Check the network, the disk and the log of this broker.',
      'check-consumers':
        'Check the logs of the consumers for errors, restarts, or work that exceeds max.poll.interval.ms.',
      'remove-members': 'Run fewer consumers, unless the idle ones are standbys.',
      'change-key': 'Give the messages keys with more distinct values. More partitions do not spread one key.',
    },
    notChecked: (names: string) => `Not checked: ${names}`,
    missingFigures: 'Some figures are missing',
    skipped: (check: string, reason: string) => `Not fully checked: ${check}. ${reason}`,
    checks: {
      trends: 'trends',
      'slow-disk': 'slow disks',
      'min-isr': 'min.insync.replicas',
      retention: 'retention',
      members: 'group members',
      transactions: 'transactions',
      'hot-key': 'hot keys',
      voters: 'quorum voters',
      balance: 'balance',
    } satisfies Record<SkippedCheck['check'], string>,
    reasons: {
      'too-early': 'The dashboard has not watched the cluster for long enough yet.',
      unsupported: 'The brokers do not report it.',
      denied: "Your role or the dashboard's Kafka user lacks the permission.",
      'too-many': 'There are more suspects than one diagnosis looks up.',
      failed: 'A request failed or is overdue.',
    } satisfies Record<SkippedCheck['reason'], string>,
    saved: (key: string) => `Changed ${key}.`,
  },
  zh: {
    diagnosis: '诊断',
    checking: '正在检查集群…',
    noProblems: '未发现问题',
    noneInChecked: '在可检查的范围内未发现问题',
    needsAttention: '需要处理',
    severities: { critical: '严重', warning: '警告', notice: '提示' },
    more: (count) => `显示另外 ${formatCount(count)} 项`,
    fewer: '收起',
    omitted: (count) => `另有 ${formatCount(count)} 项未显示`,
    list: (names, total = 0) =>
      `${names.join('、')}${total > names.length ? ` 等 ${formatCount(total)} 个` : ''}`,
    symptoms: {
      'brokers-down': (_, names) => `Broker ${names} 已离线`,
      offline: (count) => `${formatCount(count)} 个分区没有 Leader，无法读写`,
      'below-min-isr': (count) => `${formatCount(count)} 个分区低于 min.insync.replicas，acks=all 的写入会失败`,
      'under-replicated': (count) => `${formatCount(count)} 个分区的同步副本不足`,
      'groups-held-back': (count) => `${formatCount(count)} 个消费者组被阻塞`,
      'groups-unavailable': '部分消费者组没有协调器，无法提交位移',
    },
    links: {
      quorum: '查看仲裁',
      brokers: '查看 Broker',
      broker: '查看 Broker',
      topic: '查看主题',
      group: '查看消费者组',
      record: '查看该消息',
      transaction: '查看事务',
    },
    repairs: {
      'skip-record': '跳过该消息',
      'reset-offsets': '重置位移',
      'abort-transaction': '中止事务',
      'terminate-transaction': '中止事务',
      'elect-preferred': '选举首选 Leader',
      balance: '均衡集群',
      drain: '排空 Broker',
      'change-retention': '修改保留期限',
      'change-min-isr': '修改 min.insync.replicas',
      'add-partitions': '增加分区',
    },
    whatToDo: '处理建议：',
    startNodes: (count, nodes) =>
      count === 0 ? '启动已停止的控制器，或恢复它们之间的网络。' : `重新启动节点 ${nodes}，或恢复其网络连接。`,
    advice: {
      'check-disk': '在该 Broker 的主机上检查磁盘和日志。',
      'check-broker': '检查该 Broker 的网络、磁盘和日志。',
      'check-consumers': '检查消费者的日志，查看是否有报错、重启，或处理时间超过 max.poll.interval.ms。',
      'remove-members': '减少消费者数量，除非空闲的消费者用作备用。',
      'change-key': '为消息使用取值更分散的键。增加分区无法分散同一个键。',
    },
    notChecked: (names) => `未检查：${names}`,
    missingFigures: '部分数据缺失',
    skipped: (check, reason) => `未完整检查：${check}。${reason}`,
    checks: {
      trends: '变化趋势',
      'slow-disk': '慢磁盘',
      'min-isr': 'min.insync.replicas',
      retention: '保留期限',
      members: '消费者组成员',
      transactions: '事务',
      'hot-key': '热点键',
      voters: '仲裁投票者',
      balance: '均衡情况',
    },
    reasons: {
      'too-early': '控制台观察该集群的时间还不够长。',
      unsupported: 'Broker 不提供该信息。',
      denied: '你的角色或控制台使用的 Kafka 用户没有权限。',
      'too-many': '可疑对象过多，一次诊断无法全部检查。',
      failed: '请求失败或超时。',
    },
    saved: (key) => `已修改 ${key}。`,
  },
});
