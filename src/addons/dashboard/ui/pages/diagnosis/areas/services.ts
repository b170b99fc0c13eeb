/** The Chinese wording for connectors, mirrors and backups. */
import type { AreaText } from '../../../../../diagnosis/area-text.ts';
import type { ServiceArea } from '../../../../../diagnosis/services/causes.ts';
import { formatCount, formatDuration } from '../../../format.ts';
import { sentences } from './phrases.ts';

const STATES = {
  'no-tasks': '没有任务',
  pending: '有任务未在运行',
  paused: '已暂停',
  stopped: '已停止',
  unreadable: '无法读取',
  corrupt: '无法恢复',
  incomplete: '不完整',
  'other-cluster': '属于另一个集群',
};

export const SERVICE_TEXT: AreaText<ServiceArea> = {
  causes: {
    'connect-storage-shared': ({ connector, groups }) => [
      '多个 Connect 集群共用存储主题',
      `组 ${groups.join('、')} 都在运行连接器 ${connector}，消息可能重复。`,
    ],
    'connect-down': ({ url, count, connectors }) => [
      url === null ? '没有正在运行的 Kafka Connect Worker' : 'Kafka Connect 没有响应',
      sentences(
        url && `无法连接 ${url} 上的 Worker。`,
        count > 0 &&
          `${formatCount(count)} 个连接器无法运行：${connectors.join('、')}${count > connectors.length ? ' 等' : ''}。`,
      ),
    ],
    'connector-failed': ({ connector, tasks, taskCount }) => [
      `连接器 ${connector} 已失败`,
      `${tasks.length > 0 ? `${taskCount} 个任务中有 ${tasks.length} 个` : '该连接器'}因错误而停止，且不会自动重启。`,
    ],
    'connector-idle': ({ connector, state }) => [
      `连接器 ${connector} ${STATES[state]}`,
      '只有运行中的任务才会传输数据。',
    ],
    'mirror-stalled': ({ mirror, silentForMs, isStopped }) => [
      `镜像 ${mirror} ${isStopped ? '未经切换就已停止' : '已停止上报状态'}`,
      `最近一次上报在 ${formatDuration(silentForMs)}前。源集群的新消息不会到达本集群。`,
    ],
    'heartbeats-missing': ({ topic, silentForMs }) => [
      '未收到 MirrorMaker 的心跳',
      `${topic} 中最新的心跳在 ${formatDuration(silentForMs)}前。`,
    ],
    'mirror-incomplete': ({ mirror, hasLost, problems }) => [
      `镜像 ${mirror} ${hasLost ? '遗漏了消息' : '无法复制全部内容'}`,
      `它报告了 ${formatCount(problems)} 个问题。`,
    ],
    'mirror-behind': ({ mirror, earlierLag, lag, observedMs }) => [
      `镜像 ${mirror} 的积压持续增长`,
      `积压在 ${formatDuration(observedMs)}内从 ${formatCount(earlierLag)} 增长到 ${formatCount(lag)}。`,
    ],
    'backup-unusable': ({ location, fault }) => [
      `最新的备份${STATES[fault]}`,
      `对 ${location} 运行 kts backup list 可查看详情。`,
    ],
    'backup-overdue': ({ location, ageMs, maxAgeMs }) => [
      `已有 ${formatDuration(ageMs)}没有新的备份`,
      `${location} 中的下一次备份本应在 ${formatDuration(maxAgeMs)}内完成。`,
    ],
  },
  possibleCauses: {},
  advice: {
    'separate-storage':
      '比较各 Worker 的 config.storage.topic、offset.storage.topic 和 status.storage.topic。如果三者都相同，请让它们使用同一个 group.id；否则请为每个 group.id 配置独立的主题。现有主题应留给要运行这些连接器的组，因为新主题中没有连接器和源位移',
    'start-workers': '启动 Worker，或检查其日志和网络',
    'restart-connector': '在连接器的状态中查看错误，排除原因后重启失败的任务',
    'check-connector': '检查 Worker 的日志，并确认连接器的配置能匹配到表、文件或主题',
    'start-mirror': '检查镜像进程及其日志。重启后，镜像会从中断处继续',
    'check-mirror': '在镜像页面查看积压和问题，并检查两个集群的网络和配额',
    'check-mirror-maker': '确认 MirrorMaker 正在运行、能连接源集群，且复制速度跟得上',
    'check-backups': '检查备份位置，以及运行 kts backup create 的作业的输出',
  },
  checks: { connectors: '连接器', 'source-progress': '源连接器的进度', mirrors: '镜像', backups: '备份' },
};
