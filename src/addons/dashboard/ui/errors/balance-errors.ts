/** The Chinese text of the errors of balancing and draining. */

export const BALANCE_ERRORS = {
  'broker {} is offline': 'Broker {1} 已离线',
  'start it, or drain it if it will not return': '请启动它；如果它不再恢复，请将其腾空',
  'start it, or plan again': '请启动它，或重新生成计划',
  'broker {} is not online and has no replicas': 'Broker {1} 不在线，且没有副本',
  'partition {} has no leader, so it cannot be copied': '分区 {1} 没有 Leader，无法复制',
  'start one of its brokers: {}': '请启动它的任一 Broker：{1}',
  'broker {} has a failed log directory': 'Broker {1} 有日志目录发生故障',
  'broker {} does not respond': 'Broker {1} 没有响应',
  'repair it, or drain it': '请修复它，或将其腾空',
  "topic '{}' needs {} brokers, but only {} can hold its replicas":
    '主题“{1}”需要 {2} 个 Broker，但只有 {3} 个可以存放它的副本',
  "topic '{}' needs {} hosts, but only {} can hold its replicas":
    '主题“{1}”需要 {2} 台主机，但只有 {3} 台可以存放它的副本',
  'use more hosts or lower the replication factor': '请使用更多主机，或降低副本因子',
  'add or uncordon a broker, or lower the replication factor': '请添加 Broker 或解除封锁，或降低副本因子',
  'use more brokers or lower the replication factor': '请使用更多 Broker，或降低副本因子',
  'the replicas of {} have changed since the plan was made': '生成计划之后，{1} 的副本已发生变化',
  'none of the planned partitions exists': '计划中的分区均不存在',
  'plan again': '请重新生成计划',
  'moves and throttles may remain; kts balance --cancel removes them':
    '迁移和限流可能仍然存在，可用 kts balance --cancel 清除',
  '{}; moves and throttles may remain; kts balance --cancel removes them':
    '{1t}；迁移和限流可能仍然存在，可用 kts balance --cancel 清除',
};
