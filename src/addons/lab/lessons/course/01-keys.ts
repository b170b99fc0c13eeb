/** Lesson 1: keys and partitions. */
import { TOPIC } from '../facts.ts';
import { createTopic, type Lesson, note, send, text } from '../lesson.ts';

export const KEYS: Lesson = {
  id: 'keys',
  title: text('Keys and partitions', '键与分区'),
  view: 'replicas',
  intro: text(
    'A topic is split into partitions, and each partition is a separate log. `orders` has three. The producer chooses the partition of each record.',
    '主题被分成若干分区，每个分区都是一个独立的日志。`orders` 有三个分区。每条消息写入哪个分区，由生产者决定。',
  ),
  setup: [createTopic({}, 3)],
  steps: [
    {
      text: text('Send **A** with the key `bob`.', '发送 **A**，键为 `bob`。'),
      button: text('Send A with the key bob', '用键 bob 发送 A'),
      actions: [send('bob=A')],
      claims: { partition0: 'A' },
      explanation: text(
        '**A** is in partition 0, at offset {sendOffset}. An offset is a record’s position in the log.',
        '**A** 位于分区 0，偏移量是 {sendOffset}。偏移量（offset，也译作位移）就是消息在日志中的位置。',
      ),
    },
    {
      text: text('Send **B** and **C** with the same key.', '用同一个键发送 **B** 和 **C**。'),
      button: text('Send B and C', '发送 B 和 C'),
      question: {
        text: text('Where do B and C go?', 'B 和 C 会写到哪里？'),
        choices: [
          [{ logEndOffsets: '1, 1, 1' }, text('To partitions 1 and 2, in turn.', '轮流写入分区 1 和 2。')],
          [{ logEndOffsets: '3, 0, 0' }, text('Both to partition 0.', '都写入分区 0。')],
          [{ logEndOffsets: '3, 2, 2' }, text('To every partition.', '写入每个分区。')],
        ],
      },
      actions: [send('bob=B bob=C')],
      claims: { partition0: 'A, B, C', logEndOffsets: '3, 0, 0' },
      explanation: text(
        'Partition 0 holds **{partition0}**. The partition is the key’s hash modulo the number of partitions, so the records of one key stay in order.',
        '分区 0 中有 **{partition0}**。分区号等于键的哈希值对分区数取模，因此同一个键的消息保持有序。',
      ),
    },
    {
      text: text(
        'Send **D** with the key `joe`, which belongs to partition 1.',
        '发送 **D**，键为 `joe`，这个键属于分区 1。',
      ),
      button: text('Send D', '发送 D'),
      question: {
        text: text(
          'D is the topic’s fourth record. Which offset does it get?',
          'D 是这个主题的第四条消息。它的偏移量是多少？',
        ),
        choices: [
          [{ sendOffset: 0 }, text('0')],
          [{ sendOffset: 3 }, text('3')],
          [{ sendOffset: 4 }, text('4')],
        ],
      },
      actions: [send('joe=D')],
      focus: { partition: 1 },
      claims: { partition1: 'D', sendOffset: 0 },
      explanation: text(
        '**D** is at offset {sendOffset} of partition 1. Each partition counts its own offsets, and there is no order across partitions.',
        '**D** 位于分区 1 的偏移量 {sendOffset}。每个分区各自计算偏移量，分区之间没有顺序。',
      ),
    },
    {
      text: text(
        'Add a fourth partition, and send **E** with the key `bob`.',
        '增加第四个分区，再发送 **E**，键为 `bob`。',
      ),
      button: text('Add a partition and send E', '增加分区并发送 E'),
      question: {
        text: text('Are all of bob’s records still in one partition?', 'bob 的所有消息还在同一个分区里吗？'),
        choices: [
          [
            { partition0: 'A, B, C, E' },
            text('Yes. Kafka remembers the key’s partition.', '是的，Kafka 会记住键所在的分区。'),
          ],
          [{ partition0: '' }, text('Yes. Kafka moves the old records.', '是的，Kafka 会搬移旧消息。')],
          [{ partition0: 'A, B, C' }, text('No. E goes to another partition.', '不在，E 写入了另一个分区。')],
        ],
      },
      actions: [{ type: 'addPartitions', topic: TOPIC, partitions: 4 }, send('bob=E')],
      focus: { partition: 2 },
      claims: { partition0: 'A, B, C', partition2: 'E' },
      explanation: text(
        'The same hash modulo 4 gives partition 2, while **{partition0}** stay in partition 0. A consumer can now read **E** before **A**.',
        '同一个哈希值对 4 取模得到分区 2，而 **{partition0}** 仍留在分区 0。现在消费者可能先读到 **E**，再读到 **A**。',
      ),
    },
  ],
  conclusion: text(
    'Kafka keeps order only within a partition. Give related records the same key, and choose the number of partitions early.',
    'Kafka 只保证分区内的顺序。请给相关的消息使用同一个键，并尽早确定分区数。',
  ),
  notes: [
    note(
      'history',
      'Older tutorials say that records without a key go to the partitions in turn. That changed in Kafka 2.4. The Java producer now sends at least `batch.size` bytes to one partition before it switches.',
      '旧教程说没有键的消息会轮流写入各分区。Kafka 2.4 改变了这一行为。现在，Java 生产者向一个分区写入至少 `batch.size` 字节后才会切换分区。',
    ),
    note(
      'clients',
      'The kts producer hashes keys with murmur2, as Java’s does. librdkafka uses CRC32 by default, so it may choose other partitions.',
      'kts 的生产者和 Java 一样用 murmur2 计算键的哈希值。librdkafka 默认使用 CRC32，因此可能选择不同的分区。',
    ),
  ],
};
