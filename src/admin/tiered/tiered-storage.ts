/** Finds the topics with tiered storage (KIP-405), and measures their local and remote logs as an ordinary client. */

import { compareNames } from '../../base/sorted.ts';
import { configValues, ResourceType } from '../../client/admin/configs.ts';
import type { ClusterClient } from '../../client/cluster/cluster-client.ts';
import type { TopicView } from '../../client/cluster/metadata.ts';
import { toKafkaError } from '../../client/error-text.ts';
import { OffsetSpec, partitionKey } from '../../client/offsets.ts';
import { currentTopics, liveDirectories, sampleOffsets, sizesOnLeaders } from '../cluster/cluster-sampler.ts';
import { type Gap, type Listing, numberOf } from '../completeness/gap.ts';
import { MetadataReader } from './metadata-reader.ts';
import { RemoteSegments } from './remote-segments.ts';
import { type RemoteState, TIERED_KEY, type TieredPartition, tieredGaps } from './tiered-partition.ts';

/** The options of `describeTieredStorage`. */
export interface TieredStorageOptions {
  /** By default, all topics that the user may describe. */
  readonly topics?: readonly string[] | undefined;
}

/**
 * A topic whose configs cannot be read counts as tiered once it has remote records. If its leaders cannot say that
 * either, it has a gap.
 */
export async function findTiered(cluster: ClusterClient, topics: readonly TopicView[]): Promise<Listing<TopicView>> {
  const found: TopicView[] = [];
  const gaps: Gap[] = [];
  if (topics.length === 0) return { found, gaps };
  const names = topics.map(({ name }) => name);
  const configs = await configValues(cluster, 'any', ResourceType.topic, names, [TIERED_KEY]);
  const unread = topics.filter((_, at) => configs[at] instanceof Error);
  const lastTiered = await sampleOffsets(cluster, unread, OffsetSpec.latestTiered);
  for (const [at, topic] of topics.entries()) {
    const values = configs[at];
    if (values instanceof Map) {
      if (values.get(TIERED_KEY)?.trim().toLowerCase() === 'true') found.push(topic);
      continue;
    }
    const offsets = topic.partitions.map(({ partition }) => lastTiered.get(partitionKey(topic.name, partition)));
    const unknown = offsets.filter((offset) => typeof offset === 'object');
    if (offsets.some((offset) => (numberOf(offset) ?? -1) >= 0)) found.push(topic);
    else gaps.push(...unknown.map((gap): Gap => ({ ...gap, what: 'remote-size' })));
  }
  return { found, gaps };
}

/** Keeps the segments that it has read, so that a further sample fetches only the new events. */
export class RemoteSampler {
  readonly #cluster: ClusterClient;
  readonly #reader: MetadataReader;

  constructor(cluster: ClusterClient) {
    this.#cluster = cluster;
    this.#reader = new MetadataReader(cluster);
  }

  /** `waitMs` limits the reading of the metadata topic. */
  async sample(topics: readonly TopicView[], waitMs: number): Promise<RemoteState[]> {
    if (topics.length === 0) return [];
    const cluster = this.#cluster;
    const wanted = topics.flatMap(({ name, id, partitions }) =>
      partitions.map(({ partition }) => ({ topic: name, topicId: id, partition })),
    );
    // In this order, the metadata has a segment for every offset between the two starts, whatever happens meanwhile.
    const [localStarts, lastTiered] = await Promise.all([
      sampleOffsets(cluster, topics, OffsetSpec.earliestLocal),
      sampleOffsets(cluster, topics, OffsetSpec.latestTiered),
    ]);
    const logs = await this.#reader.read(wanted, waitMs);
    const starts = await sampleOffsets(cluster, topics, OffsetSpec.earliest);
    const nowMs = cluster.runtime.clock.nowMs();
    return wanted.map(({ topic, partition }, at) => {
      const [startOffset, localStartOffset, lastTieredOffset] = [starts, localStarts, lastTiered].map((offsets) =>
        offsets.get(partitionKey(topic, partition)),
      ) as [number | Gap, number | Gap, number | Gap];
      const remoteOf = (log: (typeof logs)[number]): RemoteState['remote'] => {
        const place = { what: 'remote-size', topic, partition } as const;
        if (!(log instanceof RemoteSegments)) return { ...place, ...log };
        if (typeof startOffset !== 'number') return startOffset;
        if (typeof localStartOffset !== 'number') return localStartOffset;
        const remote = log.summarize(startOffset, localStartOffset, nowMs);
        const lastExpected = Math.max(localStartOffset - 1, numberOf(lastTieredOffset) ?? -1);
        const lacksStart = startOffset < localStartOffset && (remote.startOffset ?? localStartOffset) > startOffset;
        const lacksEnd = lastExpected >= startOffset && (remote.endOffset ?? -1) < lastExpected;
        return lacksStart || lacksEnd ? { ...place, reason: 'no-remote-metadata' } : remote;
      };
      const remote = remoteOf(logs[at] as (typeof logs)[number]);
      return { topic, partition, startOffset, localStartOffset, lastTieredOffset, remote };
    });
  }
}

async function namedTopics(cluster: ClusterClient, names: readonly string[]): Promise<TopicView[]> {
  if (names.length === 0) return [];
  const { topics } = await cluster.refresh([...new Set(names)]);
  return topics.flatMap(({ name, errorCode }) => {
    if (errorCode !== 0) throw toKafkaError(errorCode, null, { topic: name ?? '' });
    return cluster.metadata.topic(name ?? '') ?? [];
  });
}

export async function describeTieredStorage(
  cluster: ClusterClient,
  options: TieredStorageOptions = {},
): Promise<Listing<TieredPartition>> {
  const views = await (options.topics ? namedTopics(cluster, options.topics) : currentTopics(cluster));
  const tiered = await findTiered(cluster, views);
  const topics = tiered.found.toSorted((a, b) => compareNames(a.name, b.name));
  if (topics.length === 0) return { found: [], gaps: tiered.gaps };
  const [states, directories] = await Promise.all([
    new RemoteSampler(cluster).sample(topics, cluster.settings.apiTimeoutMs),
    liveDirectories(
      cluster,
      topics.map(({ name }) => name),
    ),
  ]);
  const sizeOf = sizesOnLeaders(directories);
  const sizes = topics.flatMap(({ name, partitions }) => partitions.map((view) => sizeOf(name, view)));
  const found = states.map((state, at) => ({ ...state, localBytes: sizes[at] as number | Gap }));
  return { found, gaps: [...tiered.gaps, ...found.flatMap(tieredGaps)] };
}
