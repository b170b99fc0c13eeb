/**
 * How long a voter waits before it requests votes: either a random time, as in Kafka, or a fixed slot determined by its
 * rank among the voters.
 */
import { backoffMs } from '../../base/backoff.ts';
import type { QuorumOptions } from '../quorum-options.ts';
import type { Voter } from '../voters/voters.ts';

/** The interval between two voters' slots. An election, including its fsyncs, normally fits into it. */
const SLOT_MS = 75;
/** The delay before a rejected pre-vote is retried. */
export const PRE_VOTE_RETRY_MS = 2 * SLOT_MS;

/**
 * How many election timeouts a node that was removed from the voter set waits before it requests votes anyway. This
 * matters only if no other node can become leader.
 */
const REMOVED_VOTER_FACTOR = 4;

export class ElectionTiming {
  readonly #options: QuorumOptions;

  constructor(options: QuorumOptions) {
    this.#options = options;
  }

  electionTimeoutMs(): number {
    const { timeouts, random } = this.#options;
    return timeouts.electionMs + (timeouts.electionMs > 0 ? random.int(timeouts.electionMs) : 0);
  }

  /** The additional delay for a node that was removed from the voter set. */
  removedVoterDelayMs(): number {
    return this.#options.timeouts.electionMs * REMOVED_VOTER_FACTOR;
  }

  /** Returns this voter's slot by its rank among the voters, ignoring the voter `without`. */
  slotMs(voters: readonly Voter[], without = -1): number {
    let turn = 0;
    for (const { id } of voters) if (id < this.#options.localId && id !== without) turn++;
    return turn * SLOT_MS;
  }

  /** The delay before the first election after start-up. */
  firstMs(voters: readonly Voter[]): number {
    return this.#options.prompt ? this.slotMs(voters) : this.electionTimeoutMs();
  }

  /** The delay after a split vote. */
  splitBackoffMs(voters: readonly Voter[]): number {
    const { timeouts, random, prompt } = this.#options;
    if (prompt) return this.slotMs(voters) + random.int(SLOT_MS);
    return timeouts.electionBackoffMaxMs > 0 ? random.int(timeouts.electionBackoffMaxMs) : 0;
  }

  /**
   * The delay after the leader resigns. Its preferred successor starts an election immediately, and each later
   * successor waits twice as long as the previous one.
   */
  successorBackoffMs(place: number, voters: readonly Voter[]): number {
    if (place < 0) return this.#options.prompt ? this.slotMs(voters) : 0;
    if (place === 0) return 0;
    return backoffMs({ firstMs: SLOT_MS, maxMs: this.#options.timeouts.electionBackoffMaxMs }, place - 1);
  }
}
