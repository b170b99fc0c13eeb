/**
 * Advances a group in response to a member's request, in either protocol: bumps the group epoch, computes a new target
 * assignment, and moves the member one step towards it.
 */
import type { PureSteps } from '../../../base/steps.ts';
import type { GroupContext } from '../group-context.ts';
import type { GroupRecord } from '../group-records.ts';
import type { TopicPartitions } from './assignment.ts';
import type { ConsumerGroup } from './consumer-group.ts';
import {
  assignmentValue,
  type ConsumerMember,
  isReconciledTo,
  MemberState,
  sameCurrentAssignment,
  sameSubscription,
  sameTopics,
} from './consumer-member.ts';
import type { Fencing } from './fencing.ts';
import { reconcile } from './reconcile.ts';
import { RegexResolver } from './regex-resolver.ts';
import { membersWith, preferredAssignor, regexesOf, Subscriptions, topicIdsOf } from './subscriptions.ts';

interface Advance {
  /** The partitions that the member reports owning, or null if it does not report them. */
  readonly owned: readonly TopicPartitions[] | null;
  readonly records: GroupRecord[];
  /** After this step, no consumer-protocol member remains. */
  readonly isLast?: boolean;
}

export class GroupReconciler {
  readonly #context: GroupContext;
  readonly #fencing: Fencing;
  readonly subscriptions: Subscriptions;
  readonly regexResolver: RegexResolver;

  constructor(context: GroupContext, fencing: Fencing) {
    this.#context = context;
    this.#fencing = fencing;
    this.subscriptions = new Subscriptions(context);
    this.regexResolver = new RegexResolver(context, this.subscriptions);
  }

  /** Returns the member after one step towards its target, and adds the changes to `records`. */
  *advance(
    group: ConsumerGroup,
    previous: ConsumerMember,
    subscribed: ConsumerMember,
    { owned, records, isLast = false }: Advance,
  ): PureSteps<{ readonly member: ConsumerMember; readonly isSettled: boolean }> {
    const { groupId, latest } = group;
    const { memberId, subscription } = subscribed;
    const hasChanged = !sameSubscription(previous.subscription, subscription);
    if (hasChanged) records.push({ kind: 'consumer-member', groupId, memberId, value: subscription });
    const members = membersWith(group, subscribed);
    const hasNewNames = hasChanged && !sameTopics(previous.subscription, subscription);
    const regex = subscription.subscribedTopicRegex;
    const previousRegex = previous.subscription.subscribedTopicRegex;
    const hasNewRegex = regex !== previousRegex;
    if (hasNewRegex && previousRegex && !regexesOf(members).has(previousRegex))
      records.push({ kind: 'consumer-regex', groupId, regularExpression: previousRegex, value: null });
    // A new regex bumps the group epoch only once it has been resolved.
    const isResolved = hasNewRegex && (!regex || latest.regexes.has(regex));
    const hasNewTopics = hasNewNames || hasNewRegex;
    const mustBump = hasNewNames || isResolved || (hasChanged && this.#hasNewAssignor(group, members));
    let { epoch } = latest;
    if (mustBump || this.subscriptions.isOutdated(group))
      epoch = yield* this.subscriptions.nextEpoch(group, members, { mustBump, records });
    // The group is about to be downgraded, and the members of its next generation will assign the partitions.
    if (isLast && latest.assignmentEpoch < epoch) return { member: subscribed, isSettled: false };
    const target = yield* this.subscriptions.target(group, epoch, { member: subscribed, members }, records);
    const isAssigned = target.epoch >= epoch;
    if (!hasNewTopics && isReconciledTo(subscribed, target.epoch)) return { member: subscribed, isSettled: isAssigned };
    yield;
    const member = reconcile(subscribed, {
      ...target,
      hasSubscriptionChanged: hasNewTopics,
      subscribedTopicIds: topicIdsOf(this.#context.image(), group, subscribed),
      isOwned: (topicId, partition) => group.isOwned(topicId, partition),
      owned,
    });
    yield;
    const isSettled = isAssigned && member.state !== MemberState.UNRELEASED_PARTITIONS;
    if (sameCurrentAssignment(member, subscribed)) return { member: subscribed, isSettled };
    records.push({ kind: 'consumer-assignment', groupId, memberId, value: assignmentValue(member) });
    this.#fencing.awaitRevocation(groupId, member);
    return { member, isSettled };
  }

  #hasNewAssignor(group: ConsumerGroup, members: ReadonlyMap<string, ConsumerMember>): boolean {
    const { assignors } = this.#context.config.consumer;
    return preferredAssignor(group.latest.members, assignors) !== preferredAssignor(members, assignors);
  }
}
