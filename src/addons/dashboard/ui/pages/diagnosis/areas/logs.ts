/** The Chinese wording for retention, compaction and tiered storage. */

import type { AreaText } from '../../../../../diagnosis/area-text.ts';
import type { LogArea } from '../../../../../diagnosis/logs/causes.ts';
import { timestampText } from '../../../../../diagnosis/logs/timestamp-text.ts';
import { formatBytes, formatCount, formatDuration } from '../../../format.ts';
import { alsoInChinese, log, sentences } from './phrases.ts';

const amount = ({ config }: { config: string }, value: number) =>
  config.endsWith('.ms') ? formatDuration(value) : formatBytes(value);

export const LOG_TEXT: AreaText<LogArea> = {
  causes: {
    'state-topic-expiring': (one) => [
      `保留策略会删除 ${one.owner} 存放在 ${one.topic} 中的状态`,
      `该主题的 cleanup.policy 包含 delete。${one.hasLost ? '已有消息被删除，请先保存运行中服务的状态，再重启它。' : ''}`,
    ],
    'past-timestamps': (one) => [
      `${log(one)} 的新消息带有已过期的时间戳`,
      sentences(
        `最大的时间戳是 ${timestampText(one.timestamp)}，而 retention.ms 为 ${formatDuration(one.retentionMs)}。下一次保留检查就会删除这些消息。`,
        alsoInChinese(one),
      ),
    ],
    'records-deleted-early': (one) => [
      `${log(one)} 的消息写入后很快就被删除`,
      sentences(
        `最近 ${formatDuration(one.withinMs)}内写入的消息已不存在，而 retention.ms 为 ${formatDuration(one.retentionMs)}。`,
        alsoInChinese(one),
      ),
    ],
    'retention-too-short': (one) => [
      `主题 ${one.topic} 的消息只保留 ${formatDuration(one.retentionMs)}`,
      `retention.ms=${one.retentionMs} 可能是清空主题后忘记恢复，也可能是单位有误。`,
    ],
    'future-timestamps': (one) => [
      `未来的时间戳推迟了 ${log(one)} 的清理`,
      sentences(
        `位移 ${one.offset} 处消息的时间戳是 ${timestampText(one.timestamp)}。在此之前，其所在及之后的日志段都不会按时间清理。`,
        alsoInChinese(one),
      ),
    ],
    'segment-not-rolling': (one) => [
      `日志段未滚动，${log(one)} 的消息超出了保留期限`,
      sentences(
        `日志中存有 ${amount(one, one.actual)} 的消息，而保留上限为 ${amount(one, one.limit)}。删除以整个日志段为单位，而 ${one.config} 为 ${amount(one, one.segmentLimit)}。`,
        alsoInChinese(one),
      ),
    ],
    'retention-overdue': (one) => [
      `${log(one)} 的过期消息尚未删除`,
      sentences(
        `日志中存有 ${amount(one, one.actual)} 的消息，而 ${one.config} 为 ${amount(one, one.limit)}。Broker ${one.broker} 每 ${formatDuration(one.checkIntervalMs)}检查一次保留期限。`,
        alsoInChinese(one),
      ),
    ],
    'retention-ignored': (one) => [
      `${one.topic} 的 cleanup.policy 不含 delete，保留期限不起作用`,
      `最早的消息已存在 ${formatDuration(one.ageMs)}，而 retention.ms 为 ${formatDuration(one.retentionMs)}。`,
    ],
    'cleaner-stopped': (one) => [
      `Broker ${one.broker} 的日志清理器${one.isDisabled ? '已禁用' : '已崩溃'}`,
      '该 Broker 上的压实主题会无限增长。',
    ],
    'partition-uncleanable': (one) => [
      `日志清理器已放弃压实 ${log(one)}`,
      sentences(`Broker ${one.broker} 在出错后将该分区标记为不可清理，它会无限增长。`, alsoInChinese(one)),
    ],
    'compaction-blocked': (one) => [
      `未结束的事务阻塞了 ${log(one)} 的压实`,
      sentences(
        `生产者 ${one.producerId} 在位移 ${one.offset} 开始了该事务，清理器只能处理到此处。`,
        alsoInChinese(one),
      ),
    ],
    'compaction-overdue': (one) => [
      `${log(one)} 未按时压实`,
      sentences(
        `Broker ${one.broker} 仍存有一条在 ${formatDuration(one.ageMs)}前就已被位移 ${one.offset} 取代的消息。`,
        alsoInChinese(one),
      ),
    ],
    'remote-read-failing': (read) => [
      `无法从远程存储读取 ${read.topic} 的旧消息`,
      `${read.readCommitted ? '以 read_committed ' : ''}拉取 ${log(read)} 的位移 ${formatCount(read.offset)} 时返回 ${read.errorName}。${read.readCommitted ? '只有 read_committed ' : ''}消费者会停在此处。写入和本地消息的读取不受影响。`,
    ],
    'remote-upload-failing': (upload) => [
      `${upload.topic} 的日志段未能上传到远程存储`,
      sentences(
        `${log(upload)} 从位移 ${formatCount(upload.offset)} 开始的上传已持续 ${formatDuration(upload.failingForMs)}仍未完成。`,
        alsoInChinese(upload),
        '本地日志段在上传前不会删除，磁盘占用会持续增长。如果存储服务不可用，旧消息也无法读取。写入和本地消息的读取不受影响。',
      ),
    ],
  },
  possibleCauses: {
    'old-timestamps': '消息写入时带有过旧的时间戳，因此每次保留检查都会删除它们。请将新消息的时间戳与当前时间对比。',
    'records-purged': '有客户端在删除消息。此时 Broker 日志会显示新的起始位移，但没有超出保留期限的记录。',
    'retention-just-changed': '保留期限刚被缩短，或 Broker 刚刚启动。此时该问题会在下一次保留检查后消失。',
    'deletion-failing': 'Broker 无法删除日志段，或其时钟偏慢。请检查其日志和时钟。',
    'cleaner-failed': '清理器已崩溃，或已将该分区标记为不可清理。此时清理器的日志中会有错误。',
    'cleaner-behind':
      '清理器太慢。此时其日志中没有错误，请检查 log.cleaner.threads、log.cleaner.backoff.ms 和 log.cleaner.io.max.bytes.per.second。',
    'segment-idle': '这些消息位于活动日志段，而活动日志段不会被压实。此时下一次写入会使其滚动，问题随之消失。',
  },
  advice: {
    'fix-timestamps': '让生产者以毫秒为单位发送当前时间',
    'use-append-time': '如果消费者不需要生产者的时间戳，可改由 Broker 为新消息设置时间戳',
    'limit-size': '所有消费者都读过该消息后，可用 retention.bytes 或 kts delete-records 删除其日志段',
    'roll-sooner': '如果消费者不再需要过期的消息，可让日志段更早滚动，以便保留策略删除它们',
    'compact-only': '如果只有该服务使用此主题，可改为永久保留每个键的最新消息，日志压实只会删除较早的消息',
    'check-cleaner': (one) => `在 Broker ${one.broker} 的日志中查找清理器的错误，排除原因后重启该 Broker`,
    'enable-cleaner': (one) => `设置 log.cleaner.enable=true 并保留至少一个清理线程，然后重启 Broker ${one.broker}`,
    'check-retention-often': (one) => `缩短 log.retention.check.interval.ms，然后重启 Broker ${one.broker}`,
    'check-store': '在分区 Leader 的日志中查找存储服务的错误，并检查存储桶、凭据和网络',
    'restore-object': '在分区 Leader 的服务器日志中找到对象名称，然后恢复该对象',
  },
  checks: {
    deletion: '过期消息的删除',
    compaction: '日志压实',
    'tiered-deletion': '分层存储主题的过期删除',
    'unsampled-compaction': '未抽样日志的压实',
    'remote-uploads': '远程存储的上传',
    'remote-reads': '远程存储的读取',
  },
};
