/** Lesson 2: batching. */
import { TOPIC } from '../facts.ts';
import { createTopic, type Lesson, note, START_OF_2024_MS, send, text } from '../lesson.ts';

/** A batch stores the differences between its timestamps, so equal ones keep its size constant. */
const SIMULTANEOUS_RECORDS = [...'EFGH'].map((value) => ({ value, timestamp: START_OF_2024_MS }));

export const BATCHING: Lesson = {
  id: 'batching',
  title: text('Batching', '批次'),
  view: 'files',
  intro: text(
    'A producer collects the records for a partition in a batch, until the batch reaches `batch.size` or `linger.ms` has passed. The Files view shows what the broker stores.',
    '生产者把发往同一分区的消息收集到一个批次中，直到批次达到 `batch.size` 或等待超过 `linger.ms`。文件视图显示 Broker 实际存储的内容。',
  ),
  setup: [createTopic()],
  steps: [
    {
      text: text(
        'Send **A** to **D**, and wait for the response to each.',
        '发送 **A** 到 **D**，每发一条都等待响应。',
      ),
      button: text('Send one at a time', '逐条发送'),
      question: {
        text: text('How many batches does the log file hold?', '日志文件里会有几个批次？'),
        choices: [
          [{ batchRecords: 4 }, text('One. The broker merges the records.', '一个，Broker 会合并这些消息。')],
          [{ batchRecords: '1, 1, 1, 1' }, text('Four, with one record each.', '四个，每个包含一条消息。')],
        ],
      },
      actions: [send('A B C D')],
      claims: { batchRecords: '1, 1, 1, 1', segmentBytes: 276 },
      explanation: text(
        'The broker stores batches as they arrive. Each takes {lastBatchBytes} bytes, so four letters take {segmentBytes} bytes.',
        'Broker 按收到的样子存储批次。每个批次占 {lastBatchBytes} 字节，四个字母共占 {segmentBytes} 字节。',
      ),
    },
    {
      text: text('Send **E** to **H** together.', '一起发送 **E** 到 **H**。'),
      button: text('Send together', '一起发送'),
      question: {
        text: text('How much space do these four records take?', '这四条消息会占多少空间？'),
        choices: [
          [{ lastBatchBytes: 4 }, text('4 bytes.', '4 字节。')],
          [{ lastBatchBytes: 93 }, text('About a third as much as before.', '大约是之前的三分之一。')],
          [{ lastBatchBytes: 276 }, text('The same as before.', '和之前一样多。')],
        ],
      },
      actions: [{ type: 'send', topic: TOPIC, records: SIMULTANEOUS_RECORDS, batched: true }],
      claims: { batchRecords: '1, 1, 1, 1, 4', lastBatchBytes: 93, logEndOffset: 8 },
      explanation: text(
        'They take {lastBatchBytes} bytes, because they share one batch header of 61 bytes. Each record still has its own offset.',
        '它们只占 {lastBatchBytes} 字节，因为共用一个 61 字节的批次头。每条消息仍然有自己的偏移量。',
      ),
    },
    {
      text: text(
        'Send four repetitive records of 500 bytes each, compressed with gzip.',
        '发送四条内容重复、各 500 字节的消息，并用 gzip 压缩。',
      ),
      button: text('Send compressed', '压缩后发送'),
      question: {
        text: text('What does the broker write to disk?', 'Broker 会把什么写入磁盘？'),
        choices: [
          [{ lastBatchCompression: 'gzip' }, text('The compressed batch.', '压缩后的批次。')],
          [{ lastBatchCompression: 'none' }, text('The decompressed records.', '解压后的消息。')],
        ],
      },
      actions: [
        send([...'IJKL'].map((letter) => letter.repeat(500)).join(' '), { batched: true, compression: 'gzip' }),
      ],
      claims: { batchRecords: '1, 1, 1, 1, 4, 4', lastBatchCompression: 'gzip' },
      explanation: text(
        '2,000 bytes of values take {lastBatchBytes} bytes. With the topic’s default `compression.type=producer`, the batch stays compressed on disk and on its way to consumers.',
        '2000 字节的值只占 {lastBatchBytes} 字节。主题默认使用 `compression.type=producer`，批次在磁盘上和发往消费者时都保持压缩。',
      ),
    },
  ],
  conclusion: text(
    'Kafka sends, compresses, stores and replicates whole batches. A producer that waits for each response before it sends the next record gains nothing from batching.',
    'Kafka 以批次为单位发送、压缩、存储和复制消息。如果生产者每发一条都等待响应，就得不到批次的好处。',
  ),
  notes: [
    note(
      'history',
      'The default of `linger.ms` was 0 before Kafka 4.0, and is now 5. Record batches replaced “message sets” in Kafka 0.11.',
      'Kafka 4.0 之前 `linger.ms` 默认为 0，现在是 5。Kafka 0.11 用消息批次取代了“消息集”。',
    ),
  ],
};
