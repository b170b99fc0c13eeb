/**
 * A leader's view of one follower: its fetch position and when it was last caught up. As in Kafka, "caught up" looks
 * one fetch back: a follower that reaches the leader's log end offset as of its previous fetch was caught up at that
 * time, even if more records have arrived since.
 */

/** The offset of a follower that has not fetched since this broker became leader. */
export const UNKNOWN_OFFSET = -1;
/** The broker epoch of a follower that has not fetched yet. */
const NO_FETCH_YET = -2;

/** A replica's fetch of one partition, as its leader records it. */
export interface ReplicaFetch {
  readonly replicaId: number;
  /** -1 if the request version has no broker epoch, in which case it is not checked. */
  readonly brokerEpoch: number;
  readonly fetchOffset: number;
  readonly logStartOffset: number;
  /** Monotonic time. */
  readonly nowMs: number;
}

export class RemoteReplica {
  readonly brokerId: number;
  logEndOffset = UNKNOWN_OFFSET;
  logStartOffset = UNKNOWN_OFFSET;
  lastCaughtUpMs = Number.NEGATIVE_INFINITY;
  lastFetchMs = Number.NEGATIVE_INFINITY;
  brokerEpoch = NO_FETCH_YET;
  /** The replica is in the ISR or proposed for it, so the high watermark waits for it. */
  inMaximalIsr = false;
  /** The replica is an eligible leader replica (KIP-966), so it can be elected without fetching again. */
  inElr = false;
  /** The leader's log end offset at this follower's last fetch. */
  #leaderEndAtLastFetch = UNKNOWN_OFFSET;

  constructor(brokerId: number) {
    this.brokerId = brokerId;
  }

  /** Resets the state when this broker becomes leader and knows only whether the follower was in the ISR. */
  reset(inIsr: boolean, nowMs: number): void {
    this.logEndOffset = UNKNOWN_OFFSET;
    this.logStartOffset = UNKNOWN_OFFSET;
    this.#leaderEndAtLastFetch = UNKNOWN_OFFSET;
    this.lastFetchMs = Number.NEGATIVE_INFINITY;
    this.lastCaughtUpMs = inIsr ? nowMs : Number.NEGATIVE_INFINITY;
    this.brokerEpoch = NO_FETCH_YET;
  }

  /** Starts a new epoch under the same leader: positions are kept and the lag timers restart. */
  beginEpoch(inIsr: boolean, leaderEnd: number, nowMs: number): void {
    this.#leaderEndAtLastFetch = leaderEnd;
    this.lastFetchMs = inIsr ? nowMs : Number.NEGATIVE_INFINITY;
    this.lastCaughtUpMs = this.lastFetchMs;
  }

  fetched(fetch: ReplicaFetch, leaderEnd: number): void {
    if (fetch.fetchOffset >= leaderEnd) {
      this.lastCaughtUpMs = Math.max(this.lastCaughtUpMs, fetch.nowMs);
    } else if (fetch.fetchOffset >= this.#leaderEndAtLastFetch) {
      this.lastCaughtUpMs = Math.max(this.lastCaughtUpMs, this.lastFetchMs);
    }
    this.logEndOffset = fetch.fetchOffset;
    this.logStartOffset = fetch.logStartOffset;
    this.#leaderEndAtLastFetch = Math.max(this.#leaderEndAtLastFetch, leaderEnd);
    this.lastFetchMs = fetch.nowMs;
    this.brokerEpoch = fetch.brokerEpoch;
  }

  /** Records that the follower kept fetching from `offset` until `lastFetchMs`, while that was the log end offset. */
  stayedAt(offset: number, lastFetchMs: number): void {
    if (!this.inMaximalIsr || this.logEndOffset !== offset) return;
    this.lastFetchMs = Math.max(this.lastFetchMs, lastFetchMs);
    this.lastCaughtUpMs = Math.max(this.lastCaughtUpMs, lastFetchMs);
  }

  isAheadOf({ fetchOffset, logStartOffset, brokerEpoch }: ReplicaFetch): boolean {
    return this.logEndOffset > fetchOffset || this.logStartOffset > logStartOffset || this.brokerEpoch > brokerEpoch;
  }

  /**
   * Stops writes from waiting for this replica until it has caught up again. Kafka keeps waiting for
   * replica.lag.time.max.ms, even though the replica's log directory may have failed while its broker is alive.
   */
  leftIsr(): void {
    this.lastCaughtUpMs = Number.NEGATIVE_INFINITY;
  }

  isCaughtUp(leaderEnd: number, nowMs: number, maxLagMs: number): boolean {
    return this.logEndOffset === leaderEnd || nowMs - this.lastCaughtUpMs <= maxLagMs;
  }
}
