/**
 * Caches each group's configured topology until one of its topics changes. A changed topic has a new image, so
 * heartbeats only compare references.
 */
import type { MetadataImage, TopicImage } from '../../../metadata/image.ts';
import { metadataHash } from '../consumer/metadata-hash.ts';
import { type ConfiguredTopology, configureTopology } from './configured-topology.ts';
import type { StreamsGroup } from './streams-group.ts';
import { type Topology, topicsOf } from './topology.ts';

export interface KnownTopology extends ConfiguredTopology {
  /** The hash of the topics, stored in the group's record to detect changes. */
  readonly hash: bigint;
}

interface Entry {
  readonly topology: Topology;
  readonly topics: ReadonlyMap<string, TopicImage | undefined>;
  readonly known: KnownTopology;
}

export class TopologyCache {
  readonly #entries = new WeakMap<StreamsGroup, Entry>();

  /** Throws a KafkaError if no set of topics could satisfy the topology. */
  configure(group: StreamsGroup, topology: Topology, image: MetadataImage): KnownTopology {
    const previous = this.#entries.get(group);
    if (
      previous?.topology === topology &&
      [...previous.topics].every(([name, topic]) => image.topics.byName(name) === topic)
    )
      return previous.known;
    const names = topicsOf(topology);
    const known = {
      ...configureTopology(topology, (name) => image.topics.byName(name)?.partitions.length),
      hash: metadataHash(image, names),
    };
    const topics = new Map(Array.from(names, (name) => [name, image.topics.byName(name)]));
    this.#entries.set(group, { topology, topics, known });
    return known;
  }
}
