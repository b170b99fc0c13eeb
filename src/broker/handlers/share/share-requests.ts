/** Shared by ShareFetch and ShareAcknowledge: request validation, authorization and partition lookup. */
import { SHARE_VERSION } from '../../../metadata/features.ts';
import type { RequestContext } from '../../../network/server/handler.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import { KafkaError } from '../../../protocol/kafka-error.ts';
import { Operation, ResourceType } from '../../../security/authorizer/acl.ts';
import type { Partition } from '../../partition/partition.ts';
import type { BrokerServices } from '../../services.ts';
import type { TopicIdPartition } from '../../share/share-sessions.ts';

/** The length of a UUID in its canonical text form. */
const MAX_MEMBER_ID_LENGTH = 36;

export interface ShareRequester {
  readonly groupId: string;
  readonly memberId: string;
}

/** Returns the request's group and member ids, after validating them and authorizing the group. */
export function requesterOf(
  services: BrokerServices,
  context: RequestContext,
  { groupId, memberId }: { readonly groupId: string | null; readonly memberId: string | null },
): ShareRequester {
  if ((services.image().features.get(SHARE_VERSION) ?? 0) < 1) {
    throw new KafkaError(
      ErrorCode.UNSUPPORTED_VERSION,
      `Share groups need the feature ${SHARE_VERSION} at level 1 or higher.`,
    );
  }
  if (groupId === null) throw new KafkaError(ErrorCode.INVALID_REQUEST, 'The group id is missing.');
  if (!services.authorization.authorize(context, Operation.READ, ResourceType.GROUP, groupId)) {
    throw new KafkaError(ErrorCode.GROUP_AUTHORIZATION_FAILED, 'Group authorization failed.');
  }
  if (memberId === null || memberId === '' || memberId.length > MAX_MEMBER_ID_LENGTH) {
    throw new KafkaError(ErrorCode.INVALID_REQUEST, 'The member id is missing or too long.');
  }
  return { groupId, memberId };
}

/** Resolves the partitions of one request that the client may read and this broker leads. */
export class LedPartitions {
  readonly #services: BrokerServices;
  readonly #readable: { has(name: string): boolean };

  constructor(services: BrokerServices, context: RequestContext, named: Iterable<TopicIdPartition>) {
    this.#services = services;
    const { topics } = services.image();
    const names = new Set([...named].flatMap(({ topicId }) => topics.byId(topicId)?.name ?? []));
    const { READ } = Operation;
    this.#readable = services.authorization.filterByAuthorized(
      context,
      READ,
      ResourceType.TOPIC,
      names,
      (name) => name,
    );
  }

  /** Returns the partition, or an error code if it cannot be read here. */
  find({ topicId, partition }: TopicIdPartition): Partition | number {
    const { replicas, absentPartitionError, image } = this.#services;
    const topic = image().topics.byId(topicId);
    if (topic === undefined) return ErrorCode.UNKNOWN_TOPIC_ID;
    if (!this.#readable.has(topic.name)) return ErrorCode.TOPIC_AUTHORIZATION_FAILED;
    if (topic.partitions[partition] === undefined) return ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
    const hosted = replicas.get(topic.name, partition);
    if (hosted === undefined) return absentPartitionError(topic.name, partition);
    const rejected = hosted.checkLeader(-1);
    return rejected === ErrorCode.NONE ? hosted : rejected;
  }
}

interface NamedTopic<Named> {
  readonly topicId: string;
  readonly partitions: readonly Named[];
}

/** Iterates over the partitions of a request. */
export function* namedPartitions<Named>(topics: readonly NamedTopic<Named>[], idOf: (named: Named) => number) {
  for (const { topicId, partitions } of topics) {
    for (const named of partitions) yield { topicId, partition: idOf(named), named };
  }
}

/** Groups partition responses by topic, in insertion order. */
export function byTopic<Result>(results: Iterable<readonly [string, Result]>) {
  const topics = new Map<string, { readonly topicId: string; readonly partitions: Result[] }>();
  for (const [topicId, result] of results) {
    const topic = topics.get(topicId) ?? { topicId, partitions: [] };
    topic.partitions.push(result);
    topics.set(topicId, topic);
  }
  return [...topics.values()];
}
