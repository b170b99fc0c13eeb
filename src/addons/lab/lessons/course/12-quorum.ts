/** Lesson 12: controller election and split brain. */
import { createTopic, type Lesson, note, onNodes, send, text } from '../lesson.ts';

export const QUORUM: Lesson = {
  id: 'quorum',
  title: text('Controller election and split brain', '控制器选举与脑裂'),
  view: 'quorum',
  intro: text(
    'Three controllers keep the cluster’s metadata in a replicated log. They elect a leader, the active controller. Two leaders that both made changes would be a split brain.',
    '三个控制器把集群的元数据保存在一份复制的日志中，并选出一个 Leader，即活跃控制器。如果两个 Leader 都能做出变更，就是脑裂。',
  ),
  setup: [createTopic(), send('A')],
  steps: [
    {
      text: text(
        'Cut the active controller off from the other nodes. It keeps running.',
        '切断活跃控制器与其他节点的网络。它仍在运行。',
      ),
      button: text('Cut off the leader', '切断 Leader 的网络'),
      question: {
        text: text('What do the other two controllers do?', '另外两个控制器会怎么做？'),
        choices: [
          [{ isControllerCutOff: true }, text('They keep their leader.', '继续沿用原来的 Leader。')],
          [{ hasController: true, isControllerCutOff: false }, text('They elect a new leader.', '选出新的 Leader。')],
          [{ hasController: false }, text('They wait for the third vote.', '等待第三张选票。')],
        ],
      },
      actions: ({ controller }) => onNodes('cutOff', Number(controller)),
      claims: { hasController: true, isControllerCutOff: false, quorumLeaders: 1, quorumFollowers: 1 },
      explanation: text(
        'Controller {controller} won epoch {quorumEpoch} with two of three votes. Each round of voting takes an epoch, even if nobody wins it. Controller {cutOffController} believed for a while that it still led, and then resigned because no majority fetched from it.',
        '控制器 {controller} 以三票中的两票当选，Epoch 为 {quorumEpoch}。每轮投票都占一个 Epoch，即使无人当选。控制器 {cutOffController} 一度仍以为自己是 Leader，随后因为收不到多数节点的拉取请求而卸任。',
      ),
    },
    {
      text: text('Create the topic `payments`.', '创建主题 `payments`。'),
      button: text('Create the topic', '创建主题'),
      question: {
        text: text('How many controllers store the change?', '有几个控制器会存下这次变更？'),
        choices: [
          [{ metadataCopies: 1 }, text('1')],
          [{ metadataCopies: 2 }, text('2')],
          [{ metadataCopies: 3 }, text('3')],
        ],
      },
      actions: [{ type: 'createTopic', topic: 'payments' }],
      claims: { topics: 'orders, payments', metadataCopies: 2 },
      explanation: text(
        'Two of three are a majority, so the change is committed. Controller {cutOffController} is alone, and cannot commit anything.',
        '三个中的两个构成多数，因此变更已提交。控制器 {cutOffController} 只有一票，无法提交任何变更。',
      ),
    },
    {
      text: text('Reconnect the controller.', '恢复这个控制器的网络。'),
      button: text('Reconnect', '恢复网络'),
      question: {
        text: text('What does the old leader do?', '原来的 Leader 会怎么做？'),
        choices: [
          [{ quorumLeaders: 2 }, text('It leads beside the new leader.', '和新 Leader 同时领导。')],
          [{ topics: 'orders' }, text('It takes over, and payments is lost.', '夺回领导权，payments 丢失。')],
          [
            { quorumFollowers: 2, metadataCopies: 3 },
            text('It follows, and copies the change.', '成为 Follower，并复制变更。'),
          ],
        ],
      },
      actions: ({ cutOffController }) => onNodes('heal', Number(cutOffController)),
      claims: { quorumLeaders: 1, quorumFollowers: 2, metadataCopies: 3, topics: 'orders, payments' },
      explanation: text(
        'It learned of the higher epoch, {quorumEpoch}, and now follows controller {controller}. All three logs end at the same offset again.',
        '它得知了更高的 Epoch {quorumEpoch}，现在跟随控制器 {controller}。三份日志的末端偏移量又一致了。',
      ),
    },
    {
      text: text(
        'Kill the active controller and one other, and send **B** to `orders`.',
        '杀掉活跃控制器和另一个控制器，再向 `orders` 发送 **B**。',
      ),
      button: text('Kill two and send B', '杀掉两个并发送 B'),
      question: {
        text: text('One controller is left. What happens?', '只剩一个控制器。会发生什么？'),
        choices: [
          [
            { hasController: false, sendStatus: 'acknowledged' },
            text('No controller leads, but B is acknowledged.', '没有活跃控制器，但 B 被确认。'),
          ],
          [
            { hasController: false, sendStatus: 'failed' },
            text('No controller leads, so B is rejected.', '没有活跃控制器，所以 B 被拒绝。'),
          ],
          [{ hasController: true }, text('The last controller elects itself.', '最后一个控制器选自己为 Leader。')],
        ],
      },
      actions: ({ controller, standbyController }) => [
        ...onNodes('kill', Number(standbyController), Number(controller)),
        send('B', { idempotent: false }),
      ],
      claims: { hasController: false, sendStatus: 'acknowledged', log: 'A, B' },
      explanation: text(
        'One vote is not a majority. Brokers still serve their partitions, so **B** got offset {sendOffset}. However, no topic can be created, and no failed partition leader can be replaced. The ISR cannot shrink either, so one failed follower blocks `acks=all` writes.',
        '一票不构成多数。Broker 仍在为各自的分区服务，所以 **B** 写入了偏移量 {sendOffset}。但现在无法创建主题，也无法替换故障的分区 Leader。ISR 也无法缩小，因此一个 Follower 故障就会阻塞 `acks=all` 的写入。',
      ),
    },
  ],
  conclusion: text(
    'Elections and changes both need a majority, and only one side of a network split can have one. Three controllers tolerate one failure, and five tolerate two.',
    '选举和变更都需要多数同意，而网络分区时最多只有一方拥有多数。三个控制器能容忍一个故障，五个能容忍两个。',
  ),
  notes: [
    note(
      'history',
      'With ZooKeeper, the first broker to create the `/controller` node became the controller. Kafka 4.0 replaced ZooKeeper with this quorum, which is called KRaft.',
      '使用 ZooKeeper 时，最先创建 `/controller` 节点的 Broker 成为控制器。Kafka 4.0 移除了 ZooKeeper，改用这种称为 KRaft 的仲裁机制。',
    ),
    note(
      'kts',
      'The lab shortens the election timeouts, and kts skips them if the leader’s process has died. Kafka waits for `controller.quorum.fetch.timeout.ms`, which is two seconds by default.',
      '实验室缩短了选举超时；如果 Leader 的进程已退出，kts 会立即发起选举。Kafka 要等待 `controller.quorum.fetch.timeout.ms`，默认两秒。',
    ),
  ],
};
