/**
 * Runs the Quorum state machine over a log and a transport. It persists election state before acting on it, appends the
 * leader's records with group commit, follows other leaders, and delivers committed batches to listeners in order.
 *
 * Invariants: no request or response is sent before the election state that it depends on is durable; a batch counts
 * towards this voter's progress only after its fsync; a failed write or fsync stops the node and is never retried.
 */
import { assert } from '../base/assert.ts';
import { causeText } from '../base/logger.ts';
import { ErrorCode } from '../protocol/error-codes.ts';
import type { Clock, TimerHandle, Timers } from '../runtime/runtime.ts';
import { type ElectionState, QuorumStateFile } from './election/quorum-state.ts';
import { CommittedDelivery } from './log/committed-delivery.ts';
import { kraftVersionRecord, kraftVotersRecord } from './log/control-records.ts';
import { dynamicVoter, epochRecords } from './log/epoch-records.ts';
import { LogSync } from './log/log-sync.ts';
import { LogWriter } from './log/log-writer.ts';
import { checkKraftVersion, loadQuorumLog } from './log/quorum-log.ts';
import { cleanSnapshots, snapshotBatches } from './log/snapshot-files.ts';
import type { BeginQuorumEpochRequest, NodeAddress, RaftRequest, RaftResponse, VoteRequest } from './messages.ts';
import type { Quorum } from './quorum.ts';
import type { QuorumSend, QuorumStep, StepWithResponse } from './quorum-options.ts';
import {
  type LeaderAndEpoch,
  NotLeaderError,
  type QuorumDescription,
  type RaftClient,
  type RaftListener,
  type ReplicaProgress,
  type SnapshotId,
} from './raft-client.ts';
import type { RaftMetrics } from './raft-metrics.ts';
import type { RaftNodeOptions } from './raft-options.ts';
import { type RaftActions, RaftState } from './raft-state.ts';
import { repeat } from './repeat.ts';
import { FetchServer } from './replication/fetch-server.ts';
import type { Progress } from './replication/leader-state.ts';
import { LogFollower } from './replication/log-follower.ts';
import { Membership } from './voters/membership.ts';
import { VoterUpdates } from './voters/voter-updates.ts';
import type { Voter } from './voters/voters.ts';

const CLEAN_INTERVAL_MS = 60_000;
/** How long a stopping leader waits for the voters to acknowledge its resignation. */
const RESIGNATION_TIMEOUT_MS = 500;

export class RaftNode implements RaftClient {
  readonly #state: RaftState;
  readonly #options: RaftNodeOptions;
  readonly #quorumState: QuorumStateFile;
  readonly #delivery: CommittedDelivery;
  readonly #fetchServer: FetchServer;
  readonly #sync: LogSync;
  readonly #writer: LogWriter;
  readonly #follower: LogFollower;
  readonly #membership: Membership;
  readonly #voterUpdates: VoterUpdates;
  readonly #timer: DeadlineTimer;
  #onResigned: (() => void) | null = null;
  #started = false;
  #unwrittenElection: ElectionState | null = null;

  constructor(options: RaftNodeOptions) {
    const state = new RaftState(options);
    const actions: RaftActions = {
      take: (step) => this.#take(step),
      committed: () => this.#committed(),
      votersChanged: () => this.#votersChanged(),
    };
    this.#state = state;
    this.#options = options;
    this.#quorumState = new QuorumStateFile(options.files, `${options.directory}/quorum-state`);
    this.#timer = new DeadlineTimer(options.clock, options.timers, () => {
      state.whileOpen(() => this.#take(this.#quorum.tick(state.nowMs())));
    });
    this.#delivery = new CommittedDelivery(state);
    this.#sync = new LogSync(state, (offset) => this.#durable(offset));
    this.#fetchServer = new FetchServer(state, actions);
    this.#writer = new LogWriter(state, { sync: this.#sync, fetchServer: this.#fetchServer }, actions);
    const parts = { writer: this.#writer, sync: this.#sync, delivery: this.#delivery };
    this.#follower = new LogFollower(state, parts, actions);
    this.#membership = new Membership(state, this.#writer);
    this.#voterUpdates = new VoterUpdates(state, this.#membership);
  }

  get #quorum(): Quorum {
    return this.#state.quorum;
  }

  get nodeId(): number {
    return this.#options.nodeId;
  }

  get clusterId(): string {
    return this.#options.clusterId;
  }

  // Start and stop.

  /** Loads the snapshots and the log. If this node is the only voter, it becomes leader immediately. */
  start(): void {
    assert(!this.#started, 'raft starts once');
    this.#started = true;
    const { log, staticVoters, transport } = this.#options;
    const { snapshots } = this.#state;
    snapshots.open();
    this.#state.begin(loadQuorumLog(log, snapshots, staticVoters), this.#quorumState.read());
    this.#writer.queue.startAt(log.endOffset());
    transport?.start({ refused: (address) => this.#refused(address) });
    if (transport) this.#watchOthers();
    this.#state.whileOpen(() => this.#take(this.#quorum.tick(this.#state.nowMs())));
    repeat(this.#options.timers, CLEAN_INTERVAL_MS, () => {
      this.#state.whileOpen(() => cleanSnapshots(snapshots, this.#options));
      return !this.#state.isClosed;
    });
  }

  #watchOthers(): void {
    const { timers, logger } = this.#options;
    const { timeouts } = this.#state;
    this.#voterUpdates.start();
    repeat(timers, Math.max(1, timeouts.fetchMs), () => {
      if (this.#quorum.isLeader && this.#sync.isStalled) {
        logger.warn('The metadata log cannot be written: this node resigns, so that another voter can lead');
        this.resign(this.#quorum.epoch);
      }
      return !this.#state.isClosed;
    });
  }

  /**
   * Writes and syncs the scheduled records, and resigns if this node is the leader. The log's creator is responsible
   * for closing it.
   */
  async close(): Promise<void> {
    if (this.#state.isClosed) return;
    if (this.#started) {
      this.#writer.queue.drain();
      await this.#sync.whenDurable();
      await this.#resignBeforeClose();
    }
    this.#state.isClosed = true;
    this.#timer.cancel();
    this.#fetchServer.wake();
    this.#options.transport?.close();
  }

  async #resignBeforeClose(): Promise<void> {
    if (this.#state.isClosed || !this.#quorum.isLeader || this.#quorum.voters.length <= 1) return;
    const { promise, resolve } = Promise.withResolvers<void>();
    this.#onResigned = resolve;
    const timer = this.#options.timers.after(RESIGNATION_TIMEOUT_MS, resolve, { unref: true });
    this.#state.whileOpen(() => this.#take(this.#quorum.resign(this.#state.nowMs())));
    await promise;
    timer.cancel();
  }

  /** Called when everything before `offset` is durable on this node. */
  #durable(offset: number): void {
    if (this.#unwrittenElection !== null && !this.#state.isClosed) this.#writeElection(this.#unwrittenElection);
    if (this.#quorum.localLogIsDurable(offset)) this.#committed();
    // Records that other voters have already committed may have been waiting for this log to become readable.
    else if (!this.#state.isClosed) this.#delivery.deliver();
  }

  // The quorum.

  /** Persists the election state, then performs the step's other actions. */
  #take(step: QuorumStep): void {
    if (step.election !== null) this.#persist(step.election);
    if (step.lostLeadership) {
      this.#writer.queue.drop(this.#options.log.endOffset());
      this.#membership.lostLeadership();
    }
    if (step.becameLeader) this.#beginEpoch();
    else if (step.changed) this.#logRole();
    for (const send of step.sends) this.#send(send);
    if (step.changed) {
      this.#state.metrics.roleChanged(this.#quorum.role, this.#quorum.leaderId, this.#state.nowMs());
      this.#delivery.notifyLeaderChange();
      this.#fetchServer.wake();
    }
    if (this.#quorum.pendingResignationNotices === 0) this.#onResigned?.();
    this.#follower.fetchIfDue();
    if (!this.#state.isClosed) this.#timer.arm(this.#quorum.deadlineMs());
  }

  /**
   * Writing to a disk that hangs would block the whole node. A new epoch or leader can wait for the disk, because a
   * stalled voter neither votes nor confirms records; a vote or this node's own leadership cannot.
   */
  #persist(election: ElectionState): void {
    const mayWait = this.#sync.isStalled && election.votedId < 0 && election.leaderId !== this.nodeId;
    if (mayWait) this.#unwrittenElection = election;
    else this.#writeElection(election);
  }

  #writeElection(election: ElectionState): void {
    this.#unwrittenElection = null;
    const voterIds = this.#quorum.voters.map((voter) => voter.id);
    this.#quorumState.write(election, this.#state.history.latest.kraftVersion, voterIds);
  }

  #logRole(): void {
    const { role, epoch, leaderId } = this.#quorum;
    const { logger, nodeId } = this.#options;
    logger.info(`Completed transition to ${role}(localId=${nodeId}, epoch=${epoch}, leaderId=${leaderId})`);
  }

  #send({ to, request }: QuorumSend): void {
    const { logger } = this.#options;
    const sent =
      request.kind === 'vote' ? this.#requestVote(to, request) : this.#sendTo(this.#state.addresses.voter(to), request);
    sent.then(
      (response) =>
        this.#state.whileOpen(() => {
          this.#state.addresses.learn(response.nodes);
          this.#take(this.#quorum.responded(request, response, to, this.#state.nowMs()));
        }),
      (error: unknown) => {
        logger.debug(`No response to ${request.kind} from node ${to}: ${causeText(error)}`);
        this.#state.whileOpen(() => this.#take(this.#quorum.failed(request, to, this.#state.nowMs())));
      },
    );
  }

  #sendTo(address: NodeAddress | null, request: RaftRequest): Promise<RaftResponse> {
    return address === null ? Promise.reject(new Error('its address is unknown')) : this.#state.send(address, request);
  }

  async #requestVote(to: number, request: VoteRequest): Promise<RaftResponse> {
    if (this.#sync.isStalled) throw new Error("this node's disk hangs");
    const { addresses } = this.#state;
    const address = addresses.forVote(to);
    if (address === null) throw new Error('its address is unknown');
    const response = await this.#state.send(address, request).catch((error: unknown) => {
      addresses.voteEnded(address, false);
      throw error;
    });
    // Other errors, such as an old epoch, do not show which node has responded.
    const { errorCode } = response;
    const isOtherNode = errorCode === ErrorCode.INVALID_VOTER_KEY || errorCode === ErrorCode.INCONSISTENT_CLUSTER_ID;
    if (isOtherNode || errorCode === ErrorCode.NONE) addresses.voteEnded(address, !isOtherNode);
    return response;
  }

  #refused(address: NodeAddress): void {
    if (address.id < 0 || (this.#options.prompt !== true && this.#onResigned === null)) return;
    // A search for one voter may have left a connection to another.
    if (this.#state.addresses.belongsToOtherVoter(address)) return;
    this.#state.whileOpen(() => this.#take(this.#quorum.gone(address.id, this.#state.nowMs())));
  }

  /** Handles a request from another node. */
  handle(request: RaftRequest): RaftResponse | Promise<RaftResponse> {
    if (this.#state.isClosed || !this.#started) return this.#state.respond(ErrorCode.BROKER_NOT_AVAILABLE);
    switch (request.kind) {
      case 'vote':
        if (this.#sync.isStalled) return this.#state.respond(ErrorCode.BROKER_NOT_AVAILABLE);
        return this.#respondAfterStep(() => this.#quorum.vote(request, this.#state.nowMs()));
      case 'begin':
        return this.#respondAfterStep(() => this.#handleBeginEpoch(request));
      case 'end':
        return this.#respondAfterStep(() => this.#quorum.end(request, this.#state.nowMs()));
      case 'fetch':
        return this.#fetchServer.handle(request);
      case 'snapshot':
        return this.#fetchServer.handleSnapshot(request);
      case 'addVoter':
        return this.#membership.add(request);
      case 'removeVoter':
        return this.#membership.remove(request);
      case 'updateVoter':
        return this.#membership.update(request);
    }
  }

  #respondAfterStep(run: () => StepWithResponse): RaftResponse {
    let response: RaftResponse | null = null;
    this.#state.whileOpen(() => {
      const result = run();
      this.#take(result.step);
      response = result.response;
    });
    return this.#state.withLeader(response ?? this.#state.respond(ErrorCode.BROKER_NOT_AVAILABLE));
  }

  #handleBeginEpoch(request: BeginQuorumEpochRequest): StepWithResponse {
    const result = this.#quorum.begin(request, this.#state.nowMs());
    const { leaderId, epoch } = result.response;
    // Only a request from the current leader in the current epoch may update the leader's address.
    if (leaderId === request.leaderId && epoch === request.epoch)
      this.#state.addresses.learnEndpoints(leaderId, request.endpoints);
    return result;
  }

  #beginEpoch(): void {
    const { log, nodeId, localEndpoints, logger } = this.#options;
    const { epoch, voters, leader } = this.#quorum;
    const baseOffset = log.endOffset();
    const { records, control } = epochRecords({
      leaderId: nodeId,
      granting: leader?.granting ?? [],
      voters,
      kraftVersion: this.kraftVersion(),
      localEndpoints,
      isFirst: baseOffset === 0,
    });
    logger.info(`Completed transition to Leader(localId=${nodeId}, epoch=${epoch}, epochStartOffset=${baseOffset})`);
    this.#quorum.epochBegins(baseOffset);
    this.#writer.appendControl(records, control);
  }

  #votersChanged(): void {
    const { voters } = this.#state.history.latest;
    checkKraftVersion(this.#state.history);
    this.#state.addresses.updateVoters(voters);
    if (this.#quorum.updateVoters(voters, this.#state.nowMs())) this.#committed();
    // The leader may have to notify new voters, and its majority may now need different followers.
    if (this.#quorum.isLeader) this.#timer.arm(this.#quorum.deadlineMs());
  }

  leaderAndEpoch(): LeaderAndEpoch {
    return { leaderId: this.#quorum.leaderId, epoch: this.#quorum.epoch };
  }

  /** False for a follower that has lost its leader, although `leaderAndEpoch` names that leader until the next epoch. */
  hasLiveLeader(): boolean {
    return this.#quorum.isLeader || this.#quorum.hasFetched;
  }

  /** Returns the address of the leader's controller listener, or null if it is unknown. */
  leaderAddress(): NodeAddress | null {
    const { leaderId } = this.#quorum;
    return leaderId < 0 ? null : this.#state.addresses.leader(leaderId);
  }

  voters(): readonly Voter[] {
    return this.#quorum.voters;
  }

  highWatermark(): number {
    return this.#quorum.highWatermark;
  }

  nextOffset(): number {
    return this.#writer.queue.nextOffset;
  }

  kraftVersion(): number {
    return this.#state.history.latest.kraftVersion;
  }

  resign(epoch: number): void {
    if (!this.#quorum.isLeader || this.#quorum.epoch !== epoch) return;
    this.#state.whileOpen(() => {
      this.#writer.queue.drain();
      this.#take(this.#quorum.resign(this.#state.nowMs()));
    });
  }

  // Appending.

  #checkLeader(epoch: number): void {
    if (this.#quorum.isLeader && this.#quorum.epoch === epoch && !this.#state.isClosed) return;
    throw new NotLeaderError(`node ${this.nodeId} does not lead in epoch ${epoch}`);
  }

  scheduleAppend(epoch: number, values: readonly Uint8Array[]): number {
    this.#checkLeader(epoch);
    return this.#writer.queue.push(values);
  }

  upgradeKraftVersion(epoch: number, level: number, validateOnly = false): number {
    this.#checkLeader(epoch);
    assert(level === 1 && this.kraftVersion() === 0, 'kraft.version goes from 0 to 1');
    const { nodeId, directoryId, localEndpoints } = this.#options;
    const local = { directoryId, endpoints: localEndpoints };
    const voters = this.#quorum.voters.map((voter) =>
      dynamicVoter(voter, voter.id === nodeId ? local : this.#membership.reportedVoter(voter.id)),
    );
    if (validateOnly) return this.nextOffset() - 1;
    const records = [kraftVersionRecord(level), kraftVotersRecord(voters)];
    return this.#writer.appendControl(records, { kraftVersion: level, voters });
  }

  /** Called when the high watermark advances. */
  #committed(): void {
    this.#delivery.deliver();
    this.#fetchServer.wake();
    this.#membership.committed(this.#quorum.highWatermark);
    const isOut = this.#quorum.isLeader && !this.#quorum.isVoter;
    // A leader that was removed from the voter set resigns once the removal is committed, but not within the committing
    // step.
    if (isOut && this.#quorum.highWatermark > this.#state.history.latestOffset) {
      const { epoch } = this.#quorum;
      this.#options.timers.soon(() => this.resign(epoch));
    }
  }

  // Listeners.

  register(listener: RaftListener): () => void {
    const { catchUp, remove } = this.#delivery.add(listener);
    if (this.#started) this.#state.guard(catchUp);
    return remove;
  }

  // Snapshots.

  latestSnapshotId(): SnapshotId | null {
    return this.#state.snapshots.latest();
  }

  async createSnapshot(
    id: SnapshotId,
    lastContainedLogTimestampMs: number,
    values: Iterable<Uint8Array>,
  ): Promise<boolean> {
    const latest = this.#state.snapshots.latest();
    if (this.#state.isClosed || id.endOffset > this.#quorum.highWatermark) return false;
    if (latest !== null && latest.endOffset >= id.endOffset) return false;
    const { kraftVersion, voters } = this.#state.history.at(id.endOffset);
    const head = {
      lastContainedLogTimestampMs,
      kraftVersion,
      voters,
      nowMs: this.#options.clock.nowMs(),
      epoch: id.epoch,
    };
    await this.#state.snapshots.write(id, snapshotBatches(head, values));
    return true;
  }

  // Accessors.

  /** Returns this node's state in Kafka's terms, for metrics. */
  standing() {
    const { isVoter, role, votedId } = this.#quorum;
    const { log } = this.#state;
    const state = role === 'follower' && !isVoter ? 'observer' : role;
    return { state, votedId, logEndOffset: log.endOffset(), logEndEpoch: log.lastEpoch() };
  }

  get metrics(): RaftMetrics {
    return this.#state.metrics;
  }

  describeQuorum(): QuorumDescription | null {
    const { clock, nodeId, log } = this.#options;
    return describe(this.#quorum, { nodeId, logEndOffset: log.endOffset(), clock });
  }
}

/**
 * A single timer for the next deadline. It may fire early, in which case the callback finds nothing to do and re-arms
 * it.
 */
class DeadlineTimer {
  readonly #clock: Clock;
  readonly #timers: Timers;
  readonly #run: () => void;
  #timer: TimerHandle | null = null;
  #atMs = Number.POSITIVE_INFINITY;

  constructor(clock: Clock, timers: Timers, run: () => void) {
    this.#clock = clock;
    this.#timers = timers;
    this.#run = run;
  }

  /** Deadlines move forward with every message, so a timer that is already set to an earlier time is left running. */
  arm(atMs: number): void {
    if (atMs === Number.POSITIVE_INFINITY || (this.#timer !== null && this.#atMs <= atMs)) return;
    this.cancel();
    this.#atMs = atMs;
    // Wait at least a millisecond, so that overdue deadlines cannot starve other events.
    const delayMs = Math.max(1, atMs - this.#clock.monotonicMs());
    this.#timer = this.#timers.after(delayMs, () => this.#fire(), { unref: true });
  }

  #fire(): void {
    this.#timer = null;
    this.#run();
  }

  cancel(): void {
    this.#timer?.cancel();
    this.#timer = null;
  }
}

interface DescribeOptions {
  readonly nodeId: number;
  readonly logEndOffset: number;
  readonly clock: Clock;
}

/** DescribeQuorum: the progress of all replicas, with wall-clock timestamps. Null unless this node is the leader. */
function describe(quorum: Quorum, { nodeId, logEndOffset, clock }: DescribeOptions): QuorumDescription | null {
  const { leader, voters, epoch: leaderEpoch, highWatermark } = quorum;
  if (leader === null) return null;
  const nowMs = clock.nowMs();
  const monotonicMs = clock.monotonicMs();
  const wallMs = (atMs: number): number => (atMs < 0 ? -1 : Math.round(nowMs - (monotonicMs - atMs)));
  const row = (progress: Progress): ReplicaProgress => ({
    replicaId: progress.key.id,
    directoryId: progress.key.directoryId,
    logEndOffset: progress.endOffset,
    lastFetchTimestampMs: wallMs(progress.lastFetchMs),
    lastCaughtUpTimestampMs: wallMs(progress.lastCaughtUpMs),
  });
  const voterRow = (voter: Voter): ReplicaProgress => {
    const { id: replicaId, directoryId } = voter;
    if (leader.isLocal(voter)) {
      return { replicaId, directoryId, logEndOffset, lastFetchTimestampMs: nowMs, lastCaughtUpTimestampMs: nowMs };
    }
    const progress = leader.progressOf(voter);
    if (progress !== null) return { ...row(progress), directoryId };
    return { replicaId, directoryId, logEndOffset: -1, lastFetchTimestampMs: -1, lastCaughtUpTimestampMs: -1 };
  };
  return {
    leaderId: nodeId,
    leaderEpoch,
    highWatermark,
    voters: voters.map(voterRow),
    observers: leader.observers(monotonicMs).map(row),
    nodes: voters.map((voter) => ({ id: voter.id, listeners: voter.endpoints })),
  };
}
