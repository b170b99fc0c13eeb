/**
 * The kraft.version and the voter set at each offset of the log. A change takes effect as soon as it is in the log, and
 * is undone if the log is truncated. A snapshot records the values at its end offset.
 */
import { assert } from '../../base/assert.ts';
import type { ControlContent } from '../log/control-records.ts';
import type { ReplicaKey } from '../messages.ts';
import { isSameVoter, type Voter } from './voters.ts';

export interface QuorumContent {
  readonly kraftVersion: number;
  readonly voters: readonly Voter[];
}

interface Entry extends QuorumContent {
  /** The offset of the control batch, or -1 for values from a snapshot or the configuration. */
  readonly offset: number;
}

export class VoterHistory {
  /** Sorted by offset, never empty. */
  #entries: Entry[];

  constructor(start: QuorumContent) {
    this.#entries = [{ ...start, offset: -1 }];
  }

  get latest(): QuorumContent {
    return this.#entries.at(-1) as Entry;
  }

  /** The offset of the batch that set the current voters or version, or -1 if they did not come from the log. */
  get latestOffset(): number {
    return (this.#entries.at(-1) as Entry).offset;
  }

  /** The content that was in effect before `offset`. */
  at(offset: number): QuorumContent {
    return this.#entries.findLast((entry) => entry.offset < offset) ?? (this.#entries[0] as Entry);
  }

  /**
   * Reports whether the replica was a voter before changes that are not known to be committed. It may have the only log
   * that is long enough to win an election (section 4.2.2 of Ongaro's thesis). Returns false if its node id is a voter
   * now, even with another directory.
   */
  wasVoter(key: ReplicaKey, highWatermark: number): boolean {
    if (this.latest.voters.some(({ id }) => id === key.id)) return false;
    const committed = this.#entries.findLastIndex(({ offset }) => offset < highWatermark);
    const before = this.#entries.slice(Math.max(0, committed), -1);
    return before.some(({ voters }) => voters.some((voter) => isSameVoter(voter, key)));
  }

  /** Records the control batch at `offset`. Returns true if it changes the voters or the version. */
  take(offset: number, control: ControlContent): boolean {
    if (control.kraftVersion === undefined && control.voters === undefined) return false;
    assert(offset > this.latestOffset, 'control batches come in order');
    const { kraftVersion, voters } = this.latest;
    this.#entries.push({
      offset,
      kraftVersion: control.kraftVersion ?? kraftVersion,
      voters: control.voters ?? voters,
    });
    return true;
  }

  /** Undoes the changes at or after `offset`. Returns true if there were any. */
  truncateTo(offset: number): boolean {
    const before = this.#entries.length;
    this.#entries = this.#entries.filter((entry) => entry.offset < offset);
    return this.#entries.length < before;
  }

  /** Restarts the history from a snapshot. */
  restart(start: QuorumContent): void {
    this.#entries = [{ ...start, offset: -1 }];
  }
}
