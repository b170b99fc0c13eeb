/**
 * Passes batches to the handlers as kafkajs does. The client is polled even while all handlers are busy, so that a
 * rebalance is noticed. A partition is given up only after its handler has returned and its offsets are committed.
 */

import type { ClusterClient } from '../../../client/cluster/cluster-client.ts';
import { Consumer } from '../../../client/consumer/consumer.ts';
import { NewPartitions } from '../../../client/consumer/new-partitions.ts';
import type { OffsetToCommit } from '../../../client/consumer/record.ts';
import { Signal } from '../../../client/consumer/signal.ts';
import type { TopicPartition } from '../../../client/offsets.ts';
import { isRetriable } from '../../../client/unreachable-error.ts';
import { waitAtMost } from '../../../client/wait-at-most.ts';
import { consumerProblems, type Health, healthOf } from '../../../client/worker/health.ts';
import { nodeTimers } from '../../../runtime/node/node-timers.ts';
import { captureContext } from '../../../runtime/process/async-context.ts';
import { BatchScheduler } from './batch-scheduler.ts';
import { Committer } from './committer.ts';
import type { RunContext, RunMode } from './run-mode.ts';
import { StallWatch, whileCommitting } from './stall-watch.ts';

const POLL_MS = 1_000;
/** How often the client is polled while all handlers are busy. */
const BUSY_POLL_MS = 100;
/** How long stopping waits for the last commit, and then for leaving the group. */
const LEAVE_MS = 5_000;

export class BatchRun implements RunMode {
  readonly #context: RunContext;
  readonly #committer: Committer;
  readonly #scheduler: BatchScheduler;
  readonly #stalls: StallWatch;
  readonly #idle = new Signal(nodeTimers);
  #client: Consumer | undefined;
  #hasHandedOver = false;

  constructor(context: RunContext) {
    const { connection, settings } = context;
    const { maxPollIntervalMs = Math.max(settings.sessionTimeoutMs ?? 0, settings.rebalanceTimeoutMs) } = context;
    this.#context = context;
    this.#stalls = new StallWatch(maxPollIntervalMs, context.logger);
    this.#committer = new Committer(context.partitions, context.config, context.onCommitted);
    this.#scheduler = new BatchScheduler({
      ...context,
      committer: this.#committer,
      stalls: this.#stalls,
      retry: connection.retry,
      tracing: () => connection.tracing?.consumer(settings.groupId),
      convert: (error) => connection.convert(error),
      inRunContext: captureContext(),
      onIdle: this.#idle.set,
    });
  }

  get isLive(): boolean {
    return this.#stalls.check() === undefined;
  }

  health(): Health | undefined {
    if (this.#client === undefined) return undefined;
    const problems = this.#context.isRunning() ? consumerProblems(this.#client) : ['the consumer is stopping'];
    return healthOf([this.#stalls.check()], problems);
  }

  async consume(cluster: ClusterClient): Promise<void> {
    const { settings, partitions, group, isRunning } = this.#context;
    const client = new Consumer(cluster, settings);
    this.#client = client;
    partitions.client = client;
    this.#committer.client = client;
    await this.#findNewPartitions(client);
    if (isRunning()) this.resubscribe();
    // Polling continues while `stop` waits for the handlers, because their commits may need a rebalance to complete.
    while (!client.isClosed) {
      if (this.#committer.hasNewStarts) this.#commitSeeks();
      if (isRunning() && this.#mustHandOver) await this.#handOver(client);
      else if (isRunning() && this.#scheduler.hasCapacity) {
        const chunk = await client.nextBatches(POLL_MS);
        if (chunk !== undefined) {
          // A running handler may have called `seek` after the client took the chunk.
          if (!client.isStale(chunk)) await this.#scheduler.add(chunk);
        } else if (isRunning() && partitions.all.every(({ isPaused }) => isPaused)) group.idle();
      } else {
        await client.nextBatches(0, false);
        await this.#idle.wait(BUSY_POLL_MS);
      }
    }
  }

  /**
   * Makes the client read partitions that appear later from their beginning. Unlike a worker, the run puts no note in its
   * commits: their metadata belongs to the program, and is null by default. Timestamps therefore decide after a restart.
   */
  async #findNewPartitions(client: Consumer): Promise<void> {
    const { subscriptions, isRunning } = this.#context;
    const topics = subscriptions.topics.filter((topic) => subscriptions.offsetResetOf(topic) === 'latest');
    const newPartitions = new NewPartitions(client);
    while (topics.length > 0 && isRunning()) {
      try {
        await newPartitions.prepare(topics);
        client.resetHooks = { isNew: newPartitions.has };
        return;
      } catch (error) {
        if (!isRetriable(error)) throw error;
        await this.#idle.wait(BUSY_POLL_MS);
      }
    }
  }

  resubscribe(): void {
    const client = this.#client;
    if (client === undefined || this.#hasHandedOver) return;
    client.subscribe(this.#context.subscriptions.topics, {
      onAssigned: (added) => {
        this.#context.onAssigned(client, added);
        this.#committer.awaitStarts(added);
        // Commits the seeks that were waiting for this assignment. The client accepts commits once this callback returns.
        nodeTimers.soon(this.#commitSeeks);
      },
      onRevoked: (revoked) => this.#revoke(revoked),
      onLost: (lost) => this.#lose(lost),
    });
  }

  resumed(): void {
    this.#scheduler.schedule();
  }

  /** Waits for the caller's other seeks, so that one request commits them all. */
  repositioned(): void {
    void Promise.resolve().then(this.#commitSeeks);
  }

  commit(offsets: readonly OffsetToCommit[]): Promise<void> {
    const owned = offsets.flatMap((offset) => this.#context.partitions.find(offset) ?? []);
    return whileCommitting(owned, this.#committer.commit(offsets));
  }

  /** The wait for the handlers is limited, because one of them may hang or may itself be awaiting this call. */
  async stop(): Promise<void> {
    const { partitions, settings, logger } = this.#context;
    await waitAtMost(nodeTimers, settings.rebalanceTimeoutMs, Promise.all(partitions.all.map(({ work }) => work)));
    const report = (error: Error) => logger.warn(`The consumer did not stop cleanly: ${error.message}`);
    await waitAtMost(nodeTimers, LEAVE_MS, this.#committer.auto().catch(report));
    for (const owned of partitions.all) partitions.remove(owned);
    await this.#client?.close({ timeoutMs: LEAVE_MS }).catch(report);
    this.#idle.set();
  }

  readonly #commitSeeks = (): void => void this.#committer.auto().catch(this.#context.onCrash);

  get #mustHandOver(): boolean {
    return this.#context.maxPollIntervalMs !== undefined && !this.isLive;
  }

  /** Leaves the group until the stalled handler has returned. */
  async #handOver(client: Consumer): Promise<void> {
    const { partitions, startRevoking, isRunning } = this.#context;
    this.#hasHandedOver = true;
    const owned = startRevoking(partitions.all);
    await waitAtMost(nodeTimers, LEAVE_MS, this.#committer.auto());
    for (const partition of owned) partitions.remove(partition);
    await Promise.all([client.unsubscribe(), ...[...this.#stalls.running].map(({ work }) => work)]);
    this.#hasHandedOver = false;
    if (isRunning()) this.resubscribe();
  }

  async #revoke(revoked: readonly TopicPartition[]): Promise<void> {
    const { partitions, startRevoking } = this.#context;
    const list = startRevoking(revoked);
    if (list.length === 0) return;
    const mustWait = (): boolean => list.some(({ work }) => work !== undefined) && !this.#mustHandOver;
    while (mustWait() && !this.#client?.isClosed) await this.#idle.wait(BUSY_POLL_MS);
    await this.#committer.auto().finally(() => {
      for (const owned of list) partitions.remove(owned);
    });
  }

  /** Waits for the handlers too, so that a partition which is assigned again does not get a second one. */
  async #lose(lost: readonly TopicPartition[]): Promise<void> {
    const { partitions, startRevoking } = this.#context;
    const list = startRevoking(lost);
    for (const owned of list) partitions.remove(owned);
    await Promise.all(list.map(({ work }) => work));
  }
}
