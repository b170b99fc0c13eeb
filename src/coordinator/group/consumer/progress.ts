/**
 * Advances a group in response to a member's request, in either protocol: bumps the group epoch, computes a new target
 * assignment, and moves the member one step towards it.
 */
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
import { Expressions } from './expressions.ts';
import type { Fencing } from './fencing.ts';
import { reconcile } from './reconcile.ts';
import { expressionsOf, membersWith, preferredAssignor, Subscriptions, topicIdsOf } from './subscriptions.ts';

interface Advance {
  /** The partitions that the member reports owning, or null if it does not report them. */
  readonly owned: readonly TopicPartitions[] | null;
  readonly records: GroupRecord[];
  /** After this step, no consumer-protocol member remains. */
  readonly isLast?: boolean;
}

export class Progress {
  readonly #context: GroupContext;
  readonly #fencing: Fencing;
  readonly subscriptions: Subscriptions;
  readonly expressions: Expressions;

  constructor(context: GroupContext, fencing: Fencing) {
    this.#context = context;
    this.#fencing = fencing;
    this.subscriptions = new Subscriptions(context);
    this.expressions = new Expressions(context, this.subscriptions);
  }

  /** Returns the member after one step towards its target, and adds the changes to `records`. */
  advance(
    group: ConsumerGroup,
    former: ConsumerMember,
    subscribed: ConsumerMember,
    { owned, records, isLast = false }: Advance,
  ): { readonly member: ConsumerMember; readonly isSettled: boolean } {
    const { groupId, latest } = group;
    const { memberId, subscription } = subscribed;
    const hasChanged = !sameSubscription(former.subscription, subscription);
    if (hasChanged) records.push({ kind: 'consumer-member', groupId, memberId, value: subscription });
    const members = membersWith(group, subscribed);
    const hasNewNames = hasChanged && !sameTopics(former.subscription, subscription);
    const expression = subscription.subscribedTopicRegex;
    const formerExpression = former.subscription.subscribedTopicRegex;
    const hasNewExpression = expression !== formerExpression;
    if (hasNewExpression && formerExpression && !expressionsOf(members).has(formerExpression))
      records.push({ kind: 'consumer-regex', groupId, regularExpression: formerExpression, value: null });
    // A new regex bumps the group epoch only once it has been resolved.
    const isResolved = hasNewExpression && (!expression || latest.expressions.has(expression));
    const hasNewTopics = hasNewNames || hasNewExpression;
    const mustBump = hasNewNames || isResolved || (hasChanged && this.#hasNewAssignor(group, members));
    let { epoch } = latest;
    if (mustBump || this.subscriptions.isOutdated(group))
      epoch = this.subscriptions.nextEpoch(group, members, { mustBump, records });
    // The group is about to be downgraded, and the members of its next generation will assign the partitions.
    if (isLast && latest.assignmentEpoch < epoch) return { member: subscribed, isSettled: false };
    const target = this.subscriptions.target(group, epoch, { member: subscribed, members }, records);
    const isAssigned = target.epoch >= epoch;
    if (!hasNewTopics && isReconciledTo(subscribed, target.epoch)) return { member: subscribed, isSettled: isAssigned };
    const member = reconcile(subscribed, {
      ...target,
      hasSubscriptionChanged: hasNewTopics,
      subscribedTopicIds: topicIdsOf(this.#context.image(), group, subscribed),
      isOwned: (topicId, partition) => group.isOwned(topicId, partition),
      owned,
    });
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
