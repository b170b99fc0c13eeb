/**
 * The loop of console-consumer: it prints the records of each piece until there were enough, none came in time, or it
 * is stopped.
 */
import type { Consumer } from '../../client/consumer/consumer.ts';
import { type AcceptsBatch, visitRecords } from '../../client/consumer/fetch/fetched-partition.ts';
import { partitionKey, type TopicPartition } from '../../client/offsets.ts';
import type { CommandContext } from '../command.ts';
import { CommandError } from '../command-error.ts';
import { isClosedPipe } from '../output.ts';
import type { FormatRecord } from './formatter.ts';
import type { Printed } from './printed.ts';

/** The longest single wait. A stop and a closed pipe are noticed after that time at the latest. */
const WAIT_MS = 200;

export interface ConsumeProgress {
  count: number;
  stopped: boolean;
  /** No totals are printed, because the reader of the output has gone. */
  quiet: boolean;
}

export interface ConsumeOptions {
  readonly context: CommandContext;
  readonly consumer: Consumer;
  readonly formatter: FormatRecord;
  readonly printed: Printed;
  /** -1 for no limit; with 0 and other negative values nothing is read. */
  readonly maxMessages: number;
  /** Negative for no limit. */
  readonly timeoutMs: number;
  readonly skipErrors: boolean;
  readonly progress: ConsumeProgress;
  /** The end offsets by partition. Reading ends when all partitions have reached theirs. */
  readonly ends?: ReadonlyMap<string, number> | undefined;
  /** Returns false for records that are skipped. */
  readonly accepts?: ((...record: Parameters<FormatRecord>) => boolean) | undefined;
  /** Returns false for batches whose records are all skipped. */
  readonly acceptsBatch?: AcceptsBatch | undefined;
}

/** The partitions that have not reached their end yet. */
class OpenPartitions {
  readonly #ends: ReadonlyMap<string, number> | undefined;
  readonly #open: Set<string>;

  constructor(ends: ReadonlyMap<string, number> | undefined) {
    this.#ends = ends;
    this.#open = new Set(ends?.keys());
  }

  get areNone(): boolean {
    return this.#ends !== undefined && this.#open.size === 0;
  }

  endOf({ topic, partition }: TopicPartition): number {
    return this.#ends?.get(partitionKey(topic, partition)) ?? Number.POSITIVE_INFINITY;
  }

  close(consumer: Consumer, one: TopicPartition): void {
    this.#open.delete(partitionKey(one.topic, one.partition));
    consumer.pause([one]);
  }

  /** What was left of a partition may be deleted meanwhile, and then no record leads to its end. */
  async closeDeleted(consumer: Consumer): Promise<void> {
    for (const one of this.#open.size === 0 ? [] : consumer.assignment) {
      const { topic, partition } = one;
      const isPlaced = consumer.currentLag(topic, partition) !== undefined;
      if (!isPlaced || !this.#open.has(partitionKey(topic, partition))) continue;
      if ((await consumer.position(topic, partition)) >= this.endOf(one)) this.close(consumer, one);
    }
  }
}

/** Everything that was read is written, even when a later record cannot be printed. */
export async function consumeTo(options: ConsumeOptions): Promise<void> {
  try {
    await readOn(options);
  } catch (error) {
    if (!isClosedPipe(error)) options.printed.flush();
    throw error;
  }
  if (options.progress.quiet) return;
  options.printed.flush();
}

async function readOn(options: ConsumeOptions): Promise<void> {
  const { context, consumer, maxMessages, timeoutMs, progress, accepts } = options;
  const open = new OpenPartitions(options.ends);
  // The readers of the pipe are determined now, while they are still running.
  context.output.isAbandoned();
  const clock = context.runtime.clock;
  let lastMs = clock.monotonicMs();
  const enough = () => maxMessages !== -1 && progress.count >= maxMessages;
  while (!progress.stopped && !enough() && !open.areNone) {
    let piece = await consumer.nextPiece(0);
    if (piece === undefined) {
      options.printed.hand();
      const left = timeoutMs < 0 ? WAIT_MS : timeoutMs - (clock.monotonicMs() - lastMs);
      if (left <= 0) return;
      piece = await consumer.nextPiece(Math.min(WAIT_MS, left));
      if (piece === undefined) {
        options.printed.flush();
        if (context.output.isAbandoned()) {
          progress.quiet = true;
          return;
        }
        await open.closeDeleted(consumer);
        continue;
      }
    }
    const end = open.endOf(piece);
    const { topic, partition } = piece;
    let seen = false;
    /** The first record that was looked at and left: a group that committed behind it would pass over it. */
    let left: number | undefined;
    const visit = (record: Parameters<FormatRecord>[0]): boolean => {
      if (progress.stopped || record.offset >= end) {
        left = record.offset;
        return false;
      }
      seen = true;
      if (accepts !== undefined && !accepts(record, partition, topic)) return true;
      print(options, record, partition, topic);
      progress.count++;
      return !enough();
    };
    const visited = visitRecords(piece, consumer.settings.checkCrcs, visit, options.acceptsBatch);
    const next = left ?? visited;
    const consumed = enough() || progress.stopped ? next : Math.max(next, piece.nextOffset);
    options.printed.add(piece, consumed);
    // The printed bytes were copied, so that the piece's memory can be reused.
    consumer.recycle(piece);
    if (seen) lastMs = clock.monotonicMs();
    if (Math.max(next, piece.nextOffset) >= end) open.close(consumer, piece);
  }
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
    options.context.output.err(
      `kts: passed over offset ${record.offset} of partition ${partition}: ${error.message}\n`,
    );
  }
}
