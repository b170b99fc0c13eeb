/** The advice for brokers and their logs. */
import { type NonVoter, voterCommands, voterRepairText } from '../../../../base/non-voter.ts';
import { plural } from '../../../../base/plural.ts';
import { adviceWith } from '../style.ts';

export const CLUSTER_ADVICE = {
  'fix-advertised-address': {
    en: 'Check that advertised.listeners gives each broker its own address, which clients and other brokers can reach. A proxy, load balancer or port mapping must forward each address to that one broker',
    zh: '确认 advertised.listeners 为每个 Broker 设置了各自的地址，且客户端和其他 Broker 都能访问。代理、负载均衡器或端口映射必须将每个地址只转发到对应的 Broker',
  },
  'add-brokers': {
    en: 'Start more nodes. If the cluster is meant to be this small, lower that config and restart the brokers',
    zh: '启动更多节点。如果集群本就只有这个规模，请调低该配置并重启 Broker',
  },
  'remove-throttle': {
    en: 'Remove the throttle from each topic that is not being reassigned',
    zh: '移除所有未在重分配的主题上的限流',
  },
  'raise-throttle': {
    en: 'Raise the throttle, in bytes per second, above the write rate: execute the plan again with --additional and a higher --throttle',
    zh: '将限流（字节/秒）调到高于写入速度：使用 --additional 和更大的 --throttle 再次执行该计划',
  },
  'add-replicas': {
    en: 'Raise the replication factor of each topic, after adding brokers if there are too few',
    zh: '增加各主题的副本数；如果 Broker 不够，请先添加 Broker',
  },
  'add-hosts': {
    en: 'Add a host and balance the cluster, or lower the replication factor to the number of hosts',
    zh: '增加主机并均衡集群，或将副本因子调低到主机数',
  },
  'spread-over-racks': {
    en: 'Move a replica of each partition to another rack; kts reassign-partitions --generate proposes a plan',
    zh: '将每个分区的一个副本迁到其他机架；kts reassign-partitions --generate 可以生成计划',
  },
  'disable-unclean-election': {
    en: 'Disable it for each topic whose records matter more than its availability',
    zh: '对数据比可用性更重要的主题，请关闭此选项',
  },
  'add-voters': { en: 'Run three controllers, so that one may fail', zh: '运行三个控制器，以容忍其中一个发生故障' },
  'add-space': {
    en: "Add disk space, or move replicas to brokers that have room. Limit a topic's retention only if nobody needs its old records",
    zh: '扩容磁盘，或将副本迁到空间充足的 Broker。仅在旧消息不再需要时才收紧主题的保留策略',
  },
  'renew-certificate': {
    en: 'Renew the certificate, or check that its automatic renewal works; kts certificates show lists the dates in a key store',
    zh: '更新证书，或确认自动续期正常；kts certificates show 可列出密钥库中的有效期',
  },
  'synchronize-clocks': {
    en: 'Check the time synchronization (NTP) of both machines',
    zh: '检查两台机器的时间同步（NTP）',
  },
  'align-configs': {
    en: 'Unless a change is being rolled out, give all brokers the same value. For a retention, the longest value loses nothing',
    zh: '如果不是正在滚动变更，请为所有 Broker 设置相同的值。对于保留策略，取最长的值不会丢失数据',
  },
  /** `nodes` is empty if it is not known which controllers are down. */
  'start-nodes': adviceWith<{ nodes: readonly number[] }>({
    en: (advice) =>
      advice.nodes.length === 0
        ? 'Start the controllers that are down'
        : `Start node${plural(advice.nodes.length)} ${advice.nodes.join(', ')}`,
    zh: ({ nodes }) =>
      nodes.length === 0
        ? '启动已停止的控制器，或恢复它们之间的网络'
        : `重新启动节点 ${nodes.join('、')}，或恢复其网络连接`,
  }),
  'restore-vote': adviceWith<NonVoter>({
    en: (nonVoter) => `To give controller ${nonVoter.node} a vote, ${voterRepairText(nonVoter)}`,
    zh: (nonVoter) => `在控制器 ${nonVoter.node} 的主机上运行 ${voterCommands(nonVoter).join('，然后运行 ')}`,
  }),
  'check-disk': adviceWith<{ broker: number }>({
    en: (advice) => `Check the disk of broker ${advice.broker}`,
    zh: '在该 Broker 的主机上检查磁盘和日志',
  }),
  'remove-stray-logs': adviceWith<{ broker: number; isPartial: boolean; hostCommand: string }>({
    en: ({ broker, isPartial }) =>
      `If nobody needs the data, run this on the host of broker ${broker}${isPartial ? ' to remove the largest logs' : ''}. The broker can keep running`,
    zh: ({ broker, isPartial }) =>
      `如果不再需要这些数据，请在 Broker ${broker} 的主机上删除${isPartial ? '最大的几个' : ''}游离日志，无需停止 Broker`,
  }),
  'remove-all-stray-logs': adviceWith<{ broker: number; hostCommand: string }>({
    en: 'If nobody needs the data of any stray log, including those that are not listed here, remove them all',
    zh: '如果所有游离日志（包括此处未列出的）都不再需要，可将它们全部删除',
  }),
  'revive-broker': adviceWith<{ broker: number }>({
    en: (advice) =>
      `Check whether the process of broker ${advice.broker} is paused, short of memory or CPU time, or still starting. If it does not recover, restart it`,
    zh: ({ broker }) => `检查 Broker ${broker} 的进程是否被暂停、缺少内存或 CPU，或仍在启动。如果无法恢复，请重启它`,
  }),
  'unregister-broker': adviceWith<{ broker: number }>({
    en: (advice) => `Start broker ${advice.broker} if it should run. If it is retired, unregister it`,
    zh: ({ broker }) => `如果 Broker ${broker} 应当运行，请启动它。如果已退役，请将其注销`,
  }),
  'check-broker': adviceWith<{ broker: number }>({
    en: (advice) => `Check the log, load and network of broker ${advice.broker}`,
    zh: '检查该 Broker 的网络、负载和日志',
  }),
  'change-key': adviceWith<{ topic: string }>({
    en: 'Have the producers use a key with more distinct values. More partitions do not spread one key',
    zh: '为消息使用取值更分散的键。增加分区无法分散同一个键',
  }),
  'check-partitioner': adviceWith<{ topic: string }>({
    en: "The records have no keys, so check the producers' partitioner if this lasts",
    zh: '这些消息没有键。如果情况持续，请检查生产者的分区器',
  }),
  'fix-timestamps': adviceWith<{ topic: string }>({
    en: 'Have the producers send the current time in milliseconds',
    zh: '让生产者以毫秒为单位发送当前时间',
  }),
  'use-append-time': adviceWith<{ topic: string }>({
    en: "If no consumer needs the producers' timestamps, let the brokers set those of new records",
    zh: '如果消费者不需要生产者的时间戳，可改由 Broker 为新消息设置时间戳',
  }),
  'limit-size': adviceWith<{ topic: string }>({
    en: 'Once every consumer has read past that record, retention.bytes or kts delete-records can remove its segment',
    zh: '所有消费者都读过该消息后，可用 retention.bytes 或 kts delete-records 删除其日志段',
  }),
  'roll-sooner': adviceWith<{ topic: string }>({
    en: 'If no consumer needs the expired records, roll segments sooner, so that retention deletes them',
    zh: '如果消费者不再需要过期的消息，可让日志段更早滚动，以便保留策略删除它们',
  }),
  'compact-only': adviceWith<{ topic: string }>({
    en: 'If only that service uses the topic, keep the latest record of each key, and let compaction delete the earlier ones',
    zh: '如果只有该服务使用此主题，可改为永久保留每个键的最新消息，日志压实只会删除较早的消息',
  }),
  'check-cleaner': adviceWith<{ broker: number }>({
    en: (advice) =>
      `Find the cleaner's error in the log of broker ${advice.broker}, fix its cause, and restart the broker`,
    zh: (advice) => `在 Broker ${advice.broker} 的日志中查找清理器的错误，排除原因后重启该 Broker`,
  }),
  'enable-cleaner': adviceWith<{ broker: number }>({
    en: (advice) => `Restart broker ${advice.broker} with log.cleaner.enable=true and at least one cleaner thread`,
    zh: (advice) => `设置 log.cleaner.enable=true 并保留至少一个清理线程，然后重启 Broker ${advice.broker}`,
  }),
  'check-retention-often': adviceWith<{ broker: number }>({
    en: (advice) => `Restart broker ${advice.broker} with a shorter log.retention.check.interval.ms`,
    zh: (advice) => `缩短 log.retention.check.interval.ms，然后重启 Broker ${advice.broker}`,
  }),
  'check-store': adviceWith<{ broker: number }>({
    en: (advice) =>
      `Find the store's error in the log of broker ${advice.broker}, and check the bucket, the credentials and the network`,
    zh: '在分区 Leader 的日志中查找存储服务的错误，并检查存储桶、凭据和网络',
  }),
  'restore-object': adviceWith<{ broker: number }>({
    en: (advice) => `Find the object's name in the server log of broker ${advice.broker}, and restore the object`,
    zh: '在分区 Leader 的服务器日志中找到对象名称，然后恢复该对象',
  }),
};
