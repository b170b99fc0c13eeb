/** Lesson 6: the ISR and min.insync.replicas. */
import { createTopic, type Lesson, note, onNodes, send, text } from '../lesson.ts';

export const ISR: Lesson = {
  id: 'isr',
  title: text('The ISR and min.insync.replicas', 'ISR 与 min.insync.replicas'),
  view: 'replicas',
  intro: text(
    'The in-sync replicas (ISR) are the leader and the followers that keep up with it. The other followers are the out-of-sync replicas (OSR), and both together are the assigned replicas (AR). This topic has three replicas and `min.insync.replicas=2`; Kafka’s default is 1.',
    '同步副本（ISR）包括 Leader 和跟得上它的 Follower。其余的 Follower 是不同步副本（OSR），两者合起来就是全部副本（AR）。这个主题有三个副本，并设置了 `min.insync.replicas=2`（Kafka 的默认值是 1）。',
  ),
  setup: [createTopic({ 'min.insync.replicas': '2' }), send('A B')],
  steps: [
    {
      text: text('Pause broker 3, and send **C** with `acks=all`.', '暂停 Broker 3，用 `acks=all` 发送 **C**。'),
      button: text('Pause and send C', '暂停并发送 C'),
      question: {
        text: text('Two replicas get C. Is it acknowledged?', '有两个副本会拿到 C。它会被确认吗？'),
        choices: [
          [{ sendStatus: 'acknowledged' }, text('Yes. Two replicas are enough.', '会，两个副本就够了。')],
          [
            { sendStatus: 'pending' },
            text('Not yet. The leader waits for broker 3.', '暂时不会，Leader 要等 Broker 3。'),
          ],
          [{ sendStatus: 'failed' }, text('No. It is rejected.', '不会，它被拒绝了。')],
        ],
      },
      actions: [...onNodes('pause', 3), send('C')],
      claims: { broker2: 'A, B, C', broker3: 'A, B', isr: '1, 2, 3', sendStatus: 'pending' },
      explanation: text(
        '`acks=all` waits for the whole ISR, which is still brokers {isr}. `min.insync.replicas` is only the smallest ISR that may accept such a write.',
        '`acks=all` 要等待整个 ISR，而 ISR 仍是 Broker {isr}。`min.insync.replicas` 只是接受这类写入所需的最小 ISR。',
      ),
    },
    {
      text: text(
        'Skip ahead until `replica.lag.time.max.ms` has passed.',
        '快进到 `replica.lag.time.max.ms` 超时之后。',
      ),
      button: text('Skip ahead', '快进'),
      actions: [{ type: 'expireFollowers' }],
      claims: { isr: '1, 2', sendStatus: 'acknowledged', highWatermark: 3 },
      explanation: text(
        'The ISR shrank to brokers {isr}. Both have **C**, so it is acknowledged, and the high watermark is {highWatermark}.',
        'ISR 缩小为 Broker {isr}。它们都有 **C**，于是 C 被确认，高水位变为 {highWatermark}。',
      ),
    },
    {
      text: text('Kill broker 2, and send **D** with `acks=all`.', '杀掉 Broker 2，用 `acks=all` 发送 **D**。'),
      button: text('Kill broker 2 and send D', '杀掉 Broker 2 并发送 D'),
      question: {
        text: text('Only the leader will be in sync. What happens to D?', 'ISR 中将只剩 Leader。D 会怎样？'),
        choices: [
          [{ sendStatus: 'acknowledged' }, text('It is acknowledged.', '被确认。')],
          [{ sendStatus: 'pending' }, text('It is appended, and waits.', '被追加，然后等待。')],
          [{ sendStatus: 'failed' }, text('It is rejected.', '被拒绝。')],
        ],
      },
      actions: [...onNodes('kill', 2), send('D')],
      claims: { isr: 1, elr: 2, log: 'A, B, C', sendError: 'NOT_ENOUGH_REPLICAS' },
      explanation: text(
        'The controller removed the dead broker from the ISR without waiting for it to lag. The ISR is now smaller than `min.insync.replicas`, so the leader responded with `{sendError}` and appended nothing. Broker 2 has every committed record, so it is an eligible leader replica (ELR).',
        '控制器直接把宕机的 Broker 移出 ISR，不必等它落后。现在 ISR 小于 `min.insync.replicas`，因此 Leader 返回 `{sendError}`，没有追加任何消息。Broker 2 拥有全部已提交的消息，因此是可当选 Leader 的副本（ELR）。',
      ),
    },
    {
      text: text('Send **E** with `acks=1`.', '用 `acks=1` 发送 **E**。'),
      button: text('Send E', '发送 E'),
      question: {
        text: text('What happens to E?', 'E 会怎样？'),
        choices: [
          [
            { sendStatus: 'acknowledged', highWatermark: 3 },
            text('It is acknowledged, but not readable.', '被确认，但还读不到。'),
          ],
          [
            { sendStatus: 'acknowledged', highWatermark: 4 },
            text('It is acknowledged and readable.', '被确认，而且可以读到。'),
          ],
          [{ sendStatus: 'failed' }, text('It is rejected too.', '同样被拒绝。')],
        ],
      },
      actions: [send('E', { acks: 1 })],
      claims: { log: 'A, B, C, E', sendStatus: 'acknowledged', highWatermark: 3 },
      explanation: text(
        'Only `acks=all` is rejected. However, the high watermark stays at {highWatermark} while the ISR is too small, so no consumer sees **E**.',
        '只有 `acks=all` 的写入会被拒绝。不过 ISR 过小时，高水位停在 {highWatermark}，所以消费者看不到 **E**。',
      ),
    },
    {
      text: text('Start broker 2, and resume broker 3.', '启动 Broker 2，并恢复 Broker 3 的复制。'),
      button: text('Bring both back', '恢复两个 Broker'),
      actions: [...onNodes('start', 2), ...onNodes('resume', 3)],
      claims: { isr: '1, 2, 3', highWatermark: 4, broker3: 'A, B, C, E' },
      explanation: text(
        'Both caught up and rejoined the ISR. The high watermark moved to {highWatermark}.',
        '两者都追上了 Leader，重新加入 ISR。高水位推进到 {highWatermark}。',
      ),
    },
  ],
  conclusion: text(
    'With three replicas, `min.insync.replicas=2` and `acks=all`, one broker can fail without losing acknowledged records or preventing writes.',
    '使用三个副本、`min.insync.replicas=2` 和 `acks=all` 时，一个 Broker 故障既不会丢失已确认的消息，也不会导致无法写入。',
  ),
  notes: [
    note(
      'history',
      '`replica.lag.max.messages` was removed in Kafka 0.9. The ISR is now stored in the metadata log instead of ZooKeeper. Before Kafka 3.7, the high watermark advanced even when the ISR was too small.',
      '`replica.lag.max.messages` 已在 Kafka 0.9 中移除。ISR 现在存储在元数据日志中，而不是 ZooKeeper 中。Kafka 3.7 之前，即使 ISR 过小，高水位也会推进。',
    ),
    note(
      'kts',
      'In the lab, a paused follower stays in the ISR until you expire it; the default limit is 30 seconds. A waiting request normally times out after `request.timeout.ms`. An ordinary producer retries after a timeout or `NOT_ENOUGH_REPLICAS` until `delivery.timeout.ms` has passed.',
      '在实验室中，暂停的 Follower 会留在 ISR 中，直到你让它过期；默认的时限是 30 秒。等待中的请求通常会在 `request.timeout.ms` 之后超时。普通的生产者遇到超时或 `NOT_ENOUGH_REPLICAS` 会重试，直到超过 `delivery.timeout.ms`。',
    ),
  ],
};
