/** Lesson 8: retries and idempotence. */
import { createTopic, type Lesson, note, send, text } from '../lesson.ts';

export const IDEMPOTENCE: Lesson = {
  id: 'idempotence',
  title: text('Retries and idempotence', '重试与幂等'),
  view: 'replicas',
  intro: text(
    'A producer that gets no response cannot know whether the broker has appended its record, so it retries. In this lesson, the request arrives and the response is lost.',
    '生产者收不到响应时，无法知道 Broker 是否已追加消息，只能重试。在这一课中，请求会送达，但响应会丢失。',
  ),
  setup: [createTopic()],
  steps: [
    {
      text: text(
        'Send **A** with `enable.idempotence=false`, and lose the response.',
        '用 `enable.idempotence=false` 发送 **A**，并丢弃响应。',
      ),
      button: text('Send A', '发送 A'),
      question: {
        text: text('How many copies of A does the leader’s log hold?', 'Leader 的日志里会有几条 A？'),
        choices: [
          [{ log: '' }, text('0')],
          [{ log: 'A' }, text('1')],
          [{ log: 'A, A' }, text('2')],
        ],
      },
      actions: [send('A', { idempotent: false, loseResponse: true })],
      claims: { log: 'A, A', sendOffset: 1 },
      explanation: text(
        'The broker cannot distinguish a retry from a new record. The producer reports offset {sendOffset}, and knows nothing of the first copy.',
        'Broker 无法区分重试和新消息。生产者报告的偏移量是 {sendOffset}，它并不知道第一条的存在。',
      ),
    },
    {
      text: text(
        'Send **B** with `enable.idempotence=true`, and lose the response.',
        '用 `enable.idempotence=true` 发送 **B**，并丢弃响应。',
      ),
      button: text('Send B', '发送 B'),
      question: {
        text: text('What happens to the retry?', '这次重试会怎样？'),
        choices: [
          [
            { log: 'A, A, B', sendStatus: 'acknowledged' },
            text('It succeeds, but appends nothing.', '成功，但不追加消息。'),
          ],
          [{ log: 'A, A, B, B' }, text('It appends B again.', '再追加一条 B。')],
          [{ sendStatus: 'failed' }, text('It fails with an error.', '失败并报错。')],
        ],
      },
      actions: [send('B', { loseResponse: true })],
      focus: { view: 'files' },
      claims: { log: 'A, A, B', sendStatus: 'acknowledged', sendOffset: 2, lastSequence: 0 },
      explanation: text(
        'Both requests carried producer id {lastProducerId} and sequence number {lastSequence}. The leader recognized the retry, and returned the original offset, {sendOffset}.',
        '两次请求都带有生产者 ID {lastProducerId} 和序列号 {lastSequence}。Leader 识别出这是重试，返回了原来的偏移量 {sendOffset}。',
      ),
    },
    {
      text: text(
        'Repeat the last step: the application sends **B** again, through the same producer.',
        '重复上一步：应用程序通过同一个生产者再发送一次 **B**。',
      ),
      button: text('Send B again', '再次发送 B'),
      question: {
        text: text('Is this B appended?', '这条 B 会被追加吗？'),
        choices: [
          [{ log: 'A, A, B' }, text('No. It has the same value.', '不会，它的值相同。')],
          [{ log: 'A, A, B, B' }, text('Yes. It is a new record.', '会，它是一条新消息。')],
        ],
      },
      actions: [send('B', { loseResponse: true })],
      focus: { view: 'files' },
      claims: { log: 'A, A, B, B', sendOffset: 3, lastSequence: 1 },
      explanation: text(
        'The producer gave it the next sequence number, {lastSequence}, so it is a new record. The broker does not compare keys or values.',
        '生产者为它分配了下一个序列号 {lastSequence}，因此它是一条新消息。Broker 不会比较键或值。',
      ),
    },
  ],
  conclusion: text(
    'Idempotence removes the duplicates that a producer’s own retries cause. It does not help if your application sends a record again, for example after a restart.',
    '幂等只能消除生产者自身重试造成的重复。如果应用程序再次发送消息（例如重启之后），幂等无能为力。',
  ),
  notes: [
    note(
      'history',
      'Older tutorials limit requests in flight to one, so that retries keep their order. Idempotence keeps the order with up to five, and has been the Java producer’s default since Kafka 3.0. A bug left it off in 3.0.0 and 3.1.0.',
      '旧教程把在途请求数限制为 1，以保证重试不乱序。开启幂等后，最多 5 个在途请求也能保持顺序；从 Kafka 3.0 起，Java 生产者默认开启幂等。由于一个缺陷，3.0.0 和 3.1.0 实际并未默认开启。',
    ),
  ],
};
