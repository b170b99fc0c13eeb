/** Follows the leader of the metadata quorum for views that sample a cluster, and must not wait for a lost quorum. */
import { describeQuorum } from '../../client/admin/cluster.ts';
import type { CallOptions, ClusterClient } from '../../client/cluster/cluster-client.ts';
import { waitAtMost } from '../../client/wait-at-most.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { hasErrorCode } from '../../protocol/kafka-error.ts';
import type { Deadline } from '../../runtime/scheduling/deadline.ts';
import { causeOfError, type Gap } from '../completeness/gap.ts';

/** After a request has been pending for this long, the previous result no longer counts. */
const OVERDUE_MS = 2_000;
/** A quorum that can elect a leader does so within this time. */
const TIMEOUT_MS = 8_000;

export interface QuorumLeader {
  readonly leaderId: number;
  readonly voterIds: readonly number[];
}

/** Null in a cluster that has no KRaft quorum, and before the first response. */
export type QuorumSample = QuorumLeader | Gap | null;

export class QuorumWatch {
  readonly #cluster: ClusterClient;
  #latest: QuorumSample = null;
  #pending: { readonly done: Promise<void>; readonly overdue: Deadline } | undefined;
  /** Rotates through the brokers, so that one hung broker does not hide the quorum. */
  #turn = 0;
  #isAbsent = false;

  constructor(cluster: ClusterClient) {
    this.#cluster = cluster;
  }

  /** Whether the brokers do not support DescribeQuorum, as with ZooKeeper. */
  get isAbsent(): boolean {
    return this.#isAbsent;
  }

  /** Starts a request unless one is pending, and waits at most `waitMs` for it. The brokers must be known. */
  async sample(waitMs = OVERDUE_MS): Promise<QuorumSample> {
    const cluster = this.#cluster;
    this.#pending ??= { overdue: cluster.deadline(OVERDUE_MS), done: this.#describe() };
    const { done, overdue } = this.#pending;
    await waitAtMost(cluster.runtime.timers, waitMs > OVERDUE_MS ? waitMs : Math.min(waitMs, overdue.leftMs + 1), done);
    const latest = this.#latest;
    // A timer can fire slightly before the deadline has passed.
    const isOverdue = this.#pending !== undefined && (overdue.passed || waitMs >= OVERDUE_MS);
    const isStale = isOverdue && (latest === null || 'leaderId' in latest);
    return isStale ? { what: 'quorum', reason: 'pending' } : latest;
  }

  async #describe(): Promise<void> {
    const cluster = this.#cluster;
    const deadline = cluster.deadline(Math.min(TIMEOUT_MS, cluster.settings.apiTimeoutMs));
    try {
      let sample = await this.#ask({ deadline });
      // A stopping broker or a controller that has just resigned rejects the request, although the quorum works.
      for (let attempt = 0; controllerGaps(sample).length > 0; attempt++) {
        await cluster.pause(attempt, deadline);
        if (deadline.passed) break;
        // A broker that is down or hangs says nothing about the quorum, so the next one gets its turn.
        const next = await this.#ask({ deadline: cluster.deadline(Math.min(OVERDUE_MS, deadline.leftMs)), once: true });
        if (!quorumGaps(next).some(({ reason }) => reason === 'unreachable')) sample = next;
      }
      this.#latest = sample;
    } finally {
      this.#pending = undefined;
    }
  }

  async #ask(limits: Pick<CallOptions, 'deadline' | 'once'>): Promise<QuorumSample> {
    const cluster = this.#cluster;
    const { brokers } = cluster.metadata;
    const broker = brokers[this.#turn % brokers.length]?.id;
    try {
      // A separate connection keeps a slow response from delaying the other requests.
      const { leaderId, voters } = await describeQuorum(cluster, {
        node: broker ?? 'any',
        purpose: 'quorum ',
        ...limits,
      });
      this.#isAbsent = false;
      return { leaderId, voterIds: voters.map(({ replicaId }) => replicaId) };
    } catch (error) {
      this.#turn++;
      return this.#failure(error, broker);
    }
  }

  #failure(error: unknown, broker: number | undefined): Gap | null {
    this.#isAbsent = hasErrorCode(error, ErrorCode.UNSUPPORTED_VERSION);
    if (this.#isAbsent || this.#cluster.isClosed) return null;
    const cause = causeOfError(error);
    return { what: 'quorum', ...cause, ...(cause.reason === 'unreachable' && { broker }) };
  }
}

export function quorumLeader(sample: QuorumSample): QuorumLeader | undefined {
  return sample !== null && 'leaderId' in sample ? sample : undefined;
}

export function quorumGaps(sample: QuorumSample): Gap[] {
  return sample !== null && 'reason' in sample ? [sample] : [];
}

/** Not empty if no controller is active. The metadata is then frozen. */
export function controllerGaps(sample: QuorumSample): Gap[] {
  return quorumGaps(sample).filter(({ reason }) => reason === 'no-controller');
}
