/**
 * ShareGroupHeartbeat: the only request that a member sends between joining and leaving (KIP-932). It carries the
 * member's subscription. The response has the member's epoch and, if it changed, its assignment.
 */

import type { PureSteps } from '../../../base/steps.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import { KafkaError } from '../../../protocol/kafka-error.ts';
import type {
  ShareGroupHeartbeatRequest,
  ShareGroupHeartbeatResponse,
} from '../../../protocol/messages/share-group-heartbeat.ts';
import { sameAssignment } from '../consumer/assignment.ts';
import { unknownMember } from '../consumer/members.ts';
import { existingTopics } from '../consumer/subscriptions.ts';
import {
  type GroupContext,
  type GroupOutcome,
  type GroupResult,
  groupResult,
  type Requester,
} from '../group-context.ts';
import type { GroupRecord } from '../group-records.ts';
import { timeoutsOf } from '../group-timeouts.ts';
import { rejectIf } from '../reject-if.ts';
import { ShareGroup, topicsOfAll } from './share-group.ts';
import { NO_START_OFFSETS, type ShareInitialization, type StartOffsets } from './share-initialization.ts';
import {
  LEAVE_EPOCH,
  newShareMember,
  type ShareMember,
  sameShareAssignment,
  sameSubscription,
  sameTopics,
  shareAssignmentValue,
  topicPartitionsValue,
} from './share-member.ts';
import type { ShareSessions } from './share-sessions.ts';
import { type ShareTarget, ShareTargets } from './share-targets.ts';

/** Members that are waiting for partitions get a short heartbeat interval. In Kafka they wait for a full interval. */
const UNSETTLED_INTERVAL_MS = 100;

export type ShareHeartbeatResponse = Pick<
  ShareGroupHeartbeatResponse,
  'memberId' | 'memberEpoch' | 'heartbeatIntervalMs' | 'assignment'
>;

export interface ShareHeartbeatResult {
  readonly response: ShareHeartbeatResponse;
  /** The partitions that the share coordinator must now initialize, at the group epoch below. */
  readonly initialize: StartOffsets;
  readonly epoch: number;
}

export class ShareHeartbeat {
  readonly #context: GroupContext;
  readonly #sessions: ShareSessions;
  readonly #initialization: ShareInitialization;
  readonly #targets: ShareTargets;

  constructor(context: GroupContext, sessions: ShareSessions, initialization: ShareInitialization) {
    this.#context = context;
    this.#sessions = sessions;
    this.#initialization = initialization;
    this.#targets = new ShareTargets(context);
  }

  heartbeat(requester: Requester, request: ShareGroupHeartbeatRequest): GroupOutcome<ShareHeartbeatResult> {
    return request.memberEpoch === LEAVE_EPOCH ? this.#leave(request) : this.#handleHeartbeat(requester, request);
  }

  *#handleHeartbeat(
    requester: Requester,
    request: ShareGroupHeartbeatRequest,
  ): PureSteps<GroupResult<ShareHeartbeatResult>> {
    const { config, image } = this.#context;
    const group = this.#group(request);
    const previous = this.#member(group, request);
    const subscribed = updated(previous, requester, request);
    // Most heartbeats change nothing.
    const isKnown = sameSubscription(previous.subscription, subscribed.subscription) && previous.epoch > 0;
    const members = isKnown ? group.latest.members : new Map(group.latest.members).set(subscribed.memberId, subscribed);
    const records: GroupRecord[] = [];
    const { member, epoch } = yield* this.#advance(group, { previous, subscribed, members }, records);
    yield;
    this.#sessions.keepAlive(group, member.memberId);
    const initialize = this.#initialization.begin(
      group,
      isKnown ? group.topics : topicsOfAll(members.values()),
      records,
    );
    const { heartbeatIntervalMs } = timeoutsOf(image(), group, config.share);
    const isSettled =
      member.epoch === epoch && initialize.size === 0 && !this.#initialization.isInFlight(group.groupId);
    const includesAssignment =
      request.subscribedTopicNames !== null || !sameAssignment(previous.assigned, member.assigned);
    const response = {
      memberId: member.memberId,
      memberEpoch: member.epoch,
      heartbeatIntervalMs: isSettled ? heartbeatIntervalMs : Math.min(heartbeatIntervalMs, UNSETTLED_INTERVAL_MS),
      assignment: includesAssignment ? { topicPartitions: topicPartitionsValue(member.assigned) } : null,
    };
    const result = groupResult({ response, initialize, epoch }, records);
    return initialize.size === 0
      ? result
      : { ...result, onWritten: () => this.#initialization.onBegun(group.groupId, initialize) };
  }

  /** Groups of other types keep their ids, even when they are empty. */
  #group({ groupId, memberEpoch }: ShareGroupHeartbeatRequest): ShareGroup {
    const group = this.#context.groups.get(groupId);
    if (group instanceof ShareGroup) return group;
    if (group === undefined && memberEpoch === 0) return new ShareGroup(groupId);
    throw notShareGroup(groupId, group !== undefined);
  }

  #member(group: ShareGroup, { memberId, memberEpoch }: ShareGroupHeartbeatRequest): ShareMember {
    const { members } = group.latest;
    const { config, logger } = this.#context;
    const member = members.get(memberId);
    if (member === undefined && members.size >= config.share.maxSize) {
      const message = `The share group has reached its maximum capacity of ${config.share.maxSize} members.`;
      throw new KafkaError(ErrorCode.GROUP_MAX_SIZE_REACHED, message);
    }
    if (memberEpoch === 0) {
      logger.info(`[GroupId ${group.groupId}] Member ${memberId} joins the share group using the share protocol.`);
      return member ?? newShareMember(memberId);
    }
    if (member === undefined) throw unknownMember(group, memberId);
    checkEpoch(member, memberEpoch);
    return member;
  }

  /** Moves the member to the group's epoch and assignment, and adds the changes to `records`. */
  *#advance(
    group: ShareGroup,
    change: { previous: ShareMember; subscribed: ShareMember; members: ReadonlyMap<string, ShareMember> },
    records: GroupRecord[],
  ): PureSteps<{ readonly member: ShareMember; readonly epoch: number }> {
    const { previous, subscribed, members } = change;
    const { groupId, latest } = group;
    const { memberId, subscription } = subscribed;
    if (!sameSubscription(previous.subscription, subscription))
      records.push({ kind: 'share-member', groupId, memberId, value: subscription });
    const hasNewTopics = !sameTopics(previous.subscription, subscription);
    const epoch = yield* this.#targets.nextEpoch(group, members, { hasNewTopics, records });
    const target = yield* this.#targets.target(group, epoch, { member: subscribed, members }, records);
    yield;
    const member = this.#reconciled(subscribed, target, epoch > latest.epoch);
    if (!sameShareAssignment(member, subscribed))
      records.push({ kind: 'share-assignment', groupId, memberId, value: shareAssignmentValue(member) });
    return { member, epoch };
  }

  /** Partitions are shared, so a member takes its target assignment immediately and drops everything else. */
  #reconciled(member: ShareMember, target: ShareTarget, hasNewEpoch: boolean): ShareMember {
    if (member.epoch === target.epoch && !hasNewEpoch) return member;
    const subscribed = existingTopics(this.#context.image(), member.subscription.subscribedTopicNames);
    const assigned = new Map([...target.assignment].filter(([topicId]) => subscribed.has(topicId)));
    if (member.epoch === target.epoch) return { ...member, assigned };
    return { ...member, epoch: target.epoch, previousEpoch: member.epoch, assigned };
  }

  #leave({ groupId, memberId, memberEpoch }: ShareGroupHeartbeatRequest): GroupResult<ShareHeartbeatResult> {
    const group = this.#context.groups.get(groupId);
    if (!(group instanceof ShareGroup)) throw notShareGroup(groupId, group !== undefined);
    if (!group.latest.members.has(memberId)) throw unknownMember(group, memberId);
    this.#context.logger.info(`[GroupId ${groupId}] Member ${memberId} left the share group.`);
    const response = { memberId, memberEpoch, heartbeatIntervalMs: 0, assignment: null };
    const result = { response, initialize: NO_START_OFFSETS, epoch: memberEpoch };
    return { ...groupResult(result), ...this.#sessions.remove(group, memberId) };
  }
}

export function notShareGroup(groupId: string, exists: boolean): KafkaError {
  const message = exists ? `Group ${groupId} is not a share group.` : `Group ${groupId} not found.`;
  return new KafkaError(ErrorCode.GROUP_ID_NOT_FOUND, message);
}

/** The response with the current epoch may have been lost, in which case the member sends its previous epoch. */
function checkEpoch({ epoch, previousEpoch }: ShareMember, received: number): void {
  if (received === epoch || (received < epoch && received === previousEpoch)) return;
  const [size, rest] =
    received > epoch
      ? ['greater', '']
      : ['smaller', `, and it does not match the previous member epoch (${previousEpoch})`];
  throw new KafkaError(
    ErrorCode.FENCED_MEMBER_EPOCH,
    `The share group member has a ${size} member epoch (${received}) than the one known by the group coordinator ` +
      `(${epoch})${rest}. The member must abandon all its partitions and rejoin.`,
  );
}

/** Returns the member updated from the heartbeat. Null leaves a field unchanged. */
function updated(
  member: ShareMember,
  { clientId, clientHost }: Requester,
  { rackId, subscribedTopicNames: names }: ShareGroupHeartbeatRequest,
): ShareMember {
  const previous = member.subscription;
  const subscribedTopicNames = names === null ? previous.subscribedTopicNames : [...new Set(names)].sort();
  return { ...member, subscription: { rackId: rackId ?? previous.rackId, clientId, clientHost, subscribedTopicNames } };
}

/** Rejects heartbeats that are invalid in every group state. */
export function checkShareHeartbeat(request: ShareGroupHeartbeatRequest): void {
  const { groupId, memberId, memberEpoch, rackId, subscribedTopicNames } = request;
  rejectIf(memberId === '', "MemberId can't be empty.");
  rejectIf(groupId === '', "GroupId can't be empty.");
  rejectIf(rackId === '', "RackId can't be empty.");
  rejectIf(memberEpoch === 0 && !subscribedTopicNames?.length, 'SubscribedTopicNames must be set in first request.');
  rejectIf(memberEpoch < LEAVE_EPOCH, 'MemberEpoch is invalid.');
}
