/** The causes that concern compaction, stray logs and tiered storage. */
import { partitionText } from '../../../../admin/topics/partition-list.ts';
import { counted, countText } from '../../../../base/plural.ts';
import type { StrayStatus } from '../../../../config/status-keys.ts';
import type { LogPlace, Place } from '../../evidence.ts';
import { alsoInChinese, placeText } from '../../wording/phrases.ts';
import type { Style } from '../../wording/style.ts';
import { define } from '../definition.ts';

const unaffected = (say: Style) => `Producers, and consumers of local ${say.record}s, are not affected.`;

export const COMPACTION_CAUSES = {
  'cleaner-stopped': define<{ broker: number; isDisabled: boolean }>('compaction', 700).as({
    title: ['Broker {broker} does not compact logs', 'Broker {broker} 的日志压实已停止'],
    en: (finding) => [
      `the log cleaner of broker ${finding.broker} ${finding.isDisabled ? 'is disabled' : 'has died'}`,
      'Compacted topics grow without limit on this broker.',
    ],
    zh: (finding) => [
      `Broker ${finding.broker} 的日志清理器${finding.isDisabled ? '已禁用' : '已崩溃'}`,
      '该 Broker 上的压实主题会无限增长。',
    ],
    reference: [
      'A broker has compacted logs, but its cleaner is disabled or has died.',
      'Enable the cleaner, or fix its error.',
    ],
  }),
  'partition-uncleanable': define<{ broker: number } & LogPlace>('compaction', 710).as({
    title: ['A partition of {topic} cannot be compacted', '{topic} 有分区无法压实'],
    en: (finding) => [
      `the log cleaner has given up on ${placeText(finding)}`,
      `After an error, broker ${finding.broker} has marked the partition as uncleanable, so it grows without limit.`,
    ],
    zh: (finding) => [
      `日志清理器已放弃压实 ${partitionText(finding)}`,
      `Broker ${finding.broker} 在出错后将该分区标记为不可清理，它会无限增长。`,
      alsoInChinese(finding),
    ],
    reference: ['The cleaner has given up on a partition.', "Fix the error in the broker's log, and restart it."],
  }),
  /** The record at `offset` replaced an earlier one `ageMs` ago, which still exists. */
  'compaction-overdue': define<
    {
      offset: number;
      ageMs: number;
      sizeBytes: number;
      broker: number;
    } & LogPlace
  >('compaction', 730).as({
    needsGrace: true,
    title: ['The compaction of {topic} is overdue', '{topic} 长时间未压实'],
    en: (finding, say) => [
      `the compaction of ${placeText(finding)} is overdue`,
      `Broker ${finding.broker} still has a ${say.record} that offset ${finding.offset} replaced ${say.span(finding.ageMs)} ago.`,
    ],
    zh: (finding, say) => [
      `${partitionText(finding)} 未按时压实`,
      `Broker ${finding.broker} 仍存有一条在 ${say.span(finding.ageMs)}前就已被位移 ${finding.offset} 取代的消息。`,
      alsoInChinese(finding),
    ],
    reference: ['A part of a log that should be compacted has two records with one key.', "Check the cleaner's log."],
  }),
  'compaction-blocked': define<{ offset: number; producerId: number } & LogPlace>('compaction', 720).as({
    needsGrace: true,
    fault: (finding) => `producer ${finding.producerId}`,
    title: ['The compaction of {topic} is blocked', '{topic} 的压实被阻塞'],
    en: (finding) => [
      `an open transaction blocks the compaction of ${placeText(finding)}`,
      `Producer ${finding.producerId} began it at offset ${finding.offset}, and the cleaner stops there.`,
    ],
    zh: (finding) => [
      `未结束的事务阻塞了 ${partitionText(finding)} 的压实`,
      `生产者 ${finding.producerId} 在位移 ${finding.offset} 开始了该事务，清理器只能处理到此处。`,
      alsoInChinese(finding),
    ],
    reference: ['Compaction is overdue, and a transaction is open in the partition.', 'End the transaction.'],
  }),
};

export const STRAY_CAUSES = {
  'stray-logs': define<{ broker: number } & Omit<StrayStatus, 'directories'>>('stray-logs', 845).as({
    title: ['Broker {broker} keeps stray logs', 'Broker {broker} 上留有游离日志'],
    en: ({ broker, count, sizeBytes, largest }, say) => [
      `broker ${broker} keeps ${counted(count, 'stray log')}${sizeBytes === null ? '' : ` of ${say.bytes(sizeBytes)}`}`,
      `A stray log is not served, and retention does not apply to it. It may be the last copy of its ${say.record}s.`,
      ...largest.map((log) => `${log.path} (${log.sizeBytes === null ? 'size unknown' : say.bytes(log.sizeBytes)})`),
      count > largest.length && "The broker's log names the others.",
    ],
    zh: ({ broker, count, sizeBytes, largest }, say) => [
      `Broker ${broker} 上留有 ${countText(count)} 个游离日志${sizeBytes === null ? '' : `，共 ${say.bytes(sizeBytes)}`}`,
      '游离日志不对外提供服务，也不受保留策略约束。它可能是其中消息的最后一份副本。',
      ...largest.map((log) => `${log.path}（${log.sizeBytes === null ? '大小未知' : say.bytes(log.sizeBytes)}）`),
      count > largest.length && '其余游离日志见该 Broker 的日志。',
    ],
    reference: [
      'A broker has a directory that ends in `-stray`. This is a notice.',
      "If nobody needs its records, remove it on the broker's host.",
    ],
  }),
};

export const TIERED_CAUSES = {
  /** A fetch of the remote `offset` fails. `partitionCount` counts only the partitions that were probed. */
  'remote-read-failing': define<
    {
      offset: number;
      /** Set if only a `read_committed` fetch fails. */
      readCommitted?: boolean;
      partitionCount: number;
      errorName: string;
    } & Place
  >('remote-reads', 170).as({
    thresholds: {
      /** Kafka also fails a remote read while its reader threads are busy, so one failure is no evidence. */
      attempts: 3,
    },
    title: ['Remote reads of {topic} fail', '无法从远程存储读取 {topic}'],
    en: (finding, say) => [
      `old ${say.record}s of ${placeText(finding)} cannot be read from remote storage`,
      `A ${finding.readCommitted ? 'read_committed ' : ''}fetch at offset ${finding.offset} fails with ${finding.errorName}${finding.errorName === 'CORRUPT_MESSAGE' ? ', so an object is missing or corrupt' : ''}.`,
      `${finding.readCommitted ? 'Only read_committed consumers' : 'Consumers'} stop at this offset. ${unaffected(say)}`,
    ],
    zh: (read) => [
      `无法从远程存储读取 ${read.topic} 的旧消息`,
      `${read.readCommitted ? '以 read_committed ' : ''}拉取 ${partitionText(read)} 的位移 ${countText(read.offset)} 时返回 ${read.errorName}。${read.readCommitted ? '只有 read_committed ' : ''}消费者会停在此处。写入和本地消息的读取不受影响。`,
    ],
    reference: ({ attempts }, say) => [
      `A fetch from remote storage fails ${say.times(attempts)}.`,
      "Find the store's error in the broker's log.",
    ],
  }),
  /** The segment that starts at `offset` has not reached remote storage. Kafka counts `attempts`; kts repeats one. */
  'remote-upload-failing': define<
    {
      offset: number;
      partitionCount: number;
      attempts: number;
      failingForMs: number;
    } & Place
  >('remote-uploads', 180).as({
    duration: 'failingForMs',
    title: ['Uploads of {topic} fail', '{topic} 无法上传到远程存储'],
    en: (finding, say) => [
      `segments of ${placeText(finding)} are not reaching remote storage`,
      `The upload from offset ${finding.offset} has not finished for ${say.span(finding.failingForMs)}${finding.attempts > 1 ? `, in ${countText(finding.attempts)} attempts` : ''}.`,
      'Local segments are kept until they are uploaded, so the disks fill up.',
      `If the store is down, old ${say.record}s cannot be read either. ${unaffected(say)}`,
    ],
    zh: (upload, say) => [
      `${upload.topic} 的日志段未能上传到远程存储`,
      `${partitionText(upload)} 从位移 ${countText(upload.offset)} 开始的上传已持续 ${say.span(upload.failingForMs)}仍未完成。`,
      alsoInChinese(upload),
      '本地日志段在上传前不会删除，磁盘占用会持续增长。如果存储服务不可用，旧消息也无法读取。写入和本地消息的读取不受影响。',
    ],
    reference: ["The upload of a partition's next segment is overdue.", "Find the store's error in the broker's log."],
  }),
};
