/** Makes partitions ready to be fetched: finds their positions and leaders, and validates positions after an election. */
import { ErrorCode } from '../../../protocol/error-codes.ts';
import { KafkaError } from '../../../protocol/kafka-error.ts';
import type { ClusterClient } from '../../cluster/cluster-client.ts';
import type { TopicPartition } from '../../offsets.ts';
import type { OffsetAndEpoch, TopicPartitionState } from '../topic-partition-state.ts';
import type { FetchOwner } from './fetch-owner.ts';
import { PositionFinder } from './position-finder.ts';
import type { Retries } from './retries.ts';
import { checkPositions, truncated } from './truncation.ts';

export class Positions {
  readonly #owner: FetchOwner;
  readonly #cluster: ClusterClient;
  readonly #retries: Retries;
  readonly #finder: PositionFinder;
  /** When each position was first found to have a later epoch than its partition's leader. */
  readonly #waitingSinceMs = new WeakMap<OffsetAndEpoch, number>();
  #isFinding = false;

  constructor(owner: FetchOwner, retries: Retries) {
    this.#owner = owner;
    this.#cluster = owner.cluster;
    this.#retries = retries;
    this.#finder = new PositionFinder(owner);
  }

  /**
   * A position from a later epoch than the leader's shows that the metadata is stale. The deposed leader would report
   * the position as truncated or out of range. The wait is bounded, because the epoch may come from another log.
   */
  awaitsNewerLeader(position: OffsetAndEpoch, leaderEpoch: number, nowMs: number): boolean {
    if (position.leaderEpoch <= leaderEpoch) return false;
    const sinceMs = this.#waitingSinceMs.get(position) ?? nowMs;
    this.#waitingSinceMs.set(position, sinceMs);
    return nowMs - sinceMs < this.#cluster.settings.apiTimeoutMs;
  }

  async find(states: readonly TopicPartitionState[]): Promise<void> {
    if (this.#isFinding) return;
    this.#isFinding = true;
    try {
      await this.#finder.find(states);
      for (const state of states) if (state.position === undefined) this.#retries.postpone(state);
    } catch (error) {
      this.#retries.handleError(states, error);
    } finally {
      this.#isFinding = false;
      this.#owner.pump();
      this.#owner.wake();
    }
  }

  async lookUpLeaders(states: readonly TopicPartitionState[]): Promise<void> {
    for (const state of states) this.#retries.postpone(state);
    await Promise.all([...new Set(states.map(({ topic }) => topic))].map((topic) => this.#retries.update(topic)));
    for (const state of states) {
      const { leader = -1, leaderEpoch = -1 } = this.#cluster.metadata.partition(state.topic, state.partition) ?? {};
      const isStale = leaderEpoch >= 0 && leaderEpoch < (state.position?.leaderEpoch ?? -1);
      if (leader >= 0 && !isStale) state.retryAtMs = 0;
    }
    this.#owner.pump();
  }

  /**
   * Validates positions after a leader epoch change, because records read from the previous leader may have been
   * truncated.
   */
  async validate(node: number, states: readonly TopicPartitionState[]): Promise<void> {
    for (const state of states) state.isValidating = true;
    this.#owner.drop(states);
    try {
      const verdicts = await checkPositions(this.#cluster, node, states);
      for (const state of states) {
        const { verdict, epoch } = verdicts.get(state) ?? { verdict: 'again', epoch: -1 };
        if (verdict === 'again') {
          this.#retries.postpone(state);
          void this.#retries.update(state.topic);
          continue;
        }
        state.validEpoch = epoch;
        if (verdict !== 'valid') this.#cut(state, verdict.cutAt);
      }
    } catch (error) {
      const isUnknown = error instanceof KafkaError && error.code === ErrorCode.UNSUPPORTED_VERSION;
      if (!isUnknown) this.#retries.handleError(states, error);
      // Old brokers cannot check the position, which is then assumed to be valid.
      else for (const state of states) state.validEpoch = this.epochOf(state);
    } finally {
      for (const state of states) state.isValidating = false;
      this.#owner.pump();
    }
  }

  epochOf({ topic, partition }: TopicPartition): number {
    return this.#cluster.metadata.partition(topic, partition)?.leaderEpoch ?? -1;
  }

  #cut(state: TopicPartitionState, cutAt: OffsetAndEpoch | undefined): void {
    if (this.#owner.settings.offsetReset === 'none') {
      this.#owner.fail(truncated(state, cutAt));
      this.#retries.postpone(state);
    } else if (cutAt === undefined) state.forget(undefined);
    else {
      state.moveTo(cutAt);
      this.#owner.drop([state]);
    }
  }
}
