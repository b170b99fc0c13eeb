/** `kts share-consumer-perf-test`: kafka-share-consumer-perf-test.sh. */
import type { StrictFailure } from '../../cli/command.ts';
import { type CommandError, missingText, usageError, withException } from '../../cli/command-error.ts';
import { connect } from '../../cli/connection/connect.ts';
import { requiredTopic } from '../../cli/connection/profiles.ts';
import { bootstrapOf } from '../../cli/connection/target.ts';
import { failureText } from '../../cli/errors/java-exceptions.ts';
import { missingFeature } from '../../cli/errors/missing-feature.ts';
import { clientCounters } from '../../cli/perf/client-counters.ts';
import { checkDateFormat, datePattern } from '../../cli/perf/java-date.ts';
import { PerfCommand } from '../../cli/perf/perf-command.ts';
import { perfProperties } from '../../cli/perf/perf-properties.ts';
import { wantedRecords } from '../../cli/perf/read-load.ts';
import { sharedSheet } from '../../cli/perf/sheets.ts';
import { StopRequest } from '../../cli/perf/stop-request.ts';
import { shareConsumerPlan } from '../../cli/share-consumer/share-consumer-plan.ts';
import { setStartPosition } from '../../cli/share-consumer/start-position.ts';
import type { Shown } from '../../cli/show/shown.ts';
import type { ClusterClient } from '../../client/cluster/cluster-client.ts';
import { WakeupError } from '../../client/consumer/wakeup-error.ts';
import { ShareConsumer } from '../../client/share-consumer/share-consumer.ts';
import { shareConsumerPerfTestTable } from './options.ts';
import { readShared, SHARED_HEADER, type SharedPlan, type SharedRead, sharedLine } from './read-shared.ts';

const CLIENT_ID = 'perf-share-consumer-client';

interface Measured extends SharedRead {
  readonly counters: string | undefined;
}

export default class ShareConsumerPerfTest extends PerfCommand<Measured> {
  static readonly table = shareConsumerPerfTestTable;

  static strictFailure(error: CommandError): StrictFailure {
    const isPlain = error.exception === undefined || error.stage === 'usage';
    return { err: `${isPlain ? failureText(error) : withException(error)}\n`, exitCode: 1 };
  }

  async run(): Promise<Measured> {
    const { context, options } = this;
    const bootstrap = await bootstrapOf(context, options);
    const plan = this.#plan();
    const properties = await perfProperties(context, options, 'consumer');
    const groupId = options.valueOrDefault('group') as string;
    properties.set('group.id', groupId);
    const { checked, settings } = await shareConsumerPlan(context, properties);
    const members = this.#members();
    const pattern = datePattern(context, options);
    if (!options.has('hide-header')) this.line(SHARED_HEADER);
    checkDateFormat(context, pattern, 'java.lang.IllegalArgumentException');
    const clusters = members.map((clientId) => connect(context, { bootstrap, clientId, checked }));
    using stop = new StopRequest(context);
    const consumers = clusters.map((cluster) => new ShareConsumer(cluster, { ...settings, groupId }));
    stop.requested.then(() => {
      for (const consumer of consumers) consumer.wakeup();
    });
    try {
      // A share consumer retries forever, so an unreachable cluster would look like an empty topic.
      if (!this.strict) await (clusters[0] as ClusterClient).refresh([]);
      if (options.has('from-beginning')) await setStartPosition(clusters[0] as ClusterClient, groupId, 'earliest');
      const read = await readShared(consumers, plan, stop);
      if (read.total.records < plan.records && Number.isFinite(plan.records) && !stop.isRequested)
        this.warnAboutTimeout(plan.timeoutMs);
      this.exitCode = stop.exitCode;
      const first = clusters[0] as ClusterClient;
      const counters = options.has('print-metrics')
        ? clientCounters(first, 'consumer', members[0] as string)
        : undefined;
      return { ...read, counters };
    } catch (error) {
      if (!(error instanceof WakeupError)) throw this.strict ? error : missingFeature('share groups', error);
      this.exitCode = stop.exitCode;
      return { ...EMPTY_RESULT, counters: undefined };
    } finally {
      await Promise.all(consumers.map((consumer) => consumer.close({ timeoutMs: 5_000 })));
      for (const cluster of clusters) cluster.close();
    }
  }

  #members(): string[] {
    const threads = this.options.integerOrDefault('threads');
    if (threads <= 0) throw usageError('--threads must be 1 or greater');
    return threads === 1 ? [CLIENT_ID] : Array.from({ length: threads }, (_, i) => `${CLIENT_ID}-${i + 1}`);
  }

  #plan(): SharedPlan {
    const { context, options } = this;
    const topic = requiredTopic(context, options, 'share-consumer-perf-test', missingText('topic'));
    const records = wantedRecords(context, options);
    const reportMs = options.integerOrDefault('reporting-interval');
    if (reportMs <= 0) throw usageError('Reporting interval must be greater than 0.');
    const pattern = datePattern(context, options);
    const report: SharedPlan['report'] = (member, span, total) => {
      if (!options.has('show-detailed-stats')) return;
      this.line(`${sharedLine(span, pattern, total)} for share consumer ${member}`);
    };
    return { topic, records, timeoutMs: options.integerOrDefault('timeout'), reportMs, report };
  }

  render({ total, members, counters }: Measured): void {
    if (this.exitCode !== 0 && total.records === 0) return;
    const pattern = datePattern(this.context, this.options);
    if (this.options.has('show-consumer-stats')) {
      const ids = this.#members();
      members.forEach((span, i) => {
        const who = `Share consumer ${i + 1} having client id ${ids[i]}`;
        this.print(`${who} consumption metrics- ${sharedLine(span, pattern)}`);
      });
    }
    this.print(sharedLine(total, pattern));
    if (counters !== undefined) this.print(counters);
  }

  override async show({ total, members }: Measured): Promise<Shown> {
    return sharedSheet(total, members);
  }
}

const EMPTY_RESULT: SharedRead = { total: { startMs: 0, endMs: 0, bytes: 0, records: 0, rebalanceMs: 0 }, members: [] };
