/**
 * Periodic requests from a follower to its leader. They report listeners or versions that differ from those in the
 * voter set. With auto join, they also remove the node's previous, lost directory from the voter set and add the
 * current one. A leader applies its own update by the same rules.
 */
import { ErrorCode, errorName } from '../../protocol/error-codes.ts';
import type { RaftRequest, RaftResponse } from '../messages.ts';
import type { RaftState } from '../raft-state.ts';
import { repeat } from '../repeat.ts';
import type { Membership } from './membership.ts';
import { endpointsText, isSameVoter, SUPPORTED_KRAFT_VERSION, sameEndpoints, type Voter } from './voters.ts';

/** The time between two checks, in fetch timeouts. */
const INTERVAL_FACTOR = 3;
const UPDATES_BEFORE_WARNING = 2;

export class VoterUpdates {
  readonly #state: RaftState;
  readonly #membership: Membership;
  /** The number of consecutive updates that the leader has not accepted in time. */
  #timedOutUpdates = 0;
  /** In a static quorum, the last epoch whose leader accepted the update. */
  #reportedEpoch = -1;
  /** The most recently logged reason why this controller could not join. */
  #lastRejection = '';

  constructor(state: RaftState, membership: Membership) {
    this.#state = state;
    this.#membership = membership;
  }

  start(): void {
    const { timers, canVote = true, localEndpoints } = this.#state.options;
    if (!canVote || localEndpoints.length === 0) return;
    repeat(timers, this.#state.timeouts.fetchMs * INTERVAL_FACTOR, () => {
      void this.#update();
      return !this.#state.isClosed;
    });
  }

  async #update(): Promise<void> {
    const { quorum, addresses, isClosed } = this.#state;
    if (!isClosed && quorum.isLeader) return this.#updateOwnEntry();
    if (isClosed || quorum.role !== 'follower' || !quorum.hasFetched || quorum.leaderId < 0) return;
    const leader = addresses.leader(quorum.leaderId);
    const request = leader === null ? null : this.#neededRequest();
    if (leader === null || request === null) return;
    const { epoch } = quorum;
    const response = await this.#state.send(leader, request).catch(() => null);
    if (request.kind !== 'updateVoter') this.#logRejection(response);
    else this.#updateEnded(response, epoch);
  }

  async #updateOwnEntry(): Promise<void> {
    const request = this.#state.history.latest.kraftVersion < 1 ? null : this.#neededRequest();
    if (request?.kind === 'updateVoter') await this.#membership.update(request);
  }

  /** The response has no message, and a leader that is busy with another change also responds with a timeout. */
  #updateEnded(response: RaftResponse | null, epoch: number): void {
    if (response?.errorCode === ErrorCode.NONE) this.#reportedEpoch = epoch;
    const hasTimedOut = response === null || response.errorCode === ErrorCode.REQUEST_TIMED_OUT;
    this.#timedOutUpdates = hasTimedOut ? this.#timedOutUpdates + 1 : 0;
    if (this.#timedOutUpdates !== UPDATES_BEFORE_WARNING || this.#state.history.latest.kraftVersion < 1) return;
    const { logger, localEndpoints } = this.#state.options;
    logger.warn(
      `The quorum has not accepted this controller's address ${endpointsText(localEndpoints)}. Check advertised.listeners, and that the other controllers can reach that address`,
    );
  }

  /** Logs each reason once, so that an operator can see why a joining controller never becomes a voter. */
  #logRejection(response: RaftResponse | null): void {
    const { errorCode, errorMessage } = response ?? { errorCode: ErrorCode.REQUEST_TIMED_OUT, errorMessage: null };
    const reason = errorCode === ErrorCode.NONE ? '' : (errorMessage ?? errorName(errorCode));
    if (reason !== '' && reason !== this.#lastRejection) {
      this.#state.options.logger.warn(
        `This controller is not a voter yet, because the leader rejected its request: ${reason}`,
      );
    }
    this.#lastRejection = reason;
  }

  /** Returns null if the voter set is up to date for this node. */
  #neededRequest(): RaftRequest | null {
    const { quorum, history } = this.#state;
    const { clusterId, localEndpoints, autoJoin = false } = this.#state.options;
    const { voters, kraftVersion } = history.latest;
    const { local, epoch } = quorum;
    if (quorum.isVoter) {
      const self = voters.find((voter) => isSameVoter(voter, local));
      if (self === undefined || !this.#differs(self, kraftVersion, epoch)) return null;
      const range = SUPPORTED_KRAFT_VERSION;
      return { kind: 'updateVoter', clusterId, epoch, voter: local, endpoints: localEndpoints, kraftVersion: range };
    }
    if (!autoJoin || kraftVersion < 1) return null;
    const previous = voters.find(({ id }) => id === local.id);
    if (previous !== undefined) {
      return { kind: 'removeVoter', clusterId, voter: { id: previous.id, directoryId: previous.directoryId } };
    }
    const voter = { voter: local, endpoints: localEndpoints };
    return {
      kind: 'addVoter',
      clusterId,
      ...voter,
      timeoutMs: this.#state.timeouts.requestMs,
      ackWhenCommitted: false,
    };
  }

  /** The leader of a static quorum keeps the update only in memory, so it is sent once to each new leader. */
  #differs(self: Voter, kraftVersion: number, epoch: number): boolean {
    if (kraftVersion < 1) return this.#reportedEpoch !== epoch;
    const { min, max } = self.kraftVersion;
    const isOtherRange = min !== SUPPORTED_KRAFT_VERSION.min || max !== SUPPORTED_KRAFT_VERSION.max;
    return isOtherRange || !sameEndpoints(self.endpoints, this.#state.options.localEndpoints);
  }
}
