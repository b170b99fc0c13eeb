/**
 * What a finding's id says by itself, for alerts and silences, which outlive the evidence. An id is a cause and the
 * parts of its subject, joined by colons in the order of `PARTS`.
 */
import { excerpt } from '../../base/excerpt.ts';
import { EXIT, KtsError } from '../../base/kts-error.ts';
import { matchesPattern } from '../../base/name-pattern.ts';
import { nearestWord } from '../../base/nearest.ts';
import type { Check, Finding } from './finding.ts';

const PARTS = ['broker', 'topic', 'group', 'name'] as const;

type Part = (typeof PARTS)[number];
type Row = readonly [foundBy: Check, en: string, zh: string];

const CAUSES: Readonly<Record<Finding['cause'], Row>> = {
  'quorum-lost': ['brokers', 'The controller quorum is lost', '控制器仲裁已丢失'],
  'broker-down': ['brokers', 'Broker {broker} is offline', 'Broker {broker} 已离线'],
  'broker-flapping': ['brokers', 'Broker {broker} keeps dropping out', 'Broker {broker} 反复掉线'],
  'disk-failed': ['brokers', 'Disk {name} of broker {broker} has failed', 'Broker {broker} 的磁盘 {name} 故障'],
  'disk-full': ['brokers', 'Disk {name} of broker {broker} is low on space', 'Broker {broker} 的磁盘 {name} 空间不足'],
  'partitions-offline': ['brokers', 'Partitions have no leader', '部分分区没有 Leader'],
  'follower-behind': ['brokers', 'Broker {broker} is out of sync', 'Broker {broker} 的副本不同步'],
  'reassignment-stuck': ['brokers', 'A reassignment waits for broker {broker}', '分区重分配在等待 Broker {broker}'],
  'quorum-fragile': ['brokers', 'The quorum cannot lose a node', '控制器仲裁无法承受节点故障'],
  'hot-partition': ['brokers', 'Partition {name} gets most of the writes', '分区 {name} 承担了大部分写入'],
  'address-shared': ['addresses', 'Several brokers advertise {name}', '多个 Broker 公布了同一地址 {name}'],
  'broker-unreachable': ['addresses', 'Clients cannot reach broker {broker}', '客户端无法连接 Broker {broker}'],
  'broker-slow': ['response-times', 'Broker {broker} responds slowly', 'Broker {broker} 响应缓慢'],
  'disk-slow': ['slow-disk', 'Disk {name} of broker {broker} is slow', 'Broker {broker} 的磁盘 {name} 很慢'],
  'internal-topic-missing': ['broker-configs', '{name} cannot be created', '无法创建 {name}'],
  'replication-throttled': ['broker-configs', 'Replication is throttled', '副本复制被限流'],
  'configs-differ': ['broker-configs', 'The brokers differ in {name}', '各 Broker 的 {name} 不一致'],
  'voter-down': ['voters', 'Controller {broker} is offline', '控制器 {broker} 已离线'],
  'controller-cannot-vote': ['voters', 'Controller {broker} cannot vote', '控制器 {broker} 无法投票'],
  'requests-rejected': ['rejections', 'Requests keep failing', '请求持续被拒绝'],
  'clients-throttled': ['rejections', 'A quota throttles clients', '客户端被配额限流'],
  'replicas-skewed': ['balance', 'Replicas are unbalanced', '副本分布不均'],
  'leaders-skewed': ['balance', 'Leaders are unbalanced', 'Leader 分布不均'],
  'disk-skewed': ['balance', 'Disk use is unbalanced', '磁盘用量不均'],
  'disk-filling': [
    'disk-growth',
    'Disk {name} of broker {broker} is filling up',
    'Broker {broker} 的磁盘 {name} 即将写满',
  ],
  'certificate-expiring': ['certificates', 'Broker {broker} needs a new certificate', 'Broker {broker} 需要更新证书'],
  'clock-skewed': ['clocks', 'The clock of broker {broker} is off', 'Broker {broker} 的时钟有偏差'],
  'single-replica': ['redundancy', 'Partitions have only one replica', '部分分区只有一个副本'],
  'no-spare-replica': ['redundancy', 'Writes fail if one broker stops', '一个 Broker 停止就会导致写入失败'],
  'shared-host': ['redundancy', 'Replicas of a partition share a host', '分区的多个副本位于同一主机'],
  'single-rack': ['redundancy', 'All replicas of a partition share a rack', '分区的所有副本位于同一机架'],
  'unclean-election-enabled': ['redundancy', 'Unclean leader election is enabled', '已启用 unclean Leader 选举'],
  'open-transaction': ['transactions', 'A transaction stays open', '事务长时间未结束'],
  'subscription-missing': [
    'assignments',
    'Group {group} subscribes to a missing topic',
    '消费者组 {group} 订阅的主题不存在',
  ],
  'partitions-unassigned': [
    'assignments',
    'Group {group} reads only a part of {topic}',
    '消费者组 {group} 未读取 {topic} 的部分分区',
  ],
  'group-rebalancing': ['assignments', 'Group {group} keeps rebalancing', '消费者组 {group} 持续再均衡'],
  'idle-members': ['assignments', 'Group {group} has idle members', '消费者组 {group} 有空闲成员'],
  'record-corrupt': [
    'consumers',
    'A corrupt record in {topic} stops group {group}',
    '{topic} 中的损坏消息阻塞了 {group}',
  ],
  'consumer-throttled': [
    'consumers',
    'Group {group} is throttled on {topic}',
    '消费者组 {group} 读取 {topic} 时被限流',
  ],
  'consumer-stuck': ['consumers', 'Group {group} is stuck on {topic}', '消费者组 {group} 卡在 {topic}'],
  'consumer-not-committing': [
    'consumers',
    'Group {group} does not commit on {topic}',
    '消费者组 {group} 未提交 {topic} 的位移',
  ],
  'consumer-stopped': ['consumers', 'Group {group} has stopped reading {topic}', '消费者组 {group} 已停止读取 {topic}'],
  'consumer-slow': ['consumers', 'Group {group} cannot keep up with {topic}', '消费者组 {group} 跟不上 {topic} 的写入'],
  'offsets-rewound': ['consumers', 'Group {group} went back in {topic}', '消费者组 {group} 在 {topic} 的位移回退'],
  'offsets-jumped': ['consumers', 'Group {group} jumped ahead in {topic}', '消费者组 {group} 在 {topic} 的位移跳跃'],
  'records-expiring': [
    'retention',
    'Group {group} is about to miss records of {topic}',
    '{group} 在 {topic} 的未读消息即将过期',
  ],
  'records-lost': ['retention', 'Group {group} has missed records of {topic}', '{group} 在 {topic} 的未读消息已被删除'],
  'offset-past-end': [
    'retention',
    'Group {group} is past the end of {topic}',
    '消费者组 {group} 的位移超出 {topic} 的末尾',
  ],
  'offsets-expiring': ['retention', 'The offsets of group {group} expire soon', '消费者组 {group} 的位移即将过期'],
  'remote-read-failing': ['remote-reads', 'Remote reads of {topic} fail', '无法从远程存储读取 {topic}'],
  'remote-upload-failing': ['remote-uploads', 'Uploads of {topic} fail', '{topic} 无法上传到远程存储'],
  'state-topic-expiring': ['deletion', 'Retention deletes the state in {topic}', '保留策略会删除 {topic} 中的状态'],
  'past-timestamps': ['deletion', 'Records of {topic} have old timestamps', '{topic} 的消息时间戳过旧'],
  'records-deleted-early': ['deletion', 'Records of {topic} are deleted early', '{topic} 的消息被提前删除'],
  'retention-too-short': ['deletion', 'The retention of {topic} is very short', '{topic} 的保留期限过短'],
  'future-timestamps': ['deletion', 'Records of {topic} have future timestamps', '{topic} 的消息时间戳在未来'],
  'retention-overdue': ['deletion', 'Expired records of {topic} are not deleted', '{topic} 的过期消息未被删除'],
  'segment-not-rolling': ['deletion', 'An open segment keeps old records of {topic}', '{topic} 的日志段未滚动'],
  'retention-ignored': ['deletion', 'The retention of {topic} has no effect', '{topic} 的保留配置不生效'],
  'cleaner-stopped': ['compaction', 'Broker {broker} does not compact logs', 'Broker {broker} 的日志压实已停止'],
  'partition-uncleanable': ['compaction', 'A partition of {topic} cannot be compacted', '{topic} 有分区无法压实'],
  'compaction-blocked': ['compaction', 'The compaction of {topic} is blocked', '{topic} 的压实被阻塞'],
  'compaction-overdue': ['compaction', 'The compaction of {topic} is overdue', '{topic} 长时间未压实'],
  'keys-split': ['record-samples', 'Keys of {topic} are split over partitions', '{topic} 的键分散在不同分区'],
  'records-looping': ['record-samples', '{topic} keeps receiving the same messages', '{topic} 反复收到相同的消息'],
  'topics-looping': ['brokers', 'A mirror loop has created {topic}', '镜像循环创建了 {topic}'],
  'dead-letter-flood': ['record-samples', '{topic} receives many dead letters', '{topic} 收到大量死信'],
  'commits-one-short': [
    'consumers',
    'Group {group} stays one message behind on {topic}',
    '消费者组 {group} 在 {topic} 始终落后一条消息',
  ],
  'placeholders-written': ['record-samples', '{topic} receives placeholders', '{topic} 收到占位内容'],
  'formats-mixed': ['record-samples', '{topic} has messages in different formats', '{topic} 的消息格式不一致'],
  'fields-changed': ['record-samples', 'The fields of {topic} have changed', '{topic} 的字段已变化'],
  'records-repeated': ['record-samples', '{topic} receives duplicates', '{topic} 收到重复消息'],
  'records-unordered': ['record-samples', 'Messages of {topic} are out of order', '{topic} 的消息乱序'],
  'deletes-ineffective': ['record-samples', 'Deletes in {topic} remove no keys', '{topic} 中的删除不会移除键'],
  'keys-unsuitable': ['record-samples', 'The keys of {topic} may be unsuitable', '{topic} 的键可能不合适'],
  'ids-churning': [
    'record-samples',
    '{topic} keeps getting new producers or schemas',
    '{topic} 不断出现新的生产者或 Schema',
  ],
  'transactions-aborting': ['record-samples', 'Most transactions in {topic} abort', '{topic} 的多数事务被中止'],
  'traffic-stopped': ['record-samples', '{topic} no longer receives messages', '{topic} 不再收到消息'],
  'partitions-unused': ['record-samples', 'Partitions of {topic} receive nothing', '{topic} 的部分分区没有写入'],
  'keys-misaligned': ['record-samples', '{topic} is not co-partitioned', '{topic} 与其他主题的分区方式不一致'],
  'schema-unknown': ['schema-ids', '{topic} uses an unknown schema', '{topic} 使用了未知的 Schema'],
  'topic-misnamed': ['assignments', 'The name {topic} may be a mistake', '主题名 {topic} 可能有误'],
  'dead-letter-partitions': ['consumers', '{topic} has fewer partitions than its source', '{topic} 的分区少于源主题'],
  'segments-too-small': ['leaks', '{topic} creates too many segments', '{topic} 产生过多日志段'],
  'tombstones-expiring': ['consumers', 'A group may miss deletes in {topic}', '消费者组可能错过 {topic} 中的删除'],
  'groups-leaking': ['leaks', 'Groups named {name} pile up', '名为 {name} 的消费者组不断累积'],
  'topics-leaking': ['leaks', 'Topics named {name} pile up', '名为 {name} 的主题不断累积'],
  'members-leaking': ['leaks', 'Group {group} keeps gaining members', '消费者组 {group} 的成员不断增加'],
  'connections-leaking': ['client-load', 'Broker {broker} has many idle connections', 'Broker {broker} 有大量空闲连接'],
  'requests-flooding': [
    'client-load',
    'A client floods broker {broker} with requests',
    '有客户端向 Broker {broker} 发送大量请求',
  ],
  'commits-flooding': ['leaks', 'Groups commit very often', '位移提交过于频繁'],
  'connect-storage-shared': [
    'connectors',
    'Connect clusters share their storage topics',
    '多个 Connect 集群共用存储主题',
  ],
  'connect-down': ['connectors', 'Kafka Connect is unavailable', 'Kafka Connect 不可用'],
  'connector-failed': ['connectors', 'Connector {name} has failed', '连接器 {name} 已失败'],
  'connector-idle': ['connectors', 'Connector {name} is not working', '连接器 {name} 未在工作'],
  'mirror-stalled': ['mirrors', 'Mirror {name} has stalled', '镜像 {name} 已停滞'],
  'heartbeats-missing': ['mirrors', 'No mirror heartbeats arrive in {topic}', '{topic} 未收到镜像心跳'],
  'mirror-incomplete': ['mirrors', 'Mirror {name} is incomplete', '镜像 {name} 不完整'],
  'mirror-behind': ['mirrors', 'Mirror {name} is behind', '镜像 {name} 落后'],
  'backup-unusable': ['backups', '{name} has no usable backup', '{name} 中没有可用的备份'],
  'backup-overdue': ['backups', 'A backup in {name} is overdue', '{name} 的备份已逾期'],
};

interface FindingId extends Partial<Record<Part, string>> {
  /** The check that has to run before the finding counts as gone. */
  readonly check: Check;
  readonly headline: Readonly<Record<'en' | 'zh', string>>;
}

/** Each of these is one finding for all affected topics. */
const SUMMARIES: readonly Finding['cause'][] = [
  'partitions-offline',
  'replication-throttled',
  'single-replica',
  'no-spare-replica',
  'shared-host',
  'single-rack',
  'unclean-election-enabled',
];

export const sumsUpTopics = (id: string): boolean => SUMMARIES.some((cause) => cause === id.split(':')[0]);

/** Escapes `*`, so that an id selects only its own finding when it is used as a pattern. */
export function findingId(cause: Finding['cause'], subject: string | number | undefined): string {
  if (subject === undefined) return cause;
  return `${cause}:${subject}`.replace(/%(?=2A|25)/g, '%25').replaceAll('*', '%2A');
}

/** A cause that another release has stored is its own headline. */
export function parseFindingId(id: string): FindingId {
  const [cause = '', ...rest] = id.replace(/%2A|%25/g, decodeURIComponent).split(':');
  const [check, en, zh]: Row = CAUSES[cause as Finding['cause']] ?? ['brokers', cause, cause];
  const names = PARTS.filter((part) => en.includes(`{${part}}`));
  // Only the last part can contain colons.
  const parts = Object.fromEntries(
    names.map((name, at) => [name, rest.slice(at, at < names.length - 1 ? at + 1 : undefined).join(':')]),
  );
  const suffix = names.length === 0 && rest.length > 0 ? ` (${rest.join(':')})` : '';
  const fill = (template: string) => template.replace(/\{(\w+)\}/g, (_, name) => parts[name] ?? '') + suffix;
  return { ...parts, check, headline: { en: fill(en), zh: fill(zh) } };
}

/** A rule or a silence with a misspelled cause would never match. */
export function requireKnownCause(pattern: string): void {
  const [cause = ''] = pattern.split(':');
  // A wildcard may also span the colon.
  const start = cause.replace(/\*.*/s, '*');
  if (cause !== '' && Object.keys(CAUSES).some((known) => matchesPattern(start, known))) return;
  const near = nearestWord(cause, Object.keys(CAUSES));
  throw new KtsError(`unknown cause '${excerpt(cause, 100)}'`, {
    hint: near === undefined ? 'use the id of a finding, such as broker-down:2' : `did you mean ${near}?`,
    exitCode: EXIT.usage,
  });
}
