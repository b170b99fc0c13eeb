/** `kts e2e-latency`: kafka-e2e-latency.sh. */

import { javaDoubleText } from '../../base/java/double.ts';
import { counted } from '../../base/plural.ts';
import type { CommandContext } from '../../cli/command.ts';
import { CommandError, missingText, usageError } from '../../cli/command-error.ts';
import { checkProperties, connect } from '../../cli/connection/connect.ts';
import { requiredTopic } from '../../cli/connection/profiles.ts';
import { bootstrapOf, clientProperties } from '../../cli/connection/target.ts';
import { javaText } from '../../cli/errors/java-exceptions.ts';
import { Latencies } from '../../cli/perf/latencies.ts';
import { LoadPreview } from '../../cli/perf/load-preview.ts';
import { PerfCommand } from '../../cli/perf/perf-command.ts';
import { RandomNumbers } from '../../cli/perf/random-numbers.ts';
import { roundTripSheet } from '../../cli/perf/sheets.ts';
import { StopRequest } from '../../cli/perf/stop-request.ts';
import { awaitTopic } from '../../cli/producer/await-topic.ts';
import { producerPlan } from '../../cli/producer/producer-settings.ts';
import { startProgress } from '../../cli/progress.ts';
import type { Shown } from '../../cli/show/shown.ts';
import { createTopics, listTopics } from '../../client/admin/topics.ts';
import type { ClusterClient } from '../../client/cluster/cluster-client.ts';
import { Consumer } from '../../client/consumer/consumer.ts';
import { Producer } from '../../client/producer/producer.ts';
import { e2eLatencyTable } from './options.ts';
import { type RecordShape, RoundTrips } from './round-trips.ts';

const CLIENT_ID = 'e2e-latency';
const STRICT_TIMEOUT_MS = 60_000;
const DEFAULT_TIMEOUT_MS = 10_000;
const REPORT_EVERY = 1_000;
const QUANTILES = [0.5, 0.99, 0.999] as const;

/** The options that Kafka's tool originally took as positional arguments, in order. */
const POSITIONAL_OPTIONS = [
  '--bootstrap-server',
  '--topic',
  '--num-records',
  '--producer-acks',
  '--record-size',
] as const;
const POSITIONAL_WARNING = `WARNING: Positional argument usage is deprecated and will be removed in Apache Kafka 5.0. Please use named arguments instead: ${[...POSITIONAL_OPTIONS, '--command-config'].join(', ')}`;

interface Plan {
  readonly topic: string;
  readonly records: number;
  readonly acks: string;
  readonly shape: RecordShape;
}

export default class E2eLatency extends PerfCommand<Latencies | LoadPreview> {
  static readonly table = e2eLatencyTable;

  /** Converts legacy positional arguments to named options. */
  static withNames(argv: readonly string[], { mode, output }: CommandContext): readonly string[] {
    const isStrict = mode === 'strict';
    const hasNames = argv.some((word) =>
      isStrict ? (POSITIONAL_OPTIONS as readonly string[]).includes(word) : /^-./.test(word),
    );
    if (hasNames || (!isStrict && argv.length < POSITIONAL_OPTIONS.length)) return argv;
    if (argv.length === POSITIONAL_OPTIONS.length || argv.length === POSITIONAL_OPTIONS.length + 1) {
      if (isStrict) output.out(`${POSITIONAL_WARNING}\n`);
      return argv.flatMap((word, at) => [POSITIONAL_OPTIONS[at] ?? '--command-config', word]);
    }
    const usage = 'bootstrap-server topic num-records producer-acks record-size [optional] command-config';
    throw usageError(
      `Invalid number of arguments. Expected 5 or 6 positional arguments, but got ${argv.length}. Usage: ${usage}`,
    );
  }

  async run(): Promise<Latencies | LoadPreview> {
    const { context, options } = this;
    const bootstrap = await bootstrapOf(context, options);
    const { topic, records, acks, shape } = this.#plan();
    const properties = await clientProperties(context, options.value('command-config'));
    const { settings } = await producerPlan(context, new Map([...properties, ['acks', acks]]));
    const checked = await checkProperties(context, 'consumer', properties);
    const cluster = connect(context, { bootstrap, clientId: CLIENT_ID, checked });
    if (options.has('dry-run')) return LoadPreview.of(cluster, topic, records);
    const latencies = new Latencies();
    const progress = startProgress(context, () => `${counted(latencies.count, 'round trip')} completed`);
    try {
      if (this.strict) await this.#create(cluster, topic);
      else await awaitTopic(this.context, cluster, topic);
      const producer = new Producer(cluster, { ...settings, lingerMs: 0 });
      // The broker responds to a waiting fetch as soon as a record arrives.
      const consumer = new Consumer(cluster, { offsetReset: 'latest', autoCommit: false });
      const timeoutMs = this.strict ? STRICT_TIMEOUT_MS : DEFAULT_TIMEOUT_MS;
      const trips = new RoundTrips(producer, consumer, { topic, shape, random: new RandomNumbers(0), timeoutMs });
      await trips.start();
      // Before this point, a signal terminates the process immediately.
      using stop = new StopRequest(context);
      const measuring = this.#measure(trips, { records, latencies, stop });
      // An interrupted command does not wait for the record in flight.
      measuring.catch(() => undefined);
      await Promise.race([measuring, stop.requested]);
      this.exitCode = stop.exitCode;
      consumer.abort();
      producer.abort(new Error('stopped'));
      return latencies;
    } finally {
      progress.stop();
      cluster.close();
    }
  }

  async #measure(
    trips: RoundTrips,
    { records, latencies, stop }: { records: number; latencies: Latencies; stop: StopRequest },
  ): Promise<void> {
    for (let i = 0; i < records && !stop.isRequested; i++) {
      const elapsedMs = await trips.once();
      if (stop.isRequested) return;
      if (i % REPORT_EVERY === 0) this.line(`${i}\t${javaDoubleText(Number(elapsedMs.toFixed(6)))}`);
      latencies.add(elapsedMs);
    }
  }

  #plan(): Plan {
    const { context, options } = this;
    for (const name of ['topic', 'num-records', 'producer-acks', 'record-size']) {
      if (this.strict && !options.has(name)) throw usageError(missingText(name));
    }
    const topic = requiredTopic(context, options, 'e2e-latency');
    const acks = options.value('producer-acks') ?? 'all';
    if (acks !== '1' && acks !== 'all') {
      throw usageError(
        `--producer-acks must be 1 or all, not '${acks}'`,
        'measuring latency requires acknowledgements',
        "Invalid value for --producer-acks. Latency testing requires synchronous acknowledgement. Please use '1' or 'all'.",
      );
    }
    const records = options.integer('num-records') ?? 1_000;
    if (records <= 0) throw usageError('Value for --num-records must be a positive integer.');
    return { topic, acks, records, shape: this.#shape() };
  }

  #shape(): RecordShape {
    const size = (name: string, fallback = 0, min = 0): number => {
      const number = this.options.integer(name) ?? fallback;
      if (number >= min) return number;
      const orNull = min < 0 ? ' or -1 for null header value' : '';
      throw usageError(`Value for --${name} must be a non-negative integer${orNull}.`);
    };
    return {
      value: size('record-size', 100),
      key: size('record-key-size'),
      headerKey: size('record-header-key-size'),
      headerValue: size('record-header-size', 0, -1),
      headers: size('num-headers'),
    };
  }

  /** Kafka's tool creates a missing topic and prints a message. */
  async #create(cluster: ClusterClient, topic: string): Promise<void> {
    if ((await listTopics(cluster)).some(({ name }) => name === topic)) return;
    this.line(`Topic "${topic}" does not exist. Will create topic with 1 partition(s) and replication factor = 1`);
    const error = (await createTopics(cluster, [{ name: topic, partitions: 1, replicationFactor: 1 }])).get(topic);
    if (error === null || error === undefined) return;
    this.line(`Creation of topic ${topic} failed`);
    const strictText = `java.util.concurrent.ExecutionException: ${javaText(error)}`;
    throw new CommandError(error.message, { stage: 'run', strictText, cause: error });
  }

  render(result: Latencies | LoadPreview): void {
    if (result instanceof LoadPreview) this.print(result.text);
    else this.#renderLatencies(result);
  }

  #renderLatencies(latencies: Latencies): void {
    // Kafka's tool prints no summary when it is interrupted.
    if (this.exitCode !== 0 && (this.strict || latencies.count === 0)) return;
    const [p50, p99, p999] = latencies.quantiles(QUANTILES).map(Math.floor);
    this.print(`Avg latency: ${latencies.averageMs.toFixed(4)} ms`);
    this.print(`Percentiles: 50th = ${p50}, 99th = ${p99}, 99.9th = ${p999}`);
  }

  override async show(result: Latencies | LoadPreview): Promise<Shown> {
    return result instanceof LoadPreview ? result.shown : roundTripSheet(result);
  }
}
