/**
 * Shared by OffsetCommit and TxnOffsetCommit: filters the offsets that may be committed and builds the per-topic
 * response.
 */
import { type Uuid, ZERO_UUID } from '../../../base/uuid.ts';
import type { CommitTopic, PartitionsResult } from '../../../coordinator/group/offsets/group-offsets.ts';
import type { RequestContext } from '../../../network/server/handler.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import { KafkaError } from '../../../protocol/kafka-error.ts';
import { allowedTopics } from '../../../security/authorizer/allowed-topics.ts';
import { type GroupHandlerDeps, partitionExists } from './group-handler-deps.ts';

type PartitionCode = PartitionsResult['partitions'][number];

/**
 * Splits a commit into offsets of existing partitions, which go to the coordinator, and errors for unauthorized topics
 * and for unknown topics and partitions.
 */
export function admitCommits(
  deps: Pick<GroupHandlerDeps, 'authorization' | 'image'>,
  context: RequestContext,
  topics: readonly CommitTopic[],
  byId: boolean,
) {
  const image = deps.image();
  const builder = new CommitResponseBuilder(byId);
  const requested = byId ? topics.flatMap(({ topicId }) => image.topics.byId(topicId) ?? []) : topics;
  const readable = allowedTopics(deps.authorization, context, 'READ', requested);
  const admitted: CommitTopic[] = [];
  for (const topic of topics) {
    const known = byId ? image.topics.byId(topic.topicId) : image.topics.byName(topic.name);
    const reject = (code: number) =>
      builder.add(
        topic.name,
        topic.topicId,
        topic.partitions.map(({ partitionIndex }) => ({ partitionIndex, errorCode: code })),
      );
    const wanted = byId ? known?.name : topic.name;
    if (wanted !== undefined && !readable.has(wanted)) {
      reject(ErrorCode.TOPIC_AUTHORIZATION_FAILED);
      continue;
    }
    if (known === undefined) {
      reject(byId ? ErrorCode.UNKNOWN_TOPIC_ID : ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
      continue;
    }
    const { name, id: topicId } = known;
    const partitions = topic.partitions.filter(({ partitionIndex }) => partitionExists(image, name, partitionIndex));
    for (const { partitionIndex } of topic.partitions) {
      if (partitionExists(image, name, partitionIndex)) continue;
      builder.add(name, topicId, [{ partitionIndex, errorCode: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION }]);
    }
    if (partitions.length > 0) admitted.push({ name, topicId, partitions });
  }
  return { admitted, builder };
}

/**
 * Returns the results for the admitted topics. If the coordinator rejects the commit, the other topics keep their own
 * errors.
 */
export async function committed(
  committing: Promise<readonly PartitionsResult[]>,
  admitted: readonly CommitTopic[],
  codeOf: (code: number) => number = (code) => code,
): Promise<readonly PartitionsResult[]> {
  try {
    return await committing;
  } catch (error) {
    if (!(error instanceof KafkaError)) throw error;
    const errorCode = codeOf(error.code);
    return failedTopics(admitted, errorCode);
  }
}

export function failedTopics(topics: readonly CommitTopic[], errorCode: number) {
  return topics.map(({ name, topicId, partitions }) => ({
    name,
    topicId,
    partitions: partitions.map(({ partitionIndex }) => ({ partitionIndex, errorCode })),
  }));
}

/** Builds a response with one entry per topic, rejected partitions first. */
class CommitResponseBuilder {
  readonly topics: { name: string; topicId: Uuid; partitions: PartitionCode[] }[] = [];
  readonly #byId: boolean;
  readonly #index = new Map<string, PartitionCode[]>();

  constructor(byId: boolean) {
    this.#byId = byId;
  }

  add(name: string, topicId: Uuid, partitions: readonly PartitionCode[]): void {
    const key = this.#byId ? topicId : name;
    const existing = this.#index.get(key);
    if (existing !== undefined) {
      existing.push(...partitions);
      return;
    }
    const own = [...partitions];
    this.#index.set(key, own);
    this.topics.push({ name, topicId: this.#byId ? topicId : ZERO_UUID, partitions: own });
  }
}
