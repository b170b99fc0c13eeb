/** The advice for clients whose requests a broker rejects. */

export const REJECTION_ADVICE = {
  'fit-record-size': {
    en: "The batches are too large. After MESSAGE_TOO_LARGE, the Java and kts producers split them and retry, so they fail only for an oversized record. Lower batch.size, send smaller records, or raise the topic's max.message.bytes, which must not exceed segment.bytes",
    zh: '批次过大。收到 MESSAGE_TOO_LARGE 后，Java 和 kts 生产者会拆分后重试，因此只有单条记录过大时才会失败。请调低 batch.size、缩小记录，或调高主题的 max.message.bytes（不得超过 segment.bytes）',
  },
  'fix-record-time': {
    en: "Check the producer's clock and that its timestamps are in milliseconds; the limits are message.timestamp.before.max.ms and message.timestamp.after.max.ms",
    zh: '检查生产者的时钟，并确认时间戳以毫秒为单位；允许的范围由 message.timestamp.before.max.ms 和 message.timestamp.after.max.ms 决定',
  },
  'fix-record-format': {
    en: "Find the reason in the client's log. The usual one is a record without a key for a compacted topic",
    zh: '在客户端日志中查找原因。最常见的原因是向压实主题写入了没有键的消息',
  },
  'set-record-key': {
    en: "Give every record a key, which a compacted topic requires. If the records have keys, the client's log has the reason",
    zh: '为每条消息设置键，这是压实主题的要求。如果消息已有键，请在客户端日志中查找原因',
  },
  'grant-access': {
    en: 'If the client should have access, add the missing ACL with kts acls; otherwise stop the client',
    zh: '如果该客户端应当有权限，请添加缺少的 ACL；否则请停止该客户端',
  },
  'fix-credentials': {
    en: "Check the client's user name and its password or token, which may have been rotated",
    zh: '检查客户端的用户名及密码或令牌，它们可能已被更换',
  },
  'match-listener': {
    en: 'Check that the client and the listener agree on security.protocol, the SASL mechanism, the certificates and the Kafka version',
    zh: '确认客户端与监听器的 security.protocol、SASL 机制、证书和 Kafka 版本相匹配',
  },
  'limit-connections': {
    en: 'Look for a client that leaks connections, or raise the limit, such as max.connections or max.connections.per.ip',
    zh: '查找泄漏连接的客户端，或调高 max.connections、max.connections.per.ip 等上限',
  },
  'fix-node-identity': {
    en: "A broker cannot join, because it has another broker's node.id or a clone of its disk. The logs of that broker and of the active controller name both. Give it its own node.id, and format empty directories",
    zh: '有 Broker 无法加入集群，因为它使用了另一个 Broker 的 node.id，或使用了其磁盘的克隆。该 Broker 和活动控制器的日志中有详细原因。请为它设置独立的 node.id，并格式化空目录',
  },
  'use-unique-ids': {
    en: 'Give each running consumer its own group.instance.id. With group.protocol=consumer, a crashed member keeps its id until its session expires',
    zh: '为每个运行中的消费者设置不同的 group.instance.id。使用 group.protocol=consumer 时，崩溃的成员在会话过期前仍占用其 ID',
  },
  'fit-client-timeout': {
    en: "Keep session.timeout.ms between the brokers' group.min.session.timeout.ms and group.max.session.timeout.ms, and transaction.timeout.ms within transaction.max.timeout.ms",
    zh: 'session.timeout.ms 应介于 Broker 的 group.min.session.timeout.ms 和 group.max.session.timeout.ms 之间，transaction.timeout.ms 不应超过 transaction.max.timeout.ms',
  },
  'match-assignors': {
    en: "Give all members a common assignment strategy, or a group.remote.assignor that the brokers have. Different applications need different group ids; set a new group's offsets first, or it skips or repeats records",
    zh: '让所有成员使用共同的分配策略，或 Broker 支持的 group.remote.assignor。不同的应用需要不同的组 ID；请先设置新组的位移，否则它会跳过或重复处理消息',
  },
  'fit-group-size': {
    en: "Run fewer members, or raise the brokers' group.max.size, group.consumer.max.size, group.share.max.size or group.streams.max.size",
    zh: '减少成员，或调高 Broker 的 group.max.size、group.consumer.max.size、group.share.max.size 或 group.streams.max.size',
  },
  'poll-sooner': {
    en: 'The commits come from consumers that are not, or no longer, members of the group. Check whether members exceed max.poll.interval.ms, or a consumer with manual assignment uses the same group id',
    zh: '这些提交并非来自当前成员。请检查成员是否超过了 max.poll.interval.ms，或是否有手动分配分区的消费者使用了同一个组 ID',
  },
  'check-topic-name': {
    en: "The topic or partition does not exist, or the name is invalid or reserved. Correct the client's configuration, or create a missing topic. Adding partitions would change the partition of existing keys",
    zh: '该主题或分区不存在，或者名称无效或属于保留名称。请更正客户端的配置，或创建缺少的主题。增加分区会改变现有键所在的分区',
  },
  'fit-replication-factor': {
    en: 'Start more nodes. Only if the cluster is meant to be this small, ask for fewer replicas in the client or in default.replication.factor',
    zh: '启动更多节点。只有集群本就应是这个规模时，才在客户端或 default.replication.factor 中减少副本数',
  },
  'check-fetch-offset': {
    en: 'Check where the consumer gets its offsets, and whether retention deletes records before it reads them',
    zh: '检查消费者的位移来源，以及消息是否在读取之前就被保留策略删除',
  },
  'free-state': {
    en: "Run kts cluster memory to see what fills the broker's memory for producers, groups and transactional ids, and delete what is no longer used",
    zh: '运行 kts cluster memory，查看是什么占满了 Broker 用于生产者、消费者组和事务 ID 的内存，并删除不再使用的部分',
  },
  'review-client-quota': {
    en: 'Unless the limit is intended, raise the quota of the user or client id with kts configs',
    zh: '如果该限制并非有意设置，请调高该用户或客户端 ID 的配额',
  },
  'fit-commit-metadata': {
    en: "Commit less metadata with each offset, or raise the brokers' offset.metadata.max.bytes",
    zh: '减少随位移提交的元数据，或调高 Broker 的 offset.metadata.max.bytes',
  },
  'fit-group-state': {
    en: "Brokers return this error if a group's metadata or commit is too large to store. Raise max.message.bytes of __consumer_offsets, which defaults to message.max.bytes, or give the group fewer members or topics. If that does not help, read the broker's log",
    zh: '消费者组的元数据或提交过大而无法存储时，Broker 会返回此错误。请调高 __consumer_offsets 的 max.message.bytes（默认取 message.max.bytes），或减少该组的成员或主题。如果无效，请查看 Broker 的日志',
  },
  'avoid-fencing': {
    en: "If transactions time out, commit sooner or raise the producer's transaction.timeout.ms, up to the brokers' transaction.max.timeout.ms. If two instances do the same work, stop the outdated one. Only if their work differs, give each its own transactional.id",
    zh: '如果事务超时，请尽早提交，或调高生产者的 transaction.timeout.ms（上限为 Broker 的 transaction.max.timeout.ms）。如果两个实例在做相同的工作，请停止过时的那个。只有工作不同时，才为它们设置不同的 transactional.id',
  },
  'restart-transaction': {
    en: 'The transaction has failed or already ended, for example after transaction.timeout.ms. Have the application abort it and begin another, with a new producer if the abort fails. The records of an aborted transaction must be sent again',
    zh: '事务已失败或已结束，例如超过了 transaction.timeout.ms。请让应用中止该事务并开始新事务；如果中止失败，请新建生产者。已中止事务中的消息需要重新发送',
  },
  'renew-producer': {
    en: "The brokers' state of this producer is missing or out of step, so check whether records were lost. Have the application create a new producer and resend the failed records. If it is often idle for long, raise producer.id.expiration.ms and transactional.id.expiration.ms, at the cost of broker memory",
    zh: 'Broker 上该生产者的状态已丢失或不一致，请检查是否丢失了消息。让应用新建生产者，并重新发送失败的消息。如果它经常长时间空闲，可调高 producer.id.expiration.ms 和 transactional.id.expiration.ms，但这会占用更多 Broker 内存',
  },
  'restore-replicas': {
    en: 'Check with kts topics --describe that each partition, including those of internal topics, has a leader and min.insync.replicas in sync. If so, look for an overloaded broker or a short request.timeout.ms',
    zh: '用 kts topics --describe 确认每个分区（包括内部主题的分区）都有 Leader，且同步副本数达到 min.insync.replicas。如果都满足，请检查 Broker 是否过载，或 request.timeout.ms 是否过短',
  },
  'fix-routing': {
    en: 'The client has outdated metadata or reaches the wrong broker. Check that any proxy or load balancer forwards each address in advertised.listeners to that one broker. Restart the client only as a last resort, because a producer loses its unsent records',
    zh: '客户端的元数据已过期，或连接到了错误的 Broker。请确认代理或负载均衡器将 advertised.listeners 中的每个地址只转发到对应的 Broker。重启客户端是最后的手段，因为生产者会丢失尚未发送的消息',
  },
  'check-log-dirs': {
    en: "Check the free space and the health of the disks in the broker's log.dirs",
    zh: '检查该 Broker 的 log.dirs 所在磁盘的剩余空间和健康状况',
  },
  'match-versions': {
    en: 'Upgrade the client, or turn off what one side does not support, such as zstd in compression.type or a newer group.protocol',
    zh: '升级客户端，或关闭某一方不支持的功能，例如 compression.type 中的 zstd 或较新的 group.protocol',
  },
  'upgrade-old-clients': {
    en: 'Nothing is needed while they use kts. Before a move to Apache Kafka 4, upgrade them, or raise the Kafka version in their settings',
    zh: '使用 kts 时无需处理。迁移到 Apache Kafka 4 之前，请升级这些客户端，或调高其设置中的 Kafka 版本',
  },
  'admit-old-clients': {
    en: "The broker's log names each client, with the reason and the remedy",
    zh: 'Broker 的日志中列出了每个被拒绝的客户端，以及原因和解决办法',
  },
  'fix-acks': {
    en: "Set the producer's acks to all. The other valid values, 1 and 0, can lose records",
    zh: '将生产者的 acks 设为 all。另外两个有效值 1 和 0 可能丢失消息',
  },
  'set-group-id': { en: 'Give the consumer a group.id that is not empty', zh: '为消费者设置非空的 group.id' },
  'fix-pattern': {
    en: "Correct the subscription's pattern. Brokers use the RE2 syntax, which has no lookarounds or backreferences",
    zh: '修正订阅的正则表达式。Broker 使用 RE2 语法，不支持环视和反向引用',
  },
  'acknowledge-sooner': {
    en: "Acknowledge records before their locks expire, or raise the group's share.record.lock.duration.ms",
    zh: '在消息的锁过期之前确认消息，或调高该组的 share.record.lock.duration.ms',
  },
  'fit-share-sessions': {
    en: "Run fewer share consumers, or raise the brokers' group.share.max.share.sessions",
    zh: '减少共享消费者的数量，或调高 Broker 的 group.share.max.share.sessions',
  },
  'match-topologies': {
    en: 'Run the same valid topology in all instances, and give different applications their own application.id. A new application.id starts without offsets or state',
    zh: '让所有实例运行相同且有效的拓扑，并为不同的应用设置各自的 application.id。新的 application.id 没有位移和状态',
  },
  'fix-new-topic': {
    en: 'Correct the partitions, replicas or configs of the topic that the client creates. With the same settings, kts topics --create prints the reason',
    zh: '修正客户端所创建主题的分区、副本或配置。使用相同的设置运行 kts topics --create 可以看到原因',
  },
  'read-client-log': {
    en: 'Look for this error in the logs of the client and the broker',
    zh: '在客户端和 Broker 的日志中查找此错误',
  },
};
