/** Connects a scan of records to the command's output. */
import { type ScanOptions, type ScanProgress, scanRecords } from '../../admin/records/scan.ts';
import type { Consumer } from '../../client/consumer/consumer.ts';
import type { CommandContext } from '../command.ts';
import { CommandError } from '../command-error.ts';
import { isClosedPipe, type Output } from '../output.ts';
import type { FormatRecord } from './formatter.ts';
import type { PrintedOffsets } from './printed-offsets.ts';

export interface ConsumeProgress extends ScanProgress {
  /** Set when the reader of the output has exited. Nothing more is printed, not even the totals. */
  quiet: boolean;
}

export interface ConsumeOptions
  extends Pick<
    ScanOptions,
    'starts' | 'ends' | 'prepare' | 'accepts' | 'acceptsBatch' | 'onUnavailable' | 'onDeleted'
  > {
  readonly context: CommandContext;
  readonly consumer: Consumer;
  readonly formatter: FormatRecord;
  readonly printed: PrintedOffsets;
  /** -1 means no limit. With 0 or any other negative value, nothing is read. */
  readonly maxMessages: number;
  /** A negative value means no timeout. */
  readonly timeoutMs: number;
  readonly skipErrors: boolean;
  readonly progress: ConsumeProgress;
}

/** Returns the scan callbacks that write out printed records, and that stop the scan when the pipe's reader exits. */
export function outputCallbacks(
  output: Output,
  printed: PrintedOffsets,
  progress: ConsumeProgress,
): Pick<ScanOptions, 'onConsumed' | 'onWait' | 'onIdle'> {
  // The first call identifies the readers of the pipe, so it must happen while they are still running.
  output.isAbandoned();
  return {
    onConsumed: (fetched, offset) => printed.add(fetched, offset),
    onWait: () => printed.submit(),
    onIdle: () => {
      printed.flush();
      if (!output.isAbandoned()) return;
      progress.quiet = true;
      progress.stopped = true;
    },
  };
}

/** Prints records. Those that were formatted are written out even if a later record fails. */
export async function consumeTo(options: ConsumeOptions): Promise<void> {
  const { context, consumer, printed, progress, maxMessages, timeoutMs } = options;
  try {
    await scanRecords(consumer, {
      progress,
      starts: options.starts,
      ends: options.ends,
      prepare: options.prepare,
      accepts: options.accepts,
      acceptsBatch: options.acceptsBatch,
      onUnavailable: options.onUnavailable,
      onDeleted: options.onDeleted,
      maxRecords: maxMessages === -1 ? undefined : maxMessages,
      idleTimeoutMs: timeoutMs < 0 ? undefined : timeoutMs,
      visit: (record, partition, topic) => print(options, record, partition, topic),
      ...outputCallbacks(context.output, printed, progress),
    });
  } catch (error) {
    if (!isClosedPipe(error)) printed.flush();
    throw error;
  }
  if (!progress.quiet) printed.flush();
}

function print(options: ConsumeOptions, record: Parameters<FormatRecord>[0], partition: number, topic: string): void {
  try {
    options.formatter(record, partition, topic);
  } catch (error) {
    if (!(error instanceof CommandError) || !options.skipErrors) {
      options.progress.count++;
      throw error;
    }
    if (options.context.mode === 'strict') return;
    options.context.output.err(`kts: skipped offset ${record.offset} of partition ${partition}: ${error.message}\n`);
  }
}
