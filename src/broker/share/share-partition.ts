/**
 * One share group's view of a partition (Kafka's SharePartition): the in-flight records and the members' locks, with
 * one timer for all locks. Every change is persisted with the share coordinator before the response is sent.
 *
 * An instance lives for one leader epoch. Once closed it changes nothing, and the next leader starts from the share
 * coordinator's state.
 */

import { SmallSet } from '../../base/small-set.ts';
import type { SharePartitionKey, SharePersister, ShareStateBatch } from '../../coordinator/share/persister.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { KafkaError } from '../../protocol/kafka-error.ts';
import type { Clock, TimerHandle, Timers } from '../../runtime/runtime.ts';
import { type Waiter, type Wakeable, wakeAll } from '../fetch/delayed-fetch.ts';
import type { Partition } from '../partition/partition.ts';
import { type GivenUpRange, givenUpRanges } from './dead-letter-batches.ts';
import type { DeadLetters } from './dead-letters.ts';
import { type AcknowledgementBatch, InFlight, runsOf } from './in-flight.ts';
import { type OffsetRange, outside } from './offset-range.ts';
import { AcknowledgeType, RecordState } from './record-state.ts';
import type { ShareGroupSettings } from './share-group-settings.ts';
import { keyOf } from './share-sessions.ts';
import type { Change, Lock } from './span-list.ts';
import { StateWriter } from './state-writer.ts';

export interface SharePartitionOptions {
  readonly key: SharePartitionKey;
  readonly partition: Partition;
  readonly persister: SharePersister;
  readonly clock: Clock;
  readonly timers: Timers;
  /** Omitted if there are no dead-letter topics. */
  readonly deadLetters?: Pick<DeadLetters, 'isWanted' | 'write'>;
  /** Returns the group's current settings. */
  readonly settings: () => ShareGroupSettings;
  /** Returns the start offset for a group that has not read this partition before. */
  readonly initialOffset: () => number | Promise<number>;
  /** Reports whether any member of the group has a session on this broker. */
  readonly hasMembers: () => boolean;
  /** Called when this state is stale, no longer needed, or could not be loaded. */
  readonly onClosed: (sharePartition: SharePartition) => void;
}

export class SharePartition implements Wakeable {
  readonly key: SharePartitionKey;
  readonly partition: Partition;
  /** The partition's key in the maps of a session. */
  readonly sessionKey: string;
  readonly leaderEpoch: number;
  readonly waiters = new SmallSet<Waiter>();
  readonly #options: SharePartitionOptions;
  readonly #writer = new StateWriter((batches) => this.#write(batches));
  #inFlight: InFlight | null = null;
  #stateEpoch = 0;
  #closedWith: number = ErrorCode.NONE;
  #timer: TimerHandle | null = null;

  constructor(options: SharePartitionOptions) {
    this.#options = options;
    this.key = options.key;
    this.sessionKey = keyOf(options.key);
    this.partition = options.partition;
    this.leaderEpoch = options.partition.leaderEpoch;
    void this.#load();
  }

  /** Null while the state is being loaded from the share coordinator. */
  get inFlight(): InFlight | null {
    return this.#inFlight;
  }

  /** Returns an error code, and closes this share partition, if its state is stale. */
  check(): number {
    const lost = this.partition.checkLeader(this.leaderEpoch);
    if (lost !== ErrorCode.NONE) this.close(clientCode(lost));
    return this.#closedWith;
  }

  /**
   * Closes this share partition if no member fetches here, no record is acquired or being archived, and all changes are
   * persisted. The share coordinator then has the only copy of the state, where it can be altered.
   */
  closeWithoutMembers(): void {
    if (this.#options.hasMembers()) return;
    const isIdle = this.#inFlight === null || (this.#writer.isIdle && !this.#inFlight.isBusy);
    if (isIdle) this.close(ErrorCode.NOT_LEADER_OR_FOLLOWER);
  }

  /** Records can be acquired without exceeding the limit on in-flight records. */
  get canAcquire(): boolean {
    const inFlight = this.#inFlight;
    if (inFlight === null) return false;
    // Most partitions of a wide session have nothing in flight, and computing the settings for each would be slow.
    if (inFlight.size === 0 || inFlight.fetchOffset < inFlight.nextOffset) return true;
    return inFlight.size < this.#options.settings().maxRecordLocks;
  }

  /** Creates a lock for records that a member acquires now. */
  newLock(memberId: string): Lock {
    const { clock, settings } = this.#options;
    return { memberId, untilMs: clock.monotonicMs() + settings().lockDurationMs };
  }

  /** Starts the lock expiry timer. Call this after granting locks. */
  watchLocks(): void {
    if (this.#timer !== null || this.#inFlight === null || this.#closedWith !== ErrorCode.NONE) return;
    const { nextExpiryMs } = this.#inFlight;
    if (nextExpiryMs === null) return;
    const { clock, timers } = this.#options;
    const delayMs = Math.max(1, Math.ceil(nextExpiryMs - clock.monotonicMs()));
    this.#timer = timers.after(delayMs, () => this.#expire(), { unref: true });
  }

  /** Releases records that were not sent, so that other members can acquire them immediately. */
  withdraw(acquired: readonly OffsetRange[]): void {
    this.#inFlight?.withdraw(acquired);
    wakeAll(this);
  }

  /** Resolves once the share coordinator has persisted the member's acknowledgements. */
  async acknowledge(memberId: string, batches: readonly AcknowledgementBatch[]): Promise<void> {
    const inFlight = this.#checked();
    this.#chooseGivenUpState(inFlight);
    const { deliveryLimit, mayRenew } = this.#options.settings();
    const renewed = mayRenew ? this.newLock(memberId) : null;
    const change = inFlight.acknowledge(batches, { memberId, deliveryLimit, renewed });
    await this.#settle(change);
    const rejected = [...batches]
      .flatMap((batch) => [...runsOf(batch)])
      .filter(({ type }) => type === AcknowledgeType.REJECT);
    this.#giveUp(change.batches, rejected);
  }

  /** Releases the records of a member whose session has ended. */
  async release(memberId: string): Promise<void> {
    if (this.check() !== ErrorCode.NONE || this.#inFlight === null) return;
    this.#chooseGivenUpState(this.#inFlight);
    const change = this.#inFlight.release(memberId, this.#options.settings().deliveryLimit);
    await this.#settle(change);
    this.#giveUp(change.batches);
  }

  close(errorCode: number): void {
    if (this.#closedWith !== ErrorCode.NONE) return;
    this.#closedWith = errorCode;
    this.#timer?.cancel();
    this.#timer = null;
    this.#options.onClosed(this);
    wakeAll(this);
  }

  #checked(): InFlight {
    const rejected = this.check();
    if (rejected !== ErrorCode.NONE)
      throw new KafkaError(rejected, `the state of ${this.partition.name} is out of date`);
    if (this.#inFlight !== null) return this.#inFlight;
    throw new KafkaError(ErrorCode.INVALID_RECORD_STATE, `no records of ${this.partition.name} are acquired`);
  }

  async #load(): Promise<void> {
    try {
      const state = await this.#options.persister.read(this.key, this.leaderEpoch);
      if (this.check() !== ErrorCode.NONE) return;
      this.#stateEpoch = state.stateEpoch;
      const startOffset = state.startOffset === -1 ? await this.#options.initialOffset() : state.startOffset;
      if (this.check() !== ErrorCode.NONE) return;
      // After a power failure or an unclean election the log may be shorter. Records appended from there on are new to
      // the group.
      const { logEndOffset } = this.partition.log;
      const lost = { firstOffset: logEndOffset, lastOffset: Number.MAX_SAFE_INTEGER };
      const known = state.stateBatches.flatMap((batch) => outside(batch, lost));
      this.#inFlight = new InFlight(Math.min(startOffset, logEndOffset), known);
      // Persist the initial offset. Otherwise the next leader would resolve `latest` again and skip undelivered
      // records.
      if (state.startOffset === -1) this.#writeBehind([]);
      this.#resumeArchiving(this.#inFlight.archiving);
      wakeAll(this);
    } catch (error) {
      this.close(toClientError(error).code);
    }
  }

  async #settle(change: Change): Promise<void> {
    const inFlight = this.#inFlight as InFlight;
    if (change.batches.length === 0) return;
    try {
      await this.#writer.write(change.batches);
      inFlight.settle(change, true);
    } catch (error) {
      inFlight.settle(change, false);
      throw toClientError(error);
    } finally {
      this.#onStateChanged();
    }
  }

  #expire(): void {
    this.#timer = null;
    if (this.check() !== ErrorCode.NONE || this.#inFlight === null) return;
    const { clock, settings } = this.#options;
    this.#chooseGivenUpState(this.#inFlight);
    const ended = this.#inFlight.expire(clock.monotonicMs(), settings().deliveryLimit);
    // The records become available immediately, without waiting for the write.
    if (ended.length > 0) this.#writeBehind(ended);
    this.#giveUp(ended);
    this.#onStateChanged();
  }

  /** Persists in the background. If the write fails, the records' next change updates the share coordinator. */
  #writeBehind(batches: readonly ShareStateBatch[]): void {
    const written = this.#writer.write(batches).catch(() => undefined);
    void written.then(() => this.closeWithoutMembers());
  }

  #chooseGivenUpState(inFlight: InFlight): void {
    const hasDeadLetterQueue = this.#options.deadLetters?.isWanted(this.key.groupId) ?? false;
    inFlight.givenUpAs = hasDeadLetterQueue ? RecordState.ARCHIVING : RecordState.ARCHIVED;
  }

  /**
   * The previous leader did not record whether these records reached the dead-letter topic, so they may be written
   * twice.
   */
  #resumeArchiving(batches: readonly ShareStateBatch[]): void {
    const { deliveryLimit } = this.#options.settings();
    this.#giveUp(
      batches,
      batches.filter(({ deliveryCount }) => deliveryCount < deliveryLimit),
    );
  }

  /** Archives records once they are in the dead-letter topic. The member's request does not wait for this. */
  #giveUp(batches: readonly ShareStateBatch[], rejected: readonly OffsetRange[] = []): void {
    const ranges = givenUpRanges(batches, rejected);
    if (ranges.length > 0) void this.#archive(ranges);
  }

  async #archive(ranges: readonly GivenUpRange[]): Promise<void> {
    const { partition } = this;
    await this.#options.deadLetters?.write({ ranges, groupId: this.key.groupId, partition });
    for (const range of ranges) this.#inFlight?.archive(range, RecordState.ARCHIVING);
    const archived = ranges.map(({ reason: _, ...batch }) => ({ ...batch, deliveryState: RecordState.ARCHIVED }));
    // If the write fails, the next leader writes the dead letters again.
    await this.#writer.write(archived).catch(() => undefined);
    this.#onStateChanged();
  }

  #onStateChanged(): void {
    this.watchLocks();
    wakeAll(this);
    this.closeWithoutMembers();
  }

  async #write(stateBatches: readonly ShareStateBatch[]): Promise<void> {
    const { startOffset, completeCount: deliveryCompleteCount } = this.#inFlight as InFlight;
    const { leaderEpoch } = this;
    const change = { stateEpoch: this.#stateEpoch, leaderEpoch, startOffset, deliveryCompleteCount, stateBatches };
    try {
      await this.#options.persister.write(this.key, change);
    } catch (error) {
      if (isFencing(error)) this.close(toClientError(error).code);
      throw error;
    }
  }
}

/** Reports whether the state was taken over by another leader, reset, or deleted with its group or topic. */
function isFencing(error: unknown): boolean {
  const { code } = toClientError(error);
  return (
    code === ErrorCode.NOT_LEADER_OR_FOLLOWER ||
    code === ErrorCode.GROUP_ID_NOT_FOUND ||
    code === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION
  );
}

/** Maps a share coordinator error to the error that the client gets. An unreachable coordinator is a retriable error. */
function toClientError(error: unknown): KafkaError {
  if (!(error instanceof KafkaError)) return new KafkaError(ErrorCode.UNKNOWN_SERVER_ERROR, String(error));
  return new KafkaError(clientCode(error.code), error.message);
}

function clientCode(code: number): number {
  switch (code) {
    case ErrorCode.NOT_COORDINATOR:
    case ErrorCode.COORDINATOR_NOT_AVAILABLE:
    case ErrorCode.COORDINATOR_LOAD_IN_PROGRESS:
    case ErrorCode.BROKER_NOT_AVAILABLE:
    case ErrorCode.NETWORK_EXCEPTION:
      return ErrorCode.COORDINATOR_NOT_AVAILABLE;
    case ErrorCode.FENCED_LEADER_EPOCH:
    case ErrorCode.FENCED_STATE_EPOCH:
      return ErrorCode.NOT_LEADER_OR_FOLLOWER;
    case ErrorCode.NOT_LEADER_OR_FOLLOWER:
    case ErrorCode.KAFKA_STORAGE_ERROR:
    case ErrorCode.GROUP_ID_NOT_FOUND:
    case ErrorCode.UNKNOWN_TOPIC_OR_PARTITION:
      return code;
    default:
      return ErrorCode.UNKNOWN_SERVER_ERROR;
  }
}
