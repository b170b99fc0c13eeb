/** Lesson 4: commits, repeats and gaps. */
import { addConsumer, createTopic, type Lesson, note, onConsumer, poll, send, text } from '../lesson.ts';

export const COMMITS: Lesson = {
  id: 'commits',
  title: text('Commits, repeats and gaps', '偏移量提交、重复与遗漏'),
  view: 'replicas',
  intro: text(
    'A consumer keeps its position in memory. A commit saves the position for its group, here `billing`, so that another member can continue from there.',
    '消费者把读取位置保存在内存中。提交偏移量会为它所在的组（这里是 `billing`）保存这个位置，以便其他成员从那里继续。',
  ),
  setup: [createTopic(), send('A B C D E F G H'), addConsumer(1)],
  steps: [
    {
      text: text('consumer-1 reads **A** and **B**, and commits.', 'consumer-1 读取 **A** 和 **B**，然后提交。'),
      button: text('Read and commit', '读取并提交'),
      question: {
        text: text('B is at offset 1. Which offset is committed?', 'B 的偏移量是 1。提交的偏移量是多少？'),
        choices: [
          [{ committedOffset: 1 }, text('1')],
          [{ committedOffset: 2 }, text('2')],
        ],
      },
      actions: [poll(1, 2), onConsumer('commit', 1)],
      claims: { 'consumer-1.read': 'A, B', committedOffset: 2 },
      explanation: text(
        'The committed offset is {committedOffset}: the offset of the next record to read.',
        '已提交偏移量是 {committedOffset}，也就是下一条要读取的消息的偏移量。',
      ),
    },
    {
      text: text(
        'consumer-1 processes **C** and **D**, and crashes before it commits. consumer-2 takes over.',
        'consumer-1 处理完 **C** 和 **D**，还没提交就崩溃了。consumer-2 接手。',
      ),
      button: text('Crash before the commit', '在提交前崩溃'),
      question: {
        text: text('Which two records does consumer-2 read first?', 'consumer-2 最先读到哪两条消息？'),
        choices: [
          [{ 'consumer-2.read': 'A, B' }, text('A, B')],
          [{ 'consumer-2.read': 'C, D' }, text('C, D')],
          [{ 'consumer-2.read': 'E, F' }, text('E, F')],
        ],
      },
      actions: [poll(1, 2), onConsumer('crashConsumer', 1), addConsumer(2), poll(2, 2)],
      claims: { 'consumer-2.read': 'C, D', committedOffset: 2 },
      explanation: text(
        'consumer-2 started at offset {committedOffset}, so **{consumer-2.read}** are processed twice. Committing after processing gives at-least-once delivery.',
        'consumer-2 从偏移量 {committedOffset} 开始，因此 **{consumer-2.read}** 被处理了两次。先处理后提交，就是“至少一次”。',
      ),
    },
    {
      text: text(
        'consumer-2 reads two more records and commits, but crashes before it processes them. consumer-3 takes over.',
        'consumer-2 又读取两条消息并提交，但还没处理就崩溃了。consumer-3 接手。',
      ),
      button: text('Crash after the commit', '在提交后崩溃'),
      question: {
        text: text(
          'Nobody has processed E and F. What does consumer-3 read first?',
          'E 和 F 还没有被处理。consumer-3 最先读到什么？',
        ),
        choices: [
          [{ 'consumer-3.read': 'C, D' }, text('C, D')],
          [{ 'consumer-3.read': 'E, F' }, text('E, F')],
          [{ 'consumer-3.read': 'G, H' }, text('G, H')],
        ],
      },
      actions: [poll(2, 2), onConsumer('commit', 2), onConsumer('crashConsumer', 2), addConsumer(3), poll(3, 2)],
      claims: { 'consumer-3.read': 'G, H', committedOffset: 6 },
      explanation: text(
        'consumer-3 started at offset {committedOffset}, so the group never processes **E** and **F**. Committing before processing gives at-most-once delivery.',
        'consumer-3 从偏移量 {committedOffset} 开始，这个组不会再处理 **E** 和 **F**。先提交后处理，就是“至多一次”。',
      ),
    },
    {
      text: text(
        'Read the topic in a new group, `audit`, with `auto.offset.reset=earliest`.',
        '用新的组 `audit` 读取这个主题，并设置 `auto.offset.reset=earliest`。',
      ),
      button: text('Read as audit', '以 audit 读取'),
      question: {
        text: text('What does the new group read?', '新的组会读到什么？'),
        choices: [
          [{ 'consumer-4.read': 'A, B, C, D, E, F, G, H' }, text('All eight records.', '全部八条消息。')],
          [{ 'consumer-4.read': 'G, H' }, text('Only G and H.', '只有 G 和 H。')],
          [{ 'consumer-4.read': '' }, text('Nothing. The records are consumed.', '什么也读不到，消息已被消费。')],
        ],
      },
      actions: [addConsumer(4, { group: 'audit' }), poll(4)],
      focus: { group: 'audit' },
      claims: { 'consumer-4.read': 'A, B, C, D, E, F, G, H' },
      explanation: text(
        'It read **{consumer-4.read}**. Reading deletes nothing, and each group has its own offsets. With the default, `latest`, a new group starts at the end.',
        '它读到了 **{consumer-4.read}**。读取不会删除消息，每个组都有自己的偏移量。如果使用默认值 `latest`，新的组会从末尾开始。',
      ),
    },
  ],
  conclusion: text(
    'Commit after processing, and make it safe to process a record twice.',
    '请先处理再提交，并确保同一条消息处理两次也没有问题。',
  ),
  notes: [
    note(
      'history',
      'Early consumers stored their offsets in ZooKeeper. Commits are now records in the topic `__consumer_offsets`.',
      '早期的消费者把偏移量存在 ZooKeeper 中。现在，提交的偏移量是主题 `__consumer_offsets` 中的消息。',
    ),
    note(
      'kts',
      'The lab expires a crashed consumer at once. A coordinator normally waits for `session.timeout.ms`, or `group.consumer.session.timeout.ms` with the consumer protocol. Both are 45 seconds by default.',
      '实验室会让崩溃的消费者立即过期。通常协调器要等待 `session.timeout.ms`（consumer 协议则是 `group.consumer.session.timeout.ms`），默认都是 45 秒。',
    ),
  ],
};
