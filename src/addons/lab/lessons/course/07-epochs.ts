/** Lesson 7: leader epochs, truncation and unclean election. */
import { TOPIC } from '../facts.ts';
import { createTopic, type Lesson, note, onNodes, send, text } from '../lesson.ts';

export const EPOCHS: Lesson = {
  id: 'epochs',
  title: text('Leader epochs, truncation and unclean election', 'Leader Epoch、截断与 Unclean 选举'),
  view: 'replicas',
  intro: text(
    'Each change of leader increases the leader epoch, and each batch carries the epoch in which it was written. Here the followers are paused, so only broker 1 has **C**. `min.insync.replicas` is 1.',
    '每次更换 Leader，Leader Epoch 都会增加，每个批次都带有写入时的 Epoch。现在 Follower 已暂停，只有 Broker 1 有 **C**。`min.insync.replicas` 为 1。',
  ),
  setup: [createTopic({ 'min.insync.replicas': '1' }), send('A B'), ...onNodes('pause', 2, 3), send('C', { acks: 1 })],
  steps: [
    {
      text: text(
        'Kill broker 1, resume the others, and send **D**.',
        '杀掉 Broker 1，恢复其他 Broker 的复制，再发送 **D**。',
      ),
      button: text('Kill broker 1 and send D', '杀掉 Broker 1 并发送 D'),
      question: {
        text: text('C has offset 2. Which offset does D get?', 'C 的偏移量是 2。D 的偏移量是多少？'),
        choices: [
          [{ sendOffset: 2 }, text('2')],
          [{ sendOffset: 3 }, text('3')],
        ],
      },
      actions: [...onNodes('kill', 1), ...onNodes('resume', 2, 3), send('D')],
      claims: { leader: 2, sendOffset: 2, broker1: 'A, B, C', log: 'A, B, D' },
      explanation: text(
        'The logs have diverged. Offset {sendOffset} holds **C** from epoch 0 on broker 1, and **D** from epoch {leaderEpoch} on the new leader.',
        '日志出现了分歧。在偏移量 {sendOffset} 处，Broker 1 上是 Epoch 0 的 **C**，新 Leader 上是 Epoch {leaderEpoch} 的 **D**。',
      ),
    },
    {
      text: text('Start broker 1.', '启动 Broker 1。'),
      button: text('Start broker 1', '启动 Broker 1'),
      question: {
        text: text(
          'Both logs have the same length. What will broker 1 hold?',
          '两份日志一样长。Broker 1 最终会有哪些消息？',
        ),
        choices: [
          [{ broker1: 'A, B, C' }, text('A, B, C')],
          [{ broker1: 'A, B, C, D' }, text('A, B, C, D')],
          [{ broker1: 'A, B, D' }, text('A, B, D')],
        ],
      },
      actions: onNodes('start', 1),
      claims: { broker1: 'A, B, D', isr: '1, 2, 3' },
      explanation: text(
        'Broker 1 sent its last epoch, 0, with its fetch. The leader responded that epoch 0 has end offset 2, so broker 1 truncated its log there and fetched **D**.',
        'Broker 1 在拉取请求中带上了自己最后的 Epoch 0。Leader 回复说 Epoch 0 的末端偏移量是 2，于是 Broker 1 从那里截断日志，再拉取 **D**。',
      ),
    },
    {
      text: text(
        'Kill brokers 1 and 3, and send **E** with `acks=all`.',
        '杀掉 Broker 1 和 3，用 `acks=all` 发送 **E**。',
      ),
      button: text('Kill both and send E', '杀掉两者并发送 E'),
      actions: [...onNodes('kill', 1, 3), send('E')],
      claims: { isr: 2, sendStatus: 'acknowledged', highWatermark: 4 },
      explanation: text(
        'Broker {isr} is the whole ISR, so **E** is acknowledged and readable with only one copy.',
        'ISR 中只有 Broker {isr}，所以 **E** 虽然只有一份，也已被确认并且可以读取。',
      ),
    },
    {
      text: text('Kill broker 2, and start broker 3.', '杀掉 Broker 2，启动 Broker 3。'),
      button: text('Kill broker 2 and start broker 3', '杀掉 Broker 2 并启动 Broker 3'),
      question: {
        text: text(
          'Broker 3 will be the only running replica. Does it become the leader?',
          'Broker 3 将是唯一运行的副本。它会成为 Leader 吗？',
        ),
        choices: [
          [{ leader: 3 }, text('Yes.', '会。')],
          [{ leader: '' }, text('No. The partition stays offline.', '不会，分区保持离线。')],
        ],
      },
      actions: [...onNodes('kill', 2), ...onNodes('start', 3)],
      claims: { leader: '', elr: 2, broker3: 'A, B, D', replicaWatermarks: '3, 4, 3' },
      explanation: text(
        'Broker 3 was not in sync, so it may lack acknowledged records. Its high watermark dates from before **E**. By default, the partition waits for broker 2, the only eligible leader replica (ELR).',
        'Broker 3 不是同步副本，可能缺少已确认的消息。它的高水位还停留在写入 **E** 之前。默认情况下，分区会等待 Broker 2 恢复，它是唯一可当选 Leader 的副本（ELR）。',
      ),
    },
    {
      text: text(
        'Force an election, send **F** with `acks=1`, and start broker 2.',
        '强制选举，用 `acks=1` 发送 **F**，再启动 Broker 2。',
      ),
      button: text('Force an unclean election', '强制 Unclean 选举'),
      question: {
        text: text(
          'E was acknowledged with acks=all. What will broker 2 hold?',
          'E 已通过 acks=all 确认。Broker 2 最终会有哪些消息？',
        ),
        choices: [
          [{ broker2: 'A, B, D, E' }, text('A, B, D, E')],
          [{ broker2: 'A, B, D, F' }, text('A, B, D, F')],
          [{ broker2: 'A, B, D, E, F' }, text('A, B, D, E, F')],
        ],
      },
      actions: [
        { type: 'elect', topic: TOPIC, partition: 0, unclean: true },
        send('F', { acks: 1 }),
        ...onNodes('start', 2),
      ],
      claims: { leader: 3, broker2: 'A, B, D, F', isr: '2, 3' },
      explanation: text(
        'Broker {leader} leads in epoch {leaderEpoch}; the time without a leader had its own epoch. Broker 2 must match the leader’s log. **E** is lost, although consumers may already have read it.',
        'Broker {leader} 是 Epoch {leaderEpoch} 的 Leader（没有 Leader 的那段时间也占一个 Epoch）。Broker 2 必须与 Leader 的日志保持一致。**E** 丢失了，尽管消费者可能已经读过它。',
      ),
    },
  ],
  conclusion: text(
    'Leader epochs show where two logs diverge, and the leader’s log always wins. An unclean election restores availability, but can lose committed records.',
    'Leader Epoch 能找出两份日志从哪里开始分歧，并且总是以 Leader 的日志为准。Unclean 选举能恢复可用性，但可能丢失已提交的消息。',
  ),
  notes: [
    note(
      'history',
      'Before Kafka 0.11, followers truncated to their high watermark, which could lose records, and unclean elections were enabled by default.',
      'Kafka 0.11 之前，Follower 会截断到自己的高水位，这可能丢失消息；而且 Unclean 选举默认是开启的。',
    ),
    note(
      'kts',
      'After an unclean election, kts keeps a copy of the truncated records for `kts export --set-aside`. Kafka deletes them.',
      'Unclean 选举之后，kts 会保留被截断消息的备份，可用 `kts export --set-aside` 导出。Kafka 会直接删除它们。',
    ),
  ],
};
