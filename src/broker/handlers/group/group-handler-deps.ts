/** Dependencies of the group API handlers. */

import { javaAddress } from '../../../base/java/partition-for.ts';
import type { Logger } from '../../../base/logger.ts';
import type { Requester } from '../../../coordinator/group/group-context.ts';
import type { GroupCoordinator } from '../../../coordinator/group/group-coordinator.ts';
import type { CommitTopic } from '../../../coordinator/group/offsets/group-offsets.ts';
import { GROUP_VERSION, STREAMS_VERSION } from '../../../metadata/features.ts';
import type { MetadataImage } from '../../../metadata/image.ts';
import type { RequestContext } from '../../../network/server/handler.ts';
import type { VerificationGuard } from '../../../protocol/batch/append-origin.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import { KafkaError } from '../../../protocol/kafka-error.ts';
import { Operation, ResourceType } from '../../../security/authorizer/acl.ts';
import { allowedTopics } from '../../../security/authorizer/allowed-topics.ts';
import type { Authorization } from '../../../security/authorizer/authorization.ts';
import type { StatePool } from '../../state-pool/state-pool.ts';
import type { CreatableTopic } from '../../topics/create-topics.ts';
import type { TransactionPartitions } from '../../transactions/transaction-verifier.ts';

export interface GroupHandlerDeps {
  readonly nodeId: number;
  readonly authorization: Authorization;
  readonly coordinator: GroupCoordinator;
  /** Omitted if groups are not limited. */
  readonly statePool?: StatePool | undefined;
  /** Returns the current committed metadata. */
  readonly image: () => MetadataImage;
  /** Creates an internal topic. Settles within half a second, whether or not creation has finished. */
  readonly createInternalTopic: (name: string) => Promise<unknown>;
  /** Starts creating a streams group's topics and returns the reasons for recent failures, by topic. */
  readonly createStreamsTopics: (
    topics: readonly CreatableTopic[],
    client: RequestContext,
  ) => ReadonlyMap<string, string>;
  /**
   * Adds a partition of `__consumer_offsets` to a producer's transaction, or verifies that it was added. Resolves with
   * the verification guard for the first batch, or rejects with a KafkaError.
   */
  readonly joinTransaction: (
    transaction: Omit<TransactionPartitions, 'partitions'>,
    partition: number,
    context: RequestContext,
  ) => Promise<VerificationGuard | null>;
  /** group.coordinator.rebalance.protocols */
  readonly rebalanceProtocols: () => readonly string[];
  readonly logger: Logger;
}

/** Throws GROUP_AUTHORIZATION_FAILED unless the client may perform the operation on the group. */
export function authorizeGroup(
  { authorization }: Pick<GroupHandlerDeps, 'authorization'>,
  context: RequestContext,
  operation: 'READ' | 'DELETE',
  groupId: string,
): void {
  if (authorization.authorize(context, Operation[operation], ResourceType.GROUP, groupId)) return;
  throw new KafkaError(ErrorCode.GROUP_AUTHORIZATION_FAILED, 'Group authorization failed.');
}

/** Returns null unless the request would create a group or enlarge one unusually, and must wait. See `StatePool.admit`. */
export function admitGroup(
  { statePool, coordinator }: GroupHandlerDeps,
  context: RequestContext,
  groupId: string,
  commits: readonly CommitTopic[] = [],
): Promise<never> | null {
  const growth = coordinator.growthOf(groupId, commits);
  if (growth === null) return null;
  const rejection = statePool?.admit(context, 'groups', growth) ?? null;
  if (rejection === null && context.account) context.account.counts.groups.total += growth.count;
  return rejection;
}

/** Throws TOPIC_AUTHORIZATION_FAILED unless the client may describe all of the topics. */
export function authorizeTopics(
  { authorization }: Pick<GroupHandlerDeps, 'authorization'>,
  context: RequestContext,
  topicNames: readonly string[],
): void {
  const topics = topicNames.map((name) => ({ name }));
  const described = allowedTopics(authorization, context, 'DESCRIBE', topics);
  if (topics.every(({ name }) => described.has(name))) return;
  throw new KafkaError(ErrorCode.TOPIC_AUTHORIZATION_FAILED, 'Topic authorization failed.');
}

/** The group protocols that `group.coordinator.rebalance.protocols` can disable, by feature name. */
const PROTOCOLS: ReadonlyMap<string, string> = new Map([
  [GROUP_VERSION, 'consumer'],
  [STREAMS_VERSION, 'streams'],
]);

/** Throws unless the group type is enabled. On clusters that predate it, the feature is off until it is upgraded. */
export function requireFeature(
  { image, rebalanceProtocols }: Pick<GroupHandlerDeps, 'image' | 'rebalanceProtocols'>,
  feature: string,
  groups: string,
): void {
  const protocol = PROTOCOLS.get(feature);
  if (protocol !== undefined && !rebalanceProtocols().includes(protocol)) {
    const text = `${groups} are disabled: group.coordinator.rebalance.protocols does not include ${protocol}.`;
    throw new KafkaError(ErrorCode.UNSUPPORTED_VERSION, text);
  }
  if ((image().features.get(feature) ?? 0) >= 1) return;
  throw new KafkaError(ErrorCode.UNSUPPORTED_VERSION, `${groups} need the feature ${feature} at level 1 or higher.`);
}

const SELF_EXPLANATORY_ERRORS: ReadonlySet<number> = new Set([
  ErrorCode.UNSUPPORTED_VERSION,
  ErrorCode.NOT_COORDINATOR,
  ErrorCode.COORDINATOR_NOT_AVAILABLE,
  ErrorCode.COORDINATOR_LOAD_IN_PROGRESS,
  ErrorCode.GROUP_AUTHORIZATION_FAILED,
  ErrorCode.TOPIC_AUTHORIZATION_FAILED,
]);

/** As in Kafka, the heartbeat and describe APIs return some errors without a message. Clients supply their own. */
export function specificMessage(errorCode: number, errorMessage: string | null): string | null {
  return SELF_EXPLANATORY_ERRORS.has(errorCode) ? null : errorMessage;
}

export function requesterOf(context: RequestContext): Requester {
  return {
    apiVersion: context.apiVersion,
    clientId: context.clientId ?? '',
    clientHost: javaAddress(context.clientAddress),
  };
}

/** Whether the partition is in the metadata. */
export function partitionExists(image: MetadataImage, topic: string, partition: number): boolean {
  return image.topics.byName(topic)?.partitions[partition] !== undefined;
}
