/**
 * Bounds the producers, groups and transactional ids that clients create, which share one pool of memory. Nothing is forgotten to make
 * room. New state waits if the pool is full, and the last tenth is closed to an owner that holds most of the pool.
 *
 * Invariant: whatever state the broker starts with, it accepts a modest amount beside it.
 */
import { Cooldown } from '../../base/cooldown.ts';
import type { Logger } from '../../base/logger.ts';
import { countText } from '../../base/plural.ts';
import { sizeText } from '../../base/size-text.ts';
import type { StateKind, StateOwner } from '../../config/status-keys.ts';
import type { StateSize } from '../../coordinator/coordinator.ts';
import type { RequestContext } from '../../network/server/handler.ts';
import { ownerOf } from '../../network/server/owner.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { KafkaError } from '../../protocol/kafka-error.ts';
import type { Runtime, TimerHandle } from '../../runtime/runtime.ts';
import { pause } from '../../runtime/scheduling/deadline.ts';
import { Holdings } from './holdings.ts';

const RESERVED_PART = 1 / 10;
/** The part of the limit that clients may create beside a full pool, however much it holds. */
const OVERDRAFT_PART = 1 / 32;
/** A warning recommends a pool of this many times the state. */
const RECOMMENDED_FACTOR = 1.5;
/** Well within the clients' default request timeouts, and long enough that those with few retries outlast a short shortage. */
export const HOLD_MS = 5000;
const MEASURE_INTERVAL_MS = 1000;
const MAX_CHECK_INTERVAL_MS = 60_000;

/** The common clients retry these errors. Several of them give up on THROTTLING_QUOTA_EXCEEDED. */
const RETRIED_ERRORS: Readonly<Record<StateKind, number>> = {
  producers: ErrorCode.NOT_ENOUGH_REPLICAS,
  groups: ErrorCode.COORDINATOR_LOAD_IN_PROGRESS,
  transactionalIds: ErrorCode.COORDINATOR_LOAD_IN_PROGRESS,
};

export interface StatePoolOptions {
  /** May be infinite. */
  readonly limitBytes: () => number;
  /** Returns advice on how to get a pool of this size. */
  readonly adviceFor: (poolBytes: number) => string;
  readonly runtime: Pick<Runtime, 'clock' | 'timers'>;
  readonly logger: Logger;
}

export type Creator = Pick<RequestContext, 'principal' | 'clientId'>;

export class StatePool {
  /** Measures each kind. The coordinators add theirs once their code is loaded. */
  readonly sources = new Map<StateKind, () => StateSize>();
  readonly #options: StatePoolOptions;
  readonly #kinds = { producers: new Holdings(), groups: new Holdings(), transactionalIds: new Holdings() } as const;
  #limitBytes = 0;
  #measuredMs = Number.NEGATIVE_INFINITY;
  /** Whether state has been added since the last measurement. Its size is then overestimated, because it may be packed. */
  #hasEstimates = false;
  readonly #warnings = new Cooldown();
  #timer: TimerHandle | null = null;

  constructor(options: StatePoolOptions) {
    this.#options = options;
  }

  /** Checks often at first, while the stored state is being loaded. */
  start(delayMs: number = MEASURE_INTERVAL_MS): void {
    const check = (): void => {
      this.start(Math.min(MAX_CHECK_INTERVAL_MS, 2 * delayMs));
      this.#measure();
      if (this.#isNearlyFull) this.#warn('The memory for client state is too small');
    };
    this.#timer = this.#options.runtime.timers.after(delayMs, check, { unref: true });
  }

  stop(): void {
    this.#timer?.cancel();
  }

  /** Returns how much of this memory the state left free at the last measurement. */
  freeBytes(ofBytes: number): number {
    return Math.max(0, ofBytes - this.#usedBytes);
  }

  describe(): { limitBytes: number; kinds: Readonly<Record<StateKind, StateSize>> } {
    this.#measureIfDue();
    return { limitBytes: this.#limitBytes, kinds: this.#kinds };
  }

  /** The owner that holds the most comes first. */
  owners(): StateOwner[] {
    this.#measureIfDue();
    const names = new Set(Object.values(this.#kinds).flatMap(({ owners }) => [...owners]));
    const owners = Array.from(names, (owner) => {
      return { owner, heldBytes: Math.round(this.#heldBytes(owner)), isDelayed: !this.#hasRoomFor(owner) };
    });
    return owners.sort((a, b) => b.heldBytes - a.heldBytes);
  }

  /**
   * Charges state that a request is about to create, and returns null. If there is no room for it, returns a promise that rejects
   * after a while, with an error that makes the client try again.
   */
  admit(creator: Creator, kind: StateKind, size: StateSize): Promise<never> | null {
    const owner = ownerOf(creator.principal, creator.clientId);
    this.#measureIfDue();
    if (this.#hasEstimates && !this.#hasRoomFor(owner)) this.#measure();
    if (!this.#hasRoomFor(owner)) return this.#hold(kind, this.#holdsMost(owner) ? owner : null);
    if (this.#isFull) this.#kinds[kind].overdraft.add(owner, size);
    this.#kinds[kind].add(owner, size);
    this.#hasEstimates = true;
    return null;
  }

  get #usedBytes(): number {
    return this.#sum(({ bytes }) => bytes);
  }

  get #isFull(): boolean {
    return this.#usedBytes >= this.#limitBytes;
  }

  get #isNearlyFull(): boolean {
    return this.#usedBytes > (1 - RESERVED_PART) * this.#limitBytes;
  }

  #heldBytes(owner: string): number {
    return this.#sum((holdings) => holdings.heldBytes(owner));
  }

  /** Whether the pool is nearly full, and the owner holds most of it. */
  #holdsMost(owner: string | null): boolean {
    return owner !== null && this.#isNearlyFull && this.#heldBytes(owner) > this.#usedBytes / 2;
  }

  #hasRoomFor(owner: string | null): boolean {
    if (this.#holdsMost(owner)) return false;
    if (!this.#isFull) return true;
    // An owner's own part counts twice, so that it takes no more than it leaves.
    const takenBytes = this.#sum(({ overdraft }) => overdraft.bytes + overdraft.bytesOf(owner));
    return takenBytes < OVERDRAFT_PART * this.#limitBytes;
  }

  #sum(bytesOf: (holdings: Holdings) => number): number {
    const { producers, groups, transactionalIds } = this.#kinds;
    return bytesOf(producers) + bytesOf(groups) + bytesOf(transactionalIds);
  }

  #measureIfDue(): void {
    if (this.#options.runtime.clock.monotonicMs() - this.#measuredMs >= MEASURE_INTERVAL_MS) this.#measure();
  }

  #measure(): void {
    this.#measuredMs = this.#options.runtime.clock.monotonicMs();
    this.#limitBytes = this.#options.limitBytes();
    this.#hasEstimates = false;
    for (const [kind, measure] of this.sources) this.#kinds[kind].update(measure());
    if (!this.#isFull)
      for (const { overdraft } of Object.values(this.#kinds)) overdraft.repay(Number.POSITIVE_INFINITY);
  }

  /** `owner` is null unless it holds most of the pool. */
  async #hold(kind: StateKind, owner: string | null): Promise<never> {
    const subject = 'New producers, groups and transactional ids';
    const reason =
      owner === null
        ? `${subject} must wait, because the broker's memory for them is full`
        : `${subject} of ${owner} must wait, because the broker's memory for them is nearly full, and this client holds most of it`;
    this.#warn(reason);
    await pause(this.#options.runtime, HOLD_MS);
    throw new KafkaError(RETRIED_ERRORS[kind], `${reason}. Run 'kts cluster memory' to see what holds it.`);
  }

  #warn(problem: string): void {
    const { runtime, logger, adviceFor } = this.#options;
    if (!this.#warnings.permits(runtime.clock.monotonicMs())) return;
    const { producers, groups, transactionalIds } = this.#kinds;
    logger.warn(
      `${problem}. ${countText(producers.count)} producer entries, ${countText(groups.count)} groups and ` +
        `${countText(transactionalIds.count)} transactional ids take ${sizeText(this.#usedBytes)} of ${sizeText(this.#limitBytes)}. ` +
        `Run 'kts cluster memory' to find and delete what is unused, or ${adviceFor(RECOMMENDED_FACTOR * this.#usedBytes)}`,
    );
  }
}
