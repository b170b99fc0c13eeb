/**
 * Online migration between group protocols (KIP-848, `group.consumer.migration.policy`). A classic group becomes a
 * consumer group when the first consumer-protocol member joins, and becomes classic again when the last one leaves. The
 * other members see a rebalance.
 */
import { ErrorCode } from '../../../protocol/error-codes.ts';
import { KafkaError } from '../../../protocol/kafka-error.ts';
import { ClassicGroup } from '../classic/classic-group.ts';
import { ClassicMember, joinError, syncError } from '../classic/classic-member.ts';
import { CONSUMER_PROTOCOL_TYPE } from '../classic/consumer-protocol.ts';
import type { GroupContext } from '../group-context.ts';
import type { GroupRecord } from '../group-records.ts';
import { toTopicPartitions } from './assignment.ts';
import { ConsumerGroup } from './consumer-group.ts';
import { assignmentValue, type ConsumerMember, MemberState, usesClassicProtocol } from './consumer-member.ts';
import { replayInto } from './consumer-replay.ts';
import { hasUserData, readAssignment, readSubscription, writeAssignment } from './embedded-protocol.ts';
import { hashOfTopics, type Members } from './subscriptions.ts';

/** Converts a classic group into a consumer group and adds the records for it. Throws if the upgrade is not allowed. */
export function upgraded(context: GroupContext, classic: ClassicGroup, records: GroupRecord[]): ConsumerGroup {
  const { config, image, logger } = context;
  const { groupId } = classic;
  const reject = (reason: string): never => {
    const message = `Cannot upgrade classic group ${groupId} to consumer group because ${reason}.`;
    logger.info(message);
    throw new KafkaError(ErrorCode.GROUP_ID_NOT_FOUND, message);
  };
  if (!config.consumer.canUpgrade) reject('online upgrade is disabled');
  if (classic.protocolType !== CONSUMER_PROTOCOL_TYPE) reject('the group does not use the consumer embedded protocol');
  if (classic.memberCount > config.consumer.maxSize) reject('the group size exceeds the consumer group maximum size');
  const members = consumerMembers(context, classic) ?? reject('the embedded consumer protocol is malformed');
  // The broker's assignors cannot produce the data on which such members rely.
  if ([...classic.members()].some(({ assignment }) => hasUserData(assignment))) {
    reject(
      'an unsupported custom assignor is in use. Please refer to the documentation or switch to a default assignor ' +
        'before re-attempting the upgrade',
    );
  }
  for (const member of classic.members()) {
    classic.respondToJoin(member, joinError(ErrorCode.REBALANCE_IN_PROGRESS, member.memberId));
    classic.respondToSync(member, syncError(ErrorCode.REBALANCE_IN_PROGRESS));
  }
  const group = new ConsumerGroup(groupId);
  const own: GroupRecord[] = [];
  const write = (record: Parameters<typeof replayInto>[1]) => {
    replayInto(group, record);
    own.push(record);
  };
  for (const { memberId, subscription } of members)
    write({ kind: 'consumer-member', groupId, memberId, value: subscription });
  const epoch = classic.generationId;
  const metadataHash = hashOfTopics(image(), group, group.latest.members);
  write({ kind: 'consumer-epoch', groupId, value: { epoch, metadataHash } });
  for (const { memberId, assigned } of members) {
    const topicPartitions = toTopicPartitions(assigned).map(({ topicId, partitions }) => {
      return { topicId, partitions: [...partitions] };
    });
    write({ kind: 'consumer-target', groupId, memberId, value: { topicPartitions } });
  }
  write({ kind: 'consumer-target-epoch', groupId, value: { assignmentEpoch: epoch, assignmentTimestamp: 0 } });
  for (const member of members)
    write({ kind: 'consumer-assignment', groupId, memberId: member.memberId, value: assignmentValue(member) });
  records.push(...classic.tombstones(), ...own);
  logger.info(`[GroupId ${groupId}] Converted the classic group to a consumer group.`);
  return group;
}

/** Returns null if a member's subscription or assignment is not valid consumer protocol data. */
function consumerMembers(context: GroupContext, group: ClassicGroup): ConsumerMember[] | null {
  try {
    return Array.from(group.members(), (member) => consumerMember(context, group, member));
  } catch (error) {
    if (error instanceof KafkaError) return null;
    throw error;
  }
}

function consumerMember({ image }: GroupContext, group: ClassicGroup, member: ClassicMember): ConsumerMember {
  const { memberId, groupInstanceId, clientId, clientHost, rebalanceTimeoutMs, sessionTimeoutMs, protocols } = member;
  const subscription = readSubscription(member.metadata(group.protocolName ?? group.selectProtocol()) ?? Buffer.of());
  const epoch = group.generationId;
  const assigned = new Map(
    readAssignment(image(), member.assignment).map(({ topicId, partitions }) => [
      topicId,
      new Map(partitions.map((partition) => [partition, epoch])),
    ]),
  );
  return {
    memberId,
    subscription: {
      instanceId: groupInstanceId,
      rackId: subscription.rackId || null,
      ...{ clientId, clientHost, rebalanceTimeoutMs },
      subscribedTopicNames: [...new Set(subscription.topics)].sort(),
      subscribedTopicRegex: '',
      serverAssignor: null,
      classicMemberMetadata: {
        sessionTimeoutMs,
        supportedProtocols: protocols.map(({ name, metadata }) => ({ name, metadata: Buffer.from(metadata) })),
      },
    },
    ...{ epoch, previousEpoch: epoch, state: MemberState.STABLE, assigned, pendingRevocation: new Map() },
  };
}

/** Reports whether only classic-protocol members remain and the group may be downgraded. */
export function mayDowngrade({ config, logger }: GroupContext, { groupId }: ConsumerGroup, left: Members): boolean {
  if (left.size === 0 || ![...left.values()].every(usesClassicProtocol)) return false;
  if (config.consumer.canDowngrade && left.size <= config.maxSize) return true;
  const reason = config.consumer.canDowngrade ? 'it is too large' : 'the online downgrade is disabled';
  logger.info(`Cannot downgrade consumer group ${groupId} to classic group because ${reason}.`);
  return false;
}

/** How a downgraded group continues. */
export interface NextGeneration {
  readonly generationId: number;
  /** The members must rejoin. */
  readonly mustRebalance: boolean;
}

export interface Downgrade {
  readonly records: GroupRecord[];
  /** Its members keep all their supported protocols, whereas the record stores only the selected one. */
  readonly classic: ClassicGroup;
}

/** Builds a classic group from the remaining members. */
export function downgraded(
  { image, clock, logger }: GroupContext,
  group: ConsumerGroup,
  left: Members,
  generationId: number,
): Downgrade {
  const { groupId } = group;
  const classic = new ClassicGroup(groupId, 0, {
    state: 'Stable',
    generationId,
    protocolType: CONSUMER_PROTOCOL_TYPE,
    protocolName: null,
    leaderId: null,
    stateTimestampMs: clock.nowMs(),
  });
  for (const { memberId, subscription, assigned, epoch } of left.values()) {
    const { instanceId, clientId, clientHost, rebalanceTimeoutMs, classicMemberMetadata } = subscription;
    const protocols = classicMemberMetadata?.supportedProtocols ?? [];
    const member = new ClassicMember({
      ...{ memberId, groupInstanceId: instanceId, clientId, clientHost, rebalanceTimeoutMs, protocols },
      protocolType: CONSUMER_PROTOCOL_TYPE,
      sessionTimeoutMs: classicMemberMetadata?.sessionTimeoutMs ?? 0,
      // As in Kafka, the member gets its target assignment.
      assignment: writeAssignment(
        image(),
        group.latest.targets.get(memberId) ?? assigned,
        protocols[0]?.metadata ?? Buffer.of(),
      ),
    });
    if (epoch !== generationId) member.previousGeneration = epoch;
    classic.add(member, null);
  }
  classic.protocolName = classic.selectProtocol();
  classic.updateSubscribedTopics();
  logger.info(`[GroupId ${groupId}] Converted the consumer group to a classic group.`);
  const value = classic.metadataValue(({ assignment }) => assignment);
  return { classic, records: [...group.tombstones(), { kind: 'group-metadata', group: groupId, value }] };
}
