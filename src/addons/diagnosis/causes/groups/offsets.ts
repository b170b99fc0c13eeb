/** The causes that concern committed offsets that move, expire or leave the log. */
import { partitionText } from '../../../../admin/topics/partition-list.ts';
import { counted, countText } from '../../../../base/plural.ts';
import type { Lag, Place, Position } from '../../evidence.ts';
import { alsoInChinese, amount, lagInChinese, placeText } from '../../wording/phrases.ts';
import { define } from '../definition.ts';

export const OFFSET_CAUSES = {
  /** The committed offset of a running group has moved like this `count` times. */
  'offsets-rewound': define<{ group: string; from: number; to: number; count: number } & Place>('consumers', 620).as({
    title: ['Group {group} went back in {topic}', '消费者组 {group} 在 {topic} 的位移回退'],
    en: (finding, say) => [
      `group ${finding.group} has moved back from offset ${finding.from} to ${finding.to} of ${partitionText(finding)}`,
      `It may handle these ${say.record}s again.${finding.count > 1 ? ` It has moved back ${finding.count} times.` : ''}`,
    ],
    zh: (finding) => [
      `${finding.group} 在 ${partitionText(finding)} 的位移发生回退`,
      `位移从 ${countText(finding.from)} 变为 ${countText(finding.to)}，这些消息可能被重复处理。`,
      finding.count > 1 && `已回退 ${countText(finding.count)} 次。`,
    ],
    reference: ['The offset of a running group moves backwards.'],
  }),
  /** Retention may delete unread records in `inMs`, which is null if `config` limits the size. */
  'records-expiring': define<
    {
      config: 'retention.ms' | 'retention.bytes';
      limit: number;
      inMs: number | null;
    } & Lag &
      Position
  >('retention', 640).as({
    thresholds: { usedShare: 0.8 },
    title: ['Group {group} is about to miss records of {topic}', '{group} 在 {topic} 的未读消息即将过期'],
    en: (finding, say) => [
      `${say.record}s of ${placeText(finding)} are about to be deleted before group ${finding.group} reads them`,
      finding.inMs === null
        ? `The lag of ${finding.lagAtLeast === undefined ? '' : 'up to '}${countText(finding.lag)} is close to retention.bytes (${say.bytes(finding.limit)}).`
        : `The next ${say.record} ${finding.inMs > 0 ? `expires in ${say.span(finding.inMs)}` : 'has expired'}; retention.ms is ${say.span(finding.limit)}.`,
    ],
    zh: (risk, say) => [
      `${risk.group} 即将丢失 ${risk.topic} 中未读的消息`,
      `${risk.config} 为 ${amount(say, risk, risk.limit)}，${partitionText(risk)} 中最早的未读消息${risk.inMs === null ? '可能随日志增长' : risk.inMs > 0 ? `可能在 ${say.span(risk.inMs)}后` : '随时可能'}被删除。${lagInChinese(risk, say)}`,
      alsoInChinese(risk),
    ],
    reference: ({ usedShare }, say) => [
      `Unread records have used ${say.percent(usedShare)} of \`retention.ms\` or \`retention.bytes\`, and the group is not catching up.`,
    ],
  }),
  /** The log starts after the committed offset. `records` is the number of offsets between them, in all partitions. */
  'records-lost': define<{ startOffset: number; records: number } & Position>('retention', 650).as({
    title: ['Group {group} has missed records of {topic}', '{group} 在 {topic} 的未读消息已被删除'],
    en: (finding, say) => [
      `up to ${counted(finding.records, say.record)} of ${placeText(finding)} ${finding.records === 1 ? 'was' : 'were'} deleted before group ${finding.group} read them`,
      `The group has committed offset ${finding.offset}, and the log starts at ${finding.startOffset}.`,
    ],
    zh: (lost) => [
      `${lost.topic} 的消息在 ${lost.group} 读取之前已被删除`,
      `该组位于 ${partitionText(lost)} 的位移 ${countText(lost.offset)}，而日志从 ${countText(lost.startOffset)} 开始，最多错过了 ${countText(lost.records)} 条消息。`,
      alsoInChinese(lost),
    ],
    reference: [
      'The log starts after the committed offset. The finding is a notice if the group is inactive and has nothing left to read.',
    ],
  }),
  /** The committed offset of a running group has moved like this `count` times. `deleted` counts the offsets that it passed and that have left the log. */
  'offsets-jumped': define<{ group: string; from: number; to: number; count: number; deleted?: number } & Place>(
    'consumers',
    660,
  ).as({
    title: ['Group {group} jumped ahead in {topic}', '消费者组 {group} 在 {topic} 的位移跳跃'],
    en: (jump, say) =>
      jump.deleted === undefined
        ? [
            `group ${jump.group} has jumped from offset ${jump.from} to ${jump.to} of ${partitionText(jump)}`,
            `It may have missed up to ${counted(jump.to - jump.from, say.record)}.`,
          ]
        : [
            `group ${jump.group} may have lost up to ${counted(jump.to - jump.from, say.record)} of ${partitionText(jump)} to deletion`,
            `The start of the log passed its offset ${jump.from}, and it continued at ${jump.to}.`,
          ],
    zh: (finding) => [
      finding.deleted === undefined
        ? `${finding.group} 在 ${partitionText(finding)} 的位移向前跳跃`
        : `${partitionText(finding)} 中最多 ${countText(finding.to - finding.from)} 条消息可能在 ${finding.group} 读取之前已被删除`,
      `位移从 ${countText(finding.from)} 变为 ${countText(finding.to)}，最多可能错过 ${countText(finding.to - finding.from)} 条消息。`,
    ],
    reference: ['A running group moves past deleted records, or a slow group jumps to the end.'],
  }),
  'offset-past-end': define<{ endOffset: number } & Position>('retention', 670).as({
    title: ['Group {group} is past the end of {topic}', '消费者组 {group} 的位移超出 {topic} 的末尾'],
    en: (finding) => [
      `group ${finding.group} has committed offset ${finding.offset} in ${placeText(finding)}, but the log ends at ${finding.endOffset}`,
    ],
    dashboard: (past) => [
      `The offset of ${past.group} is past the end of ${partitionText(past)}`,
      `The group has committed offset ${countText(past.offset)}, but the log ends at ${countText(past.endOffset)}. Its consumers may skip messages without an error.`,
      past.partitionCount > 1 && `${counted(past.partitionCount, 'partition')} of the topic are affected.`,
    ],
    zh: (past) => [
      `${past.group} 的位移超出了 ${partitionText(past)} 的末尾`,
      `该组已提交位移 ${countText(past.offset)}，而日志末尾是 ${countText(past.endOffset)}。其消费者可能在没有报错的情况下跳过消息。`,
      alsoInChinese(past),
    ],
    reference: ['The committed offset is after the end of the log.'],
  }),
  /** Brokers will delete the committed offsets in `inMs`. */
  'offsets-expiring': define<{ group: string; retentionMs: number; inMs: number }>('retention', 680).as({
    thresholds: { lastShare: 0.2, lastMs: 3_600_000 },
    title: ['The offsets of group {group} expire soon', '消费者组 {group} 的位移即将过期'],
    en: (finding, say) => [
      `the committed offsets of group ${finding.group} expire ${finding.inMs > 0 ? `in ${say.span(finding.inMs)}` : 'at any moment'}`,
      `Brokers keep the offsets of an unused group for ${say.span(finding.retentionMs)}. Its consumers then skip or repeat ${say.record}s.`,
    ],
    zh: (finding, say) => [
      `${finding.group} 的位移${finding.inMs > 0 ? `将在 ${say.span(finding.inMs)}后` : '随时可能'}过期`,
      `Broker 只将闲置组的位移保留 ${say.span(finding.retentionMs)}。过期后，其消费者会跳过或重复处理消息。`,
    ],
    reference: ({ lastShare, lastMs }, say) => [
      `An unused group has unread records, and its offsets will expire within ${say.span(lastMs)} or within ${say.percent(lastShare)} of \`offsets.retention.minutes\`, whichever is longer.`,
    ],
  }),
};
