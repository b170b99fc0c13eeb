/**
 * One `run` of a consumer, from joining the group to leaving it. The client is polled even while all handlers are busy,
 * so that a rebalance is noticed. A partition is given up only after its handler has returned and its offsets are
 * committed.
 */
import type { ClusterClient } from '../../client/cluster/cluster-client.ts';
import { Consumer } from '../../client/consumer/consumer.ts';
import type { OffsetToCommit, RebalanceListener } from '../../client/consumer/record.ts';
import type { ConsumerSettings } from '../../client/consumer/settings.ts';
import { Signal } from '../../client/consumer/signal.ts';
import type { TopicPartition } from '../../client/offsets.ts';
import { waitAtMost } from '../../client/wait-at-most.ts';
import { consumerProblems, type Health, healthOf } from '../../client/worker/health.ts';
import { Worker } from '../../client/worker/worker.ts';
import { nodeTimers } from '../../runtime/node/node-timers.ts';
import type { TimerHandle } from '../../runtime/runtime.ts';
import type { Connection } from '../connection/connection.ts';
import type { Emitter } from '../events.ts';
import { nestOffsets } from '../offset-text.ts';
import type { Logger } from '../types/config.ts';
import type { ConsumerRunConfig } from '../types/consumer.ts';
import { assignmentOf } from './assigners.ts';
import { Committer } from './committer.ts';
import { GroupObserver } from './group-observer.ts';
import { type OwnedPartition, Partitions } from './partitions.ts';
import { StallWatch } from './stall-watch.ts';
import type { Subscriptions } from './subscriptions.ts';
import { partitionClientOf, planWorker, type WorkerPlan } from './worker-run.ts';
import { Workers } from './workers.ts';

const POLL_MS = 1_000;
/** How often the client is polled while all handlers are busy. */
const BUSY_POLL_MS = 100;
/** How long stopping waits for the last commit, and then for leaving the group. */
const LEAVE_MS = 5_000;
/** How often patterns are matched against the cluster's topics, unless `metadataMaxAge` is shorter. */
const MATCH_MS = 30_000;

export interface RunnerOptions {
  readonly connection: Connection;
  readonly settings: Partial<ConsumerSettings> & { readonly groupId: string; readonly rebalanceTimeoutMs: number };
  /** If set, the consumer leaves its group while a handler has made no progress for this long. */
  readonly maxPollIntervalMs: number | undefined;
  readonly subscriptions: Subscriptions;
  readonly emitter: Emitter;
  readonly logger: Logger;
  readonly onCrash: (runner: Runner, error: Error) => void;
}

export class Runner {
  readonly config: ConsumerRunConfig;
  readonly partitions = new Partitions();
  readonly committer: Committer;
  readonly #options: RunnerOptions;
  readonly #group: GroupObserver;
  readonly #workers: Workers;
  readonly #idle = new Signal(nodeTimers);
  readonly #joined = Promise.withResolvers<void>();
  readonly #stalls: StallWatch;
  /** Set if the run has the `worker` option. `#workers` and `committer` then have nothing to do. */
  readonly #plan: WorkerPlan | undefined;
  #worker: Worker | undefined;
  #client: Consumer | undefined;
  #matchTimer: TimerHandle | undefined;
  #isRunning = true;
  #hasHandedOver = false;

  constructor(options: RunnerOptions, config: ConsumerRunConfig) {
    const { connection, emitter, settings, logger } = options;
    this.#options = options;
    this.config = config;
    const { maxPollIntervalMs = Math.max(settings.sessionTimeoutMs ?? 0, settings.rebalanceTimeoutMs) } = options;
    this.#plan = planWorker(config, settings, (topic, partitions, isPaused) =>
      this.setPaused(topic, partitions, isPaused),
    );
    this.#stalls = new StallWatch(maxPollIntervalMs, logger);
    const isLive = (): boolean => this.#worker?.health().isLive ?? this.#stalls.check() === undefined;
    this.#group = new GroupObserver(settings.groupId, connection, emitter, isLive);
    this.committer = new Committer(this.partitions, this.#plan ? { autoCommit: false } : config, this.#committed);
    this.#workers = new Workers({
      config,
      emitter,
      logger,
      partitions: this.partitions,
      committer: this.committer,
      stalls: this.#stalls,
      retry: connection.retry,
      tracing: () => connection.tracing?.consumer(settings.groupId),
      isRunning: () => this.#isRunning,
      setPaused: (topic, partitions, isPaused) => this.setPaused(topic, partitions, isPaused),
      convert: (error) => connection.convert(error),
      onCrash: this.#crash,
      onIdle: this.#idle.set,
    });
  }

  /** Resolves when the consumer has joined its group or has stopped. */
  get joined(): Promise<void> {
    return this.#joined.promise;
  }

  health(): Health {
    if (this.#worker !== undefined) return this.#worker.health();
    const problems = this.#client === undefined ? ['the consumer is connecting'] : consumerProblems(this.#client);
    return healthOf([this.#stalls.check()], this.#isRunning ? problems : ['the consumer is stopping']);
  }

  start(connecting: Promise<ClusterClient>): void {
    connecting.then((cluster) => this.#consume(cluster)).catch(this.#crash);
  }

  setPaused(topic: string, partitions: readonly number[] | undefined, isPaused: boolean): void {
    this.partitions.setPaused(topic, partitions, isPaused);
    if (!isPaused) this.#workers.schedule();
  }

  seek(target: TopicPartition, offset: number): void {
    if (!this.#isRunning) return;
    this.partitions.seek(target, offset);
    // Wait for the caller's other seeks, so that one request commits them all.
    Promise.resolve()
      .then(() => this.committer.auto())
      .catch(this.#crash);
  }

  /** The wait for the handlers is limited, because one of them may hang or may itself be awaiting this call. */
  async stop(): Promise<void> {
    const { connection, settings, logger } = this.#options;
    this.#isRunning = false;
    this.#matchTimer?.cancel();
    if (this.#worker !== undefined) await this.#worker.close({ timeoutMs: settings.rebalanceTimeoutMs });
    await waitAtMost(nodeTimers, settings.rebalanceTimeoutMs, Promise.all(this.partitions.all.map(({ work }) => work)));
    const report = (error: Error) => logger.warn(`The consumer did not stop cleanly: ${error.message}`);
    await waitAtMost(nodeTimers, LEAVE_MS, this.committer.auto().catch(report));
    for (const owned of this.partitions.all) this.partitions.remove(owned);
    await this.partitions.client?.close({ timeoutMs: LEAVE_MS }).catch(report);
    connection.observer = undefined;
    this.#idle.set();
    this.#joined.resolve();
  }

  readonly #committed = (offsets: readonly OffsetToCommit[]): void =>
    this.#options.emitter.emit('COMMIT_OFFSETS', () => ({ ...this.#group.member, topics: nestOffsets(offsets) }));

  readonly #crash = (error: unknown): void => {
    if (!this.#isRunning) return;
    this.#isRunning = false;
    this.#options.onCrash(this, this.#options.connection.convert(error));
  };

  async #consume(cluster: ClusterClient): Promise<void> {
    const { connection, settings, subscriptions } = this.#options;
    await subscriptions.match(cluster, false);
    if (!this.#isRunning) return;
    connection.observer = this.#group.observe;
    if (subscriptions.hasPatterns) this.#watchPatterns(cluster);
    if (this.#plan === undefined) return this.#poll(new Consumer(cluster, settings));
    const { topics } = subscriptions;
    this.#worker = new Worker(cluster, {
      ...this.#plan,
      topics,
      listener: this.#listener,
      onCommitted: this.#committed,
    });
    this.#client = this.#worker.consumer;
    this.partitions.client = partitionClientOf(this.#worker);
    await this.#worker.done;
  }

  async #poll(client: Consumer): Promise<void> {
    const { subscriptions, maxPollIntervalMs } = this.#options;
    this.#client = client;
    this.partitions.client = client;
    client.subscribe(subscriptions.topics, this.#listener);
    // Polling continues while `stop` waits for the handlers, because their commits may need a rebalance to complete.
    while (!client.isClosed) {
      if (this.#isRunning && maxPollIntervalMs !== undefined && this.#stalls.check()) await this.#handOver(client);
      else if (this.#isRunning && this.#workers.hasCapacity) {
        const chunk = await client.nextBatches(POLL_MS);
        if (chunk !== undefined) {
          // A running handler may have called `seek` after the client took the chunk.
          if (!client.isStale(chunk)) await this.#workers.add(chunk);
        } else if (this.#isRunning && this.partitions.all.every(({ isPaused }) => isPaused)) this.#group.idle();
      } else {
        await client.nextBatches(0, false);
        await this.#idle.wait(BUSY_POLL_MS);
      }
    }
  }

  /** Leaves the group until the stalled handler has returned. */
  async #handOver(client: Consumer): Promise<void> {
    this.#hasHandedOver = true;
    const owned = this.#mark(this.partitions.all);
    await waitAtMost(nodeTimers, LEAVE_MS, this.committer.auto());
    await Promise.all([this.#lose(owned), client.unsubscribe()]);
    this.#hasHandedOver = false;
    if (this.#isRunning) client.subscribe(this.#options.subscriptions.topics, this.#listener);
  }

  readonly #listener: RebalanceListener = {
    onAssigned: (added) => this.#assigned(this.#client as Consumer, added),
    onRevoked: (revoked) => this.#revoke(revoked),
    onLost: (lost) => this.#lose(lost),
  };

  #watchPatterns(cluster: ClusterClient): void {
    const { connection, subscriptions } = this.#options;
    const check = async () => {
      // If the cluster is unreachable, the next check tries again.
      const hasChanged = await subscriptions.match(cluster, true).catch(() => false);
      if (!this.#isRunning) return;
      if (hasChanged && this.#worker !== undefined) this.#worker.subscribe(subscriptions.topics);
      else if (hasChanged && !this.#hasHandedOver) this.#client?.subscribe(subscriptions.topics, this.#listener);
      this.#watchPatterns(cluster);
    };
    this.#matchTimer = nodeTimers.after(Math.max(100, Math.min(connection.metadataMaxAgeMs, MATCH_MS)), check, {
      unref: true,
    });
  }

  #assigned(client: Consumer, added: readonly TopicPartition[]): void {
    const { emitter, logger, subscriptions } = this.#options;
    if (!this.#isRunning) return;
    const topicsSubscribed = subscriptions.topics;
    const subscribed = new Set(client.subscription as readonly string[]);
    // A kafkajs leader assigns its own topics to every member.
    const foreign = added.filter(({ topic }) => !subscribed.has(topic));
    if (foreign.length > 0) {
      client.pause(foreign);
      const { groupId, memberId, groupGenerationId: generationId } = this.#group.member;
      const assignedTopics = Object.keys(assignmentOf(client.assignment));
      const topicsNotSubscribed = Object.keys(assignmentOf(foreign));
      const details = { groupId, generationId, memberId, assignedTopics, topicsSubscribed, topicsNotSubscribed };
      logger.warn('Consumer group received unsubscribed topics', details);
      emitter.emit('RECEIVED_UNSUBSCRIBED_TOPICS', () => details);
    }
    this.partitions.add(added.filter(({ topic }) => subscribed.has(topic)));
    const payload = this.#group.joined(assignmentOf(this.partitions.all));
    logger.info('Consumer has joined the group', payload);
    emitter.emit('GROUP_JOIN', () => payload);
    this.#joined.resolve();
    // Commits the seeks that were waiting for this assignment. The client accepts commits once this callback returns.
    nodeTimers.soon(() => void this.committer.auto().catch(this.#crash));
  }

  #mark(partitions: readonly TopicPartition[]): OwnedPartition[] {
    const list = partitions.flatMap((one) => this.partitions.find(one) ?? []);
    if (list.length > 0) this.#group.rebalancing();
    for (const owned of list) owned.isRevoking = true;
    return list;
  }

  async #revoke(revoked: readonly TopicPartition[]): Promise<void> {
    const list = this.#mark(revoked);
    if (list.length === 0) return;
    await Promise.all(list.map(({ work }) => work));
    await this.committer.auto().finally(() => {
      for (const owned of list) this.partitions.remove(owned);
    });
  }

  /** Waits for the handlers too, so that a partition which is assigned again does not get a second one. */
  async #lose(lost: readonly TopicPartition[]): Promise<void> {
    const list = this.#mark(lost);
    for (const owned of list) this.partitions.remove(owned);
    await Promise.all(list.map(({ work }) => work));
  }
}
