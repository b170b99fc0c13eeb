/**
 * A member of a classic group. Heartbeats run on their own timer. Joining happens in the background, but only `poll`
 * starts and completes it, so partitions are revoked and assigned between two polls. A member that does not poll for
 * max.poll.interval.ms leaves the group. The owner's callbacks handle assignment changes.
 */

import { asError } from '../../../base/as-error.ts';
import { allInOrder } from '../../../base/map-concurrently.ts';
import { api } from '../../../network/api.ts';
import { ErrorCode, errorRow, isCoordinatorGone } from '../../../protocol/error-codes.ts';
import { about } from '../../../protocol/kafka-error.ts';
import { describeGroupsRequest, describeGroupsResponse } from '../../../protocol/messages/describe-groups.ts';
import { heartbeatRequest, heartbeatResponse } from '../../../protocol/messages/heartbeat.ts';
import { type JoinGroupResponse, joinGroupRequest, joinGroupResponse } from '../../../protocol/messages/join-group.ts';
import { leaveGroupRequest, leaveGroupResponse } from '../../../protocol/messages/leave-group.ts';
import { syncGroupRequest, syncGroupResponse } from '../../../protocol/messages/sync-group.ts';
import type { TimerHandle } from '../../../runtime/runtime.ts';
import type { MemberIdentity } from '../../admin/committed-offsets.ts';
import type { ClusterClient } from '../../cluster/cluster-client.ts';
import type { Coordinators } from '../../cluster/coordinator.ts';
import { toKafkaError } from '../../error-text.ts';
import type { TopicPartition } from '../../offsets.ts';
import { isRetriable } from '../../unreachable-error.ts';
import type { ConsumerSettings } from '../settings.ts';
import type { GroupAssignor } from './assignors.ts';
import { decodeAssignment, decodeMember, encodeAssignment, encodeSubscription } from './subscription-metadata.ts';

const JOIN_GROUP = api(joinGroupRequest, joinGroupResponse);
const SYNC_GROUP = api(syncGroupRequest, syncGroupResponse);
const HEARTBEAT = api(heartbeatRequest, heartbeatResponse);
const LEAVE_GROUP = api(leaveGroupRequest, leaveGroupResponse);
const DESCRIBE_GROUPS = api(describeGroupsRequest, describeGroupsResponse);
const LEAVE_TIMEOUT_MS = 3_000;
/** The additional time that the coordinator gets beyond the rebalance timeout. */
const SLACK_MS = 5_000;

const renewsSession = (code: number): boolean => code === 0 || code === ErrorCode.REBALANCE_IN_PROGRESS;

export interface GroupMemberOptions {
  readonly cluster: ClusterClient;
  readonly coordinators: Coordinators;
  readonly settings: ConsumerSettings;
  readonly assignors: readonly GroupAssignor[];
  readonly groupId: string;
  /** Defaults to `consumer`. */
  readonly protocolType?: string;
  /** Called when the coordinator has renewed the session, with the monotonic time at which the request was sent. */
  readonly onRenewed?: (sentAtMs: number) => void;
  /** The current topics, requested at each join. */
  readonly topics: () => Promise<readonly string[]>;
  /** The currently owned partitions. */
  readonly owned: () => readonly TopicPartition[];
  /**
   * Called before a rebalance. `isLost` means that the group has evicted this member, so its partitions belong to
   * others.
   */
  readonly onPrepare: (round: { readonly isLost: boolean; readonly isCooperative: boolean }) => Promise<void>;
  /** Called after a rebalance. Returns true if partitions were revoked, which requires another rebalance. */
  readonly onAssigned: (partitions: readonly TopicPartition[], isCooperative: boolean) => Promise<boolean>;
  readonly onFailure: (error: Error) => void;
  /** Wakes the poll. */
  readonly wake: () => void;
  /** Whether a poll is running. */
  readonly isPolled: () => boolean;
}

/** The interface that a subscription needs from its group member, for either group protocol. */
export interface Membership {
  readonly identity: MemberIdentity | undefined;
  readonly isRebalancing: boolean;
  readonly isCooperative: boolean;
  readonly assignedCounts: ReadonlyMap<string, number> | undefined;
  /** Why the latest heartbeat or join has failed. Undefined if it has succeeded. */
  readonly problem: Error | undefined;
  poll(): Promise<void>;
  polled(): void;
  rejoin(): void;
  lost(isMemberGone: boolean): void;
  stop(): void;
  leave(reason: string, evenStatic?: boolean): Promise<void>;
}

/**
 * Looks up the topics and the coordinator, with the usual timeout: only a join may take as long as a rebalance. Starts to
 * open both connections to the coordinator, for the membership (`purpose`) and for offsets.
 */
export async function topicsForJoin(
  { cluster, coordinators, groupId, topics }: GroupMemberOptions,
  purpose: string,
  isStopped: () => boolean,
): Promise<readonly string[]> {
  const connect = async () => {
    const node = await coordinators.nodeOf(groupId, cluster.deadline(cluster.settings.requestTimeoutMs), 'joinGroup');
    if (!isStopped()) for (const options of [{ purpose }, {}]) cluster.connectAhead([node], options);
  };
  return (await allInOrder([topics(), connect()]))[0];
}

export class ClassicMember implements Membership {
  problem: Error | undefined;
  readonly #options: GroupMemberOptions;
  /**
   * A separate connection, because JoinGroup and SyncGroup wait for the other members and would delay other requests.
   */
  readonly #purpose: string;
  #memberId = '';
  #generation = -1;
  /** The partitions of the latest assignment, for assignors that try to return them. */
  #previous: readonly TopicPartition[] = [];
  #previousGeneration = -1;
  #needsJoin = true;
  #isLost = false;
  #isJoining = false;
  #joined: { readonly partitions: readonly TopicPartition[]; readonly isCooperative: boolean } | undefined;
  /** The partition counts that this member used as leader for the current assignment. Undefined for other members. */
  #counts: ReadonlyMap<string, number> | undefined;
  #polledAtMs: number;
  #heartbeat: TimerHandle | undefined;
  #isBeating = false;
  #stopped = false;

  constructor(options: GroupMemberOptions) {
    this.#options = options;
    this.#purpose = options.cluster.newPurpose('group');
    this.#polledAtMs = this.#now();
  }

  #now(): number {
    return this.#options.cluster.runtime.clock.monotonicMs();
  }

  /** Undefined while this consumer is not a member. */
  get identity(): MemberIdentity | undefined {
    if (this.#generation < 0) return undefined;
    const instanceId = this.#options.settings.groupInstanceId ?? null;
    return { memberId: this.#memberId, generation: this.#generation, instanceId };
  }

  get isRebalancing(): boolean {
    return this.#isJoining;
  }

  /** The partition counts on which the current assignment is based, when this member made it. */
  get assignedCounts(): ReadonlyMap<string, number> | undefined {
    return this.#counts;
  }

  get isCooperative(): boolean {
    return this.#options.assignors.every((assignor) => assignor.isCooperative);
  }

  /** Called by every poll. Starts a pending rebalance, or completes one. */
  async poll(): Promise<void> {
    while (!this.#stopped) {
      const joined = this.#joined;
      if (joined !== undefined) {
        const isAgain = await this.#options.onAssigned(joined.partitions, joined.isCooperative);
        if (this.#joined === joined) this.#joined = undefined;
        this.#options.cluster.reporter.rebalanced(this.#options.groupId, joined.partitions);
        this.#previous = joined.partitions;
        this.#previousGeneration = this.#generation;
        if (isAgain) this.#needsJoin = true;
      } else if (this.#needsJoin && !this.#isJoining) {
        const isLost = this.#isLost;
        this.#isLost = false;
        await this.#options.onPrepare({ isLost, isCooperative: this.isCooperative });
        void this.#join();
      } else return;
    }
  }

  /** Restarts the max.poll.interval.ms timeout. */
  polled(): void {
    this.#polledAtMs = this.#now();
  }

  /** Joins the group again with the next poll. */
  rejoin(): void {
    this.#needsJoin = true;
    this.#options.wake();
  }

  /** The coordinator no longer knows this generation: the partitions belong to other members. */
  lost(isMemberGone: boolean): void {
    this.#generation = -1;
    this.#options.cluster.reporter.rebalanced(this.#options.groupId, [], false);
    if (isMemberGone) this.#memberId = '';
    this.#isLost = true;
    this.#joined = undefined;
    this.#heartbeat?.cancel();
    this.rejoin();
  }

  /**
   * Sends an extra heartbeat on the connection for `purpose`, where it does not wait behind a JoinGroup request.
   * Resolves to whether the coordinator has renewed the session.
   */
  async confirm(purpose: string): Promise<boolean> {
    const { identity } = this;
    return identity !== undefined && this.#sendHeartbeat(identity, purpose).then(renewsSession, () => false);
  }

  stop(): void {
    this.#stopped = true;
    this.#heartbeat?.cancel();
    this.#options.cluster.endPurpose(this.#purpose);
  }

  /**
   * Leaves the group, so that the other members need not wait for the session timeout. A static member stays in the
   * group unless `evenStatic` is set.
   */
  async leave(reason: string, evenStatic = false): Promise<void> {
    this.#heartbeat?.cancel();
    const memberId = this.#memberId;
    const { groupId, coordinators, cluster, settings } = this.#options;
    const groupInstanceId = settings.groupInstanceId ?? null;
    if (memberId === '' || (groupInstanceId !== null && !evenStatic)) return;
    try {
      await coordinators.call(
        groupId,
        LEAVE_GROUP,
        { groupId, members: [{ memberId, groupInstanceId, reason }] },
        { codeOf: (r) => r.errorCode, deadline: cluster.deadline(LEAVE_TIMEOUT_MS), operation: 'leaveGroup' },
      );
    } catch {
      // The session will time out instead.
    }
  }

  // ---- joining ----

  /** Retries joining until there is an assignment, a poll must revoke partitions first, or a fatal error occurs. */
  async #join(): Promise<void> {
    this.#isJoining = true;
    this.#heartbeat?.cancel();
    const { cluster, onFailure, wake } = this.#options;
    try {
      for (let attempt = 0; !this.#stopped && !this.#isLost;) {
        try {
          this.#needsJoin = false;
          const isNew = this.#memberId === '';
          const topics = await topicsForJoin(this.#options, this.#purpose, () => this.#stopped);
          let joined = await this.#joinOnce(topics);
          // A new member's first request only gets it an id (KIP-394).
          if (joined === undefined && isNew && this.#memberId !== '' && !this.#stopped)
            joined = await this.#joinOnce(topics);
          if (joined !== undefined && (await this.#sync(joined))) return;
          if (joined === undefined) continue;
        } catch (error) {
          if (this.#stopped || cluster.isClosed) return;
          this.problem = asError(error);
          this.#needsJoin = true;
          if (!isRetriable(error)) throw error;
        }
        await cluster.pause(attempt++, cluster.deadline());
      }
    } catch (error) {
      onFailure(about(asError(error), { group: this.#options.groupId }));
    } finally {
      this.#isJoining = false;
      wake();
    }
  }

  /** Returns undefined if the join must be retried. */
  async #joinOnce(topics: readonly string[]): Promise<JoinGroupResponse | undefined> {
    const { settings, groupId, coordinators, cluster, assignors } = this.#options;
    const own = {
      topics,
      owned: this.#options.owned(),
      previous: this.#previous,
      generation: this.#previousGeneration,
      rack: settings.rack,
    };
    const rebalanceTimeoutMs = settings.rebalanceTimeoutMs ?? settings.maxPollIntervalMs;
    const response = await coordinators.call(
      groupId,
      JOIN_GROUP,
      {
        groupId,
        sessionTimeoutMs: settings.sessionTimeoutMs,
        rebalanceTimeoutMs,
        memberId: this.#memberId,
        groupInstanceId: settings.groupInstanceId ?? null,
        protocolType: this.#options.protocolType ?? 'consumer',
        protocols: assignors.map((assignor) => ({ name: assignor.name, metadata: encodeSubscription(assignor, own) })),
      },
      {
        codeOf: (r) => r.errorCode,
        deadline: cluster.deadline(rebalanceTimeoutMs + SLACK_MS),
        timeoutMs: rebalanceTimeoutMs + SLACK_MS,
        purpose: this.#purpose,
        operation: 'joinGroup',
        once: true,
      },
    );
    if (response.errorCode === 0) {
      this.#memberId = response.memberId;
      this.#generation = response.generationId;
      return response;
    }
    if (response.errorCode === ErrorCode.MEMBER_ID_REQUIRED) this.#memberId = response.memberId;
    else await this.#handleError(response.errorCode);
    return undefined;
  }

  /** Handles errors that require a rejoin, and throws all others. */
  async #handleError(code: number): Promise<void> {
    const { cluster } = this.#options;
    this.#needsJoin = true;
    if (code === ErrorCode.UNKNOWN_MEMBER_ID || code === ErrorCode.ILLEGAL_GENERATION) {
      this.#generation = -1;
      if (code === ErrorCode.UNKNOWN_MEMBER_ID) this.#memberId = '';
      // The partitions must be revoked first, which happens in a poll.
      if (this.#options.owned().length > 0) this.#isLost = true;
    } else if (code === ErrorCode.REBALANCE_IN_PROGRESS) await cluster.pause(0, cluster.deadline());
    else if (errorRow(code).retriable) await cluster.pause(2, cluster.deadline());
    else throw toKafkaError(code);
  }

  /** Returns true when there is an assignment. */
  async #sync(joined: JoinGroupResponse): Promise<boolean> {
    const { groupId, coordinators, settings, assignors } = this.#options;
    const assignor = assignors.find(({ name }) => name === joined.protocolName);
    if (assignor === undefined) throw toKafkaError(ErrorCode.INCONSISTENT_GROUP_PROTOCOL);
    const leads = joined.leader === this.#memberId;
    this.#counts = undefined;
    const sentAtMs = this.#now();
    const response = await coordinators.call(
      groupId,
      SYNC_GROUP,
      {
        groupId,
        generationId: this.#generation,
        memberId: this.#memberId,
        groupInstanceId: settings.groupInstanceId ?? null,
        protocolType: this.#options.protocolType ?? 'consumer',
        protocolName: joined.protocolName,
        assignments: leads ? await this.#assignAll(joined, assignor) : [],
      },
      {
        codeOf: (r) => r.errorCode,
        purpose: this.#purpose,
        operation: 'syncGroup',
        once: true,
      },
    );
    if (response.errorCode !== 0) {
      await this.#handleError(response.errorCode);
      return false;
    }
    this.problem = undefined;
    this.#options.onRenewed?.(sentAtMs);
    this.#joined = { partitions: decodeAssignment(response.assignment), isCooperative: this.isCooperative };
    this.#scheduleHeartbeat(settings.heartbeatIntervalMs);
    return true;
  }

  /**
   * Computes the assignment as leader. Returns an empty list if a static leader has rejoined and the previous
   * assignment still applies.
   */
  async #assignAll(
    joined: JoinGroupResponse,
    assignor: GroupAssignor,
  ): Promise<{ memberId: string; assignment: Buffer }[]> {
    const { cluster } = this.#options;
    const members = joined.members.map((member) => decodeMember(assignor, member));
    const topics = [...new Set(members.flatMap((member) => member.topics))];
    // A sole member has looked up its topics for this join.
    const isKnown = members.length === 1 && topics.every((topic) => cluster.metadata.topic(topic)?.errorCode === 0);
    if (!isKnown) await cluster.refresh(topics);
    const counts = new Map(topics.map((topic) => [topic, cluster.metadata.topic(topic)?.partitions.length ?? 0]));
    this.#counts = counts;
    if (joined.skipAssignment) {
      if (await this.#hasUnassignedPartitions(counts)) this.#needsJoin = true;
      return [];
    }
    if (assignor.encoded !== undefined) return assignor.encoded.assign(joined.members);
    return [...assignor.assign(members, counts)].map(([memberId, partitions]) => {
      return { memberId, assignment: encodeAssignment(partitions) };
    });
  }

  /**
   * Whether the kept assignment omits a partition, which was then added while the static leader restarted. If the group
   * cannot be described, the result is true, because a needless rebalance loses nothing.
   */
  async #hasUnassignedPartitions(counts: ReadonlyMap<string, number>): Promise<boolean> {
    if (counts.size === 0) return false;
    const { groupId, coordinators } = this.#options;
    const described = await coordinators
      .call(
        groupId,
        DESCRIBE_GROUPS,
        { groups: [groupId] },
        { codeOf: (r) => r.groups[0]?.errorCode ?? 0, purpose: this.#purpose, operation: 'describeGroups', once: true },
      )
      .catch(() => undefined);
    const assigned =
      described?.groups[0]?.members.flatMap(({ memberAssignment }) => decodeAssignment(memberAssignment)) ?? [];
    const byTopic = Map.groupBy(assigned, ({ topic }) => topic);
    return counts.entries().some(([topic, count]) => (byTopic.get(topic)?.length ?? 0) < count);
  }

  // ---- heartbeats ----

  #scheduleHeartbeat(ms: number): void {
    this.#heartbeat?.cancel();
    if (this.#stopped) return;
    this.#heartbeat = this.#options.cluster.runtime.timers.after(ms, () => void this.#beat(), { unref: true });
  }

  async #beat(): Promise<void> {
    const { settings, cluster } = this.#options;
    const { identity } = this;
    if (this.#isBeating || this.#isJoining || identity === undefined) return;
    if (!this.#options.isPolled() && this.#now() - this.#polledAtMs > settings.maxPollIntervalMs) {
      const { maxPollIntervalMs } = settings;
      cluster.reporter.log('warn', () => `the consumer was not polled for ${maxPollIntervalMs} ms (maxPollIntervalMs)`);
      void this.leave('consumer poll timeout has expired.');
      this.lost(true);
      return;
    }
    this.#isBeating = true;
    let nextMs = settings.heartbeatIntervalMs;
    try {
      const code = await this.#sendHeartbeat(identity, this.#purpose);
      this.problem = isCoordinatorGone(code) ? toKafkaError(code) : undefined;
      // Ignore the response if the member has started to rejoin, because it refers to the previous generation.
      if (identity.generation === this.#generation && !this.#isJoining && code !== 0) this.#handleHeartbeatError(code);
    } catch (error) {
      this.problem = asError(error);
      if (!isRetriable(error)) this.#options.onFailure(error as Error);
      nextMs = Math.min(nextMs, cluster.settings.retryBackoffMs);
    } finally {
      this.#isBeating = false;
      if (this.#generation >= 0 && !this.#isJoining) this.#scheduleHeartbeat(nextMs);
    }
  }

  async #sendHeartbeat({ memberId, generation, instanceId }: MemberIdentity, purpose: string): Promise<number> {
    const { cluster, settings, groupId, coordinators } = this.#options;
    const timeoutMs = Math.min(settings.sessionTimeoutMs, cluster.settings.requestTimeoutMs);
    const sentAtMs = this.#now();
    const response = await coordinators.call(
      groupId,
      HEARTBEAT,
      { groupId, generationId: generation, memberId, groupInstanceId: instanceId },
      {
        codeOf: (r) => r.errorCode,
        deadline: cluster.deadline(settings.sessionTimeoutMs),
        timeoutMs,
        purpose,
        operation: 'heartbeat',
        once: true,
      },
    );
    if (renewsSession(response.errorCode)) this.#options.onRenewed?.(sentAtMs);
    return response.errorCode;
  }

  #handleHeartbeatError(code: number): void {
    if (code === ErrorCode.REBALANCE_IN_PROGRESS) {
      if (!this.#needsJoin) this.rejoin();
    } else if (code === ErrorCode.UNKNOWN_MEMBER_ID) this.lost(true);
    else if (code === ErrorCode.ILLEGAL_GENERATION) this.lost(false);
    else if (!errorRow(code).retriable)
      this.#options.onFailure(toKafkaError(code, null, { group: this.#options.groupId }));
  }
}
