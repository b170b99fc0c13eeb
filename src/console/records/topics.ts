/** The topics that a command's words name, and their partitions. */
import { topicsOfWords } from '../../admin/topic-arguments.ts';
import { EXIT } from '../../base/kts-error.ts';
import { listTopics } from '../../client/admin/topics.ts';
import type { ClusterClient } from '../../client/cluster/cluster-client.ts';
import type { TopicPartition } from '../../client/offsets.ts';
import { CommandError, usageError } from '../command-error.ts';
import { noSuchTopic } from '../topics/select.ts';

export interface MeantTopics {
  readonly topics: readonly string[];
  readonly partitions: readonly TopicPartition[];
  /** Whether later topics may match. */
  readonly hasPattern: boolean;
  /** Finds the partitions anew, where there may be more of them later. */
  readonly findAgain: (() => Promise<readonly TopicPartition[]>) | undefined;
}

/** Every word has to name a topic. With `only` other partitions are left out. */
export async function topicsMeant(
  cluster: ClusterClient,
  words: readonly string[],
  only?: number | undefined,
): Promise<MeantTopics> {
  const all = await listTopics(cluster);
  const found = read(() => topicsOfWords(all, words));
  const [missing] = found.missing;
  if (missing !== undefined) {
    throw noSuchTopic(
      missing,
      all.map(({ name }) => name),
    );
  }
  const topics = found.topics.map(({ name }) => name);
  const partitions = partitionsOf(cluster, topics, only);
  if (partitions.length === 0) {
    throw new CommandError(`${topics.join(', ')} ${topics.length === 1 ? 'has' : 'have'} no partition ${only}`, {
      stage: 'run',
      exitCode: EXIT.notFound,
      hint: 'kts topics --describe shows the partitions',
    });
  }
  const hasPattern = words.some((word) => !topics.includes(word));
  if (!hasPattern && only !== undefined) return { topics, partitions, hasPattern, findAgain: undefined };
  const findAgain = async () => {
    if (!hasPattern) {
      await cluster.refresh(topics);
      return partitionsOf(cluster, topics, only);
    }
    const { topics: now } = topicsOfWords(await listTopics(cluster), words);
    return partitionsOf(
      cluster,
      now.map(({ name }) => name),
      only,
    );
  };
  return { topics, partitions, hasPattern, findAgain };
}

function partitionsOf(cluster: ClusterClient, topics: readonly string[], only: number | undefined): TopicPartition[] {
  return topics
    .flatMap((topic) =>
      (cluster.metadata.topic(topic)?.partitions ?? []).map(({ partition }) => ({ topic, partition })),
    )
    .filter(({ partition }) => only === undefined || partition === only);
}

function read<Found>(parse: () => Found): Found {
  try {
    return parse();
  } catch (error) {
    throw usageError(`this is no pattern: ${(error as Error).message}`, "a name, 'orders-*', or a regular expression");
  }
}
