/** The causes that concern records that are deleted too soon or kept too long. */
import { partitionText } from '../../../../admin/topics/partition-list.ts';
import type { LogPlace, StateOwner } from '../../evidence.ts';
import { alsoInChinese, amount, placeText } from '../../wording/phrases.ts';
import { define } from '../definition.ts';

/** Shows a suspicious timestamp: its digits reveal a wrong unit, and its date a wrong clock. */
function timestampText(timestamp: number): string {
  const date = new Date(timestamp);
  return date.getUTCFullYear() <= 9999
    ? `${timestamp} (${date.toISOString().slice(0, 16).replace('T', ' ')} UTC)`
    : String(timestamp);
}

export const EARLY_DELETION_CAUSES = {
  'state-topic-expiring': define<{ topic: string; owner: StateOwner; hasLost: boolean }>('deletion', 190).as({
    title: ['Retention deletes the state in {topic}', '保留策略会删除 {topic} 中的状态'],
    en: (finding, say) => [
      `retention deletes the state of ${finding.owner} from ${finding.topic}`,
      `The topic's cleanup.policy includes delete.${finding.hasLost ? ` Some ${say.record}s are already missing, so save the state of the running service before you restart it.` : ''}`,
    ],
    zh: (finding) => [
      `保留策略会删除 ${finding.owner} 存放在 ${finding.topic} 中的状态`,
      `该主题的 cleanup.policy 包含 delete。${finding.hasLost ? '已有消息被删除，请先保存运行中服务的状态，再重启它。' : ''}`,
    ],
    reference: ['Retention applies to a topic in which a service keeps its state.', 'Set `cleanup.policy=compact`.'],
  }),
  /** The largest timestamp in the log had expired when it was written. */
  'past-timestamps': define<{ timestamp: number; retentionMs: number } & LogPlace>('deletion', 200).as({
    thresholds: {
      /** A smaller timestamp is in seconds, or was never set. */
      minTimestamp: 1e11,
    },
    title: ['Records of {topic} have old timestamps', '{topic} 的消息时间戳过旧'],
    en: (finding, say) => [
      `new ${say.record}s of ${placeText(finding)} have timestamps that have already expired`,
      `The largest timestamp is ${timestampText(finding.timestamp)}, and retention.ms is ${say.span(finding.retentionMs)}. The next retention check deletes these ${say.record}s.`,
    ],
    zh: (finding, say) => [
      `${partitionText(finding)} 的新消息带有已过期的时间戳`,
      `最大的时间戳是 ${timestampText(finding.timestamp)}，而 retention.ms 为 ${say.span(finding.retentionMs)}。下一次保留检查就会删除这些消息。`,
      alsoInChinese(finding),
    ],
    reference: ({ minTimestamp }, say) => [
      `New records have already expired, or the largest timestamp is before ${say.month(minTimestamp)}.`,
      'Send milliseconds, or use `LogAppendTime`.',
    ],
  }),
  /** The log is empty, although it has received records `withinMs`. */
  'records-deleted-early': define<{ withinMs: number; retentionMs: number } & LogPlace>('deletion', 210).as({
    needsGrace: true,
    title: ['Records of {topic} are deleted early', '{topic} 的消息被提前删除'],
    en: (finding, say) => [
      `${say.record}s of ${placeText(finding)} are deleted soon after they arrive`,
      `The ${say.record}s of the last ${say.span(finding.withinMs)} are already gone, although retention.ms is ${say.span(finding.retentionMs)}.`,
    ],
    zh: (finding, say) => [
      `${partitionText(finding)} 的消息写入后很快就被删除`,
      `最近 ${say.span(finding.withinMs)}内写入的消息已不存在，而 retention.ms 为 ${say.span(finding.retentionMs)}。`,
      alsoInChinese(finding),
    ],
    reference: [
      'A log has received records, but is empty long before they expire.',
      'Check the timestamps, and who deletes records.',
    ],
  }),
  'retention-too-short': define<{ retentionMs: number } & LogPlace>('deletion', 220).as({
    thresholds: {
      /** A rebalance takes longer than this retention. */
      maxMs: 5_000,
    },
    title: ['The retention of {topic} is very short', '{topic} 的保留期限过短'],
    en: (finding, say) => [
      `topic ${finding.topic} keeps its ${say.record}s for only ${say.span(finding.retentionMs)}`,
      `The value retention.ms=${finding.retentionMs} may be left over from a purge, or meant in another unit.`,
    ],
    zh: (finding, say) => [
      `主题 ${finding.topic} 的消息只保留 ${say.span(finding.retentionMs)}`,
      `retention.ms=${finding.retentionMs} 可能是清空主题后忘记恢复，也可能是单位有误。`,
    ],
    reference: ({ maxMs }, say) => [
      `\`retention.ms\` is at most ${say.span(maxMs)}, or looks like a number of days that was given in seconds instead of milliseconds.`,
      'Extend the retention.',
    ],
  }),
};

export const LATE_DELETION_CAUSES = {
  'future-timestamps': define<{ offset: number; timestamp: number } & LogPlace>('deletion', 740).as({
    thresholds: { aheadMs: 3_600_000 },
    title: ['Records of {topic} have future timestamps', '{topic} 的消息时间戳在未来'],
    en: (finding, say) => [
      `a timestamp in the future delays the cleanup of ${placeText(finding)}`,
      `The ${say.record} at offset ${finding.offset} has the timestamp ${timestampText(finding.timestamp)}. Until then, neither its segment nor any later one is cleaned up by age.`,
    ],
    zh: (finding) => [
      `未来的时间戳推迟了 ${partitionText(finding)} 的清理`,
      `位移 ${finding.offset} 处消息的时间戳是 ${timestampText(finding.timestamp)}。在此之前，其所在及之后的日志段都不会按时间清理。`,
      alsoInChinese(finding),
    ],
    reference: ({ aheadMs }, say) => [
      `A timestamp is in the future by more than ${say.span(aheadMs)}, or by more than the topic's retention time.`,
      'Correct the producer.',
    ],
  }),
  /** `limit` is the retention, and `actual` is the oldest record's age or the log's size. */
  'segment-not-rolling': define<
    {
      config: 'segment.ms' | 'segment.bytes';
      segmentLimit: number;
      limit: number;
      actual: number;
    } & LogPlace
  >('deletion', 760).as({
    title: ['An open segment keeps old records of {topic}', '{topic} 的日志段未滚动'],
    en: (finding, say) => [
      `${say.record}s of ${placeText(finding)} outlast their retention, because the segment does not roll`,
      `The log holds ${amount(say, finding, finding.actual)} of ${say.record}s, and the retention is ${amount(say, finding, finding.limit)}. Only whole segments are deleted, and ${finding.config} is ${amount(say, finding, finding.segmentLimit)}.`,
    ],
    zh: (finding, say) => [
      `日志段未滚动，${partitionText(finding)} 的消息超出了保留期限`,
      `日志中存有 ${amount(say, finding, finding.actual)} 的消息，而保留上限为 ${amount(say, finding, finding.limit)}。删除以整个日志段为单位，而 ${finding.config} 为 ${amount(say, finding, finding.segmentLimit)}。`,
      alsoInChinese(finding),
    ],
    reference: ['The log exceeds its retention by no more than one segment.', 'Lower `segment.ms` or `segment.bytes`.'],
  }),
  /** `limit` is the retention, and `actual` is the oldest record's age or the log's size. */
  'retention-overdue': define<
    {
      config: 'retention.ms' | 'retention.bytes';
      limit: number;
      actual: number;
      broker: number;
      checkIntervalMs: number;
    } & LogPlace
  >('deletion', 750).as({
    title: ['Expired records of {topic} are not deleted', '{topic} 的过期消息未被删除'],
    en: (finding, say) => [
      `expired ${say.record}s of ${placeText(finding)} have not been deleted`,
      `The log holds ${amount(say, finding, finding.actual)} of ${say.record}s, and ${finding.config} is ${amount(say, finding, finding.limit)}. Broker ${finding.broker} checks retention every ${say.span(finding.checkIntervalMs)}.`,
    ],
    zh: (finding, say) => [
      `${partitionText(finding)} 的过期消息尚未删除`,
      `日志中存有 ${amount(say, finding, finding.actual)} 的消息，而 ${finding.config} 为 ${amount(say, finding, finding.limit)}。Broker ${finding.broker} 每 ${say.span(finding.checkIntervalMs)}检查一次保留期限。`,
      alsoInChinese(finding),
    ],
    reference: [
      'Whole segments have expired, but still exist.',
      'Check the broker and `log.retention.check.interval.ms`.',
    ],
  }),
  /** The topic has a retention of its own, but its cleanup policy lacks `delete`. */
  'retention-ignored': define<{ retentionMs: number; ageMs: number } & LogPlace>('deletion', 770).as({
    title: ['The retention of {topic} has no effect', '{topic} 的保留配置不生效'],
    en: (finding, say) => [
      `the retention of ${finding.topic} has no effect, because its cleanup.policy lacks delete`,
      `The oldest ${say.record} is ${say.span(finding.ageMs)} old, and retention.ms is ${say.span(finding.retentionMs)}.`,
    ],
    zh: (finding, say) => [
      `${finding.topic} 的 cleanup.policy 不含 delete，保留期限不起作用`,
      `最早的消息已存在 ${say.span(finding.ageMs)}，而 retention.ms 为 ${say.span(finding.retentionMs)}。`,
    ],
    reference: [
      'A topic has a shorter `retention.ms` than the default, but its policy lacks `delete`.',
      'None; this is a notice.',
    ],
  }),
};
