/**
 * The consumer: its partitions are assigned by hand or by a group, and read as records (`poll`, `for await`) or in
 * pieces (`nextPiece`, without an object per record). Records count as consumed with the next poll, so that a commit
 * never runs ahead of the application. Each step of a `for await` loop is a poll.
 */

import { KtsError } from '../../base/kts-error.ts';
import { ConfigError } from '../../config/config-error.ts';
import type { CommittedOffset } from '../admin/groups.ts';
import type { ClusterClient } from '../cluster/cluster-client.ts';
import { Coordinators } from '../cluster/coordinator.ts';
import { shownValue } from '../describe-value.ts';
import type { PartitionLag } from '../events/participants.ts';
import { ignoreRejection } from '../ignore-rejection.ts';
import {
  type OffsetAnswer,
  type OffsetQuery,
  OffsetSpec,
  partitionKey,
  requireOffsets,
  type TopicPartition,
} from '../offsets.ts';
import { checkList } from '../options/option.ts';
import { atMost } from '../wait-at-most.ts';
import { CLOSE_TIMEOUT_MS, drainTimeoutMs } from './close-timeouts.ts';
import { type CommitRight, Commits, notAMember } from './commits.ts';
import { Handed } from './delivered-records.ts';
import { type FetchedPartition, recordsIn } from './fetch/fetched-partition.ts';
import { Fetcher, NO_RECORD, type StartOffset } from './fetch/fetcher.ts';
import { GroupSubscription } from './group/group-subscription.ts';
import { LoopSteps, type LoopSurroundings } from './loop-steps.ts';
import { PollTimes } from './poll-times.ts';
import type { ConsumerRecord, OffsetToCommit, RebalanceListener } from './record.ts';
import { RecordLoop } from './record-loop.ts';
import { RecordReader } from './record-reader.ts';
import { type ConsumerSettings, consumerLabels, DEFAULT_CONSUMER_SETTINGS } from './settings.ts';
import { Signal } from './signal.ts';
import type { TopicPartitionState } from './topic-partition-state.ts';
import { ConsumerInTransaction } from './transactional-offsets.ts';

/** How often a waiting poll checks for due work. */
const LOOK_MS = 1_000;
/** Steps of a loop within this time share one check for due work. */
const STEP_MS = 10;
/** How long `close` waits for commits that the application has begun. */
const COMMITS_MS = 2_000;
const LEAVE_REASON = 'the consumer is being closed';

/** `wakeup` was called while a poll was under way, or before it. */
export class WakeupError extends KtsError {
  constructor() {
    super('the consumer was woken up');
  }
}

function checkOffset(offset: number): void {
  if (!Number.isSafeInteger(offset) || offset < NO_RECORD) throw new RangeError(`${offset} is no offset`);
}

export class Consumer<K = Buffer, V = Buffer> implements AsyncDisposable {
  readonly cluster: ClusterClient;
  readonly settings: ConsumerSettings;
  readonly #fetcher: Fetcher;
  readonly #commits: Commits;
  readonly #coordinators: Coordinators;
  readonly #signal: Signal;
  readonly #reader: RecordReader<K, V>;
  readonly #handed: Handed;
  readonly #pollTimes: PollTimes;
  #subscription: GroupSubscription | undefined;
  #failure: Error | undefined;
  /** Whether the program has ever said what to read. */
  #isAimed = false;
  #isPolling = false;
  #isWoken = false;
  /** The time of the last check for due work; -Infinity when something has happened since. */
  #lookedAtMs = Number.NEGATIVE_INFINITY;
  /** The last time at which the event loop could process sockets and timers. */
  #breathedAtMs = 0;
  #closing: Promise<void> | undefined;
  #closed = false;

  constructor(cluster: ClusterClient, settings: Partial<ConsumerSettings> = {}, onClose: () => void = () => undefined) {
    this.cluster = cluster;
    this.settings = { ...DEFAULT_CONSUMER_SETTINGS, ...settings };
    this.#pollTimes = new PollTimes(cluster.runtime.clock);
    const { takeIdleRatio } = this.#pollTimes;
    const labels = consumerLabels(this.settings);
    const participant = { kind: 'consumer', labels, lags: () => this.#lags(), takeIdleRatio } as const;
    this.#onClose = cluster.telemetry.opened(participant, onClose);
    this.#handed = new Handed(this.settings.groupId !== undefined && !this.settings.autoCommit);
    this.#coordinators = new Coordinators(cluster);
    this.#signal = new Signal(cluster.runtime.timers);
    const onFailure = (error: Error) => {
      this.#failure ??= error;
      this.#wake();
    };
    const hasOffsets = this.settings.groupId !== undefined && !this.settings.isAlone;
    this.#fetcher = new Fetcher({
      cluster,
      settings: this.settings,
      fetchCommitted: hasOffsets ? (list) => this.#commits.places(list) : undefined,
      wake: this.#wake,
    });
    this.#reader = new RecordReader(this.#fetcher, this.settings);
    this.#commits = new Commits({
      cluster,
      coordinators: this.#coordinators,
      settings: this.settings,
      states: () => this.#fetcher.states,
      right: () => this.#commitRight(),
      onLost: (isMemberGone) => this.#subscription?.lost(isMemberGone),
      onFailure,
    });
    this.#onFailure = onFailure;
    new ConsumerInTransaction({
      settings: this.settings,
      fetcher: this.#fetcher,
      handed: this.#handed,
      identity: () => this.#subscription?.identityInTransaction,
    }).belongTo(this);
  }

  readonly #onFailure: (error: Error) => void;
  readonly #onClose: () => void;

  /** Wakes waiting polls, and makes the next step of a loop check for due work. */
  readonly #wake = (): void => {
    this.#lookedAtMs = Number.NEGATIVE_INFINITY;
    this.#signal.set();
  };

  #now(): number {
    return this.cluster.runtime.clock.monotonicMs();
  }

  #commitRight(): CommitRight {
    const subscription = this.#subscription;
    if (subscription === undefined) return {};
    const { identity, isRebalancing, isCooperative } = subscription;
    // An eager member gives up all partitions before a rebalance, so that it has nothing to commit until that is over.
    if (identity === undefined || (isRebalancing && !isCooperative)) return { denied: notAMember(isRebalancing) };
    return { member: identity, isRebalancing };
  }

  // ---- what is read ----

  get assignment(): readonly TopicPartition[] {
    return [...this.#fetcher.states.values()].map(({ topic, partition }) => ({ topic, partition }));
  }

  get subscription(): readonly string[] | RegExp | undefined {
    return this.#subscription?.topics;
  }

  /**
   * Assigns partitions by hand, in place of the former ones. Without an offset reading begins at the group's committed
   * offset, if there is one, else by the reset policy.
   */
  assign(partitions: readonly StartOffset[]): void {
    this.#checkOpen();
    this.#isAimed = true;
    checkList('assign', partitions);
    for (const { offset = 0 } of partitions) checkOffset(offset);
    if (this.#subscription !== undefined) throw new KtsError('a consumer either subscribes or assigns');
    for (const { topic, partition, offset } of partitions) {
      const state = this.#fetcher.states.get(partitionKey(topic, partition));
      if (state !== undefined && offset !== undefined) this.#handed.forget(state);
    }
    void this.#commits.last();
    this.#fetcher.assign(partitions, true);
  }

  /**
   * Joins the group with these topics, or with those whose names match. Partitions are assigned during the following
   * polls.
   */
  subscribe(topics: readonly string[] | RegExp, listener: RebalanceListener = {}): void {
    this.#checkOpen();
    this.#isAimed = true;
    checkTopics(topics);
    if (this.#subscription !== undefined) {
      this.#subscription.change(topics, listener);
      return;
    }
    if (this.#fetcher.states.size > 0) throw new KtsError('a consumer either subscribes or assigns');
    const options = {
      cluster: this.cluster,
      coordinators: this.#coordinators,
      settings: this.settings,
      fetcher: this.#fetcher,
      commits: this.#commits,
      onFailure: this.#onFailure,
      wake: this.#wake,
      isPolled: () => this.#isPolling,
    };
    this.#subscription = new GroupSubscription(options, topics, listener);
  }

  /** Leaves the group, or drops the assigned partitions. */
  async unsubscribe(): Promise<void> {
    const subscription = this.#subscription;
    const left = subscription?.leave({ reason: 'the consumer unsubscribed from all topics' }) ?? this.#commits.last();
    if (subscription !== undefined) await left;
    // Another call may have ended before, and the program may have subscribed anew since.
    if (this.#subscription !== subscription) return;
    this.#subscription = undefined;
    this.#fetcher.assign([]);
    await left;
  }

  /** Starts a rebalance of the group with the next poll. */
  enforceRebalance(): void {
    this.#subscription?.rejoin();
  }

  // ---- positions ----

  /**
   * Continues at `offset` in the partition. -1, which is the result for a time behind the last record, means the end.
   */
  seek(topic: string, partition: number, offset: number): void {
    checkOffset(offset);
    if (offset === NO_RECORD) {
      this.#resetTo([{ topic, partition }], 'latest');
      return;
    }
    const state = this.#fetcher.state({ topic, partition });
    this.#handed.forget(state);
    this.#fetcher.seek(state, { offset, leaderEpoch: -1 });
  }

  seekToBeginning(partitions: readonly TopicPartition[] = this.assignment): void {
    this.#resetTo(partitions, 'earliest');
  }

  seekToEnd(partitions: readonly TopicPartition[] = this.assignment): void {
    this.#resetTo(partitions, 'latest');
  }

  #resetTo(partitions: readonly TopicPartition[], reset: 'earliest' | 'latest'): void {
    const states = partitions.map((one) => this.#fetcher.state(one));
    for (const state of states) this.#handed.forget(state);
    this.#fetcher.reset(states, reset);
  }

  /** The offset of the next record that will be returned. Waits until it is known. */
  async position(topic: string, partition: number): Promise<number> {
    const deadline = this.cluster.deadline();
    for (;;) {
      const { position } = this.#fetcher.state({ topic, partition });
      if (position !== undefined) return position.offset;
      this.#throwFailure();
      if (deadline.passed) throw new KtsError(`the position of ${topic}-${partition} could not be found in time`);
      await this.#signal.wait(Math.min(deadline.leftMs, LOOK_MS));
    }
  }

  /** The number of unread records according to the last answer; undefined before the first one. */
  currentLag(topic: string, partition: number): number | undefined {
    const { position, highWatermark, lastStableOffset } = this.#fetcher.state({ topic, partition });
    const end = this.settings.readCommitted ? lastStableOffset : highWatermark;
    return position === undefined || end < 0 ? undefined : Math.max(0, end - position.offset);
  }

  #lags(): PartitionLag[] {
    return this.assignment.map((one) => ({ ...one, lag: this.currentLag(one.topic, one.partition) }));
  }

  /** Returns no records of these partitions until `resume`. */
  pause(partitions: readonly TopicPartition[]): void {
    this.#fetcher.setPaused(this.#assigned('pause', partitions), true);
  }

  resume(partitions: readonly TopicPartition[]): void {
    this.#fetcher.setPaused(this.#assigned('resume', partitions), false);
  }

  /** Leaves out what a rebalance may have taken meanwhile. */
  #assigned(call: string, given: Iterable<TopicPartition>): TopicPartitionState[] {
    const partitions = checkedPartitions(call, given);
    return partitions.flatMap((one) => this.#fetcher.states.get(partitionKey(one.topic, one.partition)) ?? []);
  }

  get paused(): readonly TopicPartition[] {
    return [...this.#fetcher.states.values()].filter(({ paused }) => paused);
  }

  beginningOffsets(partitions: readonly TopicPartition[]): Promise<Map<string, OffsetAnswer>> {
    return this.offsetsForTimes(partitions.map((one) => ({ ...one, timestamp: OffsetSpec.earliest })));
  }

  endOffsets(partitions: readonly TopicPartition[]): Promise<Map<string, OffsetAnswer>> {
    return this.offsetsForTimes(partitions.map((one) => ({ ...one, timestamp: OffsetSpec.latest })));
  }

  /**
   * Returns by `topic-partition` the first record that is not older than the given time. Rejects when a partition does
   * not exist.
   */
  offsetsForTimes(queries: readonly OffsetQuery[]): Promise<Map<string, OffsetAnswer>> {
    return requireOffsets(this.cluster, queries, { readCommitted: this.settings.readCommitted });
  }

  // ---- reading ----

  /**
   * The next piece of a partition; undefined when none came within the time. Call `markConsumed` when its records are
   * processed.
   */
  nextPiece(timeoutMs: number): Promise<FetchedPartition | undefined> {
    return this.#polling(timeoutMs, () => {
      const taken = this.#fetcher.take();
      if (taken === undefined) return undefined;
      const { state, fetched } = taken;
      state.position = { offset: fetched.nextOffset, leaderEpoch: fetched.leaderEpoch };
      this.cluster.reporter.counts.recordsRead += recordsIn(fetched);
      return fetched;
    });
  }

  /** Returns the piece's memory for reuse, when its bytes are no longer needed. Calling it is optional. */
  recycle(piece: FetchedPartition): void {
    this.#fetcher.recycle(piece);
  }

  /** Marks all records of the piece before `offset` as consumed. */
  markConsumed(
    piece: Pick<FetchedPartition, 'topic' | 'partition' | 'nextOffset' | 'leaderEpoch'>,
    offset: number,
  ): void {
    const state = this.#fetcher.states.get(partitionKey(piece.topic, piece.partition));
    state?.consumeTo({ offset, leaderEpoch: offset === piece.nextOffset ? piece.leaderEpoch : -1 });
  }

  /**
   * Returns the records that are available, or that arrive within the time. They count as consumed with the next poll,
   * or as far as `done` was called. Records that are not consumed when the consumer is closed are delivered to the
   * group again.
   */
  async poll(timeoutMs: number): Promise<ConsumerRecord<K, V>[]> {
    this.#handed.consume(this.#now());
    const records = (await this.#polling(timeoutMs, () => this.#collect())) ?? [];
    return this.#consumedBy(records);
  }

  #consumedBy(records: ConsumerRecord<K, V>[]): ConsumerRecord<K, V>[] {
    let seen = records as readonly ConsumerRecord<unknown, unknown>[];
    for (const { onConsume } of this.settings.interceptors) {
      try {
        const changed = seen.length > 0 ? onConsume?.(seen) : undefined;
        if (Array.isArray(changed)) seen = changed;
        else ignoreRejection(changed);
      } catch {
        // As in Java's consumer, an interceptor cannot prevent records from being read.
      }
    }
    return seen as ConsumerRecord<K, V>[];
  }

  /** The common part of all ways of reading: rebalances, due commits, and waiting. */
  async #polling<T>(timeoutMs: number, take: () => T | undefined): Promise<T | undefined> {
    if (this.#closing !== undefined && !this.#fetcher.isClosed) {
      // Throwing now could end the process before the final commit is sent. The caller of `close` gets its error.
      await this.#closing.catch(() => undefined);
      return undefined;
    }
    this.#checkOpen();
    if (this.#isPolling) throw new KtsError('another poll of this consumer is still running');
    this.#isPolling = true;
    this.#pollTimes.begin();
    try {
      const deadline = this.cluster.deadline(timeoutMs);
      await this.#breathe();
      while (!this.#closed) {
        this.#lookedAtMs = this.#now();
        this.#throwFailure();
        this.#throwWakeup();
        await this.#subscription?.poll();
        this.#throwFailure();
        this.#commits.auto();
        const taken = this.#closed ? undefined : take();
        if (taken !== undefined || deadline.passed) return taken;
        await this.#signal.wait(Math.min(deadline.leftMs, LOOK_MS));
      }
      return undefined;
    } finally {
      this.#isPolling = false;
      this.#pollTimes.end();
      this.#subscription?.polled();
    }
  }

  /**
   * Lets the event loop run at intervals. While records are available an application that never waits would otherwise
   * block heartbeats, commits and answers.
   */
  async #breathe(): Promise<void> {
    if (this.#now() - this.#breathedAtMs < STEP_MS) return;
    await new Promise<void>((resolve) => this.cluster.runtime.timers.soon(resolve));
    this.#breathedAtMs = this.#now();
  }

  #checkOpen(): void {
    if (this.#closed || this.cluster.isClosed) throw new KtsError('the consumer is closed');
  }

  #throwFailure(): void {
    const failure = this.#failure;
    this.#failure = undefined;
    if (failure !== undefined) throw failure;
    this.#fetcher.throwFailure();
  }

  #throwWakeup(): void {
    if (!this.#isWoken) return;
    this.#isWoken = false;
    throw new WakeupError();
  }

  /** Up to max.poll.records records, from as many pieces as needed; undefined when there are none. */
  #collect(): ConsumerRecord<K, V>[] | undefined {
    const records: ConsumerRecord<K, V>[] = [];
    try {
      while (records.length < this.settings.maxPollRecords) {
        const record = this.#reader.next();
        if (record === undefined) break;
        records.push(record);
        this.#handed.addPolled(this.#reader.state as TopicPartitionState, record.offset);
      }
    } catch (error) {
      // The records before the broken one are returned first. The next poll meets the error again.
      if (records.length === 0) throw error;
    }
    this.cluster.reporter.counts.recordsRead += records.length;
    return records.length === 0 ? undefined : records;
  }

  // ---- the loop of records ----

  /**
   * Iterates over the records until the consumer is closed. Each record counts as consumed when the next one is
   * requested. After the loop was left, the current record and those behind it are delivered again. Each step is a
   * poll: it commits what is due, takes part in rebalances, and observes `seek`, `pause` and `close`.
   */
  [Symbol.asyncIterator](): AsyncGenerator<ConsumerRecord<K, V>, void, undefined> {
    return new RecordLoop(new LoopSteps(this.#surroundings()));
  }

  #surroundings(): LoopSurroundings<K, V> {
    return {
      clock: this.cluster.runtime.clock,
      handed: this.#handed,
      reader: this.#reader,
      isQuick: (nowMs) => !this.#isPolling && nowMs - this.#lookedAtMs < STEP_MS,
      poll: (take) => this.#polling(LOOK_MS, take),
      checkAim: () => {
        if (!this.#isAimed) throw new KtsError('a consumer needs subscribe() or assign() before it reads');
      },
      isClosed: () => this.#closed,
      handOut: (record) => {
        this.cluster.reporter.counts.recordsRead++;
        return this.settings.interceptors.length === 0 ? record : this.#consumedBy([record])[0];
      },
      putBack: (state, offset) => {
        if (this.#fetcher.states.get(partitionKey(state.topic, state.partition)) !== state) return;
        state.position = { offset, leaderEpoch: -1 };
        this.#fetcher.rewind(state);
      },
    };
  }

  /** Marks the record, and those before it in its partition, as consumed: the next commit includes them. */
  done({
    topic,
    partition,
    offset,
    leaderEpoch,
  }: Pick<ConsumerRecord, 'topic' | 'partition' | 'offset' | 'leaderEpoch'>): void {
    const state = this.#fetcher.states.get(partitionKey(topic, partition));
    if (state === undefined) return;
    const { position } = state;
    state.consumeTo(position?.offset === offset + 1 ? position : { offset: offset + 1, leaderEpoch });
    this.#handed.done(state, offset + 1);
  }

  /** Ends the running poll, or else the next one, with a WakeupError. May be called at any time. */
  wakeup(): void {
    this.#isWoken = true;
    this.#wake();
  }

  // ---- commits ----

  /** Commits the consumed records, or the given offsets. Repeats until the coordinator accepts or refuses. */
  commit(offsets?: readonly OffsetToCommit[]): Promise<void> {
    return this.#commits.commit(offsets, undefined);
  }

  /**
   * Commits with one attempt, in the order of the calls. The callback gets the error; an exception of the callback is
   * logged.
   */
  commitAsync(offsets?: readonly OffsetToCommit[], callback: (error: Error | null) => void = () => undefined): void {
    this.#commits
      .commit(offsets, undefined, true)
      .then(
        () => callback(null),
        (error: Error) => callback(error),
      )
      .catch((thrown: unknown) => this.cluster.reporter.callbackFailed('commitAsync', thrown));
  }

  /** The group's committed offsets, by `topic-partition`. */
  committed(partitions: readonly TopicPartition[]): Promise<Map<string, CommittedOffset>> {
    return this.#commits.committed(partitions);
  }

  // ---- ends ----

  /** Whether `close` or `abort` was called. Use it as the condition of a poll loop. */
  get isClosed(): boolean {
    return this.#closed;
  }

  /** Closes at once: nothing is committed, and the group notices when the session ends. */
  abort(): void {
    this.#closed = true;
    this.#fetcher.close();
    this.#subscription?.stop();
    this.#wake();
    this.#onClose();
  }

  /**
   * Commits the consumed records (unless the caller does), leaves the group, and closes. A static member leaves the
   * group only when `leaveGroup` is set. A running loop may finish its current record first: for about as long as
   * records took so far, or for `timeoutMs`.
   */
  close(options: { readonly timeoutMs?: number; readonly leaveGroup?: boolean } = {}): Promise<void> {
    this.#closing ??= this.#close(options);
    return this.#closing;
  }

  async #close(options: { readonly timeoutMs?: number; readonly leaveGroup?: boolean }): Promise<void> {
    const { timeoutMs = CLOSE_TIMEOUT_MS, leaveGroup = false } = options;
    if (this.#closed) return;
    this.#closed = true;
    this.#failure = undefined;
    this.#wake();
    const late = Promise.withResolvers<void>();
    const timer = this.cluster.runtime.timers.after(timeoutMs, late.resolve);
    const drainMs = drainTimeoutMs(options.timeoutMs, this.#handed.longestMs);
    const left = this.#handed.isInHand
      ? atMost(this.cluster.runtime.timers, drainMs, this.#handed.whenEmpty()).then(() => this.#leave(leaveGroup))
      : this.#leave(leaveGroup);
    const goodbye = late.promise.then(() => this.#subscription?.sayGoodbye(LEAVE_REASON, leaveGroup));
    await Promise.race([left, goodbye]).finally(() => timer.cancel());
    this.#fetcher.close();
    this.#subscription?.stop();
    this.#onClose();
    if (this.#failure !== undefined) throw this.#failure;
  }

  async #leave(evenStatic: boolean): Promise<void> {
    // After the consumer has left its group, the coordinator would refuse them.
    await atMost(this.cluster.runtime.timers, COMMITS_MS, this.#commits.settled);
    if (this.#subscription === undefined) await this.#commits.last(this.cluster.deadline(CLOSE_TIMEOUT_MS));
    else await this.#subscription.leave({ evenStatic, reason: LEAVE_REASON });
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }
}

/** kafkajs takes patterns among the names, and they are no names of topics. */
function checkTopics(topics: readonly string[] | RegExp): void {
  if (topics instanceof RegExp) return;
  checkList('subscribe', topics);
  const other = topics.find((topic) => typeof topic !== 'string');
  if (other === undefined) return;
  const shown = (other as unknown) instanceof RegExp ? String(other) : shownValue(other);
  throw new ConfigError(
    `subscribe takes names of topics, or one pattern for all of them, like /^(a|b-.*)$/; not ${shown}`,
  );
}

/** kafkajs takes a topic alone for all of its partitions. */
function checkedPartitions(call: string, given: Iterable<TopicPartition>): TopicPartition[] {
  const partitions = [...given];
  if (partitions.every((one) => Number.isInteger(one?.partition))) return partitions;
  throw new TypeError(`${call} takes { topic, partition } for each partition; consumer.assignment has them`);
}
