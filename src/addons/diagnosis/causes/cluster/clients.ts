/** The causes that concern whether a cluster serves its clients. */
import { counted, countText } from '../../../../base/plural.ts';
import type { OldClient, Rejection } from '../../../../config/status-keys.ts';
import { brokers, spacedPercent } from '../../wording/phrases.ts';
import { define } from '../definition.ts';

/** The fields of the client are missing if the viewer may not see them. */
type Rejected = Omit<Rejection, 'isTransient' | 'seconds' | 'throttleMs'> & { readonly brokers: readonly number[] };

const NEEDED_BY: Readonly<Record<string, string>> = {
  __consumer_offsets: 'Consumers cannot join a group or commit offsets.',
  __transaction_state: 'Transactional producers cannot start.',
  __share_group_state: 'Share groups cannot read.',
};

function target({ api, topic, group, transactionalId, listener }: Rejected): string {
  if (listener !== undefined) return `connections to listener ${listener}`;
  const owner = group ? ` of group ${group}` : transactionalId ? ` of transactional id ${transactionalId}` : '';
  return `${api} requests${owner}${topic ? ` for topic ${topic}` : ''}`;
}

/** Such as `shop, User:alice, 10.0.0.7`. Empty if the viewer may not see the client. */
function clientText({ clientId, principal, address }: Rejected): string {
  return [clientId, principal, address].filter(Boolean).join(', ');
}

type ListedClient = Omit<OldClient, 'isRejected'>;

const MAX_NAMED_CLIENTS = 10;

/** Such as `shop, 10.0.0.7 (Fetch v2, Produce v2)`, or only the requests if the viewer may not see the client. */
function oldClientText({ clientId, address, requests }: ListedClient): string {
  const name = [clientId, address].filter(Boolean).join(', ');
  return name === '' ? requests.join(', ') : `${name} (${requests.join(', ')})`;
}

const NEEDED_BY_IN_CHINESE: Readonly<Record<string, string>> = {
  __consumer_offsets: '消费者无法加入消费者组，也无法提交位移。',
  __transaction_state: '事务生产者无法启动。',
  __share_group_state: '共享组无法读取消息。',
};

export const CLIENT_CAUSES = {
  'address-shared': define<{ brokers: readonly number[]; address: string }>('addresses', 20).as({
    title: ['Several brokers advertise {name}', '多个 Broker 公布了同一地址 {name}'],
    en: (finding) => [
      `${brokers(finding.brokers)} advertise the same address, ${finding.address}`,
      'Clients and followers reach only one of them, so the partitions of the others cannot be used.',
    ],
    zh: (finding) => [
      `Broker ${finding.brokers.join('、')} 公布了同一个地址 ${finding.address}`,
      '客户端和 Follower 只能连接到其中一个，其余 Broker 的分区无法使用。',
    ],
    reference: ['Two brokers advertise the same address.', 'Correct `advertised.listeners`.'],
  }),
  /** The broker runs, but its advertised address does not lead to it. `reason` is null if another node responds. */
  'broker-unreachable': define<{ broker: number; address: string | null; reason: string | null }>('addresses', 30).as({
    title: ['Clients cannot reach broker {broker}', '客户端无法连接 Broker {broker}'],
    en: (finding) => [
      `broker ${finding.broker} is running, but cannot be reached at its advertised address ${finding.address}`,
      finding.reason === null
        ? 'The address leads to another broker or another cluster.'
        : `The connection fails: ${finding.reason}.`,
    ],
    zh: (finding) => [
      `Broker ${finding.broker} 正在运行，但无法通过其公布的地址 ${finding.address} 访问`,
      finding.reason === null ? '该地址指向另一个 Broker 或另一个集群。' : `连接失败：${finding.reason}。`,
    ],
    reference: [
      'A broker runs, but its address does not respond, fails the handshake or leads to another node.',
      'Correct the address or the network.',
    ],
  }),
  /** `config` asks for more replicas than there are brokers. */
  'internal-topic-missing': define<{
    topic: string;
    config: string;
    replicationFactor: number;
    brokerCount: number;
    /** Present if some of those brokers share a host. */
    hostCount?: number;
  }>('broker-configs', 100).as({
    title: ['{name} cannot be created', '无法创建 {name}'],
    en: (finding) => [
      `the internal topic ${finding.topic} cannot be created`,
      `${finding.config} is ${finding.replicationFactor}, but the cluster has ${counted(finding.hostCount ?? finding.brokerCount, finding.hostCount ? 'running host' : 'running broker')}. ${NEEDED_BY[finding.topic]}`,
    ],
    zh: (finding) => [
      `无法创建内部主题 ${finding.topic}`,
      `${finding.config} 为 ${finding.replicationFactor}，但集群只有 ${finding.hostCount ? `${finding.hostCount} 台运行中的主机` : `${finding.brokerCount} 个运行中的 Broker`}。${NEEDED_BY_IN_CHINESE[finding.topic]}`,
    ],
    reference: [
      'The topic of a coordinator needs more replicas than there are brokers.',
      'Add brokers, or lower the replication factor.',
    ],
  }),
  /** `mayLackKey` is set for invalid records in a compacted topic. Brokers do not record why a record is invalid. */
  'requests-rejected': define<Rejected & { mayLackKey?: boolean }>('rejections', 780).as({
    thresholds: {
      /** librdkafka asks for a denied topic once, and then waits for this time. */
      refreshMs: 300_000,
    },
    fault: (finding) => (finding.principal ? `${finding.error} ${finding.principal} ${finding.clientId}` : undefined),
    exactDuration: (finding) => finding.firstAgoMs,
    title: ['Requests keep failing', '请求持续被拒绝'],
    en: (finding, say) => [
      `${target(finding)} were rejected with ${finding.error}${finding.mayLackKey ? `, probably because the topic is compacted and the ${say.record}s have no key` : ''}`,
      `This happened ${counted(finding.count, 'time')} in ${say.span(finding.firstAgoMs)} on ${brokers(finding.brokers)}, most recently ${say.span(finding.lastAgoMs)} ago.` +
        (clientText(finding) && ` Latest client: ${clientText(finding)}.`) +
        (finding.detail ? ` Reason: ${finding.detail.replace(/\.$/, '')}.` : ''),
    ],
    zh: (finding, say) => [
      `${finding.listener ? `监听器 ${finding.listener} 的连接` : `${finding.topic ? `主题 ${finding.topic} 的 ` : ''}${finding.api} 请求`}被拒绝：${finding.error}${finding.mayLackKey ? '，很可能是因为该主题启用了压实，而消息没有键' : ''}`,
      `${say.span(finding.firstAgoMs)}内在 Broker ${finding.brokers.join('、')} 上发生 ${countText(finding.count)} 次，最近一次在 ${say.span(finding.lastAgoMs)}前。`,
      finding.group !== undefined && `消费者组：${finding.group}。`,
      finding.transactionalId !== undefined && `事务 ID：${finding.transactionalId}。`,
      clientText(finding) && `最近的客户端：${clientText(finding)}。`,
      finding.detail !== undefined && `原因：${finding.detail}`,
    ],
    reference: ({ refreshMs }, say) => [
      `Brokers keep rejecting requests or connections with the same error, or have denied a client's topic in the last ${say.span(refreshMs)}.`,
      'The finding has advice for the error.',
    ],
  }),
  /** The client has waited for `share` of the time, from 0 to 1. */
  'clients-throttled': define<{ quota: string; share: number } & Rejected>('rejections', 790).as({
    thresholds: {
      minShare: 0.5,
      minPeriods: 0.5,
      /** A quota is meant to slow a client down. Delays of this length put its requests at risk of timing out. */
      harmfulDelayMs: 10_000,
    },
    exactDuration: (finding) => finding.firstAgoMs,
    title: ['A quota throttles clients', '客户端被配额限流'],
    en: (finding, say) => [
      `a quota throttles the ${finding.api} requests of a client${clientText(finding) && ` (${clientText(finding)})`}`,
      `The client has waited for ${Math.round(100 * finding.share)}% of the last ${say.span(finding.firstAgoMs)} on ${brokers(finding.brokers)}. The likely quota is ${finding.quota}.`,
    ],
    zh: (finding, say) => [
      `客户端${clientText(finding) && `（${clientText(finding)}）`}的 ${finding.api} 请求被配额限流`,
      `最近 ${say.span(finding.firstAgoMs)}内，它在 Broker ${finding.brokers.join('、')} 上有 ${spacedPercent(finding.share)} 的时间在等待。相关配额很可能是 ${finding.quota}。`,
    ],
    reference: ({ minShare, minPeriods, harmfulDelayMs }, say) => [
      `A quota delays a client for ${say.fraction(minShare)} of the time, and for at least ${say.fraction(minPeriods)} a grace period in total. The finding is a notice unless the average delay reaches ${say.span(harmfulDelayMs)}.`,
      'Raise the quota, unless it is intended.',
    ],
  }),
  /** The most recently active client comes first. With `isRejected`, kts does not serve their requests either. */
  'old-clients': define<{ isRejected: boolean; clients: readonly ListedClient[] }>('old-clients', 795).as({
    title: ['Clients use request versions that Kafka 4 rejects', '客户端使用了 Kafka 4 不接受的请求版本'],
    en: ({ isRejected, clients }) => [
      isRejected
        ? 'brokers reject the request versions of some clients'
        : 'some clients use old request versions, and would not work with Apache Kafka 4',
      `Most recently: ${clients.slice(0, MAX_NAMED_CLIENTS).map(oldClientText).join('; ')}.`,
      clients.length > MAX_NAMED_CLIENTS && "The brokers' logs name the others.",
    ],
    zh: ({ isRejected, clients }) => [
      isRejected ? 'Broker 拒绝了部分客户端的请求版本' : '部分客户端使用旧的请求版本，无法在 Apache Kafka 4 上运行',
      `最近的客户端：${clients.slice(0, MAX_NAMED_CLIENTS).map(oldClientText).join('；')}。`,
      clients.length > MAX_NAMED_CLIENTS && '其余客户端见 Broker 的日志。',
    ],
    reference: [
      'Clients have recently sent request versions that Apache Kafka 4 does not accept. One notice lists those that kts serves, and another those that it rejects.',
      'Upgrade the clients before a move to Kafka 4.',
    ],
  }),
};
