/**
 * A leader's view of one partition's replicas: the committed ISR, the proposed ISR, and each follower's position.
 *
 * Invariant: the maximal ISR contains every broker that the controller may consider a member, that is, the committed
 * ISR plus any additions in flight. The high watermark waits for the whole maximal ISR, so every member has the records
 * below it whether or not the proposal succeeds.
 */
import { RemoteReplica, UNKNOWN_OFFSET } from './remote-replica.ts';

/** The part of a broker's registration that decides whether its replica may join an ISR. */
export interface PeerBroker {
  readonly epoch: number;
  readonly fenced: boolean;
  readonly inControlledShutdown: boolean;
}

export interface PartitionReplicasOptions {
  readonly nodeId: number;
  /** Returns the broker's registration in the committed metadata. */
  readonly peer: (brokerId: number) => PeerBroker | undefined;
  /** `replica.lag.time.max.ms`. */
  readonly maxLagMs: () => number;
}

const NO_REPLICAS: readonly number[] = [];

export class PartitionReplicas {
  readonly #options: PartitionReplicasOptions;
  #assigned: readonly number[] = NO_REPLICAS;
  #isr: readonly number[] = NO_REPLICAS;
  #proposedIsr: readonly number[] | null = null;
  #remotes: RemoteReplica[] = [];

  constructor(options: PartitionReplicasOptions) {
    this.#options = options;
  }

  get assigned(): readonly number[] {
    return this.#assigned;
  }

  get isr(): readonly number[] {
    return this.#isr;
  }

  /** The followers: every replica except this broker's. */
  get remotes(): readonly RemoteReplica[] {
    return this.#remotes;
  }

  find(brokerId: number): RemoteReplica | undefined {
    for (const remote of this.#remotes) if (remote.brokerId === brokerId) return remote;
    return undefined;
  }

  /**
   * Applies an assignment and ISR from the metadata. Remaining followers keep their positions; a pending proposal is
   * dropped.
   */
  assign(assigned: readonly number[], isr: readonly number[]): void {
    const { nodeId } = this.#options;
    if (assigned !== this.#assigned) {
      const before = this.#remotes;
      this.#remotes = assigned
        .filter((id) => id !== nodeId)
        .map((id) => before.find((remote) => remote.brokerId === id) ?? new RemoteReplica(id));
      this.#assigned = assigned;
    }
    this.commit(isr);
  }

  /** Applies an ISR that the controller has committed and clears any pending proposal. */
  commit(isr: readonly number[]): void {
    for (const remote of this.#remotes) {
      if (this.#isr.includes(remote.brokerId) && !isr.includes(remote.brokerId)) remote.leftIsr();
    }
    this.#isr = isr;
    this.#proposedIsr = null;
    this.#markMaximal();
  }

  /** Records a proposed ISR. Until the controller responds, the members of both ISRs count. */
  propose(isr: readonly number[]): void {
    this.#proposedIsr = isr;
    this.#markMaximal();
  }

  /** Drops a proposal that was rejected and had no effect. */
  withdraw(): void {
    this.commit(this.#isr);
  }

  /** Starts a new epoch led by this broker. `isNewLeader` means that another broker led the previous epoch. */
  beginEpoch(isNewLeader: boolean, leaderEnd: number, nowMs: number): void {
    for (const remote of this.#remotes) {
      const inIsr = this.#isr.includes(remote.brokerId);
      if (isNewLeader) remote.reset(inIsr, nowMs);
      else remote.beginEpoch(inIsr, leaderEnd, nowMs);
    }
  }

  /**
   * Returns the upper bound for the high watermark: the lowest log end offset among the leader, the maximal ISR and
   * followers about to join it. Including the last group keeps the high watermark from passing a follower just before
   * it joins. `ownEnd` may be below the leader's log end offset.
   */
  committedEnd(ownEnd: number, leaderEnd: number, nowMs: () => number): number {
    let end = ownEnd;
    for (const remote of this.#remotes) {
      if (remote.logEndOffset >= end) continue;
      if (remote.inMaximalIsr || this.#isJoining(remote, leaderEnd, nowMs())) end = remote.logEndOffset;
    }
    return end;
  }

  /** Returns the lowest log start offset among the replicas that are live or can be elected. DeleteRecords waits for it. */
  lowWatermark(ownStart: number): number {
    let low = ownStart;
    for (const remote of this.#remotes) {
      if (remote.logStartOffset >= low) continue;
      if (remote.inElr || this.#options.peer(remote.brokerId)?.fenced === false) low = remote.logStartOffset;
    }
    return low;
  }

  /** Returns the ISR members that have lagged for too long. */
  outOfSync(leaderEnd: number, nowMs: number): number[] {
    const { nodeId, maxLagMs } = this.#options;
    return this.#isr.filter((id) => id !== nodeId && this.find(id)?.isCaughtUp(leaderEnd, nowMs, maxLagMs()) !== true);
  }

  /**
   * Reports whether a replica may be proposed for the ISR (KIP-841, KIP-903): its broker is not fenced or shutting
   * down, and its fetches carried the broker's current epoch, so they were not sent before a restart.
   */
  isEligible(remote: RemoteReplica): boolean {
    const peer = this.#options.peer(remote.brokerId);
    if (!peer || peer.fenced || peer.inControlledShutdown) return false;
    return remote.brokerEpoch === -1 || remote.brokerEpoch === peer.epoch;
  }

  /** Reports whether a fetch was sent before its broker restarted. */
  isStale(brokerId: number, brokerEpoch: number): boolean {
    if (brokerEpoch === -1) return false;
    const peer = this.#options.peer(brokerId);
    return peer !== undefined && !peer.fenced && peer.epoch > brokerEpoch;
  }

  /** Returns the broker epoch to send in a proposal, or -1 if the follower has not reported one. */
  brokerEpochOf(brokerId: number): number {
    return Math.max(-1, this.find(brokerId)?.brokerEpoch ?? -1);
  }

  #isJoining(remote: RemoteReplica, leaderEnd: number, nowMs: number): boolean {
    if (remote.logEndOffset === UNKNOWN_OFFSET) return false;
    return remote.isCaughtUp(leaderEnd, nowMs, this.#options.maxLagMs()) && this.isEligible(remote);
  }

  #markMaximal(): void {
    for (const remote of this.#remotes) {
      const id = remote.brokerId;
      remote.inMaximalIsr = this.#isr.includes(id) || this.#proposedIsr?.includes(id) === true;
    }
  }
}
