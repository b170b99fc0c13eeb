/** Decides when a streams group needs a new target assignment, and computes it. */

import { isDeepStrictEqual } from 'node:util';
import { microtask } from '../../../base/microtask.ts';
import type { PureSteps } from '../../../base/steps.ts';
import { Deadline } from '../../deadlines.ts';
import { type GroupContext, type GroupResult, groupResult, NOTHING } from '../group-context.ts';
import type { GroupRecord } from '../group-records.ts';
import { mayAssign, timeoutsOf } from '../group-timeouts.ts';
import { inMemberOrder } from '../member-order.ts';
import { type ConfiguredTopology, type HeartbeatStatus, Status } from './configured-topology.ts';
import { assignTasks } from './sticky-assignor.ts';
import { assignmentConfigs, type StreamsSettings, streamsSettingsOf } from './streams-config.ts';
import { StreamsGroup } from './streams-group.ts';
import type { StreamsMember } from './streams-member.ts';
import { targetValue } from './streams-members.ts';
import { NO_TARGET, sameTarget, type Tasks } from './tasks.ts';
import type { Topology } from './topology.ts';
import type { KnownTopology, TopologyCache } from './topology-cache.ts';

/** The members as they will be after a heartbeat, with their current targets. */
export interface PendingMembers {
  readonly members: ReadonlyMap<string, StreamsMember>;
  readonly targets: ReadonlyMap<string, Tasks>;
}

/**
 * Returns the members after this one has joined or changed. It replaces a previous static member and inherits its
 * target.
 */
export function pendingMembersWith(
  { latest }: StreamsGroup,
  member: StreamsMember,
  replaced?: StreamsMember,
): PendingMembers {
  const members = new Map(latest.members);
  const targets = new Map(latest.targets);
  if (replaced !== undefined) {
    members.delete(replaced.memberId);
    targets.delete(replaced.memberId);
    const target = latest.targets.get(replaced.memberId);
    if (target !== undefined) targets.set(member.memberId, target);
  }
  return { members: members.set(member.memberId, member), targets };
}

export interface GroupTarget {
  readonly epoch: number;
  readonly targets: ReadonlyMap<string, Tasks>;
  /** The reason why a newer assignment has not been computed yet. */
  readonly delay: HeartbeatStatus | null;
}

const delayedBy = (setting: string): HeartbeatStatus => ({
  statusCode: Status.ASSIGNMENT_DELAYED,
  statusDetail: `Assignment delayed due to the configured ${setting}.`,
});

export class StreamsTargets {
  readonly #context: GroupContext;
  readonly #topologies: TopologyCache;
  /** Groups that are waiting for more members before their first assignment. */
  readonly #delays = new Map<string, Deadline>();

  constructor(context: GroupContext, topologies: TopologyCache) {
    this.#context = context;
    this.#topologies = topologies;
  }

  /** Delays an empty group's first assignment, so that its members share the tasks from the start. */
  delayFirst({ groupId, latest }: StreamsGroup): void {
    const { config, image, deadlines, submit } = this.#context;
    const delayMs = streamsSettingsOf(image(), groupId, config.streams).initialRebalanceDelayMs;
    if (latest.members.size > 0 || delayMs <= 0 || this.#delays.has(groupId)) return;
    const deadline = new Deadline(() => {
      this.#delays.delete(groupId);
      // Within a timer's callback, the assignment could not be sliced.
      microtask(() => submit('streams-initial-rebalance', () => this.#assignDelayed(groupId)));
    });
    this.#delays.set(groupId, deadline);
    deadlines.schedule(deadline, delayMs);
  }

  /** Returns the whole milliseconds until the group's first assignment, or 0 if it is not delayed. */
  delayLeftMs({ groupId }: StreamsGroup): number {
    const delay = this.#delays.get(groupId);
    return delay === undefined ? 0 : Math.ceil(delay.dueMs - this.#context.clock.monotonicMs());
  }

  *#assignDelayed(groupId: string): PureSteps<GroupResult> {
    const group = this.#context.groups.get(groupId);
    if (!(group instanceof StreamsGroup) || group.latest.members.size === 0 || group.latest.topology === null)
      return NOTHING;
    const records: GroupRecord[] = [];
    const configured = this.#topologies.configure(group, group.latest.topology, this.#context.image());
    yield* this.target(group, { ...group.latest, epoch: group.latest.metadata.epoch, configured }, records);
    return groupResult(undefined, records);
  }

  /**
   * Returns the targets for this group epoch. Assignments are computed at most once per interval, so that many joins
   * share a few assignments; until then the previous targets apply.
   */
  *target(
    group: StreamsGroup,
    next: PendingMembers & { readonly epoch: number; readonly configured: ConfiguredTopology },
    records: GroupRecord[],
  ): PureSteps<GroupTarget> {
    const { config, clock, image } = this.#context;
    const { assignmentEpoch } = group.latest;
    const previous = { epoch: assignmentEpoch, targets: next.targets };
    if (this.#delays.has(group.groupId))
      return { epoch: assignmentEpoch, targets: new Map(), delay: delayedBy('initial rebalance delay') };
    if (assignmentEpoch >= next.epoch) return { ...previous, delay: null };
    const times = timeoutsOf(image(), group, config.streams);
    if (!mayAssign(times, group.latest.assignmentTimestampMs, clock.nowMs()))
      return { ...previous, delay: delayedBy('assignment interval') };
    return { epoch: next.epoch, targets: yield* this.#assign(group, next, records), delay: null };
  }

  *#assign(
    group: StreamsGroup,
    { epoch, members, targets: previous, configured }: Parameters<StreamsTargets['target']>[1],
    records: GroupRecord[],
  ): PureSteps<Map<string, Tasks>> {
    const { clock, logger } = this.#context;
    const { groupId } = group;
    const startMs = clock.monotonicMs();
    const ordered = inMemberOrder(members, group.latest.members);
    const assigned =
      configured.problem === null ? yield* this.#tasksOf(group, ordered, configured) : new Map<string, Tasks>();
    const tookMs = Math.round(clock.monotonicMs() - startMs);
    logger.info(
      `[GroupId ${groupId}] Computed a new target assignment for epoch ${epoch} with 'sticky' assignor in ${tookMs}ms.`,
    );
    const targets = new Map<string, Tasks>();
    for (const { memberId } of ordered) {
      yield;
      const target = assigned.get(memberId) ?? NO_TARGET;
      targets.set(memberId, target);
      const before = previous.get(memberId);
      if (before !== undefined && sameTarget(before, target)) continue;
      records.push({ kind: 'streams-target', groupId, memberId, value: targetValue(target) });
    }
    const value = { assignmentEpoch: epoch, assignmentTimestamp: clock.nowMs() };
    records.push({ kind: 'streams-target-epoch', groupId, value });
    return targets;
  }

  *#tasksOf(
    group: StreamsGroup,
    members: readonly StreamsMember[],
    { subtopologies }: ConfiguredTopology,
  ): PureSteps<Map<string, Tasks>> {
    const { config, image, logger } = this.#context;
    const { groupId, taskOffsets } = group;
    const { standbyReplicas } = streamsSettingsOf(image(), groupId, config.streams);
    const each = (subtopologies ?? []).map(({ subtopologyId, taskCount, stateChangelogTopics }) => {
      return { subtopologyId, taskCount, isStateful: stateChangelogTopics.length > 0 };
    });
    const { tasks, missingStandbys } = yield* assignTasks({
      subtopologies: each,
      standbyReplicas,
      members: members.map(({ memberId, metadata, assigned }) => ({
        memberId,
        processId: metadata.processId,
        ...{ active: assigned.active, standby: assigned.standby },
        offsets: taskOffsets.get(memberId)?.offsets ?? new Map(),
      })),
    });
    if (missingStandbys > 0)
      logger.warn(
        `[GroupId ${groupId}] ${missingStandbys} standby tasks are unassigned: each needs another application instance.`,
      );
    return tasks;
  }
}

// The epoch of a streams group, which is bumped when its members, topics or settings change.

interface EpochInputs {
  readonly topology: Topology;
  readonly configured: KnownTopology;
  readonly settings: StreamsSettings;
  /** A member has joined, or has changed metadata that affects assignment. */
  readonly isNew: boolean;
}

export function nextEpoch(
  { logger }: GroupContext,
  { groupId, latest }: StreamsGroup,
  { topology, configured, settings, isNew }: EpochInputs,
  records: GroupRecord[],
): number {
  const { metadata } = latest;
  const next = {
    metadataHash: configured.hash,
    validatedTopologyEpoch: configured.problem === null ? topology.epoch : -1,
    lastAssignmentConfigs: assignmentConfigs(settings),
  };
  const isSame =
    !isNew &&
    metadata.metadataHash === next.metadataHash &&
    metadata.validatedTopologyEpoch === next.validatedTopologyEpoch &&
    isDeepStrictEqual(metadata.lastAssignmentConfigs ?? [], next.lastAssignmentConfigs);
  if (isSame) return metadata.epoch;
  const epoch = metadata.epoch + 1;
  records.push({ kind: 'streams-epoch', groupId, value: { ...metadata, ...next, epoch } });
  logger.info(
    `[GroupId ${groupId}] Bumped streams group epoch to ${epoch} with metadata hash ${next.metadataHash} and ` +
      `validated topology epoch ${next.validatedTopologyEpoch}.`,
  );
  return epoch;
}
