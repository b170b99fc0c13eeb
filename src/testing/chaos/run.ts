/**
 * A chaos run: feeds an application, applies one fault after another, and then compares its output with its input. Each
 * fault waits for the application to recover from the last one, because a fault tests nothing while it is idle.
 */
import { listGroups } from '../../client/admin/groups.ts';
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
import { viewGroup } from '../assertions/group-view.ts';
import { commitsOf, findLag } from '../assertions/groups.ts';
import { hasOpenTransaction } from '../assertions/records.ts';
import { TopicReader } from '../assertions/topic-reader.ts';
import type { Cluster } from '../cluster.ts';
import { invalidError, stateError } from '../errors.ts';
import { recovered } from '../events/brokers.ts';
import { createTopics } from '../events/topics.ts';
import { NotYet, type TestNodes } from '../nodes/test-nodes.ts';
import { repairNodes } from '../reset.ts';
import { Application } from './application.ts';
import { cleanUpAfterCrash, FAULTS, Skipped } from './faults.ts';
import { Feeder } from './feeder.ts';
import { Ledger } from './ledger.ts';
import { buildReport } from './report.ts';
import { planSchedule } from './schedule.ts';

const DEFAULT_TIMEOUT_MS = 60_000;
const PARTITIONS = 3;
const POLL_MS = 50;
/** The longest that a fault waits for the application's next output. */
const RECOVERY_MS = 15_000;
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
    try {
      await this.#startApplication();
      this.#startedMs = nodes.runtime.clock.monotonicMs();
      const feeding = nodes.withClient((client) => this.#feeder.run(client)).catch(this.#fail);
      try {
        const isWorking = await this.#awaitOutput(this.#timeoutMs);
        for (const step of isWorking ? schedule : []) {
          await pause(nodes.runtime, step.pauseMs);
          if (this.#options.aborted) await this.#feeder.writeAborted();
          const atMs = this.#elapsedMs;
          const result = await FAULTS[step.fault](
            { cluster: this.#cluster, input, output, application: this.#application },
            step,
          );
          const isApplied = !(result instanceof Skipped);
          this.#note({ atMs, fault: step.fault, isApplied, text: isApplied ? result : result.reason });
          await this.#awaitOutput(RECOVERY_MS);
        }
      } finally {
        this.#feeder.stop();
        await feeding;
      }
      const commits = await this.#settle();
      const findings = this.#ledger.findings((partition) => commits.get(partition) ?? 0);
      return buildReport(this.#options, seed, findings, this.#timeline);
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
    const onExit = async (instance: number, how: string): Promise<void> => {
      const line = application.lastLine && `, after printing: ${application.lastLine}`;
      const text = `${instances === 1 ? 'the application' : `instance ${instance}`} ended with ${how}`;
      if (this.#startedMs === null) throw stateError(`${text} before it read '${input}'${line}`);
      this.#note({ atMs: this.#elapsedMs, fault: null, isApplied: false, text: `${text}, and is restarted` });
      await cleanUpAfterCrash(this.#nodes);
    };
    const application = new Application({
      command,
      instances,
      env,
      runtime: this.#nodes.runtime,
      onOutput,
      onExit,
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

  /** Returns false if the application writes nothing from now until the timeout. */
  async #awaitOutput(timeoutMs: number): Promise<boolean> {
    const deadline = new Deadline(this.#nodes.runtime, timeoutMs);
    let before: number | undefined;
    const check = async (client: ClusterClient) => {
      await this.#readOutput(client);
      before ??= this.#ledger.received;
      if (this.#ledger.received > before) return true;
      return deadline.passed ? false : new NotYet('it has no new record');
    };
    return this.#nodes.untilClient(`the output in '${this.#options.output}'`, check, timeoutMs + this.#nodes.timeoutMs);
  }

  /** Waits until the application has finished or is stuck. Returns its committed offsets by input partition. */
  async #settle(): Promise<Map<number, number>> {
    const { runtime } = this.#nodes;
    const { output } = this.#options;
    let progress = '';
    let progressMs = runtime.clock.monotonicMs();
    let outputMs = progressMs;
    for (let received = -1; ; await pause(runtime, POLL_MS)) {
      const { commits, isCaughtUp, isOpen } = await this.#nodes.untilClient('the end of the run', async (client) => {
        const groups = await this.#inputCommits(client);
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
      if (isFinished || nowMs - progressMs >= this.#timeoutMs) return commits;
    }
  }

  /** Returns the lowest commits of the groups that read the input. `isCaughtUp` is undefined if none has committed. */
  async #inputCommits(
    client: ClusterClient,
  ): Promise<{ commits: Map<number, number>; isCaughtUp: boolean | undefined }> {
    const { input } = this.#options;
    const commits = new Map<number, number>();
    let isCaughtUp: boolean | undefined;
    for (const { id } of await listGroups(client)) {
      const view = await viewGroup(client, id);
      const own = view?.members.length
        ? [...(await commitsOf(client, id, view)).values()].filter(({ topic }) => topic === input)
        : [];
      if (own.length === 0) continue;
      for (const { partition, offset } of own)
        commits.set(partition, Math.min(offset, commits.get(partition) ?? offset));
      isCaughtUp = isCaughtUp !== false && (await findLag(this.#nodes, client, id, [input])) === null;
    }
    return { commits, isCaughtUp };
  }
}
