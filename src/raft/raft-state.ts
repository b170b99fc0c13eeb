/**
 * State shared by the components of one Raft node: the log and snapshots, the current quorum and voters, the transport,
 * and failure handling. Any component may read it; only RaftNode replaces the quorum.
 */
import { assert } from '../base/assert.ts';
import { EmptyLogGuard } from './election/empty-log-guard.ts';
import { type ElectionState, NO_ELECTION } from './election/quorum-state.ts';
import type { RaftLog } from './log/raft-log.ts';
import { SnapshotFiles } from './log/snapshot-files.ts';
import type { NodeAddress, RaftRequest, RaftResponse } from './messages.ts';
import { Quorum } from './quorum.ts';
import { DEFAULT_TIMEOUTS, type QuorumStep, type QuorumTimeouts } from './quorum-options.ts';
import { RaftMetrics } from './raft-metrics.ts';
import type { RaftNodeOptions } from './raft-options.ts';
import { AddressBook } from './voters/address-book.ts';
import { VoterHistory } from './voters/voter-history.ts';

const NO_RANDOM = { bytes: (size: number) => new Uint8Array(size), int: () => 0 };
const EMPTY_LOG = { endOffset: () => 0, lastEpoch: () => 0 };

/** Callbacks from the components to the RaftNode. */
export interface RaftActions {
  /** Persists the decisions of a quorum step and acts on them. */
  take(step: QuorumStep): void;
  /** Called when the high watermark advances. */
  committed(): void;
  /** Called when the voter set or kraft.version in the log changes. */
  votersChanged(): void;
}

export class RaftState {
  readonly options: RaftNodeOptions;
  readonly log: RaftLog;
  readonly timeouts: QuorumTimeouts;
  readonly snapshots: SnapshotFiles;
  readonly addresses: AddressBook;
  readonly metrics = new RaftMetrics();
  quorum: Quorum;
  history = new VoterHistory({ kraftVersion: 0, voters: [] });
  isClosed = false;

  constructor(options: RaftNodeOptions) {
    this.options = options;
    this.log = options.log;
    this.timeouts = options.timeouts ?? DEFAULT_TIMEOUTS;
    this.snapshots = new SnapshotFiles(options.files, options.timers, options.directory);
    this.addresses = new AddressBook({
      localId: options.nodeId,
      listenerNames: options.listenerNames ?? [],
      localEndpoints: options.localEndpoints,
      bootstrapServers: options.bootstrapServers ?? [],
      random: options.random ?? NO_RANDOM,
    });
    // Until the log has been read, the node knows no voters and stays passive.
    this.quorum = this.#newQuorum(NO_ELECTION, EMPTY_LOG);
  }

  /** Called once the log has been read and the voters are known. */
  begin(history: VoterHistory, election: ElectionState): void {
    assert(!this.isClosed, 'a closed node does not begin');
    this.history = history;
    this.addresses.updateVoters(history.latest.voters);
    this.quorum = this.#newQuorum(election, this.log);
  }

  /** Returns the monotonic time. */
  nowMs(): number {
    return this.options.clock.monotonicMs();
  }

  send(to: NodeAddress, request: RaftRequest): Promise<RaftResponse> {
    const { transport } = this.options;
    return transport?.send(to, request, this.timeouts.requestMs) ?? Promise.reject(new Error('there is no network'));
  }

  /** Builds a response that includes the leader and its address, if this node knows them. */
  respond(errorCode: number, errorMessage: string | null = null): RaftResponse {
    const { leaderId, epoch } = this.quorum;
    return this.withLeader({ errorCode, errorMessage, leaderId, epoch, nodes: [] });
  }

  withLeader(response: RaftResponse): RaftResponse {
    const leader = response.leaderId < 0 ? null : this.addresses.leader(response.leaderId);
    return leader === null ? response : { ...response, nodes: [leader] };
  }

  /** Runs a change to the log. An exception leaves the log in an unknown state, so it stops the node. */
  guard(run: () => void): void {
    try {
      run();
    } catch (error) {
      this.fail(error);
    }
  }

  /** Runs the handler of an external event, unless the node has stopped. */
  whileOpen(run: () => void): void {
    if (!this.isClosed) this.guard(run);
  }

  fail(error: unknown): void {
    this.isClosed = true;
    this.options.onFatal(error);
  }

  #newQuorum(election: ElectionState, log: Pick<RaftLog, 'endOffset' | 'lastEpoch'>): Quorum {
    const { nodeId, directoryId, clusterId, localEndpoints, onEmptyLogWait } = this.options;
    const guard = onEmptyLogWait && new EmptyLogGuard(onEmptyLogWait);
    const otherVoters = () => this.history.latest.voters.flatMap(({ id }) => (id === nodeId ? [] : id));
    return new Quorum({
      localId: nodeId,
      localDirectoryId: directoryId,
      clusterId,
      voters: this.history.latest.voters,
      wasVoter: (end) => this.history.wasVoter({ id: nodeId, directoryId }, end),
      canVote: this.options.canVote ?? true,
      election,
      log,
      mayVoteFor: (request) => log.endOffset() > 0 || guard?.allows(request, otherVoters()) !== false,
      timeouts: this.timeouts,
      random: this.options.random ?? NO_RANDOM,
      prompt: this.options.prompt ?? false,
      endpoints: localEndpoints,
      nowMs: this.nowMs(),
    });
  }
}
