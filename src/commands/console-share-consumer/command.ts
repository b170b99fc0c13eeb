/** `kts console-share-consumer`, the equivalent of kafka-console-share-consumer.sh. */
import { Command, STOP_MS, type StrictFailure } from '../../cli/command.ts';
import { type CommandError, usageError, withException } from '../../cli/command-error.ts';
import { connect } from '../../cli/connection/connect.ts';
import { requiredTopic } from '../../cli/connection/profiles.ts';
import { bootstrapOf } from '../../cli/connection/target.ts';
import { BulkOutput } from '../../cli/consumer/bulk-output.ts';
import { formatterOptions, groupOf } from '../../cli/consumer/consumer-settings.ts';
import { makeFormatter } from '../../cli/consumer/formatter.ts';
import { failureText } from '../../cli/errors/java-exceptions.ts';
import { missingFeature } from '../../cli/errors/missing-feature.ts';
import { isClosedPipe } from '../../cli/output.ts';
import { gatherProperties, resolveRenamedOption } from '../../cli/parser/property-options.ts';
import { StopRequest } from '../../cli/perf/stop-request.ts';
import { shareConsumerPlan } from '../../cli/share-consumer/share-consumer-plan.ts';
import { setStartPosition } from '../../cli/share-consumer/start-position.ts';
import { WakeupError } from '../../client/consumer/wakeup-error.ts';
import type { AcknowledgeType } from '../../client/share-consumer/acknowledgements.ts';
import { ShareConsumer } from '../../client/share-consumer/share-consumer.ts';
import { KafkaError } from '../../protocol/kafka-error.ts';
import { consoleShareConsumerTable } from './options.ts';
import { type PollLoopOptions, pollAndPrint } from './poll-loop.ts';

const CLIENT_ID = 'console-share-consumer';
const DEFAULT_GROUP = 'console-share-consumer';

export default class ConsoleShareConsumer extends Command {
  static readonly table = consoleShareConsumerTable;
  static readonly handlesOutput = true;

  static strictFailure(error: CommandError): StrictFailure {
    if (error.stage === 'usage') return { err: `${error.strictText}\n`, exitCode: 1 };
    // Kafka's tool exits with 0 after a broker error, and with 1 if it cannot start or cannot format a record.
    const isBrokerError = error.cause instanceof KafkaError;
    const text = isBrokerError ? failureText(error) : withException(error);
    return { err: `ERROR ${text}\n`, exitCode: isBrokerError ? 0 : 1 };
  }

  async run(): Promise<void> {
    const { context, options } = this;
    const bootstrap = await bootstrapOf(context, options);
    const topic = requiredTopic(context, options, 'console-share-consumer', '--topic is a required argument');
    const type = this.#acknowledgement();
    const names = this.#names();
    const properties = await gatherProperties(context, options, { ...names, ofClient: true });
    const groupId = groupOf(options, properties, 'consumer-config') ?? DEFAULT_GROUP;
    properties.set('group.id', groupId);
    // Only printed records may be acknowledged, so this overrides the user's properties.
    properties.set('share.acknowledgement.mode', 'explicit');
    const { checked, settings } = await shareConsumerPlan(context, properties);
    const printing = await this.#printing(names.formatter);
    const cluster = connect(context, { bootstrap, clientId: CLIENT_ID, checked });
    using stop = new StopRequest(context);
    const progress = { count: 0, stopped: false };
    const consumer = new ShareConsumer(cluster, { ...settings, groupId });
    stop.requested.then(() => {
      progress.stopped = true;
      consumer.wakeup();
    });
    const close = () => consumer.close({ drain: false, ...(progress.stopped && { timeoutMs: STOP_MS }) });
    try {
      const limits = {
        maxMessages: options.integer('max-messages') ?? -1,
        timeoutMs: options.integer('timeout-ms') ?? -1,
        rejectsErrors: options.has('reject-message-on-error'),
      };
      if (options.has('from-beginning')) await setStartPosition(cluster, groupId, 'earliest');
      consumer.subscribe([topic]);
      await pollAndPrint({ context, consumer, ...printing, ...limits, type, progress });
      await close();
    } catch (error) {
      if (isClosedPipe(error)) throw error;
      await close();
      if (!(error instanceof WakeupError)) throw this.strict ? error : missingFeature('share groups', error);
    } finally {
      cluster.close();
      this.exitCode = stop.exitCode;
      if (options.has('enable-systest-events')) context.output.out('shutdown_complete\n');
      context.output.flush();
      context.output.err(`Processed a total of ${progress.count} messages\n`);
    }
  }

  #acknowledgement(): AcknowledgeType {
    const { options } = this;
    if (options.has('reject') && options.has('release')) {
      const strictText = 'At most one of --reject and --release may be specified.';
      throw usageError('--reject cannot be combined with --release', 'use only one of them', strictText);
    }
    return options.has('reject') ? 'reject' : options.has('release') ? 'release' : 'accept';
  }

  /** Returns the name, current or deprecated, under which each renamed option was given. */
  #names() {
    const { context, options } = this;
    const pick = (now: string, old: string) => {
      const warning = `Option --${old} is deprecated and will be removed in a future version. Use --${now} instead.`;
      return resolveRenamedOption(context, options, { now, old, first: old, warning });
    };
    return {
      formatter: pick('formatter-property', 'property'),
      pairs: pick('command-property', 'consumer-property'),
      file: pick('command-config', 'consumer-config'),
    };
  }

  async #printing(pairs: string): Promise<Pick<PollLoopOptions, 'format' | 'bufferedFormat' | 'output'>> {
    const { context, options } = this;
    const output = new BulkOutput(context.output);
    if (options.has('output') || options.has('fields')) {
      const { makeRecordFormat } = await import('../../cli/consumer/output-option.ts');
      const selected = await makeRecordFormat(context, options, output);
      if (selected !== undefined) return { output, format: selected.format, bufferedFormat: selected };
    }
    const format = await makeFormatter(await formatterOptions(context, options, pairs), output);
    return { output, format, bufferedFormat: undefined };
  }

  render(): void {}
}
