/** The causes that concern consumers that stall or fall behind. */
import { partitionText } from '../../../../admin/topics/partition-list.ts';
import { counted, countText } from '../../../../base/plural.ts';
import type { BatchChange, Lag, Member, Place, Position } from '../../evidence.ts';
import { alsoInChinese, lagInChinese, lagText, placeText, rateInChinese } from '../../wording/phrases.ts';
import type { Style } from '../../wording/style.ts';
import { define, type Found } from '../definition.ts';

/** Returns the cause of a stall if the evidence singles one out. */
export function stallCause(stall: BatchChange & { readonly possibleCauses?: readonly string[] }) {
  const likeliest = stall.possibleCauses?.[0];
  if (likeliest === 'unsupported-codec' || likeliest === 'poll-timeout') return likeliest;
  return likeliest === 'oversized-batch' && stall.largeBatch ? likeliest : undefined;
}

const memberText = ({ instanceId, clientId, host }: Member): string =>
  `${instanceId ?? clientId} (${host.replace(/^\//, '')})`;
const rateText = (rate: number) => (rate < 10 ? rate.toFixed(1) : countText(Math.round(rate)));
const batchText = ({ newCodec, largeBatch }: BatchChange, say: Style) => [
  newCodec && `The compression changes to ${newCodec.codec} at offset ${newCodec.offset}.`,
  largeBatch &&
    `The next batch has ${say.bytes(largeBatch.bytes)}; those before it had at most ${say.bytes(largeBatch.earlierBytes)}.`,
];

/** Continues the headline of a stall. */
function stallCauseText(stall: Parameters<typeof stallCause>[0]): string {
  const texts = {
    'unsupported-codec': `it cannot decompress the new codec ${stall.newCodec?.codec}`,
    'oversized-batch': 'the next batch is too large for it',
    'poll-timeout': 'one poll takes longer than max.poll.interval.ms',
  };
  const cause = stallCause(stall);
  if (cause !== undefined) return `, probably because ${texts[cause]}`;
  return stall.newFormat
    ? `, probably because offset ${stall.newFormat.offset} is JSON instead of a schema registry's format`
    : '';
}

const restartsText = ({ restarts = 0 }) =>
  restarts > 0 &&
  `A member has left the group ${counted(restarts, 'time')} without committing, so it crashes or is evicted.`;
const restartsInChinese = ({ restarts = 0 }) => restarts > 0 && `成员已 ${countText(restarts)} 次未提交就离组。`;

function stallCauseInChinese(stall: Parameters<typeof stallCause>[0]): string {
  const texts = {
    'unsupported-codec': `它无法解压新的压缩格式 ${stall.newCodec?.codec}`,
    'oversized-batch': '下一个批次对它来说过大',
    'poll-timeout': '一次 poll 的处理时间超过了 max.poll.interval.ms',
  };
  const cause = stallCause(stall);
  if (cause !== undefined) return `，很可能是因为${texts[cause]}`;
  return stall.newFormat
    ? `，很可能是因为位移 ${countText(stall.newFormat.offset)} 处的消息是 JSON，而不是 Schema Registry 格式`
    : '';
}

/** The fault of a group's clients is the same whichever topic shows it, unless the topic's data is the likeliest cause. */
function clientFault({ cause, group, topic, possibleCauses }: Found<Position>): string {
  const likeliest = possibleCauses?.[0] ?? '';
  const isOfData = ['bad-record', 'topic-fault', 'oversized-batch'].includes(likeliest);
  return `${cause} ${group} ${likeliest} ${isOfData ? topic : ''}`;
}

export const PROGRESS_CAUSES = {
  /** The transaction starts at `offset`. If it `isHanging`, its coordinator does not know it and will never end it. */
  'open-transaction': define<
    {
      offset: number;
      producerId: number;
      transactionalId: string | null;
      openForMs: number;
      /** Present if the coordinator knows the transaction. */
      startedAtMs?: number;
      isHanging: boolean;
    } & Place
  >('transactions', 520).as({
    needsGrace: true,
    fault: (finding) => `producer ${finding.producerId}`,
    leadsIncident: true,
    duration: 'openForMs',
    exactDuration: ({ startedAtMs }, atMs) => (startedAtMs === undefined ? undefined : Math.max(0, atMs - startedAtMs)),
    title: ['A transaction stays open', '事务长时间未结束'],
    en: (finding, say) => [
      `${finding.isHanging ? 'a hanging' : 'an open'} transaction blocks ${partitionText(finding)} at offset ${finding.offset}`,
      `Producer ${finding.producerId}${finding.transactionalId === null ? '' : ` (transactional id ${finding.transactionalId})`} has kept it open for ${finding.startedAtMs === undefined ? 'at least ' : ''}${say.span(finding.openForMs)}.`,
    ],
    zh: (open, say) => [
      `${open.isHanging ? '悬挂事务' : '未结束的事务'}阻塞了 ${partitionText(open)}`,
      `生产者 ${open.transactionalId === null ? `${open.producerId} ` : `${open.transactionalId}（ID ${open.producerId}）`}的事务已持续${open.startedAtMs === undefined ? '至少' : ''} ${say.span(open.openForMs)}，read_committed 消费者只能读到位移 ${countText(open.offset)}。`,
      open.isHanging && '其协调器并不知晓该事务，永远不会结束它。',
    ],
    reference: ['A transaction stays open.'],
  }),
  /** The batch with `offset` fails its checksum on the leader `broker`, or does not decode. */
  'record-corrupt': define<{ broker: number } & Position>('consumers', 530).as({
    needsGrace: true,
    title: ['A corrupt record in {topic} stops group {group}', '{topic} 中的损坏消息阻塞了 {group}'],
    en: (finding) => [
      `a corrupt batch stops group ${finding.group} at offset ${finding.offset} of ${partitionText(finding)}`,
      `The copy on broker ${finding.broker} fails its checksum or does not decode.`,
    ],
    zh: (finding) => [
      `${finding.topic} 中损坏的批次阻塞了 ${finding.group}`,
      `Broker ${finding.broker} 上 ${partitionText(finding)} 位移 ${countText(finding.offset)} 处的批次校验失败或无法解码。`,
    ],
    reference: ['A group has stalled at a batch that fails its checksum.'],
  }),
  'consumer-throttled': define<
    {
      clientId: string;
      bytesPerSecond: number;
    } & Lag &
      Position
  >('consumers', 560).as({
    needsGrace: true,
    fault: clientFault,
    title: ['Group {group} is throttled on {topic}', '消费者组 {group} 读取 {topic} 时被限流'],
    en: (finding, say) => [
      `a quota holds back group ${finding.group} in ${placeText(finding)}`,
      `consumer_byte_rate throttles client ${finding.clientId} to ${say.bytes(finding.bytesPerSecond)}/s on each broker. ${lagText(finding, say)}`,
    ],
    zh: (finding, say) => [
      `配额限制了 ${finding.group} 对 ${finding.topic} 的消费`,
      `consumer_byte_rate 将客户端 ${finding.clientId} 在每个 Broker 上限制为 ${say.bytes(finding.bytesPerSecond)}/秒。`,
      lagInChinese(finding, say),
    ],
    reference: ['A group is stalled or slow because of its `consumer_byte_rate` quota.'],
  }),
  /** The group does not get past the record at `offset`. `restarts` counts the members that have left at that offset. */
  'consumer-stuck': define<
    {
      lag: number;
      stuckForMs: number;
      restarts?: number;
      member?: Member | null;
    } & Position &
      BatchChange
  >('consumers', 570).as({
    needsGrace: true,
    fault: (finding) => (stallCause(finding) === 'unsupported-codec' ? `codec ${finding.topic}` : clientFault(finding)),
    namesLikeliest: (finding) => stallCauseText(finding) !== '',
    duration: 'stuckForMs',
    title: ['Group {group} is stuck on {topic}', '消费者组 {group} 卡在 {topic}'],
    en: (finding, say) => [
      `group ${finding.group} is stuck at offset ${finding.offset} of ${placeText(finding)}${stallCauseText(finding)}`,
      `${finding.member ? `Member ${memberText(finding.member)}` : 'The group'} has not advanced for ${say.span(finding.stuckForMs)}. ${lagText(finding, say)}`,
      restartsText(finding),
      ...batchText(finding, say),
      `This is the first uncommitted ${say.record}. If the consumer commits in batches, a later ${say.record} may be at fault.`,
    ],
    zh: (stuck, say) => [
      `${stuck.group} 在 ${stuck.topic} 上没有进展${stallCauseInChinese(stuck)}`,
      `其消费者已至少 ${say.span(stuck.stuckForMs)}未能越过 ${partitionText(stuck)} 的位移 ${countText(stuck.offset)}，积压 ${countText(stuck.lag)} 条消息。`,
      alsoInChinese(stuck),
      stuck.newCodec ? `压缩格式在位移 ${countText(stuck.newCodec.offset)} 处变为 ${stuck.newCodec.codec}。` : null,
      stuck.largeBatch
        ? `下一个批次为 ${say.bytes(stuck.largeBatch.bytes)}，而之前的批次最大为 ${say.bytes(stuck.largeBatch.earlierBytes)}。`
        : null,
      '如果它们按批提交，出问题的也可能是之后的消息。',
      restartsInChinese(stuck),
      stuck.member ? `该分区的成员是 ${memberText(stuck.member)}。` : null,
    ],
    reference: [
      'A member has unread records, and its committed offset does not move. New consumers, sink connectors and groups that commit rarely get more time.',
    ],
  }),
  /** The group has no committed offset, so `offset` is the start of the log. */
  'consumer-not-committing': define<{ stuckForMs: number; restarts: number } & Position>('consumers', 590).as({
    needsGrace: true,
    duration: 'stuckForMs',
    title: ['Group {group} does not commit on {topic}', '消费者组 {group} 未提交 {topic} 的位移'],
    en: (finding, say) => [
      `group ${finding.group} has not committed any offset in ${placeText(finding)}`,
      `It has had the partition for ${say.span(finding.stuckForMs)}. Without an offset, a restart skips or repeats ${say.record}s.`,
      restartsText(finding),
    ],
    zh: (finding, say) => [
      `${finding.group} 尚未在 ${partitionText(finding)} 提交任何位移`,
      `它持有该分区已有 ${say.span(finding.stuckForMs)}。没有位移时，重启会跳过或重复处理消息。`,
      alsoInChinese(finding),
      restartsInChinese(finding),
    ],
    reference: ['A member has no committed offset in a partition with records.'],
  }),
  'commits-one-short': define<Position>('consumers', 600).as({
    needsGrace: true,
    title: ['Group {group} stays one message behind on {topic}', '消费者组 {group} 在 {topic} 始终落后一条消息'],
    en: (finding, say) => [
      `group ${finding.group} stays exactly one ${say.record} behind in ${placeText(finding)}`,
      `Its lag does not reach 0, and every restart or rebalance delivers the last ${say.record} again.`,
    ],
    zh: (finding) => [
      `${finding.group} 在 ${partitionText(finding)} 始终恰好落后一条消息`,
      '积压无法归零，每次重启或再均衡都会重复投递最后一条消息。',
      alsoInChinese(finding),
    ],
    reference: ['A group stays exactly one record behind in all partitions of a topic.'],
  }),
  /** The group has neither members nor commits. `behindMs` is the age of the next record, or 0 if it is unknown. */
  'consumer-stopped': define<
    {
      lag: number;
      behindMs: number;
      stoppedForMs: number;
      /** The consumers did not end as a batch job does. */
      isUnexpected: boolean;
    } & Position
  >('consumers', 610).as({
    needsGrace: true,
    fault: clientFault,
    duration: 'stoppedForMs',
    title: ['Group {group} has stopped reading {topic}', '消费者组 {group} 已停止读取 {topic}'],
    en: (finding, say) => [
      `group ${finding.group} has no running consumer for ${finding.topic}`,
      `It has had no member and no progress for at least ${say.span(finding.stoppedForMs)}. ${lagText(finding, say)}`,
      finding.isUnexpected &&
        'Its consumers had been running continuously or left work unfinished, so this is unlikely to be a batch job between runs.',
    ],
    zh: (finding, say) => [
      `${finding.group} 没有正在读取 ${finding.topic} 的消费者`,
      `它已至少 ${say.span(finding.stoppedForMs)}没有成员，也没有进展。`,
      lagInChinese(finding, say),
      finding.isUnexpected &&
        '其消费者此前一直在运行，或退出时仍有未完成的工作，因此不太可能是处于两次运行之间的批处理作业。',
    ],
    reference: [
      'A group has neither members nor commits, although its lag is growing or it had been running continuously. The finding is a notice if the group looks like a batch job.',
    ],
  }),
  /** If only one member of several loses ground, the figures are those of that `member`. */
  'consumer-slow': define<
    {
      behindMs: number;
      producedPerSecond: number;
      consumedPerSecond: number;
      member: Member | null;
    } & Lag &
      Position
  >('consumers', 630).as({
    needsGrace: true,
    fault: clientFault,
    title: ['Group {group} cannot keep up with {topic}', '消费者组 {group} 跟不上 {topic} 的写入'],
    en: (finding, say) => [
      `${finding.member ? `member ${memberText(finding.member)} of ` : ''}group ${finding.group} is too slow, and falls behind in ${placeText(finding)}`,
      `It handles ${rateText(finding.consumedPerSecond)} ${say.record}s/s while ${rateText(finding.producedPerSecond)} arrive. ${lagText(finding, say)}`,
    ],
    zh: (finding, say) => [
      `${finding.group} ${finding.member ? '的一个成员' : ''}在 ${finding.topic} 上越落越远`,
      `${finding.member ? `${memberText(finding.member)} ` : '该组'}每秒处理 ${rateInChinese(finding.consumedPerSecond)} 条消息，而每秒写入 ${rateInChinese(finding.producedPerSecond)} 条。`,
      lagInChinese(finding, say),
    ],
    reference: ['The lag of a group or of one member grows from commit to commit.'],
  }),
};
