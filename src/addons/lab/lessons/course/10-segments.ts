/** Lesson 10: segments and the sparse index. */
import { createTopic, type Lesson, note, onTopic, START_OF_2024_MS, sendOld, text } from '../lesson.ts';

export const SEGMENTS: Lesson = {
  id: 'segments',
  title: text('Segments and the sparse index', '日志段与稀疏索引'),
  view: 'files',
  intro: text(
    'A replica is a directory of segments. Each segment has a `.log` file with the batches, an `.index` from offsets to file positions, and a `.timeindex`. This topic has `index.interval.bytes=200`.',
    '一个副本就是一个存放日志段的目录。每个日志段包含存放批次的 `.log` 文件、从偏移量映射到文件位置的 `.index`，以及 `.timeindex`。这个主题设置了 `index.interval.bytes=200`。',
  ),
  setup: [createTopic({ 'index.interval.bytes': '200', 'retention.ms': '-1' })],
  steps: [
    {
      text: text(
        'Send eight records, each in its own batch of 69 bytes.',
        '发送八条消息，每条各占一个 69 字节的批次。',
      ),
      button: text('Send A to H', '发送 A 到 H'),
      question: {
        text: text('How many entries does the offset index get?', '偏移量索引会有几个索引项？'),
        choices: [
          [{ indexEntries: 1 }, text('1')],
          [{ indexEntries: 2 }, text('2')],
          [{ indexEntries: 8 }, text('8')],
        ],
      },
      actions: [sendOld('A B C D E F G H', 0)],
      claims: { indexed: '3, 6', lastBatchBytes: 69 },
      explanation: text(
        'Only offsets {indexed} have entries. The index is sparse: a batch gets an entry only after more than 200 bytes have been appended since the previous entry.',
        '只有偏移量 {indexed} 有索引项。索引是稀疏的：距上一个索引项追加超过 200 字节之后，才会为下一个批次建立索引项。',
      ),
    },
    {
      text: text(
        'Roll the log, which starts a new segment, and send eight more records.',
        '滚动日志（即开始一个新的日志段），再发送八条消息。',
      ),
      button: text('Roll and send I to P', '滚动并发送 I 到 P'),
      question: {
        text: text('What is the new segment’s file called?', '新日志段的文件叫什么？'),
        choices: [
          [{ segments: '0, 1' }, text('`…0001.log`')],
          [{ segments: '0, 552' }, text('`…0552.log`')],
          [{ segments: '0, 8' }, text('`…0008.log`')],
        ],
      },
      actions: [onTopic('roll'), sendOld('I J K L M N O P', 8)],
      claims: { segments: '0, 8', indexed: '11, 14' },
      explanation: text(
        'A segment is named after its base offset, where it begins. Only the last segment, the active one, receives new records.',
        '日志段以起始偏移量命名。只有最后一个日志段（活跃段）会接收新消息。',
      ),
    },
    {
      text: text('Look up offset 13.', '查找偏移量 13。'),
      button: text('Look up the offset', '查找偏移量'),
      question: {
        text: text(
          'At which offset does the broker start to read the log file?',
          'Broker 从哪个偏移量开始读取日志文件？',
        ),
        choices: [
          [{ offsetEntry: '' }, text('8')],
          [{ offsetEntry: 11 }, text('11')],
          [{ offsetEntry: 13 }, text('13')],
          [{ offsetEntry: 14 }, text('14')],
        ],
      },
      actions: [],
      focus: { lookup: { offset: 13 } },
      claims: { offsetEntry: 11, found: 13 },
      explanation: text(
        'The broker chose segment 8, and searched its index for the last entry at or below 13, which is {offsetEntry}. From position {scanPosition}, it scanned forward to offset {found}.',
        'Broker 选中日志段 8，在索引中找到不大于 13 的最后一项，即 {offsetEntry}。然后从位置 {scanPosition} 顺序扫描到偏移量 {found}。',
      ),
    },
    {
      text: text(
        'The records are one minute apart. Look up the time ten seconds after offset 4.',
        '这些消息的时间戳相隔一分钟。查找偏移量 4 之后十秒的时间点。',
      ),
      button: text('Look up the time', '按时间查找'),
      question: {
        text: text(
          'No record has that timestamp. What does the broker return?',
          '没有消息恰好是这个时间戳。Broker 会返回什么？',
        ),
        choices: [
          [{ found: 4 }, text('Offset 4, the nearest.', '偏移量 4，时间最接近。')],
          [{ found: 5 }, text('Offset 5, the next.', '偏移量 5，也就是下一条。')],
          [{ found: '' }, text('No offset.', '找不到偏移量。')],
        ],
      },
      actions: [],
      focus: { lookup: { timestamp: START_OF_2024_MS + 250_000 } },
      claims: { timeEntry: 3, found: 5 },
      explanation: text(
        'The time index led to offset {timeEntry}, and the offset index to position {scanPosition}. The scan stopped at offset {found}, the first record at or after that time.',
        '时间索引指向偏移量 {timeEntry}，偏移量索引再指向位置 {scanPosition}。扫描停在偏移量 {found}，即时间戳不早于目标的第一条消息。',
      ),
    },
  ],
  conclusion: text(
    'A lookup chooses a segment, searches a small index, and scans a short part of the file. It stays fast even if the log is very long.',
    '一次查找只需选择日志段、搜索一个小索引，再扫描一小段文件。即使日志很长，查找也很快。',
  ),
  notes: [
    note(
      'history',
      'Tutorials from before Kafka 0.10.1 show no `.timeindex`. At that time, a lookup by time could only find a whole segment.',
      'Kafka 0.10.1 之前的教程里没有 `.timeindex`。那时按时间查找只能精确到日志段。',
    ),
    note(
      'kts',
      'Rolling on demand is a feature of the lab. By default, a segment rolls at 1 GiB, or when a new record is over seven days newer than its first batch. `index.interval.bytes` defaults to 4096.',
      '手动滚动是实验室的功能。默认情况下，日志段达到 1 GiB，或新消息比段内第一个批次晚七天以上时，就会滚动。`index.interval.bytes` 默认为 4096。',
    ),
  ],
};
