/** Lesson 11: retention and compaction. */
import { TOPIC } from '../facts.ts';
import { createTopic, type Lesson, note, onTopic, send, sendOld, setConfig, text } from '../lesson.ts';

export const RETENTION: Lesson = {
  id: 'retention',
  title: text('Retention and compaction', '保留与压实'),
  view: 'replicas',
  intro: text(
    'Retention deletes records by age or size, and compaction deletes them by key. Here one segment holds **A** and **B**, and the next holds **C** and **D**. **D** is new, and the others are from 2024; select an offset to see its timestamp. This topic has a very large `segment.ms`. With the default, **D** would have started a new segment.',
    '保留策略按时间或大小删除消息，压实则按键删除。这里一个日志段存放 **A** 和 **B**，下一个存放 **C** 和 **D**。**D** 是新消息，其余都来自 2024 年；点击偏移量可以查看时间戳。这个主题的 `segment.ms` 非常大。如果使用默认值，**D** 会写入一个新的日志段。',
  ),
  setup: [
    createTopic({ 'retention.ms': '-1', 'segment.ms': String(Number.MAX_SAFE_INTEGER) }),
    sendOld('ann=A bob=B', 0),
    onTopic('roll'),
    sendOld('ann=C', 2),
    send('bob=D'),
    onTopic('roll'),
  ],
  steps: [
    {
      text: text(
        'Set `retention.ms` to seven days, and run retention.',
        '把 `retention.ms` 设为七天，并执行保留策略。',
      ),
      button: text('Run retention', '执行保留策略'),
      question: {
        text: text('No consumer has read these records. Which remain?', '还没有消费者读过这些消息。哪些会留下？'),
        choices: [
          [{ log: 'A, B, C, D' }, text('A, B, C, D')],
          [{ log: 'C, D' }, text('C, D')],
          [{ log: 'D' }, text('D')],
        ],
      },
      actions: [setConfig('retention.ms', '604800000'), onTopic('retention')],
      claims: { log: 'C, D', logStartOffset: 2 },
      explanation: text(
        'The log now starts at offset {logStartOffset}. Retention ignores consumers, and deletes a whole segment once its newest record has expired. **C** stays because of **D**.',
        '日志现在从偏移量 {logStartOffset} 开始。保留策略不考虑消费者；日志段中最新的消息过期后，整段才被删除。**C** 因为 **D** 而留了下来。',
      ),
    },
    {
      text: text(
        'Set `cleanup.policy=compact`. Send `ann=E`, `eve=F` and `ann=G`, and compact.',
        '设置 `cleanup.policy=compact`。发送 `ann=E`、`eve=F` 和 `ann=G`，然后压实。',
      ),
      button: text('Send and compact', '发送并压实'),
      question: {
        text: text(
          'E, F and G go to the active segment. Which of ann’s values remain?',
          'E、F 和 G 会写入活跃段。ann 的哪些值会留下？',
        ),
        choices: [
          [{ log: 'C, D, E, F, G' }, text('C, E, G')],
          [{ log: 'D, E, F, G' }, text('E, G')],
          [{ log: 'D, F, G' }, text('G')],
        ],
      },
      actions: [setConfig('cleanup.policy', 'compact'), send('ann=E eve=F ann=G'), onTopic('compact')],
      claims: { log: 'C, D, E, F, G' },
      explanation: text(
        'Nothing was removed, because the cleaner does not read the active segment. A compacted topic can hold several values for one key.',
        '没有消息被删除，因为清理器不读取活跃段。压实主题中，同一个键可能同时有多个值。',
      ),
    },
    {
      text: text('Roll the log, and compact again.', '滚动日志，再次压实。'),
      button: text('Roll and compact', '滚动并压实'),
      question: {
        text: text(
          'The latest values are D, F and G. Which offsets do they have afterwards?',
          '各个键的最新值是 D、F 和 G。压实后它们的偏移量是多少？',
        ),
        choices: [
          [{ offsets: '0, 1, 2' }, text('0, 1, 2')],
          [{ offsets: '2, 3, 4' }, text('2, 3, 4')],
          [{ offsets: '3, 5, 6' }, text('3, 5, 6')],
        ],
      },
      actions: [onTopic('roll'), onTopic('compact')],
      claims: { log: 'D, F, G', offsets: '3, 5, 6' },
      explanation: text(
        '**{log}** remain at offsets {offsets}. Compaction never changes an offset, and consumers skip the gaps.',
        '**{log}** 仍位于偏移量 {offsets}。压实不会改变偏移量，消费者会跳过空缺。',
      ),
    },
    {
      text: text(
        'Send a tombstone for `bob`: a record whose value is null. Then roll and compact.',
        '为 `bob` 发送一条墓碑消息，即值为 null 的消息。然后滚动并压实。',
      ),
      button: text('Delete bob', '删除 bob'),
      question: {
        text: text('What remains of the key bob?', '键 bob 还会留下什么？'),
        choices: [
          [{ log: 'F, G' }, text('Nothing.', '什么也不剩。')],
          [{ log: 'F, G, null' }, text('Only the tombstone.', '只剩墓碑消息。')],
          [{ log: 'D, F, G, null' }, text('D and the tombstone.', 'D 和墓碑消息。')],
        ],
      },
      actions: [
        { type: 'send', topic: TOPIC, records: [{ key: 'bob', value: null }] },
        onTopic('roll'),
        onTopic('compact'),
      ],
      claims: { log: 'F, G, null' },
      explanation: text(
        '**D** is gone. The tombstone stays for `delete.retention.ms`, one day by default, so that consumers can learn of the deletion.',
        '**D** 被删除了。墓碑消息会保留 `delete.retention.ms`（默认一天），让消费者有机会得知这次删除。',
      ),
    },
  ],
  conclusion: text(
    'Retention removes whole segments from the start of the log. Compaction keeps at least the latest value of each key.',
    '保留策略从日志开头整段删除。压实则至少保留每个键的最新值。',
  ),
  notes: [
    note(
      'history',
      'Before Kafka 0.10.1, retention used a file’s modification time. It now uses the records’ timestamps.',
      'Kafka 0.10.1 之前，保留策略依据文件的修改时间。现在依据的是消息的时间戳。',
    ),
    note(
      'kts',
      'The lab runs both on demand. By default, a broker checks retention every five minutes, and compacts a log when more than half of it is uncompacted.',
      '实验室按需执行这两种清理。默认情况下，Broker 每五分钟检查一次保留策略，并在未压实部分超过一半时压实日志。',
    ),
  ],
};
