/** `kts producer-perf-test`: kafka-producer-perf-test.sh. */
import { EXIT } from '../../base/kts-error.ts';
import { counted } from '../../base/plural.ts';
import { randomUuid } from '../../base/uuid.ts';
import type { StrictFailure } from '../../cli/command.ts';
import { CommandError, uncaughtText } from '../../cli/command-error.ts';
import { connect } from '../../cli/connection/connect.ts';
import { requiredTopic } from '../../cli/connection/profiles.ts';
import { failureText, javaText } from '../../cli/errors/java-exceptions.ts';
import { OptionError } from '../../cli/parser/option-error.ts';
import { clientCounters } from '../../cli/perf/client-counters.ts';
import { LoadPreview } from '../../cli/perf/load-preview.ts';
import { PerfCommand } from '../../cli/perf/perf-command.ts';
import { perfBootstrapServers, perfProperties } from '../../cli/perf/perf-properties.ts';
import { SendStats, type Summary, totalLine, windowLine } from '../../cli/perf/send-stats.ts';
import { sendSheet } from '../../cli/perf/sheets.ts';
import { StopRequest } from '../../cli/perf/stop-request.ts';
import { awaitTopic } from '../../cli/producer/await-topic.ts';
import { producerPlan } from '../../cli/producer/producer-settings.ts';
import { startProgress } from '../../cli/progress.ts';
import type { Shown } from '../../cli/show/shown.ts';
import type { Waiter } from '../../client/producer/accumulator.ts';
import { Producer } from '../../client/producer/producer.ts';
import { KafkaError } from '../../protocol/kafka-error.ts';
import { type MeasuredLoad, measuredLoad } from './load-options.ts';
import { producerPerfTestTable } from './options.ts';
import { type LoadTransactions, type SentRecord, sendLoad } from './send-load.ts';

const CLIENT_ID = 'perf-producer-client';
const NO_BROKERS =
  'At least one of --bootstrap-server, --command-property, --producer-props, --producer.config or --command-config must be specified.';

interface Plan {
  readonly topic: string;
  readonly load: MeasuredLoad;
}

interface Measured {
  readonly total: Summary;
  /** The summary without the warm-up records. */
  readonly steady: Summary | undefined;
  readonly failed: number;
  readonly firstError: Error | undefined;
  readonly counters: string | undefined;
}

function transactionsOf(producer: Producer, lengthMs: number): LoadTransactions {
  return {
    lengthMs,
    begin: () => producer.beginTransaction(),
    commit: () => producer.commitTransaction(),
  };
}

export default class ProducerPerfTest extends PerfCommand<Measured | LoadPreview> {
  static readonly table = producerPerfTestTable;
  #failed = 0;
  #firstError: Error | undefined;

  static strictFailure(error: CommandError): StrictFailure {
    if (error.stage === 'usage' || error.cause instanceof OptionError) {
      return { err: `kafka-producer-perf-test: error: ${error.strictText}\n`, exitCode: 1 };
    }
    if (error.exception === undefined) return { err: `${failureText(error)}\n`, exitCode: 1 };
    return { err: `${uncaughtText(error)}\n`, exitCode: 1 };
  }

  async run(): Promise<Measured | LoadPreview> {
    const { context, options } = this;
    const topic = requiredTopic(context, options, 'producer-perf-test');
    const properties = await perfProperties(context, options, 'producer');
    const bootstrap = await perfBootstrapServers(context, options, properties, NO_BROKERS);
    const load = measuredLoad(context, options);
    const transactionalId = options.value('transactional-id');
    if (transactionalId !== undefined) properties.set('transactional.id', transactionalId);
    if (options.has('transaction-duration-ms') && !properties.has('transactional.id')) {
      properties.set(
        'transactional.id',
        `performance-producer-${randomUuid((size) => context.runtime.random.bytes(size))}`,
      );
    }
    if (load.warmup > 0)
      this.line(
        `Warmup first ${load.warmup} records. Steady state results will print after the complete test summary.`,
      );
    const plan = await producerPlan(context, properties, true);
    const cluster = connect(context, { bootstrap, clientId: CLIENT_ID, checked: plan.checked });
    if (options.has('dry-run')) return LoadPreview.of(cluster, topic, load.records);
    try {
      if (!this.strict) await awaitTopic(this.context, cluster, topic);
      const producer = new Producer(cluster, plan.settings);
      if (properties.has('transactional.id')) await producer.initTransactions();
      const measured = await this.#measure(producer, { topic, load });
      const counters = options.has('print-metrics') ? clientCounters(cluster, 'producer', CLIENT_ID) : undefined;
      return { ...measured, counters };
    } finally {
      cluster.close();
    }
  }

  async #measure(producer: Producer, { topic, load }: Plan): Promise<Omit<Measured, 'counters'>> {
    const { context } = this;
    const { runtime } = context;
    // Fetch the topic's metadata, which may create the topic, before the measurement starts.
    const bulk = await producer.bulk(topic, () => undefined).catch((error: Error) => this.#withoutTopic(error));
    const total = new SendStats(runtime.clock);
    if (bulk === undefined) return { total: total.total(), steady: undefined, failed: 1, firstError: this.#firstError };
    // Before this point, a signal terminates the process immediately.
    using stop = new StopRequest(context);
    let steady: SendStats | undefined;
    const progress = startProgress(context, () => `${counted(total.count, 'record')} sent`);
    const report = (nowMs: number): void => {
      const stats = steady ?? total;
      if (nowMs - stats.windowStartMs < load.reportMs) return;
      if (steady?.isFirstWindow) this.line('In steady state.');
      this.line(windowLine(stats.takeWindow()));
    };
    let last: { readonly record: SentRecord; readonly waiter: Waiter } | undefined;
    const waiterOf = (record: SentRecord): Waiter => {
      const isFirstSteady = record.index === load.warmup && load.warmup > 0;
      if (isFirstSteady) steady = new SendStats(runtime.clock);
      const isSame = last?.record.dueMs === record.dueMs && last.record.bytes === record.bytes && !isFirstSteady;
      if (isSame) return (last as { waiter: Waiter }).waiter;
      const stats = steady;
      const { bytes, dueMs } = record;
      const ended = (error: Error | null): void => {
        if (error !== null) {
          this.#fail(error);
          return;
        }
        const nowMs = runtime.clock.monotonicMs();
        total.add(nowMs - dueMs, bytes, nowMs);
        stats?.add(nowMs - dueMs, bytes, nowMs);
        report(nowMs);
      };
      last = { record, waiter: { ended } };
      return last.waiter;
    };
    try {
      const isTransactional = producer.settings.transactionalId !== undefined;
      const transactions = isTransactional ? transactionsOf(producer, load.transactionMs) : undefined;
      await sendLoad(runtime, bulk, load, { waiterOf, stop, transactions });
      if (stop.isRequested) producer.abort(new Error('stopped'));
      else await Promise.race([producer.flush(), stop.requested]);
    } finally {
      progress.stop();
    }
    this.exitCode = stop.exitCode;
    return { total: total.total(), steady: steady?.total(), failed: this.#failed, firstError: this.#firstError };
  }

  /** Kafka's tool does not fail here: it waits for the topic again for each record, and sends none. */
  #withoutTopic(error: Error): undefined {
    if (!this.strict || !(error instanceof KafkaError)) throw error;
    this.#fail(error);
  }

  #fail(error: Error): void {
    this.#firstError ??= error;
    if (this.#failed++ === 0 && this.strict) this.context.output.err(`${javaText(error)}\n`);
  }

  render(result: Measured | LoadPreview): void {
    if (result instanceof LoadPreview) this.print(result.text);
    else this.#renderMeasured(result);
  }

  #renderMeasured({ total, steady, counters, ...rest }: Measured): void {
    // Kafka's tool prints no summary when it is interrupted.
    if (this.strict && this.exitCode !== 0) return;
    this.print(totalLine(total));
    if (steady !== undefined) this.print(totalLine(steady, ' steady state'));
    if (counters !== undefined) this.print(counters);
    const failure = this.strict ? undefined : this.#failure(rest);
    if (failure !== undefined) throw failure;
  }

  #failure({ failed, firstError }: Pick<Measured, 'failed' | 'firstError'>): CommandError | undefined {
    if (failed === 0 || this.exitCode !== 0) return undefined;
    return new CommandError(`${counted(failed, 'record')} not delivered: ${firstError?.message}`, {
      stage: 'run',
      exitCode: EXIT.partial,
      cause: firstError,
    });
  }

  override async show(measured: Measured | LoadPreview): Promise<Shown> {
    if (measured instanceof LoadPreview) return measured.shown;
    const { total, steady, failed } = measured;
    const failure = this.#failure(measured);
    return { ...sendSheet({ total, steady, failed }), failure };
  }
}
