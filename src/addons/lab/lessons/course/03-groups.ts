/** Lesson 3: groups and assignment strategies. */
import type { AddConsumerAction, LabAction } from '../../action-types.ts';
import { addConsumer, createTopic, type Lesson, note, onConsumer, text } from '../lesson.ts';

/** Replaces the group's `count` members with two new ones, which join one after the other. */
function replaceMembers(count: number, options: Partial<AddConsumerAction>): LabAction[] {
  const removals = Array.from({ length: count }, (_, index) => onConsumer('removeConsumer', count - index));
  return [...removals, addConsumer(1, options), addConsumer(2, options)];
}

export const GROUPS: Lesson = {
  id: 'groups',
  title: text('Groups and assignment strategies', '消费者组与分配策略'),
  view: 'groups',
  intro: text(
    'The members of a consumer group divide a topic’s partitions among themselves. When a member joins or leaves, the group rebalances. So far, consumer-1 has all three partitions.',
    '消费者组的成员共同分担主题的分区。有成员加入或离开时，消费者组会再均衡。目前三个分区都属于 consumer-1。',
  ),
  setup: [createTopic({}, 3), addConsumer(1)],
  steps: [
    {
      text: text('Add consumer-2. Both use the `range` strategy.', '加入 consumer-2。两个成员都使用 `range` 策略。'),
      button: text('Add consumer-2', '加入 consumer-2'),
      question: {
        text: text(
          'How many partitions does consumer-1 give up during the rebalance?',
          '再均衡期间，consumer-1 要交出几个分区？',
        ),
        choices: [
          [{ 'consumer-1.revokedCount': 0 }, text('None.', '一个也不交。')],
          [{ 'consumer-1.revokedCount': 1 }, text('Only the one that moves.', '只交出要转移的那一个。')],
          [{ 'consumer-1.revokedCount': 3 }, text('All three.', '三个全部交出。')],
        ],
      },
      actions: [addConsumer(2)],
      claims: {
        groupState: 'Stable',
        'consumer-1.revokedCount': 3,
        'consumer-1.partitions': '0, 1',
        assignmentSizes: '1, 2',
      },
      explanation: text(
        'consumer-1 gave up all three, and then got partitions {consumer-1.partitions} back. This is an eager rebalance: the whole group stops reading until it ends.',
        'consumer-1 交出了全部三个分区，随后又分到分区 {consumer-1.partitions}。这就是急切（eager）再均衡：结束之前，整个组都停止读取。',
      ),
    },
    {
      text: text('Add two more consumers.', '再加入两个消费者。'),
      button: text('Add two consumers', '加入两个消费者'),
      question: {
        text: text('How do four members divide three partitions?', '四个成员如何分配三个分区？'),
        choices: [
          [{ assignmentSizes: '1, 1, 1, 1' }, text('Two members share a partition.', '两个成员共用一个分区。')],
          [{ assignmentSizes: '0, 1, 1, 1' }, text('One member gets nothing.', '有一个成员分不到分区。')],
          [{ memberCount: 3 }, text('The fourth member is rejected.', '第四个成员被拒绝。')],
        ],
      },
      actions: [addConsumer(3), addConsumer(4)],
      claims: { groupState: 'Stable', assignmentSizes: '0, 1, 1, 1' },
      explanation: text(
        'One member is idle. Within a consumer group, each partition has only one reader at a time.',
        '有一个成员处于空闲状态。在一个消费者组内，每个分区同一时间只由一个成员读取。',
      ),
    },
    {
      text: text('Start again with two consumers that use `roundrobin`.', '换成两个使用 `roundrobin` 的消费者。'),
      button: text('Switch to roundrobin', '改用 roundrobin'),
      actions: replaceMembers(4, { strategy: 'roundrobin' }),
      claims: {
        groupState: 'Stable',
        'consumer-1.partitions': '0, 2',
        'consumer-2.partitions': 1,
        hasGroupLeader: true,
      },
      explanation: text(
        'consumer-1 has partitions {consumer-1.partitions}: `roundrobin` deals partitions out in turn, whereas `range` assigns consecutive ones. One member, the group leader, computes the assignment.',
        'consumer-1 分到分区 {consumer-1.partitions}：`roundrobin` 轮流分配分区，而 `range` 分配连续的分区。分配方案由一个成员（组的 Leader）计算。',
      ),
    },
    {
      text: text('Repeat the first step with `cooperative-sticky`.', '用 `cooperative-sticky` 重做第一步。'),
      button: text('Switch to cooperative-sticky', '改用 cooperative-sticky'),
      question: {
        text: text(
          'How many partitions does consumer-1 give up when consumer-2 joins?',
          'consumer-2 加入时，consumer-1 要交出几个分区？',
        ),
        choices: [
          [{ 'consumer-1.revokedCount': 1 }, text('Only the one that moves.', '只交出要转移的那一个。')],
          [{ 'consumer-1.revokedCount': 3 }, text('All three.', '三个全部交出。')],
        ],
      },
      actions: replaceMembers(2, { strategy: 'cooperative-sticky' }),
      claims: { groupState: 'Stable', 'consumer-1.revokedCount': 1, assignmentSizes: '1, 2' },
      explanation: text(
        'consumer-1 kept partitions {consumer-1.partitions} throughout. A first rebalance revoked partition {consumer-2.partitions}, and a second gave it to consumer-2.',
        'consumer-1 始终持有分区 {consumer-1.partitions}。第一轮再均衡收回分区 {consumer-2.partitions}，第二轮把它交给 consumer-2。',
      ),
    },
    {
      text: text(
        'Repeat the first step with the newer protocol, `group.protocol=consumer`.',
        '用新协议 `group.protocol=consumer` 重做第一步。',
      ),
      button: text('Switch the protocol', '切换协议'),
      question: {
        text: text('Who computes the assignment now?', '现在由谁计算分配方案？'),
        choices: [
          [{ hasGroupLeader: true }, text('One of the consumers.', '其中一个消费者。')],
          [{ hasGroupLeader: false }, text('A broker.', '一个 Broker。')],
        ],
      },
      actions: replaceMembers(2, { protocol: 'consumer' }),
      claims: { groupState: 'Stable', hasGroupLeader: false, assignmentSizes: '1, 2' },
      explanation: text(
        'The group has no leader. Its coordinator, broker {coordinator}, computed the assignment and sent it in heartbeat responses.',
        '组里不再有 Leader。协调器（Broker {coordinator}）计算分配方案，并通过心跳响应下发。',
      ),
    },
  ],
  conclusion: text(
    'The number of partitions limits how many members can work. Cooperative rebalancing and the consumer protocol interrupt only the partitions that move.',
    '分区数决定了最多有多少成员能同时工作。协作式再均衡和 consumer 协议只会中断需要转移的分区。',
  ),
  notes: [
    note(
      'history',
      'Before Kafka 0.9, consumers coordinated through ZooKeeper. Cooperative rebalancing arrived in 2.4, and the consumer protocol became generally available in 4.0.',
      'Kafka 0.9 之前，消费者通过 ZooKeeper 协调。协作式再均衡始于 2.4，consumer 协议在 4.0 正式可用。',
    ),
    note(
      'kts',
      'The lab uses short heartbeat intervals. With Kafka’s defaults, a rebalance takes a few seconds.',
      '实验室使用很短的心跳间隔。按 Kafka 的默认配置，一次再均衡需要几秒钟。',
    ),
  ],
};
