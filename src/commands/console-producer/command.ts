/** `kts console-producer`: kafka-console-producer.sh. */

import { EXIT, KtsError } from '../../base/kts-error.ts';
import type { ClusterClient } from '../../client/cluster/cluster-client.ts';
import { toKafkaError } from '../../client/error-text.ts';
import { Producer } from '../../client/producer/producer.ts';
import { UnreachableError } from '../../client/unreachable-error.ts';
import { Command, type StopReason, type StrictFailure } from '../../console/command.ts';
import { CommandError, usageError, withException } from '../../console/command-error.ts';
import { connect } from '../../console/connection/connect.ts';
import { defaultTopic } from '../../console/connection/profiles.ts';
import { bootstrapOf } from '../../console/connection/target.ts';
import { javaText } from '../../console/errors/java-exceptions.ts';
import { parsePairs, readPropertiesFile } from '../../console/files/properties-file.ts';
import { OptionError } from '../../console/parser/option-error.ts';
import { singleArgument } from '../../console/parser/single-argument.ts';
import { awaitTopic } from '../../console/producer/await-topic.ts';
import { planProducer, producerOptionNames } from '../../console/producer/producer-settings.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { KafkaError } from '../../protocol/kafka-error.ts';
import { linesInBackground } from './background-lines.ts';
import { Delivery } from './delivery.ts';
import { LineParser, lineParserSettings } from './line-parser.ts';
import { consoleProducerTable } from './options.ts';

const LINE_READER = 'org.apache.kafka.tools.LineMessageReader';

export default class ConsoleProducer extends Command<Delivery | undefined> {
  static readonly table = consoleProducerTable;
  #topic = '';

  static strictFailure(error: CommandError): StrictFailure {
    const text = error.cause instanceof OptionError ? error.strictText : withException(error);
    return { err: `${text}\n`, exitCode: 1 };
  }

  async run(): Promise<Delivery | undefined> {
    const { context, options } = this;
    const word = this.strict ? undefined : (singleArgument(options, options.has('topic')) ?? defaultTopic(context));
    const named = options.value('topic') ?? word;
    if (named === undefined && this.strict) {
      throw usageError(
        'missing topic name',
        'kts console-producer --topic NAME',
        'Missing required argument "[topic]"',
      );
    }
    const names = producerOptionNames(context, options);
    const bootstrap = await bootstrapOf(context, options, 'Error while validating the bootstrap address');
    const plan = await planProducer(context, options, names);
    const parser = await this.#parser(names.reader);
    let delivery: Delivery | undefined;
    // Records that were read and not delivered are counted before the command gives up an address.
    const giveUp = context.giveUp && ((error: Error) => void (delivery?.giveUp(error) || context.giveUp?.(error)));
    const cluster = connect(giveUp === undefined ? context : { ...context, giveUp }, {
      bootstrap,
      clientId: 'console-producer',
      checked: plan.checked,
    });
    const isPlain = parser === undefined && !options.has('sync') && !options.has('dry-run');
    const inBackground = isPlain ? linesInBackground(context.input(), plan.settings, this.strict) : () => undefined;
    const pieces = inBackground(0, false);
    try {
      const topic = named ?? (await this.#ask(cluster));
      if (options.has('dry-run')) {
        const { rehearse } = await import('./dry-run.ts');
        await rehearse({ context, cluster, topic, settings: plan.settings, parser });
        return undefined;
      }
      if (!this.strict) {
        await awaitTopic(cluster, topic).catch((error: unknown) => this.#notRead(error, pieces !== undefined));
      }
      const producer = new Producer(cluster, plan.settings);
      this.#topic = topic;
      delivery = new Delivery({
        context,
        producer,
        topic,
        parser,
        pieces,
        inBackground,
        syncError: options.has('sync') ? notDelivered : undefined,
        onFirstFailure: (error) => this.#logFailure(topic, error),
      });
      await this.#deliver(delivery, topic, producer.settings.maxBlockMs);
      return delivery;
    } finally {
      pieces?.abandon();
      cluster.close();
    }
  }

  /** No broker has answered: the lines that wait in the input are reported before the error. */
  async #notRead(error: unknown, isMuch: boolean): Promise<never> {
    const { context } = this;
    const input = context.input();
    if (error instanceof UnreachableError && !isMuch && !input.isTerminal) {
      const { unreadLines } = await import('./unread-lines.ts');
      const { lines, isCut } = await unreadLines(input, context.runtime);
      if (lines > 0) context.output.err(`kts: ${recordsWere(lines, isCut)} not delivered\n`);
    }
    throw error;
  }

  async #ask(cluster: ClusterClient): Promise<string> {
    const { askForTopic } = await import('../../console/topics/ask.ts');
    const hint = 'kts console-producer TOPIC';
    return askForTopic(this.context, cluster, { question: 'Topic to write to:', hint });
  }

  async #parser(pairs: string): Promise<LineParser | undefined> {
    const { context, options } = this;
    const reader = options.value('line-reader') ?? LINE_READER;
    if (reader !== LINE_READER) {
      const isJava = reader.startsWith('java.');
      throw new CommandError(`unknown line reader ${reader}`, {
        stage: 'usage',
        strictText: isJava ? 'The reader must implement org.apache.kafka.tools.api.RecordReader interface' : reader,
        exception: isJava ? 'java.lang.IllegalArgumentException' : 'java.lang.ClassNotFoundException',
        hint: `the only supported reader is ${LINE_READER}`,
      });
    }
    const file = options.value('reader-config');
    const properties = file === undefined ? new Map<string, string>() : await readPropertiesFile(context, file);
    for (const [key, value] of parsePairs(options.values(pairs))) properties.set(key, value);
    const settings = lineParserSettings(properties, { asJava: this.strict });
    return settings === undefined ? undefined : new LineParser(settings);
  }

  async #deliver(delivery: Delivery, topic: string, maxBlockMs: number): Promise<void> {
    const isSync = this.options.has('sync');
    const release = this.context.onStop((why: StopReason) => {
      this.exitCode = why === 'SIGINT' ? 130 : why === 'SIGTERM' ? 143 : EXIT.failed;
      delivery.stop();
    });
    try {
      await delivery.run();
    } catch (error) {
      if (error instanceof CommandError || !this.strict) {
        // --sync reports its single record itself. When a line cannot be parsed it is named, and no later one was sent.
        this.#tellUndelivered(topic, delivery.unacknowledged - (isSync ? 1 : 0));
        throw error;
      }
      const cause = timedOut(topic, error, maxBlockMs);
      if (isSync && cause instanceof KafkaError) throw notDelivered(cause);
      if (!(cause instanceof Error)) throw cause;
      // Kafka's tool has read the lines by then, reports the failure in its log, and exits with 0.
      this.#logFailure(topic, cause);
    } finally {
      release();
    }
    await delivery.countUnread();
  }

  #logFailure(topic: string, error: Error): void {
    if (!this.strict || this.options.has('sync')) return;
    const words = error instanceof CommandError ? withException(error) : javaText(error);
    this.context.output.err(`ERROR Error when sending message to topic ${topic}: ${words}\n`);
  }

  /** Reports the undelivered records in addition to the error that ends the command. */
  #tellUndelivered(topic: string, records: number, isCut = false): void {
    if (records <= 0) return;
    const count = `${recordsWere(records, isCut)} not delivered to topic ${topic}`;
    this.context.output.err(this.strict ? `ERROR ${count}\n` : `kts: ${count}\n`);
  }

  render(delivery: Delivery | undefined): void {
    if (delivery === undefined || delivery.undelivered === 0) return;
    const { undelivered, delivered, isCut, firstError } = delivery;
    if (this.strict) {
      this.#tellUndelivered(this.#topic, undelivered, isCut);
      return;
    }
    const partly = delivered > 0;
    // The error for an address that was given up has its own hint.
    const wayOut = firstError instanceof KtsError ? firstError : undefined;
    const why = firstError === undefined ? '' : `: ${firstError.message}`;
    throw new CommandError(`${recordsWere(undelivered, isCut)} not delivered${why}`, {
      stage: 'run',
      exitCode: this.exitCode || (partly ? EXIT.partial : (wayOut?.exitCode ?? EXIT.failed)),
      hint: partly ? `${recordsWere(delivered)} delivered` : (wayOut?.hint ?? 'nothing was delivered'),
      cause: firstError,
    });
  }
}

function recordsWere(count: number, isCut = false): string {
  if (isCut) return `${count} records or more were`;
  return count === 1 ? '1 record was' : `${count} records were`;
}

function notDelivered(error: Error): CommandError {
  const words = javaText(error);
  return new CommandError(`a record was not delivered: ${error.message}`, {
    stage: 'run',
    exitCode: EXIT.refused,
    strictText: words,
    exception: 'java.util.concurrent.ExecutionException',
    cause: error,
  });
}

/** No broker has answered: the message of Kafka's producer without metadata. */
function timedOut(topic: string, error: unknown, maxBlockMs: number): unknown {
  if (!(error instanceof UnreachableError)) return error;
  return toKafkaError(ErrorCode.REQUEST_TIMED_OUT, `Topic ${topic} not present in metadata after ${maxBlockMs} ms.`);
}
