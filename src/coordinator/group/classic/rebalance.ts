/**
 * Moves a classic group from one generation to the next: all members join (their JoinGroup responses wait), the
 * generation begins, and all members sync (their SyncGroup responses wait for the leader's assignment). An expired
 * session, or a member that does not join or sync in time, ends a phase early. Timers reference the group object and do
 * nothing once another group has taken its id.
 */
import { ErrorCode } from '../../../protocol/error-codes.ts';
import { Deadline } from '../../deadlines.ts';
import { type GroupContext, type GroupResult, NOTHING } from '../group-context.ts';
import type { ClassicGroup } from './classic-group.ts';
import { type ClassicMember, EMPTY_ASSIGNMENT, joinError, syncError } from './classic-member.ts';

/** Static members learn of a rebalance only from their next heartbeat, however short their rebalance timeout is. */
const MIN_WAIT_MS = 1_000;

export class Rebalance {
  readonly #context: GroupContext;

  constructor(context: GroupContext) {
    this.#context = context;
  }

  /** Starts a rebalance if the state allows it. Otherwise completes the current one, if all members have joined. */
  prepareOrComplete(group: ClassicGroup, reason: string): GroupResult {
    return group.canRebalance ? this.prepare(group, reason) : this.completeIfJoined(group);
  }

  prepare(group: ClassicGroup, reason: string): GroupResult {
    const { config, clock, logger } = this.#context;
    if (group.state === 'CompletingRebalance') this.resetAssignment(group, ErrorCode.REBALANCE_IN_PROGRESS);
    group.pendingSync.clear();
    this.#stop(group.syncTimer);
    const isInitial = group.state === 'Empty';
    if (isInitial) {
      const delayMs = config.initialRebalanceDelayMs;
      const remainingMs = Math.max(group.rebalanceTimeoutMs - delayMs, 0);
      this.#awaitJoins(group, delayMs, () => this.#completeInitial(group, delayMs, remainingMs));
    }
    group.transitionTo('PreparingRebalance', clock.nowMs());
    logger.info(
      `Preparing to rebalance group ${group.groupId} in state ${group.state} with old generation ` +
        `${group.generationId} (reason: ${reason}).`,
    );
    if (isInitial) return NOTHING;
    if (group.hasAllMembersJoined) return this.completeJoin(group);
    this.#awaitJoins(group, group.rebalanceTimeoutMs, () => this.completeJoin(group));
    return NOTHING;
  }

  /**
   * The initial rebalance waits for its full delay even if all members have joined, because more members may be
   * starting.
   */
  completeIfJoined(group: ClassicGroup): GroupResult {
    const isReady =
      group.state === 'PreparingRebalance' && group.previousState !== 'Empty' && group.hasAllMembersJoined;
    return isReady ? this.completeJoin(group) : NOTHING;
  }

  /**
   * Begins the next generation with the members that have joined. Dynamic members that have not are removed; static
   * ones stay until their session expires. If no members remain, the group becomes empty and that is written to the
   * log.
   */
  completeJoin(group: ClassicGroup): GroupResult {
    const { clock, logger } = this.#context;
    this.#stop(group.joinTimer);
    const left = group.notYetRejoined().filter((member) => !member.isStatic);
    for (const member of left) this.#drop(group, member);
    if (left.length > 0) {
      logger.info(
        `Group ${group.groupId} removed dynamic members who haven't joined: ${left.map((m) => m.memberId).join(', ')}`,
      );
    }
    if (group.state === 'Dead') return NOTHING;
    if (!group.electJoinedLeader() && group.memberCount > 0) {
      logger.error(`Group ${group.groupId} could not complete rebalance because no members rejoined.`);
      this.#awaitJoins(group, Math.max(group.rebalanceTimeoutMs, MIN_WAIT_MS), () => this.completeJoin(group));
      return NOTHING;
    }
    group.startNextGeneration(clock.nowMs());
    if (group.state === 'Empty') return this.#writeEmpty(group);
    logger.info(
      `Stabilized group ${group.groupId} generation ${group.generationId} with ${group.memberCount} members.`,
    );
    this.#announce(group);
    return NOTHING;
  }

  /** Starts or extends the member's session. */
  keepAlive(group: ClassicGroup, member: ClassicMember, timeoutMs = member.sessionTimeoutMs): void {
    member.session ??= new Deadline(() => this.#expire(group, member.memberId));
    this.#context.deadlines.schedule(member.session, timeoutMs);
  }

  /** Reserves a member id for the length of its session timeout. */
  awaitMember(group: ClassicGroup, memberId: string, timeoutMs: number): void {
    const session = new Deadline(() => this.#expire(group, memberId));
    group.addPendingJoin(memberId, session);
    this.#context.deadlines.schedule(session, timeoutMs);
  }

  /** Fails a member's waiting requests and removes it. The caller decides what happens to the group. */
  removeMember(group: ClassicGroup, member: ClassicMember): void {
    group.respondToJoin(member, joinError(ErrorCode.UNKNOWN_MEMBER_ID));
    group.respondToSync(member, syncError(ErrorCode.UNKNOWN_MEMBER_ID));
    this.#drop(group, member);
  }

  removePendingMember(group: ClassicGroup, memberId: string): void {
    this.#stop(group.pendingJoinSession(memberId));
    group.remove(memberId);
  }

  /** Records that the member has synced, and stops the sync timer after the last one. */
  markSynced(group: ClassicGroup, memberId: string): void {
    group.pendingSync.delete(memberId);
    if (group.pendingSync.size === 0) this.#stop(group.syncTimer);
  }

  /** Clears all assignments and fails the waiting SyncGroup requests. */
  resetAssignment(group: ClassicGroup, errorCode: number): void {
    for (const member of group.members()) {
      member.assignment = EMPTY_ASSIGNMENT;
      if (group.respondToSync(member, syncError(errorCode))) this.keepAlive(group, member);
    }
  }

  /** Stops the timers of a group that is being removed. */
  forget(group: ClassicGroup): void {
    this.#stop(group.joinTimer);
    this.#stop(group.syncTimer);
    for (const member of group.members()) this.#stop(member.session);
    for (const session of group.pendingJoinSessions()) this.#stop(session);
  }

  /** Sends the new generation to every member and starts waiting for their SyncGroup requests. */
  #announce(group: ClassicGroup): void {
    const joined = group.joinedMembers();
    for (const member of group.members()) {
      group.respondToJoin(member, group.joinResult(member.memberId, group.isLeader(member.memberId) ? joined : []));
      this.keepAlive(group, member);
      member.isNew = false;
      group.pendingSync.add(member.memberId);
    }
    const { generationId } = group;
    group.syncTimer ??= new Deadline(() => {});
    group.syncTimer.run = () =>
      this.#submit(group, 'classic-group-sync-expiration', () => this.#expireSync(group, generationId));
    this.#context.deadlines.schedule(group.syncTimer, group.rebalanceTimeoutMs);
  }

  #writeEmpty(group: ClassicGroup): GroupResult {
    const { groupId, generationId } = group;
    this.#context.logger.info(`Group ${groupId} with generation ${generationId} is now empty.`);
    return {
      records: [{ kind: 'group-metadata', group: groupId, value: group.metadataValue(() => EMPTY_ASSIGNMENT) }],
      response: undefined,
      replay: false,
      isAtomic: true,
      onSettled: (errorCode) => {
        // If this node fails now, the next coordinator loads the previous generation from the log, and its members time
        // out.
        if (errorCode !== ErrorCode.NONE) {
          this.#context.logger.warn(`Failed to write empty metadata for group ${groupId}: error ${errorCode}`);
        }
      },
    };
  }

  #completeInitial(group: ClassicGroup, delayMs: number, remainingMs: number): GroupResult {
    const { initialRebalanceDelayMs, gatheringMs } = this.#context.config;
    // A member that has been given its id is about to join with it.
    const isExpecting = group.pendingJoinCount > 0 && delayMs < gatheringMs;
    if ((!group.newMemberAdded && !isExpecting) || remainingMs === 0) return this.completeJoin(group);
    group.newMemberAdded = false;
    const nextDelayMs = Math.min(Math.max(initialRebalanceDelayMs, gatheringMs), remainingMs);
    const nextRemainingMs = Math.max(remainingMs - delayMs, 0);
    this.#awaitJoins(group, nextDelayMs, () => this.#completeInitial(group, nextDelayMs, nextRemainingMs));
    return NOTHING;
  }

  #expire(group: ClassicGroup, memberId: string): void {
    this.#submit(group, 'classic-group-session-expiration', () => this.#expireMember(group, memberId));
  }

  #expireMember(group: ClassicGroup, memberId: string): GroupResult {
    const { logger } = this.#context;
    if (group.pendingJoinSession(memberId) !== undefined) {
      logger.info(
        `Pending member ${memberId} in group ${group.groupId} has been removed after session timeout expiration.`,
      );
      group.remove(memberId);
      return this.#completeIfRebalancing(group);
    }
    const member = group.member(memberId);
    // A member with a waiting request is alive. Its session restarts with the response.
    if (member === undefined || member.isAwaitingResponse) return NOTHING;
    logger.info(`Member ${memberId} in group ${group.groupId} has failed, removing it from the group.`);
    this.removeMember(group, member);
    if (group.state === 'Stable' || group.state === 'CompletingRebalance') {
      return this.prepareOrComplete(group, `removing member ${memberId} on heartbeat expiration.`);
    }
    return this.#completeIfRebalancing(group);
  }

  #completeIfRebalancing(group: ClassicGroup): GroupResult {
    return group.state === 'PreparingRebalance' && group.hasAllMembersJoined ? this.completeJoin(group) : NOTHING;
  }

  #expireSync(group: ClassicGroup, generationId: number): GroupResult {
    const isCurrent =
      group.generationId === generationId && (group.state === 'CompletingRebalance' || group.state === 'Stable');
    if (!isCurrent || group.pendingSync.size === 0) return NOTHING;
    const late = [...group.pendingSync];
    for (const memberId of late) {
      const member = group.member(memberId);
      if (member !== undefined) this.#drop(group, member);
    }
    return this.prepare(group, `Removing [${late.join(', ')}] on pending sync request expiration`);
  }

  #awaitJoins(group: ClassicGroup, delayMs: number, then: () => GroupResult): void {
    group.joinTimer ??= new Deadline(() => {});
    group.joinTimer.run = () => this.#submit(group, 'classic-group-join-expiration', then);
    this.#context.deadlines.schedule(group.joinTimer, delayMs);
  }

  #submit(group: ClassicGroup, name: string, operation: () => GroupResult): void {
    if (this.#context.groups.get(group.groupId) !== group) return;
    this.#context.submit(name, operation);
  }

  #drop(group: ClassicGroup, member: ClassicMember): void {
    group.remove(member.memberId);
    this.#stop(member.session);
  }

  #stop(deadline: Deadline | null | undefined): void {
    if (deadline != null) this.#context.deadlines.cancel(deadline);
  }
}
