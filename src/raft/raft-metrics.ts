/** Counters of this node's activity in the metadata quorum. */
import { Histogram } from '../base/histogram.ts';
import type { QuorumRole } from './quorum-options.ts';

export class RaftMetrics {
  /** Records appended as the leader. */
  recordsAppended = 0;
  /** Records fetched as a follower or observer. */
  recordsFetched = 0;
  /** The time from this node starting an election until it knows a leader. */
  readonly electionTimes = new Histogram();
  #electionSinceMs: number | null = null;

  roleChanged(role: QuorumRole, leaderId: number, nowMs: number): void {
    if (role === 'prospective' || role === 'candidate') {
      this.#electionSinceMs ??= nowMs;
      return;
    }
    if (leaderId < 0 || this.#electionSinceMs === null) return;
    this.electionTimes.record(Math.round((nowMs - this.#electionSinceMs) * 1000));
    this.#electionSinceMs = null;
  }
}
