/** Lesson 9: transactions and read_committed. */
import { addConsumer, createTopic, type Lesson, note, poll, send, text } from '../lesson.ts';

export const TRANSACTIONS: Lesson = {
  id: 'transactions',
  title: text('Transactions and read_committed', '事务与 read_committed'),
  view: 'replicas',
  intro: text(
    'A transaction commits or aborts several records as one. consumer-1 reads with `isolation.level=read_committed`. consumer-2, in another group, uses Java’s default, `read_uncommitted`.',
    '事务把多条消息作为一个整体提交或中止。consumer-1 使用 `isolation.level=read_committed`。consumer-2 在另一个组中，使用 Java 的默认值 `read_uncommitted`。',
  ),
  setup: [
    createTopic(),
    send('A'),
    addConsumer(1, { isolation: 'read_committed' }),
    addConsumer(2, { group: 'audit', isolation: 'read_uncommitted' }),
  ],
  steps: [
    {
      text: text(
        'Send **B** and **C** in a transaction, and leave it open.',
        '在事务中发送 **B** 和 **C**，先不结束事务。',
      ),
      button: text('Send B and C', '发送 B 和 C'),
      question: {
        text: text('What does consumer-2 (read_uncommitted) read?', 'consumer-2（read_uncommitted）会读到什么？'),
        choices: [
          [{ 'consumer-2.read': 'A' }, text('A')],
          [{ 'consumer-2.read': 'A, B, C' }, text('A, B, C')],
        ],
      },
      actions: [send('B C', { transactional: true }), poll(2)],
      focus: { group: 'audit' },
      claims: { 'consumer-2.read': 'A, B, C', highWatermark: 3, lastStableOffset: 1 },
      explanation: text(
        'consumer-2 read **{consumer-2.read}**. A transaction’s records are appended and replicated immediately, before it commits.',
        'consumer-2 读到了 **{consumer-2.read}**。事务中的消息会立即被追加和复制，不必等到提交。',
      ),
    },
    {
      text: text('Another producer sends **D**, without a transaction.', '另一个生产者发送 **D**，不使用事务。'),
      button: text('Send D', '发送 D'),
      question: {
        text: text('What does consumer-1 (read_committed) read?', 'consumer-1（read_committed）会读到什么？'),
        choices: [
          [{ 'consumer-1.read': 'A' }, text('A')],
          [{ 'consumer-1.read': 'A, D' }, text('A, D')],
          [{ 'consumer-1.read': 'A, B, C, D' }, text('A, B, C, D')],
        ],
      },
      actions: [send('D'), poll(1), poll(2)],
      claims: { 'consumer-1.read': 'A', 'consumer-2.read': 'A, B, C, D', highWatermark: 4, lastStableOffset: 1 },
      explanation: text(
        'consumer-1 stops at the last stable offset, {lastStableOffset}, where the open transaction begins. Records are delivered in order, so **D** waits too.',
        'consumer-1 停在最后稳定偏移量 {lastStableOffset}，也就是未结束事务的起点。消息按顺序交付，所以 **D** 也要等待。',
      ),
    },
    {
      text: text('Abort the transaction.', '中止事务。'),
      button: text('Abort', '中止'),
      question: {
        text: text('What happens to B and C?', 'B 和 C 会怎样？'),
        choices: [
          [{ log: 'A, D, abort' }, text('They are removed from the log.', '从日志中删除。')],
          [{ log: 'A, B, C, D, abort' }, text('They stay in the log.', '留在日志中。')],
        ],
      },
      actions: [{ type: 'abortTransaction' }, poll(1)],
      claims: { log: 'A, B, C, D, abort', 'consumer-1.read': 'A, D', lastStableOffset: 5 },
      explanation: text(
        'The broker appended an abort marker. consumer-1 skipped the aborted records, and has now read **{consumer-1.read}**.',
        'Broker 追加了一个中止标记。consumer-1 跳过被中止的消息，目前读到了 **{consumer-1.read}**。',
      ),
    },
    {
      text: text('Send **E** in a new transaction, and commit it.', '在新事务中发送 **E**，然后提交事务。'),
      button: text('Send E and commit', '发送 E 并提交'),
      question: {
        text: text('The log end offset is 5. What is it afterwards?', '日志末端偏移量现在是 5。之后会是多少？'),
        choices: [
          [{ logEndOffset: 6 }, text('6')],
          [{ logEndOffset: 7 }, text('7')],
          [{ logEndOffset: 8 }, text('8')],
        ],
      },
      actions: [send('E', { transactional: true }), { type: 'commitTransaction' }, poll(1), poll(2)],
      claims: { log: 'A, B, C, D, abort, E, commit', 'consumer-1.read': 'A, D, E', logEndOffset: 7 },
      explanation: text(
        '**E** and the commit marker each take an offset; there is no begin marker. consumer-1 has read **{consumer-1.read}**. Applications never receive markers.',
        '**E** 和提交标记各占一个偏移量；事务没有开始标记。consumer-1 读到的是 **{consumer-1.read}**。标记不会交给应用程序。',
      ),
    },
  ],
  conclusion: text(
    'Transactions protect only consumers that use `read_committed`. One open transaction delays those consumers on each partition that it has written to.',
    '事务只保护使用 `read_committed` 的消费者。一个未结束的事务，会在它写过的每个分区上推迟这些消费者的读取。',
  ),
  notes: [
    note(
      'history',
      'Transactions arrived in Kafka 0.11. If you count records by subtracting offsets, markers and aborted records make the count too high.',
      '事务始于 Kafka 0.11。如果用偏移量相减来计算消息数，标记和被中止的消息会使结果偏大。',
    ),
    note(
      'kts',
      'The lab keeps its transaction open while you think. The coordinator normally aborts it after `transaction.timeout.ms`, which is 60 seconds by default.',
      '你思考时，实验室会让事务保持打开。通常协调器会在 `transaction.timeout.ms`（默认 60 秒）之后中止事务。',
    ),
  ],
};
