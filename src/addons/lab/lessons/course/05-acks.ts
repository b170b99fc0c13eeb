/** Lesson 5: what each acks setting can lose. */
import { createTopic, type Lesson, note, onNodes, send, text } from '../lesson.ts';

export const ACKS: Lesson = {
  id: 'acks',
  title: text('What each acks setting can lose', '每种 acks 可能丢失什么'),
  view: 'replicas',
  intro: text(
    'A producer writes to the partition’s leader, and the followers copy the leader’s log. With `acks=0`, the producer expects no response. With `acks=1`, the leader responds as soon as it has appended the record. With `acks=all`, it also waits for the followers that are in sync.',
    '生产者向分区的 Leader 写入，Follower 复制 Leader 的日志。`acks=0` 时，生产者不等待响应。`acks=1` 时，Leader 追加消息后立即响应。`acks=all` 时，Leader 还要等待保持同步的 Follower。',
  ),
  setup: [createTopic({ 'min.insync.replicas': '2' }), send('A B C')],
  steps: [
    {
      text: text('Pause replication on brokers 2 and 3.', '暂停 Broker 2 和 3 的复制。'),
      button: text('Pause both followers', '暂停两个 Follower'),
      actions: onNodes('pause', 2, 3),
      claims: { leader: 1, isr: '1, 2, 3' },
      explanation: text(
        'Both still count as in-sync replicas (the ISR), like followers that are briefly slow.',
        '它们仍属于同步副本（ISR），就像暂时变慢的 Follower 一样。',
      ),
    },
    {
      text: text(
        'Send **D** with `acks=0`, and **E** with `acks=1`.',
        '用 `acks=0` 发送 **D**，用 `acks=1` 发送 **E**。',
      ),
      button: text('Send D and E', '发送 D 和 E'),
      question: {
        text: text('Can consumers read D and E?', '消费者能读到 D 和 E 吗？'),
        choices: [
          [{ highWatermark: 5 }, text('Yes. The leader has them.', '能，Leader 已经有了。')],
          [{ highWatermark: 3 }, text('No, not yet.', '还不能。')],
        ],
      },
      actions: [send('D', { acks: 0 }), send('E', { acks: 1 })],
      claims: { log: 'A, B, C, D, E', sendStatus: 'acknowledged', highWatermark: 3 },
      explanation: text(
        'Both sends succeeded, but consumers read only below the high watermark (HW), the lowest log end offset (LEO) in the ISR. It stays at {highWatermark} until every in-sync replica has the records.',
        '两次发送都成功了，但消费者只能读取高水位（HW）之前的消息，它是 ISR 中最小的日志末端偏移量（LEO）。在所有同步副本都拿到消息之前，高水位停在 {highWatermark}。',
      ),
    },
    {
      text: text('Kill broker 1, and resume the others.', '杀掉 Broker 1，并恢复其他 Broker 的复制。'),
      button: text('Kill broker 1', '杀掉 Broker 1'),
      question: {
        text: text('What does the new leader have?', '新的 Leader 有哪些消息？'),
        choices: [
          [{ log: 'A, B, C, D, E' }, text('Both D and E.', 'D 和 E 都有。')],
          [{ log: 'A, B, C, E' }, text('E, because it was acknowledged.', '有 E，因为它已被确认。')],
          [{ log: 'A, B, C' }, text('Neither D nor E.', 'D 和 E 都没有。')],
        ],
      },
      actions: [...onNodes('kill', 1), ...onNodes('resume', 2, 3)],
      claims: { leader: 2, log: 'A, B, C' },
      explanation: text(
        'Broker {leader} leads with **{log}**. The producer saw no error, so it does not retry.',
        'Broker {leader} 成为 Leader，只有 **{log}**。生产者没有收到错误，所以不会重试。',
      ),
    },
    {
      text: text('Start broker 1 again.', '重新启动 Broker 1。'),
      button: text('Start broker 1', '启动 Broker 1'),
      question: {
        text: text(
          'D and E are still on broker 1’s disk. What happens to them?',
          'D 和 E 还在 Broker 1 的磁盘上。它们会怎样？',
        ),
        choices: [
          [{ broker1: 'A, B, C' }, text('Broker 1 removes them from its log.', 'Broker 1 把它们从日志中删除。')],
          [{ log: 'A, B, C, D, E' }, text('The other brokers copy them.', '其他 Broker 会复制它们。')],
        ],
      },
      actions: onNodes('start', 1),
      claims: { leader: 2, broker1: 'A, B, C', isr: '1, 2, 3' },
      explanation: text(
        'Broker 1 truncated its log to match the leader’s. **D** and **E** are lost.',
        'Broker 1 截断了日志，与 Leader 保持一致。**D** 和 **E** 丢失了。',
      ),
    },
    {
      text: text(
        'Pause the followers again, and send **F** with `acks=all`.',
        '再次暂停两个 Follower，用 `acks=all` 发送 **F**。',
      ),
      button: text('Pause and send F', '暂停并发送 F'),
      actions: [...onNodes('pause', 1, 3), send('F')],
      claims: { log: 'A, B, C, F', sendStatus: 'pending', highWatermark: 3 },
      explanation: text(
        'The leader has appended **F**, but does not respond yet. If the leader crashed now, the producer would get no acknowledgement, and would retry.',
        'Leader 已追加 **F**，但暂不响应。如果 Leader 此时崩溃，生产者收不到确认，就会重试。',
      ),
    },
    {
      text: text('Resume the followers.', '恢复两个 Follower 的复制。'),
      button: text('Resume both followers', '恢复两个 Follower'),
      actions: onNodes('resume', 1, 3),
      claims: { sendStatus: 'acknowledged', highWatermark: 4 },
      explanation: text(
        'The high watermark moved to {highWatermark}, and the leader acknowledged **F**.',
        '高水位推进到 {highWatermark}，Leader 确认了 **F**。',
      ),
    },
    {
      text: text('Kill the leader again.', '再次杀掉 Leader。'),
      button: text('Kill broker 2', '杀掉 Broker 2'),
      question: {
        text: text('What happens to F?', 'F 会怎样？'),
        choices: [
          [{ log: 'A, B, C, F' }, text('The new leader has it.', '新的 Leader 有这条消息。')],
          [{ log: 'A, B, C' }, text('It is lost.', '它丢失了。')],
        ],
      },
      actions: onNodes('kill', 2),
      claims: { leader: 1, log: 'A, B, C, F' },
      explanation: text(
        'Broker {leader} leads with **{log}**. Every in-sync replica had **F** before it was acknowledged.',
        'Broker {leader} 成为 Leader，拥有 **{log}**。**F** 被确认之前，每个同步副本都已有了它。',
      ),
    },
  ],
  conclusion: text(
    '`acks=1` can lose records when the leader fails. `acks=0` also loses those that never arrive or are rejected. `acks=all` keeps a record as long as one in-sync replica survives.',
    'Leader 故障时，`acks=1` 可能丢失消息。`acks=0` 还会丢失未送达或被拒绝的消息。使用 `acks=all` 时，只要还有一个同步副本存活，消息就不会丢失。',
  ),
  notes: [
    note(
      'history',
      'The Java producer’s default was `acks=1` before Kafka 3.0, and is now `acks=all`.',
      'Kafka 3.0 之前，Java 生产者默认使用 `acks=1`，现在是 `acks=all`。',
    ),
    note(
      'kts',
      'kts replaces a leader as soon as its process has died. After a crash, Kafka waits for `broker.session.timeout.ms`, which is 9 seconds by default.',
      'Leader 的进程一退出，kts 就会更换 Leader。Broker 崩溃后，Kafka 要等待 `broker.session.timeout.ms`，默认 9 秒。',
    ),
  ],
};
