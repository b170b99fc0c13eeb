/**
 * Reads the records of many topics without a group, for the commands tail, grep and export: it connects, finds the
 * partitions, and passes on records until there are no more, or the command is stopped.
 */
import { Consumer } from '../../client/consumer/consumer.ts';
import type { AcceptsBatch } from '../../client/consumer/fetch/fetched-partition.ts';
import type { StartOffset } from '../../client/consumer/fetch/fetcher.ts';
import type { ConsumerSettings } from '../../client/consumer/settings.ts';
import type { TopicPartition } from '../../client/offsets.ts';
import type { Command, CommandContext } from '../command.ts';
import { usageError } from '../command-error.ts';
import { checkProperties, connect } from '../connection/connect.ts';
import { defaultTopic } from '../connection/profiles.ts';
import { bootstrapOf, clientProperties } from '../connection/target.ts';
import { BulkOutput } from '../consumer/bulk-output.ts';
import { type ConsumeProgress, consumeTo } from '../consumer/consume.ts';
import type { FormatRecord } from '../consumer/formatter.ts';
import { Printed } from '../consumer/printed.ts';
import { type PlannedRange, parseBound, planRange } from '../consumer/range.ts';
import type { RecordFormat } from '../consumer/record-formats.ts';
import { isClosedPipe } from '../output.ts';
import type { ParsedOptions } from '../parser/parsed-options.ts';
import { counted, startProgress } from '../progress.ts';
import { NewPartitions } from './new-partitions.ts';
import { type MeantTopics, topicsMeant } from './topics.ts';

/** Where records are deleted before they are read, the next one that is left follows, and not the end. */
const ALONE: Partial<ConsumerSettings> = {
  ...{ groupId: undefined, autoCommit: false, allowAutoCreate: false },
  offsetReset: 'earliest',
};

export interface ReadOptions {
  readonly starts: readonly StartOffset[];
  /** The first offset of each partition that is not read; undefined to wait for more records. */
  readonly ends: ReadonlyMap<string, number> | undefined;
  readonly format: Pick<RecordFormat, 'format'> & Partial<RecordFormat>;
  readonly accepts?: ((...record: Parameters<FormatRecord>) => boolean) | undefined;
  readonly acceptsBatch?: AcceptsBatch | undefined;
  readonly maxRecords?: number | undefined;
}

export class Reading {
  readonly consumer: Consumer;
  readonly topics: readonly string[];
  readonly partitions: readonly TopicPartition[];
  readonly output: BulkOutput;
  readonly progress: ConsumeProgress = { count: 0, stopped: false, quiet: false };
  readonly #command: Command<unknown>;
  readonly #hasPattern: boolean;
  readonly #findAgain: MeantTopics['findAgain'];

  constructor(command: Command<unknown>, consumer: Consumer, meant: MeantTopics) {
    this.#command = command;
    this.#hasPattern = meant.hasPattern;
    this.#findAgain = meant.findAgain;
    this.consumer = consumer;
    this.topics = meant.topics;
    this.partitions = meant.partitions;
    this.output = new BulkOutput(command.context.output);
  }

  get #context(): CommandContext {
    return this.#command.context;
  }

  /** Records need the names of their topics: there are several, or more may come. */
  get hasManyTopics(): boolean {
    return this.topics.length > 1 || (this.#hasPattern && this.#command.options.has('follow'));
  }

  /** The range of --from and --to. Without --to it ends with the last record that is there, unless the command follows. */
  async range({ follows }: { readonly follows: boolean }): Promise<PlannedRange> {
    const { options } = this.#command;
    const now = this.#context.runtime.clock.nowMs();
    const bound = (name: 'from' | 'to') => {
      const text = options.value(name);
      return text === undefined ? undefined : parseBound(name, text, now);
    };
    const to = bound('to');
    if (follows && to !== undefined) throw usageError('--to and --follow do not go together', 'leave one of them out');
    const range = { from: bound('from'), to: to ?? (follows ? undefined : ({ kind: 'latest' } as const)) };
    return planRange(this.consumer, this.partitions, range);
  }

  /** May be called several times. Ends also when the command is stopped, or when nothing reads its output any more. */
  async read(options: ReadOptions): Promise<void> {
    const { consumer, output, progress } = this;
    const context = this.#context;
    const release = context.onStop((why) => {
      progress.stopped = true;
      progress.quiet = why === 'EPIPE';
      if (why === 'SIGINT') this.#command.exitCode = 130;
      if (why === 'SIGTERM') this.#command.exitCode = 143;
    });
    const { format, flush = () => undefined, holds = () => false } = options.format;
    consumer.assign(options.starts);
    consumer.resume(options.starts);
    const added = options.ends === undefined ? this.watchPartitions() : undefined;
    try {
      await consumeTo({
        context,
        consumer,
        progress,
        formatter: format,
        printed: new Printed(output, consumer, { flush, holds }),
        maxMessages: options.maxRecords ?? -1,
        timeoutMs: -1,
        skipErrors: false,
        ends: options.ends,
        accepts: options.accepts,
        acceptsBatch: options.acceptsBatch,
      });
    } catch (error) {
      if (!isClosedPipe(error)) throw error;
      progress.stopped = true;
      progress.quiet = true;
    } finally {
      added?.stop();
      release();
    }
  }

  /** Reads the partitions that come into being, or tells `onAdded` of the first ones, until it is stopped. */
  watchPartitions(onAdded?: (added: readonly TopicPartition[]) => void): NewPartitions | undefined {
    const { consumer, partitions: known } = this;
    const find = this.#findAgain;
    return find && new NewPartitions({ timers: this.#context.runtime.timers, consumer, known, find, onAdded });
  }
}

export interface ReadingOptions {
  readonly words: readonly string[];
  readonly clientId: string;
  readonly settings?: Partial<ConsumerSettings>;
}

/** The words that name topics; without any that of the environment or the profile. */
export function topicWords(context: CommandContext, words: readonly string[], usage: string): readonly string[] {
  const usual = words.length > 0 ? undefined : defaultTopic(context);
  const meant = usual === undefined ? words : [usual];
  if (meant.length === 0) throw usageError('of which topic?', usage);
  return meant;
}

async function settingsOf(context: CommandContext, options: ParsedOptions) {
  const properties = await clientProperties(context, options.value('command-config'));
  const checked = await checkProperties(context, 'consumer', properties);
  if (checked === undefined) return { checked, settings: {} };
  const { consumerSettings } = await import('../../client/config/consumer-config.ts');
  return { checked, settings: consumerSettings(checked.values) };
}

/** Opens a reading, and closes it when `work` is done. */
export async function withReading<Result>(
  command: Command<unknown>,
  { words, clientId, settings = {} }: ReadingOptions,
  work: (reading: Reading) => Promise<Result>,
): Promise<Result> {
  const { context, options } = command;
  const bootstrap = await bootstrapOf(context, options, '');
  const given = await settingsOf(context, options);
  const cluster = connect(context, { bootstrap, clientId, checked: given.checked });
  let consumer: Consumer | undefined;
  let reading: Reading | undefined;
  // Records that are printed on the terminal are progress enough.
  const spinner = context.output.outIsTerminal
    ? undefined
    : startProgress(context, () => `${counted(reading?.progress.count ?? 0, 'record')} so far`);
  try {
    const meant = await topicsMeant(cluster, words, options.integer('partition'));
    consumer = new Consumer(cluster, { ...given.settings, ...settings, ...ALONE });
    reading = new Reading(command, consumer, meant);
    return await work(reading);
  } finally {
    spinner?.stop();
    consumer?.abort();
    cluster.close();
  }
}
