/**
 * A chaos run: feeds an application, applies one fault after another, and then compares its output with its input. Each
 * fault waits for the application to recover from the last one, because a fault tests nothing while it is idle.
 */
import type { ClusterClient } from '../../client/cluster/cluster-client.ts';
import { partitionKey } from '../../client/offsets.ts';
import type { Random } from '../../runtime/runtime.ts';
import { Deadline, pause } from '../../runtime/scheduling/deadline.ts';
import {
  CHAOS_FAULTS,
  type ChaosEvent,
  type ChaosFault,
  type ChaosOptions,
  type ChaosReport,
} from '../api/chaos-types.ts';
import { hasOpenTransaction } from '../assertions/records.ts';
import { endOffsets, TopicReader } from '../assertions/topic-reader.ts';
import type { Cluster } from '../cluster.ts';
import { invalidError, listText, stateError } from '../errors.ts';
import { recovered } from '../events/brokers.ts';
import { createTopics } from '../events/topics.ts';
import { NotYet, type TestNodes } from '../nodes/test-nodes.ts';
import { repairNodes } from '../reset.ts';
import { Application } from './application.ts';
import { cleanUpAfterCrash, FAULTS, Skipped } from './faults.ts';
import { Feeder } from './feeder.ts';
import { inputCommits, type Offsets } from './input-commits.ts';
import { Ledger } from './ledger.ts';
import { buildReport, seconds } from './report.ts';
import { planSchedule, type Step } from './schedule.ts';

const DEFAULT_TIMEOUT_MS = 60_000;
const PARTITIONS = 3;
const POLL_MS = 50;
/** A recovery that takes this long appears in the timeline. */
const SLOW_RECOVERY_MS = 5_000;
/** How long the output must be quiet: if it is complete and the input is committed, and if only one of the two holds. */
const QUIET_MS = { both: 1_000, one: 10_000 };

function faultsOf(
  { nodes }: Cluster,
  { faults, command, instances, input, output }: ChaosOptions,
): readonly ChaosFault[] {
  if (input === output) throw invalidError(`the input and the output are both '${input}'; name two topics`);
  if (instances !== undefined && command === undefined) throw invalidError('instances needs a command');
  const obstacleOf = (fault: ChaosFault): string | null => {
    if (fault.startsWith('crash') && command === undefined) return 'a command to run';
    return fault.startsWith('move') && nodes.brokers.length === 1 ? 'more than one broker' : null;
  };
  const impossible = faults?.find(obstacleOf);
  if (impossible !== undefined) throw invalidError(`the fault ${impossible} needs ${obstacleOf(impossible)}`);
  return faults ?? CHAOS_FAULTS.filter((fault) => obstacleOf(fault) === null);
}

/** Short enough to type. */
export const newSeed = (random: Random): number => random.int(1_000_000);

export function runChaos(cluster: Cluster, options: ChaosOptions): Promise<ChaosReport> {
  return new ChaosRun(cluster, options).run();
}

class ChaosRun {
  readonly #cluster: Cluster;
  readonly #nodes: TestNodes;
  readonly #options: ChaosOptions;
  readonly #timeoutMs: number;
  readonly #ledger: Ledger;
  readonly #reader: TopicReader;
  readonly #feeder: Feeder;
  readonly #application: Application | null;
  readonly #timeline: ChaosEvent[] = [];
  #startedMs: number | null = null;
  /** An error of the feeder or the program, which ends the run at its next step. */
  #failure: unknown;

  constructor(cluster: Cluster, options: ChaosOptions) {
    const { nodes } = cluster;
    this.#cluster = cluster;
    this.#nodes = nodes;
    this.#options = options;
    this.#timeoutMs = options.timeoutMs ?? DEFAULT_TIMEOUT_MS;
    this.#ledger = new Ledger(++cluster.chaosRuns);
    this.#reader = new TopicReader(options.output, false, (record) => this.#ledger.addOutput(record));
    this.#feeder = new Feeder(nodes, this.#ledger, options, () => this.#elapsedMs);
    this.#application = options.command === undefined ? null : this.#applicationOf(options.command);
  }

  async run(): Promise<ChaosReport> {
    const nodes = this.#nodes;
    const { input, output, rounds = 1, seed = newSeed(nodes.runtime.random) } = this.#options;
    const schedule = planSchedule(seed, rounds, faultsOf(this.#cluster, this.#options));
    await repairNodes(nodes);
    await recovered(nodes);
    const missing = [input, output].filter((topic) => nodes.image.topics.byName(topic) === undefined);
    await createTopics(nodes, Object.fromEntries(missing.map((topic) => [topic, { partitions: PARTITIONS }])));
    await nodes.untilClient(`the end of '${output}'`, (client) =>
      this.#reader.skipToEnd(client, this.#partitions(output)),
    );
    const inputStarts = await nodes.untilClient(`the end of '${input}'`, (client) =>
      endOffsets(client, input, this.#partitions(input), true),
    );
    try {
      await this.#startApplication();
      this.#startedMs = nodes.runtime.clock.monotonicMs();
      const feeding = nodes.withClient((client) => this.#feeder.run(client)).catch(this.#fail);
      let stall: string | null;
      try {
        stall = await this.#applyFaults(schedule);
      } finally {
        this.#feeder.stop();
        await feeding;
      }
      const commits = await this.#settle(inputStarts, stall === null ? this.#timeoutMs : 0);
      const findings = this.#ledger.findings((partition) => commits.get(partition) ?? 0);
      return buildReport(this.#options, seed, findings, this.#timeline, stall);
    } finally {
      await this.#application?.stop();
    }
  }

  get #elapsedMs(): number {
    return this.#startedMs === null ? 0 : Math.round(this.#nodes.runtime.clock.monotonicMs() - this.#startedMs);
  }

  readonly #fail = (error: unknown): void => {
    this.#failure ??= error;
  };

  #check(): void {
    this.#options.signal?.throwIfAborted();
    if (this.#failure !== undefined) throw this.#failure;
  }

  #note(event: ChaosEvent): void {
    this.#timeline.push(event);
    this.#options.onEvent?.(event);
  }

  #partitions(topic: string): number[] {
    return this.#nodes.topic(topic).partitions.map(({ partitionId }) => partitionId);
  }

  #applicationOf(command: readonly string[]): Application {
    const { input, output, instances = 1, onOutput } = this.#options;
    const { bootstrapServers, schemaRegistryUrl } = this.#cluster;
    const env = {
      KAFKA_BOOTSTRAP_SERVERS: bootstrapServers,
      KAFKA_BROKERS: bootstrapServers,
      SPRING_KAFKA_BOOTSTRAP_SERVERS: bootstrapServers,
      KTS_INPUT: input,
      KTS_OUTPUT: output,
      ...(schemaRegistryUrl && { SCHEMA_REGISTRY_URL: schemaRegistryUrl }),
    };
    const onExit = (instance: number, how: string): void => {
      const line = application.lastLine && `, after printing: ${application.lastLine}`;
      const text = `${instances === 1 ? 'the application' : `instance ${instance}`} ended with ${how}`;
      if (this.#startedMs === null) throw stateError(`${text} before it read '${input}'${line}`);
      this.#note({ atMs: this.#elapsedMs, fault: null, isApplied: false, text: `${text}, and is restarted` });
    };
    const application = new Application({
      command,
      instances,
      env,
      runtime: this.#nodes.runtime,
      onOutput,
      onExit,
      beforeRestart: () => cleanUpAfterCrash(this.#nodes, instances === 1 ? undefined : this.#cluster.liveIds),
      onFailure: this.#fail,
    });
    return application;
  }

  /** A consumer that starts at the end of the topic must not miss the first records. */
  async #startApplication(): Promise<void> {
    const { log, bootstrapServers } = this.#cluster;
    const { input, command } = this.#options;
    const sinceMs = command === undefined ? 0 : this.#nodes.runtime.clock.nowMs();
    await this.#application?.start();
    const selector = { api: ['Fetch', 'ShareFetch'], topic: input };
    const check = () => {
      this.#check();
      const fetches = log.recent(selector).filter(({ timestamp }) => timestamp >= sinceMs);
      const fetched = new Set(
        fetches.flatMap(({ partitions }) => partitions.map((part) => `${part.topic}-${part.partition}`)),
      );
      const unread = this.#partitions(input).find((partition) => !fetched.has(partitionKey(input, partition)));
      if (unread === undefined) return true;
      if (fetches.length > 0) return new NotYet(`it does not fetch partition ${unread}`);
      const remedy =
        command === undefined ? `connect it to ${bootstrapServers}` : 'make it connect to $KAFKA_BOOTSTRAP_SERVERS';
      return new NotYet(`${log.seenText(selector)}${log.recent({}).length === 0 ? `; ${remedy}` : ''}`);
    };
    await this.#nodes.until(`the application to read '${input}'`, check, this.#timeoutMs);
  }

  async #readOutput(client: ClusterClient): Promise<void> {
    this.#check();
    await this.#reader.readToEnd(client, this.#partitions(this.#options.output));
  }

  /** Ends early if the application stalls, because a later crash would hide that. Returns the stall's description. */
  async #applyFaults(schedule: readonly Step[]): Promise<string | null> {
    const { input, output, aborted } = this.#options;
    const context = { cluster: this.#cluster, input, output, application: this.#application };
    let cause = 'it had started';
    for (const step of schedule) {
      const stall = await this.#awaitRecovery(cause, step.pauseMs);
      if (stall !== null) return stall;
      if (aborted) await this.#feeder.writeAborted();
      const atMs = this.#elapsedMs;
      const result = await FAULTS[step.fault](context, step);
      const isApplied = !(result instanceof Skipped);
      this.#note({ atMs, fault: step.fault, isApplied, text: isApplied ? result : result.reason });
      if (isApplied) cause = `the fault ${step.fault}`;
    }
    return this.#awaitRecovery(cause, 0);
  }

  /** Waits for new output of every input partition that has a backlog. Returns the description of a stall, or null. */
  async #awaitRecovery(cause: string, minimumMs: number): Promise<string | null> {
    const nodes = this.#nodes;
    const { input, output } = this.#options;
    const what = `the output in '${output}'`;
    const fromMs = this.#elapsedMs;
    await nodes.untilClient(what, (client) => this.#readOutput(client));
    const before = this.#ledger.received;
    const stalledPartitions = this.#ledger.watchPartitions();
    const deadline = new Deadline(nodes.runtime, this.#timeoutMs);
    await pause(nodes.runtime, minimumMs);
    const check = async (client: ClusterClient) => {
      await this.#readOutput(client);
      const names = stalledPartitions().map((partition) => partitionKey(input, partition));
      const isSilent = this.#ledger.received === before;
      if (!isSilent && names.length === 0) return null;
      if (!deadline.passed) return new NotYet('it has no new record');
      const part = isSilent ? '' : ` for ${listText(names)}`;
      return `the application wrote nothing${part} within ${seconds(this.#timeoutMs)} after ${cause}${this.#otherOutputs}`;
    };
    const stall = await nodes.untilClient(what, check, this.#timeoutMs + nodes.timeoutMs);
    const atMs = this.#elapsedMs;
    const text = stall ?? `the application recovered after ${seconds(atMs - fromMs)}`;
    if (stall !== null || atMs - fromMs >= SLOW_RECOVERY_MS) this.#note({ atMs, fault: null, isApplied: false, text });
    return stall;
  }

  /** An application that has never written to the output may have another name for it. */
  get #otherOutputs(): string {
    const requests = this.#ledger.received > 0 ? [] : this.#cluster.log.recent({ api: 'Produce' });
    const topics = new Set(requests.flatMap(({ partitions }) => partitions.map(({ topic }) => topic)));
    return topics.size === 0 || topics.has(this.#options.output) ? '' : `, except to ${listText([...topics])}`;
  }

  /** Waits until the application has finished or is stuck. Returns its committed offsets by input partition. */
  async #settle(inputStarts: Offsets, timeoutMs: number): Promise<Offsets> {
    const { runtime } = this.#nodes;
    const { input, output } = this.#options;
    let progress = '';
    let progressMs = runtime.clock.monotonicMs();
    let outputMs = progressMs;
    for (let received = -1; ; await pause(runtime, POLL_MS)) {
      const { commits, isCaughtUp, isOpen } = await this.#nodes.untilClient('the end of the run', async (client) => {
        const groups = await inputCommits(this.#cluster, client, input, inputStarts);
        const isOpen = await hasOpenTransaction(client, output, this.#partitions(output));
        await this.#readOutput(client);
        return { ...groups, isOpen };
      });
      const nowMs = runtime.clock.monotonicMs();
      // An application that repeats its records for ever makes no progress.
      const state = `${this.#ledger.missing} ${[...commits]}`;
      if (state !== progress) [progress, progressMs] = [state, nowMs];
      if (this.#ledger.received !== received) [received, outputMs] = [this.#ledger.received, nowMs];
      const isComplete = this.#ledger.missing === 0;
      const quietMs = isComplete && isCaughtUp !== false ? QUIET_MS.both : QUIET_MS.one;
      const isFinished = !isOpen && (isComplete || isCaughtUp) && nowMs - outputMs >= quietMs;
      if (isFinished || nowMs - progressMs >= timeoutMs) return commits;
    }
  }
}
