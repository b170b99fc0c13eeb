/** The poll loop of console-share-consumer. Each record is acknowledged after it has been printed. */
import type { CommandContext } from '../../cli/command.ts';
import { CommandError } from '../../cli/command-error.ts';
import type { BulkOutput } from '../../cli/consumer/bulk-output.ts';
import type { FormatRecord, PrintedRecord } from '../../cli/consumer/formatter.ts';
import type { RecordFormat } from '../../cli/consumer/record-formats.ts';
import type { AcknowledgeType } from '../../client/share-consumer/acknowledgements.ts';
import type { ShareRecord } from '../../client/share-consumer/record.ts';
import type { ShareConsumer } from '../../client/share-consumer/share-consumer.ts';

/** The longest single poll, and so the longest delay before a closed pipe is noticed. */
const WAIT_MS = 500;
const EMPTY = Buffer.alloc(0);

export interface PollLoopOptions {
  readonly context: CommandContext;
  readonly consumer: ShareConsumer;
  readonly format: FormatRecord;
  /** Set if the format buffers records before it prints them. */
  readonly bufferedFormat: RecordFormat | undefined;
  readonly output: BulkOutput;
  readonly type: AcknowledgeType;
  readonly rejectsErrors: boolean;
  /** A negative value means no limit. */
  readonly maxMessages: number;
  /** A negative value means no timeout. */
  readonly timeoutMs: number;
  readonly progress: { count: number; stopped: boolean };
}

function printedRecord(record: ShareRecord): PrintedRecord {
  const { offset, timestamp, headers, key, value, deliveryCount } = record;
  return {
    ...{ offset, timestamp, headers, key, value, deliveryCount },
    isLogAppendTime: record.timestampType === 'LogAppendTime',
    bytes: value ?? EMPTY,
    valueStart: 0,
    valueLength: value?.length ?? -1,
  };
}

/**
 * Polls and prints records. Records of the last poll that were not printed are released when the consumer is closed.
 */
export async function pollAndPrint(options: PollLoopOptions): Promise<void> {
  const { context, consumer, maxMessages, timeoutMs, progress } = options;
  const { clock } = context.runtime;
  const enough = () => progress.stopped || (maxMessages >= 0 && progress.count >= maxMessages);
  let lastMs = clock.monotonicMs();
  context.output.isAbandoned();
  while (!enough()) {
    const left = timeoutMs < 0 ? WAIT_MS : timeoutMs - (clock.monotonicMs() - lastMs);
    if (left <= 0) return;
    const records = await consumer.poll(Math.min(WAIT_MS, left));
    if (records.length > 0) lastMs = clock.monotonicMs();
    for (const record of records) {
      if (enough()) break;
      const type = print(options, record);
      consumer.acknowledge(record, type);
    }
    options.bufferedFormat?.flush();
    options.output.flush();
    if (records.length === 0 && context.output.isAbandoned()) return;
  }
}

function print(options: PollLoopOptions, record: ShareRecord): AcknowledgeType {
  const { context, progress, rejectsErrors } = options;
  try {
    progress.count++;
    options.format(printedRecord(record), record.partition, record.topic);
    return options.type;
  } catch (error) {
    if (!(error instanceof CommandError) || !rejectsErrors) throw error;
    progress.count--;
    const where = `offset ${record.offset} of partition ${record.partition}`;
    if (context.mode === 'default') context.output.err(`kts: rejected ${where}: ${error.message}\n`);
    else context.output.err(`ERROR Error processing message, rejecting this message: ${error.strictText}\n`);
    return 'reject';
  }
}
