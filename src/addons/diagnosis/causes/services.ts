/** The causes that concern connectors, mirrors and backups. A `detail` is null unless the viewer may see everything. */
import { MIRROR_SILENT_MS } from '../../../admin/topics/mirror-topic.ts';
import { counted, countText } from '../../../base/plural.ts';
import type { BackupFault } from '../evidence.ts';
import { someOf } from '../wording/phrases.ts';
import { define } from './definition.ts';

const IDLE = {
  'no-tasks': 'has no tasks',
  pending: 'has tasks that are not running',
  paused: 'is paused',
  stopped: 'is stopped',
};

const FAULTS: Readonly<Record<BackupFault, string>> = {
  unreadable: 'cannot be read',
  corrupt: 'cannot be restored',
  incomplete: 'is incomplete',
  'other-cluster': 'is of another cluster',
};

const detailOf = ({ detail }: { detail: string | null }) => detail !== null && `Detail: ${detail}`;

const STATES_IN_CHINESE = {
  'no-tasks': '没有任务',
  pending: '有任务未在运行',
  paused: '已暂停',
  stopped: '已停止',
  unreadable: '无法读取',
  corrupt: '无法恢复',
  incomplete: '不完整',
  'other-cluster': '属于另一个集群',
};

export const CONNECTOR_CAUSES = {
  /** No worker is in a group, or the worker at `url` does not respond. `connectors` has the first ten of `count`. */
  'connect-down': define<{ url: string | null; count: number; connectors: readonly string[] }>('connectors', 230).as({
    title: ['Kafka Connect is unavailable', 'Kafka Connect 不可用'],
    en: ({ url, count, connectors }) => [
      url === null ? 'no Kafka Connect worker is running' : `the Kafka Connect worker at ${url} does not respond`,
      count > 0 && `${counted(count, 'connector')} cannot run: ${someOf(connectors, count)}.`,
    ],
    zh: ({ url, count, connectors }) => [
      url === null ? '没有正在运行的 Kafka Connect Worker' : 'Kafka Connect 没有响应',
      url && `无法连接 ${url} 上的 Worker。`,
      count > 0 &&
        `${countText(count)} 个连接器无法运行：${connectors.join('、')}${count > connectors.length ? ' 等' : ''}。`,
    ],
    reference: [
      'Connectors exist, but no worker is in a group. The finding also appears if the worker that you named does not respond.',
      'Start the workers.',
    ],
  }),
  /** Each of the workers' `groups` runs `connector`, which is one example. */
  'connect-storage-shared': define<{ connector: string; groups: readonly string[] }>('connectors', 240).as({
    title: ['Connect clusters share their storage topics', '多个 Connect 集群共用存储主题'],
    en: ({ connector, groups }, say) => [
      'several Connect clusters share their storage topics',
      `The groups ${groups.join(', ')} each run connector ${connector}, so ${say.record}s can be duplicated.`,
    ],
    zh: ({ connector, groups }) => [
      '多个 Connect 集群共用存储主题',
      `组 ${groups.join('、')} 都在运行连接器 ${connector}，消息可能重复。`,
    ],
    reference: [
      'A connector runs in more groups of workers than there are status topics that list it. The finding is a notice if there are enough status topics for all groups.',
      'Give each group its own three topics.',
    ],
  }),
  /** `tasks` is empty if only the connector's own instance has failed. `error` needs a worker, and a viewer who may see traces. */
  'connector-failed': define<{ connector: string; tasks: readonly number[]; taskCount: number; error?: string }>(
    'connectors',
    250,
  ).as({
    title: ['Connector {name} has failed', '连接器 {name} 已失败'],
    en: ({ connector, tasks, taskCount, error }) => [
      `connector ${connector} has failed`,
      error && `Error: ${error.replace(/\.$/, '')}.`,
      `${tasks.length > 0 ? `${tasks.length} of ${counted(taskCount, 'task')}` : 'The connector'} stopped with an error, and will not restart automatically.`,
    ],
    zh: ({ connector, tasks, taskCount, error }) => [
      `连接器 ${connector} 已失败`,
      error && `错误：${error.replace(/\.$/, '')}。`,
      `${tasks.length > 0 ? `${taskCount} 个任务中有 ${tasks.length} 个` : '该连接器'}因错误而停止，且不会自动重启。`,
    ],
    reference: ['A connector or one of its tasks has failed.', 'Fix the error, and restart the failed tasks.'],
  }),
  'connector-idle': define<{
    connector: string;
    state: 'no-tasks' | 'pending' | 'paused' | 'stopped';
  }>('connectors', 260).as({
    needsGrace: true,
    title: ['Connector {name} is not working', '连接器 {name} 未在工作'],
    en: ({ connector, state }) => [`connector ${connector} ${IDLE[state]}`],
    zh: ({ connector, state }) => [`连接器 ${connector} ${STATES_IN_CHINESE[state]}`, '只有运行中的任务才会传输数据。'],
    reference: ['A connector has no tasks, or tasks that are not running.', "Check the workers' logs and the config."],
  }),
};

export const MIRROR_CAUSES = {
  /** The mirror has not reported for `silentForMs`. If it `isStopped`, it has ended cleanly, but without a cutover. */
  'mirror-stalled': define<{ mirror: string; silentForMs: number; isStopped: boolean }>('mirrors', 270).as({
    thresholds: { silenceMs: MIRROR_SILENT_MS },
    duration: 'silentForMs',
    title: ['Mirror {name} has stalled', '镜像 {name} 已停滞'],
    en: ({ mirror, silentForMs, isStopped }, say) => [
      isStopped
        ? `mirror ${mirror} was stopped ${say.span(silentForMs)} ago, without a cutover`
        : `mirror ${mirror} has not reported for ${say.span(silentForMs)}`,
      `The source's new ${say.record}s do not reach this cluster.`,
    ],
    zh: ({ mirror, silentForMs, isStopped }, say) => [
      `镜像 ${mirror} ${isStopped ? '未经切换就已停止' : '已停止上报状态'}`,
      `最近一次上报在 ${say.span(silentForMs)}前。源集群的新消息不会到达本集群。`,
    ],
    reference: ({ silenceMs }, say) => [
      `A mirror has not reported for ${say.span(silenceMs)}, and was not cut over.`,
      'Restart the mirror.',
    ],
  }),
  'mirror-incomplete': define<{
    mirror: string;
    problems: number;
    hasLost: boolean;
    detail: string | null;
  }>('mirrors', 290).as({
    title: ['Mirror {name} is incomplete', '镜像 {name} 不完整'],
    en: (finding, say) => [
      `mirror ${finding.mirror} ${finding.hasLost ? `has missed ${say.record}s` : 'cannot copy everything'}, and reports ${counted(finding.problems, 'problem')}`,
      detailOf(finding),
    ],
    zh: ({ mirror, hasLost, problems }) => [
      `镜像 ${mirror} ${hasLost ? '遗漏了消息' : '无法复制全部内容'}`,
      `它报告了 ${countText(problems)} 个问题。`,
    ],
    reference: ['A mirror reports that it is blocked, or has missed records.', 'See `kts mirror status`.'],
  }),
  'mirror-behind': define<{ mirror: string; lag: number; earlierLag: number; observedMs: number }>('mirrors', 300).as({
    thresholds: {
      /** A smaller growth of the lag is ordinary fluctuation. */
      minGrowth: 1_000,
      minReports: 6,
    },
    title: ['Mirror {name} is behind', '镜像 {name} 落后'],
    en: (finding, say) => [
      `mirror ${finding.mirror} is falling behind`,
      `Its lag has grown from ${countText(finding.earlierLag)} to ${countText(finding.lag)} in ${say.span(finding.observedMs)}.`,
    ],
    zh: ({ mirror, earlierLag, lag, observedMs }, say) => [
      `镜像 ${mirror} 的积压持续增长`,
      `积压在 ${say.span(observedMs)}内从 ${countText(earlierLag)} 增长到 ${countText(lag)}。`,
    ],
    reference: ({ minGrowth, minReports }, say) => [
      `The lag has grown steadily, by at least ${say.count(minGrowth)}, over at least ${say.count(minReports)} reports.`,
      'Check the network and the quotas.',
    ],
  }),
  /** MirrorMaker's heartbeats no longer arrive in `topic`. */
  'heartbeats-missing': define<{ topic: string; silentForMs: number }>('mirrors', 280).as({
    thresholds: {
      /** MirrorMaker sends a heartbeat every second by default. */
      maxAgeMs: 60_000,
    },
    duration: 'silentForMs',
    title: ['No mirror heartbeats arrive in {topic}', '{topic} 未收到镜像心跳'],
    en: ({ topic, silentForMs }, say) => [`MirrorMaker's newest heartbeat in ${topic} is ${say.span(silentForMs)} old`],
    zh: ({ topic, silentForMs }, say) => [
      '未收到 MirrorMaker 的心跳',
      `${topic} 中最新的心跳在 ${say.span(silentForMs)}前。`,
    ],
    reference: ({ maxAgeMs }, say) => [
      `The newest record in MirrorMaker's \`SOURCE.heartbeats\` is ${say.span(maxAgeMs)} old.`,
      'Check MirrorMaker.',
    ],
  }),
};

export const BACKUP_CAUSES = {
  'backup-unusable': define<{ location: string; fault: BackupFault; detail: string | null }>('backups', 310).as({
    title: ['{name} has no usable backup', '{name} 中没有可用的备份'],
    en: (finding) => [`the newest backup in '${finding.location}' ${FAULTS[finding.fault]}`, detailOf(finding)],
    zh: ({ location, fault }) => [
      `最新的备份${STATES_IN_CHINESE[fault]}`,
      `对 ${location} 运行 kts backup list 可查看详情。`,
    ],
    reference: [
      'The newest backup is missing, corrupt, incomplete, or of another cluster.',
      'Check the location and the job.',
    ],
  }),
  'backup-overdue': define<{ location: string; ageMs: number; maxAgeMs: number }>('backups', 320).as({
    thresholds: { factor: 2, recentBackups: 10 },
    title: ['A backup in {name} is overdue', '{name} 的备份已逾期'],
    en: (finding, say) => [
      `the newest backup in '${finding.location}' is ${say.span(finding.ageMs)} old`,
      `The next backup was expected within ${say.span(finding.maxAgeMs)}.`,
    ],
    zh: ({ location, ageMs, maxAgeMs }, say) => [
      `已有 ${say.span(ageMs)}没有新的备份`,
      `${location} 中的下一次备份本应在 ${say.span(maxAgeMs)}内完成。`,
    ],
    reference: ({ factor, recentBackups }, say) => [
      `The newest backup is older than ${say.times(factor)} the longest interval between the last ${say.count(recentBackups)} backups.`,
      'Check the job.',
    ],
  }),
};
