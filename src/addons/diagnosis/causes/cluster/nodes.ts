/** The causes that concern brokers, controllers and their disks. */
import { type NonVoter, nonVoterText } from '../../../../base/non-voter.ts';
import { countText } from '../../../../base/plural.ts';
import { percent, spacedPercent } from '../../wording/phrases.ts';
import { define } from '../definition.ts';

const majority = (voters: readonly number[]) => Math.floor(voters.length / 2) + 1;

export const NODE_CAUSES = {
  /** No controller is active. `voters` is empty if the quorum was never seen with a leader. */
  'quorum-lost': define<{ voters: readonly number[] }>('brokers', 10).as({
    title: ['The controller quorum is lost', '控制器仲裁已丢失'],
    en: (finding) => [
      'the metadata quorum is lost',
      `No controller is active${finding.voters.length > 0 ? ` among voters ${finding.voters.join(', ')}` : ''}, so no leader can be elected and no topic changed.`,
    ],
    zh: ({ voters }) => [
      '控制器仲裁已丢失',
      '没有活动控制器。',
      voters.length > 0 && `选举需要投票者 ${voters.join('、')} 中的 ${majority(voters)} 个在线。`,
      '在恢复之前，分区无法选出新的 Leader，主题和配置也无法更改。',
    ],
    reference: ['No controller is active.', 'Start the controllers.'],
  }),
  /** A broker that is not `isFenced` is still in the metadata, but does not respond. */
  'broker-down': define<{
    broker: number;
    address: string | null;
    isFenced: boolean;
    isVoter: boolean;
    downForMs: number;
    /** A `hung` broker accepts connections, but does not respond. A `retired` one holds no replica and has no vote. */
    state: 'hung' | 'down' | 'retired';
  }>('brokers', 40).as({
    fault: (finding) => `absence ${finding.broker}`,
    duration: 'downForMs',
    title: ['Broker {broker} is offline', 'Broker {broker} 已离线'],
    en: (finding, say) => {
      const name = `broker ${finding.broker}${finding.address === null ? '' : ` (${finding.address})`}`;
      if (finding.state === 'hung') return [`${name} hangs: it accepts connections, but does not respond`];
      if (finding.state === 'retired') return [`${name} is down, and holds no replicas`];
      const time = finding.downForMs > 0 ? ` for at least ${say.span(finding.downForMs)}` : '';
      return [
        `${name} ${finding.isFenced ? (time ? 'has been down' : 'is down') : time ? 'has not responded' : 'does not respond'}${time}`,
      ];
    },
    dashboard: ({ broker, address, isFenced, isVoter, downForMs, state }, say) => [
      `Broker ${broker} ${{ hung: 'hangs', retired: 'is offline, and holds no replicas', down: isFenced ? 'is offline' : 'does not respond' }[state]}`,
      `${address ?? 'The broker'} ${downForMs > 0 ? `has been unavailable for at least ${say.span(downForMs)}` : 'is unavailable'}.`,
      state === 'hung' && 'It accepts connections, but does not respond.',
      !isFenced && 'The controller has not fenced it, so its partitions have no new leaders yet.',
      isVoter && 'It is also a voter of the controller quorum.',
    ],
    zh: ({ broker, address, isFenced, isVoter, downForMs, state }, say) => [
      `Broker ${broker} ${{ hung: '已挂起', retired: '已离线，且没有副本', down: isFenced ? '已离线' : '没有响应' }[state]}`,
      `${address ?? '该 Broker'} ${downForMs > 0 ? `已至少 ${say.span(downForMs)}不可用` : '不可用'}。`,
      state === 'hung' && '它接受连接，但没有响应。',
      !isFenced && '控制器尚未将其隔离，因此其分区还没有新的 Leader。',
      isVoter && '它也是控制器仲裁的投票者。',
    ],
    reference: [
      'A broker is down, hangs, or is retired. A retired broker is fenced, and has neither replicas nor a vote.',
      'Start, drain or unregister the broker.',
    ],
  }),
  /** A controller that is not a broker has stopped fetching the metadata log. The quorum still has a leader. */
  'voter-down': define<{ node: number; voters: readonly number[] }>('voters', 150).as({
    thresholds: {
      /** A voter fetches several times per second. */
      silenceMs: 5_000,
    },
    title: ['Controller {broker} is offline', '控制器 {broker} 已离线'],
    en: (finding) => [
      `controller ${finding.node} does not follow the quorum`,
      `The voters are ${finding.voters.join(', ')}.`,
    ],
    zh: ({ node, voters }) => [
      `控制器 ${node} 已离线`,
      `它已停止拉取元数据日志。仲裁需要投票者 ${voters.join('、')} 中的 ${majority(voters)} 个在线。`,
    ],
    reference: ({ silenceMs }, say) => [
      `A dedicated controller has not fetched for ${say.span(silenceMs)}.`,
      'Start the controller.',
    ],
  }),
  'controller-cannot-vote': define<NonVoter>('voters', 160).as({
    title: ['Controller {broker} cannot vote', '控制器 {broker} 无法投票'],
    en: (finding) => [
      nonVoterText(finding),
      'The quorum tolerates one failure fewer than its running controllers suggest.',
    ],
    zh: ({ node, oldDirectoryId }) => [
      `控制器 ${node} 无法投票`,
      `${oldDirectoryId === null ? '它不在投票者之列' : '仲裁记录的仍是它之前的磁盘'}，因此仲裁可承受的故障比表面上少一个。`,
    ],
    reference: [
      'A running controller has a new disk, or was never added to a dynamic quorum.',
      'Run the `kts metadata-quorum` commands that the finding gives.',
    ],
  }),
  'disk-failed': define<{ broker: number; path: string }>('brokers', 50).as({
    title: ['Disk {name} of broker {broker} has failed', 'Broker {broker} 的磁盘 {name} 故障'],
    en: (finding) => [`log directory ${finding.path} of broker ${finding.broker} has failed`],
    dashboard: ({ broker, path }) => [
      `A disk of broker ${broker} has failed`,
      `The log directory ${path} is offline, and so are its replicas.`,
    ],
    zh: ({ broker, path }) => [`Broker ${broker} 的磁盘发生故障`, `日志目录 ${path} 及其中的副本已离线。`],
    reference: ['A log directory is offline.', 'Replace the disk, or drain the broker.'],
  }),
  'disk-full': define<{
    broker: number;
    path: string;
    totalBytes: number;
    usableBytes: number;
    /** The largest topic in the directory. Null if it has none, or the viewer may not see all topics. */
    largest: { readonly topic: string; readonly sizeBytes: number } | null;
  }>('brokers', 60).as({
    thresholds: { low: { share: 0.1, bytes: 100 * 2 ** 30 }, critical: { share: 0.02, bytes: 2 ** 30 } },
    fault: (finding) => `disk ${finding.broker} ${finding.path}`,
    title: ['Disk {name} of broker {broker} is low on space', 'Broker {broker} 的磁盘 {name} 空间不足'],
    en: (finding, say) => {
      const largest =
        finding.largest &&
        ` The largest topic is ${finding.largest.topic}, with ${say.bytes(finding.largest.sizeBytes)}.`;
      return [
        `the disk of ${finding.path} on broker ${finding.broker} is ${percent(1 - finding.usableBytes / finding.totalBytes)} full`,
        `${say.bytes(finding.usableBytes)} of ${say.bytes(finding.totalBytes)} are free.${largest ?? ''}`,
      ];
    },
    zh: (disk, say) => [
      `Broker ${disk.broker} 的磁盘已使用 ${spacedPercent(1 - disk.usableBytes / disk.totalBytes)}`,
      `${disk.path} 共 ${say.bytes(disk.totalBytes)}，剩余 ${say.bytes(disk.usableBytes)}。`,
      disk.largest && `其中最大的主题是 ${disk.largest.topic}，占 ${say.bytes(disk.largest.sizeBytes)}。`,
    ],
    reference: ({ low, critical }, say) => [
      `The free space is below both ${say.percent(low.share)} and ${say.size(low.bytes)}. The finding is critical if the free space is below both ${say.percent(critical.share)} and ${say.size(critical.bytes)}.`,
      'Add space, or move replicas.',
    ],
  }),
  'disk-slow': define<{ broker: number; path: string }>('slow-disk', 70).as({
    thresholds: {
      /** A shorter period of slow writes is a burst, or a pause of the process. */
      minMs: 10_000,
    },
    fault: (finding) => `slowness ${finding.broker}`,
    title: ['Disk {name} of broker {broker} is slow', 'Broker {broker} 的磁盘 {name} 很慢'],
    en: (finding) => [`the disk of ${finding.path} on broker ${finding.broker} is slow`],
    dashboard: ({ broker, path }) => [
      `A disk of broker ${broker} is slow`,
      `Writes to ${path} take unusually long, which delays producers and replication.`,
    ],
    zh: ({ broker, path }) => [`Broker ${broker} 的磁盘响应缓慢`, `写入 ${path} 的耗时异常，会拖慢生产者和副本同步。`],
    reference: ({ minMs }, say) => [
      `A disk has been [slow](../../guides/operate/troubleshooting.md#a-slow-disk) for ${say.span(minMs)}.`,
      'Check the disk, or drain the broker.',
    ],
  }),
  /** Most probes took at least `responseMs`. `peerMs` is the median of the other brokers, or null if the broker is slow by any measure. */
  'broker-slow': define<{ broker: number; responseMs: number; peerMs: number | null }>('response-times', 80).as({
    needsGrace: true,
    thresholds: {
      /** All probes must end well within the eight seconds for which the doctor waits for a lookup. */
      probes: 4,
      /** A round trip between continents takes less. */
      minMs: 500,
      minRatio: 5,
      /** No network explains this time for an empty request. */
      starvedMs: 1_000,
    },
    fault: (finding) => `slowness ${finding.broker}`,
    title: ['Broker {broker} responds slowly', 'Broker {broker} 响应缓慢'],
    en: (finding) => [
      `broker ${finding.broker} responds ${finding.peerMs === null ? 'slowly' : 'much more slowly than its peers'}`,
      `Several requests each took at least ${countText(finding.responseMs)} ms${finding.peerMs === null ? '' : `, compared with ${countText(finding.peerMs)} ms for its peers`}. Its clients may time out.`,
      'The times include the network between the broker and the machine that runs this diagnosis.',
    ],
    zh: ({ broker, responseMs, peerMs }) => [
      `Broker ${broker} ${peerMs === null ? '响应缓慢' : '的响应比其他 Broker 慢得多'}`,
      `多个请求均耗时至少 ${countText(responseMs)} 毫秒，${peerMs === null ? '' : `而其他 Broker 为 ${countText(peerMs)} 毫秒，`}其客户端可能超时。耗时包含该 Broker 与运行诊断的机器之间的网络延迟。`,
    ],
    reference: ({ probes, minMs, minRatio, starvedMs }, say) => [
      `A broker's best response time in ${say.count(probes)} probes is at least ${say.span(minMs)}, and at least ${say.times(minRatio)} the median of its peers' best times. A broker is also reported if sampling the cluster is slow, and most probes of that broker take at least ${say.span(starvedMs)}.`,
      "Check the broker's load and network.",
    ],
  }),
};
