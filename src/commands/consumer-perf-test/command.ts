/** `kts consumer-perf-test`: kafka-consumer-perf-test.sh. */

import { counted } from '../../base/plural.ts';
import type { StrictFailure } from '../../cli/command.ts';
import { type CommandError, usageError, withException } from '../../cli/command-error.ts';
import { checkConsumerProperties, connect } from '../../cli/connection/connect.ts';
import { defaultTopic } from '../../cli/connection/profiles.ts';
import { bootstrapOf } from '../../cli/connection/target.ts';
import { failureText } from '../../cli/errors/java-exceptions.ts';
import { clientCounters } from '../../cli/perf/client-counters.ts';
import { checkDateFormat, datePattern } from '../../cli/perf/java-date.ts';
import { PerfCommand } from '../../cli/perf/perf-command.ts';
import { perfProperties } from '../../cli/perf/perf-properties.ts';
import { type ReadPlan, readLoad, wantedRecords } from '../../cli/perf/read-load.ts';
import { type ReadSpan, readHeader, readLine } from '../../cli/perf/read-stats.ts';
import { readSheet } from '../../cli/perf/sheets.ts';
import { StopRequest } from '../../cli/perf/stop-request.ts';
import { awaitTopic } from '../../cli/producer/await-topic.ts';
import { startProgress } from '../../cli/progress.ts';
import type { Shown } from '../../cli/show/shown.ts';
import { patternOf } from '../../cli/topics/select.ts';
import { Consumer } from '../../client/consumer/consumer.ts';
import type { ConsumerSettings } from '../../client/consumer/settings.ts';
import { consumerPerfTestTable } from './options.ts';

const CLIENT_ID = 'perf-consumer-client';
const GENERATED_GROUPS = 100_000;
/** Without --num-records, default mode stops when no record has arrived for this long. */
const IDLE_TIMEOUT_MS = 1_000;
/** A group may need several seconds to get its first assignment. */
const JOIN_MS = 10_000;
/** How long to wait for the coordinator when leaving the group after an interrupt. */
const LEAVE_MS = 1_000;

interface Read {
  readonly span: ReadSpan;
  readonly counters: string | undefined;
}

export default class ConsumerPerfTest extends PerfCommand<Read> {
  static readonly table = consumerPerfTestTable;

  static strictFailure(error: CommandError): StrictFailure {
    return { err: `${error.exception === undefined ? failureText(error) : withException(error)}\n`, exitCode: 1 };
  }

  async run(): Promise<Read> {
    const { context, options } = this;
    const bootstrap = await bootstrapOf(context, options);
    const wanted = wantedRecords(context, options);
    const topics = this.#topics();
    const properties = await perfProperties(context, options, 'consumer');
    const pattern = datePattern(context, options);
    if (!options.has('hide-header')) this.line(readHeader(options.has('show-detailed-stats')));
    const reportMs = options.integerOrDefault('reporting-interval');
    if (reportMs <= 0) throw usageError('Reporting interval must be greater than 0.');
    checkDateFormat(context, pattern);
    const { checked, settings } = await checkConsumerProperties(context, properties);
    const cluster = connect(context, { bootstrap, clientId: CLIENT_ID, checked });
    let records = 0;
    const progress = startProgress(context, () => `${counted(records, 'record')} read`);
    try {
      if (!this.strict && Array.isArray(topics)) await awaitTopic(this.context, cluster, topics[0] as string);
      const consumer = new Consumer(cluster, { ...settings, ...this.#settings() });
      const timeoutMs = this.#timeoutMs(wanted);
      const limits = { records: wanted, timeoutMs, ...(this.strict ? {} : { joinMs: JOIN_MS }) };
      const report: ReadPlan['report'] = (span, total) => {
        records = total.records;
        if (options.has('show-detailed-stats')) this.line(readLine(span, { pattern, total }));
      };
      // Before this point, a signal terminates the process immediately.
      using stop = new StopRequest(context);
      const span = await readLoad(consumer, { ...limits, topics, reportMs, report }, stop);
      await consumer.close(stop.isRequested ? { timeoutMs: LEAVE_MS } : {});
      if (span.records < wanted && wanted !== Number.POSITIVE_INFINITY && !stop.isRequested)
        this.warnAboutTimeout(timeoutMs);
      this.exitCode = stop.exitCode;
      const counters = options.has('print-metrics') ? clientCounters(cluster, 'consumer', CLIENT_ID) : undefined;
      return { span, counters };
    } finally {
      progress.stop();
      cluster.close();
    }
  }

  #topics(): readonly string[] | RegExp {
    const { context, options } = this;
    const pattern = options.value('include');
    const fallback = pattern !== undefined ? undefined : defaultTopic(context);
    const topic = options.value('topic') ?? fallback;
    if ((topic === undefined) === (pattern === undefined)) {
      throw usageError(
        topic === undefined ? 'missing topic name' : '--topic cannot be combined with --include',
        'kts consumer-perf-test TOPIC',
        'Exactly one of the following arguments is required: [topic], [include]',
      );
    }
    return pattern === undefined ? [topic as string] : patternOf(pattern);
  }

  #timeoutMs(wanted: number): number {
    const { options } = this;
    const isOpen = wanted === Number.POSITIVE_INFINITY && !options.has('timeout');
    return isOpen ? IDLE_TIMEOUT_MS : options.integerOrDefault('timeout');
  }

  #settings(): Partial<ConsumerSettings> {
    const { context, options } = this;
    return {
      groupId: options.value('group') ?? `perf-consumer-${context.runtime.random.int(GENERATED_GROUPS)}`,
      offsetReset: options.has('from-latest') ? 'latest' : 'earliest',
      partitionMaxBytes: options.integerOrDefault('fetch-size'),
    };
  }

  render({ span, counters }: Read): void {
    const pattern = datePattern(this.context, this.options);
    if (!this.options.has('show-detailed-stats')) this.print(readLine(span, { pattern }));
    if (counters !== undefined) this.print(counters);
  }

  override async show({ span }: Read): Promise<Shown> {
    return readSheet(span);
  }
}
