/**
 * One partition as a share group reads it (Kafka's SharePartition): what is under way, the locks of its members with one
 * timer for all of them, and the share coordinator, which hears of every change before it is answered.
 *
 * It lives as long as this broker leads the partition in one epoch. Once it is closed it changes nothing any more, and whoever
 * leads next begins with what the share coordinator knows.
 */
import type { SharePartitionKey, SharePersister, ShareStateBatch } from '../../coordinator/share/persister.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { KafkaError } from '../../protocol/kafka-error.ts';
import type { Clock, TimerHandle, Timers } from '../../runtime/runtime.ts';
import { type FetchWaiter, type Wakeable, wakeAll } from '../fetch/fetch-waiter.ts';
import type { Partition } from '../partition/partition.ts';
import { type GivenUpRange, givenUpRanges } from './dead-letter-batches.ts';
import type { DeadLetters } from './dead-letters.ts';
import { type AcknowledgementBatch, InFlight, runsOf } from './in-flight.ts';
import { type OffsetRange, outside } from './offset-range.ts';
import { AcknowledgeType, RecordState } from './record-state.ts';
import type { ShareGroupSettings } from './share-group-settings.ts';
import type { Change, Lock } from './span-list.ts';
import { StateWriter } from './state-writer.ts';

export interface SharePartitionOptions {
  readonly key: SharePartitionKey;
  readonly partition: Partition;
  readonly persister: SharePersister;
  readonly clock: Clock;
  readonly timers: Timers;
  /** Left out where records that are given up go nowhere. */
  readonly deadLetters?: Pick<DeadLetters, 'isWanted' | 'write'>;
  /** Those of the group, as of now. */
  readonly settings: () => ShareGroupSettings;
  /** Where the group begins to read when it has not read this partition before. */
  readonly initialOffset: () => number;
  /** A member of the group has a session at this broker. */
  readonly hasMembers: () => boolean;
  /** This state is out of date, of no more use, or could not be loaded. */
  readonly onClosed: (sharePartition: SharePartition) => void;
}

export class SharePartition implements Wakeable {
  readonly key: SharePartitionKey;
  readonly partition: Partition;
  readonly leaderEpoch: number;
  readonly waiters = new Set<FetchWaiter>();
  readonly #options: SharePartitionOptions;
  readonly #writer = new StateWriter((batches) => this.#write(batches));
  #inFlight: InFlight | null = null;
  #stateEpoch = 0;
  #closedWith: number = ErrorCode.NONE;
  #timer: TimerHandle | null = null;

  constructor(options: SharePartitionOptions) {
    this.#options = options;
    this.key = options.key;
    this.partition = options.partition;
    this.leaderEpoch = options.partition.leaderEpoch;
    void this.#load();
  }

  /** Null while the share coordinator is asked. */
  get inFlight(): InFlight | null {
    return this.#inFlight;
  }

  /** A wire error code where this state is out of date, which ends it. */
  check(): number {
    const lost = this.partition.checkLeader(this.leaderEpoch);
    if (lost !== ErrorCode.NONE) this.close(clientCode(lost));
    return this.#closedWith;
  }

  /**
   * Without members that fetch here the state is the share coordinator's alone, where it may be altered. It ends here once no
   * record is held or on its way to the dead-letter topic, and the share coordinator knows everything.
   */
  closeWithoutMembers(): void {
    if (this.#options.hasMembers()) return;
    const isIdle = this.#inFlight === null || (this.#writer.isIdle && !this.#inFlight.isBusy);
    if (isIdle) this.close(ErrorCode.NOT_LEADER_OR_FOLLOWER);
  }

  /** There is something to deliver, as far as the limit of records under way allows. */
  get canAcquire(): boolean {
    const inFlight = this.#inFlight;
    if (inFlight === null) return false;
    return inFlight.fetchOffset < inFlight.nextOffset || inFlight.size < this.#options.settings().maxRecordLocks;
  }

  /** A lock for records that a member gets now. */
  newLock(memberId: string): Lock {
    const { clock, settings } = this.#options;
    return { memberId, untilMs: clock.monotonicMs() + settings().lockDurationMs };
  }

  /** Locks were given out: the timer has to know. */
  watchLocks(): void {
    if (this.#timer !== null || this.#inFlight === null || this.#closedWith !== ErrorCode.NONE) return;
    const { nextExpiryMs } = this.#inFlight;
    if (nextExpiryMs === null) return;
    const { clock, timers } = this.#options;
    const delayMs = Math.max(1, Math.ceil(nextExpiryMs - clock.monotonicMs()));
    this.#timer = timers.after(delayMs, () => this.#expire(), { unref: true });
  }

  /** The records did not leave the broker: others may have them at once. */
  withdraw(acquired: readonly OffsetRange[]): void {
    this.#inFlight?.withdraw(acquired);
    wakeAll(this);
  }

  /** Resolves once the share coordinator has what the member says of its records. */
  async acknowledge(memberId: string, batches: readonly AcknowledgementBatch[]): Promise<void> {
    const inFlight = this.#checked();
    this.#chooseEnd(inFlight);
    const { deliveryLimit, mayRenew } = this.#options.settings();
    const renewed = mayRenew ? this.newLock(memberId) : null;
    const change = inFlight.acknowledge(batches, { memberId, deliveryLimit, renewed });
    await this.#settle(change);
    const rejected = [...batches]
      .flatMap((batch) => [...runsOf(batch)])
      .filter(({ type }) => type === AcknowledgeType.REJECT);
    this.#giveUp(change.batches, rejected);
  }

  /** The member's session has ended: others get its records. */
  async release(memberId: string): Promise<void> {
    if (this.check() !== ErrorCode.NONE || this.#inFlight === null) return;
    this.#chooseEnd(this.#inFlight);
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
    const refused = this.check();
    if (refused !== ErrorCode.NONE) throw new KafkaError(refused, `the state of ${this.partition.name} is out of date`);
    if (this.#inFlight !== null) return this.#inFlight;
    throw new KafkaError(ErrorCode.INVALID_RECORD_STATE, `no records of ${this.partition.name} are acquired`);
  }

  async #load(): Promise<void> {
    try {
      const state = await this.#options.persister.read(this.key, this.leaderEpoch);
      if (this.check() !== ErrorCode.NONE) return;
      this.#stateEpoch = state.stateEpoch;
      const startOffset = state.startOffset === -1 ? this.#options.initialOffset() : state.startOffset;
      // After a power cut or an unclean election the log may end earlier: what it gets from there on is new to the group.
      const { logEndOffset } = this.partition.log;
      const lost = { firstOffset: logEndOffset, lastOffset: Number.MAX_SAFE_INTEGER };
      const known = state.stateBatches.flatMap((batch) => outside(batch, lost));
      this.#inFlight = new InFlight(Math.min(startOffset, logEndOffset), known);
      // Chosen once: `latest` would be another offset for the next leader, behind records that nobody had.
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
      this.#noteNews();
    }
  }

  #expire(): void {
    this.#timer = null;
    if (this.check() !== ErrorCode.NONE || this.#inFlight === null) return;
    const { clock, settings } = this.#options;
    this.#chooseEnd(this.#inFlight);
    const ended = this.#inFlight.expire(clock.monotonicMs(), settings().deliveryLimit);
    // The next member gets them now.
    if (ended.length > 0) this.#writeBehind(ended);
    this.#giveUp(ended);
    this.#noteNews();
  }

  /** Nothing waits for this write. When it fails, the share coordinator hears of the records with their next change. */
  #writeBehind(batches: readonly ShareStateBatch[]): void {
    const written = this.#writer.write(batches).catch(() => undefined);
    void written.then(() => this.closeWithoutMembers());
  }

  #chooseEnd(inFlight: InFlight): void {
    const hasLetters = this.#options.deadLetters?.isWanted(this.key.groupId) ?? false;
    inFlight.givenUpAs = hasLetters ? RecordState.ARCHIVING : RecordState.ARCHIVED;
  }

  /** A former leader has not told whether they are in the dead-letter topic, so that they may get there twice. */
  #resumeArchiving(batches: readonly ShareStateBatch[]): void {
    const { deliveryLimit } = this.#options.settings();
    this.#giveUp(
      batches,
      batches.filter(({ deliveryCount }) => deliveryCount < deliveryLimit),
    );
  }

  /** Archives records once they are in the dead-letter topic. The member's request does not wait for that. */
  #giveUp(batches: readonly ShareStateBatch[], rejected: readonly OffsetRange[] = []): void {
    const ranges = givenUpRanges(batches, rejected);
    if (ranges.length > 0) void this.#archive(ranges);
  }

  async #archive(ranges: readonly GivenUpRange[]): Promise<void> {
    const { partition } = this;
    await this.#options.deadLetters?.write({ ranges, groupId: this.key.groupId, partition });
    for (const range of ranges) this.#inFlight?.archive(range, RecordState.ARCHIVING);
    const archived = ranges.map(({ reason: _, ...batch }) => ({ ...batch, deliveryState: RecordState.ARCHIVED }));
    // When the write fails, the next leader gives them up once more.
    await this.#writer.write(archived).catch(() => undefined);
    this.#noteNews();
  }

  #noteNews(): void {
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

/** The state was taken over by another leader, reset, or deleted with its group or topic. */
function isFencing(error: unknown): boolean {
  const { code } = toClientError(error);
  return (
    code === ErrorCode.NOT_LEADER_OR_FOLLOWER ||
    code === ErrorCode.GROUP_ID_NOT_FOUND ||
    code === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION
  );
}

/** What a client hears of an error of the share coordinator, as with Kafka. */
function toClientError(error: unknown): KafkaError {
  if (!(error instanceof KafkaError)) return new KafkaError(ErrorCode.UNKNOWN_SERVER_ERROR, String(error));
  return new KafkaError(clientCode(error.code), error.message);
}

function clientCode(code: number): number {
  switch (code) {
    case ErrorCode.NOT_COORDINATOR:
    case ErrorCode.COORDINATOR_NOT_AVAILABLE:
    case ErrorCode.COORDINATOR_LOAD_IN_PROGRESS:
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
