/** The mistakes that usually cause each kind of failure in a chaos run. */
import type { ChaosFault } from '../api/chaos-types.ts';

/** A reason why a run does not pass. Without a mistake, it is no evidence against the application. */
export interface Problem {
  readonly text: string;
  readonly mistake?: string;
  /** Whether the application has stopped making progress. */
  readonly isStall?: boolean;
}

export const MISTAKES = {
  commitFirst:
    'An offset is committed before the output is acknowledged. Wait for every send up to that offset, and check that no automatic commit runs ahead.',
  drops:
    'Offsets are committed before their output is acknowledged, or records are skipped. If the application drops records on purpose, use the option --filters.',
  startsAtEnd:
    'The consumer starts at the end of a partition. Set auto.offset.reset=earliest (fromBeginning in kafkajs), keep the group id fixed, and do not seek to the end.',
  ignoresFailure:
    'A failed send is ignored, or its record is committed all the same. Retry the send, seek back to the record, or exit without committing. Mark a record as done only after its send has succeeded.',
  noRewind: 'The consumer continues after an aborted transaction. Seek back to the committed offsets, or exit.',
  shutdown: 'The shutdown commits unfinished work. Stop reading, wait for the sends, and commit last.',
  revocation:
    'A rebalance drops or commits unfinished work. Commit only what is written, and resume at the committed offsets.',
  largeBatch:
    'Records are dropped or committed early when a batch is large, a queue is full or a send is slow. Commit an offset only after every send up to it is acknowledged.',
  weakAcks: 'The producer does not wait for all replicas. Set acks=all.',
  commitTooHigh:
    "The committed offset is too high, or belongs to another partition. Commit the processed record's offset plus one.",
  commitTooLow: "The application commits the processed record's own offset. Commit that offset plus one.",
  neverCommits:
    'Offsets are not committed. Commit each partition after its output is written. If commits are only rare, raise --timeout.',
  stopsCommitting:
    'The commits wait for a record or an earlier commit that has failed, or an error has ended their timer, possibly at an earlier fault. Retry, or exit. If commits are only rare, raise --timeout.',
  leaderChange:
    'A send is taken as written although its leader has changed. kafkajs itself drops records in that case if one send() goes to several partitions, so give each key its own send().',
  rewinds: 'The committed offsets are not used. Keep the group id fixed, and do not seek to the beginning.',
  ignoresSigterm: 'A SIGTERM handler does not stop the consumer. If the shutdown is only slow, raise --timeout.',
  crashes: 'The application fails without any fault. Its own output should show why.',
  hangs:
    'An error ended the consumer or producer but not the process, or a paused partition was not resumed. Exit on a fatal error (the CRASH event in kafkajs). If the application is only slow, raise --timeout.',
  keepsRecords:
    'Records stay in a buffer until more input arrives, or are skipped. Flush after a time too. If the application drops records on purpose, use the option --filters.',
  noOutput:
    'The application writes to another topic, leaves its transaction open, or cannot process the input values, which --value sets.',
  reorders:
    'Records of one key are processed concurrently, or a retry overtakes them. Process each key in sequence, with an idempotent producer. If order does not matter, as with retry topics, use the option --unordered.',
  scatters:
    'The output has no key, or its partition does not follow from its key. If order does not matter, use the option --unordered.',
  noTransaction: 'Exactly-once needs a transaction that contains both the output and the offsets.',
  leakyTransaction:
    'The offsets or some of the output are not part of the transaction, or a committed transaction is repeated.',
  zombie:
    "An instance that has lost its partitions can still commit. Send the consumer's group metadata with the offsets, or keep the transactional id fixed.",
  readsUncommitted: 'The consumer reads uncommitted records. Set isolation.level=read_committed.',
} as const;

/** By the last fault before the first lost record was committed. */
export const LOSS_MISTAKES: Readonly<Partial<Record<ChaosFault, string>>> = {
  'crash-at-start': MISTAKES.drops,
  'fail-produce': MISTAKES.ignoresFailure,
  'produce-error': MISTAKES.ignoresFailure,
  'time-out-transaction': MISTAKES.noRewind,
  'evict-member': MISTAKES.revocation,
  rebalance: MISTAKES.revocation,
  freeze: MISTAKES.revocation,
  ...Object.fromEntries(
    ['kill-broker', 'restart-broker', 'freeze-broker', 'cut-network', 'move-leader', 'fill-disk'].map((fault) => [
      fault,
      MISTAKES.leaderChange,
    ]),
  ),
  terminate: MISTAKES.shutdown,
  burst: MISTAKES.largeBatch,
};
