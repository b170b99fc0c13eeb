/**
 * Sends the lines of the input to a topic and reports the outcome. Everything that was read and not acknowledged by a
 * broker counts as not delivered, also when the command is stopped.
 */
import { KtsError } from '../../base/kts-error.ts';
import { toKafkaError } from '../../client/error-text.ts';
import { batchSizeBound } from '../../client/producer/batch-writer.ts';
import type { BulkWriter, Producer } from '../../client/producer/producer.ts';
import type { BulkResult } from '../../client/producer/record.ts';
import type { CommandContext } from '../../console/command.ts';
import { lineStart } from '../../console/output.ts';
import { counted, startProgress } from '../../console/progress.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { KafkaError } from '../../protocol/kafka-error.ts';
import type { TimerHandle } from '../../runtime/runtime.ts';
import { Feed, type FeedOptions } from './feed.ts';
import { bytesBeforeText } from './input-encoding.ts';
import { unreadLines } from './unread-lines.ts';

/** How long records that were read are still delivered after Ctrl-C. */
const STOP_MS = 5_000;
/** The number of remaining records is printed after this time, because a second Ctrl-C ends the process at once. */
const TELL_MS = 300;
/** Input that still goes on this long after the first failure is told of it; shorter input hears of it at its end. */
const FAILURE_MS = 1_000;

export interface DeliveryOptions extends Pick<FeedOptions, 'parser' | 'pieces' | 'inBackground'> {
  readonly context: CommandContext;
  readonly producer: Producer;
  readonly topic: string;
  /** For --sync, which waits for each record: converts the first error to the one that ends the command. */
  readonly syncError: ((error: Error) => Error) | undefined;
  /** Called at the first failure. */
  readonly onFirstFailure: (error: Error) => void;
}

export class Delivery {
  readonly #options: DeliveryOptions;
  readonly #over = Promise.withResolvers<void>();
  #feed: Feed | undefined;
  #aborted: Error | undefined;
  #failureTimer: TimerHandle | undefined;
  /** The number of records that were refused before they were given to the producer. */
  #refused = 0;
  /** The number of lines that were not read. */
  #unread = 0;
  delivered = 0;
  firstError: Error | undefined;
  /** The input may have more lines than were counted. */
  isCut = false;

  constructor(options: DeliveryOptions) {
    this.#options = options;
  }

  /** The number of records that no broker has acknowledged. */
  get unacknowledged(): number {
    return (this.#feed?.records ?? 0) + this.#refused - this.delivered;
  }

  /** The number of unacknowledged records and unsent lines. */
  get undelivered(): number {
    return this.unacknowledged + (this.#feed?.left ?? 0) + this.#unread;
  }

  /**
   * Resolves when every record has its outcome. Rejects when a line cannot be parsed, or when no record could be sent.
   */
  async run(): Promise<void> {
    const { context, producer, topic } = this.#options;
    // A spinner would disturb typing, so that it is shown only for a file or a pipe.
    const spinner = context.input().isTerminal
      ? undefined
      : startProgress(context, () => `${counted(this.delivered, 'record')} delivered to ${topic}`);
    try {
      await Promise.race([this.#deliver(), this.#over.promise]);
    } catch (error) {
      // As in Kafka's tool, the lines before an invalid one are sent.
      await producer.close();
      throw error;
    } finally {
      this.#failureTimer?.cancel();
      spinner?.stop();
    }
  }

  async #deliver(): Promise<void> {
    const { producer, topic } = this.#options;
    const bulk = await producer.bulk(topic, (result) => this.#ended(result));
    this.#feed = new Feed(this.#feedOptions(bulk));
    try {
      await this.#feed.run();
    } catch (error) {
      if (error !== this.#aborted) throw error;
    }
    await producer.close();
  }

  #feedOptions(bulk: BulkWriter): FeedOptions {
    const { context, syncError, parser, pieces, inBackground } = this.#options;
    const input = context.input();
    const { maxRequestBytes } = this.#options.producer.settings;
    const onRefused = (error: unknown) => {
      if (!(error instanceof KafkaError)) throw error;
      this.#refused++;
      this.#failed(error);
      if (syncError !== undefined) throw syncError(error);
    };
    return {
      input,
      bulk,
      runtime: context.runtime,
      parser,
      pieces,
      inBackground,
      asJava: context.mode === 'strict',
      onBeginning: (bytes) => bytesBeforeText(context, bytes),
      prompt: input.isTerminal ? () => context.output.bytes(PROMPT, 0, 1) : () => undefined,
      afterRecord: syncError === undefined ? undefined : () => this.#sync(syncError),
      onRefused,
      maxRequestBytes,
      onTooLong: (lineBytes) => {
        const size = batchSizeBound(null, { source: Buffer.alloc(0), start: 0, end: lineBytes }, []);
        const message = `The message is ${size} bytes when serialized which is larger than ${maxRequestBytes}, which is the value of the max.request.size configuration.`;
        onRefused(toKafkaError(ErrorCode.MESSAGE_TOO_LARGE, message));
      },
    };
  }

  async #sync(syncError: (error: Error) => Error): Promise<void> {
    await this.#options.producer.flush();
    if (this.firstError !== undefined) throw syncError(this.firstError);
  }

  #ended({ count, error }: BulkResult): void {
    if (error === null) this.delivered += count;
    else this.#failed(error);
  }

  #failed(error: Error): void {
    if (this.firstError !== undefined) return;
    this.firstError = error;
    this.#options.onFirstFailure(error);
    if (this.#aborted === undefined) this.#tellFailure(error);
  }

  #tellFailure({ message }: Error): void {
    const { mode, output, runtime } = this.#options.context;
    // The command has logged it in Kafka's words already.
    if (mode === 'strict') return;
    const tell = () => output.err(`${lineStart(output)}kts: delivery is failing: ${message}\n`);
    this.#failureTimer = runtime.timers.after(FAILURE_MS, tell, { unref: true });
  }

  /** Stops reading. Records that were read get some seconds for their delivery. */
  stop(): void {
    const { context } = this.#options;
    if (this.#feed === undefined) {
      this.#over.resolve();
      return;
    }
    context.input().stop();
    context.runtime.timers.after(TELL_MS, () => this.#tellRest(), { unref: true });
    const late = () => this.giveUp(new KtsError('no broker acknowledged the records in time'));
    context.runtime.timers.after(STOP_MS, late, { unref: true });
  }

  #tellRest(): void {
    const { mode, output } = this.#options.context;
    const { undelivered } = this;
    if (undelivered === 0) return;
    const rest = `${counted(undelivered, 'record')} not acknowledged yet; waiting a few more seconds`;
    output.err(`${lineStart(output)}${mode === 'strict' ? 'WARN' : 'kts:'} ${rest}\n`);
  }

  /** Fails everything that was not delivered with this error. Returns false when nothing was read yet. */
  giveUp(error: Error): boolean {
    if (this.#feed === undefined) return false;
    const { context, producer } = this.#options;
    this.#aborted = error;
    this.#failed(error);
    context.input().stop();
    producer.abort(error);
    // The feed may be waiting for input, and gets a moment to notice the end.
    context.runtime.timers.after(TELL_MS, this.#over.resolve, { unref: true });
    return true;
  }

  /** No broker has answered: the lines that wait in the input count as not delivered. */
  async countUnread(): Promise<void> {
    const { context, pieces } = this.#options;
    const input = context.input();
    if (this.#feed !== undefined || input.isTerminal || pieces !== undefined) return;
    const { lines, isCut } = await unreadLines(input, context.runtime);
    this.#unread = lines;
    this.isCut = isCut;
  }
}

const PROMPT = Buffer.from('>');
