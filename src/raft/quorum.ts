/**
 * One node's view of the quorum, as a pure state machine. Its inputs are time, messages, and the offset up to which the
 * local log is durable. Its outputs are state to persist, messages to send, and the node's new role.
 *
 * Invariants: the epoch never decreases; within an epoch the node votes for one candidate and follows one leader; the
 * caller must not act on a step or send its messages until its election state is durable.
 */
import { assert } from '../base/assert.ts';
import { ZERO_UUID } from '../base/uuid.ts';
import { ErrorCode } from '../protocol/error-codes.ts';
import { beginQuorumEpochRequest, endQuorumEpochRequest, voteRequest } from './election/election-requests.ts';
import { ElectionTiming, PRE_VOTE_RETRY_MS } from './election/election-timing.ts';
import type { ElectionState } from './election/quorum-state.ts';
import { grantsVote } from './election/vote-grant.ts';
import { VoteTally } from './election/vote-tally.ts';
import type {
  BeginQuorumEpochRequest,
  ElectionRequest,
  EndQuorumEpochRequest,
  FetchRequest,
  RaftResponse,
  ReplicaKey,
  VoteRequest,
} from './messages.ts';
import type { QuorumOptions, QuorumRole, QuorumSend, QuorumStep, StepWithResponse } from './quorum-options.ts';
import { FollowerFetch } from './replication/follower-fetch.ts';
import { LeaderState } from './replication/leader-state.ts';
import type { ResignationNotice, RoleState } from './role-state.ts';
import { isSameVoter, type Voter } from './voters/voters.ts';

const RESIGNED_BACKOFF_MS = 1_000;

export class Quorum {
  readonly #options: QuorumOptions;
  readonly #timing: ElectionTiming;
  #voters: readonly Voter[];
  #election: ElectionState;
  #state: RoleState;
  #highWatermark = -1;
  /** After a lost pre-vote, a closed connection does not trigger another election before this time. */
  #notBeforeMs = Number.NEGATIVE_INFINITY;
  // The output that the current step has accumulated.
  #persist = false;
  #sends: QuorumSend[] = [];
  #before: { readonly role: QuorumRole; readonly epoch: number; readonly leaderId: number };
  // This node's fetch as a follower.
  readonly #fetch = new FollowerFetch();
  /** Set if the leader is not responding, so that the next fetch asks another node who the leader is. */
  #asksOtherNode = false;

  constructor(options: QuorumOptions) {
    this.#options = options;
    this.#voters = options.voters;
    const lastLogEpoch = options.log.lastEpoch();
    this.#election =
      lastLogEpoch > options.election.epoch
        ? { epoch: lastLogEpoch, leaderId: -1, votedId: -1, votedDirectoryId: ZERO_UUID }
        : options.election;
    this.#timing = new ElectionTiming(options);
    const { nowMs } = options;
    const firstElectionMs = this.#isOnlyVoter() ? Number.NEGATIVE_INFINITY : nowMs + this.#timing.firstMs(this.#voters);
    this.#state = { role: 'unattached', electAtMs: firstElectionMs };
    if (this.#election.leaderId === options.localId) this.#state = this.#resignedState([], firstElectionMs);
    else if (this.#election.leaderId >= 0) this.#state = this.#followerState(nowMs);
    this.#before = this.#view();
  }

  // Accessors.

  get role(): QuorumRole {
    return this.#state.role;
  }

  get epoch(): number {
    return this.#election.epoch;
  }

  /** -1 if no leader is known. A leader that has resigned no longer counts as the leader, even on its own node. */
  get leaderId(): number {
    const { leaderId } = this.#election;
    return leaderId === this.#options.localId && !this.isLeader ? -1 : leaderId;
  }

  /** The candidate that this voter voted for in this epoch, possibly itself, or -1. */
  get votedId(): number {
    return this.isLeader ? this.#options.localId : this.#election.votedId;
  }

  get isLeader(): boolean {
    return this.#state.role === 'leader';
  }

  /** Null unless this node is the leader. */
  get leader(): LeaderState | null {
    return this.#state.role === 'leader' ? this.#state.leader : null;
  }

  /** The exclusive end of the committed log, or -1 until it is known. It never decreases. */
  get highWatermark(): number {
    return this.#highWatermark;
  }

  /** The offset at which this leader's epoch starts, or -1 if this node is not the leader. */
  get epochStartOffset(): number {
    return this.leader?.epochStartOffset ?? -1;
  }

  get voters(): readonly Voter[] {
    return this.#voters;
  }

  get local(): ReplicaKey {
    return { id: this.#options.localId, directoryId: this.#options.localDirectoryId };
  }

  /** Whether the node is a controller, and so is a voter or may become one at any time. */
  get canVote(): boolean {
    return this.#options.canVote;
  }

  get isVoter(): boolean {
    return this.canVote && this.#voters.some((voter) => isSameVoter(voter, this.local));
  }

  /** Returns the next election time, which is delayed for a removed voter and infinite for other non-voters. */
  #electionAt(atMs: number): number {
    if (this.isVoter) return atMs;
    const isNeeded = this.canVote && this.#options.wasVoter(this.#highWatermark);
    return isNeeded ? atMs + this.#timing.removedVoterDelayMs() : Number.POSITIVE_INFINITY;
  }

  #view() {
    return { role: this.role, epoch: this.epoch, leaderId: this.leaderId };
  }

  // Time.

  /** Advances the clock. */
  tick(nowMs: number): QuorumStep {
    return this.#step(nowMs);
  }

  /** The time at which `tick` must next be called if no message arrives first. */
  deadlineMs(): number {
    const state = this.#state;
    const fetch = this.#wantsFetch() ? this.#fetch.nextMs() : Number.POSITIVE_INFINITY;
    switch (state.role) {
      case 'unattached':
        return Math.min(fetch, this.#electionAt(state.electAtMs));
      case 'follower':
        return Math.min(fetch, this.#electionAt(state.fetchUntilMs));
      case 'prospective':
        return Math.min(state.untilMs, state.tally.nextAskMs());
      case 'candidate':
        return Math.min(state.untilMs, state.isBackingOff ? Number.POSITIVE_INFINITY : state.tally.nextAskMs());
      case 'leader':
        return Math.min(state.leader.checkQuorumAtMs, state.leader.nextAnnouncementMs());
      case 'resigned': {
        let next = state.electAtMs;
        for (const notice of state.notices.values()) if (!notice.inFlight) next = Math.min(next, notice.nextMs);
        return next;
      }
    }
  }

  /** Performs all transitions that are due and returns the accumulated output. */
  #step(nowMs: number): QuorumStep {
    const wasLeader = this.#before.role === 'leader';
    const epochBefore = this.#before.epoch;
    while (this.#advance(nowMs)) {}
    this.#queueRequests(nowMs);
    const after = this.#view();
    const { role, epoch, leaderId } = this.#before;
    this.#before = after;
    const step: QuorumStep = {
      election: this.#persist ? this.#election : null,
      sends: this.#sends,
      becameLeader: after.role === 'leader' && (!wasLeader || after.epoch !== epochBefore),
      lostLeadership: wasLeader && (after.role !== 'leader' || after.epoch !== epochBefore),
      changed: role !== after.role || epoch !== after.epoch || leaderId !== after.leaderId,
    };
    this.#persist = false;
    this.#sends = [];
    return step;
  }

  /** Performs one transition. Returns true if another may follow. */
  #advance(nowMs: number): boolean {
    const state = this.#state;
    switch (state.role) {
      case 'unattached':
        return nowMs >= this.#electionAt(state.electAtMs) && this.#elect(nowMs);
      case 'resigned':
        if (nowMs < state.electAtMs) return false;
        if (this.isVoter) return this.#elect(nowMs);
        // A non-voter discovers the next leader by fetching. It must not vote in the epoch that it led.
        this.#unattached(this.epoch + 1, nowMs);
        return true;
      case 'follower':
        return nowMs >= this.#electionAt(state.fetchUntilMs) && this.#elect(nowMs);
      case 'prospective':
        if (state.tally.isWon) return this.#becomeCandidate(nowMs);
        if (!state.tally.isLost && nowMs < state.untilMs) return false;
        return this.#retreat(nowMs);
      case 'candidate':
        if (state.tally.isWon && !state.isBackingOff) return this.#becomeLeader(state.tally.granted, nowMs);
        if (state.tally.isLost && !state.isBackingOff) {
          state.isBackingOff = true;
          state.untilMs = nowMs + this.#timing.splitBackoffMs(this.#voters);
        }
        return nowMs >= state.untilMs && this.#elect(nowMs);
      case 'leader':
        if (nowMs < state.leader.checkQuorumAtMs) return false;
        this.#resign(nowMs);
        return false;
    }
  }

  #queueRequests(nowMs: number): void {
    const state = this.#state;
    if (state.role === 'prospective' || (state.role === 'candidate' && !state.isBackingOff)) {
      const isPreVote = state.role === 'prospective';
      for (const voter of state.tally.takeVotersToAsk(nowMs))
        this.#send(voter.id, voteRequest(this.#options, this.epoch, voter, isPreVote));
    } else if (state.role === 'leader') {
      for (const voter of state.leader.takeDueAnnouncements(nowMs))
        this.#send(voter.id, beginQuorumEpochRequest(this.#options, this.epoch, voter));
    } else if (state.role === 'resigned') {
      for (const [id, notice] of state.notices) {
        if (notice.inFlight || notice.nextMs > nowMs) continue;
        notice.inFlight = true;
        this.#send(id, endQuorumEpochRequest(this.#options, this.epoch, state.successors));
      }
    }
  }

  #send(to: number, request: ElectionRequest): void {
    this.#sends.push({ to, request });
  }

  // Transitions.

  #enter(state: RoleState, election: ElectionState | null): void {
    if (election !== null) {
      assert(election.epoch >= this.#election.epoch, 'the epoch of a voter never decreases');
      this.#election = election;
      this.#persist = true;
    }
    this.#state = state;
    this.#asksOtherNode = false;
    this.#fetch.reset();
  }

  #followerState(nowMs: number): RoleState {
    return { role: 'follower', fetchUntilMs: nowMs + this.#options.timeouts.fetchMs, hasFetched: false };
  }

  #resignedState(successors: readonly ReplicaKey[], electAtMs: number, notified = this.#voters): RoleState {
    const notices = new Map<number, ResignationNotice>();
    for (const { id } of notified) {
      if (id !== this.#options.localId) notices.set(id, { inFlight: false, nextMs: Number.NEGATIVE_INFINITY });
    }
    return { role: 'resigned', notices, successors, electAtMs };
  }

  #isOnlyVoter(): boolean {
    return this.isVoter && this.#voters.length === 1;
  }

  /** Begins an election with a pre-vote, which a single voter does not need. */
  #elect(nowMs: number): boolean {
    if (this.#isOnlyVoter()) {
      const election = { epoch: this.epoch + 1, leaderId: -1, votedId: -1, votedDirectoryId: ZERO_UUID };
      this.#enter(this.#state, election);
      return this.#becomeLeader([this.#options.localId], nowMs);
    }
    const retryMs = this.#options.prompt ? PRE_VOTE_RETRY_MS : undefined;
    const tally = new VoteTally(this.#voters, this.#options.localId, retryMs);
    this.#enter({ role: 'prospective', tally, untilMs: nowMs + this.#timing.electionTimeoutMs() }, null);
    return true;
  }

  #becomeCandidate(nowMs: number): boolean {
    const { localId, localDirectoryId } = this.#options;
    const tally = new VoteTally(this.#voters, localId);
    const state: RoleState = {
      role: 'candidate',
      tally,
      untilMs: nowMs + this.#timing.electionTimeoutMs(),
      isBackingOff: false,
    };
    const epoch = this.epoch + 1;
    this.#enter(state, { epoch, leaderId: -1, votedId: localId, votedDirectoryId: localDirectoryId });
    return true;
  }

  #becomeLeader(granting: readonly number[], nowMs: number): boolean {
    const { localId, timeouts } = this.#options;
    const leader = new LeaderState({
      local: this.local,
      voters: this.#voters,
      granting,
      highWatermark: this.#highWatermark,
      fetchTimeoutMs: timeouts.fetchMs,
      nowMs,
    });
    const election = { epoch: this.epoch, leaderId: localId, votedId: -1, votedDirectoryId: ZERO_UUID };
    this.#enter({ role: 'leader', leader }, election);
    return false;
  }

  /** After a lost pre-vote, returns to following the previous leader, if there was one. */
  #retreat(nowMs: number): boolean {
    this.#notBeforeMs = nowMs + PRE_VOTE_RETRY_MS;
    const { leaderId } = this.#election;
    if (leaderId === this.#options.localId) {
      this.#enter(this.#resignedState([], nowMs + this.#timing.electionTimeoutMs()), null);
    } else if (leaderId >= 0) this.#enter(this.#followerState(nowMs), null);
    else this.#enter({ role: 'unattached', electAtMs: nowMs + this.#timing.electionTimeoutMs() }, null);
    return false;
  }

  /** A voter that was already waiting for an election keeps its deadline. */
  #unattached(epoch: number, nowMs: number): void {
    const state = this.#state;
    let electAtMs = nowMs + this.#timing.electionTimeoutMs();
    if (state.role === 'unattached') electAtMs = Math.min(electAtMs, state.electAtMs);
    else if (state.role === 'follower') electAtMs = Math.min(electAtMs, state.fetchUntilMs);
    this.#enter({ role: 'unattached', electAtMs }, { epoch, leaderId: -1, votedId: -1, votedDirectoryId: ZERO_UUID });
  }

  #follow(leaderId: number, epoch: number, nowMs: number): void {
    const isSameEpoch = epoch === this.epoch;
    const { votedId, votedDirectoryId } = this.#election;
    const vote = isSameEpoch ? { votedId, votedDirectoryId } : { votedId: -1, votedDirectoryId: ZERO_UUID };
    const election = { epoch, leaderId, ...vote };
    // This node led the epoch and has forgotten that, so it must not vote in it. If it is not a voter, the leader was
    // another directory with the same node id, which may still be leading.
    if (leaderId === this.#options.localId) {
      const notified = this.isVoter ? this.#voters : [];
      this.#enter(this.#resignedState([], nowMs + this.#timing.electionTimeoutMs(), notified), election);
    } else this.#enter(this.#followerState(nowMs), election);
  }

  /** Processes the leader and epoch contained in any message. */
  #discover(leaderId: number, epoch: number, nowMs: number): void {
    if (epoch > this.epoch) {
      if (leaderId >= 0) this.#follow(leaderId, epoch, nowMs);
      else this.#unattached(epoch, nowMs);
    } else if (epoch === this.epoch && leaderId >= 0 && this.#election.leaderId < 0) {
      this.#follow(leaderId, epoch, nowMs);
    }
  }

  #resign(nowMs: number): void {
    const { leader } = this;
    if (leader === null) return;
    const electAtMs = this.#isOnlyVoter() ? nowMs + RESIGNED_BACKOFF_MS : nowMs + this.#timing.electionTimeoutMs();
    this.#enter(this.#resignedState(leader.successors(), electAtMs), null);
  }

  /** Resigns as leader, because the controller's state cannot be trusted or the node is stopping. */
  resign(nowMs: number): QuorumStep {
    this.#resign(nowMs);
    return this.#step(nowMs);
  }

  /** The number of voters that have not yet acknowledged this node's resignation. */
  get pendingResignationNotices(): number {
    return this.#state.role === 'resigned' ? this.#state.notices.size : 0;
  }

  // Requests.

  #response(errorCode: number, granted?: boolean): RaftResponse {
    const head = {
      errorCode,
      errorMessage: null,
      leaderId: this.#election.leaderId,
      epoch: this.epoch,
      nodes: [],
    };
    return granted === undefined ? head : { ...head, granted };
  }

  #respond(errorCode: number, nowMs: number, granted?: boolean): StepWithResponse {
    // Take the step first, because the response depends on the resulting role.
    const step = this.#step(nowMs);
    return { step, response: this.#response(errorCode, granted) };
  }

  #isForThisVoter(key: ReplicaKey): boolean {
    const { localId, localDirectoryId } = this.#options;
    const isThisNode = key.id < 0 || key.id === localId;
    return isThisNode && (key.directoryId === ZERO_UUID || key.directoryId === localDirectoryId);
  }

  vote(request: VoteRequest, nowMs: number): StepWithResponse {
    if (request.clusterId !== null && request.clusterId !== this.#options.clusterId) return this.#wrongCluster(nowMs);
    const isIllegal = request.preVote ? request.lastEpoch > request.epoch : request.lastEpoch >= request.epoch;
    if (request.endOffset < 0 || request.lastEpoch < 0 || request.candidate.id < 0 || isIllegal) {
      return this.#respond(ErrorCode.INVALID_REQUEST, nowMs, false);
    }
    if (request.epoch < this.epoch) return this.#respond(ErrorCode.FENCED_LEADER_EPOCH, nowMs, false);
    if (request.epoch > this.epoch) this.#unattached(request.epoch, nowMs);
    if (!this.#isForThisVoter(request.voter)) return this.#respond(ErrorCode.INVALID_VOTER_KEY, nowMs, false);
    const { log, mayVoteFor } = this.#options;
    const granted = grantsVote(request, { log, mayVoteFor, state: this.#state, election: this.#election });
    if (granted && !request.preVote && this.#election.votedId < 0) {
      this.#enter(
        { role: 'unattached', electAtMs: nowMs + this.#timing.electionTimeoutMs() },
        {
          epoch: this.epoch,
          leaderId: -1,
          votedId: request.candidate.id,
          votedDirectoryId: request.candidate.directoryId,
        },
      );
    }
    return this.#respond(ErrorCode.NONE, nowMs, granted);
  }

  #wrongCluster(nowMs: number): StepWithResponse {
    const { step, response } = this.#respond(ErrorCode.INCONSISTENT_CLUSTER_ID, nowMs, false);
    return { step, response: { ...response, leaderId: -1, epoch: -1 } };
  }

  begin(request: BeginQuorumEpochRequest, nowMs: number): StepWithResponse {
    if (request.clusterId !== null && request.clusterId !== this.#options.clusterId) return this.#wrongCluster(nowMs);
    if (request.leaderId < 0) return this.#respond(ErrorCode.INVALID_REQUEST, nowMs);
    if (request.epoch < this.epoch) return this.#respond(ErrorCode.FENCED_LEADER_EPOCH, nowMs);
    this.#discover(request.leaderId, request.epoch, nowMs);
    // The leader itself has made contact, so stop looking for another one.
    const isBack = this.role === 'prospective' && this.#election.leaderId === request.leaderId;
    if (isBack) this.#enter(this.#followerState(nowMs), null);
    return this.#respond(this.#isForThisVoter(request.voter) ? ErrorCode.NONE : ErrorCode.INVALID_VOTER_KEY, nowMs);
  }

  end(request: EndQuorumEpochRequest, nowMs: number): StepWithResponse {
    if (request.clusterId !== null && request.clusterId !== this.#options.clusterId) return this.#wrongCluster(nowMs);
    if (request.leaderId < 0) return this.#respond(ErrorCode.INVALID_REQUEST, nowMs);
    if (request.epoch < this.epoch) return this.#respond(ErrorCode.FENCED_LEADER_EPOCH, nowMs);
    this.#discover(request.leaderId, request.epoch, nowMs);
    const state = this.#state;
    if (state.role === 'follower' && this.#election.leaderId === request.leaderId) {
      const place = request.candidates.findIndex(({ id }) => id === this.#options.localId);
      state.fetchUntilMs = Math.min(state.fetchUntilMs, nowMs + this.#timing.successorBackoffMs(place, this.#voters));
      state.hasFetched = false;
    }
    return this.#respond(ErrorCode.NONE, nowMs);
  }

  /** Records a replica's fetch from this leader. Returns true if the high watermark advanced. */
  fetched(request: FetchRequest, nowMs: number): boolean {
    const { leader } = this;
    assert(leader !== null, 'only a leader counts fetches');
    const mayAdvance = leader.fetched(request.replica, request.offset, this.#options.log.endOffset(), nowMs);
    return mayAdvance && this.#advanceHighWatermark(leader);
  }

  // Responses.

  /** Processes the response to a request from an earlier step. */
  responded(request: ElectionRequest, response: RaftResponse, to: number, nowMs: number): QuorumStep {
    const state = this.#state;
    const isCurrent = request.epoch === this.epoch;
    const retryAtMs = nowMs + this.#options.timeouts.retryBackoffMs;
    if (request.kind === 'vote') {
      const isOwnElection = isCurrent && state.role === (request.preVote ? 'prospective' : 'candidate');
      if (isOwnElection && (state.role === 'prospective' || state.role === 'candidate')) {
        // A voter that does not support pre-votes is assumed to grant the real vote.
        const isTooOld = request.preVote && this.isVoter && response.errorCode === ErrorCode.UNSUPPORTED_VERSION;
        const isFailure = !isTooOld && response.errorCode !== ErrorCode.NONE && response.epoch < this.epoch;
        const isGranted = response.granted === true && response.errorCode === ErrorCode.NONE;
        if (isFailure) state.tally.failed(to, retryAtMs);
        else state.tally.responded(to, isTooOld || isGranted, nowMs);
      }
    } else if (request.kind === 'begin') {
      // A voter that rejects the request, for example because of its directory id, would reject an immediate retry too.
      if (isCurrent && state.role === 'leader') state.leader.notified(to, nowMs + this.#options.timeouts.fetchMs / 2);
    } else if (isCurrent && state.role === 'resigned') state.notices.delete(to);
    this.#discover(response.leaderId, response.epoch, nowMs);
    return this.#step(nowMs);
  }

  /** Called when a request from an earlier step got no response. */
  failed(request: ElectionRequest, to: number, nowMs: number): QuorumStep {
    const state = this.#state;
    const retryAtMs = nowMs + this.#options.timeouts.retryBackoffMs;
    if (request.epoch === this.epoch) {
      if (state.role === 'leader') state.leader.notified(to, retryAtMs);
      else if (state.role === 'resigned') {
        const notice = state.notices.get(to);
        if (notice !== undefined) Object.assign(notice, { inFlight: false, nextMs: retryAtMs });
      } else if (request.kind === 'vote' && state.role === (request.preVote ? 'prospective' : 'candidate')) {
        if (state.role === 'prospective' || state.role === 'candidate') state.tally.failed(to, retryAtMs);
      }
    }
    return this.#step(nowMs);
  }

  /** Called when the response to another request, such as a fetch, identifies a leader. */
  discovered(leaderId: number, epoch: number, nowMs: number): QuorumStep {
    this.#discover(leaderId, epoch, nowMs);
    return this.#step(nowMs);
  }

  /** Called when a node refuses a reconnect. Its process has exited, so there is no point in waiting for it. */
  gone(nodeId: number, nowMs: number): QuorumStep {
    const state = this.#state;
    if (state.role === 'follower' && this.#election.leaderId === nodeId) {
      const electAtMs = Math.max(nowMs + this.#timing.slotMs(this.#voters, nodeId), this.#notBeforeMs);
      state.fetchUntilMs = Math.min(state.fetchUntilMs, electAtMs);
      state.hasFetched = false;
    }
    // A candidate that cannot win without that node's vote moves on to the next epoch sooner.
    if (state.role === 'candidate') state.tally.responded(nodeId, false, nowMs);
    // A resigned leader stops waiting for that node's acknowledgement.
    if (state.role === 'resigned') state.notices.delete(nodeId);
    return this.#step(nowMs);
  }

  // This node's fetches.

  #wantsFetch(): boolean {
    return this.role === 'follower' || this.role === 'unattached';
  }

  /** Starts a fetch if one is due, or returns null. `from` is the leader, or -1 for any node that may know it. */
  takeFetch(nowMs: number): { readonly from: number; readonly generation: number } | null {
    const generation = this.#wantsFetch() ? this.#fetch.take(nowMs) : null;
    if (generation === null) return null;
    return { from: this.role === 'follower' && !this.#asksOtherNode ? this.#election.leaderId : -1, generation };
  }

  /** Reports whether the response to this fetch is still valid. */
  isCurrentFetch(generation: number): boolean {
    return this.#fetch.isCurrent(generation);
  }

  /** Whether this follower has received a response from the leader of this epoch. */
  get hasFetched(): boolean {
    return this.#state.role === 'follower' && this.#state.hasFetched;
  }

  /** Resets the fetch timeout. Called when the leader responds, and again once the fetched records are written. */
  leaderResponded(nowMs: number): void {
    const state = this.#state;
    if (state.role !== 'follower') return;
    state.fetchUntilMs = nowMs + this.#options.timeouts.fetchMs;
    state.hasFetched = true;
  }

  /** Called when a fetch completes. Its records have been written and, on a voter, are durable. */
  fetchEnded(generation: number, ok: boolean, nowMs: number): void {
    if (!this.isCurrentFetch(generation)) return;
    this.#fetch.ended(ok ? Number.NEGATIVE_INFINITY : nowMs + this.#options.timeouts.retryBackoffMs);
    // While the leader is not responding, a node that cannot start an election also asks other nodes.
    this.#asksOtherNode = !ok && !this.isVoter && !this.#asksOtherNode;
  }

  // The log.

  /** New voters count as soon as they are in the log. Returns true if the high watermark advanced. */
  updateVoters(voters: readonly Voter[], nowMs: number): boolean {
    this.#voters = voters;
    const { leader } = this;
    return leader?.updateVoters(voters, nowMs) === true && this.#advanceHighWatermark(leader);
  }

  /** Records the offset at which the first batch of the epoch was appended. */
  epochBegins(offset: number): void {
    assert(this.leader !== null, 'only a leader begins an epoch');
    this.leader.epochBegins(offset);
  }

  /** Records that the local log is durable up to `endOffset`. Returns true if the high watermark advanced. */
  localLogIsDurable(endOffset: number): boolean {
    const { leader } = this;
    if (leader === null || !leader.localLogIsDurable(endOffset)) return false;
    return this.#advanceHighWatermark(leader);
  }

  /** Adopts the leader's high watermark, capped at the local log end offset. Returns true if it advanced. */
  leaderCommitted(highWatermark: number): boolean {
    const end = Math.min(highWatermark, this.#options.log.endOffset());
    if (end <= this.#highWatermark) return false;
    this.#highWatermark = end;
    return true;
  }

  #advanceHighWatermark(leader: LeaderState): boolean {
    if (leader.highWatermark <= this.#highWatermark) return false;
    this.#highWatermark = leader.highWatermark;
    return true;
  }
}
