/** The wording of each cause: a title that says what is wrong, and the evidence with its meaning. */
import { type BrokerShare, type Cause, MAX_POLL_INTERVAL_MS } from '../../../../admin/diagnosis/finding.ts';
import { formatBytes, formatCount, formatCountOf, formatDuration, formatRate, unbroken } from '../../format.ts';
import { defineStrings, language } from '../../language.ts';
import { formatShare } from '../brokers.tsx';

type Wording = readonly [title: string, evidence: string];
type Wordings = { [Name in Cause['cause']]: (cause: Extract<Cause, { cause: Name }>) => Wording };

const MAX_SPLIT_BROKERS = 6;

const log = ({ topic, partition }: { topic: string; partition: number }) => `${topic}-${partition}`;
const majority = (voters: readonly number[]) => Math.floor(voters.length / 2) + 1;
const used = (disk: { totalBytes: number; usableBytes: number }) => formatShare(1 - disk.usableBytes / disk.totalBytes);
const limitOf = ({ config, limit }: { config: string; limit: number }) =>
  config === 'retention.ms' ? formatDuration(limit) : formatBytes(limit);

/** Such as `97 / 2 / 1`, or the range if there are many brokers. */
function split(shares: readonly BrokerShare[], format: (value: number) => string = formatCount): string {
  const values = shares.map(({ value }) => value);
  // Counts are short enough to stay on one line.
  const separator = format === formatCount ? unbroken(' / ') : ' / ';
  if (values.length <= MAX_SPLIT_BROKERS) return values.map((value) => unbroken(format(value))).join(separator);
  return `${format(Math.min(...values))} – ${format(Math.max(...values))}`;
}

/** Omits the parts that do not apply. */
const sentences = (...parts: (string | false | null)[]) => parts.filter(Boolean).join(language === 'zh' ? '' : ' ');

const alsoIn = ({ partitionCount: count }: { partitionCount: number }) =>
  count > 1 && `${formatCountOf(count, 'partition')} of the topic are affected.`;
const alsoInChinese = ({ partitionCount: count }: { partitionCount: number }) =>
  count > 1 && `该主题共有 ${formatCount(count)} 个分区受影响。`;

const WORDINGS = defineStrings<Wordings>({
  en: {
    'quorum-lost': ({ voters }) => [
      'The controller quorum is lost',
      sentences(
        voters.length > 0
          ? `No controller is active, and ${majority(voters)} of the voters ${voters.join(', ')} must be up to elect one.`
          : 'No controller is active, and a majority of the voters must elect one.',
        'Until then, no partition gets a new leader, and topics and configs cannot change.',
      ),
    ],
    'broker-down': ({ broker, address, isFenced, isVoter, downForMs }) => [
      isFenced ? `Broker ${broker} is offline` : `Broker ${broker} does not respond`,
      sentences(
        `${address ?? 'The broker'} ${downForMs > 0 ? `has been unavailable for at least ${formatDuration(downForMs)}` : 'is unavailable'}.`,
        !isFenced && 'The controller has not fenced it, so its partitions have no new leaders yet.',
        isVoter && 'It is also a voter of the controller quorum.',
      ),
    ],
    'voter-down': ({ node, voters }) => [
      `Controller ${node} is offline`,
      `It has stopped fetching the metadata log. The quorum needs ${majority(voters)} of the voters ${voters.join(', ')}.`,
    ],
    'disk-failed': ({ broker, path }) => [
      `A disk of broker ${broker} has failed`,
      `The log directory ${path} is offline, and so are its replicas.`,
    ],
    'disk-full': (disk) => [
      `The disk of broker ${disk.broker} is ${used(disk)} full`,
      sentences(
        `${disk.path} has ${formatBytes(disk.usableBytes)} of ${formatBytes(disk.totalBytes)} free.`,
        disk.largest && `Its largest topic is ${disk.largest.topic}, with ${formatBytes(disk.largest.sizeBytes)}.`,
      ),
    ],
    'disk-slow': ({ broker, path }) => [
      `A disk of broker ${broker} is slow`,
      `Writes to ${path} take unusually long, which delays producers and replication.`,
    ],
    'remote-upload-failing': (upload) => [
      `Segments of ${upload.topic} are not reaching remote storage`,
      sentences(
        `The upload of ${log(upload)} from offset ${formatCount(upload.offset)} has not finished for ${formatDuration(upload.failingForMs)}.`,
        alsoIn(upload),
        'Local segments are kept until they are uploaded, so the disks fill up. If the store is down, old messages cannot be read either. Producers, and consumers of local messages, are not affected.',
      ),
    ],
    'remote-read-failing': (read) => [
      `Old messages of ${read.topic} cannot be read from remote storage`,
      `A ${read.readCommitted ? 'read_committed ' : ''}fetch at offset ${formatCount(read.offset)} of ${log(read)} fails with ${read.errorName}. ${read.readCommitted ? 'Only read_committed consumers' : 'Consumers'} stop there. Producers, and consumers of local messages, are not affected.`,
    ],
    'partitions-offline': ({ count, partitions }) => [
      `${formatCountOf(count, 'partition')} ${count === 1 ? 'has' : 'have'} no leader`,
      `Clients can neither read nor write ${partitions.slice(0, 3).map(log).join(', ')}${count > 3 ? ' and others' : ''}. The brokers are up, so the controller's log should say why no replica is elected.`,
    ],
    'follower-behind': ({ broker, behindForMs }) => [
      `Broker ${broker} cannot keep up with replication`,
      `It responds, but its replicas have been out of sync for at least ${formatDuration(behindForMs)}.`,
    ],
    'leaders-skewed': ({ shares, notPreferred }) => [
      `Leaders are uneven: ${split(shares)}`,
      sentences(
        'A leader handles the reads and writes of its partition.',
        notPreferred > 0
          ? `An election would return ${formatCountOf(notPreferred, 'partition')} to the preferred leader, without moving data.`
          : 'The preferred leaders are uneven too, so an election would not help.',
      ),
    ],
    'replicas-skewed': ({ shares }) => [
      `Replicas are uneven: ${split(shares)}`,
      'Kafka does not move replicas by itself, for example to a new broker.',
    ],
    'disk-skewed': ({ shares }) => [
      `Disk use is uneven: ${split(shares, formatBytes)}`,
      'Some brokers store much more data than others.',
    ],
    'consumer-stuck': (stuck) => [
      `${stuck.group} is stuck on one message of ${stuck.topic}`,
      sentences(
        `Its consumers have not got past offset ${formatCount(stuck.offset)} of ${log(stuck)} for at least ${formatDuration(stuck.stuckForMs)}. The lag is ${formatCountOf(stuck.lag, 'message')}.`,
        alsoIn(stuck),
        'If they commit in batches, a later message may be at fault.',
        stuck.stuckForMs < MAX_POLL_INTERVAL_MS && 'A consumer that commits less often looks the same.',
      ),
    ],
    'group-rebalancing': ({ group, rebalances, observedMs, mayBeDeployment }) => [
      rebalances > 1 ? `${group} keeps rebalancing` : `The rebalance of ${group} does not end`,
      sentences(
        rebalances > 1
          ? `It has rebalanced at least ${formatCount(rebalances)} times in ${formatDuration(observedMs)}.`
          : `It has been rebalancing for at least ${formatDuration(observedMs)}.`,
        mayBeDeployment
          ? 'No new member has left again, so this may be a rolling deployment.'
          : 'Every rebalance interrupts consumption.',
      ),
    ],
    'idle-members': ({ group, members, partitions, topics }) => [
      `${group} has more members than partitions`,
      `${formatCountOf(members, 'member')} share ${formatCountOf(partitions, 'partition')} of ${topics.join(', ')}. Each partition has one consumer, so the others are idle.`,
    ],
    'hot-partition': ({ key, ...hot }) => [
      `${log(hot)} receives ${formatShare(hot.share)} of the topic's messages`,
      sentences(
        `It is one of ${formatCountOf(hot.partitionCount, 'partition')}, and receives ${formatRate(hot.messagesPerSecond)} messages/s.`,
        key && `${formatShare(key.share)} of its newest messages have the key “${key.text}”.`,
      ),
    ],
    'open-transaction': (open) => [
      `${open.isHanging ? 'A hanging' : 'An open'} transaction blocks ${log(open)}`,
      sentences(
        `Producer ${open.transactionalId === null ? open.producerId : `${open.transactionalId} (ID ${open.producerId})`} has kept it open for at least ${formatDuration(open.openForMs)}, so read_committed consumers stop at offset ${formatCount(open.offset)}.`,
        open.isHanging && 'Its coordinator does not know it and will never end it.',
      ),
    ],
    'records-lost': (lost) => [
      `Messages of ${lost.topic} were deleted before ${lost.group} read them`,
      sentences(
        `The group is at offset ${formatCount(lost.offset)} of ${log(lost)}, but the log starts at ${formatCount(lost.startOffset)}. It has missed up to ${formatCountOf(lost.records, 'message')}.`,
        alsoIn(lost),
      ),
    ],
    'records-expiring': (risk) => [
      `${risk.group} is about to lose unread messages of ${risk.topic}`,
      sentences(
        `${risk.config} is ${limitOf(risk)}, so the oldest unread message of ${log(risk)} may be deleted ${risk.inMs === null ? 'as the log grows' : risk.inMs > 0 ? `in ${formatDuration(risk.inMs)}` : 'at any moment'}. The lag is ${formatCountOf(risk.lag, 'message')}.`,
        alsoIn(risk),
      ),
    ],
    'offset-past-end': (past) => [
      `The offset of ${past.group} is past the end of ${log(past)}`,
      sentences(
        `The group has committed offset ${formatCount(past.offset)}, but the log ends at ${formatCount(past.endOffset)}. Its consumers may skip messages without an error.`,
        alsoIn(past),
      ),
    ],
  },
  zh: {
    'quorum-lost': ({ voters }) => [
      '控制器仲裁已丢失',
      sentences(
        '没有活动控制器。',
        voters.length > 0 && `选举需要投票者 ${voters.join('、')} 中的 ${majority(voters)} 个在线。`,
        '在恢复之前，分区无法选出新的 Leader，主题和配置也无法更改。',
      ),
    ],
    'broker-down': ({ broker, address, isFenced, isVoter, downForMs }) => [
      isFenced ? `Broker ${broker} 已离线` : `Broker ${broker} 没有响应`,
      sentences(
        `${address ?? '该 Broker'} ${downForMs > 0 ? `已至少 ${formatDuration(downForMs)}不可用` : '不可用'}。`,
        !isFenced && '控制器尚未将其隔离，因此其分区还没有新的 Leader。',
        isVoter && '它也是控制器仲裁的投票者。',
      ),
    ],
    'voter-down': ({ node, voters }) => [
      `控制器 ${node} 已离线`,
      `它已停止拉取元数据日志。仲裁需要投票者 ${voters.join('、')} 中的 ${majority(voters)} 个在线。`,
    ],
    'disk-failed': ({ broker, path }) => [`Broker ${broker} 的磁盘发生故障`, `日志目录 ${path} 及其中的副本已离线。`],
    'disk-full': (disk) => [
      `Broker ${disk.broker} 的磁盘已使用 ${used(disk)}`,
      sentences(
        `${disk.path} 共 ${formatBytes(disk.totalBytes)}，剩余 ${formatBytes(disk.usableBytes)}。`,
        disk.largest && `其中最大的主题是 ${disk.largest.topic}，占 ${formatBytes(disk.largest.sizeBytes)}。`,
      ),
    ],
    'disk-slow': ({ broker, path }) => [
      `Broker ${broker} 的磁盘响应缓慢`,
      `写入 ${path} 的耗时异常，会拖慢生产者和副本同步。`,
    ],
    'remote-upload-failing': (upload) => [
      `${upload.topic} 的日志段未能上传到远程存储`,
      sentences(
        `${log(upload)} 从位移 ${formatCount(upload.offset)} 开始的上传已持续 ${formatDuration(upload.failingForMs)}仍未完成。`,
        alsoInChinese(upload),
        '本地日志段在上传前不会删除，磁盘占用会持续增长。如果存储服务不可用，旧消息也无法读取。写入和本地消息的读取不受影响。',
      ),
    ],
    'remote-read-failing': (read) => [
      `无法从远程存储读取 ${read.topic} 的旧消息`,
      `${read.readCommitted ? '以 read_committed ' : ''}拉取 ${log(read)} 的位移 ${formatCount(read.offset)} 时返回 ${read.errorName}。${read.readCommitted ? '只有 read_committed ' : ''}消费者会停在此处。写入和本地消息的读取不受影响。`,
    ],
    'partitions-offline': ({ count, partitions }) => [
      `${formatCount(count)} 个分区没有 Leader`,
      `${partitions.slice(0, 3).map(log).join('、')} ${count > 3 ? '等分区' : ''}所在的 Broker 均在线，但没有副本当选。客户端无法读写这些分区，原因请查看控制器的日志。`,
    ],
    'follower-behind': ({ broker, behindForMs }) => [
      `Broker ${broker} 的副本同步跟不上`,
      `它能够响应，但其副本已至少 ${formatDuration(behindForMs)}未同步。`,
    ],
    'leaders-skewed': ({ shares, notPreferred }) => [
      `Leader 分布不均：${split(shares)}`,
      sentences(
        'Leader 负责其分区的读写。',
        notPreferred > 0
          ? `选举可让 ${formatCount(notPreferred)} 个分区回到首选 Leader，且无需迁移数据。`
          : '首选 Leader 的分布同样不均，因此选举无法解决。',
      ),
    ],
    'replicas-skewed': ({ shares }) => [
      `副本分布不均：${split(shares)}`,
      'Kafka 不会自动迁移副本，即使加入了新的 Broker。',
    ],
    'disk-skewed': ({ shares }) => [
      `磁盘用量不均：${split(shares, formatBytes)}`,
      '部分 Broker 存储的数据远多于其他 Broker。',
    ],
    'consumer-stuck': (stuck) => [
      `${stuck.group} 卡在 ${stuck.topic} 的一条消息上`,
      sentences(
        `其消费者已至少 ${formatDuration(stuck.stuckForMs)}未能越过 ${log(stuck)} 的位移 ${formatCount(stuck.offset)}，积压 ${formatCount(stuck.lag)} 条消息。`,
        alsoInChinese(stuck),
        '如果它们按批提交，出问题的也可能是之后的消息。',
        stuck.stuckForMs < MAX_POLL_INTERVAL_MS && '提交间隔比这更长的消费者也会有同样的表现。',
      ),
    ],
    'group-rebalancing': ({ group, rebalances, observedMs, mayBeDeployment }) => [
      rebalances > 1 ? `${group} 反复再均衡` : `${group} 的再均衡迟迟未结束`,
      sentences(
        rebalances > 1
          ? `它在 ${formatDuration(observedMs)}内至少再均衡了 ${formatCount(rebalances)} 次。`
          : `再均衡已持续至少 ${formatDuration(observedMs)}。`,
        mayBeDeployment ? '新加入的成员都没有再离开，因此这可能是一次滚动部署。' : '每次再均衡都会中断消费。',
      ),
    ],
    'idle-members': ({ group, members, partitions, topics }) => [
      `${group} 的成员数多于分区数`,
      `${formatCount(members)} 个成员共用 ${topics.join('、')} 的 ${formatCount(partitions)} 个分区。每个分区只有一个消费者，其余成员处于空闲状态。`,
    ],
    'hot-partition': ({ key, ...hot }) => [
      `${log(hot)} 承担了该主题 ${formatShare(hot.share)} 的消息`,
      sentences(
        `该主题有 ${formatCount(hot.partitionCount)} 个分区，此分区每秒写入 ${formatRate(hot.messagesPerSecond)} 条消息。`,
        key && `其最新消息中有 ${formatShare(key.share)} 的键是“${key.text}”。`,
      ),
    ],
    'open-transaction': (open) => [
      `${open.isHanging ? '悬挂事务' : '未结束的事务'}阻塞了 ${log(open)}`,
      sentences(
        `生产者 ${open.transactionalId === null ? `${open.producerId} ` : `${open.transactionalId}（ID ${open.producerId}）`}的事务已持续至少 ${formatDuration(open.openForMs)}，read_committed 消费者只能读到位移 ${formatCount(open.offset)}。`,
        open.isHanging && '其协调器并不知晓该事务，永远不会结束它。',
      ),
    ],
    'records-lost': (lost) => [
      `${lost.topic} 的消息在 ${lost.group} 读取之前已被删除`,
      sentences(
        `该组位于 ${log(lost)} 的位移 ${formatCount(lost.offset)}，而日志从 ${formatCount(lost.startOffset)} 开始，最多错过了 ${formatCount(lost.records)} 条消息。`,
        alsoInChinese(lost),
      ),
    ],
    'records-expiring': (risk) => [
      `${risk.group} 即将丢失 ${risk.topic} 中未读的消息`,
      sentences(
        `${risk.config} 为 ${limitOf(risk)}，${log(risk)} 中最早的未读消息${risk.inMs === null ? '可能随日志增长' : risk.inMs > 0 ? `可能在 ${formatDuration(risk.inMs)}后` : '随时可能'}被删除。当前积压 ${formatCount(risk.lag)} 条消息。`,
        alsoInChinese(risk),
      ),
    ],
    'offset-past-end': (past) => [
      `${past.group} 的位移超出了 ${log(past)} 的末尾`,
      sentences(
        `该组已提交位移 ${formatCount(past.offset)}，而日志末尾是 ${formatCount(past.endOffset)}。其消费者可能在没有报错的情况下跳过消息。`,
        alsoInChinese(past),
      ),
    ],
  },
});

export function wordingOf(cause: Cause): Wording {
  return (WORDINGS[cause.cause] as (cause: Cause) => Wording)(cause);
}
