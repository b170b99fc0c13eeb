/**
 * Sends the input lines to a topic and reports the outcome. Every line that was read but not acknowledged counts as
 * undelivered, even if the command is stopped.
 */
import { KtsError } from '../../base/kts-error.ts';
import { counted } from '../../base/plural.ts';
import type { CommandContext } from '../../cli/command.ts';
import { lineStart } from '../../cli/output.ts';
import { startProgress } from '../../cli/progress.ts';
import { toKafkaError } from '../../client/error-text.ts';
import { batchSizeBound } from '../../client/producer/batch-writer.ts';
import type { BulkWriter } from '../../client/producer/bulk-writer.ts';
import type { Producer } from '../../client/producer/producer.ts';
import type { BulkResult } from '../../client/producer/record.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { KafkaError } from '../../protocol/kafka-error.ts';
import type { TimerHandle } from '../../runtime/runtime.ts';
import { Feed, type FeedOptions } from './feed.ts';
import { bytesBeforeText } from './input-encoding.ts';
import { unreadLines } from './unread-lines.ts';

/** How long delivery of the records already read continues after Ctrl-C. */
const DRAIN_TIMEOUT_MS = 5_000;
/** The number of pending records is printed after this delay, because a second Ctrl-C exits immediately. */
const REPORT_DELAY_MS = 300;
/**
 * If the input is still open this long after the first failure, the failure is reported right away instead of only at
 * the end.
 */
const FAILURE_REPORT_DELAY_MS = 1_000;

export interface DeliveryOptions extends Pick<FeedOptions, 'parser' | 'delimiter' | 'chunks' | 'inBackground'> {
  readonly context: CommandContext;
  readonly producer: Producer;
  readonly topic: string;
  /** Set for --sync, which waits for each record. Converts the first failure to the error that ends the command. */
  readonly syncError: ((error: Error) => Error) | undefined;
  /** Called at the first failure. */
  readonly onFirstFailure: (error: Error) => void;
}

export class LineDelivery {
  readonly #options: DeliveryOptions;
  readonly #finished = Promise.withResolvers<void>();
  #feed: Feed | undefined;
  #aborted: Error | undefined;
  #failureTimer: TimerHandle | undefined;
  /** The number of records that the producer rejected before sending them. */
  #rejected = 0;
  /** The number of lines that were not read. */
  #unread = 0;
  delivered = 0;
  firstError: Error | undefined;
  /** Whether the input may have more lines than were counted. */
  isCut = false;

  constructor(options: DeliveryOptions) {
    this.#options = options;
  }

  /** The number of records that no broker has acknowledged. */
  get unacknowledged(): number {
    return (this.#feed?.records ?? 0) + this.#rejected - this.delivered;
  }

  /** The number of unacknowledged records and unsent lines. */
  get undelivered(): number {
    return this.unacknowledged + (this.#feed?.left ?? 0) + this.#unread;
  }

  /**
   * Resolves when every record has been acknowledged or has failed. Rejects if a line cannot be parsed, or if no record
   * could be sent.
   */
  async run(): Promise<void> {
    const { context, producer, topic } = this.#options;
    // A spinner would interfere with typing, so it is shown only when the input is a file or a pipe.
    const spinner = context.input().isTerminal
      ? undefined
      : startProgress(context, () => `${counted(this.delivered, 'record')} delivered to ${topic}`);
    try {
      await Promise.race([this.#deliver(), this.#finished.promise]);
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
    const bulk = await producer.bulk(topic, (result) => this.#onResult(result));
    this.#feed = new Feed(this.#feedOptions(bulk));
    try {
      await this.#feed.run();
    } catch (error) {
      if (error !== this.#aborted) throw error;
    }
    await producer.close();
  }

  #feedOptions(bulk: BulkWriter): FeedOptions {
    const { context, syncError, parser, delimiter, chunks, inBackground } = this.#options;
    const input = context.input();
    const { maxRequestBytes } = this.#options.producer.settings;
    const onRejected = (error: unknown) => {
      if (!(error instanceof KafkaError)) throw error;
      this.#rejected++;
      this.#failed(error);
      if (syncError !== undefined) throw syncError(error);
    };
    return {
      input,
      bulk,
      runtime: context.runtime,
      parser,
      delimiter,
      chunks,
      inBackground,
      asJava: context.mode === 'strict',
      onBeginning: (bytes) => bytesBeforeText(context, bytes),
      prompt: input.isTerminal && !input.hasPrompt ? () => context.output.bytes(PROMPT, 0, 1) : () => undefined,
      afterRecord: syncError === undefined ? undefined : () => this.#sync(syncError),
      onRejected,
      maxRequestBytes,
      onTooLong: (lineBytes) => {
        const size = batchSizeBound(null, { source: Buffer.alloc(0), start: 0, end: lineBytes }, []);
        const message = `The message is ${size} bytes when serialized which is larger than ${maxRequestBytes}, which is the value of the max.request.size configuration.`;
        onRejected(toKafkaError(ErrorCode.MESSAGE_TOO_LARGE, message));
      },
    };
  }

  async #sync(syncError: (error: Error) => Error): Promise<void> {
    await this.#options.producer.flush();
    if (this.firstError !== undefined) throw syncError(this.firstError);
  }

  #onResult({ count, error }: BulkResult): void {
    if (error === null) this.delivered += count;
    else this.#failed(error);
  }

  #failed(error: Error): void {
    if (this.firstError !== undefined) return;
    this.firstError = error;
    this.#options.onFirstFailure(error);
    if (this.#aborted === undefined) this.#reportFailure(error);
  }

  #reportFailure({ message }: Error): void {
    const { mode, output, runtime } = this.#options.context;
    // Strict mode has already logged the failure in Kafka's format.
    if (mode === 'strict') return;
    const report = () => output.err(`${lineStart(output)}kts: delivery is failing: ${message}\n`);
    this.#failureTimer = runtime.timers.after(FAILURE_REPORT_DELAY_MS, report, { unref: true });
  }

  /** Stops reading, and allows a few seconds for the delivery of the records already read. */
  stop(): void {
    const { context } = this.#options;
    if (this.#feed === undefined) {
      this.#finished.resolve();
      return;
    }
    context.input().stop();
    context.runtime.timers.after(REPORT_DELAY_MS, () => this.#reportPending(), { unref: true });
    const late = () => this.giveUp(new KtsError('no broker acknowledged the records in time'));
    context.runtime.timers.after(DRAIN_TIMEOUT_MS, late, { unref: true });
  }

  #reportPending(): void {
    const { mode, output } = this.#options.context;
    const { undelivered } = this;
    if (undelivered === 0) return;
    const rest = `${counted(undelivered, 'record')} not acknowledged yet; waiting a few more seconds`;
    output.err(`${lineStart(output)}${mode === 'strict' ? 'WARN' : 'kts:'} ${rest}\n`);
  }

  /** Fails all undelivered records with this error. Returns false if reading has not started. */
  giveUp(error: Error): boolean {
    if (this.#feed === undefined) return false;
    const { context, producer } = this.#options;
    this.#aborted = error;
    this.#failed(error);
    context.input().stop();
    producer.abort(error);
    // The feed may be waiting for input. Allow it a moment to notice that the input has stopped.
    context.runtime.timers.after(REPORT_DELAY_MS, this.#finished.resolve, { unref: true });
    return true;
  }

  /** If no broker was reachable, counts the lines that remain in the input as undelivered. */
  async countUnread(): Promise<void> {
    const { context, chunks, delimiter } = this.#options;
    const input = context.input();
    if (this.#feed !== undefined || input.isTerminal || chunks !== undefined || delimiter !== undefined) return;
    const { lines, isCut } = await unreadLines(input, context.runtime);
    this.#unread = lines;
    this.isCut = isCut;
  }
}

const PROMPT = Buffer.from('>');
