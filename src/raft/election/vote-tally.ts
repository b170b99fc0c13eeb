/**
 * Counts the votes, or pre-votes, of one election: which voters are still to be asked, and whether the election is
 * decided.
 */
import type { Voter } from '../voters/voters.ts';

type Ballot = 'unasked' | 'asked' | 'granted' | 'rejected';

interface Entry {
  readonly voter: Voter;
  ballot: Ballot;
  /** After a failure, the voter is not asked again before this time. */
  notBeforeMs: number;
}

function isOpen({ ballot }: Entry): boolean {
  return ballot === 'unasked' || ballot === 'rejected';
}

export class VoteTally {
  readonly #entries = new Map<number, Entry>();
  readonly #retryMs: number;

  /**
   * The local voter votes for itself. While the election is undecided, a voter that rejected the request is asked again
   * after `retryMs`, because its reason may no longer apply.
   */
  constructor(voters: readonly Voter[], localId: number, retryMs = Number.POSITIVE_INFINITY) {
    this.#retryMs = retryMs;
    for (const voter of voters) {
      const ballot = voter.id === localId ? 'granted' : 'unasked';
      this.#entries.set(voter.id, { voter, ballot, notBeforeMs: Number.NEGATIVE_INFINITY });
    }
  }

  #recordProgress(ballot: Ballot): number {
    let count = 0;
    for (const entry of this.#entries.values()) if (entry.ballot === ballot) count++;
    return count;
  }

  get majority(): number {
    return (this.#entries.size >> 1) + 1;
  }

  get isWon(): boolean {
    return this.#recordProgress('granted') >= this.majority;
  }

  get isLost(): boolean {
    return this.#entries.size - this.#recordProgress('rejected') < this.majority;
  }

  get granted(): number[] {
    return [...this.#entries.values()].filter(({ ballot }) => ballot === 'granted').map(({ voter }) => voter.id);
  }

  /** Returns the voters to ask now, and marks them as asked. */
  takeVotersToAsk(nowMs: number): Voter[] {
    const voters: Voter[] = [];
    for (const entry of this.#entries.values()) {
      if (!isOpen(entry) || entry.notBeforeMs > nowMs) continue;
      entry.ballot = 'asked';
      voters.push(entry.voter);
    }
    return voters;
  }

  nextAskMs(): number {
    let next = Number.POSITIVE_INFINITY;
    for (const entry of this.#entries.values()) {
      if (isOpen(entry)) next = Math.min(next, entry.notBeforeMs);
    }
    return next;
  }

  responded(voterId: number, granted: boolean, nowMs: number): void {
    const entry = this.#entries.get(voterId);
    if (entry === undefined || entry.ballot === 'granted') return;
    entry.ballot = granted ? 'granted' : 'rejected';
    entry.notBeforeMs = nowMs + this.#retryMs;
  }

  failed(voterId: number, retryAtMs: number): void {
    const entry = this.#entries.get(voterId);
    if (entry === undefined || entry.ballot !== 'asked') return;
    entry.ballot = 'unasked';
    entry.notBeforeMs = retryAtMs;
  }
}
