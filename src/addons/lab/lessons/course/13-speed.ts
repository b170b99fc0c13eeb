/** Lesson 13: sequential writes, the page cache and zero copy. */
import { TOPIC } from '../facts.ts';
import { createTopic, type Lesson, note, send, text } from '../lesson.ts';

/** A broker copies the records of a small response, so each record must be large enough for `sendfile` on its own. */
const LARGE_VALUE_BYTES = 256 * 1024;

export const SPEED: Lesson = {
  id: 'speed',
  title: text('Why Kafka is fast', 'Kafka 为什么快'),
  view: 'files',
  intro: text(
    'Kafka stores every record in a file, and is fast all the same. This lesson follows records from the producer into the leader’s log file, and from there to the followers.',
    'Kafka 把每条消息都存进文件，却依然很快。这节课跟踪消息从生产者进入 Leader 的日志文件，再从那里到达 Follower 的过程。',
  ),
  setup: [createTopic()],
  steps: [
    {
      text: text(
        'Send A with the key ann, B with the key bob, and C with the key ann.',
        '发送 A（键为 ann）、B（键为 bob）和 C（键为 ann）。',
      ),
      button: text('Send A, B and C', '发送 A、B 和 C'),
      question: {
        text: text(
          'C has the same key as A. Where does the broker write it?',
          'C 的键与 A 相同。Broker 把它写在哪里？',
        ),
        choices: [
          [{ log: 'C, B' }, text('Over A.', '覆盖 A。')],
          [{ log: 'A, C, B' }, text('Next to A.', '紧挨着 A。')],
          [{ log: 'A, B, C' }, text('At the end of the file.', '文件末尾。')],
        ],
      },
      actions: [send('ann=A bob=B ann=C')],
      claims: { log: 'A, B, C', batchPositions: '0, 72, 144' },
      explanation: text(
        'These are sequential writes. The batches begin at bytes {batchPositions}, each where the previous one ends. The broker searches for nothing and rewrites nothing, so a disk receives long runs of adjacent bytes.',
        '这就是顺序写。各批次从字节 {batchPositions} 开始，每一个都紧接着前一个。Broker 不查找也不改写任何内容，因此磁盘收到的是大段连续的字节。',
      ),
    },
    {
      text: text('Send D with `acks=all`, and wait for the acknowledgement.', '以 `acks=all` 发送 D，并等待确认。'),
      button: text('Send D', '发送 D'),
      question: {
        text: text(
          'Four records are acknowledged. How many has the leader forced to disk?',
          '四条消息都已确认。Leader 把其中几条强制刷到了磁盘？',
        ),
        choices: [
          [{ recoveryPoint: 0 }, text('None.', '一条也没有。')],
          [{ recoveryPoint: 3 }, text('All but the last.', '除最后一条以外的全部。')],
          [{ recoveryPoint: 4 }, text('All four.', '全部四条。')],
        ],
      },
      actions: [send('bob=D')],
      claims: { sendStatus: 'acknowledged', highWatermark: 4, recoveryPoint: 0, replicaEnds: '4, 4, 4' },
      explanation: text(
        'The high watermark (HW) is {highWatermark}, but the log is flushed only up to offset {recoveryPoint}. The broker wrote its {segmentBytes} bytes to the page cache, the memory from which the operating system writes them to disk later. The copies on the other two brokers protect them meanwhile.',
        '高水位（HW）是 {highWatermark}，但日志只刷盘到偏移量 {recoveryPoint}。Broker 把这 {segmentBytes} 个字节写入了页缓存（Page Cache），操作系统稍后才把这块内存写到磁盘。在此期间，另外两个 Broker 上的副本保护着这些消息。',
      ),
    },
    {
      text: text(
        'Send four records of 256 KiB each. Both followers fetch them from the leader.',
        '发送四条各 256 KiB 的消息。两个 Follower 都会从 Leader 拉取它们。',
      ),
      button: text('Send 1 MiB', '发送 1 MiB'),
      question: {
        text: text(
          'How do the bytes get from the leader’s file to its sockets?',
          '这些字节如何从 Leader 的文件到达它的套接字？',
        ),
        choices: [
          [{ usedZeroCopy: false }, text('The broker reads them, then writes them.', 'Broker 先读出来，再写出去。')],
          [{ usedZeroCopy: true }, text('The kernel sends them directly.', '由内核直接发送。')],
        ],
      },
      actions: [{ type: 'sendMany', topic: TOPIC, count: 4, valueBytes: LARGE_VALUE_BYTES }],
      // Whether the system has sendfile selects the choice, so the explanation must hold either way.
      claims: { replicaEnds: '8, 8, 8' },
      explanation: text(
        'The log has {segmentBytes} bytes, and the leader has sent {zeroCopyBytes} bytes to its two followers with zero copy. A batch has the same format in the file and on the network, so `sendfile` can pass it from the page cache to a socket, without a copy in the broker’s memory. A system without that call shows 0 here.',
        '日志共有 {segmentBytes} 个字节，Leader 以零拷贝方式向两个 Follower 发送了 {zeroCopyBytes} 个字节。批次在文件中和网络上的格式相同，因此 `sendfile` 可以把它从页缓存直接交给套接字，不必复制到 Broker 的内存。没有这个系统调用的系统会在这里显示 0。',
      ),
    },
  ],
  conclusion: text(
    'A broker appends batches, leaves caching to the operating system, and sends the stored bytes unchanged, to consumers as to followers. Batches spread the cost of a request over many records, and partitions spread the load over brokers.',
    'Broker 只追加批次，把缓存交给操作系统，并把存储的字节原样发给消费者和 Follower。批次把一个请求的开销分摊到许多消息上，分区则把负载分摊到多个 Broker 上。',
  ),
  notes: [
    note(
      'kts',
      'kts uses `sendfile` only on Linux, and only if a response has at least 128 KiB from a partition. TLS rules out zero copy, as in Apache Kafka. The topic config `flush.messages=1` forces every write to disk, but the lab skips that system call, because its data is temporary.',
      'kts 在 Linux 上对一个分区中不少于 128 KiB 的数据使用 `sendfile`，更少的数据则直接复制。与 Apache Kafka 一样，TLS 无法使用零拷贝。主题配置 `flush.messages=1` 会强制每次写入都刷盘，但实验室的数据是临时的，因此会跳过这个系统调用。',
    ),
  ],
};
