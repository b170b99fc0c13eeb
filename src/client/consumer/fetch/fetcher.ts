/**
 * Fetches from the leaders of the assigned partitions, with one request in flight per broker. The next request is sent
 * before the records are decoded, using the offsets in the batch headers. Unread data is bounded, so a slow reader
 * pauses fetching. Positions move only when records are returned, on `seek`, or after log truncation.
 */

import { asError } from '../../../base/as-error.ts';
import { microtask } from '../../../base/microtask.ts';
import { ZERO_UUID } from '../../../base/uuid.ts';
import { BATCH_INCOMPLETE, wholeBatchSize } from '../../../protocol/batch/batch.ts';
import { upgradeFetchedRecords } from '../../../protocol/batch/fetched-formats.ts';
import { ErrorCode, errorRow } from '../../../protocol/error-codes.ts';
import { KafkaError } from '../../../protocol/kafka-error.ts';
import type { FetchResponse } from '../../../protocol/messages/fetch.ts';
import type { TimerHandle } from '../../../runtime/runtime.ts';
import type { ClusterClient } from '../../cluster/cluster-client.ts';
import { toKafkaError } from '../../error-text.ts';
import { partitionKey, type TopicPartition } from '../../offsets.ts';
import { isRetriable } from '../../unreachable-error.ts';
import { isUnreadable } from '../../unreadable.ts';
import type { ConsumerSettings, OffsetReset } from '../settings.ts';
import { type OffsetAndEpoch, TopicPartitionState } from '../topic-partition-state.ts';
import { type Chunk, FetchBuffer } from './fetch-buffer.ts';
import type { FetchTarget } from './fetch-sessions.ts';
import { FetchSessions, isSessionGone } from './fetch-sessions.ts';
import { endOf, type FetchedPartition } from './fetched-partition.ts';
import { type FetchCommitted, PositionFinder } from './position-finder.ts';
import { checkPositions, truncated } from './truncation.ts';

/** The offset that ListOffsets returns for a time after the last record. */
export const NO_RECORD = -1;

/** The number of failed reads of one offset after which the failure is reported. */
const UNREADABLE_AFTER = 3;

export interface StartOffset extends TopicPartition {
  /**
   * Defaults to the group's committed offset, or without one follows `offsetReset`. The offset -1, which
   * `offsetsForTimes` returns for a time after the last record, means the end.
   */
  readonly offset?: number | undefined;
  /** The leader epoch of the record before `offset`. It detects log truncation and brokers with stale metadata. */
  readonly leaderEpoch?: number;
}

export interface FetcherOptions {
  readonly cluster: ClusterClient;
  readonly settings: ConsumerSettings;
  readonly fetchCommitted: FetchCommitted | undefined;
  /** Called when something has happened that a waiting poll has to check. */
  readonly wake: () => void;
}

type PartitionData = FetchResponse['responses'][number]['partitions'][number];

export class Fetcher {
  readonly #options: FetcherOptions;
  readonly #cluster: ClusterClient;
  readonly #finder: PositionFinder;
  readonly #sessions: FetchSessions;
  /** Brokers with a request in flight. */
  readonly #busy = new Set<number>();
  /**
   * The cluster id and topic id of topics that were recreated. A lagging broker may still report the old topic. The
   * cluster id is included because a client that returns from another cluster sees its original topics again.
   */
  readonly #replaced = new Set<string>();
  /** When each position was first found to have a later epoch than its partition's leader. */
  readonly #waitingSinceMs = new WeakMap<OffsetAndEpoch, number>();
  #states = new Map<string, TopicPartitionState>();
  readonly #unread = new FetchBuffer();
  /** A fetch was postponed because too much data is unread. */
  #isHeld = false;
  #isFinding = false;
  #willPump = false;
  #retry: { readonly timer: TimerHandle; readonly atMs: number } | undefined;
  #failure: Error | undefined;
  #closed = false;

  constructor(options: FetcherOptions) {
    this.#options = options;
    this.#cluster = options.cluster;
    this.#finder = new PositionFinder(options);
    this.#sessions = new FetchSessions({ ...options, allocate: this.#unread.allocate });
  }

  get states(): ReadonlyMap<string, TopicPartitionState> {
    return this.#states;
  }

  state({ topic, partition }: TopicPartition): TopicPartitionState {
    const state = this.#states.get(partitionKey(topic, partition));
    if (state !== undefined) return state;
    throw new RangeError(`${topic}-${partition} is not assigned; with subscribe(), wait for onAssigned`);
  }

  /** Replaces the assignment. With `keep`, partitions that remain assigned keep their position. */
  assign(partitions: readonly StartOffset[], keep = false): void {
    const before = this.#states;
    const moved = new Set<TopicPartitionState>();
    this.#states = new Map();
    for (const { topic, partition, offset, leaderEpoch = -1 } of partitions) {
      const key = partitionKey(topic, partition);
      const known = keep ? before.get(key) : undefined;
      const state = known ?? new TopicPartitionState({ topic, partition });
      if (offset === NO_RECORD) state.forget('latest');
      else if (offset !== undefined) state.moveTo({ offset, leaderEpoch });
      else if (known === undefined) state.isCommittedKnown = this.#options.fetchCommitted === undefined;
      if (offset !== undefined) moved.add(state);
      this.#states.set(key, state);
    }
    for (const [key, state] of before) if (this.#states.get(key) !== state) state.restarts++;
    const isAssigned = (state: TopicPartitionState) =>
      this.#states.get(partitionKey(state.topic, state.partition)) === state;
    this.#unread.keepOnly(({ state }) => isAssigned(state) && !moved.has(state));
    this.#pump();
    this.#options.wake();
  }

  /** Discards prefetched records, and fetches again from the position. */
  rewind(state: TopicPartitionState): void {
    this.#drop([state]);
    this.#pump();
  }

  #drop(states: readonly TopicPartitionState[]): void {
    for (const state of states) {
      state.restarts++;
      state.fetchOffset = state.position?.offset;
    }
    const dropped = new Set(states);
    this.#unread.keepOnly((chunk) => !dropped.has(chunk.state));
  }

  seek(state: TopicPartitionState, place: OffsetAndEpoch): void {
    state.moveTo(place);
    state.validEpoch = -1;
    this.#drop([state]);
    this.#pumpOnce();
    this.#options.wake();
  }

  /**
   * Defers scheduling to a microtask, so that a program that seeks in each of its partitions triggers only one pass.
   */
  #pumpOnce(): void {
    if (this.#willPump) return;
    this.#willPump = true;
    microtask(() => {
      this.#willPump = false;
      this.#pump();
    });
  }

  /** Looks up the positions again, with the given reset policy or the configured one. */
  reset(states: readonly TopicPartitionState[], reset: OffsetReset | undefined): void {
    for (const state of states) state.forget(reset);
    this.#drop(states);
    this.#pump();
    this.#options.wake();
  }

  /**
   * Fetched data is kept while paused, so that a program can pause and resume per record without waiting for another
   * fetch.
   */
  setPaused(states: readonly TopicPartitionState[], paused: boolean): void {
    for (const state of states) state.paused = paused;
    if (paused) this.#unread.pause();
    else this.#unread.resume(states);
    this.#pump();
    if (!paused) this.#options.wake();
  }

  /** Takes back a partly read chunk of a paused partition. The records before the position have been read. */
  giveBack(state: TopicPartitionState, fetched: FetchedPartition): void {
    const offset = state.position?.offset ?? fetched.offset;
    if (offset < fetched.nextOffset) this.#unread.putAside(state, { ...fetched, offset });
  }

  /** Returns the next chunk that starts at its partition's position. */
  take(): Chunk | undefined {
    for (;;) {
      const chunk = this.#unread.take();
      if (chunk === undefined) return undefined;
      if (this.#isHeld) this.#pump();
      if (chunk.state.position?.offset === chunk.fetched.offset) return chunk;
      this.rewind(chunk.state);
    }
  }

  /** Releases a chunk, so that its buffer can hold a later response. */
  recycle(fetched: FetchedPartition): void {
    this.#unread.recycle(fetched);
  }

  /** Throws a pending background error, once. */
  throwFailure(): void {
    const failure = this.#failure;
    this.#failure = undefined;
    if (failure !== undefined) throw failure;
  }

  get isClosed(): boolean {
    return this.#closed;
  }

  close(): void {
    this.#closed = true;
    this.#retry?.timer.cancel();
    this.#sessions.close(this.#busy);
    this.#options.wake();
  }

  #fail(error: unknown): void {
    this.#failure ??= asError(error);
    this.#options.wake();
  }

  // ---- scheduling ----

  #pump(): void {
    if (this.#closed || this.#cluster.isClosed) return;
    this.#isHeld = this.#unread.isFull(this.#options.settings.fetchMaxBytes);
    const now = this.#cluster.runtime.clock.monotonicMs();
    const byNode = new Map<number, TopicPartitionState[]>();
    const unpositioned: TopicPartitionState[] = [];
    const leaderless: TopicPartitionState[] = [];
    const unchecked = new Map<number, TopicPartitionState[]>();
    for (const known of this.#states.values()) {
      if (known.retryAtMs > now) continue;
      const state = this.#isReplaced(known) ? this.#restartRecreated(known) : known;
      if (state === undefined) continue;
      if (state.position === undefined) unpositioned.push(state);
      else if (!state.paused && !state.isValidating) this.#place(state, now, { byNode, leaderless, unchecked });
    }
    if (unpositioned.length > 0) void this.#find(unpositioned);
    if (leaderless.length > 0) void this.#lookUp(leaderless);
    for (const [node, states] of unchecked) void this.#check(node, states);
    if (this.#isHeld) return;
    for (const [node, states] of byNode) if (!this.#busy.has(node)) void this.#fetch(node, states);
  }

  #topicIdOf({ topic }: TopicPartition): string {
    return this.#cluster.metadata.topic(topic)?.id ?? ZERO_UUID;
  }

  #isReplaced(state: TopicPartitionState): boolean {
    const id = this.#topicIdOf(state);
    return this.#isStale(id) || (state.topicId !== ZERO_UUID && id !== ZERO_UUID && id !== state.topicId);
  }

  #isStale(id: string): boolean {
    return this.#replaced.size > 0 && this.#replaced.has(`${this.#cluster.metadata.clusterId} ${id}`);
  }

  /**
   * Restarts at the beginning of a recreated topic: the old position would skip new records, all of which were written
   * after reading began. Returns undefined until the records fetched from the old topic have been delivered.
   */
  #restartRecreated(state: TopicPartitionState): TopicPartitionState | undefined {
    const isStale = this.#isStale(this.#topicIdOf(state));
    if (isStale || state.fetchOffset !== state.position?.offset) {
      this.#postpone(state);
      if (isStale) void this.#update(state.topic);
      return undefined;
    }
    if (this.#options.settings.offsetReset === 'none') {
      this.#fail(topicRecreatedError(state));
      this.#postpone(state);
      return undefined;
    }
    this.#replaced.add(`${this.#cluster.metadata.clusterId} ${state.topicId}`);
    const restarted = new TopicPartitionState(state);
    restarted.paused = state.paused;
    restarted.reset = 'earliest';
    this.#states.set(partitionKey(state.topic, state.partition), restarted);
    return restarted;
  }

  #place(
    state: TopicPartitionState,
    nowMs: number,
    to: {
      readonly byNode: Map<number, TopicPartitionState[]>;
      readonly leaderless: TopicPartitionState[];
      readonly unchecked: Map<number, TopicPartitionState[]>;
    },
  ): void {
    const view = this.#cluster.metadata.partition(state.topic, state.partition);
    if (view === undefined || view.leader < 0) {
      to.leaderless.push(state);
      return;
    }
    if (view.leaderEpoch !== state.validEpoch) {
      if (state.position !== undefined && state.position.leaderEpoch >= 0 && view.leaderEpoch >= 0) {
        if (this.#awaitsNewerLeader(state.position, view.leaderEpoch, nowMs)) to.leaderless.push(state);
        else add(to.unchecked, view.leader, state);
        return;
      }
      state.validEpoch = view.leaderEpoch;
    }
    if (state.replica !== undefined && state.replica.untilMs <= nowMs) state.replica = undefined;
    add(to.byNode, state.replica?.node ?? view.leader, state);
  }

  /**
   * A position from a later epoch than the leader's shows that the metadata is stale. The deposed leader would report
   * the position as truncated or out of range. The wait is bounded, because the epoch may come from another log.
   */
  #awaitsNewerLeader(position: OffsetAndEpoch, leaderEpoch: number, nowMs: number): boolean {
    if (position.leaderEpoch <= leaderEpoch) return false;
    const sinceMs = this.#waitingSinceMs.get(position) ?? nowMs;
    this.#waitingSinceMs.set(position, sinceMs);
    return nowMs - sinceMs < this.#cluster.settings.apiTimeoutMs;
  }

  async #find(states: readonly TopicPartitionState[]): Promise<void> {
    if (this.#isFinding) return;
    this.#isFinding = true;
    try {
      await this.#finder.find(states);
      for (const state of states) if (state.position === undefined) this.#postpone(state);
    } catch (error) {
      this.#handleError(states, error);
    } finally {
      this.#isFinding = false;
      this.#pump();
      this.#options.wake();
    }
  }

  /** Looks up the leaders of partitions. */
  async #lookUp(states: readonly TopicPartitionState[]): Promise<void> {
    for (const state of states) this.#postpone(state);
    await Promise.all([...new Set(states.map(({ topic }) => topic))].map((topic) => this.#update(topic)));
    for (const state of states) {
      const { leader = -1, leaderEpoch = -1 } = this.#cluster.metadata.partition(state.topic, state.partition) ?? {};
      const isStale = leaderEpoch >= 0 && leaderEpoch < (state.position?.leaderEpoch ?? -1);
      if (leader >= 0 && !isStale) state.retryAtMs = 0;
    }
    this.#pump();
  }

  #update(topic: string): Promise<void> {
    return this.#cluster.update(topic).catch(() => undefined);
  }

  /**
   * Validates positions after a leader epoch change, because records read from the previous leader may have been
   * truncated.
   */
  async #check(node: number, states: readonly TopicPartitionState[]): Promise<void> {
    for (const state of states) state.isValidating = true;
    this.#drop(states);
    try {
      const verdicts = await checkPositions(this.#cluster, node, states);
      for (const state of states) {
        const { verdict, epoch } = verdicts.get(state) ?? { verdict: 'again', epoch: -1 };
        if (verdict === 'again') {
          this.#postpone(state);
          void this.#update(state.topic);
          continue;
        }
        state.validEpoch = epoch;
        if (verdict !== 'valid') this.#cut(state, verdict.cutAt);
      }
    } catch (error) {
      const isUnknown = error instanceof KafkaError && error.code === ErrorCode.UNSUPPORTED_VERSION;
      if (!isUnknown) this.#handleError(states, error);
      // Old brokers cannot check the position, which is then assumed to be valid.
      else for (const state of states) state.validEpoch = this.#epochOf(state);
    } finally {
      for (const state of states) state.isValidating = false;
      this.#pump();
    }
  }

  #epochOf({ topic, partition }: TopicPartition): number {
    return this.#cluster.metadata.partition(topic, partition)?.leaderEpoch ?? -1;
  }

  #cut(state: TopicPartitionState, cutAt: OffsetAndEpoch | undefined): void {
    if (this.#options.settings.offsetReset === 'none') {
      this.#fail(truncated(state, cutAt));
      this.#postpone(state);
    } else if (cutAt === undefined) state.forget(undefined);
    else {
      state.moveTo(cutAt);
      this.#drop([state]);
    }
  }

  #postpone(state: TopicPartitionState): void {
    if (this.#closed) return;
    const ms = this.#cluster.backoffMs(state.failures++);
    // Report only lasting failures: a leader that has just moved, or a new topic, is found within the next attempts.
    if (state.failures > 2) this.#reportUnavailable(state);
    state.retryAtMs = this.#cluster.runtime.clock.monotonicMs() + ms;
    this.#retryIn(ms);
  }

  #reportUnavailable({ topic, partition }: TopicPartitionState): void {
    const hasLeader = (this.#cluster.metadata.partition(topic, partition)?.leader ?? -1) >= 0;
    const code = this.#cluster.metadata.topic(topic)?.errorCode || (hasLeader ? 0 : ErrorCode.LEADER_NOT_AVAILABLE);
    if (code !== 0) this.#cluster.reporter.topic(topic, code, partition);
  }

  /** One timer serves all partitions. It fires for the earliest retry. */
  #retryIn(ms: number): void {
    const { clock, timers } = this.#cluster.runtime;
    const atMs = clock.monotonicMs() + ms;
    if (this.#retry !== undefined && this.#retry.atMs <= atMs) return;
    this.#retry?.timer.cancel();
    const timer = timers.after(ms + 1, () => {
      this.#retry = undefined;
      this.#pump();
      let next = Number.POSITIVE_INFINITY;
      const now = clock.monotonicMs();
      for (const { retryAtMs } of this.#states.values()) if (retryAtMs > now && retryAtMs < next) next = retryAtMs;
      if (Number.isFinite(next)) this.#retryIn(next - now);
    });
    this.#retry = { timer, atMs };
  }

  /** Retries unreachable brokers, and reports other errors. */
  #handleError(states: readonly TopicPartitionState[], error: unknown): void {
    if (this.#closed) return;
    if (!isRetriable(error) || this.#cluster.isClosed) this.#fail(error);
    for (const state of states) this.#postpone(state);
    for (const topic of new Set(states.map((state) => state.topic))) void this.#update(topic);
  }

  // ---- fetching ----

  async #fetch(node: number, states: readonly TopicPartitionState[]): Promise<void> {
    this.#busy.add(node);
    const wanted: FetchTarget[] = states.map((state) => ({
      topic: state.topic,
      topicId: this.#topicIdOf(state),
      partition: state.partition,
      offset: state.fetchOffset as number,
      leaderEpoch: this.#epochOf(state),
    }));
    try {
      const response = await this.#sessions.fetch(node, wanted);
      const { errorCode } = response;
      this.#sessions.answered(node, response);
      if (errorCode === ErrorCode.NONE) this.#take(await upgradeFetchedRecords(response, -1), wanted);
      else if (!isSessionGone(errorCode)) this.#handleError(states, toKafkaError(errorCode));
    } catch (error) {
      this.#sessions.failed(node);
      for (const state of states) state.replica = undefined;
      this.#handleError(states, error);
    } finally {
      this.#busy.delete(node);
      this.#pump();
      if (!this.#unread.isEmpty) this.#options.wake();
    }
  }

  #take(response: FetchResponse, wanted: readonly FetchTarget[]): void {
    const asked = new Map(wanted.map((entry) => [partitionKey(entry.topic, entry.partition), entry]));
    const chunks: Chunk[] = [];
    for (const topic of response.responses) {
      const name = topic.topic !== '' ? topic.topic : (this.#cluster.metadata.topicName(topic.topicId) ?? '');
      for (const data of topic.partitions) {
        const key = partitionKey(name, data.partitionIndex);
        const state = this.#states.get(key);
        // Ignore the data if the partition was revoked or repositioned while the request was in flight.
        if (state === undefined || state.isValidating) continue;
        if (state.fetchOffset !== asked.get(key)?.offset) continue;
        if (data.errorCode !== 0) this.#partitionError(state, data);
        else {
          state.topicId = asked.get(key)?.topicId ?? ZERO_UUID;
          const fetched = this.#fetched(state, data);
          if (fetched !== undefined) chunks.push({ state, fetched });
        }
      }
    }
    this.#unread.add(chunks);
  }

  /** Returns undefined if the response has no records for the partition. */
  #fetched(state: TopicPartitionState, data: PartitionData): FetchedPartition | undefined {
    if (state.failures > 0) this.#cluster.reporter.topic(state.topic, 0, state.partition);
    state.failures = 0;
    state.highWatermark = data.highWatermark;
    state.lastStableOffset = data.lastStableOffset;
    if (data.preferredReadReplica >= 0) {
      const untilMs = this.#cluster.runtime.clock.monotonicMs() + this.#cluster.settings.metadataMaxAgeMs;
      state.replica = { node: data.preferredReadReplica, untilMs };
      return undefined;
    }
    const { records } = data;
    if (records === null || records.length === 0) return undefined;
    const offset = state.fetchOffset as number;
    const end = endOf(records, offset);
    if (end.offset === offset && wholeBatchSize(records, 0, records.length) === BATCH_INCOMPLETE) {
      this.#fail(tooLarge(state, offset));
      this.#postpone(state);
      return undefined;
    }
    state.fetchOffset = end.offset;
    if (state.unreadable !== undefined) this.#cluster.reporter.readable(state);
    state.unreadable = undefined;
    const { topic, partition } = state;
    const lag = Math.max(0, data.highWatermark - end.offset);
    const { groupId } = this.#options.settings;
    this.#cluster.reporter.fetched(groupId, { topic, partition, bytes: records.length, lag });
    return {
      topic: state.topic,
      partition: state.partition,
      offset,
      nextOffset: end.offset,
      highWatermark: data.highWatermark,
      records,
      leaderEpoch: end.leaderEpoch,
      aborted: this.#options.settings.readCommitted ? (data.abortedTransactions ?? []) : [],
    };
  }

  #partitionError(state: TopicPartitionState, { errorCode, currentLeader }: PartitionData): void {
    const { replica } = state;
    state.replica = undefined;
    if (errorCode === ErrorCode.OFFSET_OUT_OF_RANGE) {
      // A lagging follower is no reason to reset the position, and unread records are delivered before a reset.
      if (replica !== undefined) return;
      if (state.fetchOffset !== state.position?.offset) this.#postpone(state);
      else this.#outOfRange(state);
      return;
    }
    this.#postpone(state);
    // As in Kafka's consumer, corrupt records fail the poll, because no retry repairs them.
    if (errorCode === ErrorCode.CORRUPT_MESSAGE) {
      const { topic, partition, fetchOffset } = state;
      const text = `The broker cannot read offset ${fetchOffset} of ${topic}-${partition}, because a segment or a remote object is missing or corrupt; the broker's log names the file`;
      // The records before that offset are delivered first.
      if (fetchOffset === state.position?.offset) this.#fail(toKafkaError(errorCode, text, { topic, partition }));
      return;
    }
    if (isUnreadable(errorCode)) this.#noteUnreadable(state, errorCode);
    else if (!errorRow(errorCode).retriable) {
      this.#fail(toKafkaError(errorCode, null, { topic: state.topic, partition: state.partition }));
      return;
    }
    const hasNewLeader =
      currentLeader.leaderId >= 0 &&
      this.#cluster.metadata.learnLeader(
        state.topic,
        state.partition,
        currentLeader.leaderId,
        currentLeader.leaderEpoch,
      );
    if (!hasNewLeader) void this.#update(state.topic);
  }

  /** A log directory that has just failed causes one such error before the leader moves, so only a repeat is reported. */
  #noteUnreadable(state: TopicPartitionState, errorCode: number): void {
    const { topic, partition, fetchOffset: offset, unreadable } = state;
    state.unreadable = {
      errorCode,
      offset,
      count: unreadable !== undefined && unreadable.offset === offset ? unreadable.count + 1 : 1,
    };
    if (state.unreadable.count >= UNREADABLE_AFTER) this.#cluster.reporter.unreadable({ topic, partition }, errorCode);
  }

  #outOfRange(state: TopicPartitionState): void {
    if (this.#options.settings.offsetReset === 'none') {
      const where = `${state.topic}-${state.partition}=${state.position?.offset}`;
      const text = `Fetch position out of range with no reset policy for partitions: {${where}}`;
      this.#postpone(state);
      const { topic, partition } = state;
      this.#fail(toKafkaError(ErrorCode.OFFSET_OUT_OF_RANGE, text, { topic, partition }));
    } else state.forget(undefined);
  }
}

function topicRecreatedError({ topic, partition, position }: TopicPartitionState): Error {
  const text = `Topic ${topic} was deleted and recreated, and position ${position?.offset} refers to the old topic; call seek() to continue`;
  return toKafkaError(ErrorCode.OFFSET_OUT_OF_RANGE, text, { topic, partition });
}

function tooLarge({ topic, partition }: TopicPartition, offset: number): Error {
  const text = `The batch of ${topic}-${partition} at offset ${offset} is larger than the fetch size, so the broker sent only part of it`;
  return toKafkaError(ErrorCode.MESSAGE_TOO_LARGE, text, { topic, partition });
}

function add<K, V>(groups: Map<K, V[]>, key: K, value: V): void {
  const group = groups.get(key);
  if (group === undefined) groups.set(key, [value]);
  else group.push(value);
}
