/**
 * Group commit for the metadata log: one fsync runs at a time, and records appended meanwhile share the next one. A
 * failed fsync is never retried.
 */
import type { RaftState } from '../raft-state.ts';

/** A voter whose sync takes this many fetch timeouts is of no use to the quorum. */
const STALL_FACTOR = 1.5;

export class LogSync {
  readonly #state: RaftState;
  /** Called when everything before `offset` is durable. */
  readonly #durable: (offset: number) => void;
  #durableOffset = 0;
  /** Counts truncations. An fsync that started before a truncation does not cover records appended after it. */
  #truncations = 0;
  #sinceMs = 0;
  #syncing: Promise<void> | null = null;

  constructor(state: RaftState, durable: (offset: number) => void) {
    this.#state = state;
    this.#durable = durable;
  }

  begin(): void {
    void this.whenDurable();
  }

  get isDurable(): boolean {
    return this.#state.log.endOffset() <= this.#durableOffset;
  }

  /** Resolves once everything appended so far is durable, or the node stops. */
  whenDurable(): Promise<void> {
    if (this.#syncing === null && this.#isNeeded()) this.#syncing = this.#loop();
    return this.#syncing ?? Promise.resolve();
  }

  /** How long the current fsync has been running. */
  waitedMs(): number {
    return this.#syncing === null ? 0 : this.#state.nowMs() - this.#sinceMs;
  }

  get stallTimeoutMs(): number {
    return this.#state.timeouts.fetchMs * STALL_FACTOR;
  }

  /** Whether the disk hangs, and other voters can continue without this one. */
  get isStalled(): boolean {
    return this.#state.quorum.voters.length > 1 && this.waitedMs() >= this.stallTimeoutMs;
  }

  truncated(offset: number): void {
    this.#truncations++;
    this.#durableOffset = Math.min(this.#durableOffset, offset);
  }

  #isNeeded(): boolean {
    return !this.#state.isClosed && !this.isDurable;
  }

  /** The loop exits in the same tick in which it finds nothing to sync, so no append can be missed. */
  async #loop(): Promise<void> {
    const { log } = this.#state;
    try {
      while (this.#isNeeded()) {
        this.#sinceMs = this.#state.nowMs();
        const target = log.endOffset();
        const truncations = this.#truncations;
        await log.sync();
        if (truncations !== this.#truncations) continue;
        this.#durableOffset = target;
        this.#durable(target);
      }
    } catch (error) {
      this.#state.fail(error);
    }
    this.#syncing = null;
  }
}
