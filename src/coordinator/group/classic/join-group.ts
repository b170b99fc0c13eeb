/**
 * JoinGroup: decides whether a member may join a classic group, under which id, and whether a rebalance starts. The
 * response is passed to `respond`, either immediately or when the generation begins.
 */
import { assert } from '../../../base/assert.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import type { Random } from '../../../runtime/runtime.ts';
import { coordinatorError } from '../../coordinator-error.ts';
import { NEW_MEMBER_JOIN_TIMEOUT_MS } from '../group-config.ts';
import { type GroupContext, type GroupResult, NOTHING, type Requester } from '../group-context.ts';
import type { GroupRecord } from '../group-records.ts';
import { ClassicGroup } from './classic-group.ts';
import {
  ClassicMember,
  EMPTY_ASSIGNMENT,
  type JoinResult,
  joinError,
  type MemberProtocol,
  NO_LEADER,
  type Respond,
  syncError,
  UNKNOWN_MEMBER_ID,
} from './classic-member.ts';
import { hasUnassignedPartitions } from './consumer-protocol.ts';
import type { Rebalance } from './rebalance.ts';

export interface JoinRequest {
  readonly groupId: string;
  readonly memberId: string;
  readonly groupInstanceId: string | null;
  readonly protocolType: string;
  /** Copied, because they outlive the request's frame. */
  readonly protocols: readonly MemberProtocol[];
  readonly sessionTimeoutMs: number;
  readonly rebalanceTimeoutMs: number;
  readonly reason: string | null;
}

/**
 * From this version on, a dynamic member gets its id before it counts as a member (KIP-394), so that a retry does not
 * leave a stale member.
 */
const MEMBER_ID_REQUIRED_FROM = 4;
/**
 * From this version on, a leader can be told that the group keeps its assignment and that it need not compute one
 * (KIP-814).
 */
const SKIP_ASSIGNMENT_FROM = 9;

interface Join {
  readonly group: ClassicGroup;
  readonly request: JoinRequest;
  readonly requester: Requester;
  readonly respond: Respond<JoinResult>;
}

export class JoinGroup {
  readonly #context: GroupContext;
  readonly #rebalance: Rebalance;

  constructor(context: GroupContext, rebalance: Rebalance) {
    this.#context = context;
    this.#rebalance = rebalance;
  }

  join(requester: Requester, request: JoinRequest, respond: Respond<JoinResult>): GroupResult {
    const { groups, clock } = this.#context;
    const { groupId, memberId } = request;
    const holder = groups.get(groupId);
    const existing = groups.classic(groupId);
    // As in Kafka, a classic group can take over the id of an empty consumer or streams group.
    const isReplaceable = holder?.type === 'consumer' || holder?.type === 'streams';
    const isFree = holder === undefined || (isReplaceable && holder.deleteError() === ErrorCode.NONE);
    if (existing === undefined && !isFree) {
      respond(joinError(ErrorCode.INCONSISTENT_GROUP_PROTOCOL));
      return NOTHING;
    }
    if (existing === undefined && memberId !== UNKNOWN_MEMBER_ID) {
      respond(joinError(ErrorCode.UNKNOWN_MEMBER_ID, memberId));
      return NOTHING;
    }
    const group = existing ?? new ClassicGroup(groupId, clock.nowMs());
    const result = this.#accept({ group, request, requester, respond });
    if (existing !== undefined) return result;
    assert(result === NOTHING, 'joining a new group must not write records');
    return this.#writeNewGroup(group, respond, holder?.tombstones() ?? []);
  }

  /** Writes a record for a new, empty group, so that other requests see it and its id is taken. */
  #writeNewGroup(group: ClassicGroup, respond: Respond<JoinResult>, before: GroupRecord[]): GroupResult {
    const { groupId, stateTimestampMs } = group;
    const value = {
      protocolType: '',
      generation: 0,
      protocol: null,
      leader: null,
      currentStateTimestamp: stateTimestampMs,
      members: [],
    };
    return {
      records: [...before, { kind: 'group-metadata', group: groupId, value }],
      response: undefined,
      replay: false,
      isAtomic: true,
      onWritten: (lastOffset) => this.#context.groups.put(groupId, group, lastOffset),
      onSettled: (errorCode) => {
        if (errorCode === ErrorCode.NONE) return;
        this.#context.logger.warn(`Failed to write empty metadata for group ${groupId}: error ${errorCode}`);
        respond(joinError(coordinatorError(errorCode)));
      },
    };
  }

  #accept(join: Join): GroupResult {
    const { group, request, respond } = join;
    if (!this.#hasRoomFor(group, request.memberId)) {
      const member = group.member(request.memberId);
      if (member !== undefined) this.#rebalance.removeMember(group, member);
      else this.#rebalance.removePendingMember(group, request.memberId);
      respond(joinError(ErrorCode.GROUP_MAX_SIZE_REACHED));
      return NOTHING;
    }
    const isNew = request.memberId === UNKNOWN_MEMBER_ID;
    if (group.state === 'Dead') {
      respond(joinError(ErrorCode.COORDINATOR_NOT_AVAILABLE, request.memberId));
      return NOTHING;
    }
    if (!group.supportsProtocols(request.protocolType, request.protocols)) {
      respond(joinError(ErrorCode.INCONSISTENT_GROUP_PROTOCOL, request.memberId));
      return NOTHING;
    }
    return isNew ? this.#joinNew(join) : this.#joinKnown(join);
  }

  /**
   * Reports whether the group has room for the member. During a rebalance only rejoined members count, so the last to
   * rejoin are rejected if the limit was lowered.
   */
  #hasRoomFor(group: ClassicGroup, memberId: string): boolean {
    const { maxSize } = this.#context.config;
    switch (group.state) {
      case 'Empty':
      case 'Dead':
        return true;
      case 'PreparingRebalance':
        return group.member(memberId)?.awaitingJoin != null || group.awaitingJoinCount < maxSize;
      default:
        return group.hasMember(memberId) || group.memberCount < maxSize;
    }
  }

  #joinNew(join: Join): GroupResult {
    const { group, request, requester, respond } = join;
    const { logger, random } = this.#context;
    const memberId = newMemberId(request.groupInstanceId ?? requester.clientId, random);
    if (request.groupInstanceId !== null) {
      const existing = group.staticMemberId(request.groupInstanceId);
      if (existing === undefined) return this.#add(join, memberId);
      logger.info(
        `Static member with groupInstanceId=${request.groupInstanceId} and unknown member id joins group ` +
          `${group.groupId} in ${group.state} state. Replacing previously mapped member ${existing} with this ` +
          'groupInstanceId.',
      );
      return this.#replaceStatic(join, existing, memberId);
    }
    if (requester.apiVersion < MEMBER_ID_REQUIRED_FROM) return this.#add(join, memberId);
    logger.info(
      `Dynamic member with unknown member id joins group ${group.groupId} in ${group.state} state. Created a new ` +
        `member id ${memberId} and requesting the member to rejoin with this id.`,
    );
    this.#rebalance.awaitMember(group, memberId, request.sessionTimeoutMs);
    respond(joinError(ErrorCode.MEMBER_ID_REQUIRED, memberId));
    return NOTHING;
  }

  #joinKnown(join: Join): GroupResult {
    const { group, request, respond } = join;
    const { memberId } = request;
    if (group.pendingJoinSession(memberId) !== undefined) {
      // A member id that was reserved for a dynamic member cannot be used by a static one.
      if (request.groupInstanceId === null) return this.#addPending(join);
      respond(joinError(ErrorCode.UNKNOWN_MEMBER_ID, memberId));
      return NOTHING;
    }
    const errorCode = group.memberError(memberId, request.groupInstanceId);
    const member = group.member(memberId);
    if (errorCode !== ErrorCode.NONE || member === undefined) {
      respond(joinError(errorCode, memberId));
      return NOTHING;
    }
    switch (group.state) {
      case 'PreparingRebalance':
        return this.#rejoin(join, member, `Member ${memberId} is joining group during PreparingRebalance`);
      case 'CompletingRebalance':
        if (!member.matches(request.protocols)) return this.#rejoin(join, member, metadataChanged(join));
        // The member missed its JoinGroup response. The generation that it joined is still current.
        respond(group.joinResult(memberId, group.isLeader(memberId) ? group.joinedMembers() : []));
        return NOTHING;
      case 'Stable':
        // A leader rejoins to trigger a new assignment, for example because topics changed while its metadata did not.
        if (group.isLeader(memberId)) {
          return this.#rejoin(join, member, `Leader ${memberId} re-joining group during Stable`);
        }
        if (!member.matches(request.protocols)) return this.#rejoin(join, member, metadataChanged(join));
        respond(group.joinResult(memberId));
        return NOTHING;
      default:
        respond(joinError(ErrorCode.UNKNOWN_MEMBER_ID, memberId));
        return NOTHING;
    }
  }

  #rejoin(join: Join, member: ClassicMember, reason: string): GroupResult {
    join.group.updateMember(member, join.request, join.respond);
    return this.#rebalance.prepareOrComplete(join.group, withClientReason(reason, join.request));
  }

  #addPending(join: Join): GroupResult {
    const { group, request } = join;
    const session = group.pendingJoinSession(request.memberId);
    if (session !== undefined) this.#context.deadlines.cancel(session);
    this.#context.logger.info(
      `Pending dynamic member with id ${request.memberId} joins group ${group.groupId} in ${group.state} state. ` +
        'Adding to the group now.',
    );
    return this.#add(join, request.memberId);
  }

  #add(join: Join, memberId: string): GroupResult {
    const { group, request, requester, respond } = join;
    const member = new ClassicMember({
      memberId,
      groupInstanceId: request.groupInstanceId,
      clientId: requester.clientId,
      clientHost: requester.clientHost,
      protocolType: request.protocolType,
      rebalanceTimeoutMs: request.rebalanceTimeoutMs,
      sessionTimeoutMs: request.sessionTimeoutMs,
      protocols: request.protocols,
      assignment: EMPTY_ASSIGNMENT,
    });
    member.isNew = true;
    if (group.state === 'PreparingRebalance' && group.previousState === 'Empty') group.newMemberAdded = true;
    group.add(member, respond);
    this.#rebalance.keepAlive(group, member, NEW_MEMBER_JOIN_TIMEOUT_MS);
    const reason = `Adding new member ${memberId} with group instance id ${request.groupInstanceId}`;
    return this.#rebalance.prepareOrComplete(group, withClientReason(reason, request));
  }

  /**
   * Handles a restarted static member, which replaces the member with the same instance id and inherits its assignment.
   */
  #replaceStatic(join: Join, oldMemberId: string, memberId: string): GroupResult {
    const { group, request } = join;
    const old = group.member(oldMemberId);
    assert(old !== undefined, 'a static member must be in the group');
    this.#fence(group, old);
    const member = this.#replaceMember(group, old, memberId);
    const before = { ...pick(member) };
    const leaderBefore = group.isLeader(memberId) ? oldMemberId : group.leaderId;
    group.updateMember(member, request, join.respond);
    switch (group.state) {
      case 'Stable':
        if (group.selectProtocol() !== group.protocolName) {
          const reason =
            `Group's selectedProtocol will change because static member ${memberId} with instance id ` +
            `${request.groupInstanceId} joined with change of protocol`;
          return this.#rebalance.prepareOrComplete(group, withClientReason(reason, request));
        }
        // A returning leader would assume that its assignment covers the current partitions, so rebalance if it does
        // not.
        if (group.isLeader(memberId) && hasUnassignedPartitions(this.#context.image(), group)) {
          const reason = `Leader ${memberId} rejoined, and its assignment omits partitions of subscribed topics`;
          return this.#rebalance.prepareOrComplete(group, withClientReason(reason, request));
        }
        return this.#keepAssignment(join, member, { oldMemberId, leaderBefore, before });
      case 'CompletingRebalance': {
        // The leader may know only the old member id, and would assign nothing to the new one.
        const reason = `Updating metadata for static member ${memberId} with instance id ${request.groupInstanceId}`;
        return this.#rebalance.prepare(group, withClientReason(reason, request));
      }
      default:
        return this.#rebalance.completeIfJoined(group);
    }
  }

  #fence(group: ClassicGroup, member: ClassicMember): void {
    group.respondToJoin(member, joinError(ErrorCode.FENCED_INSTANCE_ID, member.memberId));
    group.respondToSync(member, syncError(ErrorCode.FENCED_INSTANCE_ID));
  }

  #replaceMember(group: ClassicGroup, old: ClassicMember, memberId: string): ClassicMember {
    const member = new ClassicMember({ ...details(old), memberId });
    group.replaceStatic(old, member);
    if (old.session !== null) this.#context.deadlines.cancel(old.session);
    this.#rebalance.keepAlive(group, member);
    return member;
  }

  /** Persists the new member id without a rebalance, and responds with the current generation. */
  #keepAssignment(join: Join, member: ClassicMember, previous: PreviousMember): GroupResult {
    const { group, requester, respond } = join;
    const { logger } = this.#context;
    logger.info(
      "Static member which joins during Stable stage and doesn't affect the selected protocol will not trigger a " +
        'rebalance.',
    );
    return {
      records: [
        { kind: 'group-metadata', group: group.groupId, value: group.metadataValue((each) => each.assignment) },
      ],
      response: undefined,
      replay: false,
      isAtomic: true,
      onSettled: (errorCode) => {
        // A generation that began in the meantime has already sent the member its response and new id.
        if (member.awaitingJoin !== respond) return;
        if (errorCode !== ErrorCode.NONE) {
          logger.warn(
            `Failed to persist metadata for group ${group.groupId} static member ${member.memberId}: error ` +
              `${errorCode}. Reverting to old member id ${previous.oldMemberId}.`,
          );
          this.#restore(group, member, previous);
          respond({
            ...group.joinResult(UNKNOWN_MEMBER_ID),
            leader: previous.leaderBefore ?? NO_LEADER,
            errorCode: coordinatorError(errorCode),
          });
          return;
        }
        group.respondToJoin(member, keptResult(group, member, requester, previous));
      },
    };
  }

  #restore(group: ClassicGroup, member: ClassicMember, previous: PreviousMember): void {
    if (group.member(member.memberId) !== member) return;
    group.updateMember(member, previous.before, null);
    this.#replaceMember(group, member, previous.oldMemberId);
  }
}

/** A static member's state before it was replaced. */
interface PreviousMember {
  readonly oldMemberId: string;
  readonly leaderBefore: string | null;
  readonly before: Pick<ClassicMember, 'protocols' | 'rebalanceTimeoutMs' | 'sessionTimeoutMs'>;
}

/**
 * Older clients cannot be told to skip the assignment. They get the leader's previous member id, which is not their
 * own, so that they act as followers.
 */
function keptResult(
  group: ClassicGroup,
  member: ClassicMember,
  requester: Requester,
  previous: PreviousMember,
): JoinResult {
  const { memberId } = member;
  if (requester.apiVersion < SKIP_ASSIGNMENT_FROM) {
    return { ...group.joinResult(memberId), leader: previous.leaderBefore ?? NO_LEADER };
  }
  const isLeader = group.isLeader(memberId);
  return { ...group.joinResult(memberId, isLeader ? group.joinedMembers() : []), skipAssignment: isLeader };
}

function pick({ protocols, rebalanceTimeoutMs, sessionTimeoutMs }: ClassicMember): PreviousMember['before'] {
  return { protocols, rebalanceTimeoutMs, sessionTimeoutMs };
}

function details(member: ClassicMember) {
  const { memberId, groupInstanceId, clientId, clientHost, protocolType, assignment } = member;
  return { memberId, groupInstanceId, clientId, clientHost, protocolType, assignment, ...pick(member) };
}

function metadataChanged({ group, request }: Join): string {
  return `Updating metadata for member ${request.memberId} during ${group.state}`;
}

function withClientReason(reason: string, request: JoinRequest): string {
  return `${reason}; client reason: ${request.reason || 'not provided'}`;
}

// Generates a member id: the client id followed by a random UUID in its canonical text form.

function newMemberId(prefix: string, random: Random): string {
  const bytes = Buffer.from(random.bytes(16));
  bytes[6] = ((bytes[6] as number) & 0x0f) | 0x40;
  bytes[8] = ((bytes[8] as number) & 0x3f) | 0x80;
  const hex = bytes.toString('hex');
  const uuid = [hex.slice(0, 8), hex.slice(8, 12), hex.slice(12, 16), hex.slice(16, 20), hex.slice(20)].join('-');
  return `${prefix}-${uuid}`;
}
