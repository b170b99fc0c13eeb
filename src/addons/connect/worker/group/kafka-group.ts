/**
 * Membership in a classic group of the type `connect`. The protocol is kts's own: jobs travel in the consumer protocol's
 * layout, with a connector as the topic and a task as the partition. The coordinator admits only members with a common
 * protocol, so kts and Java workers are never in the group together.
 */
import { asError } from '../../../../base/as-error.ts';
import { EXIT, KtsError } from '../../../../base/kts-error.ts';
import { causeText, type Logger } from '../../../../base/logger.ts';
import type { ClusterClient } from '../../../../client/cluster/cluster-client.ts';
import { Coordinators } from '../../../../client/cluster/coordinator.ts';
import type { Assignor } from '../../../../client/consumer/group/assignors.ts';
import { ClassicMember } from '../../../../client/consumer/group/classic-member.ts';
import { DEFAULT_CONSUMER_SETTINGS } from '../../../../client/consumer/settings.ts';
import type { TopicPartition } from '../../../../client/offsets.ts';
import { ErrorCode } from '../../../../protocol/error-codes.ts';
import { hasErrorCode } from '../../../../protocol/kafka-error.ts';
import type { TimerHandle } from '../../../../runtime/runtime.ts';
import { CONNECTOR, type Job, jobKey } from '../job.ts';
import { planAssignment } from './assignment.ts';
import type { Group, GroupListener } from './group.ts';

const PROTOCOL = 'kts-v1';
/** In an assignment, this partition marks a connector as active. */
const ACTIVE = -2;

export interface GroupSettings {
  readonly groupId: string;
  readonly sessionTimeoutMs: number;
  readonly heartbeatIntervalMs: number;
  readonly rebalanceTimeoutMs: number;
}

const toPartition = ({ connector, task }: Job): TopicPartition => ({ topic: connector, partition: task });
const toJob = ({ topic, partition }: TopicPartition): Job => ({ connector: topic, task: partition });

function explain(error: Error, { groupId }: GroupSettings): Error {
  if (hasErrorCode(error, ErrorCode.INCONSISTENT_GROUP_PROTOCOL)) {
    return new KtsError(`the group ${groupId} has members that are not kts workers, such as Java's Connect workers`, {
      hint: 'stop them and wait for their session to end, or use another group.id with its own three topics',
      exitCode: EXIT.refused,
    });
  }
  return new KtsError(`cannot join the group ${groupId}: ${error.message}`, { cause: error });
}

export class KafkaGroup implements Group {
  readonly #cluster: ClusterClient;
  readonly #settings: GroupSettings;
  readonly #listener: GroupListener;
  readonly #logger: Logger;
  readonly #member: ClassicMember;
  readonly #probePurpose: string;
  #round = 0;
  #renewedAtMs = Number.NEGATIVE_INFINITY;
  #polls = Promise.resolve();
  #lease: TimerHandle | undefined;
  #probe: TimerHandle | undefined;
  #hasEnded = false;

  constructor(cluster: ClusterClient, settings: GroupSettings, listener: GroupListener, logger: Logger) {
    this.#cluster = cluster;
    this.#settings = settings;
    this.#listener = listener;
    this.#logger = logger;
    this.#probePurpose = cluster.newPurpose('group');
    this.#member = new ClassicMember({
      cluster,
      coordinators: new Coordinators(cluster),
      settings: { ...DEFAULT_CONSUMER_SETTINGS, ...settings },
      groupId: settings.groupId,
      protocolType: 'connect',
      assignors: [{ name: PROTOCOL, isCooperative: true, assign: this.#assign }],
      topics: async () => [],
      owned: () => listener.ownedJobs().map(toPartition),
      onPrepare: ({ isLost }) => this.#prepare(isLost),
      onAssigned: (partitions) => this.#assigned(partitions.map(toJob)),
      onRenewed: (sentAtMs) => this.#renewLease(sentAtMs),
      onFailure: (error) => this.#fail(error),
      wake: () => this.#poll(),
      isPolled: () => true,
    });
  }

  get problem(): string | undefined {
    const { problem, identity } = this.#member;
    return problem?.message ?? (identity === undefined ? 'the worker is not a member of its group' : undefined);
  }

  rejoin(): void {
    this.#member.rejoin();
  }

  confirm(): Promise<boolean> {
    return this.#member.confirm(this.#probePurpose);
  }

  async leave(): Promise<void> {
    this.#hasEnded = true;
    this.#endLease();
    this.#member.stop();
    await this.#member.leave('the worker is stopping');
  }

  readonly #assign: Assignor = (members) => {
    const workers = members.map(({ memberId, owned = [] }) => ({ id: memberId, owned: owned.map(toJob) }));
    const { jobs, active } = planAssignment(workers, this.#listener.allJobs());
    const marks = active.map((topic) => ({ topic, partition: ACTIVE }));
    return new Map([...jobs].map(([id, share]) => [id, [...share.map(toPartition), ...marks]]));
  };

  #poll(): void {
    this.#polls = this.#polls.then(() => this.#member.poll()).catch((error: unknown) => this.#fail(asError(error)));
  }

  #fail(error: Error): void {
    if (this.#hasEnded) return;
    this.#hasEnded = true;
    this.#member.stop();
    this.#listener.onFailure(explain(error, this.#settings));
  }

  async #prepare(isLost: boolean): Promise<void> {
    if (isLost) {
      this.#endLease();
      await this.#listener.onLost();
    }
    // Heartbeats succeed until the coordinator evicts a member that is late for a rebalance, so the lease does not help.
    const { rebalanceTimeoutMs, heartbeatIntervalMs } = this.#settings;
    const limitMs = Math.max(rebalanceTimeoutMs / 2, rebalanceTimeoutMs - 2 * heartbeatIntervalMs);
    const limit = this.#cluster.runtime.timers.after(limitMs, () => this.#missRebalance(), { unref: true });
    await this.#untilReadyToJoin().finally(() => limit.cancel());
  }

  #missRebalance(): void {
    if (this.#hasEnded || this.#listener.ownedJobs().length === 0) return;
    this.#logger.warn(
      `cannot join the group ${this.#settings.groupId} within rebalance.timeout.ms; stopping all tasks`,
    );
    void this.#listener.onLost();
  }

  async #untilReadyToJoin(): Promise<void> {
    for (let attempt = 0; !this.#hasEnded; attempt++) {
      try {
        this.#round = await this.#listener.beforeJoin();
        return;
      } catch (error) {
        if (attempt === 0 && !this.#hasEnded) this.#logger.warn(`cannot join the group yet: ${causeText(error)}`);
        await this.#cluster.pause(attempt, this.#cluster.deadline());
      }
    }
  }

  /** Returns whether the worker has given up a job, which another worker then receives in the next round. */
  async #assigned(entries: readonly Job[]): Promise<boolean> {
    const jobs = entries.filter(({ task }) => task >= CONNECTOR);
    const kept = new Set(jobs.map(jobKey));
    const hasRevoked = this.#listener.ownedJobs().some((job) => !kept.has(jobKey(job)));
    await this.#listener.onAssigned({
      jobs,
      active: entries.filter(({ task }) => task === ACTIVE).map(({ connector }) => connector),
      generation: this.#member.identity?.generation ?? -1,
      round: this.#round,
    });
    return hasRevoked;
  }

  /** The jobs stop shortly before the coordinator can expire the session and give them to another worker. */
  #renewLease(sentAtMs: number): void {
    // Responses on the two connections may overtake each other.
    if (sentAtMs < this.#renewedAtMs) return;
    this.#renewedAtMs = sentAtMs;
    const { sessionTimeoutMs, heartbeatIntervalMs } = this.#settings;
    const marginMs = Math.min(heartbeatIntervalMs, sessionTimeoutMs - heartbeatIntervalMs) / 2;
    const { clock, timers } = this.#cluster.runtime;
    const remainingMs = sentAtMs + sessionTimeoutMs - marginMs - clock.monotonicMs();
    this.#endLease();
    if (this.#hasEnded) return;
    this.#lease = timers.after(Math.max(0, remainingMs), () => this.#expireLease(), { unref: true });
    this.#scheduleProbe();
  }

  /** A member sends no heartbeats while it joins, which may take longer than a session. */
  #scheduleProbe(): void {
    const probe = (): void => {
      this.#scheduleProbe();
      if (this.#member.isRebalancing) void this.confirm();
    };
    this.#probe = this.#cluster.runtime.timers.after(this.#settings.heartbeatIntervalMs, probe, { unref: true });
  }

  #endLease(): void {
    this.#lease?.cancel();
    this.#probe?.cancel();
  }

  #expireLease(): void {
    this.#endLease();
    this.#logger.warn(`the coordinator of the group ${this.#settings.groupId} does not respond; stopping all tasks`);
    void this.#listener.onLost();
    this.#member.lost(false);
  }
}
