/**
 * A classic group: its members, generation and state (KIP-62, KIP-345, KIP-394). This class holds only the data and
 * rules of one group. rebalance.ts and the neighbouring operations decide when transitions happen and what is written.
 *
 * As in Kafka, members and state change before their record is written. A generation's record is written when its
 * leader sends the assignment, and the group becomes Stable only once that record is committed.
 */

import { assert } from '../../../base/assert.ts';
import { inSetOrder } from '../../../base/java/order.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import type { Deadline } from '../../deadlines.ts';
import type { Committer, Group } from '../group.ts';
import type { GroupMetadataValue, GroupRecord } from '../group-records.ts';
import type { CommittedOffset } from '../offsets/committed-offset.ts';
import {
  type ClassicMember,
  type JoinedMember,
  type JoinResult,
  joinError,
  type MemberProtocol,
  type Respond,
  type SyncResult,
  UNKNOWN_MEMBER_ID,
} from './classic-member.ts';
import { CONSUMER_PROTOCOL_TYPE, subscribedTopics } from './consumer-protocol.ts';

export type ClassicGroupState = 'Empty' | 'PreparingRebalance' | 'CompletingRebalance' | 'Stable' | 'Dead';

const PREVIOUS_STATES: Readonly<Record<ClassicGroupState, readonly ClassicGroupState[]>> = {
  Empty: ['PreparingRebalance'],
  PreparingRebalance: ['Stable', 'CompletingRebalance', 'Empty'],
  CompletingRebalance: ['PreparingRebalance'],
  Stable: ['CompletingRebalance'],
  Dead: ['Stable', 'PreparingRebalance', 'CompletingRebalance', 'Empty', 'Dead'],
};

export interface LoadedGroup {
  readonly state: 'Empty' | 'Stable';
  readonly generationId: number;
  readonly protocolType: string | null;
  readonly protocolName: string | null;
  readonly leaderId: string | null;
  /** -1 if the record's version has no such field. */
  readonly stateTimestampMs: number;
}

export class ClassicGroup implements Group {
  readonly groupId: string;
  readonly type = 'classic';
  #state: ClassicGroupState;
  #previousState: ClassicGroupState = 'Dead';
  /** Wall-clock time, or -1 if unknown. */
  stateTimestampMs: number;
  generationId = 0;
  protocolType: string | null = null;
  protocolName: string | null = null;
  leaderId: string | null = null;
  /** Null if the group's protocol does not list topics or could not be parsed. */
  subscribedTopics: ReadonlySet<string> | null = null;
  /** A member joined during the initial rebalance delay. */
  newMemberAdded = false;
  readonly #members = new Map<string, ClassicMember>();
  /** The member ids of static members, by group.instance.id. */
  readonly #staticMembers = new Map<string, string>();
  /** Member ids that were handed out but not yet used to join, each with the deadline of its reservation. */
  readonly #pendingJoin = new Map<string, Deadline>();
  /** Members that have not sent SyncGroup in this generation. */
  readonly pendingSync = new Set<string>();
  #awaitingJoinCount = 0;
  /** The number of members that support each protocol, by protocol name. */
  readonly #protocolSupport = new Map<string, number>();
  joinTimer: Deadline | null = null;
  syncTimer: Deadline | null = null;

  constructor(groupId: string, nowMs: number, loaded?: LoadedGroup) {
    this.groupId = groupId;
    this.#state = loaded?.state ?? 'Empty';
    this.stateTimestampMs = loaded?.stateTimestampMs ?? nowMs;
    if (loaded === undefined) return;
    this.generationId = loaded.generationId;
    this.protocolType = loaded.protocolType;
    this.protocolName = loaded.protocolName;
    this.leaderId = loaded.leaderId;
  }

  get state(): ClassicGroupState {
    return this.#state;
  }

  get previousState(): ClassicGroupState {
    return this.#previousState;
  }

  get memberCount(): number {
    return this.#members.size;
  }

  get staticMemberCount(): number {
    return this.#staticMembers.size;
  }

  get awaitingJoinCount(): number {
    return this.#awaitingJoinCount;
  }

  get pendingJoinCount(): number {
    return this.#pendingJoin.size;
  }

  get canRebalance(): boolean {
    return PREVIOUS_STATES.PreparingRebalance.includes(this.#state);
  }

  get hasAllMembersJoined(): boolean {
    return this.#members.size === this.#awaitingJoinCount && this.#pendingJoin.size === 0;
  }

  /** Whether the members use the consumer protocol type, whose metadata lists their subscribed topics. */
  get isConsumerGroup(): boolean {
    return this.protocolType === CONSUMER_PROTOCOL_TYPE;
  }

  get endsWithItsOffsets(): boolean {
    return this.#state === 'Empty';
  }

  isInState(...states: ClassicGroupState[]): boolean {
    return states.includes(this.#state);
  }

  transitionTo(state: ClassicGroupState, nowMs: number): void {
    assert(
      PREVIOUS_STATES[state].includes(this.#state),
      `group ${this.groupId} cannot go from ${this.#state} to ${state}`,
    );
    this.#previousState = this.#state;
    this.#state = state;
    this.stateTimestampMs = nowMs;
  }

  // Members

  members(): Iterable<ClassicMember> {
    return this.#members.values();
  }

  hasMember(memberId: string): boolean {
    return this.#members.has(memberId);
  }

  member(memberId: string): ClassicMember | undefined {
    return this.#members.get(memberId);
  }

  isLeader(memberId: string): boolean {
    return this.leaderId === memberId;
  }

  /** The largest rebalance timeout of any member. */
  get rebalanceTimeoutMs(): number {
    let longest = 0;
    for (const member of this.#members.values()) longest = Math.max(longest, member.rebalanceTimeoutMs);
    return longest;
  }

  add(member: ClassicMember, respond: Respond<JoinResult> | null): void {
    if (member.groupInstanceId !== null) {
      assert(!this.#staticMembers.has(member.groupInstanceId), `${member.groupInstanceId} is already a member`);
      this.#staticMembers.set(member.groupInstanceId, member.memberId);
    }
    if (this.#members.size === 0) this.protocolType = member.protocolType;
    assert(this.protocolType === member.protocolType, "a member must use the group's protocol type");
    this.leaderId ??= member.memberId;
    this.#members.set(member.memberId, member);
    this.#countProtocols(member, 1);
    member.awaitingJoin = respond;
    if (respond !== null) this.#awaitingJoinCount++;
    this.#pendingJoin.delete(member.memberId);
  }

  /** Removes a member or a reserved member id. The caller completes waiting requests and stops the timers. */
  remove(memberId: string): void {
    const member = this.#members.get(memberId);
    if (member !== undefined) {
      this.#members.delete(memberId);
      this.#countProtocols(member, -1);
      if (member.awaitingJoin !== null) this.#awaitingJoinCount--;
      if (member.groupInstanceId !== null) this.#staticMembers.delete(member.groupInstanceId);
    }
    if (this.isLeader(memberId)) this.leaderId = this.#successors()[0]?.memberId ?? null;
    this.#pendingJoin.delete(memberId);
    this.pendingSync.delete(memberId);
  }

  /** Updates a rejoining member. `respond` is called at the next generation, and is null if no request is waiting. */
  updateMember(
    member: ClassicMember,
    update: Pick<ClassicMember, 'protocols' | 'rebalanceTimeoutMs' | 'sessionTimeoutMs'>,
    respond: Respond<JoinResult> | null,
  ): void {
    this.#countProtocols(member, -1);
    member.protocols = update.protocols;
    this.#countProtocols(member, 1);
    member.rebalanceTimeoutMs = update.rebalanceTimeoutMs;
    member.sessionTimeoutMs = update.sessionTimeoutMs;
    if (respond !== null && member.awaitingJoin === null) this.#awaitingJoinCount++;
    else if (respond === null && member.awaitingJoin !== null) this.#awaitingJoinCount--;
    member.awaitingJoin = respond;
  }

  staticMemberId(groupInstanceId: string): string | undefined {
    return this.#staticMembers.get(groupInstanceId);
  }

  /** Replaces the member that has the same group.instance.id. The caller fences the old one. */
  replaceStatic(old: ClassicMember, replacement: ClassicMember): void {
    assert(
      old.groupInstanceId !== null && old.awaitingJoin === null,
      'the old member must be static with no pending join',
    );
    this.#members.delete(old.memberId);
    this.#members.set(replacement.memberId, replacement);
    if (this.isLeader(old.memberId)) this.leaderId = replacement.memberId;
    if (this.pendingSync.delete(old.memberId)) this.pendingSync.add(replacement.memberId);
    this.#staticMembers.set(old.groupInstanceId, replacement.memberId);
  }

  addPendingJoin(memberId: string, session: Deadline): void {
    assert(!this.hasMember(memberId), `${memberId} is already a member`);
    this.#pendingJoin.set(memberId, session);
  }

  /** Returns the session of a reserved member id whose member has not joined yet. */
  pendingJoinSession(memberId: string): Deadline | undefined {
    return this.#pendingJoin.get(memberId);
  }

  pendingJoinSessions(): Iterable<Deadline> {
    return this.#pendingJoin.values();
  }

  /** Returns the members that have not rejoined for the next generation. */
  notYetRejoined(): ClassicMember[] {
    return [...this.#members.values()].filter((member) => member.awaitingJoin === null);
  }

  /** Returns NONE, or the error code for a request with this member id. */
  memberError(memberId: string, groupInstanceId: string | null): number {
    if (groupInstanceId !== null) {
      const existing = this.#staticMembers.get(groupInstanceId);
      if (existing === undefined) return ErrorCode.UNKNOWN_MEMBER_ID;
      if (existing !== memberId) return ErrorCode.FENCED_INSTANCE_ID;
    }
    return this.hasMember(memberId) ? ErrorCode.NONE : ErrorCode.UNKNOWN_MEMBER_ID;
  }

  // The Group interface

  commitError(committer: Committer): number {
    const { generationId, memberId, groupInstanceId, isTransactional = false } = committer;
    if (this.#state === 'Dead') return ErrorCode.COORDINATOR_NOT_AVAILABLE;
    // A non-member may commit only while the group is empty.
    if (generationId < 0 && this.#state === 'Empty') return ErrorCode.NONE;
    // Transactional producers before Kafka 2.5 send no member id, yet commit while the group has members.
    if (generationId < 0 && memberId === UNKNOWN_MEMBER_ID && groupInstanceId === null)
      return isTransactional ? ErrorCode.NONE : ErrorCode.UNKNOWN_MEMBER_ID;
    const errorCode = this.memberError(memberId, groupInstanceId);
    if (errorCode !== ErrorCode.NONE) return errorCode;
    if (!isCurrent(this, { memberId, generationId })) return ErrorCode.ILLEGAL_GENERATION;
    // The member learned this generation from JoinGroup but has not synced, so it does not own its partitions yet.
    const isRejected = this.#state === 'CompletingRebalance' && !isTransactional;
    return isRejected ? ErrorCode.REBALANCE_IN_PROGRESS : ErrorCode.NONE;
  }

  offsetDeleteError(): number {
    if (this.#state === 'Dead') return ErrorCode.GROUP_ID_NOT_FOUND;
    return this.#state === 'Empty' || this.isConsumerGroup ? ErrorCode.NONE : ErrorCode.NON_EMPTY_GROUP;
  }

  deleteError(): number {
    if (this.#state === 'Dead') return ErrorCode.GROUP_ID_NOT_FOUND;
    return this.#state === 'Empty' ? ErrorCode.NONE : ErrorCode.NON_EMPTY_GROUP;
  }

  tombstones(): GroupRecord[] {
    return [{ kind: 'group-metadata', group: this.groupId, value: null }];
  }

  retentionStart(): ((offset: Pick<CommittedOffset, 'commitTimestampMs'>) => number) | null {
    const { stateTimestampMs } = this;
    if (this.protocolType === null) return (offset) => offset.commitTimestampMs;
    if (this.#state === 'Empty') {
      return (offset) => (stateTimestampMs === -1 ? offset.commitTimestampMs : stateTimestampMs);
    }
    if (this.isConsumerGroup && this.subscribedTopics !== null && this.#state === 'Stable') {
      return (offset) => offset.commitTimestampMs;
    }
    return null;
  }

  // Waiting requests

  /** Completes the member's waiting JoinGroup. Returns false if there was none. */
  respondToJoin(member: ClassicMember, result: JoinResult): boolean {
    const respond = member.awaitingJoin;
    if (respond === null) return false;
    member.awaitingJoin = null;
    this.#awaitingJoinCount--;
    respond(result);
    return true;
  }

  /** Completes the member's waiting SyncGroup. Returns false if there was none. */
  respondToSync(member: ClassicMember, result: SyncResult): boolean {
    const respond = member.awaitingSync;
    if (respond === null) return false;
    member.awaitingSync = null;
    respond(result);
    return true;
  }

  // Protocols

  /** A protocol that a member lists twice is counted once. */
  #countProtocols(member: ClassicMember, by: 1 | -1): void {
    for (const name of new Set(member.protocols.map((protocol) => protocol.name))) {
      const count = (this.#protocolSupport.get(name) ?? 0) + by;
      if (count > 0) this.#protocolSupport.set(name, count);
      else this.#protocolSupport.delete(name);
    }
  }

  /** Reports whether a member with these protocols may join: at least one must be supported by all other members. */
  supportsProtocols(protocolType: string, protocols: readonly MemberProtocol[]): boolean {
    if (this.#state === 'Empty') return protocolType !== '' && protocols.length > 0;
    return (
      this.protocolType === protocolType &&
      protocols.some(({ name }) => (this.#protocolSupport.get(name) ?? 0) === this.#members.size)
    );
  }

  /** Returns the protocol with the most votes among those that all members support. */
  selectProtocol(): string {
    const candidates = new Set<string>();
    for (const [name, count] of this.#protocolSupport) if (count === this.#members.size) candidates.add(name);
    const votes = new Map<string, number>();
    for (const member of this.#members.values()) {
      const vote = member.vote(candidates);
      assert(vote !== undefined, `member ${member.memberId} supports none of the group's protocols`);
      votes.set(vote, (votes.get(vote) ?? 0) + 1);
    }
    let selected: string | undefined;
    // Kafka breaks ties by the iteration order of its hash table.
    for (const [name, count] of inSetOrder([...votes], ([each]) => each)) {
      if (selected === undefined || count > (votes.get(selected) as number)) selected = name;
    }
    assert(selected !== undefined, 'the members must have a common protocol');
    return selected;
  }

  // Generations

  /** Ensures that the leader is a member that has rejoined. Returns false if no member has. */
  electJoinedLeader(): boolean {
    if (this.leaderId === null) return false;
    if (this.#members.get(this.leaderId)?.awaitingJoin != null) return true;
    const successor = this.#successors().find(({ awaitingJoin }) => awaitingJoin !== null);
    if (successor === undefined) return false;
    this.leaderId = successor.memberId;
    return true;
  }

  /** Returns the members in the order in which Kafka picks a new leader, which is its hash table order. */
  #successors(): ClassicMember[] {
    return inSetOrder([...this.#members.values()], ({ memberId }) => memberId);
  }

  startNextGeneration(nowMs: number): void {
    this.generationId++;
    for (const member of this.#members.values()) member.previousGeneration = null;
    const isEmpty = this.#members.size === 0;
    this.protocolName = isEmpty ? null : this.selectProtocol();
    this.updateSubscribedTopics();
    this.transitionTo(isEmpty ? 'Empty' : 'CompletingRebalance', nowMs);
    this.pendingSync.clear();
  }

  updateSubscribedTopics(): void {
    this.subscribedTopics = subscribedTopics(this.protocolType, this.protocolName, [...this.#members.values()]);
  }

  /** If the subscriptions are unknown, a consumer group counts as subscribed to every topic. */
  isSubscribedTo(topic: string): boolean {
    return this.subscribedTopics === null ? this.isConsumerGroup : this.subscribedTopics.has(topic);
  }

  joinedMembers(): JoinedMember[] {
    const protocolName = this.protocolName ?? '';
    return Array.from(this.#members.values(), (member) => ({
      memberId: member.memberId,
      groupInstanceId: member.groupInstanceId,
      metadata: member.metadata(protocolName) ?? joinMetadataMissing(member),
    }));
  }

  /** Builds a member's JoinGroup response for the current generation. The leader gets every member's metadata. */
  joinResult(memberId: string, members: readonly JoinedMember[] = []): JoinResult {
    return {
      ...joinError(ErrorCode.NONE, memberId),
      generationId: this.generationId,
      protocolType: this.protocolType,
      protocolName: this.protocolName,
      leader: this.leaderId ?? '',
      members,
    };
  }

  /** Builds this generation's record value, using `assignmentOf` for each member's assignment. */
  metadataValue(assignmentOf: (member: ClassicMember) => Uint8Array): GroupMetadataValue {
    return {
      protocolType: this.protocolType ?? '',
      generation: this.generationId,
      protocol: this.protocolName,
      leader: this.leaderId,
      currentStateTimestamp: this.stateTimestampMs,
      members: Array.from(this.#members.values(), (member) => ({
        memberId: member.memberId,
        groupInstanceId: member.groupInstanceId,
        clientId: member.clientId,
        clientHost: member.clientHost,
        rebalanceTimeout: member.rebalanceTimeoutMs,
        sessionTimeout: member.sessionTimeoutMs,
        subscription: member.metadata(this.protocolName ?? '') ?? joinMetadataMissing(member),
        assignment: assignmentOf(member),
      })),
    };
  }
}

function joinMetadataMissing(member: ClassicMember): never {
  assert(false, `member ${member.memberId} has no metadata for the group's protocol`);
}

/** Reports whether the member's partitions were assigned in this generation. */
export function isCurrent(
  group: ClassicGroup,
  { memberId, generationId }: Pick<Committer, 'memberId' | 'generationId'>,
): boolean {
  return generationId === group.generationId || generationId === group.member(memberId)?.previousGeneration;
}
