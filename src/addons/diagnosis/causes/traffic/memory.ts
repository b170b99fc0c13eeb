/** The causes that concern a broker's memory, and the applications that use it up. Only kts brokers report them. */
import { counted, countText } from '../../../../base/plural.ts';
import { identityText } from '../../../../config/client-identity.ts';
import type {
  ClientIdentity,
  ClientLeak,
  HeavyWriter,
  MemoryUse,
  StateOwner,
  WaitingWriters,
} from '../../../../config/status-keys.ts';
import { brokers } from '../../wording/phrases.ts';
import type { Style } from '../../wording/style.ts';
import { define } from '../definition.ts';

const STATE = { producers: 'producers', groups: 'groups', transactionalIds: 'transactional ids' } as const;
const STATE_IN_CHINESE = { producers: '生产者', groups: '消费者组', transactionalIds: '事务 ID' } as const;

type Writer = HeavyWriter | undefined;

const writerText = (writer: Writer, say: Style) =>
  writer ? `; the heaviest writer is ${identityText(writer.client)}, with ${say.bytes(writer.bytesPerSecond)}/s` : '';
const writerInChinese = (writer: Writer, say: Style) =>
  writer && `写入最多的客户端是 ${identityText(writer.client)}，速率为 ${say.bytes(writer.bytesPerSecond)}/s。`;

export const MEMORY_CAUSES = {
  /** The counts are sums over `brokers`. `share` is the largest part of a broker's pool that is used. */
  'client-leaking': define<ClientLeak & { brokers: readonly number[]; share: number }>('memory', 462).as({
    title: ['A client leaks state: {name}', '客户端泄漏状态：{name}'],
    en: (finding) => [
      `client ${identityText(finding.client)} keeps creating ${STATE[finding.kind]}`,
      `It has created ${countText(finding.total)} on ${brokers(finding.brokers)}, including ${countText(finding.recent)} in the last minute.`,
      `Up to ${Math.ceil(100 * finding.share)}% of a broker's memory for client state is used. When it is full, new producers, groups and transactional ids must wait.`,
    ],
    zh: (finding) => [
      `客户端 ${identityText(finding.client)} 不断创建${STATE_IN_CHINESE[finding.kind]}`,
      `它已在 Broker ${finding.brokers.join('、')} 上创建 ${countText(finding.total)} 个，其中 ${countText(finding.recent)} 个是最近一分钟创建的。`,
      `Broker 用于客户端状态的内存最多已使用 ${Math.ceil(100 * finding.share)} %。用满后，新的生产者、消费者组和事务 ID 必须等待。`,
    ],
    reference: [
      'An application keeps creating 60 producers, groups or transactional ids a minute on one broker. Some stream processors take a transactional id for each checkpoint, so these are a notice until half of the pool is used.',
    ],
  }),
  /** `waiting` is present if other connections keep waiting for the memory. */
  'uploads-stalled': define<{
    broker: number;
    client: ClientIdentity;
    count: number;
    waiting?: WaitingWriters | undefined;
  }>('memory', 464).as({
    thresholds: { warning: 5 },
    title: [
      'A client stalls within its requests to broker {broker}: {name}',
      '客户端向 Broker {broker} 发送请求时中途停顿：{name}',
    ],
    en: ({ broker, client, count, waiting }) => [
      `client ${identityText(client)} has stopped in the middle of ${counted(count, 'request')} to broker ${broker}`,
      'Such a request holds memory. The broker closes its connection when others need that memory.',
      waiting && `Writers keep waiting for memory, most recently on ${counted(waiting.connections, 'connection')}.`,
    ],
    zh: ({ broker, client, count, waiting }) => [
      `客户端 ${identityText(client)} 发往 Broker ${broker} 的 ${countText(count)} 个请求中途停顿`,
      '这类请求会占用内存。其他请求需要内存时，Broker 会关闭其连接。',
      waiting && `写入方持续等待内存，最近一次有 ${countText(waiting.connections)} 个连接在等待。`,
    ],
    reference: ({ warning }, say) => [
      `An application has stopped sending in the middle of a request. The finding is a notice unless writers wait, or ${say.count(warning)} requests have stalled.`,
    ],
  }),
  'writers-waiting': define<{ broker: number; writer?: Writer } & WaitingWriters>('memory', 466).as({
    title: ['Writers wait for memory on broker {broker}', '写入方在等待 Broker {broker} 的内存'],
    en: ({ broker, connections, applications, writer }, say) => [
      `writers keep waiting for request memory on broker ${broker}${writerText(writer, say)}`,
      `Most recently, ${counted(connections, 'connection')} of ${counted(applications, 'application')} waited.`,
    ],
    zh: ({ broker, connections, applications, writer }, say) => [
      `写入方持续等待 Broker ${broker} 的请求内存`,
      `最近一次有 ${countText(applications)} 个应用的 ${countText(connections)} 个连接在等待。`,
      writerInChinese(writer, say),
    ],
    reference: [
      'Connections have waited for request memory in three samples of the last minute. The finding is a notice if only one application waits.',
    ],
  }),
  'memory-near-limit': define<
    { broker: number; writer?: Writer; owner?: StateOwner | undefined } & Pick<
      MemoryUse,
      'use' | 'usedBytes' | 'limitBytes'
    >
  >('memory', 468).as({
    title: ['Broker {broker} is short of memory ({name})', 'Broker {broker} 内存不足（{name}）'],
    en: ({ broker, use, usedBytes, limitBytes, writer, owner }, say) => [
      `broker ${broker} uses ${say.bytes(usedBytes)} of its ${say.bytes(limitBytes)} of memory${use === 'process' ? writerText(writer, say) : ' for producers, groups and transactional ids'}`,
      use === 'process'
        ? 'A container that exceeds its limit is killed.'
        : usedBytes < limitBytes
          ? 'When that memory is full, new ones must wait.'
          : 'That memory is full, so new ones must wait.',
      owner &&
        `At least ${say.bytes(owner.heldBytes)} belong to ${owner.owner}${owner.isDelayed ? ', whose new ones are waiting' : ''}.`,
    ],
    zh: ({ broker, use, usedBytes, limitBytes, writer, owner }, say) => [
      `Broker ${broker} ${use === 'process' ? '' : '用于生产者、消费者组和事务 ID '}的内存已使用 ${say.bytes(usedBytes)}，上限为 ${say.bytes(limitBytes)}`,
      use === 'process'
        ? '容器超出内存上限后会被终止。'
        : `${usedBytes < limitBytes ? '用满后' : '该内存已用满'}，新的生产者、消费者组和事务 ID 必须等待。`,
      writerInChinese(writer, say),
      owner &&
        `其中至少 ${say.bytes(owner.heldBytes)} 属于 ${owner.owner}${owner.isDelayed ? '，其新建请求正在等待' : ''}。`,
    ],
    reference: [
      'A node uses 90% of an enforced [memory budget](memory.md), or 75% of its pool for producers, groups and transactional ids.',
    ],
  }),
};
