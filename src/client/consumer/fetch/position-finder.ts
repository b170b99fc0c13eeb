/**
 * Determines where reading starts: at the group's committed offset, or otherwise by the reset policy. Lookups are
 * batched across partitions.
 */
import { ErrorCode, errorRow } from '../../../protocol/error-codes.ts';
import type { CommittedOffset } from '../../admin/committed-offsets.ts';
import type { ClusterClient } from '../../cluster/cluster-client.ts';
import { toKafkaError } from '../../error-text.ts';
import type { ClientEvents } from '../../events/channels.ts';
import { listOffsets, type OffsetResult, OffsetSpec, partitionKey, type TopicPartition } from '../../offsets.ts';
import type { RecordRange } from '../../record-times.ts';
import type { ConsumerSettings, OffsetReset } from '../settings.ts';
import type { TopicPartitionState } from '../topic-partition-state.ts';

export type FetchCommitted = (partitions: readonly TopicPartition[]) => Promise<Map<string, CommittedOffset>>;

const TIMEOUT_MS = 3_000;

/** Undefined is the default: the end at a first start, and the oldest record if an offset is out of range. */
type Policy = Exclude<OffsetReset, 'none'> | undefined;

export type Skip = Pick<ClientEvents['kts:worker:skipped'], 'reason' | 'ranges'>;

/** Lets a consumer's owner prevent or report that a reset skips records. */
export interface ResetHooks {
  /** Whether a partition without a committed offset is read from its beginning. */
  readonly isNew: (partition: TopicPartition) => boolean;
  /** Called before the new positions can be committed. */
  readonly onSkipped?: (skip: Skip) => void;
  /** Called when partitions without a committed offset have got their first position. */
  readonly onStarted?: (states: readonly TopicPartitionState[]) => void;
}

export interface PositionFinderOptions {
  readonly cluster: ClusterClient;
  readonly settings: ConsumerSettings;
  /** Undefined without a group. */
  readonly fetchCommitted: FetchCommitted | undefined;
  readonly resetHooks?: () => ResetHooks | undefined;
}

export class PositionFinder {
  readonly #options: PositionFinderOptions;
  /** The partitions that have neither a committed offset nor a first position. */
  readonly #unstarted = new WeakSet<TopicPartitionState>();

  constructor(options: PositionFinderOptions) {
    this.#options = options;
  }

  /**
   * Partitions that still have no position afterwards must be retried by the caller. Throws errors that are not
   * retriable.
   */
  async find(states: readonly TopicPartitionState[]): Promise<void> {
    await this.#fromGroup(states.filter((state) => !state.isCommittedKnown));
    const byPolicy = new Map<string, { readonly policy: Policy; readonly states: TopicPartitionState[] }>();
    const lost: TopicPartitionState[] = [];
    for (const state of states) {
      if (state.position !== undefined || !state.isCommittedKnown) continue;
      const policy = this.#policyOf(state);
      if (policy === 'none') {
        lost.push(state);
        continue;
      }
      const key = typeof policy === 'object' ? `by ${policy.durationMs}` : String(policy);
      const group = byPolicy.get(key);
      if (group === undefined) byPolicy.set(key, { policy, states: [state] });
      else group.states.push(state);
    }
    await Promise.all([...byPolicy.values()].map((group) => this.#byPolicy(group.policy, group.states)));
    if (lost.length > 0) throw noPolicy(lost);
  }

  #policyOf(state: TopicPartitionState): OffsetReset | undefined {
    const { offsetResetOf, offsetReset } = this.#options.settings;
    return state.reset ?? offsetResetOf?.(state.topic) ?? offsetReset;
  }

  async #fromGroup(states: readonly TopicPartitionState[]): Promise<void> {
    const { fetchCommitted, resetHooks } = this.#options;
    if (states.length === 0 || fetchCommitted === undefined) return;
    const offsets = await fetchCommitted(states);
    for (const state of states) {
      // A seek during the request takes precedence.
      if (state.isCommittedKnown) continue;
      state.isCommittedKnown = true;
      const found = offsets.get(partitionKey(state.topic, state.partition));
      if (found === undefined) this.#unstarted.add(state);
      if (found === undefined && this.#policyOf(state) !== 'none' && resetHooks?.()?.isNew(state))
        state.reset ??= 'earliest';
      if (found === undefined || state.position !== undefined) continue;
      state.committedOffset = found.offset;
      state.moveTo({ offset: found.offset, leaderEpoch: found.leaderEpoch });
    }
  }

  async #byPolicy(policy: Policy, states: readonly TopicPartitionState[]): Promise<void> {
    const { cluster, resetHooks } = this.#options;
    const { onSkipped, onStarted } = resetHooks?.() ?? {};
    const mayResume = policy === undefined && states.some(({ invalidOffset }) => invalidOffset !== undefined);
    const [results, starts] = await Promise.all([
      this.#ask(timestampOf(policy, cluster.runtime.clock.nowMs()), states),
      mayResume || (onSkipped && policy !== 'earliest') ? this.#ask(OffsetSpec.earliest, states) : undefined,
    ]);
    // A partition that failed is retried instead of being reset to the end, which may be far past the requested time.
    const isMissing = (state: TopicPartitionState) => {
      const result = results.get(partitionKey(state.topic, state.partition));
      return result?.errorCode === 0 && result.offset === -1;
    };
    // No record is that recent, so reading starts at the end.
    const pastEnd = typeof policy === 'object' ? states.filter(isMissing) : [];
    const ends = pastEnd.length > 0 ? await this.#ask(OffsetSpec.latest, pastEnd) : undefined;
    const skipped: RecordRange[] = [];
    const deleted: RecordRange[] = [];
    const started: TopicPartitionState[] = [];
    let failure: Error | undefined;
    for (const state of states) {
      const { topic, partition } = state;
      const key = partitionKey(topic, partition);
      const oldest = starts?.get(key);
      const result = mayResume && resumesAt(state, oldest) ? oldest : (ends?.get(key) ?? results.get(key));
      // If the policy changed in the meantime, the next round looks it up.
      if (result === undefined || state.position !== undefined || this.#policyOf(state) !== policy) continue;
      // A seek skips records on purpose.
      const start = (state.reset === undefined ? oldest : undefined) ?? result;
      const errorCode = result.errorCode || start.errorCode;
      if (errorCode === 0) {
        const unread = Math.max(state.invalidOffset ?? start.offset, state.committedOffset ?? 0);
        if (unread < start.offset) deleted.push({ topic, partition, offset: unread, end: start.offset });
        if (start.offset < result.offset) skipped.push({ topic, partition, offset: start.offset, end: result.offset });
        if (this.#unstarted.delete(state)) started.push(state);
        state.moveTo({ offset: result.offset, leaderEpoch: result.leaderEpoch });
        state.validEpoch = cluster.metadata.partition(topic, partition)?.leaderEpoch ?? -1;
      } else if (errorCode === ErrorCode.CORRUPT_MESSAGE) {
        const text = `The broker cannot search ${key} by time, because a segment or remote object is missing or corrupt`;
        failure ??= toKafkaError(errorCode, text, { topic, partition });
      } else if (!errorRow(errorCode).retriable) failure ??= toKafkaError(errorCode, null, { topic, partition });
    }
    if (deleted.length > 0) onSkipped?.({ reason: 'deleted', ranges: deleted });
    if (skipped.length > 0) onSkipped?.({ reason: 'offsetReset', ranges: skipped });
    if (started.length > 0) onStarted?.(started);
    if (failure !== undefined) throw failure;
  }

  #ask(timestamp: number, states: readonly TopicPartitionState[]) {
    const { cluster, settings } = this.#options;
    const queries = states.map(({ topic, partition }) => ({ topic, partition, timestamp }));
    // Partitions without a leader must not delay the others.
    const deadline = cluster.deadline(Math.min(TIMEOUT_MS, cluster.settings.requestTimeoutMs));
    return listOffsets(cluster, queries, { readCommitted: settings.readCommitted, deadline });
  }
}

/** Whether a partition continues at its oldest record. A seek past the end does not ask for any existing record. */
function resumesAt({ invalidOffset, soughtOffset }: TopicPartitionState, oldest: OffsetResult | undefined): boolean {
  if (invalidOffset === undefined) return false;
  return invalidOffset !== soughtOffset || oldest?.errorCode !== 0 || invalidOffset < oldest.offset;
}

function timestampOf(policy: Policy, nowMs: number): number {
  if (policy === 'earliest') return OffsetSpec.earliest;
  if (policy === 'latest' || policy === undefined) return OffsetSpec.latest;
  return Math.max(0, nowMs - policy.durationMs);
}

function noPolicy(states: readonly TopicPartition[]): Error {
  const names = states.map(({ topic, partition }) => `${topic}-${partition}`).join(', ');
  return toKafkaError(
    ErrorCode.OFFSET_OUT_OF_RANGE,
    `Undefined offset with no reset policy for partitions: [${names}]`,
  );
}
